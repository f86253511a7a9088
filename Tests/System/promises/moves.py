"""Readers of a cluster that is moved with --keep-revisions continue, unless they are ahead of its backup."""

import contextlib
import json
import re
import shutil
import signal

from holdfast_client import Client, HistoryGone, WrongCluster
from shell import Shell

from harness import Cluster, Lab, Member, expect, programs, wait_until
from harness.processes import Process


def start_readers(lab: Lab) -> tuple[Shell, list[Process], Shell, Member]:
    sh, second, third = Shell(lab.member().start()), Shell(lab.member().start()), lab.member().start()
    sh.wait_for_history()
    sh("holdfast topic configure t")
    lines = [f"mirror start --from {sh.member.endpoint} --to {second.member.endpoint}",
             f"make-mirror {third.endpoint}", f"relay t --to {third.endpoint}"]
    return sh, [sh.start(line.split()[0], f"holdfast {line}") for line in lines], second, third


def write_and_wait(sh: Shell, second: Shell, third: Member, text: str) -> None:
    offset = int(sh(f"holdfast topic publish t {text}"))
    # The relay's report is a write too.
    sh.until(f"holdfast topic info t | grep 'relay/t@.*: next offset {offset + 1}'")
    revision = sh.member.put(text)
    status = f"holdfast mirror status --to {second.member.endpoint} -w json || echo {{}}"
    wait_until("the mirror is level", lambda: json.loads(second(status)).get("revision", 0) >= revision)
    wait_until("the key arrives", lambda: third.get(text))
    Shell(third).until(f"holdfast topic subscribe t --from oldest --no-follow | grep {text}")


def restore(member: Member, *flags: str) -> None:
    member.kill()
    shutil.rmtree(member.directory)
    member.cluster.restore("move.db", *flags).start()


def move(member: Member) -> None:
    restore(member, "--keep-revisions")


def copy_disks(cluster: Cluster) -> None:
    for member in cluster:
        member.process.send_signal(signal.SIGSTOP)
    for member in cluster:
        shutil.copytree(member.directory, member.name)
    for member in cluster:
        member.process.send_signal(signal.SIGCONT)


def set_back(cluster: Cluster) -> None:
    cluster.kill()
    for member in cluster:
        shutil.rmtree(member.directory)
        shutil.copytree(member.name, member.directory)
    cluster.start()


def test_readers_continue(lab: Lab) -> None:
    sh, readers, second, third = start_readers(lab)
    write_and_wait(sh, second, third, "before")
    sh("holdfast snapshot save move.db")
    move(sh.member)
    write_and_wait(sh, second, third, "after")
    expect("all run", [reader.is_running() for reader in readers], [True] * 3)
    expect("each message has arrived once",
           Shell(third)("holdfast topic subscribe t --from oldest --no-follow").split(), ["before", "after"])
    readers[0].stop()
    sh.start("again", f"holdfast mirror start --from {sh.member.endpoint} --to {second.member.endpoint}")
    write_and_wait(sh, second, third, "later")


def test_readers_ahead_of_the_backup_end(lab: Lab) -> None:
    sh, readers, second, third = start_readers(lab)
    write_and_wait(sh, second, third, "before")
    sh("holdfast snapshot save move.db")
    write_and_wait(sh, second, third, "lost")
    move(sh.member)
    sh("for n in 1 2 3 4; do holdfast topic publish t other; holdfast put other $n; done")
    expect("all fail", [reader.exit_code() for reader in readers], [1] * 3)


def test_readers_wait_through_the_alarm(lab: Lab) -> None:
    sh, readers, second, third = start_readers(lab)
    readers.append(sh.start("subscriber", "holdfast topic subscribe t --from oldest"))
    write_and_wait(sh, second, third, "before")
    readers[-1].wait_for_output("before")
    sh.member.call("maintenance/alarm", action="ACTIVATE", alarm="CORRUPT")
    sh("holdfast snapshot save move.db")
    readers[0].wait_for_output("corrupt cluster")
    move(sh.member)
    write_and_wait(sh, second, third, "after")
    readers[-1].wait_for_output("after")
    readers[0].stop()
    second.fails(f"holdfast mirror takeover --from {sh.member.endpoint} --to {second.member.endpoint}",
                 "the first site responds")


def test_no_lease_expires_during_the_alarm(lab: Lab) -> None:
    member = lab.member().start()
    member.call("lease/grant", TTL=3600)
    wait_until("a key has a short lease", lambda: member.put("key", lease=member.call("lease/grant", TTL=2)["ID"]))
    member.call("maintenance/alarm", action="ACTIVATE", alarm="CORRUPT")
    revision = int(member.call("maintenance/status")["header"]["revision"])
    # The leader makes two entries each second while there are leases.
    index = int(member.call("maintenance/status")["raftIndex"])
    wait_until("the TTL has passed", lambda: int(member.call("maintenance/status")["raftIndex"]) > index + 10)
    expect("the revision stays", int(member.call("maintenance/status")["header"]["revision"]), revision)
    member.call("maintenance/alarm", action="DEACTIVATE", alarm="CORRUPT")
    wait_until("the lease expires afterwards", lambda: member.get("key") is None)


def test_watches_ahead_of_the_backup_end(lab: Lab) -> None:
    sh = Shell(member := lab.member().start())
    sh.wait_for_history()
    watch = sh.start("watch", f"holdfast watch key --rev {member.put('key', 'first')}")
    watch.wait_for_output("first")
    with Client(member.url).watch("key") as events:
        sh("holdfast snapshot save move.db; holdfast put key lost")
        watch.wait_for_output("lost")
        events.next()
        watch.send_signal(signal.SIGSTOP)
        move(member)
        sh("holdfast put key skipped; holdfast put key last")
        watch.send_signal(signal.SIGCONT)
        expect("the command fails", watch.exit_code(), 1)
        with contextlib.suppress(HistoryGone):
            expect("Python delivers nothing", events.next(), None)


def test_full_etcd_stays_closed(lab: Lab) -> None:
    etcd = lab.member(server=programs.etcd_3_5()).start()
    etcd.put("key")
    sh = Shell(lab.member().start())
    sh(f"holdfast migrate --from {etcd.endpoint} --to {sh.member.endpoint}")
    # As a put beyond its quota does.
    etcd.call("maintenance/alarm", action="ACTIVATE", alarm="NOSPACE", memberID=7)
    Shell(etcd).fails("holdfast del key", "corrupt cluster")


def test_mirror_remembers_a_first_site_that_was_set_back(lab: Lab) -> None:
    sh, second = Shell(first := lab.member().start()), lab.member().start()
    line = f"holdfast mirror start --from {first.endpoint} --to {second.endpoint}"
    sh.wait_for_history()
    first.stop()
    shutil.copytree(first.directory, "copy")
    first.start().put("lost")
    mirror = sh.start("mirror", line)
    mirror.wait_for_output("and following")
    first.kill()
    shutil.rmtree(first.directory)
    shutil.copytree("copy", first.directory)
    first.start()
    mirror.wait_for_output("does not continue the copy")
    sh("holdfast put new 1; holdfast put new 2")
    sh.fails(line, "does not continue the copy")


def test_readers_of_a_cluster_that_was_set_back_end(lab: Lab) -> None:
    sh, readers, second, third = start_readers(lab)
    first = sh.member
    write_and_wait(sh, second, third, "before")
    first.kill()
    shutil.copytree(first.directory, "copy")
    first.start()
    write_and_wait(sh, second, third, "lost")
    with Client(first.url).watch("key") as events:
        watch = sh.start("watch", f"holdfast watch key --rev {first.put('key', 'seen')}")
        watch.wait_for_output("seen")
        events.next()
        watch.send_signal(signal.SIGSTOP)
        for reader in readers:
            reader.stop()
        first.kill()
        shutil.rmtree(first.directory)
        shutil.copytree("copy", first.directory)
        first.start()
        sh("for n in $(seq 9); do holdfast topic publish t other; holdfast put key $n; done")
        with contextlib.suppress(HistoryGone):
            expect("Python delivers nothing", events.next(), None)
    watch.send_signal(signal.SIGCONT)
    expect("the watch fails", watch.exit_code(), 1)
    sh.fails(f"holdfast mirror start --from {first.endpoint} --to {second.member.endpoint}",
             "does not continue the copy")
    sh.fails(f"holdfast make-mirror {third.endpoint}", "was rebuilt or set back")
    sh.fails(f"holdfast relay t --to {third.endpoint}", "was set back")
    sh.fails(f"holdfast relay t --to {third.endpoint} --reset continue", "was set back")


def test_migrate_repeats_no_sequence(lab: Lab) -> None:
    sh, etcd, new = Shell(lab.member().start()), lab.member(server=programs.etcd_3_5()), lab.member().start()
    sh("holdfast unique allocate orders; holdfast snapshot save holdfast.db")
    etcd.restore("holdfast.db")
    etcd.start().put("key")
    sh.fails(f"holdfast migrate --from {etcd.endpoint} --to {new.endpoint}", "with sequences")
    expect("etcd stays open", etcd.put("key") > 0)


def test_locks_from_etcd_keep_their_holders(lab: Lab) -> None:
    sh, migrated = Shell(lab.member(server=programs.etcd_3_5()).start()), Shell(lab.member().start())
    sh.start("holder", "holdfast lock L --ttl 3600 -- sh -c 'echo held; sleep 600'").wait_for_output("held")
    migrated.wait_for_history()
    sh(f"holdfast snapshot save etcd.db; holdfast migrate --from {sh.member.endpoint} --to {migrated.member.endpoint}")
    for number, new in enumerate([migrated, Shell(lab.cluster(1).restore("etcd.db", "--keep-revisions").start()[0])]):
        for wait in ["0s", "1s"]:
            new.fails(f"holdfast lock L --wait {wait} -- true", "is held", 75)
        waiter = new.start(f"waiter{number}", "holdfast lock L -- true")
        wait_until("it waits", lambda new=new: new.member.call("/holdfast/v1/locks/describe", name="L").get("places"))
        new("holdfast del L/ --prefix")
        expect("the waiter follows the holder", waiter.exit_code(), 0)


def test_mirror_of_an_idle_etcd(lab: Lab) -> None:
    sh, second = Shell(lab.member(server=programs.etcd_3_5()).start()), lab.member().start()
    sh.member.put("key")
    mirror = sh.start("mirror", f"holdfast mirror start --from {sh.member.endpoint} --to {second.endpoint}")
    mirror.wait_for_output("and following")
    sh(f"holdfast mirror drop --to {second.endpoint}")
    expect("it goes on reporting, and so notices its end", mirror.exit_code(), 1)


def test_source_is_set_back_after_the_reset_of_a_relay(lab: Lab) -> None:
    sh, second = Shell(first := lab.member().start()), lab.member().start()
    sh.wait_for_history()
    sh("holdfast topic configure t")
    first.stop()
    shutil.copytree(first.directory, "copy")
    first.start()
    sh(f"seq 3 | holdfast topic publish t --lines; holdfast relay t --to {second.endpoint} --reset next")
    first.kill()
    shutil.rmtree(first.directory)
    shutil.copytree("copy", first.directory)
    first.start()
    sh("for n in $(seq 9); do holdfast topic publish t other; done")
    sh.fails(f"holdfast relay t --to {second.endpoint}", "was set back")


def test_source_uses_offsets_again_and_is_restored(lab: Lab) -> None:
    for name, flags, count in [("moved", ["--keep-revisions"], 9), ("shorter", [], 1), ("older", None, 9)]:
        sh, second = Shell(first := lab.member().start()), lab.member().start()
        line = f"holdfast relay t --to {second.endpoint}"
        sh.wait_for_history()
        sh("holdfast topic configure t; rm -f move.db; holdfast snapshot save move.db")
        restore(first)
        sh("holdfast topic publish t kept; rm -f move.db; holdfast snapshot save move.db")
        first.stop()
        shutil.copytree(first.directory, name)
        first.start()
        sh("for n in 1 2 3; do holdfast topic publish t lost; done")
        relay = sh.start(name, line)
        copies = f"holdfast topic subscribe t --from oldest --no-follow --endpoints {second.endpoint}"
        sh.until(f"test $({copies} | wc -l) = 4")
        relay.stop()
        if flags is None:
            move(first)
        else:
            first.kill()
            shutil.rmtree(first.directory)
            shutil.copytree(name, first.directory)
            first.start()
        sh(f"for n in $(seq {count}); do holdfast topic publish t other; done")
        sh("rm -f move.db; holdfast snapshot save move.db")
        restore(first, *(flags or []))
        sh.wait_for_history()
        sh.fails(line, "was set back")
        sh.fails(f"{line} --reset continue", "was set back")


def test_readers_miss_two_moves(lab: Lab) -> None:
    sh, readers, second, third = start_readers(lab)
    write_and_wait(sh, second, third, "before")
    for reader in readers:
        reader.send_signal(signal.SIGSTOP)
    for _ in range(2):
        sh("holdfast put between 1; holdfast snapshot save move.db")
        move(sh.member)
        sh.wait_for_history()
    takeover = f"holdfast mirror takeover --from {sh.member.endpoint} --to {second.member.endpoint}"
    sh.fails(takeover, "the first site responds")
    for reader in readers:
        reader.send_signal(signal.SIGCONT)
    write_and_wait(sh, second, third, "after")
    expect("all go on", [reader.is_running() for reader in readers], [True] * 3)


def test_relay_without_a_message_follows_a_move(lab: Lab) -> None:
    sh, second = Shell(lab.member().start()), lab.member().start()
    sh.wait_for_history()
    sh("holdfast snapshot save move.db")
    restore(sh.member)
    sh("holdfast topic configure t")
    relay = sh.start("relay", line := f"holdfast relay t --to {second.endpoint}")
    wait_until("it has a position", lambda: second.get("holdfast/relays/t"))
    sh("holdfast snapshot save move.db")
    move(sh.member)
    sh(f"{line} --wait-for $(holdfast topic publish t first)")
    expect("it goes on", relay.is_running())


def test_watches_end_when_a_restore_is_undone(lab: Lab) -> None:
    for name, flags in [("moved", ["--keep-revisions"]), ("restored", [])]:
        sh = Shell(first := lab.member().start())
        sh.wait_for_history()
        sh("rm -f move.db; holdfast snapshot save move.db")
        restore(first)
        sh("holdfast put key kept; holdfast snapshot save move.db")
        first.stop()
        shutil.copytree(first.directory, name)
        restore(first, *flags)
        sh.wait_for_history()
        with Client(first.url).watch("key") as events:
            watch = sh.start(name, f"holdfast watch key --rev {first.put('key', 'lost')}")
            watch.wait_for_output("lost")
            events.next()
            watch.send_signal(signal.SIGSTOP)
            first.kill()
            shutil.rmtree(first.directory)
            shutil.copytree(name, first.directory)
            first.start()
            sh("holdfast put key 1; holdfast put key 2")
            watch.send_signal(signal.SIGCONT)
            expect("the watch fails", watch.exit_code(), 1)
            with contextlib.suppress(HistoryGone, WrongCluster):
                expect("Python delivers nothing", events.next(), None)


def test_python_has_a_bookmark_for_each_event(lab: Lab) -> None:
    """The cluster that was set back uses the number of the event's term again."""
    cluster = lab.cluster().start()
    sh = Shell(cluster[0])
    sh.wait_for_history()
    sh.until("holdfast move-leader m0")
    with Client(cluster[0].url).watch("key") as events:
        sh("holdfast put key kept")
        events.next()
        copy_disks(cluster)
        for name in ["m1", "m2", "m1"]:
            sh.until(f"holdfast move-leader {name}")
        sh("holdfast put key lost")
        events.next()
        set_back(cluster)
        sh.until("holdfast put key 1; holdfast put key 2")
        with contextlib.suppress(HistoryGone):
            expect("Python delivers nothing", events.next(), None)


def test_no_mirror_is_ahead_of_its_bookmark(lab: Lab) -> None:
    sh, _, second, third = start_readers(lab)
    write_and_wait(sh, second, third, "before")
    for number in range(5):
        revision = sh.member.put(f"key{number}")

        def level_status(revision: int = revision) -> dict[str, str] | None:
            status = second.member.call("/holdfast/v1/migration/status")
            return status if int(status["revision"]) >= revision else None

        status = wait_until("the mirror is level", level_status)
        expect("the bookmark covers its copy", int(status["source_bookmark"].split("-")[2]) >= revision)


def test_unread_responses_of_a_cluster_that_was_set_back(lab: Lab) -> None:
    """Each reader ends, or gets the first write after the copy."""
    cluster, second = lab.cluster().start(), Shell(lab.member().start())
    sh = Shell(cluster[0])
    sh.wait_for_history()
    sh.until("holdfast topic configure t; holdfast move-leader m0")
    line = f"holdfast relay t --to {second.member.endpoint}"
    relay, watch = sh.start("relay", line), sh.start("watch", "holdfast watch key --rev 1")

    def write(text: str, count: int) -> None:
        sh(f"for n in $(seq {count}); do holdfast put key {text}$n; holdfast topic publish t {text}$n; done")

    with Client(cluster[0].url).watch("key") as events:
        write("first", 1)
        events.next()
        watch.wait_for_output("first1")
        sh(f"{line} --wait-for 1")
        for reader in [relay, watch]:
            reader.send_signal(signal.SIGSTOP)
        sh.until("holdfast move-leader m1")
        write("kept", 1)
        copy_disks(cluster)
        write("lost", 3)
        set_back(cluster)
        write("new", 8)
        values: list[str] = []
        with contextlib.suppress(HistoryGone):
            while not any("new" in value for value in values):
                values.append(str(events.next()))
            expect("Python skips nothing", "new1" in values[-1])
    copies = "holdfast topic subscribe t --from oldest --no-follow"
    for reader, output in [(watch, watch.output), (relay, lambda: second(copies))]:
        reader.send_signal(signal.SIGCONT)
        wait_until("it ends or catches up", lambda one=reader, read=output: not one.is_running() or "new8" in read())
        expect("it skips nothing", "new8" not in output() or "new1" in output())


def test_restore_after_an_outdated_move(lab: Lab) -> None:
    sh, second = Shell(first := lab.member().start()), lab.member().start()
    sh.wait_for_history()
    sh("holdfast topic configure t; holdfast topic publish t kept; holdfast snapshot save move.db")
    relay = sh.start("relay", line := f"holdfast relay t --to {second.endpoint}")
    sh(f"seq 3 | holdfast topic publish t --lines; {line} --wait-for 4")
    relay.stop()
    move(first)
    sh("holdfast topic publish t new; holdfast snapshot save move.db")
    restore(first)
    sh.fails(f"{line} --reset continue", "was set back")


def test_retrying_mirror_does_not_undo_a_drop(lab: Lab) -> None:
    sh, second = Shell(first := lab.member().start()), lab.member().start()
    mirror = sh.start("mirror", f"holdfast mirror start --from {first.endpoint} --to {second.endpoint}")
    mirror.wait_for_output("and following")
    first.call("/v3/maintenance/alarm", action="ACTIVATE", alarm="CORRUPT")
    mirror.wait_for_output("trying again")
    sh(f"holdfast mirror drop --to {second.endpoint}; holdfast alarm disarm --force")
    expect("it ends", (mirror.exit_code(), "it was dropped" in mirror.output()), (1, True))


def test_restore_after_an_undone_move(lab: Lab) -> None:
    sh, second = Shell(first := lab.member().start()), lab.member().start()
    sh.wait_for_history()
    sh("holdfast topic configure t; holdfast topic publish t kept; holdfast snapshot save move.db")
    copy_disks(first.cluster)
    move(first)
    sh.wait_for_history()
    relay = sh.start("relay", line := f"holdfast relay t --to {second.endpoint}")
    sh(f"seq 3 | holdfast topic publish t --lines; {line} --wait-for 4")
    relay.stop()
    set_back(first.cluster)
    sh("holdfast topic publish t new; holdfast snapshot save move.db")
    restore(first)
    sh.fails(f"{line} --reset continue", "was set back")


def test_takeover_waits_for_a_holder_from_etcd(lab: Lab) -> None:
    sh, migrated = Shell(lab.member(server=programs.etcd_3_5()).start()), Shell(lab.member().start())
    sh.start("holder", "holdfast lock L --ttl 3600 -- sh -c 'echo held; sleep 600'").wait_for_output("held")

    def take_over(name: str, first: Member) -> None:
        second = Shell(lab.member().start())
        second.wait_for_history()
        mirror = sh.start(name, f"holdfast mirror start --from {first.endpoint} --to {second.member.endpoint}")
        mirror.wait_for_output("and following")
        mirror.stop()
        output = sh(f"holdfast mirror takeover --force --to {second.member.endpoint} 2>&1")
        expect(f"{name}: it waits for the TTL", [int(wait) > 3000 for wait in re.findall(r"wait for (\d+) s", output)],
               [True])

    take_over("direct", sh.member)
    migrated.wait_for_history()
    sh(f"holdfast snapshot save etcd.db; holdfast migrate --from {sh.member.endpoint} --to {migrated.member.endpoint}")
    take_over("migrated", migrated.member)
    imported = Shell(lab.cluster(1).restore("etcd.db", "--keep-revisions").start()[0])
    imported.wait_for_history()
    take_over("imported", imported.member)


def test_leases_from_etcd_wait_until_it_is_stopped(lab: Lab) -> None:
    etcd, sh = Shell(lab.member(server=programs.etcd_3_5()).start()), Shell(lab.member().start())
    sh.wait_for_history()
    etcd.start("holder", "holdfast lock L --ttl 5 -- sh -c 'echo held; sleep 600'").wait_for_output("held")
    etcd.member.call("lease/grant", ID=7, TTL=600)
    output = sh(f"holdfast migrate --from {etcd.member.endpoint} --to {sh.member.endpoint}")
    expect("it names the last step", "`holdfast recovery finish`" in output)

    def remaining() -> int:
        return int(sh.member.call("lease/timetolive", ID=7)["TTL"])

    expect("a lease has no deadline", remaining() > 100 * 365 * 86_400)
    sh.member.kill()
    sh.member.start()
    expect("check warns, also after a restart", "2 leases from the migration" in sh("! holdfast check"))
    sh.fails("holdfast lock L --wait 0s -- true", "held", 75)
    etcd.member.kill()
    sh("holdfast recovery finish")
    expect("a lease has its TTL again", 0 < remaining() <= 600)
    expect("the lock passes on", sh("holdfast lock L -- echo ran"), "ran")
    expect("the warning is gone", "migration" in sh("holdfast check || true"), False)


def test_takeover_waits_for_a_worker_from_etcd(lab: Lab) -> None:
    sh, second = Shell(lab.member(server=programs.etcd_3_5()).start()), Shell(lab.member().start())
    sh("holdfast queue put q item")
    # Only the workers of 0.4.0 run on etcd.
    work = f"{programs.released('4fde6936')} queue work q --ttl 3600 -- sh -c 'echo taken; sleep 600'"
    sh.start("worker", work).wait_for_output("taken")
    second.wait_for_history()
    mirror = sh.start("mirror", f"holdfast mirror start --from {sh.member.endpoint} --to {second.member.endpoint}")
    mirror.wait_for_output("and following")
    mirror.stop()
    output = sh(f"holdfast mirror takeover --force --to {second.member.endpoint} 2>&1")
    expect("it waits for the TTL", [int(wait) > 3000 for wait in re.findall(r"wait for (\d+) s", output)], [True])
