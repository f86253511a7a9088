"""Usage: cost.py HOLDFAST PORT REPOSITORY. Measures puts with and without open pages, the audit log, backups and a tenant that floods."""

import contextlib
import http.client
import json
import select
import statistics
import subprocess
import sys
import threading
import time

from servers import Cluster, Lab, encode, run, wait_until

ROUNDS, SECONDS = 5, 4
FULL_LOAD, STEADY_LOAD = ["--clients", "128"], ["--clients", "16", "--rate", "2000"]


def measure(lab, cluster, load):
    def processor_seconds():
        return sum(member.metrics()["process_cpu_seconds_total"] for member in cluster.members)

    before = processor_seconds()
    result = json.loads(run(lab.holdfast, "bench", "put", "--endpoints", cluster.endpoints, "--time", f"{SECONDS}s", "--value-size", "64", "--json", *load))
    used = processor_seconds() - before
    cluster.members[0].call("kv/compaction", revision=cluster.members[0].revision())
    return result["per_second"], 1e6 * used / result["operations"], result["latency_ms"]["p99"]


def compare(title, without, having):
    pairs = [(without(), having()) for _ in range(ROUNDS)]
    cells = []
    for column, unit in enumerate(["puts/s", "µs of processor time", "ms p99"]):
        before, after = (statistics.median(pair[side][column] for pair in pairs) for side in [0, 1])
        cells.append(f"{before:.5g} -> {after:.5g} {unit} ({after / before:.2f})")
    print(f"{title:34} {';  '.join(cells)}", flush=True)


@contextlib.contextmanager
def open_pages(member):
    """A hundred pages with sixty different views, which read their events."""
    views = [{"/holdfast/v1/inspect/keys": {"name": encode(f"stored/{number % 60:02}")}} for number in range(100)]
    connections = [http.client.HTTPConnection("127.0.0.1", member.port) for _ in views]
    for connection, view in zip(connections, views):
        connection.request("POST", "/ui/events", json.dumps({"/holdfast/v1/inspect/cluster": {}, **view}), {"Content-Type": "application/json"})
    stops = threading.Event()

    def read():
        while not stops.wait(0.2):
            for ready in select.select([connection.sock for connection in connections], [], [], 0)[0]:
                ready.recv(1 << 20)
    reader = threading.Thread(target=read)
    reader.start()
    time.sleep(1)
    yield
    stops.set()
    reader.join()
    for connection in connections:
        connection.close()


@contextlib.contextmanager
def flood(member):
    """A tenant that keeps 512 puts of 1 KiB in flight."""
    message = b"\x0a\x08tenant/k\x12\x80\x08" + bytes(1024)
    with open("put", "wb") as file:
        file.write(b"\0" + len(message).to_bytes(4, "big") + message)
    with subprocess.Popen(["h2load", "-c", "8", "-m", "64", "-D", f"{SECONDS + 2}", "-d", "put", "-H", "content-type: application/grpc", "-H", "te: trailers",
                           f"http://{member.endpoint}/etcdserverpb.KV/Put"], stdout=subprocess.DEVNULL):
        time.sleep(1)
        yield


def start(lab, name, offset, *flags):
    cluster = Cluster(lab, name, [lab.holdfast, "serve", *flags], offset=offset).start()
    for first in range(0, 100_000, 100):
        cluster.members[0].put_all((f"stored/{number:05}", "x" * 64) for number in range(first, first + 100))
    return cluster


def main():
    print(f"without -> with: medians of {ROUNDS} runs in turn, 100,000 keys stored")
    with Lab(sys.argv[1], None, sys.argv[2]) as lab:
        cluster = start(lab, "plain", 0)
        leader = cluster.members[cluster.leader()]

        def holdfast(*words):
            run(lab.holdfast, *words, "--endpoints", cluster.endpoints)

        def beside(context, load):
            with context:
                return measure(lab, cluster, load)

        @contextlib.contextmanager
        def audit(*flags):
            holdfast("audit", "configure", "holdfast-bench/", *flags)
            yield
            holdfast("audit", "disable", "holdfast-bench/")

        def alone(load):
            return lambda: measure(lab, cluster, load)

        compare("100 open pages, 2,000 puts/s", alone(STEADY_LOAD), lambda: beside(open_pages(leader), STEADY_LOAD))
        compare("audit log", alone(FULL_LOAD), lambda: beside(audit(), FULL_LOAD))
        compare("audit log with values", alone(FULL_LOAD), lambda: beside(audit("--values"), FULL_LOAD))
        compare("a flood without quota", alone(STEADY_LOAD), lambda: beside(flood(leader), STEADY_LOAD))
        holdfast("quota", "set", "prefix", "tenant/", "--writes", "500", "--keys", "1000")
        compare("a flood with --writes 500", alone(STEADY_LOAD), lambda: beside(flood(leader), STEADY_LOAD))
        holdfast("quota", "delete", "prefix", "tenant/")
        for name, interval in [("log", "8760h"), ("saving", "10s")]:
            other = start(lab, name, 10, "--backup-directory", name, "--backup-interval", interval, "--backup-keep", "2")
            for member in other.members:
                wait_until("the member has a backup", lambda member=member: member.metrics()["holdfast_backup_last_success_timestamp_seconds"])
            for title, load in [("", FULL_LOAD), (", 2,000 puts/s", STEADY_LOAD)]:
                compare(f"backups every {interval}{title}", alone(load), lambda other=other, load=load: measure(lab, other, load))
            other.kill()


main()
