"""How Holdfast's speed changes with the size of a cluster and its load. Each point is one run of a few seconds."""

import json
import threading
import time

from harness import Rejected, wait_until
from measure import heading, resident_mebibytes, row

PUTS = ["Puts/s", "p99, ms", "µs of processor time", "Leader's MiB"]


def puts(bench, cluster, *arguments, **options):
    """The cells below the titles PUTS. Memory is that before the puts."""
    memory = resident_mebibytes(cluster.leader())
    result = bench.load(cluster, "put", *arguments, **{"seconds": 2, "keys": 1000} | options)
    return result["rate"], result["p99"], result["cpu"], memory


def members(bench):
    heading("Members", *PUTS)
    for size in [1, 3, 5, 7]:
        with bench.cluster(size=size) as cluster:
            row(size, *puts(bench, cluster))


def keys(bench):
    """On one member: three with ten million keys each would not fit into every machine."""
    heading("Keys", *PUTS, "Ranges/s")
    for count in [10**3, 10**5, 10**6, 10**7]:
        with bench.cluster(size=1) as cluster:
            bench.load(cluster, "fill", 4, 2, total=count // 100)
            row(count, *puts(bench, cluster, keys=count), bench.load(cluster, "range", seconds=2, keys=count)["rate"])


def values(bench):
    heading("Bytes of a value", "Puts/s", "MB/s", "p99, ms")
    for size in [16, 1 << 10, 1 << 14, 1 << 17, 1 << 20]:
        with bench.cluster() as cluster:
            # The load program ignores flow control, so it sends few large values at a time.
            rate, latency, *_ = puts(bench, cluster, *((64, 4) if size <= 1 << 14 else (16, 1)), value_bytes=size)
            row(size, rate, rate * size / 1e6, latency)


def watchers(bench):
    heading("Watchers of other keys", *PUTS)
    for count in [10**3, 10**4, 10**5]:
        with bench.cluster() as cluster:
            with bench.beside(bench.load_program, "hold", f"--watchers={count}", f"--address={cluster.leader().endpoint}") as holder:
                holder.stdout.readline()
                row(count, *puts(bench, cluster))


def leases(bench):
    heading("Leases", "Grants/s", *PUTS)
    for count in [10**4, 10**5, 10**6]:
        with bench.cluster() as cluster:
            row(count, bench.load(cluster, "grant", 16, 32, total=count)["rate"], *puts(bench, cluster))


def connections(bench):
    heading("Connections, with one put at a time", *PUTS[:3], "Leader's MiB afterwards")
    for count in [1, 10, 100, 1000, 10000]:
        with bench.cluster() as cluster:
            row(count, *puts(bench, cluster, count, 1, seconds=3)[:3], resident_mebibytes(cluster.leader()))


def snapshot(bench):
    """Puts into a million keys, in runs of a second, until each member has taken a snapshot of them."""
    def taken(cluster):
        counts = []
        for member in cluster.members:
            text = member.process.output()
            counts.append((text.count("snapshot started"), text.count("snapshot taken")))
        return counts

    with bench.cluster() as cluster:
        bench.load(cluster, "fill", 4, 2, total=10**4)
        wait_until("no snapshot is being written", lambda: all(begun == ended for begun, ended in taken(cluster)))
        first, results = taken(cluster), {False: [], True: []}
        for _ in range(120):
            before = taken(cluster)
            result = bench.load(cluster, "put", seconds=1, keys=10**6)
            after = taken(cluster)
            results[before != after or any(begun > ended for begun, ended in after)].append(result)
            if all(now[1] > then[1] for now, then in zip(after, first)):
                break
    heading("A million keys", "Seconds", "Puts/s", "Highest p99, ms", "Slowest put, ms")
    for is_during, own in filter(lambda item: item[1], results.items()):
        row("during the snapshots" if is_during else "before", len(own), sum(result["rate"] for result in own) / len(own),
            max(result["p99"] for result in own), max(result["max"] for result in own))


def follower(bench):
    """A follower misses a million puts, and starts again while more arrive."""
    with bench.cluster() as cluster:
        leader = cluster.leader()
        number = cluster.members.index(leader) - 1
        cluster.members[number].kill()
        without = bench.run(leader, "create", 16, 32, total=10**6)
        with bench.beside(*bench.command(leader, "put", seconds=15, keys=10**6)) as load:
            began = time.monotonic()
            cluster.members[number].start()
            # A linearizable read: the follower has applied everything that was acknowledged before.
            cluster.members[number].revision()
            took = time.monotonic() - began
            during = json.loads(load.stdout.readline())
    heading("Entries behind", "Seconds to its first linearizable read", "Puts/s in the 15 s from its start", "p99, ms", "Slowest put, ms")
    row(without["count"], took, during["rate"], during["p99"], during["max"])


def overload(bench):
    """Twice as many puts at a time as a member accepts, and 128 times those that keep it busy. A rejected one is sent again at once."""
    def keep_alive():
        while not is_over.wait(5 / 3):
            try:
                renewals.append("TTL" in leader.call("lease/keepalive", ID=lease).get("result", {}))
            except Rejected:
                renewals.append(False)

    with bench.cluster() as cluster:
        leader, is_over, renewals = cluster.leader(), threading.Event(), []
        peak = bench.load(cluster, "put", seconds=5, keys=1000)
        term, lease = leader.call("maintenance/status")["raftTerm"], leader.call("lease/grant", TTL=5)["ID"]
        keeper = threading.Thread(target=keep_alive)
        keeper.start()
        try:
            result = bench.run(leader, "put", 256, 128, seconds=60, keys=1000)
        finally:
            is_over.set()
            keeper.join()
        elections = int(leader.call("maintenance/status")["raftTerm"]) - int(term)
        is_alive = int(leader.call("lease/timetolive", ID=lease)["TTL"]) >= 0
    heading("Puts/s before", "Puts/s", "Rejected/s", "p99, ms", "Elections", "Failed renewals", "Lease of 5 s")
    row(peak["rate"], result["rate"], sum(result["refused"].values()) / 60, result["p99"], elections, renewals.count(False), "kept" if is_alive else "lost")


ALL = [members, keys, values, watchers, leases, connections, snapshot, follower, overload]
