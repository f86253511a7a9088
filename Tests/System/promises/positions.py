"""Feeds and consumers that are busy while their cluster loses data commit no lost position."""

import base64
import contextlib
import signal
import sys

from holdfast_client import Client, HistoryGone, Put
from moves import copy_disks, move, set_back
from shell import Shell

from harness import Lab, expect, wait_until
from harness.examples import example, task_page

KEYS = {name: base64.b64encode(f"d/{name}".encode()).decode() for name in ["kept", "lost", "new1", "new2"]}
# It waits at the key `lost`, also after SIGTERM.
FOLLOW = f"""holdfast feed follow f d/ --prefix --ttl 3600 -- sh -c 'trap "" TERM; echo $HOLDFAST_FEED_STEP >>steps
    if tee -a seen | grep -q {KEYS['lost']}; then until test -e go; do sleep 0.1; done; fi'"""


def start_cluster(lab: Lab) -> Shell:
    sh = Shell(lab.member().start())
    sh.wait_for_history()
    return sh


def deliver(sh: Shell, name: str) -> None:
    """Returns when the feed has committed the key."""
    revision = sh.member.put(f"d/{name}")
    wait_until("the feed commits", lambda: int(sh("holdfast get holdfast/feeds/f --print-value-only; echo 0")
                                               .split()[0]) >= revision)


def test_index_of_the_manual_needs_all_steps(lab: Lab) -> None:
    sh = start_cluster(lab)
    (lab.folder / "index.py").write_text(example(task_page("feeds.md"), "python", "fts5"))
    follow = f"holdfast feed follow f d/ --prefix -- {sys.executable} index.py"
    first = sh.start("first", f"{follow} first.db")
    deliver(sh, "kept")
    first.stop()
    sh.member.put("d/new1")
    sh.fails(f"{follow} second.db", "lacks the feed's earlier steps")


def check_busy_feed(lab: Lab, is_stopped: bool) -> None:
    sh = start_cluster(lab)
    feed = sh.start("feed", FOLLOW)
    deliver(sh, "kept")
    copy_disks(sh.member.cluster)
    sh.member.put("d/lost")
    sh.until(f"grep {KEYS['lost']} seen")
    set_back(sh.member.cluster)
    sh("holdfast put d/new1 x; holdfast put d/new2 x")
    if is_stopped:
        feed.send_signal(signal.SIGTERM)
        sh.start("next", FOLLOW)
    sh("touch go")
    sh.until(f"grep {KEYS['new2']} seen")
    expect("it skips nothing", KEYS["new1"] in sh("cat seen"))
    expect("it drops what it has derived from the lost key", sh("cat steps").count("reset") >= 2)


def test_busy_feed(lab: Lab) -> None:
    check_busy_feed(lab, is_stopped=False)


def test_busy_feed_that_is_replaced(lab: Lab) -> None:
    check_busy_feed(lab, is_stopped=True)


def test_slow_feed_catches_up(lab: Lab) -> None:
    sh = start_cluster(lab)
    sh.start("feed", FOLLOW)
    deliver(sh, "kept")
    sh.member.put("d/lost")
    sh.until(f"grep {KEYS['lost']} seen")
    for number in range(300):
        sh.member.put(f"d/{number}")
    sh(": >steps; : >seen; touch go")
    deliver(sh, "new1")
    expect("it gets each change once", int(sh("wc -l <seen")), 301)
    expect("and those that have waited in a few batches", int(sh("wc -l <steps")) < 30)


def test_snapshot_has_large_pages(lab: Lab) -> None:
    sh = start_cluster(lab)
    with Client(sh.member.url) as client:
        for first in range(0, 3000, 100):
            client.transaction([], [Put(f"d/{number}", "") for number in range(first, first + 100)])
    sh.start("feed", FOLLOW)
    sh.until("holdfast feed list | grep -w f")
    expect("it gets each key once", int(sh("wc -l <seen")), 3000)
    expect("in three pages", sh("cat steps").split(), ["reset", "snapshot", "snapshot", "snapshot"])


def test_overtaken_snapshot_names_the_retention(lab: Lab) -> None:
    sh = start_cluster(lab)
    sh.member.put("d/lost")
    feed = sh.start("feed", FOLLOW)
    sh.until(f"grep {KEYS['lost']} seen")
    sh.member.put("other")
    sh(f"holdfast compaction {sh.member.put('other')}; touch go")
    feed.wait_for_output("raise --auto-compaction-retention")
    deliver(sh, "new1")


def test_quiet_feed_passes_a_compaction(lab: Lab) -> None:
    sh = start_cluster(lab)
    feed = sh.start("feed", FOLLOW)
    deliver(sh, "kept")
    last = [sh.member.put("other") for _ in range(20)][-1]
    sh(f"holdfast compaction {last}")
    sh.until(f"test $(holdfast get holdfast/feeds/f --print-value-only | cut -d' ' -f1) -ge {last}")
    feed.stop()
    sh.start("next", FOLLOW)
    deliver(sh, "new1")
    expect("it has started from a snapshot only once", sh("cat steps").count("reset"), 1)


def test_lock_leaves_the_last_watcher_to_the_feed(lab: Lab) -> None:
    sh = start_cluster(lab)
    sh.log_in_as_root()
    sh("holdfast quota set user root --watchers 1")
    sh.member.put("d/lost")
    sh.start("feed", FOLLOW)
    wait_until("it watches its lock during the snapshot",
               lambda: sh.member.metrics()["etcd_debugging_mvcc_watcher_total"] == 1)
    sh("touch go")
    deliver(sh, "new1")
    deliver(sh, "new2")
    sh("holdfast lease revoke $(holdfast lease list)")
    wait_until("it notices the loss of its lock, and starts another session", lambda: sh("holdfast lease list"))
    deliver(sh, "kept")


def test_feed_keeps_its_position_after_a_move(lab: Lab) -> None:
    sh = start_cluster(lab)
    feed = sh.start("feed", FOLLOW)
    deliver(sh, "kept")
    deliver(sh, "kept")
    sh("holdfast snapshot save move.db")
    move(sh.member)
    deliver(sh, "new1")
    feed.stop()
    sh("holdfast snapshot save move.db")
    move(sh.member)
    sh.start("next", FOLLOW)
    deliver(sh, "new2")
    expect("it has started from a snapshot only once", sh("cat steps").count("reset"), 1)


def test_consumer_ahead_of_a_move(lab: Lab) -> None:
    sh = start_cluster(lab)
    sh("holdfast topic configure t; holdfast topic publish t kept")
    with contextlib.suppress(HistoryGone), Client(sh.member.url).consume("t", "python", ttl=3600) as messages:
        messages.next()
        messages.commit()
        sh("holdfast snapshot save move.db; holdfast topic publish t lost")
        messages.next()
        move(sh.member)
        sh("for n in 1 2 3; do holdfast topic publish t new$n; done")
        messages.commit()
    expect("it keeps its position", "python: next offset 2" in sh("holdfast topic info t"))


def test_consumers_commit_no_lost_offset(lab: Lab) -> None:
    sh = Shell(member := lab.member().start())
    sh.wait_for_history()
    sh("holdfast topic configure t; holdfast topic publish t kept")
    command = sh.start("consumer", "holdfast topic subscribe t --consumer command")
    with contextlib.suppress(HistoryGone), Client(member.url).consume("t", "python", ttl=3600) as messages:
        messages.next()
        messages.commit()
        sh.until("holdfast topic info t | grep 'command: next offset 2'")
        command.send_signal(signal.SIGSTOP)
        copy_disks(member.cluster)
        sh("holdfast topic publish t lost")
        messages.next()
        set_back(member.cluster)
        sh("for n in 1 2 3; do holdfast topic publish t new$n; done")
        messages.commit()
    expect("Python keeps its position", "python: next offset 2" in sh("holdfast topic info t"))
    command.send_signal(signal.SIGCONT)
    wait_until("it ends or catches up", lambda: not command.is_running() or "new3" in command.output())
    command.stop()
    output = command.output() + sh("holdfast topic subscribe t --at-most-once --consumer command --no-follow")
    expect("the command skips nothing", "new1" in output)


def test_consumer_ends_after_its_session(lab: Lab) -> None:
    sh = start_cluster(lab)
    sh("holdfast topic configure t")
    copy_disks(sh.member.cluster)
    consumers = [sh.start(name, f"holdfast topic consume t {name} {flags} --ttl 2 --timeout 5s -- cat")
                 for name, flags in [("alone", ""), ("shared", "--group --partitions 2")]]
    sh("holdfast topic publish t first")
    for consumer in consumers:
        consumer.wait_for_output("first")
    sh.member.kill()
    for consumer in consumers:
        consumer.wait_for_output("new session")
    set_back(sh.member.cluster)
    for consumer in consumers:
        expect("it ends, and says why", (consumer.exit_code(), "set back" in consumer.output()), (1, True))


def test_feed_that_another_process_takes_over(lab: Lab) -> None:
    sh = start_cluster(lab)
    line = FOLLOW.replace("3600", "2")
    feed = sh.start("feed", line)
    deliver(sh, "kept")
    copy_disks(sh.member.cluster)
    sh("touch go")
    deliver(sh, "lost")
    feed.send_signal(signal.SIGSTOP)
    set_back(sh.member.cluster)
    sh.start("next", line)
    deliver(sh, "new1")
    sh(": >steps")
    feed.send_signal(signal.SIGCONT)
    sh.until("grep reset steps")


def test_idle_worker(lab: Lab) -> None:
    sh = start_cluster(lab)
    worker = sh.start("worker", "holdfast queue work q --ttl 3600 -- cat")

    def process(item: str) -> None:
        sh(f"holdfast queue put q {item}")
        worker.wait_for_output(item)
        sh.until("holdfast queue status q | grep '0 waiting, 0 taken'")

    process("item1")
    copy_disks(sh.member.cluster)
    for _ in range(20):
        sh.member.put("other")
    process("item2")
    set_back(sh.member.cluster)
    process("item3")


def test_client_ids_do_not_repeat(lab: Lab) -> None:
    member = start_cluster(lab).member
    member.call("/holdfast/v1/operations/open")
    copy_disks(member.cluster)
    issued = set()
    for _ in range(3):
        issued.add(member.call("/holdfast/v1/operations/open")["client"])
        set_back(member.cluster)
    expect("each is new", len(issued), 3)


def test_quiet_subscription_ends(lab: Lab) -> None:
    sh = start_cluster(lab)
    sh("holdfast topic configure t")
    copy_disks(sh.member.cluster)
    reader = sh.start("reader", "holdfast topic subscribe t --from oldest")
    sh("holdfast topic publish t first")
    reader.wait_for_output("first")
    reader.send_signal(signal.SIGSTOP)
    set_back(sh.member.cluster)
    sh("holdfast topic publish t other")
    reader.send_signal(signal.SIGCONT)
    expect("it ends, and says why", (reader.exit_code(), "set back" in reader.output()), (1, True))


def test_wait_for_a_lost_message(lab: Lab) -> None:
    sh, second = start_cluster(lab), lab.member().start()
    sh("holdfast topic configure t")
    copy_disks(sh.member.cluster)
    line = f"holdfast relay t --to {second.endpoint}"
    waiter = sh.start("waiter", f"{line} --wait-for {sh('holdfast topic publish t lost')}")
    wait_until("it waits", lambda: second.metrics()["etcd_debugging_mvcc_watcher_total"])
    set_back(sh.member.cluster)
    sh("holdfast topic publish t other")
    sh.start("relay", line)
    expect("it fails, and says why", (waiter.exit_code(), "set back" in waiter.output()), (1, True))


def test_item_that_ends_during_a_move(lab: Lab) -> None:
    sh = start_cluster(lab)
    program = "echo begun; until test -e go; do sleep 0.1; done; echo done"
    worker = sh.start("worker", f"holdfast queue work q --ttl 3600 --attempts 1 -- sh -c '{program}'")
    sh("holdfast queue put q item")
    worker.wait_for_output("begun")
    for alarm in ["NOSPACE", "CORRUPT"]:
        sh.member.call("/v3/maintenance/alarm", action="ACTIVATE", alarm=alarm)
    sh("touch go")
    worker.wait_for_output("done")
    sh("holdfast snapshot save move.db")
    move(sh.member)
    sh.until("holdfast queue status q | grep '0 waiting, 0 taken'")
    expect("it is complete", "0 failed" in sh("holdfast queue status q"))


def test_rebuild_leaves_no_old_position(lab: Lab) -> None:
    sh = start_cluster(lab)
    feed = sh.start("feed", FOLLOW)
    deliver(sh, "kept")
    feed.stop()
    sh("holdfast put d/lost x; holdfast put holdfast/feeds/f '2 642f 6430 #1-0-0'")
    sh.start("next", FOLLOW)
    sh.until(f"grep {KEYS['lost']} seen")
    expect("another process would begin again", sh("holdfast get holdfast/feeds/f; touch go"), "")


def test_completed_item_comes_back(lab: Lab) -> None:
    sh = start_cluster(lab)
    program = "echo begun; until test -e go; do sleep 0.1; done"
    worker = sh.start("worker", f"holdfast queue work q --ttl 3600 -- sh -c '{program}'")
    sh("holdfast queue put q item")
    worker.wait_for_output("begun")
    copy_disks(sh.member.cluster)
    sh("touch go")
    sh.until(is_empty := "holdfast queue status q | grep '0 waiting, 0 taken'")

    def checks() -> float:
        return sum(count for name, count in sh.member.metrics().items()
                   if name.startswith("grpc_server_started_total") and '"Time"' in name)

    before = checks()
    wait_until("the worker has a new bookmark", lambda: checks() >= before + 2)
    set_back(sh.member.cluster)
    sh.until(is_empty)
    expect("the item has run again", worker.output().count("begun"), 2)


def test_relay_after_deleted_messages(lab: Lab) -> None:
    sh = start_cluster(lab)
    line = f"holdfast relay t --to {lab.member().start().endpoint}"
    fill = "for n in 1 2 3; do seq 20 | holdfast topic publish t --lines; done"
    sh("holdfast topic configure t --messages 10; holdfast topic publish t a; holdfast snapshot save move.db")
    relay = sh.start("relay", line)
    sh(f"holdfast topic publish t b; {line} --wait-for 2")
    relay.stop()
    sh(fill)
    sh.fails(f"{line} --wait-for 3", "has no message at offset 3")
    move(sh.member)
    sh.wait_for_history()
    sh(fill)
    for flag in ["--reset continue", "--wait-for 2"]:
        sh.fails(f"{line} {flag}", "its source was set back")


def test_waiting_follower_with_other_keys(lab: Lab) -> None:
    sh = start_cluster(lab)
    sh.start("feed", FOLLOW)
    deliver(sh, "kept")
    sh.fails("holdfast feed follow f d/ -- cat", "exists for other keys")
