"""Holdfast beside ZooKeeper and etcd, in the work that all three can do."""

import json
import re
import resource
import statistics
from collections.abc import Iterator

from measure import Bench, heading, row, thread_times

from harness import run
from harness.zookeeper import ZooKeeper

# Java compiles the code that runs often.
WARM_UP_SECONDS = 20
SECONDS, HANDOVERS = 4, 2_000
WORK = [("put, 64 connections × 4", "put", 64, 4), ("local read, 64 connections × 4", "serializable", 64, 4),
        ("one lock with 64 waiters", "lock", 64, 1)]


def processor_times(cluster: object) -> Iterator[float]:
    """Of the members and of the load programs so far, in µs."""
    yield sum(thread_times(member).total() for member in cluster.members)
    yield 1e6 * sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def load(bench: Bench, side: str, cluster: object, work: list, seconds: int) -> list[float]:
    """The rate, and the processor times for a call."""
    program, _, *flags = bench.command(cluster.leader(), *work, seconds=seconds, keys=1000)
    before = list(processor_times(cluster))
    if work[0] == "lock" and side != "ZooKeeper":
        output = run(program, "locks", *flags, f"--total={HANDOVERS}", "--one", f"--etcd={side == 'etcd'}")
        result = {"count": HANDOVERS, "rate": float(re.findall(r"/s (\d+)", output)[0])}
    else:
        result = json.loads(run(program, "zookeeper" if side == "ZooKeeper" else "run", *flags))
    times = zip(processor_times(cluster), before, strict=True)
    return [result["rate"], *((now - then) / result["count"] for now, then in times)]


def measure(bench: Bench) -> None:
    with bench.cluster() as ours, bench.cluster("etcd") as etcd:
        sides = {"Holdfast": ours, "ZooKeeper": ZooKeeper(bench.lab).wait_until_ready(), "etcd": etcd}
        for _, *work in WORK:
            load(bench, "ZooKeeper", sides["ZooKeeper"], work, WARM_UP_SECONDS)
        heading("Work", "Side", "Per second", "Holdfast's ratio", "Members, µs of processor time", "Load program, µs")
        for name, *work in WORK:
            rounds = [[load(bench, *side, work, SECONDS) for side in sides.items()] for _ in range(bench.rounds)]
            medians = [list(map(statistics.median, zip(*own, strict=True))) for own in zip(*rounds, strict=True)]
            for side, (rate, *times) in zip(sides, medians, strict=True):
                is_ours = side == "Holdfast"
                row(name if is_ours else "", side, rate, "" if is_ours else medians[0][0] / rate, *times)
