"""Clients that try to exhaust a cluster's memory, with each member in a cgroup of its own.

The limit is 256 MiB, or `MEMORY_MIB`. `MEMORY_SCALE=10` makes the load ten times as large.
"""

import contextlib
import itertools
import os
import re
import select
import struct
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from socket import socket

from harness import (
    Cluster,
    Lab,
    Member,
    Rejected,
    Server,
    attempt,
    encode,
    expect,
    messages,
    rejection,
    skip,
    wait_until,
)
from harness import http2 as h2

SCALE = int(os.environ.get("MEMORY_SCALE", "1"))
MEBIBYTES = int(os.environ.get("MEMORY_MIB", "256"))
NO_SPACE = "database space exceeded"
PREFIX = {"key": b"t/", "range_end": b"t0"}
JSON_PREFIX = {"key": encode("t/"), "range_end": encode("t0")}


@contextlib.contextmanager
def cgroups(count: int) -> Iterator[list[Path]]:
    """Memory cgroups (version 1) below that of this process; none if they cannot be made."""
    own = [line.split(":")[2] for line in Path("/proc/self/cgroup").read_text().splitlines() if ":memory:" in line]
    made: list[Path] = []
    try:
        with contextlib.suppress(OSError, IndexError):
            for number in range(count):
                group = Path(f"/sys/fs/cgroup/memory{own[0]}/holdfast-{os.getpid()}-{number}")
                group.mkdir()
                made.append(group)
                (group / "memory.limit_in_bytes").write_text(str(MEBIBYTES << 20))
        yield made
    finally:
        for group in made:
            group.rmdir()


def peak_mebibytes(member: Member) -> int:
    status = Path(f"/proc/{member.process.pid}/status").read_text()
    return int(status.partition("VmHWM:")[2].split()[0]) >> 10


@contextlib.contextmanager
def limited(lab: Lab, size: int = 3, *flags: str) -> Iterator[Cluster]:
    """Runs another client beside the test, and checks afterwards that no member has exceeded the limit."""
    with cgroups(size) as groups:
        cluster = lab.cluster(size, flags=["--max-txn-ops", 2000, "--election-timeout", 5000, *flags])
        if len(groups) < size:
            skip("memory: no cgroup can be made, so nothing enforces the limit")
            cluster.flags += ["--memory-limit", (MEBIBYTES << 20) // 10 * 9]
        for member, group in zip(cluster, groups, strict=False):
            enter = lab.folder / f"enter-{member.name}"
            enter.write_text(f'#!/bin/sh\necho $$ > {group}/cgroup.procs && exec {lab.holdfast} "$@"\n')
            enter.chmod(0o700)
            member.server = Server(str(enter))
        waits: list[float] = []
        done = threading.Event()

        def bystander() -> None:
            while not done.wait(0.01):
                began = time.monotonic()
                with contextlib.suppress(Rejected, OSError):
                    cluster[0].get("other")
                waits.append(time.monotonic() - began)

        thread = threading.Thread(target=bystander, daemon=True)
        try:
            cluster.start()
            expect("the limit is nine tenths of the cgroup's", cluster[0].metrics()["holdfast_memory_limit_bytes"],
                   (MEBIBYTES << 20) // 10 * 9)
            thread.start()
            yield cluster
            done.set()
            thread.join()
            expect("all members run", [member.is_running() for member in cluster], [True] * size)
            peaks = [peak_mebibytes(member) for member in cluster]
            p99 = sorted(waits or [0])[len(waits) * 99 // 100] * 1000
            expect(f"peak memory {peaks} MiB of {MEBIBYTES}; p99 of another client {p99:.0f} ms",
                   max(peaks) < MEBIBYTES)
        finally:
            done.set()
            cluster.kill()


def write(cluster: Cluster, count: int, pairs: Callable[[int], list[tuple[bytes, bytes]]]) -> int:
    """Sends `count` transactions from six clients, to all members. Returns how many were applied before NOSPACE."""
    numbers = itertools.count()

    def send(member: Member, number: int) -> str:
        result = rejection(member.put_all, pairs(number))
        return "" if "too many requests" in result else result

    def client(member: Member) -> int:
        applied = 0
        while (number := next(numbers)) < count:
            result = wait_until("the member has room for a write under way", partial(send, member, number))
            if NO_SPACE in result:
                break
            if result != "accepted":
                raise Rejected(result)
            applied += 1
        return applied

    with ThreadPoolExecutor(6) as pool:
        return sum(pool.map(client, (list(cluster) * 6)[:6]))


def small_keys(number: int) -> list[tuple[bytes, bytes]]:
    return [(b"t/%07d" % (number * 2000 + place), b"") for place in range(2000)]


def medium_keys(number: int) -> list[tuple[bytes, bytes]]:
    return [(b"t/%014d" % (number * 2000 + place), b"v" * 64) for place in range(2000)]


def large_value(key: int) -> list[tuple[bytes, bytes]]:
    return [(b"t/%07d" % key, b"v" * 1_000_000)]


def calls(path: str, request: dict[str, object], count: int, end: int = h2.END_STREAM, first: int = 1) -> bytes:
    message = h2.message(messages.encode(messages.METHODS[path][0], request))
    frames = []
    for stream in range(first, first + 2 * count, 2):
        frames.append(h2.frame(h2.HEADERS, h2.END_HEADERS, stream, h2.request_block(path)))
        for start in range(0, len(message), 16_384):
            flags = end if start + 16_384 >= len(message) else 0
            frames.append(h2.frame(h2.DATA, flags, stream, message[start:start + 16_384]))
    return b"".join(frames)


def connect(member: Member, window: int) -> h2.Wire:
    """A connection whose streams take `window` bytes before the client reads."""
    wire = h2.Wire(member.endpoint, timeout=180)
    wire.send(h2.frame(h2.SETTINGS, 0, 0, struct.pack(">HI", 4, window)) + h2.frame(h2.SETTINGS, h2.ACK)
              + h2.frame(h2.WINDOW, 0, 0, struct.pack(">I", window)))
    return wire


def read_all(wire: h2.Wire, count: int) -> list[int]:
    """The bytes of each response, for a client that keeps reading."""
    sizes, left = dict.fromkeys(range(1, 2 * count, 2), 0), count
    for kind, flags, stream, payload in wire.frames(180):
        if kind == h2.DATA and payload:
            sizes[stream] += len(payload)
            credit = struct.pack(">I", len(payload))
            wire.send(h2.frame(h2.WINDOW, 0, 0, credit) + h2.frame(h2.WINDOW, 0, stream, credit))
        left -= kind == h2.RESET or (kind == h2.HEADERS and flags & h2.END_STREAM)
        if left == 0:
            break
    return list(sizes.values())


def test_small_keys(lab: Lab) -> None:
    with limited(lab) as cluster:
        applied = write(cluster, 250 * SCALE, small_keys)
        figures = cluster[0].metrics()
        counted = sum(figures[f'holdfast_memory_bytes{{use="{use}"}}'] for use in ["keys", "history"])
        print(f"  {applied * 2000} keys count {counted / 2**20:.0f} MiB; the process has "
              f"{figures['process_resident_memory_bytes'] / 2**20:.0f} MiB")
        watcher = connect(cluster[1], 1 << 20)
        watcher.send(calls("/etcdserverpb.Watch/Watch", {"create": {**PREFIX, "prev_kv": 1}}, 1, end=0))
        watcher.wait_for([h2.DATA], 180)
        deleted = int(cluster[0].call("kv/deleterange", **JSON_PREFIX)["deleted"])
        expect("all keys can be deleted at once", deleted, applied * 2000)
        wait_until("writes work again", lambda: rejection(cluster[2].put, "again") == "accepted")


def test_full_of_small_keys(lab: Lab) -> None:
    """The worst moments of a full store: a member restarts and installs a snapshot, and all keys go at once."""
    with limited(lab) as cluster:
        cluster[0].call("lease/grant", TTL=3600)
        applied = write(cluster, MEBIBYTES * 2, medium_keys)
        resident = cluster[0].metrics()["process_resident_memory_bytes"] / 2**20
        print(f"  {applied * 2000} keys of 16 bytes with values of 64 fit; the process has {resident:.0f} MiB")
        expect("they fill the store", applied < MEBIBYTES * 2)
        expect("at least 2,000 fit into each MiB", applied >= MEBIBYTES)
        cluster[2].kill()
        last = {"key": encode(medium_keys(applied * 7 // 8)[0][0].decode()), "range_end": JSON_PREFIX["range_end"]}
        cluster[0].call("kv/deleterange", **last)
        wait_until("writes work again", lambda: rejection(cluster[0].put, "again") == "accepted", 180)
        for number in range(MEBIBYTES // 2):
            wait_until("a large value is rewritten", partial(is_accepted, cluster[0], large_value(number % 2)), 180)
        cluster[2].start()
        wait_until("the member has caught up", lambda: rejection(cluster[2].get, "again") == "accepted", 600)
        watcher = connect(cluster[1], 1 << 20)
        watcher.send(calls("/etcdserverpb.Watch/Watch", {"create": {**PREFIX, "prev_kv": 1}}, 1, end=0))
        watcher.wait_for([h2.DATA], 180)
        # The deletion of millions of keys may outlast its request.
        deletion = rejection(lambda: cluster[0].call("kv/deleterange", **JSON_PREFIX))
        expect("the deletion is not rejected", deletion == "accepted" or "request timed out" in deletion)
        wait_until("the memory is free", lambda: all(
            member.metrics()["holdfast_memory_store_bytes"] < (MEBIBYTES << 20) // 2 for member in cluster), 600)
        wait_until("writes work again", lambda: rejection(cluster[2].put, "again") == "accepted", 180)
        expect("the keys are gone", cluster[2].call("kv/range", count_only=True, **JSON_PREFIX).get("count"), None)


def is_accepted(member: Member, pairs: list[tuple[bytes, bytes]]) -> bool:
    return rejection(member.put_all, pairs) == "accepted"


def test_rewritten_keys(lab: Lab) -> None:
    with limited(lab) as cluster:
        rewrites = [(b"t/%07d" % key, b"v" * 20) for key in range(100)]
        expect("small keys are rewritten", write(cluster, 6000 * SCALE, lambda _: rewrites), 6000 * SCALE)
        expect("large ones too", write(cluster, 300 * SCALE, lambda number: large_value(number % 4)), 300 * SCALE)
        cluster[1].kill()
        expect("a member starts again within its limit", cluster[1].start().get("t/0000099"), "v" * 20)


def test_ranges_in_a_write(lab: Lab) -> None:
    with limited(lab) as cluster:
        write(cluster, 20, medium_keys)
        reads = [{"request_range": JSON_PREFIX}] * min(127 * SCALE, 1999)
        error = rejection(lambda: cluster[0].call("kv/txn", success=[*reads, {"request_put": {"key": encode("x")}}]))
        expect("the error says that the write was applied", "the write was applied at revision" in error)
        expect("and it was", cluster[2].get("x"), "")


def nested(operations: list[dict[str, object]], size: int) -> dict[str, object]:
    """A transaction with all operations, at most `size` in each branch."""
    while len(operations) > size:
        operations = [{"txn": {"success": operations[start:start + size]}} for start in range(0, len(operations), size)]
    return {"success": operations}


def long_keys(number: int) -> list[tuple[bytes, bytes]]:
    return [(b"t/%06d" % (number * 1000 + place) + b"k" * 392, b"v") for place in range(1000)]


def deletion(key: int, count: int = 1) -> dict[str, object]:
    return {"delete": {"key": b"t/%06d" % key, "range_end": b"t/%06d" % (key + count), "prev_kv": 1}}


def transact(member: Member, transactions: list[dict[str, object]]) -> list[int]:
    """Sends the transactions at once, and returns the sizes of their responses."""
    wire = connect(member, 1 << 30)
    wire.send(b"".join(calls("/etcdserverpb.KV/Txn", transaction, 1, first=2 * number + 1)
                       for number, transaction in enumerate(transactions)))
    return read_all(wire, len(transactions))


def test_reads_between_writes(lab: Lab) -> None:
    with limited(lab) as cluster:
        write(cluster, 24, long_keys)
        scattered = [nested([deletion(key) for key in range(start, 24_000, 240)], 100) for start in range(240)]
        expect("each transaction gets its previous values", min(transact(cluster[0], scattered)) > 40_000)
        write(cluster, 24, long_keys)
        # Its response need not fit.
        transact(cluster[0], [nested([deletion(key, 2) for key in range(0, 24_000, 2)], 30)])
        for member in cluster:
            expect("one with all deletions is applied", "count" not in member.call("kv/range", **JSON_PREFIX))
        wait_until("writes work", lambda: rejection(cluster[2].put, "again") == "accepted")


def test_many_operations(lab: Lab) -> None:
    with limited(lab) as cluster:
        cluster[0].put("k", "v")
        # Nested transactions go through the log, and these take nearly all of an entry's budget.
        reads: list[dict[str, object]] = [{"range": {"key": b"k"}}] * 30_000
        for operations in [reads, [*reads, {"put": {"key": b"x"}}]]:
            with ThreadPoolExecutor(10) as pool:
                sizes = list(pool.map(partial(transact, cluster[0]), [[nested(operations, 60)]] * 10))
            expect("some of ten transactions with many reads get a response", max(sizes)[0] > len(operations))


def test_kept_values(lab: Lab) -> None:
    with limited(lab, 1, "--quota-compaction=false") as cluster:
        write(cluster, 30, large_value)
        puts = [{"put": {"key": large_value(key)[0][0], "ignore_value": 1}} for key in range(30)]
        expect("only one version more fits", sum(size > 0 for size in transact(cluster[0], [nested(puts, 30)] * 10)), 1)


def test_kept_values_through_three_members(lab: Lab) -> None:
    with limited(lab, 3, "--quota-compaction=false") as cluster:
        write(cluster, 5, large_value)
        puts = [{"put": {"key": large_value(key)[0][0], "ignore_value": 1}} for key in range(5)]
        wires = [connect(member, 1 << 20) for member in cluster]
        for wire in wires:
            wire.send(calls("/etcdserverpb.KV/Txn", {"success": puts}, 15))
        applied = sum(size > 0 for wire in wires for size in read_all(wire, 15))
        expect(f"{applied} of 45 transactions of 5 MB are applied, where 15 fit", 0 < applied <= 17)


def test_full_follower(lab: Lab) -> None:
    cluster = lab.cluster(3, flags=["--election-timeout", 5000, "--memory-limit", "1GiB"]).start()
    leader = cluster.leader()
    follower = next(member for member in cluster if member is not leader)
    follower.stop()
    follower.start("--memory-limit", "256MiB")
    keys = itertools.count()
    wait_until("the follower stops the writes", lambda: NO_SPACE in rejection(leader.put_all, large_value(next(keys))))
    # The leader looks at the alarms once a second.
    time.sleep(3)
    expect("the leader does not clear its alarm", "clearing the NOSPACE" not in leader.process.output())


def test_stalled_upload_over_http2(lab: Lab) -> None:
    wire = connect(lab.cluster(1).start()[0], 1 << 20)
    head = h2.request_block("/v3/kv/put", content_type="application/json")
    wire.send(h2.frame(h2.HEADERS, h2.END_HEADERS, 1, head) + h2.frame(h2.HEADERS, h2.END_HEADERS, 3, head)
              + h2.frame(h2.DATA, 0, 3, b" " * 16_000))
    for stream, what in [(1, "without a body"), (3, "with a part of its body")]:
        expect(f"a request {what} ends", wire.answer(stream, 120),
               ("answer", b"holdfast: the request took too long; this attempt was not applied\n"))


def test_unfinished_requests(lab: Lab) -> None:
    for content_type, path in [("application/grpc", "/etcdserverpb.KV/Put"), ("application/json", "/v3/kv/put")]:
        with limited(lab, 1) as cluster:
            head = h2.request_block(path, [("x-pad", "p" * 7000)], content_type)
            wires = [connect(cluster[0], 65_535) for _ in range(60)]
            for wire in wires:
                wire.send(b"".join(h2.frame(h2.HEADERS, h2.END_HEADERS, 2 * call + 1, head) for call in range(900)))
            wait_until("writes work", lambda: rejection(cluster[0].put, "k") == "accepted")


def test_small_bodies_of_many_streams(lab: Lab) -> None:
    with limited(lab, 1) as cluster:
        head = h2.request_block("/v3/kv/put", content_type="application/json")
        wires = [connect(cluster[0], 65_535) for _ in range(22)]
        for kind, flags, payload in [(h2.HEADERS, h2.END_HEADERS, head), (h2.DATA, 0, b" " * 16_000)]:
            for wire in wires:
                wire.send(b"".join(h2.frame(kind, flags, 2 * call + 1, payload) for call in range(900)))
        expect("writes work", rejection(cluster[0].put, "k"), "accepted")


def test_large_write_beside_open_streams(lab: Lab) -> None:
    for threads in ["0", "2"]:
        with limited(lab, 1, "--connection-threads", threads) as cluster:
            head = h2.request_block("/etcdserverpb.Watch/Watch", [("x-pad", "p" * 3000)])
            wires = [connect(cluster[0], 65_535) for _ in range(60)]
            for wire in wires:
                wire.send(b"".join(h2.frame(h2.HEADERS, h2.END_HEADERS, 2 * call + 1, head) for call in range(900)))
            expect("the last streams are rejected", wires[-1].answer(1799, 120), ("answer", b""))
            puts: list[dict[str, object]] = [{"put": {"key": b"k", "value": b"v" * 200_000}}]
            expect("a large write of another client is applied", transact(cluster[0], [nested(puts, 1)])[0] > 0)


def test_json_streams_of_many_connections(lab: Lab) -> None:
    key = encode("small").encode()
    for path, body in [("kv/range", b'{"key":"%s"}' % key), ("watch", b'{"create_request":{"key":"%s"}}' % key)]:
        with limited(lab, 1) as cluster:
            cluster[0].put("small", b"v" * 2500)
            head = h2.request_block(f"/v3/{path}", content_type="application/json")
            requests = b"".join(h2.frame(h2.HEADERS, h2.END_HEADERS, stream, head)
                                + h2.frame(h2.DATA, h2.END_STREAM, stream, body) for stream in range(1, 1800, 2))
            wires = [connect(cluster[0], 65_535) for _ in range(400)]
            for wire in wires:
                wire.send(requests)
            # Each connection answers this ping, or is closed, only after its requests were read.
            for wire in wires:
                wire.send(h2.frame(h2.PING, 0, 0, bytes(8)))
            for wire in wires:
                wire.wait_for([h2.PING], 120)
                wire.close()
            wait_until("no call is counted", partial(counts_no_calls, cluster[0]))
            expect("nothing raises NOSPACE", "NOSPACE" not in cluster[0].process.output())


def test_json_calls_that_wait(lab: Lab) -> None:
    with limited(lab, 1, "--max-concurrent-streams", "1") as cluster:
        watch = cluster[0].request("POST", "/v3/watch", '{"create_request":{"key":"YQ=="}}')
        events = watch.getresponse()
        events.readline()
        body = b'{"key":"YQ==","value":"%s"}' % encode(b"v" * 1_400_000).encode()
        clients = [h2.connect(cluster[0].endpoint, 60) for _ in range(150)]
        for client in clients:
            with contextlib.suppress(OSError):
                client.sendall(b"POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n" % len(body) + body)
            # One after the other, so that the limit for arriving requests does not refuse them.
            time.sleep(0.02)
        wait_until("most are refused", lambda: len(select.select(clients, [], [], 0)[0]) > 100)
        expect("those that wait take little", peak_mebibytes(cluster[0]) < 128)
        events.close()
        watch.close()
        wait_until("calls go on", lambda: rejection(cluster[0].put, "k") == "accepted")


def test_unread_metrics(lab: Lab) -> None:
    with limited(lab, 1) as cluster:
        clients = [h2.connect(cluster[0].endpoint, 60) for _ in range(20)]
        for client in clients:
            client.sendall(b"GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n" * 100)
        name = 'holdfast_memory_bytes{use="responses"}'
        wait_until("they count as responses", lambda: cluster[0].metrics()[name] > 20 * 100_000)
        for client in clients:
            client.close()
        wait_until("they count no longer", lambda: cluster[0].metrics()[name] < 1_000_000)


def test_idle_pool(lab: Lab) -> None:
    for threads in ["0", "2"]:
        with limited(lab, 1, "--connection-threads", threads) as cluster:
            cluster[0].put("big", b"v" * 200_000)
            pool = [connect(cluster[0], 1 << 20) for _ in range(800)]
            for wire in pool:
                wire.send(calls("/etcdserverpb.KV/Range", {"key": b"big"}, 1))
                read_all(wire, 1)
            peak = peak_mebibytes(cluster[0])
            expect(f"800 connections that have read 200 KB each take little: {peak} MiB", peak < 100)
            for wire in pool:
                wire.close()


def counts_no_calls(member: Member) -> bool:
    with contextlib.suppress(OSError):
        return bool(member.metrics()['holdfast_memory_bytes{use="calls"}'] < 65_536)
    return False


def watchers_of_many_connections(lab: Lab, threads: str, request: bytes, begin: Callable[[Member], socket]) -> None:
    with limited(lab, 1, "--connection-threads", threads) as cluster:
        clients = [begin(cluster[0]) for _ in range(800)]
        for client in clients:
            with contextlib.suppress(OSError):
                client.sendall(request)
                client.recv(1)
        member = cluster[0].process
        wait_until("the largest connections are closed", lambda: "closing the connection" in member.output())
        for client in clients:
            client.close()
        wait_until("no call is counted", partial(counts_no_calls, cluster[0]))
        peers = re.findall(r"closing the connection.*peer=(\S+)", member.output())
        expect("each is logged once", len(peers), len(set(peers)))
        expect("nothing raises NOSPACE", "NOSPACE" not in member.output())


def test_watchers_of_many_json_connections(lab: Lab) -> None:
    body = b'{"create_request":{"key":"%s"}}' % encode(b"k" * 1000).encode() * 1400
    request = b"POST /v3/watch HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n" % len(body) + body
    watchers_of_many_connections(lab, "0", request, lambda member: h2.connect(member.endpoint, 60))


def test_watchers_of_many_grpc_connections(lab: Lab) -> None:
    path = "/etcdserverpb.Watch/Watch"
    create = h2.message(messages.encode(messages.METHODS[path][0], {"create": {"key": b"k" * 1000}}))
    request = h2.frame(h2.HEADERS, h2.END_HEADERS, 1, h2.request_block(path))
    request += h2.frame(h2.DATA, 0, 1, create * 15) * 60
    for threads in ["0", "2"]:
        watchers_of_many_connections(lab, threads, request, lambda member: connect(member, 65_535).socket)


def test_many_connections_that_do_not_read(lab: Lab) -> None:
    """Half of them watch over gRPC, and half as JSON."""
    body = b'{"create_request":{"key":"%s"}}' % encode("t/a").encode()
    for threads in ["0", "2"]:
        with limited(lab, 1, "--connection-threads", threads) as cluster:
            clients = [h2.connect(cluster[0].endpoint, 60) for _ in range(650)]
            for client in clients:
                client.sendall(b"POST /v3/watch HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n" % len(body) + body)
            wires = [connect(cluster[0], 1 << 30) for _ in range(650)]
            for wire in wires:
                wire.send(calls("/etcdserverpb.Watch/Watch", {"create": PREFIX}, 1, end=0))
            clients += [wire.socket for wire in wires]
            results = {rejection(cluster[0].put, "t/a", b"v" * 20_000) for _ in range(300)}
            expect("every write of another client is applied", results, {"accepted"})
            for client in clients:
                client.close()


def test_large_leader(lab: Lab) -> None:
    with limited(lab, 1) as cluster:
        lease = cluster[0].call("lease/grant", TTL=1000)["ID"]
        leader = cluster[0].call("election/campaign", name=encode("e"), lease=lease)["leader"]
        cluster[0].call("election/proclaim", leader=leader, value=encode(b"v" * 1_000_000))
        stalled = [connect(cluster[0], 65_535) for _ in range(100)]
        for number, wire in enumerate(stalled):
            wire.send(calls(f"/v3electionpb.Election/{'Leader' if number % 2 else 'Observe'}", {"name": b"e"}, 10))
        reader = connect(cluster[0], 4 << 20)
        reader.send(calls("/v3electionpb.Election/Leader", {"name": b"e"}, 10))
        expect("a client that reads gets the leader", min(read_all(reader, 10)) > 1_000_000)


def put_large_values(cluster: Cluster) -> list[str]:
    """200 clients rewrite one key as JSON, through all members."""
    members = list(cluster)

    def put(number: int) -> str:
        with contextlib.suppress(OSError):
            return rejection(members[number % len(members)].put, "k", b"v" * 1_400_000)
        return "closed"

    with ThreadPoolExecutor(200) as pool:
        results = list(pool.map(put, range(400)))
    expect("some are applied", "accepted" in results)
    return results


def test_large_requests_as_json(lab: Lab) -> None:
    with limited(lab, 1) as cluster:
        expect("none raises NOSPACE", [result for result in put_large_values(cluster) if NO_SPACE in result], [])


def test_large_requests_to_three_members(lab: Lab) -> None:
    """A member with a slow disk may need NOSPACE here, to stop the writes that come through the others."""
    with limited(lab) as cluster:
        put_large_values(cluster)
        wait_until("writes work again", lambda: rejection(cluster[0].put, "k", "v") == "accepted")


def unread_ranges(lab: Lab, threads: str) -> None:
    with limited(lab, 1, "--connection-threads", threads) as cluster:
        write(cluster, 50, medium_keys)
        stalled = [connect(cluster[0], 1 << 30 if number % 2 else 65_535) for number in range(4 * SCALE)]
        for wire in stalled:
            wire.send(calls("/etcdserverpb.KV/Range", PREFIX, 400))
        reader = connect(cluster[0], 4 << 20)
        reader.send(calls("/etcdserverpb.KV/Range", PREFIX, 10))
        sizes = read_all(reader, 10)
        expect("a client that reads gets ten lists of 8 MB at once", min(sizes) > 8_000_000)


def test_unread_ranges(lab: Lab) -> None:
    unread_ranges(lab, "0")


def test_unread_ranges_with_threads(lab: Lab) -> None:
    unread_ranges(lab, "2")


def test_parallel_responses(lab: Lab) -> None:
    for threads in ["0", "2"]:
        with limited(lab, 1, "--connection-threads", threads) as cluster:
            for size, count in [(3_000, 5000), (50_000, 1000), (1_000_000, 60)]:
                # Beside the history of the round before, the writes would not fit.
                cluster[0].call("kv/compaction", revision=cluster[0].put("big", b"v" * size), physical=True)
                put = {"key": b"big", "prev_kv": 1, "ignore_value": 1}
                for path, request in [("Range", {"key": b"big"}), ("Put", put)]:
                    count = min(count, 500) if path == "Put" else count
                    wire = connect(cluster[0], 65_535)
                    wire.send(calls(f"/etcdserverpb.KV/{path}", request, count))
                    expect(f"{count} calls of {path} get {size} bytes each", min(read_all(wire, count)) > size)


def test_stalled_watchers(lab: Lab) -> None:
    with limited(lab) as cluster:
        stalled = [connect(cluster[number % 3], 1 << 30 if number % 2 else 65_535) for number in range(60 * SCALE)]
        for wire in stalled:
            wire.send(calls("/etcdserverpb.Watch/Watch", {"create": {**PREFIX, "prev_kv": 1}}, 10, end=0))
        expect("large values are rewritten", write(cluster, 200, lambda number: large_value(number % 4)), 200)
        last = cluster[0].put("t/last")
        expect("a watcher that reads gets its event", len(cluster[0].events(last, last)), 1)


def test_stalled_watchers_of_small_values(lab: Lab) -> None:
    with limited(lab, 1) as cluster:
        stalled = [connect(cluster[0], 65_535) for _ in range(100 * min(SCALE, 8))]
        for wire in stalled:
            wire.send(calls("/etcdserverpb.Watch/Watch", {"create": PREFIX}, 10, end=0))
        expect("values are rewritten", write(cluster, 1500, lambda _: [(b"t/a", b"v" * 3_000)]), 1500)


def test_snapshot_and_backup(lab: Lab) -> None:
    """A member installs a snapshot beside its full store, while values are rewritten and backups are read or stall."""
    with limited(lab, 3, "--backup-directory", "backups", "--backup-interval", "5s") as cluster:
        keys = write(cluster, 10_000, large_value)
        expect(f"{keys} MB of values fill the store", NO_SPACE in rejection(cluster[0].put_all, large_value(0)))
        keys = keys * 3 // 4
        cluster[0].call("kv/deleterange", key=encode(large_value(keys)[0][0]), range_end=encode("t0"))
        wait_until("writes work again", lambda: rejection(cluster[0].put, "again") == "accepted")
        away = next(member for member in cluster.members[1:] if not member.is_leader())
        away.kill()
        running = [member for member in cluster if member is not away]
        stalled = [member.request("POST", "/v3/maintenance/snapshot", "{}") for member in running]
        for number in range(max(100 * SCALE, keys)):
            wait_until("a value is rewritten",
                       lambda key=number % keys: rejection(running[0].put_all, large_value(key)) == "accepted")
        away.start().process.wait_for_output("installed a snapshot from the leader")

        def save() -> bool:
            """While a scheduled backup keeps an old state, the member may end a download."""
            done = attempt(lab.holdfast, "snapshot", "save", "saved.db", "--endpoints", running[0].endpoint,
                           "--timeout", "180s")
            expect("a download fails only for memory", done.returncode == 0 or "short of memory" in done.stderr)
            return done.returncode == 0

        wait_until("a backup is saved", save)
        for connection in stalled:
            connection.close()


def test_start_without_room(lab: Lab) -> None:
    member = lab.member().start()
    for key in range(150):
        member.put_all(large_value(key))
    member.stop()
    expect("it ends", member.launch("--memory-limit", "128MiB").process.exit_code(), 1)
    expect("it says why", "needs more than the memory limit of 128 MiB" in member.process.output())
    expect("nothing is lost", len(member.start().get("t/0000149") or ""), 1_000_000)
