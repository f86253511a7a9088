"""One of three members is sick, and clients must not notice. Prints the tables of performance.md, with etcd beside.

`SICK_FAULTS` selects the faults by parts of their names, separated by commas, and `SICK_SERVERS` holdfast or etcd.
Each gets `SICK_TRIALS` trials (10), of which `SICK_AT_A_TIME` (5) run side by side. sick_trial.py is one trial.
"""

import contextlib
import itertools
import json
import os
import statistics
import sys
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from sick_history import Result, evaluate
from sick_scene import FAULTS, start

from harness import Cluster, Lab, attempt, expect, programs, run, skip, wait_until
from harness.namespaces import Network, private_network

HERE = Path(__file__).parent
CLIENTS = ["Swift", "Python", "Commands", "Go"]
SERVERS = os.environ.get("SICK_SERVERS", "holdfast,etcd").split(",")
TRIALS, AT_A_TIME = int(os.environ.get("SICK_TRIALS", "10")), int(os.environ.get("SICK_AT_A_TIME", "5"))
# etcd's client cannot leave a frozen member within the TTL, and may be too late at one that is cut off.
GO_LOSES_LOCKS = ("frozen", "cut off from its peers")

# The results of all trials, by fault, server and client.
Results = dict[tuple[str, str, str], list[Result]]


def milliseconds(seconds: float) -> str:
    return f"{seconds * 1000:,.0f}"


def run_trials(faults: list[str], folder: Path) -> Results:
    go_program, began = programs.go_program(HERE / "sick_client"), time.monotonic()
    # Each trial would compile the harness and the Python client again.
    environment = {"TMPDIR": str(folder), "PYTHONDONTWRITEBYTECODE": "", "PYTHONPYCACHEPREFIX": str(folder / "cache")}

    def trial(place: int, plan: tuple[int, str, str]) -> dict[str, Result]:
        number, fault, server = plan
        # The start of a trial needs most of its processor time, so the first ones do not start together.
        time.sleep(2 * place if place < AT_A_TIME else 0)
        done = attempt(sys.executable, HERE / "sick_trial.py", server, fault, number, go_program,
                       environment=environment)
        print(f"    {time.monotonic() - began:3.0f} s: {fault}, {server}, trial {number + 1}", flush=True)
        if done.returncode != 0:
            print(done.stdout, done.stderr)
            return {}
        return {client: Result(**fields) for client, fields in json.loads(done.stdout.splitlines()[-1]).items()}

    plans, results = list(itertools.product(range(TRIALS), faults, SERVERS)), Results()
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        for (_, fault, server), found in zip(plans, pool.map(trial, itertools.count(), plans), strict=True):
            for client, result in found.items():
                results.setdefault((fault, server, client), []).append(result)
    return results


def times(trials: list[Result], *kinds: str) -> str:
    """The median and the worst. Without `kinds`, of all calls but backups, which take time in any case."""
    longest = [max(trial.seconds.get(kind, 0) for kind in kinds or trial.seconds.keys() - {"backup"})
               for trial in trials]
    return f"{statistics.median(longest):.2f} / {max(longest):.2f}"


def failures(trials: list[Result]) -> str:
    calls, locks = sum(len(trial.failures) for trial in trials), sum(trial.lost_locks for trial in trials)
    return f"{calls} / {locks}"


def print_table(results: Results, columns: dict[str, tuple[str, Callable[[list[Result]], str]]]) -> None:
    measured = {(server, client) for _, server, client in results}
    shown = [(title, server, client, cell) for title, (client, cell) in columns.items() for server in SERVERS
             if (server, client) in measured]
    heads = [title if server == "holdfast" else "etcd" for title, server, _, _ in shown]
    print("", "| " + " | ".join(["Fault", *heads]) + " |", "|---" * (len(heads) + 1) + "|", sep="\n")
    for fault in dict.fromkeys(fault for fault, _, _ in results):
        cells = [cell(trials) if (trials := results.get((fault, server, client))) else ""
                 for _, server, client, cell in shown]
        print("| " + " | ".join([fault, *cells]) + " |")


def test_clients_go_on(lab: Lab) -> None:
    if not private_network():
        skip("sick-members: no network namespace can be made")
        return
    wanted = os.environ.get("SICK_FAULTS", "").split(",")
    faults = [fault for fault in FAULTS if any(part in fault for part in wanted)]
    expect("SICK_FAULTS selects a fault", bool(faults))
    # In memory: on one disk, the flushes of a trial would wait for the new log files of the next.
    with lab.small_disk("trials", "16g") as is_mounted:
        expect("a file system is mounted", is_mounted)
        results = run_trials(faults, lab.folder / "trials")
    for (fault, server, client), trials in results.items():
        kinds = sorted({kind for trial in trials for kind in trial.seconds})
        print(f"{fault}, {server}, {client}:", ", ".join(f"{kind} {times(trials, kind)}" for kind in kinds))
        for text, count in Counter(text for trial in trials for text in trial.failures).most_common(3):
            print(f"    {count} times {text}")
    print_table(results, {client: (client, times) for client in CLIENTS}
                | {"Backup": ("Commands", lambda trials: times(trials, "backup"))})
    print_table(results, {client: (client, failures) for client in CLIENTS})
    print()

    def having(has: Callable[[str, str, Result], object]) -> list[str]:
        return [f"{fault}: {client}" for (fault, server, client), trials in results.items()
                if server == "holdfast" and any(has(fault, client, trial) for trial in trials)]

    expect("each trial has a result", [len(results.get((fault, server, "Go"), [])) for fault in faults
                                       for server in SERVERS], [TRIALS] * len(faults) * len(SERVERS))
    expect("no event is skipped or repeated", having(lambda _fault, _client, trial: trial.wrong_events), [])
    expect("no lock is lost", having(lambda fault, client, trial: trial.lost_locks and not (
        client == "Go" and fault.endswith(GO_LOSES_LOCKS))), [])
    # etcd's client does not retry a write.
    expect("nothing fails", having(lambda _fault, client, trial: client != "Go" and trial.failures), [])


def test_histories_show_each_anomaly(_: Lab) -> None:
    def result(lines: str) -> Result:
        return evaluate(lines.split(";"), fault=0, last_call=4, end=9)

    writes = "began write 1;done write 1 2;began write 3;done write 3 4;"
    expect("none", result(writes + "event write 1 2;event write 3 5"), Result({"write": 1, "watch": 2}))
    expect("a skipped event", result(writes + "event write 3 5").wrong_events, 1)
    expect("a repeated event", result(writes + "event write 1 2;event write 1 3;event write 3 5").wrong_events, 1)
    expect("a watch that hangs", result(writes + "event write 1 2").failures, ["watch: no response by the end"])
    expect("after an error the next call counts", result("began read 1;failed read 1 2 no;began read 5;done read 5 6"),
           Result({"read": 5}, ["read: no"]))
    expect("a lost lock", result("lost lock 3").lost_locks, 1)


def check(lab: Lab, cluster: Cluster, *flags: str) -> tuple[int, str]:
    done = attempt(lab.holdfast, "check", "--endpoints", cluster.endpoints, *flags)
    return done.returncode, done.stdout


def expect_check(lab: Lab, cluster: Cluster, code: int, text: str, *flags: str) -> None:
    def is_reported() -> str | None:
        found, output = check(lab, cluster, *flags)
        print(f"    {found}: {output}")
        return output if found == code and text in output else None

    output = wait_until(f"check exits with {code}, and says {text!r}", is_reported)
    expect(f"with {text!r} it does not advise replacing a member", "add it again" not in output)


def test_check_names_the_cause(_: Lab) -> None:
    if not private_network():
        skip("sick-members: no network namespace can be made")
        return
    network = Network()
    for logs_in, fault in itertools.product([False, True], ["link", "slow", "outage", "quorum"]):
        with Lab() as lab, contextlib.ExitStack() as disks:
            scene = start(lab, network, programs.holdfast(), disks, is_full=fault == "outage")
            cluster, login = scene.cluster, ["--user", "root:secret"] if logs_in else []
            if fault == "outage":
                scene.fill_disk()
                wait_until("the follower's disk is full", lambda member=scene.follower: not member.is_healthy())
            for words in ["user add root:secret", "user grant-role root root", "auth enable"] if logs_in else []:
                run(lab.holdfast, *words.split(), "--endpoints", scene.leader.endpoint)
            if fault == "link":
                scene.cut(scene.leader, scene.follower)
                expect_check(lab, cluster, 1, "m0 and m1 do not reach each other", *login)
                expect_check(lab, cluster, 1, "m1 transferred leadership to m2: the new leader reaches more", *login)
            elif fault == "slow":
                scene.slow_disk(scene.leader)
                lab.start("bench", lab.holdfast, "bench", "put", "--rate", 5, "--time", "1h", "--endpoints",
                          cluster.endpoints, *login)
                expect_check(lab, cluster, 1, "m1 is slow: a flush of its disk takes", *login)
                expect_check(lab, cluster, 1, "the old leader's disk is slow", *login)
            elif fault == "outage":
                cluster[2].kill()
                expect_check(lab, cluster, 2, "can store entries", *login)
                expect("/health is false", scene.leader.is_healthy(), False)
            else:
                cluster[1].kill()
                cluster[2].kill()
                expect_check(lab, cluster, 2, "has no leader" if logs_in else "no quorum", *login)
