"""Measures puts with and without open pages, the audit log, backups and a tenant that floods."""

import contextlib
import http.client
import json
import os
import select
import signal
import statistics
import subprocess
import threading
import time

from harness import Lab, encode, run, wait_until

ROUNDS, SECONDS = 5, 2
FULL_LOAD, STEADY_LOAD = ["-c", "8", "-m", "32"], ["-c", "4", "-m", "8", "--rps", "500"]


def puts(member, key, value_bytes, *flags):
    """An h2load command that puts one key. The value has less than 16 KiB."""
    length = bytes([value_bytes]) if value_bytes < 128 else bytes([value_bytes & 127 | 128, value_bytes >> 7])
    message = bytes([0x0A, len(key)]) + key.encode() + b"\x12" + length + bytes(value_bytes)
    with open(f"put-{value_bytes}", "wb") as file:
        file.write(b"\0" + len(message).to_bytes(4, "big") + message)
    return ["h2load", *flags, "-d", file.name, "-H", "content-type: application/grpc", "-H", "te: trailers", f"http://{member.endpoint}/etcdserverpb.KV/Put"]


def measure(cluster, load):
    def processor_seconds():
        return sum(member.metrics()["process_cpu_seconds_total"] for member in cluster.members)

    leader = cluster.leader()
    before = processor_seconds()
    run(*puts(leader, "load/key", 64, *load, "-D", f"{SECONDS}", "--log-file", "times"))
    used = processor_seconds() - before
    with open("times", encoding="utf-8") as file:
        times = sorted(int(line.split()[2]) for line in file)
    os.remove("times")
    leader.call("kv/compaction", revision=leader.revision())
    return len(times) / SECONDS, 1e6 * used / len(times), times[len(times) * 99 // 100] / 1000


def compare(title, without, having):
    pairs = [(without(), having()) for _ in range(ROUNDS)]
    ratios = [statistics.median(pair[1][column] for pair in pairs) / statistics.median(pair[0][column] for pair in pairs) for column in range(3)]
    print(f"| {title} | {' | '.join(f'{ratio:.2f}' for ratio in ratios)} |", flush=True)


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
    with subprocess.Popen(puts(member, "tenant/key", 1024, "-c", "8", "-m", "64", "-D", f"{SECONDS + 1}"), stdout=subprocess.DEVNULL):
        time.sleep(0.7)
        yield


def start(lab, name, *flags):
    cluster = lab.cluster(name=name, flags=flags).start()
    for first in range(0, 10_000, 100):
        cluster.members[0].put_all((f"stored/{number:04}", "x" * 64) for number in range(first, first + 100))
    return cluster


def main():
    print("| With | Puts/s | Processor time | p99 |\n|---|---|---|---|")
    with Lab() as lab:
        cluster = start(lab, "plain")
        leader = cluster.leader()

        def holdfast(*words):
            run(lab.holdfast, *words, "--endpoints", cluster.endpoints)

        def beside(context, load):
            with context:
                return measure(cluster, load)

        @contextlib.contextmanager
        def audit(*flags):
            holdfast("audit", "configure", "load/", *flags)
            yield
            holdfast("audit", "disable", "load/")

        def alone(load):
            return lambda: measure(cluster, load)

        compare("100 open pages, 2,000 puts/s", alone(STEADY_LOAD), lambda: beside(open_pages(leader), STEADY_LOAD))
        compare("audit log", alone(FULL_LOAD), lambda: beside(audit(), FULL_LOAD))
        compare("audit log with values", alone(FULL_LOAD), lambda: beside(audit("--values"), FULL_LOAD))
        compare("a flood without quota", alone(STEADY_LOAD), lambda: beside(flood(leader), STEADY_LOAD))
        holdfast("quota", "set", "prefix", "tenant/", "--writes", "500", "--keys", "1000")
        compare("a flood with --writes 500", alone(STEADY_LOAD), lambda: beside(flood(leader), STEADY_LOAD))
        holdfast("quota", "delete", "prefix", "tenant/")
        other = start(lab, "saving", "--backup-directory", "backups", "--backup-interval", "6s", "--backup-keep", "2")
        for member in other.members:
            wait_until("the member has a backup", lambda member=member: member.metrics()["holdfast_backup_last_success_timestamp_seconds"])

        @contextlib.contextmanager
        def paused(members):
            """So that the backups of one cluster do not slow down the other."""
            for member in members:
                member.process.send_signal(signal.SIGSTOP)
            yield
            for member in members:
                member.process.send_signal(signal.SIGCONT)
            for member in members:
                member.wait_until_ready()

        compare("a backup every 2 s, and the log", lambda: beside(paused(other.members), FULL_LOAD), lambda: measure(other, FULL_LOAD))


main()
