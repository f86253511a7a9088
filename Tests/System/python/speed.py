"""The Python client beside etcd3gw on one cluster of three members, and its table of one sick member."""

import contextlib
import statistics
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import etcd3gw
from holdfast_client import Client, HoldfastError

from harness import ROOT, Lab, expect, programs, skip
from harness.namespaces import Network, private_network

sys.path.append(str(ROOT / "Tests/System/faults"))
from sick_members import FAULTS, milliseconds, start

# Latency counts from SETTLED_SECONDS on.
SECONDS, SETTLED_SECONDS, WAITERS = 10, 6, 12


def seconds_of(work: Callable[[], object], times: int = 300) -> float:
    began = time.perf_counter()
    for _ in range(times):
        work()
    return (time.perf_counter() - began) / times


def test_beside_etcd3gw(lab: Lab) -> None:
    cluster = lab.cluster().start()
    leader = cluster.leader()
    ours, theirs = Client(leader.endpoint), etcd3gw.client(leader.host, leader.port)

    def lock(scope: contextlib.AbstractContextManager[object]) -> None:
        with scope:
            pass

    rows = {
        "put": (lambda: ours.put("key", "value"), lambda: theirs.put("key", "value")),
        "get": (lambda: ours.get("key"), lambda: theirs.get("key")),
        "take and release a lock": (lambda: lock(ours.lock("job")), lambda: lock(theirs.lock("job"))),
    }
    print("| One at a time | holdfast-client, per second | etcd3gw | Ratio |\n|---|---|---|---|")
    for name, sides in rows.items():
        turns = [[seconds_of(work) for work in sides] for _ in range(5)]
        own, other = (statistics.median(turn[side] for turn in turns) for side in (0, 1))
        print(f"| {name} | {1 / own:,.0f} | {1 / other:,.0f} | {statistics.median(b / a for a, b in turns):.1f} |")


def measure(network: Network, fault: str) -> tuple[int, float, float, int, float]:
    with Lab() as lab, contextlib.ExitStack() as disks, ThreadPoolExecutor(WAITERS + 4 * SECONDS + 1) as pool:
        scene = start(lab, network, programs.holdfast(), disks, is_full=fault.endswith("full"))
        turns, began = list[float](), threading.Event()

        def take_lock() -> None:
            with Client(scene.cluster.endpoints) as holdfast, holdfast.lock("job"):
                turns.append(time.monotonic())
                began.wait()
                time.sleep(0.8)
                turns.append(time.monotonic())

        def put(holdfast: Client) -> float | None:
            start = time.monotonic()
            with contextlib.suppress(HoldfastError):
                holdfast.put("key", "value")
                return time.monotonic() - start
            return None

        waiters = [pool.submit(take_lock) for _ in range(WAITERS)]
        # Each member has a running client that uses it.
        running = [Client(scene.cluster.endpoints) for _ in scene.cluster]
        for number, holdfast in enumerate(running):
            holdfast._core._cluster.state.address = holdfast._core._cluster.directory.addresses[number]
            holdfast.put("key", "value")
        time.sleep(1)
        FAULTS[fault](scene)
        began.set()
        puts = []
        for number in range(4 * SECONDS):
            puts.append(pool.submit(put, running[number % 4] if number % 4 < 3 else Client(scene.cluster.endpoints)))
            time.sleep(0.25)
        times = [future.result() for future in puts]
        failed = sum(waiter.exception() is not None for waiter in waiters)
        handover = max(begun - ended for ended, begun in zip(turns[1::2], turns[2::2], strict=False))
        late = statistics.median(filter(None, times[4 * SETTLED_SECONDS :]))
        return times.count(None), max(filter(None, times)), late, failed, handover


def test_one_sick_member(_: Lab) -> None:
    if not private_network():
        return skip("python-speed: no network namespace can be made")
    network = Network()
    print(
        "| Fault | Failed puts of 40 | Longest put, ms | Median after 6 s, ms | Failed waiters of 12 "
        "| Longest handover, ms |"
    )
    print("|---" * 6 + "|")
    failures = 0
    for fault in FAULTS:
        puts, longest, late, waiters, handover = measure(network, fault)
        print(
            "", fault, puts, milliseconds(longest), milliseconds(late), waiters, milliseconds(handover), "", sep=" | "
        )
        failures += puts + waiters
    return expect("nothing fails", failures, 0)
