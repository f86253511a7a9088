"""One of three members is sick, and clients must not notice. Prints the table of performance.md, with etcd beside.

Each member has a network namespace. From the moment of the fault, for ten seconds and with default settings:
a `put` starts four times a second, a running Swift client writes, and twelve waiters take a lock in turn.
"""

import contextlib
import dataclasses
import itertools
import json
import os
import signal
import statistics
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from harness import Cluster, Lab, Member, Server, attempt, expect, programs, run, skip, wait_until
from harness.namespaces import Network, private_network

SECONDS, PUTS_PER_SECOND, WAITERS = 10, 4, 12
# Latency counts from here on.
SETTLED_SECONDS = 6


@dataclass
class Scene:
    lab: Lab
    network: Network
    cluster: Cluster
    leader: Member
    follower: Member

    def cut(self, one: Member, *others: Member) -> None:
        for other in others or [member for member in self.cluster if member is not one]:
            self.network.drop(one.host, other.host)
            self.network.drop(other.host, one.host)

    def slow_disk(self, member: Member) -> None:
        pid = member.process.pid
        self.lab.start("strace", "strace", "-f", "-qq", "-o", os.devnull, "-e", "trace=fsync,fdatasync",
                       "-e", "inject=fsync,fdatasync:delay_enter=400000", "-p", pid)
        wait_until("strace attaches", lambda: "TracerPid:\t0\n" not in Path(f"/proc/{pid}/status").read_text())

    def fill_disk(self) -> None:
        attempt("dd", "if=/dev/zero", f"of={self.follower.directory}/filler", "bs=1M")
        # Log segments are allocated ahead.
        for _ in range(400):
            if not (self.follower.is_running() and self.follower.is_healthy()):
                return
            self.leader.put("large", "x" * 1_000_000)
        expect("the disk fills", False)


FAULTS: dict[str, Callable[[Scene], object]] = {
    "leader killed": lambda scene: scene.leader.kill(),
    "leader frozen": lambda scene: scene.leader.process.send_signal(signal.SIGSTOP),
    "follower frozen": lambda scene: scene.follower.process.send_signal(signal.SIGSTOP),
    "leader cut off from its peers": lambda scene: scene.cut(scene.leader),
    "follower cut off from its peers": lambda scene: scene.cut(scene.follower),
    "one link between leader and follower cut": lambda scene: scene.cut(scene.leader, scene.follower),
    "leader's flush takes 400 ms": lambda scene: scene.slow_disk(scene.leader),
    "follower's flush takes 400 ms": lambda scene: scene.slow_disk(scene.follower),
    "follower's disk full": Scene.fill_disk,
}


@dataclass
class Result:
    healthy: float
    failed_puts: int
    median: float
    failed_waiters: int
    longest_handover: float
    # Of the running Swift client, which only Holdfast has.
    failed_calls: int
    longest_call: float


def timed_put(cluster: Cluster) -> tuple[bool, float]:
    began = time.monotonic()
    done = attempt(cluster.server.client, "put", "key", "value", "--endpoints", cluster.endpoints)
    if done.returncode != 0 and not cluster.server.is_etcd:
        print("   ", done.stderr.strip())
    return done.returncode == 0, time.monotonic() - began


def timed_puts(cluster: Cluster, seconds: int) -> list[tuple[bool, float]]:
    began = time.monotonic()
    with ThreadPoolExecutor(seconds * PUTS_PER_SECOND) as pool:
        puts = []
        for number in range(seconds * PUTS_PER_SECOND):
            time.sleep(max(0, began + number / PUTS_PER_SECOND - time.monotonic()))
            puts.append(pool.submit(timed_put, cluster))
        return [put.result() for put in puts]


def start(lab: Lab, network: Network, server: Server, disks: contextlib.ExitStack, is_full: bool) -> Scene:
    cluster = lab.cluster(server=server)
    for member in cluster:
        member.host = member.listen_address = network.add_machine()
        member.peer_url = f"http://{member.host}:{member.peer_port}"
        member.server = dataclasses.replace(server, wrapper=network.inside(member.host))
    follower, leader, _ = cluster
    if is_full:
        expect("a small disk is mounted", disks.enter_context(lab.small_disk(follower.directory.name, "200m")))
    cluster.start()
    identifier = leader.call("maintenance/status")["header"]["member_id"]
    cluster.leader().call("maintenance/transfer-leadership", targetID=identifier)
    wait_until("the second member leads", leader.is_leader)
    return Scene(lab, network, cluster, leader, follower)


def measure(network: Network, server: Server, fault: str) -> Result:
    with Lab() as lab, contextlib.ExitStack() as disks:
        scene = start(lab, network, server, disks, is_full=fault.endswith("full"))
        at = ["--endpoints", scene.cluster.endpoints]
        hold = "date +%s.%N >> times; while [ ! -e go ]; do sleep 0.05; done; sleep 0.8; date +%s.%N >> times"
        waiters = [lab.start("waiter", server.client, "lock", *at, "job", "--", "sh", "-c", hold)
                   for _ in range(WAITERS)]
        healthy = statistics.median(seconds for _, seconds in timed_puts(scene.cluster, 3))
        bench = None if server.is_etcd else lab.start(
            "bench", lab.holdfast, "bench", "txn", "--rate", 20, "--time", "1h", "--json", *at)
        time.sleep(1)
        FAULTS[fault](scene)
        Path("go").touch()
        puts = timed_puts(scene.cluster, SECONDS)
        if bench:
            bench.stop(signal.SIGINT)
        # A waiter that is stuck counts as failed.
        end = time.monotonic() + 30
        while time.monotonic() < end and any(waiter.is_running() for waiter in waiters):
            time.sleep(0.1)
        times = [float(line) for line in Path("times").read_text(encoding="ascii").split()]
        handovers = [begun - ended for ended, begun in zip(times[1::2], times[2::2], strict=False)]
        client = json.loads(bench.output().splitlines()[-1]) if bench else {"failed": 0, "latency_ms": {"max": 0}}
        return Result(
            healthy, sum(not is_done for is_done, _ in puts),
            statistics.median(seconds for _, seconds in puts[SETTLED_SECONDS * PUTS_PER_SECOND:]),
            sum(waiter.poll() != 0 for waiter in waiters), max(handovers, default=0),
            client["failed"], client["latency_ms"]["max"] / 1000)


def milliseconds(seconds: float) -> str:
    return f"{seconds * 1000:,.0f}"


def test_clients_go_on(_: Lab) -> None:
    if not private_network():
        skip("sick-members: no network namespace can be made")
        return
    network = Network()
    wanted = [fault for fault in FAULTS if os.environ.get("SICK_FAULTS", "") in fault]
    rows = {fault: [measure(network, server, fault) for server in [programs.holdfast(), programs.etcd_3_5()]]
            for fault in wanted}
    print("| Fault | Failed commands of 40 | etcd | Median after 6 s, ms | etcd | Failed waiters of 12 | etcd "
          "| Longest handover, ms | Running client: failures | Its longest call, ms |\n" + "|---" * 10 + "|")
    usual = [statistics.median(row[side].healthy for row in rows.values()) for side in (0, 1)]
    print(f"| none | | | {milliseconds(usual[0])} | {milliseconds(usual[1])} | | | | | |")
    for fault, (ours, etcd) in rows.items():
        cells = [fault, ours.failed_puts, etcd.failed_puts, milliseconds(ours.median), milliseconds(etcd.median),
                 ours.failed_waiters, etcd.failed_waiters, milliseconds(ours.longest_handover), ours.failed_calls,
                 milliseconds(ours.longest_call)]
        print("| " + " | ".join(map(str, cells)) + " |")
    for fault, (ours, _etcd) in rows.items():
        expect(f"{fault}: nothing fails", (ours.failed_puts, ours.failed_waiters, ours.failed_calls), (0, 0, 0))
        # A slow member would add 400 ms, or a timeout.
        expect(f"{fault}: commands are as fast as before", ours.median < 2 * ours.healthy + 0.1)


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
