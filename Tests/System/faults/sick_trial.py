"""`sick_trial.py holdfast|etcd FAULT NUMBER GO_PROGRAM`: all clients on a new cluster, of which one member gets sick.

etcd gets only its own clients. It prints the result of each client as JSON.
The number decides which member is the first endpoint.
"""

import base64
import contextlib
import dataclasses
import fcntl
import json
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path

from sick_history import Result, evaluate, record
from sick_scene import FAULTS, Scene, start

from harness import Failure, Lab, Member, Process, encode, programs, wait_until
from harness.namespaces import Network, private_network

# Counted from the fault: until when calls begin, and when a lock that is not renewed has expired.
CALL_SECONDS, TTL_SECONDS, TRIAL_SECONDS = 4, 5, 6
# Members and clients learn the usual times before the fault.
CALM_SECONDS = 1
WAITERS = 3


def sleep_until(moment: float) -> None:
    time.sleep(max(0, moment - time.time()))


def in_background(work: Callable[..., object], *arguments: object) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


def hold(lab: Lab, program: str, name: str, endpoints: str) -> Process:
    """The process ends if it loses the lock."""
    ttl = f"{TTL_SECONDS}{'s' if program == lab.holdfast else ''}"
    return lab.start(f"{name}-holder", program, "lock", f"held/{name}", "--ttl", ttl, "--endpoints", endpoints)


class Program:
    """A client that prints its own history."""

    def __init__(self, lab: Lab, name: str, *command: str | Path) -> None:
        self.process = lab.start(name, *command, TTL_SECONDS)

    def is_ready(self) -> bool:
        return "event write" in self.process.output()

    def result(self, fault: float) -> Result:
        result = evaluate(self.process.output().split("\n")[:-1], fault, fault + CALL_SECONDS, time.time())
        if not self.process.is_running():
            result.failures.append(f"the program has ended: {self.process.output()[-300:]}")
        return result


class Swift:
    """`holdfast bench` and `holdfast lock` are running programs of the library.

    A benchmark counts a call's time from when it was due, so it has enough clients for two seconds of calls.
    That of watches waits for the event of each write.
    """

    def __init__(self, lab: Lab, endpoints: str) -> None:
        self.lab, self.endpoints = lab, endpoints
        self.holder = hold(lab, lab.holdfast, "swift", endpoints)
        self.benchmarks: dict[str, Process] = {}

    def start(self, member: Member) -> None:
        """Comes after the start of all other clients, because a benchmark also measures the time before the fault."""
        workloads = [("lock", "lock", 5), ("write", "txn", 20), ("read", "range", 5), ("watch", "watch", 5)]
        for kind, workload, rate in workloads:
            self.benchmarks[kind] = self.lab.start(
                f"swift-{kind}", self.lab.holdfast, "bench", workload, "--rate", rate, "--clients", 2 * rate,
                "--keys", 1, "--time", "1h", "--json", "--endpoints", self.endpoints)
        keys = {"key": encode("holdfast-bench/"), "range_end": encode("holdfast-bench0"), "keys_only": True}

        def prefixes() -> set[bytes]:
            found = member.call("kv/range", **keys).get("kvs", [])
            return {base64.b64decode(one["key"]).split(b"/")[1] for one in found}

        wait_until("the three benchmarks with keys have begun", lambda: len(prefixes()) >= 3)

    def is_ready(self) -> bool:
        return bool(self.holder.output())

    def stop(self) -> None:
        for benchmark in self.benchmarks.values():
            benchmark.send_signal(signal.SIGINT)

    def result(self, fault: float) -> Result:
        result = Result(lost_locks=int(not self.holder.is_running()))
        for kind, benchmark in self.benchmarks.items():
            is_running = benchmark.is_running()
            result.is_complete &= not is_running
            reports = [json.loads(line) for line in benchmark.output().split("\n")[:-1] if line.startswith("{")]
            if reports and reports[0]["operations"]:
                result.seconds[kind] = reports[0]["latency_ms"]["max"] / 1000
                result.failures += [f"{kind}: a call of the benchmark"] * reports[0]["failed"]
            else:
                result.seconds[kind] = time.time() - fault
                result.failures.append(f"{kind}: {benchmark.output()[-300:] or 'no response by the end'}")
        return result


class Commands:
    """`holdfast` or etcdctl. Each call is a new process. Waiters take a lock in turn from the fault on."""

    def __init__(self, scene: Scene, endpoints: str) -> None:
        lab, server = scene.lab, scene.cluster.server
        self.lab, self.program, self.at, self.lines = lab, server.client, ["--endpoints", endpoints], list[str]()
        # etcdctl takes only one endpoint for a backup.
        self.backup_at = ["--endpoints", endpoints.split(",")[0] if server.is_etcd else endpoints]
        self.holder = hold(lab, self.program, "commands", endpoints)
        self.gate = scene.disks.enter_context(Path("gate").open("w", encoding="ascii"))  # noqa: SIM115
        fcntl.flock(self.gate, fcntl.LOCK_EX)
        self.waiters = [lab.start(f"waiter{number}", self.program, "lock", *self.at, "job", "--",
                                  "flock", "gate", "sleep", "0.3") for number in range(WAITERS)]
        self.watch = subprocess.Popen([self.program, "watch", "commands", "--rev", "1", *self.at], text=True,
                                      stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        scene.disks.callback(self.watch.kill)
        in_background(self.read_events)
        record(self.lines.append, "write", self.write)

    def read_events(self) -> None:
        for line in self.watch.stdout or []:
            if line[0].isdigit():
                self.lines.append(f"event write {line.strip()} {time.time()}")

    def call(self, began: str, *words: str) -> None:
        process = self.lab.start(f"command-{began}", self.program, *words)
        # With a timeout, `wait` would poll.
        if process.wait() != 0:
            raise Failure(process.output().strip().rpartition("\n")[2] or "killed")

    def write(self, began: str) -> None:
        self.call(began, "put", "commands", began, *self.at)

    def read(self, began: str) -> None:
        self.call(began, "get", "commands", *self.at)

    def back_up(self, began: str) -> None:
        self.call(began, "snapshot", "save", "backup.db", *self.backup_at)

    def is_ready(self) -> bool:
        return bool(self.holder.output()) and any(line.startswith("event") for line in self.lines)

    def run(self, fault: float) -> None:
        fcntl.flock(self.gate, fcntl.LOCK_UN)
        for number in range(2 * CALL_SECONDS):
            sleep_until(fault + number / 2)
            in_background(record, self.lines.append, "write", self.write)
            if number % 2 == 0:
                in_background(record, self.lines.append, "read", self.read)
            if number == 0:
                in_background(record, self.lines.append, "backup", self.back_up)

    def result(self, fault: float) -> Result:
        result = evaluate(list(self.lines), fault, fault + CALL_SECONDS, time.time())
        result.lost_locks = int(not self.holder.is_running())
        result.is_complete &= not any(waiter.is_running() for waiter in self.waiters)
        result.failures += [f"waiter: {waiter.output()[-300:] or 'no response by the end'}"
                            for waiter in self.waiters if waiter.poll() != 0]
        return result


def trial(scene: Scene, fault: str, number: int, go_program: str) -> dict[str, Result]:
    lab, members = scene.lab, [member.endpoint for member in scene.cluster]
    endpoints = ",".join(members[number % 3:] + members[:number % 3])
    clients: dict[str, Swift | Commands | Program] = {"Go": Program(lab, "go", go_program, endpoints)}
    swift = None if scene.cluster.server.is_etcd else Swift(lab, endpoints)
    if swift:
        python = Program(lab, "python", sys.executable, Path(__file__).with_name("sick_python.py"), endpoints)
        clients |= {"Swift": swift, "Python": python}
    clients["Commands"] = commands = Commands(scene, endpoints)
    wait_until("all clients work", lambda: all(client.is_ready() for client in clients.values()))
    if swift:
        swift.start(scene.leader)
    time.sleep(CALM_SECONDS)
    began = time.time()
    FAULTS[fault](scene)
    commands.run(time.time())
    sleep_until(began + CALL_SECONDS)
    if swift:
        swift.stop()
    sleep_until(began + TRIAL_SECONDS)

    def result(name: str) -> Result:
        # Each call of Holdfast's clients must end, however slow the machine is. Those of etcd's may hang.
        if swift and name != "Go":
            with contextlib.suppress(Failure):
                wait_until("all calls end", lambda: clients[name].result(began).is_complete, seconds=60)
        return clients[name].result(began)

    return {name: result(name) for name in clients}


def main(side: str, fault: str, number: str, go_program: str) -> None:
    if not private_network():
        raise Failure("no network namespace can be made")
    server = programs.etcd_3_5() if side == "etcd" else programs.holdfast()
    with Lab() as lab, contextlib.ExitStack() as disks:
        scene = start(lab, Network(), server, disks, is_full=fault.endswith("full"))
        results = trial(scene, fault, int(number), go_program)
        if fault.endswith(("full", "hangs")) and not server.is_etcd:
            wait_until("the fault has made the follower sick", lambda: not scene.follower.is_healthy())
        print(json.dumps({name: dataclasses.asdict(result) for name, result in results.items()}))


if __name__ == "__main__":
    main(*sys.argv[1:])
