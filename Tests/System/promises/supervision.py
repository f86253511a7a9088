"""What a command holds for its program, and when the program's work counts as done."""

import time
from pathlib import Path

from shell import Shell

from harness import Lab, encode, expect, wait_until

LOCK = "holdfast lock --ttl 600"


def test_name_with_a_comma(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    both = f"{LOCK} a --and Doe,John --and c --"
    for name in ["Doe,John", "c"]:
        sh.fails(f"{both} env -u HOLDFAST_FENCE {LOCK} {name} --wait 0s -- true", "held by another", 75)
    expect("its token is valid", sh(f"{both} holdfast put key value"), "OK")
    sh.fails(f"{LOCK} a --and b --and '' -- true", "--and", 2)


def test_child_that_is_stopped(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast topic configure t; holdfast topic publish t message; holdfast put key value")
    program, text = "--ttl 600 -- bash -c 'cat > >(sleep 600)'", "left processes running"
    sh("holdfast queue put q item")
    expect("the worker says why", text in sh(f"holdfast queue work q --limit 1 --attempts 1 {program} 2>&1"))
    expect("the item is kept", sh("holdfast queue status q").startswith("0 waiting, 0 taken, 1 failed"))
    sh.fails(f"timeout 60 holdfast feed follow f key {program}", text)
    consumer = sh.start("consumer", f"holdfast topic consume t c {program}")
    consumer.wait_for_output(f"attempt 2: .*{text}")
    consumer.stop()
    sh("holdfast queue put helped item")
    sh("holdfast queue work helped --limit 1 --keep-daemons -- sh -c 'sleep 600 >/dev/null 2>&1 & echo $! >pid'")
    sh("kill $(cat pid)")
    expect("a helper may stay", sh("holdfast queue status helped"), "0 waiting, 0 taken, 0 failed")


def test_whole_output(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    lock, stored = f"{LOCK} a --output result", "holdfast get result --print-value-only"
    sh(f"{lock} -- seq 100000")
    expect("more than a pipe holds", sh(stored) == sh("seq 100000"))
    sh(f"{lock} -- sh -c 'echo first; echo second >/dev/stdout'")
    sh.fails(f"{lock} -- bash -c 'exec > >(sleep 600); echo lost'", "left processes running")
    sh.fails(f"{lock} --keep-daemons -- sh -c 'sleep 600 2>&- & echo $! >pid'", "still has that output open")
    sh("kill $(cat pid)")
    holder = sh.start("holder", f"{lock} -- sh -c 'trap exit\\ 0 TERM; touch began; while :; do sleep 0.1; done'")
    wait_until("the program runs", Path("began").exists)
    expect("a stop is no success", (holder.stop(), "told to stop" in holder.output()), (1, True))
    expect("only whole output is stored", sh(stored), "first\nsecond")


def test_revision_beside_etcdctl(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    etcdctl = f"etcdctl --endpoints {sh.member.endpoint} lock"
    program = "sh -c 'echo $ETCD_LOCK_REV >>revisions; until [ -e end ]; do sleep 0.1; done'"
    takers = []
    for number, line in enumerate([f"{LOCK} --etcd", etcdctl] * 2):
        takers.append(sh.start(f"taker{number}", f"{line} a -- {program}"))
        sh.until(f"test -s revisions && test $(holdfast lock --who a | grep -cE 'holds|waits') = {number + 1}")
    Path("end").touch()
    expect("all get it", [taker.exit_code() for taker in takers], [0] * 4)
    revisions = [int(word) for word in sh("cat revisions").split()]
    expect("the revision rises with each holder", revisions, sorted(set(revisions)))


def test_outage_at_the_start_of_a_wait(lab: Lab) -> None:
    sh = Shell(member := lab.member().start())
    sh.wait_for_history()
    member.call("lease/grant", ID=7, TTL=600)
    key = member.call("lock/lock", name=encode("a"), lease=7)["key"]
    waiter = sh.start("waiter", "holdfast lock a --timeout 2s -- true")
    sh.until("holdfast lock --who a | grep waits")
    member.kill()
    # Longer than the first request may take.
    time.sleep(5)
    sh.fails("timeout 60 holdfast lock a --timeout 1s -- true", "holdfast lock")
    member.start()
    member.call("lock/unlock", key=key)
    expect("the waiter gets the lock", waiter.exit_code(), 0)


def test_tokens_fit_into_a_write(lab: Lab) -> None:
    sh = Shell(lab.member().start())

    def locks(count: int, length: int = 2) -> str:
        return f"{LOCK} first $(seq -f '--and %0{length}g' 2 {count}) --"

    elect, put = "holdfast elect e value --ttl 600 --", "holdfast put key value"
    for line in [f"{elect} {locks(16)}", f"{locks(16)} {elect}", locks(16, 1021)]:
        sh.fails(f"{line} touch ran", "a write can carry", 2)
    expect("no program has started", not Path("ran").exists())
    for line in [f"{elect} {locks(15)}", locks(16, 410)]:
        expect("what is accepted can write", sh(f"{line} {put}"), "OK")
