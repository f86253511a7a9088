"""A store above etcd's limit of 8 GiB: one member with 12 GiB, and three with 4 GiB."""

import re
import shutil
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from measure import Bench, heading, resident_mebibytes, row

from harness import Cluster, Member, run, wait_until

VALUE_BYTES = 4000
SECONDS_MAX = 1800


def during(bench: Bench, member: Member, what: str, work: Callable[[], object]) -> None:
    """Prints how long the work takes, and how 16 clients' puts fare meanwhile, in runs of two seconds."""
    results, began = [], time.monotonic()
    with ThreadPoolExecutor(1) as pool:
        working = pool.submit(lambda: (work(), time.monotonic() - began)[1])
        while not working.done():
            results.append(bench.run(member, "put", 16, 1, seconds=2, keys=1000))
    row(what, working.result(), resident_mebibytes(member), max(result["p99"] for result in results),
        max(result["max"] for result in results))


def restart(member: Member) -> None:
    member.kill()
    began = time.monotonic()
    member.launch()
    wait_until("the member serves", member.is_healthy, seconds=SECONDS_MAX)
    member.put("first")
    row("restart, to the first put", time.monotonic() - began, resident_mebibytes(member), "", "")


def replace(cluster: Cluster, leader: Member) -> None:
    """Replaces a follower by an empty member, and waits for its first linearizable read."""
    old = next(member for member in cluster if member is not leader)
    old_id = old.call("maintenance/status")["header"]["member_id"]
    old.kill()
    shutil.rmtree(old.directory)
    cluster.members.remove(old)
    leader.call("cluster/member/remove", ID=old_id)
    new = Member(cluster, "empty")
    cluster.members.append(new)
    leader.call("cluster/member/add", peerURLs=[new.peer_url])
    new.launch("--initial-cluster-state", "existing")
    wait_until("the new member serves", new.is_healthy, seconds=SECONDS_MAX)
    new.revision()


def measure_cluster(bench: Bench, size: int, mebibytes: int) -> None:
    heading(f"{size} × {mebibytes:,} MiB", "Seconds", "Leader's MiB", "Highest p99 of puts, ms", "Slowest put, ms")
    with bench.cluster(size=size, flags=["--quota-backend-bytes", 2 * mebibytes << 20, "--memory-limit=-1"]) as cluster:
        leader, backup = cluster.leader(), bench.lab.folder / "large.db"
        transactions = (mebibytes << 20) // (100 * VALUE_BYTES)
        during(bench, leader, "filling, with its snapshots",
               lambda: bench.run(leader, "fill", 2, 1, total=transactions, value_bytes=VALUE_BYTES))
        during(bench, leader, "nothing else", lambda: time.sleep(3))
        if size == 1:
            during(bench, leader, "backup", lambda: run(bench.lab.holdfast, "snapshot", "save", backup,
                                                       "--endpoints", leader.url, seconds=SECONDS_MAX))
            backup.unlink()
        else:
            during(bench, leader, "catch-up of an empty member", lambda: replace(cluster, leader))
        snapshots = re.findall(r".*snapshot (?:started|taken).*", leader.process.output())
        restart(leader)
        print("", *snapshots[-4:], sep="\n")


def measure(bench: Bench) -> None:
    for size, mebibytes in [(1, 12 << 10), (3, 4 << 10)]:
        measure_cluster(bench, size, mebibytes // bench.options.shrink)
