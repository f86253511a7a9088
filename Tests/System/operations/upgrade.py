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
LEVELS = {"0b02eb4": 2, "abf8708": 4, "dcc07189": 5, "681333c0": 6, "4fde6936": 7}
HELD_BACK = "serves no clients below feature level 7"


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
        run(writer.program, "queue", "put", "mail", text, environment=variables)


def test_from_4fde6936(lab: Lab) -> None:
    """The clients of that release write, work on a queue and consume a topic, while the members change three times."""
    older, newer = Server(programs.released("4fde6936")), programs.holdfast()
    cluster = released_cluster(lab, "4fde6936")
    at = ["--endpoints", cluster.endpoints, "--timeout", "60s"]
    readers = [lab.start("worker", older.path, *at, "queue", "work", "mail", "--", "sh", "-c", "cat; echo"),
               lab.start("consumer", older.path, *at, "topic", "consume", "events", "readers", "--group",
                         "--partitions", "2", "--", "sh", "-c", "cat; echo")]

    def repeat(step: str, program: str) -> None:
        for words in ["put order paid --request-id order", "queue put orders 1 --request-id item",
                      "unique claim users bob 7 --put account=7 --request-id sign-up"]:
            ask(cluster, words, program)
        expect(f"{step}: the addition", ask(cluster, "add visits --request-id visit", program).strip(), "1")
        expect(f"{step}: the outcome", ask(cluster, "outcome order", program).split()[0], "applied")
        expect(f"{step}: the item", ask(cluster, "queue status orders", program).split(",")[0], "1 waiting")
        stored = [ask(cluster, f"get {key} -w json") for key in ["account", "order"]]
        versions = [re.findall(r'"version":"?(\d+)', text) for text in stored]
        expect(f"{step}: the account and the order are written once", versions, [["1"], ["1"]])

    repeat("before", older.path)
    steps = {"upgrade": newer, "back": older, "second upgrade": newer}
    with Baseline(lab, older.path) as baseline, Writer(older.path, cluster.endpoints) as writer:
        writer.wait_for_writes()
        for step, server in steps.items():
            restart_each(step, cluster, writer, server)
            repeat(step, older.path)
        baseline.expect_within("the longest wait of a write", writer.longest_wait(), FAILOVER_SECONDS)
    expect("no write has failed", writer.errors, [])
    for reader in readers:
        for text in [f"{step}, {member.name}" for step in steps for member in cluster]:
            reader.wait_for_output(text)
    repeat("with the new command", newer.path)
    expect("there is nothing to finish", "level 7: no upgrade is in progress" in ask(cluster, "upgrade finish"))


def unfinished_cluster(lab: Lab, size: int) -> Cluster:
    """Its members run 0.4.0 at level 6."""
    cluster = released_cluster(lab, "681333c0", size)
    for member in cluster:
        member.stop()
        member.server = Server(programs.released("4fde6936"))
    expect("the level has not risen", level(cluster.start()), 6)
    return cluster


def test_unfinished_upgrade_to_4fde6936(lab: Lab) -> None:
    """The upgrade to that release was never finished. The first new member is a follower."""
    older, cluster = Server(programs.released("4fde6936")), unfinished_cluster(lab, 3)
    with Baseline(lab, older.path) as baseline, Writer(older.path, cluster.endpoints) as writer:
        writer.wait_for_writes()
        cluster.members.sort(key=Member.is_leader)
        for step, server in [("upgrade", programs.holdfast()), ("back", older)]:
            restart_each(step, cluster, writer, server)
            expect(f"{step}: the level is the floor", level(cluster), 7)
        baseline.expect_within("the longest wait of a write", writer.longest_wait(), FAILOVER_SECONDS)
    expect("no write has failed", writer.errors, [])


def test_client_before_the_members(lab: Lab) -> None:
    cluster = unfinished_cluster(lab, 1)
    for words in ["lock jobs -- true", "add visits", "put a 1 --request-id a", "queue status mail",
                  "topic configure events --messages 9", "quota set prefix a --keys 9"]:
        done = attempt(lab.holdfast, "--endpoints", cluster.endpoints, *words.split())
        expect(f"{words} names the step: {done.stderr}", (done.returncode, "upgrade" in done.stderr), (1, True))
    update = rejection(lambda: cluster[0].call("/holdfast/v1/topics/update", topic="events", messages=9))
    expect("so does the member", "this needs feature level 7" in update)
    expect("nothing has changed", len(cluster[0].keys()), 0)


def test_two_releases_behind(lab: Lab) -> None:
    cluster = released_cluster(lab, "681333c0")
    first, older = cluster[0], cluster.server
    first.put("key")
    first.stop()
    first.server = programs.holdfast()
    first.launch()
    wait_until("the new member names the others", lambda: HELD_BACK in attempt(
        lab.holdfast, "get", "key", "--endpoints", first.endpoint, "--timeout", "10s").stderr)
    expect("they still serve", cluster[1].get("key"), "value")
    stop_and_upgrade(cluster)
    expect("all together rise to the floor", (cluster.start()[0].get("key"), level(cluster)), ("value", 7))
    first.stop()
    first.server = older
    first.launch().process.exit_code()
    expect("the older release ends, and logs why", "this release is too old for the cluster" in first.process.output())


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
               (expected, 7))
        cluster.kill()
        for flags in [["--keep-revisions"], []]:
            restored = lab.cluster(1).restore(backup, *flags).start()
            expect(f"{commit}: the backup {flags}", (contents(restored), level(restored)), (expected, 7))
            restored.kill()


def test_old_backup_log_restores_to_a_moment(lab: Lab) -> None:
    def has_backup(folder: Path) -> bool:
        return any(folder.rglob("*.backup"))

    for commit in ["abf8708", "dcc07189", "681333c0", "4fde6936"]:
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
    first.launch().process.wait_for_output("no common protocol version.*Stop all members")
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


def test_copies_reject_a_cluster_below_the_floor(lab: Lab) -> None:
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
