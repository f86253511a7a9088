"""Measures Holdfast beside etcd, by hand and on a quiet machine. Sources/Manual/reference/performance.md has the figures.

The parts of loads.py share two clusters, and compare with etcd 3.4. The others make their own, compare with etcd 3.5, and print Markdown.
"""

import argparse
import collections
import contextlib
import json
import os
import re
import resource
import statistics
import subprocess
import time
from pathlib import Path

import curves
import kubernetes_calls
import large
import loads
import peers
from harness import Lab, run
from harness.certificates import Authority
from harness.programs import go_program
from measure import LOGIN, Bench, heading, resident_mebibytes, row

HERE = Path(__file__).resolve().parent
SECONDS = 5

# Name, method, connections, calls at a time on each.
WORK = [("put", "put", 64, 4), ("put, one at a time", "put", 1, 1), ("linearizable range", "range", 64, 4),
        ("serializable range", "serializable", 64, 4), ("compare and put", "cas", 64, 4)]


def median(results, name):
    return statistics.median(result[name] for result in results)


def compare(bench, loads, authority=None):
    """Throughput and processor time of both sides, in turn. `loads` has a function of the cluster for each name."""
    with contextlib.ExitStack() as stack:
        other = "peer" if bench.options.peer else "etcd"
        sides = {name: stack.enter_context(bench.cluster(name, authority=authority)) for name in ["holdfast", other]}
        if not authority:
            for cluster in sides.values():
                bench.load(cluster, "fill", 1, 1, total=10)
        heading("Work", "Holdfast, calls/s", f"{other}, calls/s", "Ratio", "Holdfast, µs of processor time", f"{other}, µs", "Ratio")
        for work, load in loads.items():
            results = {name: [] for name in sides}
            for _ in range(bench.rounds):
                for name, cluster in sides.items():
                    results[name].append(load(cluster))
            rates, times = ([median(own, figure) for own in results.values()] for figure in ["rate", "cpu"])
            row(work, *rates, rates[0] / rates[1], *times, times[1] / times[0])


def table(bench):
    """Without TLS and users."""
    compare(bench, {work: lambda cluster, load=load: bench.load(cluster, *load, seconds=SECONDS, keys=1000) for work, *load in WORK})


def deployed(bench):
    """With TLS for clients and between members, and with a user."""
    authority = Authority(bench.lab.folder, "ca")
    compare(bench, {
        work: lambda cluster, load=load: bench.load(cluster, *load, seconds=SECONDS, keys=100_000, cacert=authority.file, login=LOGIN)
        for work, *load in WORK}, authority)


def services(bench):
    """Watches and locks of etcd's API on both sides; then our own services, beside puts of the same clients."""
    def rate(cluster, words):
        return float(re.search(r"/s (\d+)", run(bench.load_program, *words.split(), "--address", cluster.leader().endpoint))[1])

    def medians(*loads):
        return [statistics.median(rates) for rates in zip(*([rate(*load) for load in loads] for _ in range(bench.rounds)))]

    with bench.cluster() as ours, bench.cluster("etcd") as theirs:
        heading("Work", "Holdfast, per second", "etcd, per second", "Ratio")
        for work, words in [("events of one key for 1,000 watchers of 10 clients", "watch --connections 10 --puts 500"),
                            ("a lock for each of 256 callers", f"locks {loads.MANY} --total 4000 --etcd")]:
            rates = medians((ours, words), (theirs, words))
            row(work, *rates, rates[0] / rates[1])
        heading("Work", "Rate, compared with that of puts")
        for work, words in [("publish a message", "call --method publish"), ("take and release a fenced lock", "locks")]:
            rates = medians((ours, f"{words} {loads.MANY} --total 10000"), (ours, f"call {loads.MANY} --total 20000"))
            row(work, rates[0] / rates[1])


def threads(bench):
    """Processor time for a put, by thread: without connection threads and with one, in turn."""
    results = {0: [], 1: []}
    for _ in range(bench.rounds):
        for count, found in results.items():
            with bench.cluster(flags=["--connection-threads", str(count)]) as cluster:
                bench.load(cluster, "put", total=5000, keys=1000)
                found.append(bench.load(cluster, "put", seconds=1, keys=1000))
    heading("Connection threads", "Puts/s", "Member", "Event loop, µs", "Connection thread, µs", "Log thread, µs")
    for count, found in results.items():
        for role in ["leader", "follower"]:
            times = [collections.Counter(result[role]) for result in found]
            row(count, median(found, "rate"), role, *(median(times, name) for name in ["loop", "connections-1", "log"]))


def client(bench):
    """What a put costs the client: the Swift library in `holdfast bench`, and clientv3. Differences of two runs leave out the start."""
    def processor_time(command):
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        run(*command)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        return 1e6 * (after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime)

    def allocations(command):
        report = subprocess.run(["valgrind", "--undef-value-errors=no", *command], capture_output=True, text=True, check=True).stderr
        return int(re.search(r"total heap usage: ([\d,]+) allocs", report)[1].replace(",", ""))

    # valgrind cannot read the debug information.
    run("strip", "--strip-debug", "-o", "stripped", bench.lab.holdfast)
    clientv3 = go_program(HERE / "clientv3")
    heading("Puts at a time", "Client", "µs of processor time", "Allocations")
    with bench.cluster(size=1) as cluster:
        endpoint = cluster.members[0].endpoint
        for tasks, puts in [(1, 3_200), (64, 32_000)]:
            def ours(total):
                return ["./stripped", "bench", "put", "--endpoints", endpoint, f"--clients={tasks}", f"--total={total}", "--key-size=16", "--value-size=64"]

            def theirs(total):
                return [clientv3, endpoint, str(tasks), str(total)]

            times = {ours: [], theirs: []}
            for _ in range(bench.rounds):
                for command, found in times.items():
                    found.append((processor_time(command(puts + 640)) - processor_time(command(640))) / puts)
            row(tasks, "Swift library", statistics.median(times[ours]), (allocations(ours(1_920)) - allocations(ours(640))) / 1_280)
            row(tasks, "clientv3", statistics.median(times[theirs]), float(run(*theirs(puts))))


def single(bench):
    """The parts of one put's latency, as differences between calls that lack them."""
    def latency(cluster, method):
        return median([bench.load(cluster, method, 1, 1, total=1000) for _ in range(bench.rounds)], "p50")

    with bench.cluster(size=1) as cluster:
        alone = latency(cluster, "put")
    with bench.cluster() as cluster:
        whole, local, confirmed = (latency(cluster, method) for method in ["put", "serializable", "range"])
    heading("Part", "ms", "%")
    for part, share in [("client to leader and back: a serializable range", local), ("leader to followers and back: what a linearizable range adds", confirmed - local),
                        ("log, flush and state machine: what a put on a single member adds", alone - local),
                        ("three members share two cores and a disk: the rest", whole - alone - (confirmed - local)), ("a put", whole)]:
        row(part, share, round(100 * share / whole))


def restart(bench):
    """One member with a million keys is killed, and started again."""
    heading("Side", "Keys written by", "MiB before", "Seconds to the first put", "MiB after", "Seconds for a backup")
    for name, method, total in [("holdfast", "create", 10**6), ("holdfast", "fill", 10**4), ("etcd", "fill", 10**4)]:
        with bench.cluster(name, size=1) as cluster:
            bench.load(cluster, method, 16, 16 if method == "create" else 1, total=total)
            before, times = resident_mebibytes(cluster.members[0]), []
            for _ in range(3):
                cluster.kill()
                began = time.monotonic()
                cluster.start().members[0].put("first")
                times.append(time.monotonic() - began)
            after, began = resident_mebibytes(cluster.members[0]), time.monotonic()
            run(bench.lab.holdfast, "snapshot", "save", f"{name}-{method}.db", "--endpoints", cluster.endpoints)
            row(name, "puts" if method == "create" else "transactions of 100", before, statistics.median(times), after, time.monotonic() - began)


def nodes(bench):
    """More and more Kubernetes nodes, until a cluster does not keep up."""
    sizes = [2_500, 5_000, 7_500, 10_000, 15_000, 20_000, 30_000, 40_000, 50_000, 70_000, 100_000, 150_000]
    given = [word.split(":") for word in bench.options.nodes]
    heading("Side", "Nodes", "Calls/s", "p99 of calls, ms", "p99 of watch events, ms", "Keeps up")
    for name in ["holdfast", "etcd"]:
        for size in [int(size) for side, size in given if side == name] if given else sizes:
            with bench.cluster(name) as cluster:
                command = [bench.lab.holdfast, "bench", "kubernetes", "--endpoints", cluster.endpoints, "--nodes", str(size), "--time", "20s", "-w", "json"]
                done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
            if not done.stdout:
                raise SystemExit(done.stderr)
            result = json.loads(done.stdout)
            calls, events = result["results"]["all_calls"], result["results"]["watch_events"]
            row(name, size, calls["per_second"], calls["latency_ms"]["p99"], events["latency_ms"]["p99"], "yes" if result["keeps_up"] else "no")
            if not result["keeps_up"]:
                break


def main():
    shared = {part.__name__: part for part in loads.ALL}
    parts = {part.__name__: [part] for part in [deployed, table, services, threads, client, single, restart, nodes]}
    parts["peers"] = [peers.measure]
    parts["large"] = [large.measure]
    parts |= {"curves": curves.ALL} | {f"curves-{curve.__name__}": [curve] for curve in curves.ALL}
    parts["kubernetes-calls"] = [lambda bench: kubernetes_calls.record(bench.lab, bench.load_program)]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parts", nargs="*", metavar="PART", default=["fanout", "lag", "puts", "crowd"],
                        help=f"{', '.join([*shared, *parts])} (default: fanout lag puts crowd)")
    parser.add_argument("--rounds", type=int, help="how often each is measured (default: 3 in loads.py, otherwise 5)")
    parser.add_argument("--only", choices=["ours", "theirs"], help="in loads.py: measure one side alone")
    parser.add_argument("--peer", type=os.path.abspath, help="another `holdfast`: instead of etcd")
    parser.add_argument("--nodes", action="append", default=[], metavar="SIDE:N", help="a size for `nodes`, such as holdfast:50000 or etcd:9000; can be repeated")
    parser.add_argument("--shrink", type=int, default=1, metavar="N", help="in `large`: divide the sizes by N")
    options = parser.parse_intermixed_args()
    if unknown := [name for name in options.parts if name not in shared | parts]:
        parser.error(f"no part {unknown[0]}; use {', '.join(shared | parts)}")
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    load_program = go_program(HERE)
    if wanted := [shared[name] for name in options.parts if name in shared]:
        with Lab() as lab:
            sides = loads.Sides(lab, load_program, options.rounds or 3, options.only, options.peer)
            for part in wanted:
                part(sides)
    for part in [part for name in options.parts for part in parts.get(name, [])]:
        with Lab() as lab:
            part(Bench(lab, load_program, options))


main()
