"""`make-mirror` across restarts, beside other runs, and with a cluster that has lost data."""

import signal

from moves import copy_disks, move, restore, set_back
from shell import Shell

from harness import Lab, expect, programs, rejection, wait_until


def arrives(sh: Shell, there: Shell, key: str) -> None:
    sh.member.put(key)
    wait_until(f"{key} arrives", lambda: there.member.get(key))


def keys(sh: Shell) -> list[str]:
    return sh("holdfast get k/ --prefix --keys-only").split()


def test_restart_continues(lab: Lab) -> None:
    for number, server in enumerate([None, programs.etcd_3_5()]):
        sh, there = (Shell((lab.member(server=server) if server else lab.member()).start()) for _ in range(2))
        for has_start in [False, True]:
            flag = f"--rev {sh.member.put('first') + 1}" if has_start else ""
            line = f"holdfast make-mirror {there.member.endpoint} --prefix k/ {flag}"
            killed = sh.start(f"killed{number}", line)
            arrives(sh, there, "k/deleted")
            killed.stop(signal.SIGKILL)
            sh("holdfast del k/deleted")
            copy = sh.start(f"copy{number}", line)
            arrives(sh, there, "k/last")
            copy.stop()
            expect("the deleted key is gone", keys(there), ["k/last"])
            sh("holdfast del k/last")
            there("holdfast del '' --prefix")


def test_repeats_what_the_destination_has_lost(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())
    sh.start("copy", f"holdfast make-mirror {there.member.endpoint} --prefix k/")
    arrives(sh, there, "k/deleted")
    copy_disks(there.member.cluster)
    sh("holdfast del k/deleted")
    arrives(sh, there, "k/lost")
    set_back(there.member.cluster)
    wait_until("the idle run notices it", lambda: keys(there) == ["k/lost"])


def test_stops_until_it_is_reset(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())
    there.member.put("k/own")
    sh.fails(line := f"holdfast make-mirror {there.member.endpoint} --prefix k/", "no position of this copy")
    sh(f"{line} --reset; holdfast snapshot save move.db")
    copy = sh.start("copy", line)
    arrives(sh, there, "k/lost")
    restore(sh.member)
    expect("it stops", (copy.exit_code(), "was restored" in copy.output()), (1, True))
    sh.fails(line, "was restored")
    there("holdfast del k/lost")
    sh(f"{line} --reset")
    sh.start("again", line)
    arrives(sh, there, "k/new")
    expect("the destination keeps its own key", keys(there), ["k/new", "k/own"])


def test_rev_does_not_undo_a_reset(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())
    line, start = f"holdfast make-mirror {there.member.endpoint}", sh.member.put("k/early") + 1
    sh(f"{line} --reset")
    sh.start("copy", f"{line} --rev {start}")
    arrives(sh, there, "k/late")
    expect("it copies all keys", keys(there), ["k/early", "k/late"])


def test_circle_of_etcd_under_two_names(lab: Lab) -> None:
    first, second = (Shell(lab.member(server=programs.etcd_3_5()).start()) for _ in range(2))
    copies = []
    for here, there in [(first, second), (second, first)]:
        line = f"holdfast make-mirror {there.member.endpoint},{there.member.endpoint.replace('127.0.0.1', 'localhost')}"
        here(f"{line} --reset")
        copies.append(here.start(f"copy{len(copies)}", line))
    # Either may be the one that stops, so the key need not arrive.
    first("holdfast put key value")
    wait_until("one of them stops", lambda: not all(copy.is_running() for copy in copies))
    expect("the key was written once", '"version":1' in first("holdfast get key -w json"))


def test_two_sources(lab: Lab) -> None:
    sh, other, there = (Shell(lab.member().start()) for _ in range(3))
    sh.start("first", line := f"holdfast make-mirror {there.member.endpoint}")
    arrives(sh, there, "k/first")
    other.fails(line, "another --name")
    other(f"{line} --name other --reset")
    other.start("second", f"{line} --name other")
    arrives(other, there, "k/second")
    arrives(sh, there, "k/third")


def test_circle_of_three(lab: Lab) -> None:
    sites = [Shell(lab.member().start()) for _ in range(3)]
    copies = []
    for number, site in enumerate(sites):
        there, start = sites[(number + 1) % 3], site.member.put("own") + 1
        copies.append(site.start(f"copy{number}", f"holdfast make-mirror {there.member.endpoint} --rev {start}"))
        there.until("holdfast get holdfast/mirrors/ --prefix | grep revision")
    sites[0]("holdfast del own; holdfast put key value")
    expect("the last one stops", (copies[2].exit_code(), "opposite direction" in copies[2].output()), (1, True))
    wait_until("the others go on", lambda: sites[2].member.get("key"))
    expect("the key was written once", '"version":1' in sites[0]("holdfast get key -w json"))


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


def test_waits_through_an_outage(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())
    copy = sh.start("copy", f"holdfast make-mirror {there.member.endpoint} --timeout 5s")
    arrives(sh, there, "k/1")
    there.member.process.send_signal(signal.SIGSTOP)
    sh.member.put("k/2")
    copy.wait_for_output("starts again.*at the destination")
    there.member.process.send_signal(signal.SIGCONT)
    arrives(sh, there, "k/3")
    expect("it has every key", keys(there), keys(sh))


def test_protects_what_it_copies(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh.add_user("reader", "read k/ --prefix")
    sh.member.put("k/1")
    sh.fails(f"holdfast make-mirror {lab.member().start().endpoint} --prefix k/ --user reader:pw --allow-no-auth",
             "grant-permission ROLE read holdfast/mirrors/ --prefix")
    sh("holdfast role grant-permission reader read holdfast/mirrors/ --prefix")
    for number, server in enumerate([None, programs.etcd_3_4(), programs.etcd_3_5()]):
        there = Shell((lab.member(server=server) if server else lab.member()).start())
        line = f"holdfast make-mirror {there.member.endpoint} --prefix k/ --user reader:pw"
        sh.fails(line, "--allow-no-auth")
        expect("nothing is written", there("holdfast get '' --prefix"), "")
        copy = sh.start(f"open{number}", f"{line} --allow-no-auth")
        there.until("holdfast get k/1 | grep value")
        copy.stop()

        there("holdfast del '' --prefix")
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


def test_late_run_replaces_no_newer_value(lab: Lab) -> None:
    for number, second in enumerate([lab.member().start(), lab.cluster(1, server=programs.etcd_3_5()).start()[0]]):
        sh, line = Shell(lab.member().start()), f"holdfast make-mirror {second.endpoint}"
        earlier = sh.start(f"earlier{number}", line)
        arrives(sh, Shell(second), "first")
        earlier.send_signal(signal.SIGSTOP)
        sh("holdfast put key old; holdfast put key new")
        later = sh.start(f"later{number}", line)
        Shell(second).until("holdfast get key | grep new")
        later.stop()
        before = Shell(second)("holdfast get key -w json | grep -o '.kvs.*'")
        earlier.send_signal(signal.SIGCONT)
        arrives(sh, Shell(second), "last")
        expect("the earlier run repeats nothing", Shell(second)("holdfast get key -w json | grep -o '.kvs.*'"), before)


def test_rejected_runs_end_no_other(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())
    sh.wait_for_history()
    sh("holdfast put p/k 1; holdfast put p/k 2")
    sh(f"holdfast compaction {sh.member.put('p/k', 'first')}")
    sh.start("copy", line := f"holdfast make-mirror {there.member.endpoint} --prefix p/")
    there.until("holdfast get p/k | grep first")
    sh.fails(f"{line} --name other --rev 2", "compacted")
    there.fails(f"holdfast make-mirror {sh.member.endpoint}", "no position of this copy")
    there.start("back", f"holdfast make-mirror {sh.member.endpoint} --prefix q/")
    there.member.put("q/k", "back")
    sh.until("holdfast get q/k | grep back")
    sh.member.put("p/k", "last")
    there.until("holdfast get p/k | grep last")


def test_loop_after_a_move(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())
    there(f"holdfast make-mirror {sh.member.endpoint} --reset")
    line = f"holdfast make-mirror {there.member.endpoint}"
    sh(f"{line} --reset")
    sh.start("copy", line)
    for key in ["first", "second"]:
        arrives(sh, there, key)
        sh("rm -f move.db; holdfast snapshot save move.db")
        move(sh.member)
        there.fails(f"holdfast make-mirror {sh.member.endpoint}", "in the opposite direction")
        arrives(sh, there, f"after-{key}")


def test_debug_hides_passwords(lab: Lab) -> None:
    sh = Shell(member := lab.member().start())
    for line in [f"mirror status --to {member.endpoint} --dest-user ann:SECRET",
                 f"mirror status --to {member.endpoint} --dest-user ann --dest-password SECRET",
                 "user add bob --new-user-password SECRET"]:
        output = sh(f"holdfast {line} --debug 2>&1 || true")
        expect(line, ("=…" in output, "SECRET" in output), (True, False))
