"""`make-mirror` beside other runs, and with a destination that has lost data."""

import signal

from moves import copy_disks, move, set_back
from shell import Shell

from harness import Lab, expect, programs, rejection, wait_until


def test_into_a_cluster_that_was_set_back(lab: Lab) -> None:
    sh, second = Shell(lab.member().start()), lab.member().start()
    Shell(second).wait_for_history()
    copy_disks(second.cluster)
    copy = sh.start("copy", line := f"holdfast make-mirror {second.endpoint}")
    for key in ["lost", "next"]:
        sh.member.put(key)
        Shell(second).until(f"holdfast get {key} | grep {key}")
    copy.stop()
    set_back(second.cluster)
    for _ in range(5):
        second.put("other")
    sh.fails(f"{line} {copy.wait_for_output('--rev [^.]*')[0]}", "the destination was restored or rebuilt")


def test_copies_the_largest_value(lab: Lab) -> None:
    first, second = (lab.cluster(1, flags=["--max-request-bytes", "20000"]).start()[0] for _ in range(2))
    size = next(size for size in range(20000, 0, -1) if rejection(first.put, "big", "x" * size) == "accepted")
    copy = Shell(first).start("copy", f"holdfast make-mirror {second.endpoint}")
    wait_until("it ends or copies", lambda: second.get("big") or not copy.is_running())
    expect("the value arrives", len(second.get("big") or ""), size)


def test_joins_the_revisions_of_a_backlog(lab: Lab) -> None:
    for operations in ["128", "20"]:
        sh, second = Shell(lab.member().start()), lab.member("--max-txn-ops", operations).start()
        sh.wait_for_history()
        copy = sh.start(f"copy{operations}", f"holdfast make-mirror {second.endpoint}")
        for key in ["first", "second"]:
            sh.member.put(key)
            Shell(second).until(f"holdfast get {key} | grep value")
        before = second.put("other")
        copy.send_signal(signal.SIGSTOP)
        for number in range(300):
            sh.member.put(f"k/{number}" if number % 50 else "hot", str(number))
        sh.member.put("last")
        copy.send_signal(signal.SIGCONT)
        Shell(second).until("holdfast get last | grep value")
        expect("it needs few transactions", second.put("other") - before < 100)
        expect("all keys arrive", Shell(second)("holdfast get k/ --prefix"), sh("holdfast get k/ --prefix"))
        expect("no change is left out", '"version":6' in Shell(second)("holdfast get hot -w json"))


def test_divides_what_the_destination_rejects(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member("--max-txn-ops", "20").start())
    for number in range(100):
        sh.member.put(f"k/{number}")
    copy = sh.start("copy", f"holdfast make-mirror {there.member.endpoint} --prefix k/")
    there.until("holdfast get k/99 | grep value")
    sh("holdfast del k/ --prefix")
    there.until('test -z "$(holdfast get k/ --prefix)"')
    expect("it has nothing to report", (copy.is_running(), copy.output().strip("0123456789\n")), (True, ""))


def test_warns_of_an_earlier_copy(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())
    sh.member.put("k/1")
    killed = sh.start("killed", line := f"holdfast make-mirror {there.member.endpoint} --prefix k/")
    there.until("holdfast get k/1 | grep value")
    killed.stop(signal.SIGKILL)
    copy = sh.start("copy", f"{line} --timeout 5s")
    copy.wait_for_output("already has 1 key in this range")
    sh.member.put("k/2")
    there.until("holdfast get k/2 | grep value")
    there.member.process.send_signal(signal.SIGSTOP)
    sh.member.put("k/3")
    expect("an outage ends it", copy.exit_code(), 1)
    there.member.process.send_signal(signal.SIGCONT)
    expect("it gives no advice for the wrong cluster", "holdfast outcome" in copy.output(), False)


def test_protects_what_it_copies(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh.add_user("reader", "read k/ --prefix")
    sh.member.put("k/1")
    for number, server in enumerate([None, programs.etcd_3_4(), programs.etcd_3_5()]):
        there = Shell((lab.member(server=server) if server else lab.member()).start())
        line = f"holdfast make-mirror {there.member.endpoint} --prefix k/ --user reader:pw"
        sh.fails(line, "--allow-no-auth")
        expect("nothing is written", there("holdfast get '' --prefix"), "")
        copy = sh.start(f"open{number}", f"{line} --allow-no-auth")
        there.until("holdfast get k/1 | grep value")
        copy.stop()

        there("holdfast del k/1")
        there.log_in_as_root()
        there.add_user("writer", "readwrite k/ --prefix")
        sh.fails(line := f"{line} --dest-user writer:pw", "grant-permission ROLE readwrite holdfast/mirrors/ --prefix")
        expect("nothing is written", there("holdfast get '' --prefix"), "")
        there("holdfast role grant-permission writer readwrite holdfast/mirrors/ --prefix")
        sh.start(f"closed{number}", line)
        there.until("holdfast get k/1 | grep value")


def test_deletes_only_the_position_of_a_function_relay(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())
    position = "next=2 since=1 known-end=1 history=1 topic=t into="
    sh.member.put("holdfast/relays/function", position + "$function")
    for side in [sh, there]:
        side.member.put("holdfast/relays/copy", position + "t")
    sh.start("copy", f"holdfast make-mirror {there.member.endpoint}")
    there.until("holdfast get holdfast/relays/function | grep next")
    sh("holdfast del holdfast/relays/ --prefix; holdfast put last value")
    there.until("holdfast get last | grep value")
    expect("its own stays", there("holdfast get holdfast/relays/ --prefix --keys-only"), "holdfast/relays/copy")


def test_ends_if_it_cannot_tell_the_clusters_apart(lab: Lab) -> None:
    sh = Shell(member := lab.member().start())
    member.call("/v3/maintenance/alarm", action="ACTIVATE", alarm="NOSPACE")
    sh.fails(f"holdfast make-mirror {member.endpoint}", "space")


def test_ends_an_earlier_run(lab: Lab) -> None:
    for number, second in enumerate([lab.member().start(), lab.cluster(1, server=programs.etcd_3_5()).start()[0]]):
        sh, line = Shell(lab.member().start()), f"holdfast make-mirror {second.endpoint}"
        sh.wait_for_history()
        sh.member.put("key", "first")
        earlier = sh.start(f"earlier{number}", line)
        Shell(second).until("holdfast get key | grep first")
        earlier.send_signal(signal.SIGSTOP)
        sh("holdfast put key old; holdfast put key new")
        sh.start(f"later{number}", line)
        Shell(second).until("holdfast get key | grep new")
        before = second.put("other")
        earlier.send_signal(signal.SIGCONT)
        expect("the earlier run ends", (earlier.exit_code(), "taken over" in earlier.output()), (1, True))
        expect("and has written nothing", second.put("other"), before + 1)


def test_rejected_runs_end_no_other(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())
    sh.wait_for_history()
    sh("holdfast put p/k 1; holdfast put p/k 2")
    sh(f"holdfast compaction {sh.member.put('p/k', 'first')}")
    sh.start("copy", line := f"holdfast make-mirror {there.member.endpoint} --prefix p/")
    there.until("holdfast get p/k | grep first")
    sh.fails(f"{line} --rev 2", "compacted")
    there.fails(f"holdfast make-mirror {sh.member.endpoint}", "in the opposite direction")
    there.start("back", f"holdfast make-mirror {sh.member.endpoint} --prefix q/")
    there.member.put("q/k", "back")
    sh.until("holdfast get q/k | grep back")
    sh.member.put("p/k", "last")
    there.until("holdfast get p/k | grep last")


def test_loop_after_a_move(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())
    sh.wait_for_history()
    copy = sh.start("copy", f"holdfast make-mirror {there.member.endpoint}")
    for key in ["first", "second"]:
        sh.member.put(key)
        there.until(f"holdfast get {key} | grep value")
        sh("rm -f move.db; holdfast snapshot save move.db")
        move(sh.member)
        sh.wait_for_history()
        there.fails(f"holdfast make-mirror {sh.member.endpoint}", "in the opposite direction")
        sh.member.put("moved", key)
        there.until(f"holdfast get moved | grep {key}")
    copy.stop()
    expect("no run leaves its key", [side("holdfast get holdfast/mirrors/ --prefix") for side in [sh, there]], ["", ""])


def test_debug_hides_passwords(lab: Lab) -> None:
    sh = Shell(member := lab.member().start())
    for line in [f"mirror status --to {member.endpoint} --dest-user ann:SECRET",
                 f"mirror status --to {member.endpoint} --dest-user ann --dest-password SECRET",
                 "user add bob --new-user-password SECRET"]:
        output = sh(f"holdfast {line} --debug 2>&1 || true")
        expect(line, ("=…" in output, "SECRET" in output), (True, False))
