"""Runs of `chaos`: real processes under real faults. An injected bug must be detected."""

import re
import shutil

from harness import Lab, attempt, expect, programs, run


def chaos(arguments: str, exit_code: int = 0) -> str:
    done = attempt(programs.built("chaos"), "run", *arguments.split())
    if re.search("^INCONCLUSIVE", done.stdout, re.MULTILINE):
        # A busy machine needs more time for the same evidence.
        shutil.rmtree("run", ignore_errors=True)
        longer = re.sub(r"--time (\d+)", lambda found: f"--time {int(found[1]) * 4}", arguments)
        done = attempt(programs.built("chaos"), "run", *longer.split())
    print(done.stdout + done.stderr, end="")
    expect(f"chaos run {arguments} ends with {exit_code}", done.returncode, exit_code)
    return done.stdout


def test_process_faults(lab: Lab) -> None:
    chaos("register --nemesis kill,pause,power --time 40 --seed 1")


def test_network_faults(lab: Lab) -> None:
    chaos("register --nemesis partition,slow,flap --members 5 --time 40 --seed 2")


def test_locks(lab: Lab) -> None:
    chaos("lock --nemesis kill --time 60 --seed 3")


def test_members_and_clients(lab: Lab) -> None:
    chaos("append --nemesis members,clients --time 30 --seed 5 --data run")
    lines = run(programs.built("chaos"), "history", "run", "--format", "jepsen").splitlines()
    starts = [line for line in lines if ":type :invoke" in line]
    expect("each exported transaction has a start and an end", len(lines) == 2 * len(starts) > 1000)


def test_copied_disks(lab: Lab) -> None:
    chaos("register --nemesis copy,setback --time 50 --seed 6")


def test_features(lab: Lab) -> None:
    chaos("features --nemesis kill,pause,partition --time 60 --seed 7")


def test_shared_workloads(lab: Lab) -> None:
    for workload in ["watch", "bank", "lease", "topic", "unique", "partition", "election", "mirror"]:
        chaos(f"{workload} --nemesis kill --time 15 --seed 8")


def test_shared_workloads_detect_bugs(lab: Lab) -> None:
    for arguments, invariant in [
        ("unique --nemesis none --break fencing", "L5"),
        ("partition --nemesis none --break fencing", "L5"),
        ("election --nemesis none --break fencing", "L5"),
        ("lease --nemesis none --break renewals", "L1"),
    ]:
        output = chaos(f"{arguments} --time 15 --seed 9", exit_code=1)
        expect(f"{arguments} violates {invariant}", f"violated invariant: {invariant}:" in output)


def test_missing_fencing_is_detected(lab: Lab) -> None:
    output = chaos("lock --nemesis none --break fencing --time 40 --seed 4", exit_code=1)
    expect("the checker names the anomaly", bool(re.search("^(lost update|stale write)", output, re.MULTILINE)))
