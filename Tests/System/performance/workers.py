"""Measures the log entries and processor time of an item and of a group's message, by the number of workers."""

import json
import os
import resource
import time
from collections.abc import Callable
from pathlib import Path

from harness import Lab, encode, run, wait_until
from harness.cluster import Cluster
from harness.processes import Process
from harness.programs import built

COUNT = 200


def seconds_of(process: Process) -> float:
    fields = Path(f"/proc/{process.pid}/stat").read_text(encoding="utf-8").rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def index(cluster: Cluster) -> int:
    return int(cluster[0].call("maintenance/status")["raftIndex"])


def wait_for_rest(cluster: Cluster, workers: Process) -> None:
    """A large group is busy long after its last member has joined. Cluster time takes two entries a second."""

    def rests() -> bool:
        entries, seconds = index(cluster), seconds_of(workers)
        time.sleep(3)
        return index(cluster) <= entries + 8 and seconds_of(workers) < seconds + 1

    wait_until("the workers rest", rests, 600)


def report(title: str, cluster: Cluster, workers: Process, work: Callable[[], None]) -> None:
    """Subtracts what the same time costs without work."""

    def totals() -> list[float]:
        return [
            index(cluster),
            1e3 * sum(seconds_of(member.process) for member in cluster),
            1e3 * seconds_of(workers),
            time.monotonic(),
        ]

    wait_for_rest(cluster, workers)
    first = totals()
    time.sleep(5)
    before = totals()
    work()
    after = totals()
    share = (after[3] - before[3]) / (before[3] - first[3])
    entries, members, clients = (
        (after[n] - before[n] - (n > 0) * share * (before[n] - first[n])) / COUNT for n in range(3)
    )
    print(
        f"{title:44} {entries:5.2f} entries, {members:6.2f} ms on members, {clients:6.2f} ms on workers; "
        f"idle {(before[1] - first[1]) / 5:4.0f} ms/s on members",
        flush=True,
    )


def measure_queue(lab: Lab, cluster: Cluster, count: int, taken: int = 0) -> None:
    name, member = f"queue-{count}-{taken}", cluster.leader()

    def item(number: int) -> str:
        return f"t{number * 7_919_000:016x}{number:016x}"

    def left() -> int:
        return int(
            member.call("kv/range", key=encode(f"{name}/"), range_end=encode(f"{name}0"), count_only=True).get(
                "count", 0
            )
        )

    def one_by_one() -> None:
        for number in range(taken, taken + COUNT):
            member.put(f"{name}/{item(number)}")
            time.sleep(0.02)
        wait_until("the items are complete", lambda: left() == taken)

    def at_once() -> None:
        for first in range(taken + COUNT, taken + 2 * COUNT, 100):
            member.put_all((f"{name}/{item(number)}", "x") for number in range(first, first + 100))
        wait_until("the items are complete", lambda: left() == taken)

    for first in range(0, taken, 50):
        member.put_all(
            (f"{name}{part}/{item(number)}", "x") for number in range(first, first + 50) for part in ["", ".taken"]
        )
    workers = lab.start(name, built("WorkersCLI"), "queue", name, str(count), *cluster.endpoints.split(","))
    report(f"item, {count} idle workers, {taken} taken", cluster, workers, one_by_one)
    report(f"item of {COUNT} at once, {count} workers, {taken} taken", cluster, workers, at_once)
    workers.stop()


def measure_group(lab: Lab, cluster: Cluster, count: int) -> None:
    name, member = f"group-{count}", cluster.leader()

    def holdfast(*words: str) -> str:
        return run(lab.holdfast, *words, "--endpoints", cluster.endpoints, "-w", "json")

    def publish() -> None:
        for _ in range(COUNT):
            member.call("/holdfast/v1/topics/publish", topic=name, payloads=[encode("x")])
            time.sleep(0.02 + count / 10_000)
        wait_until(
            "the last message is committed",
            lambda: COUNT + 1 in json.loads(holdfast("topic", "info", name))["consumers"].values(),
        )

    holdfast("topic", "configure", name)
    workers = lab.start(name, built("WorkersCLI"), "group", name, str(count), *cluster.endpoints.split(","))
    report(f"message, a group of {count}", cluster, workers, publish)
    workers.stop()


def main() -> None:
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    with Lab() as lab:
        cluster = lab.cluster().start()
        for count, taken in [(1, 0), (100, 0), (1_000, 0), (1, 100_000)]:
            measure_queue(lab, cluster, count, taken)
        for count in [1, 64, 100, 1_000]:
            measure_group(lab, cluster, count)


main()
