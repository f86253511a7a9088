"""Clusters of the previous release are upgraded and go back while clients write. Data of every release opens.

Mirrors, relays and migrations reject older clusters, and continue the positions that those releases have stored.
"""

import re
import shutil
from collections.abc import Sequence
from functools import partial
from pathlib import Path

from second_site import TIMEOUT, holdfast, mirror, wait_for_revision

from harness import Cluster, Lab, Member, Server, attempt, expect, programs, run, wait_until
from harness.api import rejection
from harness.writer import FAILOVER_SECONDS, Baseline, Writer

# The feature level of each released commit.
LEVELS = {"0b02eb4": 2, "abf8708": 4, "dcc07189": 5, "681333c0": 6}
HELD_BACK = "serves no clients below feature level 6"


def ask(cluster: Cluster, words: str, program: str | None = None) -> str:
    return run(program or programs.built("holdfast"), *words.split(), "--endpoints", cluster.endpoints,
               "--timeout", "60s")


def level(cluster: Cluster) -> int:
    return int(re.findall(r"feature level (\d+)", ask(cluster, "upgrade status"))[0])


def released_cluster(lab: Lab, commit: str, size: int = 3, flags: Sequence[str] = ()) -> Cluster:
    """It has the topic `events` and the namespace `users`."""
    program = programs.released(commit)
    cluster = lab.cluster(size, server=Server(program), flags=flags).start()
    # A new cluster reaches its level shortly after it has a leader.
    wait_until("there is a topic", lambda: attempt(
        program, "topic", "configure", "events", "--endpoints", cluster.endpoints).returncode == 0)
    ask(cluster, "unique configure users", program)
    return cluster


def stop_and_upgrade(cluster: Cluster) -> None:
    for member in cluster:
        member.stop()
        member.server = programs.holdfast()


def restart_each(step: str, cluster: Cluster, writer: Writer, server: Server) -> None:
    """Uses each service after each restart."""
    variables = {"HOLDFAST_ENDPOINTS": cluster.endpoints, "HOLDFAST_TIMEOUT": "60s"}
    for member in cluster:
        text = f"{step}, {member.name}"
        expect(f"{text} stops cleanly", member.stop(), 0)
        member.server = server
        expect(f"{text} has every acknowledged write", writer.missing_at(member.start().endpoint), set())
        run(writer.program, "topic", "publish", "events", text, environment=variables)
        run(writer.program, "lock", "jobs", "--", "true", environment=variables)
        run(writer.program, "unique", "claim", "users", text, "ann", environment=variables)


def test_request_ids_and_counters_across_the_upgrade(lab: Lab) -> None:
    cluster = released_cluster(lab, "681333c0", size=1)

    def repeat(step: str, count: int) -> None:
        ask(cluster, "put order paid --request-id order")
        ask(cluster, "unique claim users ann 7 --and users=anna --put account=7 --request-id sign-up")
        ask(cluster, "queue put mail hello --request-id mail")
        expect(f"{step}: the outcome", ask(cluster, "outcome order").split()[0], "applied")
        expect(f"{step}: the counter", ask(cluster, "add visits").strip(), str(count))
        versions = re.findall(r'"version":"?(\d+)', ask(cluster, "get a p -w json"))
        expect(f"{step}: the account, the item and the order are written once", versions, ["1"] * 3)
        brief = attempt(programs.built("holdfast"), "put", "ttl", "1", "--ttl=1h", "--endpoints", cluster.endpoints)
        expect(f"{step}: a TTL needs level 7", "Nothing was changed" in brief.stderr, count < 3)

    repeat("0.3.0", 1)
    stop_and_upgrade(cluster)
    cluster.start()
    repeat("level 6", 2)
    ask(cluster, "upgrade finish")
    repeat("level 7", 3)
    ask(cluster, "put later paid --request-id later")
    ask(cluster, "put later paid --request-id later", programs.released("681333c0"))


def test_new_directory_stops_released_programs(lab: Lab) -> None:
    member = lab.member().start()
    member.put("key")
    member.stop()
    for commit in ["0b02eb4", "abf8708"]:
        member.server = Server(programs.released(commit))
        expect(f"{commit} ends", member.launch().process.exit_code(), 1)
        expect("it names the version", "format version 4" in member.process.output())
    member.server = programs.holdfast()
    expect("the data is still there", member.start().get("key"), "value")


def test_unfinished_upgrade_to_681333c0(lab: Lab) -> None:
    """The upgrade to that release was never finished. The first new member is a follower."""
    older = Server(programs.released("681333c0"))
    cluster = released_cluster(lab, "dcc07189")
    with Baseline(lab, older.path) as baseline, Writer(older.path, cluster.endpoints) as writer:
        writer.wait_for_writes()
        restart_each("to 0.3.0", cluster, writer, older)
        expect("the level has not risen", level(cluster), 5)
        cluster.members.sort(key=Member.is_leader)
        for step, server in [("upgrade", programs.holdfast()), ("back", older)]:
            restart_each(step, cluster, writer, server)
            expect(f"{step}: the level is the floor", level(cluster), 6)
        baseline.expect_within("the longest wait of a write", writer.longest_wait(), FAILOVER_SECONDS)
    expect("no write has failed", writer.errors, [])


def test_from_681333c0(lab: Lab) -> None:
    """Settings are merged at the older members, at level 6 and at level 7."""
    older, newer = Server(programs.released("681333c0")), programs.holdfast()
    cluster = released_cluster(lab, "681333c0")
    at = ["--endpoints", cluster.endpoints, "--timeout", "60s"]
    for words in ["unique configure mail --steps email", "unique claim mail Ann@x.org 1"]:
        run(older.path, *words.split(), *at)

    def new(words: str) -> str:
        return run(newer.path, *words.split(), *at)

    def check_merging(name: str) -> None:
        for words in [f"topic configure {name} --messages 5", f"partition configure {name} --partitions 2 --drain a",
                      f"partition configure {name} --drain b", f"quota set prefix {name} --keys 77"]:
            new(words)
        expect(f"{name}: a topic keeps its limit", "5 messages" in new(f"topic configure {name} --age 1h"))
        expect(f"{name}: so does the journal", "messages" in new("topic configure $audit --age 1h"))
        expect(f"{name}: both are drained", "a,b" in new(f"partition show {name}"))
        new(f"quota set prefix {name} --writes 88")
        wait_until(f"{name}: a quota has both limits", lambda: re.search(f"{name}.* of 77 .* 88 ", new("quota list")))

    last = cluster[2]
    check_merging("older")
    new("unique configure addresses --steps trim,email")
    new("unique claim addresses Ann@x.org 1")
    other = attempt(newer.path, "unique", "claim", "addresses", "ann@x.org", "2", *at)
    expect("addresses ignore case", other.returncode != 0)
    expect("there is no upgrade to finish", "no member runs" in attempt(newer.path, "upgrade", "finish", *at).stderr)
    with Writer(older.path, cluster.endpoints) as writer:
        writer.wait_for_writes()
        restart_each("upgrade", cluster, writer, newer)
        check_merging("unfinished")
        for step, server in [("back", older), ("second upgrade", newer)]:
            restart_each(step, cluster, writer, server)
    expect("no write has failed", writer.errors, [])
    expect("the level has not risen by itself", level(cluster), 6)
    update = rejection(lambda: last.call("/holdfast/v1/topics/update", topic="events", messages=9))
    expect("a new method waits", "this needs feature level 7" in update)
    new("upgrade finish")
    check_merging("finished")
    new("unique configure mail --steps trim,email")
    expect("a stored namespace keeps its steps", "ann@x.org" in new("unique claim mail ann@x.org 2"))
    (lab.folder / "mail.csv").write_text(new("unique export mail"), encoding="utf-8")
    expect("and so does its export", "2 claimed" in new("unique import copy mail.csv"))
    run(older.path, "partition", "configure", "finished", "--pause", *at)
    last.stop()
    last.server = older
    last.launch().process.exit_code()
    expect("the older release ends, and logs why", "this release is too old for the cluster" in last.process.output())


def test_finish_at_an_older_member(lab: Lab) -> None:
    cluster = lab.cluster(server=Server(programs.released("681333c0")))
    cluster[0].server = programs.holdfast()
    older = cluster.start()[2]
    wait_until("the releases are recorded", lambda: "supports level 7" in ask(cluster, "upgrade status"))
    expect("it fails", attempt(lab.holdfast, "upgrade", "finish", "--endpoints", older.endpoint).returncode, 1)


def test_data_of_every_release(lab: Lab) -> None:
    """All members are stopped and started again. The backup of each release is restored in both ways."""
    def contents(cluster: Cluster) -> list[object]:
        return [cluster[0].keys(), ask(cluster, "topic subscribe events --from oldest --no-follow").split(),
                "ann" in ask(cluster, "unique list users")]

    for commit, old_level in LEVELS.items():
        cluster, program = released_cluster(lab, commit), programs.released(commit)
        for words in ["put a 1", "put b 2", "put a 3", "del b", "topic publish events hello",
                      "unique claim users ann 1"]:
            ask(cluster, words, program)
        expected, backup = [cluster[0].keys(), ["hello"], True], lab.folder / f"{commit}.db"
        run(program, "snapshot", "save", backup, "--endpoints", cluster[0].endpoint)
        stop_and_upgrade(cluster)
        expect(f"{commit}: the directories of level {old_level}", (contents(cluster.start()), level(cluster)),
               (expected, 6))
        cluster.kill()
        for flags, new_level in [(["--keep-revisions"], 6), ([], 7)]:
            restored = lab.cluster(1).restore(backup, *flags).start()
            expect(f"{commit}: the backup {flags}", (contents(restored), level(restored)), (expected, new_level))
            restored.kill()


def test_old_backup_log_restores_to_a_moment(lab: Lab) -> None:
    def has_backup(folder: Path) -> bool:
        return any(folder.rglob("*.backup"))

    for commit in ["abf8708", "dcc07189", "681333c0"]:
        folder = f"backups-{commit}"
        member = released_cluster(lab, commit, 1, ["--backup-directory", folder, "--backup-interval", "8760h"])[0]
        wait_until("there is a backup", partial(has_backup, lab.folder / folder))
        revisions = [member.put(f"key/{index % 3}", str(index)) for index in range(9)]
        keys = member.keys(revisions[4])
        member.stop()
        restored = lab.cluster(1).restore(folder, "--to-revision", revisions[4]).start()
        expect(f"{commit}: the keys of that revision", restored[0].keys(), keys)


def test_older_peer_gets_a_message(lab: Lab) -> None:
    cluster = released_cluster(lab, "dcc07189")
    first = cluster[0]
    first.put("key")
    first.stop()
    first.server = programs.holdfast()
    first.launch().process.wait_for_output("no common protocol version.*Stop all members.*0.3.0")
    cluster[1].process.wait_for_output("no common protocol version")
    text = rejection(first.get, "key")
    expect(text, HELD_BACK in text and "m1 (" in text)
    first.stop()
    first.server = cluster.server
    expect("it can still go back", first.start().get("key"), "value")


def test_dead_member_is_removed_below_the_floor(lab: Lab) -> None:
    cluster = released_cluster(lab, "dcc07189")
    first, second, dead = cluster
    first.put("key")
    identifier = f"{int(dead.call('maintenance/status')['header']['member_id']):x}"
    first.enable_authentication("ann", "pw")
    stop_and_upgrade(cluster)
    shutil.copytree(second.directory, "survivor")
    for member in [first, second]:
        member.launch()
    at = ["--endpoints", f"{first.endpoint},{second.endpoint}", "--user", "root:pw", "--timeout", "60s"]
    wait_until("it names the member", lambda: "upgrade or remove: m2\n" in attempt(
        lab.holdfast, "upgrade", "status", *at).stdout)
    first.log_in("ann", "pw")
    for text in [rejection(first.put, "early"), rejection(first.get, "key"), first.fetch("/readyz")[1]]:
        expect(text, HELD_BACK in text and f"m2 ({identifier})" in text)
    expect("the member lives", first.fetch("/livez")[0], 200)
    put = attempt(lab.holdfast, "put", "early", "1", *at[:-1], "5s")
    expect(put.stderr, HELD_BACK in put.stderr)
    expect("a check reports it", HELD_BACK in attempt(lab.holdfast, "check", *at).stdout)
    expect("the member is listed", identifier in run(lab.holdfast, "member", "list", *at))
    for words in [["endpoint", "status"], ["snapshot", "save", "backup"], ["member", "remove", identifier]]:
        run(lab.holdfast, *words, *at)
    expect("the cluster serves", (first.wait_until_ready().get("key"), first.get("early")), ("value", None))

    cluster.kill()
    shutil.rmtree(second.directory)
    shutil.copytree("survivor", second.directory)
    second.start("--force-new-cluster").log_in("ann", "pw")
    expect("so does a cluster that is forced from one member", second.get("key"), "value")


def test_member_that_never_started_holds_nothing_back(lab: Lab) -> None:
    cluster = released_cluster(lab, "dcc07189", 1)
    member = cluster[0]
    member.call("cluster/member/add", peerURLs=[cluster.add().peer_url], isLearner=True)
    member.stop()
    member.server = programs.holdfast()
    expect("it serves", member.start().put("key") > 0)


def member_of_0_2_0(lab: Lab) -> Member:
    member = lab.member(server=Server(programs.released("dcc07189"))).start()
    wait_until("it names its history", lambda: member.call("/holdfast/v1/operations/time").get("history"))
    return member


def test_copies_reject_a_cluster_below_level_6(lab: Lab) -> None:
    old, new, etcd = member_of_0_2_0(lab), lab.member().start(), lab.member(server=programs.etcd_3_5()).start()
    for member in [old, new]:
        run(programs.released("dcc07189"), "topic", "configure", "t", "--endpoints", member.endpoint)
        member.put("key", member.endpoint)
    lines = [f"migrate --from {etcd.endpoint} --to {old.endpoint}", f"mirror takeover --force --to {old.endpoint}"]
    for source, to in [(old.endpoint, new.endpoint), (new.endpoint, old.endpoint)]:
        lines += [f"mirror start --from {source} --to {to} --allow-no-auth", f"make-mirror {to} --endpoints {source}"]
        lines += [f"relay t --to {to} --endpoints {source} {flags}" for flags in ["", "--reset oldest", "--wait-for 1"]]
    for line in lines:
        done = attempt(lab.holdfast, *line.split(), *TIMEOUT)
        expect(f"{line} names the way", (done.returncode, "with this release" in done.stderr), (1, True))
    for member in [old, new]:
        expect("the keys are unchanged", (len(member.keys()), member.get("key")), (1, member.endpoint))
    etcd.put("still open")


def upgrade_alone(lab: Lab, member: Member) -> None:
    member.stop()
    member.server = programs.holdfast()
    finish = [lab.holdfast, "upgrade", "finish", "--endpoints", member.launch().endpoint]
    wait_until("its level rises", lambda: attempt(*finish).returncode == 0)


def test_positions_from_level_5_continue(lab: Lab) -> None:
    older = programs.released("681333c0")
    first, second, other = (member_of_0_2_0(lab) for _ in range(3))
    at = ["--endpoints", first.endpoint]
    run(older, "topic", "configure", "t", *at)
    line = ["relay", "t", "--to", other.endpoint, *at]
    copies = [lab.start("relay", older, *line),
              lab.start("mirror", older, "mirror", "start", "--from", first.url, "--to", second.url)]
    run(older, *line, "--wait-for", run(older, "topic", "publish", "t", "early", *at).strip())
    revision = first.put("early")
    status = "/holdfast/v1/migration/status"
    wait_until("it is mirrored", lambda: int(second.call(status).get("revision", 0)) >= revision)
    for copy in copies:
        copy.stop()
    for member in [first, second, other]:
        upgrade_alone(lab, member)
    offset = holdfast(first, "topic publish t late").strip()
    lab.start("new relay", lab.holdfast, *line, *TIMEOUT)
    run(lab.holdfast, *line, "--wait-for", offset, *TIMEOUT)
    messages = holdfast(other, "topic subscribe t --from oldest --no-follow")
    expect("each message has arrived once", messages.split(), ["early", "late"])
    following = mirror(lab, first, second)
    wait_for_revision(second, first.put("late"))
    expect("the mirror continues", "continuing after revision" in following.output())
