"""A cluster of a released commit is upgraded, goes back, and is upgraded again, while clients of that release write.

Mirrors, relays and migrations reject older clusters, and continue the positions that were stored with them.
"""

import re

from second_site import TIMEOUT, holdfast, mirror, wait_for_revision

from harness import Cluster, Lab, Member, Server, attempt, expect, programs, run, wait_until
from harness.writer import FAILOVER_SECONDS, Baseline, Writer

# A request of more than 8 MiB needs this feature level, and the flag.
LONG_LEVEL, LONG_FLAGS, LONG_VALUE = 3, ["--max-request-bytes", "12000000"], "x" * 9_000_000
NEW_SETTINGS = ["unique configure users --steps unicode,lookalike", "unique configure people --steps unicode",
                "partition configure shop --partitions 4 --balance load"]


def restart_each(step: str, cluster: Cluster, writer: Writer, server: Server, *flags: str) -> None:
    """Uses each service after each restart."""
    variables = {"HOLDFAST_ENDPOINTS": cluster.endpoints, "HOLDFAST_TIMEOUT": "60s"}
    for member in cluster:
        text = f"{step}, {member.name}"
        expect(f"{text} stops cleanly", member.stop(), 0)
        member.server = server
        expect(f"{text} has every acknowledged write", writer.missing_at(member.start(*flags).endpoint), set())
        run(writer.program, "topic", "publish", "events", text, environment=variables)
        run(writer.program, "lock", "jobs", "--", "true", environment=variables)
        run(writer.program, "unique", "claim", "users", text, "ann", environment=variables)


def check_upgrade(lab: Lab, commit: str, level: int, too_old: str) -> None:
    """A new cluster of the commit has the feature level `level`. In a cluster above it, the commit logs `too_old`."""
    older, newer = Server(programs.released(commit)), programs.holdfast()
    raises_level = level < int(re.findall(r"feature level: (\d+)", run(newer.path, "version"))[0])
    cluster = lab.cluster(server=older).start()
    at = ["--endpoints", cluster.endpoints, "--timeout", "60s"]
    # A new cluster reaches its level shortly after it has a leader.
    wait_until("there is a topic", lambda: attempt(older.path, "topic", "configure", "events", *at).returncode == 0)
    run(older.path, "unique", "configure", "users", *at)

    with Baseline(lab, older.path) as baseline, Writer(older.path, cluster.endpoints) as writer:
        writer.wait_for_writes()
        restart_each("upgrade", cluster, writer, newer, *LONG_FLAGS)
        if level < LONG_LEVEL:
            expect("a long value is rejected until the upgrade is finished",
                   "holdfast upgrade finish" in attempt(newer.path, "put", "long", *at, stdin=LONG_VALUE).stderr)
        for words in NEW_SETTINGS:
            expect(f"{words} waits", "upgrade finish" in attempt(newer.path, *words.split(), *at).stderr)
        restart_each("back", cluster, writer, older)
        restart_each("second upgrade", cluster, writer, newer, *LONG_FLAGS)
        baseline.expect_within("the longest wait of a write", writer.longest_wait(), FAILOVER_SECONDS)

    status = f"feature level {level}: {'all members are upgraded' if raises_level else 'no upgrade is in progress'}"
    expect("the level has not risen by itself", run(newer.path, "upgrade", "status", *at)[:len(status)], status)
    run(newer.path, "upgrade", "finish", *at)
    run(newer.path, "put", "long", *at, stdin=LONG_VALUE)
    for words in NEW_SETTINGS:
        run(newer.path, *words.split(), *at)
    expect("a client of the older release cannot undo them by accident",
           attempt(older.path, "partition", "configure", "shop", "--pause", *at).returncode, 1)
    last = cluster[2]
    expect("a member stops cleanly after the upgrade is finished", last.stop(), 0)
    last.server = older
    if raises_level:
        last.launch().process.exit_code()
        expect("the older release ends, and logs why", too_old in last.process.output())
    else:
        last.start(*LONG_FLAGS)
        expect("at the same level the older release still serves", writer.missing_at(last.endpoint), set())
        expect("it stops cleanly", last.stop(), 0)
    last.server = newer
    expect("the newer release continues with the data", writer.missing_at(last.start(*LONG_FLAGS).endpoint), set())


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


def test_from_0b02eb4(lab: Lab) -> None:
    check_upgrade(lab, "0b02eb4", level=2, too_old="this release is older than the cluster")


def test_from_abf8708(lab: Lab) -> None:
    check_upgrade(lab, "abf8708", level=4, too_old="this release is too old for the cluster")


def test_from_dcc07189(lab: Lab) -> None:
    older, newer = Server(programs.released("dcc07189")), programs.holdfast()
    cluster = lab.cluster(server=older).start()
    at = ["--endpoints", cluster.endpoints, "--timeout", "60s"]
    wait_until("there is a topic", lambda: attempt(older.path, "topic", "configure", "events", *at).returncode == 0)
    run(older.path, "unique", "configure", "users", *at)
    with Writer(older.path, cluster.endpoints) as writer:
        writer.wait_for_writes()
        for step, server in [("upgrade", newer), ("back", older), ("second upgrade", newer)]:
            restart_each(step, cluster, writer, server)

    hourly = [newer.path, "lock", "hourly", "--wait", "0s", "--min-hold", "30m", *at, "--", "echo", "ran"]
    early = attempt(*hourly)
    expect("a minimum time waits for the level", (early.stdout, "upgrade finish" in early.stderr), ("", True))
    run(newer.path, "partition", "configure", "orders", "--partitions", "2", *at)
    table = [newer.path, "partition", "table", "orders", *at]
    worker = lab.start("worker", newer.path, "partition", "join", "orders", "first", *at, "--", "sleep", "600")
    wait_until("the worker has joined", lambda: "first" in run(*table))
    worker.stop()
    expect("below the level a worker that stops is gone at once", "first" not in run(*table))

    for words in ["block users admin", "claim users ann 1 --metadata profile", "claim users b 2", "rename users b c 2"]:
        run(newer.path, "unique", *words.split(), *at)
    for words in ["block users admin --for 1s", "rename users ann anne 1"]:
        early = attempt(newer.path, "unique", *words.split(), *at)
        expect(f"{words} waits for the level", "upgrade finish" in early.stderr)

    run(newer.path, "upgrade", "finish", *at)
    expect("the job runs once", [attempt(*hourly).returncode for _ in range(2)], [0, 75])
    last = cluster[2]
    last.stop()
    last.server = older
    last.launch().process.exit_code()
    expect("the older release ends, and logs why", "this release is too old for the cluster" in last.process.output())


def test_from_681333c0(lab: Lab) -> None:
    """Settings are merged at the older members, at level 6 and at level 7."""
    older, newer = Server(programs.released("681333c0")), programs.holdfast()
    cluster = lab.cluster(server=older).start()
    at = ["--endpoints", cluster.endpoints, "--timeout", "60s"]
    wait_until("there is a topic", lambda: attempt(older.path, "topic", "configure", "events", *at).returncode == 0)
    for words in ["unique configure users", "unique configure mail --steps email", "unique claim mail Ann@x.org 1"]:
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

    check_merging("older")
    expect("there is no upgrade to finish", "no member runs" in attempt(newer.path, "upgrade", "finish", *at).stderr)
    with Writer(older.path, cluster.endpoints) as writer:
        writer.wait_for_writes()
        restart_each("upgrade", cluster, writer, newer)
        check_merging("unfinished")
        for step, server in [("back", older), ("second upgrade", newer)]:
            restart_each(step, cluster, writer, server)
    new("upgrade finish")
    check_merging("finished")
    new("unique configure mail --steps trim,email")
    expect("a stored namespace keeps its steps", "ann@x.org" in new("unique claim mail ann@x.org 2"))
    (lab.folder / "mail.csv").write_text(new("unique export mail"), encoding="utf-8")
    expect("and so does its export", "2 claimed" in new("unique import copy mail.csv"))
    run(older.path, "partition", "configure", "finished", "--pause", *at)
    last = cluster[2]
    last.stop()
    last.server = older
    last.launch().process.exit_code()
    expect("the older release ends, and logs why", "this release is too old for the cluster" in last.process.output())


def test_finish_at_an_older_member(lab: Lab) -> None:
    cluster = lab.cluster(server=Server(programs.released("dcc07189")))
    cluster[0].server = programs.holdfast()
    older = cluster.start()[2]
    wait_until("the releases are recorded", lambda: "supports level 7" in holdfast(older, "upgrade status"))
    expect("it fails", attempt(lab.holdfast, "upgrade", "finish", "--endpoints", older.endpoint).returncode, 1)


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
        expect(f"{line} names the way", (done.returncode, "holdfast upgrade finish" in done.stderr), (1, True))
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
