"""A cluster of a released commit is upgraded, goes back, and is upgraded again, while clients of that release write.

It is also the second site of a mirror.
"""

import re
import shutil
import signal
import sys

from second_site import TIMEOUT, at_second, holdfast, mirror, protect, wait_for_revision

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


def test_fenced_commands_at_released_members(lab: Lab) -> None:
    """These members reject a fencing token with a change of users, even a valid one."""
    for commit in ["0b02eb4", "abf8708", "dcc07189"]:
        member = lab.member(server=Server(programs.released(commit))).start()
        variables = {"HOLDFAST_ENDPOINTS": member.endpoint, "HOLDFAST_TIMEOUT": "60s"}
        under_lock = [lab.holdfast, "lock", "deploy", "--"]
        stale = run(*under_lock, "printenv", "HOLDFAST_FENCE", environment=variables).strip()
        late = attempt(lab.holdfast, "role", "add", "app", environment={**variables, "HOLDFAST_FENCE": stale})
        expect(f"{commit}: a stale token is rejected", (late.returncode, "STALE_TOKEN" in late.stderr), (1, True))
        put = f"from holdfast_client import Client; Client('{member.url}').put('late', 'x')"
        late = attempt(sys.executable, "-c", put, environment={"HOLDFAST_FENCE": stale})
        expect(f"{commit}: also that of Python", (member.get("late"), "LockLost" in late.stderr), (None, True))
        run(*under_lock, lab.holdfast, "role", "add", "app", environment=variables)


def test_no_backup_of_a_corrupt_released_member(lab: Lab) -> None:
    """Such a member sends any state that it has, so the command has to see the alarm, also without a quorum."""
    cluster = lab.cluster(server=Server(programs.released("dcc07189"))).start()
    corrupt, *others = cluster
    identifier = corrupt.call("maintenance/status")["header"]["member_id"]
    others[0].call("maintenance/alarm", action="ACTIVATE", memberID=identifier, alarm="CORRUPT")
    wait_until("it knows its alarm", lambda: "CORRUPT" in str(corrupt.call("maintenance/status")))
    save = [lab.holdfast, "snapshot", "save", "backup", "--endpoints", corrupt.endpoint, "--timeout", "60s"]
    for state in ["with a quorum", "without a quorum"]:
        done = attempt(*save)
        expect(f"{state} it is rejected", (done.returncode, "CORRUPT" in done.stderr), (1, True))
        for member in others:
            member.kill()
    expect("--ignore-alarm saves it", attempt(*save, "--ignore-alarm").returncode, 0)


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


def second_site_of_abf8708(lab: Lab) -> Member:
    second = lab.member(server=Server(programs.released("abf8708"))).start()
    wait_until("it has its feature level", lambda: "feature level 4" in holdfast(second, "upgrade status"))
    return second


def test_mirror_to_abf8708(lab: Lab) -> None:
    def token(member: Member) -> int:
        return int(holdfast(member, "lock jobs printenv HOLDFAST_LOCK_TOKEN"))

    first, second = lab.member().start(), second_site_of_abf8708(lab)
    first.put("early")
    first.put("deleted")
    for words in ["topic configure events", "topic publish events early", "unique configure users"]:
        holdfast(first, words)
    following = mirror(lab, first, second)
    wait_for_revision(second, first.revision())
    for words in ["del deleted", "topic publish events late", "unique claim users ann 1"]:
        holdfast(first, words)
    first.put("leased", lease=first.call("lease/grant", TTL=600)["ID"])
    last_token = token(first)
    wait_for_revision(second, first.put("late"))
    copied = first.keys()
    refused = at_second(second, "takeover", "--from", first.endpoint, *TIMEOUT)
    expect("no takeover while the first site runs", "first site responds" in refused.stderr)
    following.stop()
    first.kill()
    expect("it takes over", at_second(second, "takeover", "--force", *TIMEOUT).returncode, 0)
    expect("it has the keys without a lease", second.keys(), [key for key in copied if "lease" not in key])
    messages = holdfast(second, "topic subscribe events --from oldest --no-follow")
    expect("and the messages", messages.split(), ["early", "late"])
    expect("and the names", "ann" in holdfast(second, "unique list users"))
    expect("tokens rise", token(second) > last_token)


def test_mirror_of_new_registries_to_abf8708(lab: Lab) -> None:
    for words in NEW_SETTINGS[1:]:
        first, second = lab.member().start(), second_site_of_abf8708(lab)
        holdfast(first, words)
        refused = mirror(lab, first, second)
        expect(f"{words}: refused", (refused.exit_code(), "Upgrade the second site" in refused.output()), (1, True))


def test_mirror_of_users_to_abf8708(lab: Lab) -> None:
    first, second = lab.member().start(), second_site_of_abf8708(lab)
    protect(first, "secret")
    revision = first.put("key")
    refused = mirror(lab, first, second, "--user", "root:secret")
    expect("it is refused", (refused.exit_code(), "--allow-no-auth" in refused.output()), (1, True))
    expect("the second site is open and empty", second.keys(), [])
    mirror(lab, first, second, "--user", "root:secret", "--allow-no-auth")
    wait_for_revision(second, revision)
    expect("it takes over", at_second(second, "takeover", "--force", *TIMEOUT).returncode, 0)
    expect("a client needs no login", second.get("key"), "value")


def test_migration_with_a_held_lock_waits_for_the_upgrade(lab: Lab) -> None:
    etcd, new = lab.member(server=programs.etcd_3_5()).start(), lab.member(server=Server(programs.released("dcc07189")))
    at = ["--endpoints", new.start().endpoint]
    wait_until("it has its level", lambda: "feature level 5" in attempt(lab.holdfast, "upgrade", "status", *at).stdout)
    new.stop()
    new.server = programs.holdfast()
    new.start()
    lab.start("holder", lab.holdfast, "lock", "L", "--ttl", "3600", "--endpoints", etcd.endpoint, "--", "sh", "-c",
              "echo held; sleep 600").wait_for_output("held")
    migrate = [lab.holdfast, "migrate", "--from", etcd.endpoint, "--to", new.endpoint]
    expect("the switch is rejected", "holdfast upgrade finish" in attempt(*migrate).stderr)
    etcd.put("still open")
    wait_until("the upgrade is finished", lambda: attempt(lab.holdfast, "upgrade", "finish", *at).returncode == 0)
    run(*migrate)
    expect("the lock is held", attempt(lab.holdfast, "lock", "L", "--wait", "0s", *at, "--", "true").returncode, 75)


def test_readers_from_before_the_upgrade_notice_a_set_back(lab: Lab) -> None:
    member, second = lab.member(server=Server(programs.released("dcc07189"))).start(), lab.member().start()
    at = ["--endpoints", member.endpoint]
    wait_until("it names its history", lambda: member.call("/holdfast/v1/operations/time").get("history"))
    run(lab.holdfast, "topic", "configure", "t", *at)
    member.stop()
    shutil.copytree(member.directory, "level-5")
    member.server = programs.holdfast()
    watch = lab.start("watch", lab.holdfast, "watch", "key", "--rev", member.start().put("key", "first"), *at)
    watch.wait_for_output("first")
    line = [lab.holdfast, "relay", "t", "--to", second.endpoint, *at]
    relay = lab.start("relay", *line)
    run(*line, "--wait-for", run(lab.holdfast, "topic", "publish", "t", "lost", *at).strip())
    run(lab.holdfast, "upgrade", "finish", *at)
    timeline = member.call("/holdfast/v1/operations/time")["bookmark"].split("-")[1]
    wait_until("the relay has a bookmark", lambda: f"-{timeline}-" in str(second.get("holdfast/relays/t")))
    relay.stop()
    member.process.send_signal(signal.SIGSTOP)
    shutil.copytree(member.directory, "level-6")
    member.process.send_signal(signal.SIGCONT)
    member.put("key", "lost")
    watch.wait_for_output("lost")

    def set_back(copy: str) -> None:
        member.kill()
        shutil.rmtree(member.directory)
        shutil.copytree(copy, member.directory)
        member.start()
        for _ in range(9):
            run(lab.holdfast, "topic", "publish", "t", "other", *at)

    watch.send_signal(signal.SIGSTOP)
    set_back("level-6")
    watch.send_signal(signal.SIGCONT)
    expect("the watch fails", watch.exit_code(), 1)
    expect("it names no compaction", "oldest revision" not in watch.output())
    for server in [programs.holdfast(), Server(programs.released("dcc07189"))]:
        member.server = server
        set_back("level-5")
        expect("the relay fails", "was set back" in attempt(*line).stderr)


def test_relay_continues_after_a_move_at_level_5(lab: Lab) -> None:
    member, second = lab.member(server=Server(programs.released("dcc07189"))).start(), lab.member().start()
    at = ["--endpoints", member.endpoint]
    wait_until("it names its history", lambda: member.call("/holdfast/v1/operations/time").get("history"))
    run(lab.holdfast, "topic", "configure", "t", *at)
    line = [lab.holdfast, "relay", "t", "--to", second.endpoint, *at]
    relay = lab.start("relay", *line)
    run(*line, "--wait-for", run(lab.holdfast, "topic", "publish", "t", "first", *at).strip())
    backup = member.cluster.save_backup()
    member.kill()
    shutil.rmtree(member.directory)
    member.cluster.restore(backup, "--keep-revisions").start()
    expect("the relay stops", relay.exit_code(), 1)
    run(*line, "--reset", "continue")
    expect("it keeps its position", str(second.get("holdfast/relays/t")).split()[0], "next=2")
