"""Measures calls in the member's processor time: what each costs, and for how long it stalls another user's put."""

import contextlib
import ctypes
import http.client
import json
import multiprocessing
import re
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from enum import Enum
from typing import Any

from harness import ALL_KEYS, ROOT, Lab, Rejected, encode, http2, wait_until
from harness.api import Message
from harness.checks import DEADLINE_SECONDS

STALL_MAX = 0.25
# The exception: a deletion of ordinary keys.
STALL_PER_DELETED_KEY = 1e-6
# The other user's puts and the member's own work are in each cost.
NOISE = 0.05
CONNECTIONS = 32


class Job(Enum):
    """How the work that a call needs grows, with the factor that its cost may have at ten times the size."""

    CONSTANT = 3
    LINEAR = 30


def json_paths() -> dict[str, str]:
    """All methods of the API as `Service/Method`, each with its JSON path, or with its gRPC path if it has none."""
    text = "".join(file.read_text() for file in (ROOT / "Sources/API").rglob("*.swift"))
    rows = re.findall(r'"(/[\w.]+\.(\w+/\w+))",\s+\.\w+,\s+json: \.(\w+)(?:\(\[\s*"([^"]+)")?', text)
    return {name: {"etcd": etcd, "standard": path.lower().replace(".", "/"), "none": path}[kind]
            for path, name, kind, etcd in rows}


PATHS = json_paths()


def prefix(start: str | bytes) -> Message:
    start = start.encode() if isinstance(start, str) else start
    return {"key": encode(start), "range_end": encode(start[:-1] + bytes([start[-1] + 1]))}


def processor_seconds(pid: int) -> float:
    """Reads the clock that `clock_getcpuclockid` returns."""
    return time.clock_gettime(~pid << 3 | 2)


class User:
    """Sends JSON requests, on one connection for each thread."""

    def __init__(self, endpoint: str, name: str) -> None:
        self.endpoint, self.name, self.token, self.local = endpoint, name, "", threading.local()
        self.log_in()

    def log_in(self) -> None:
        self.token = ""
        self.token = self.call("Auth/Authenticate", name=self.name, password="secret")["token"]

    def open(self, method: str, fields: Message, metadata: Mapping[str, str]) -> http.client.HTTPResponse:
        if not hasattr(self.local, "connection"):
            self.local.connection = http.client.HTTPConnection(self.endpoint, timeout=DEADLINE_SECONDS)
        elif time.monotonic() - self.local.used > 1:
            # The member closes idle connections.
            self.local.connection.close()
        self.local.used = time.monotonic()
        headers = {f"Grpc-Metadata-{name}": value for name, value in metadata.items()}
        self.local.connection.request("POST", PATHS[method], json.dumps(fields),
                                      headers | ({"Authorization": self.token} if self.token else {}))
        response: http.client.HTTPResponse = self.local.connection.getresponse()
        if response.status != 200:
            raise Rejected(f"{method}: {response.read().decode()}")
        return response

    def send(self, method: str, fields: Message, metadata: Mapping[str, str] | None = None) -> bytes:
        return self.open(method, fields, metadata or {}).read()

    def call(self, method: str, /, **fields: object) -> Message:
        response: Message = json.loads(self.send(method, fields))
        return response

    def call_all(self, method: str, requests: Iterable[Message]) -> list[Message]:
        with ThreadPoolExecutor(CONNECTIONS) as pool:
            return list(pool.map(lambda fields: self.call(method, **fields), requests))

    def follow(self, method: str, fields: Message, mark: bytes, count: int = 1) -> None:
        """Reads a stream until it has had the mark so often."""
        response = self.open(method, fields, {})
        with contextlib.closing(self.local.connection):
            while count > 0:
                line = response.readline()
                if not line or line.startswith(b'{"error"'):
                    raise Rejected(f"{method}: {line!r}")
                count -= line.count(mark)

    def grpc(self, method: str, request: bytes) -> None:
        """For methods without JSON. It reads until the call ends."""
        window = (1 << 30).to_bytes(4, "big")
        with contextlib.closing(http2.Wire(self.endpoint, timeout=DEADLINE_SECONDS)) as wire:
            wire.send(http2.frame(http2.SETTINGS, payload=b"\0\4" + window) + http2.frame(http2.WINDOW, payload=window)
                      + http2.frame(http2.HEADERS, http2.END_HEADERS, 1,
                                    http2.request_block(PATHS[method], [("token", self.token)]))
                      + http2.frame(http2.DATA, http2.END_STREAM, 1, http2.message(request)))
            has_response = False
            for kind, flags, _, _ in wire.frames(DEADLINE_SECONDS):
                has_response |= kind == http2.DATA
                if kind == http2.HEADERS and flags & http2.END_STREAM:
                    break
            if not has_response:
                raise Rejected(f"{method}: no response")


class Bystander:
    """Puts a key again and again, in a process of its own, so that no work of the test delays it."""

    def __init__(self, endpoint: str, pid: int) -> None:
        context = multiprocessing.get_context("fork")
        self.longest, self.puts = context.Value(ctypes.c_double), context.Value(ctypes.c_long)
        self.is_wanted = context.Event()
        self.process = context.Process(target=self.run, args=(endpoint, pid), daemon=True)
        self.process.start()

    def run(self, endpoint: str, pid: int) -> None:
        user = User(endpoint, "bob")
        while self.is_wanted.wait():
            before = processor_seconds(pid)
            # It retries after a timeout, and after a change of users or roles.
            while True:
                try:
                    user.call("KV/Put", key=encode("~bystander"))
                    break
                except (Rejected, OSError):
                    user.local.connection.close()
                    with contextlib.suppress(Rejected):
                        user.log_in()
            with self.longest.get_lock():
                self.longest.value = max(self.longest.value, processor_seconds(pid) - before)
            self.puts.value += 1
            time.sleep(0.004)

    def wait_for_puts(self, count: int) -> None:
        wanted = self.puts.value + count
        wait_until("the other user's puts succeed", lambda: self.puts.value >= wanted)


@dataclass
class Row:
    job: Job
    # Each has one element for each size.
    costs: list[float] = field(default_factory=list)
    stalls: list[float] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    faults: list[str] = field(default_factory=list)
    # The last cost includes a snapshot, which was due after earlier writes.
    has_snapshot: bool = False

    def findings(self) -> list[str]:
        has_grown = not self.has_snapshot and self.costs[-1] > self.job.value * self.costs[0] + NOISE
        return self.faults + (["costs more than its job needs"] if has_grown else [])

    def text(self) -> str:
        cells = [f"{seconds * 1000:.0f}" for seconds in self.costs + self.stalls]
        notes = self.notes + (["with a snapshot at 10×"] if self.has_snapshot else [])
        return " | ".join([*cells, "; ".join(notes + self.findings())])


class Bench:
    """A new member. `user` may read and write all keys and registries, and is not root."""

    def __init__(self, lab: Lab, subject: str, rows: dict[str, Row]) -> None:
        self.subject, self.rows = subject, rows
        self.member = lab.member("--bcrypt-cost", "4", "--auth-token-ttl", "3600").start()
        self.pid = self.member.process.pid
        call = self.member.call
        call("auth/role/add", name="all")
        for keys in [ALL_KEYS, prefix(b"\0holdfast/")]:
            call("auth/role/grant", name="all", perm={"permType": "READWRITE", **keys})
        for name, role in [("root", "root"), ("ann", "all"), ("bob", "all")]:
            call("auth/user/add", name=name, password="secret")
            call("auth/user/grant", user=name, role=role)
        call("auth/enable")
        self.bystander = Bystander(self.member.endpoint, self.pid)
        self.user, self.root = User(self.member.endpoint, "ann"), User(self.member.endpoint, "root")

    def close(self) -> None:
        self.bystander.process.kill()
        self.bystander.process.join()
        self.member.kill()

    def wait_until_idle(self) -> None:
        """Sweeps and snapshots go on after the response."""
        def is_idle() -> bool:
            before = processor_seconds(self.pid)
            time.sleep(0.05)
            return processor_seconds(self.pid) - before < 0.01

        wait_until("the member is idle", is_idle)

    def snapshots(self) -> float:
        return self.member.metrics()["etcd_debugging_snap_save_total_duration_seconds_count"]

    @contextlib.contextmanager
    def measuring(self, name: str, job: Job, *, deleted_keys: int = 0, may_be_rejected: bool = False) -> Iterator[None]:
        """The name begins with the method."""
        row = self.rows.setdefault(f"{self.subject} | {name}", Row(job))
        self.wait_until_idle()
        snapshots = self.snapshots()
        self.bystander.is_wanted.set()
        self.bystander.wait_for_puts(1)
        self.bystander.longest.value, before = 0, processor_seconds(self.pid)
        try:
            yield
        except Rejected as error:
            if may_be_rejected and "would delay all other writes" in str(error):
                row.notes.append(f"rejected at {10 ** len(row.costs)}×")
            else:
                row.faults.append(str(error)[:200].strip())
        self.wait_until_idle()
        self.bystander.wait_for_puts(1)
        self.bystander.is_wanted.clear()
        row.costs.append(processor_seconds(self.pid) - before)
        row.stalls.append(self.bystander.longest.value)
        row.has_snapshot = self.snapshots() > snapshots
        if row.stalls[-1] > STALL_MAX + deleted_keys * STALL_PER_DELETED_KEY:
            row.faults.append(f"stalls others at {10 ** (len(row.costs) - 1)}×")

    def measure(self, name: str, job: Job, fields: Message | None = None, *, by: User | None = None, times: int = 1,
                **rules: Any) -> Message:
        """Returns the response if it is short. Repeat a cheap call, so that its cost shows beside the noise."""
        response = b"{}"
        with self.measuring(name + (f" ({times} times)" if times > 1 else ""), job, **rules):
            for _ in range(times):
                response = (by or self.user).send(name.split()[0], fields or {})
        short: Message = json.loads(response) if len(response) < 1 << 16 else {}
        return short

    def lease(self, seconds: int = 3600) -> int:
        return int(self.user.call("Lease/LeaseGrant", TTL=seconds)["ID"])

    def leases(self, count: int) -> list[int]:
        return [int(one["ID"]) for one in self.user.call_all("Lease/LeaseGrant", [{"TTL": 3600}] * count)]

    def put_all(self, puts: Iterable[Message]) -> None:
        """Nested transactions take 4,096 puts within the default limits."""
        operations = [{"request_put": put} for put in puts]
        for start in range(0, len(operations), 4096):
            part = operations[start:start + 4096]
            self.root.call("KV/Txn", success=[{"request_txn": {"success": part[first:first + 64]}}
                                              for first in range(0, len(part), 64)])


@dataclass(frozen=True)
class Subject:
    """Something that grows, and the calls that touch it."""

    name: str
    size: int
    measure: Callable[[Bench, int], None]


def measure_all(lab: Lab, subjects: Iterable[Subject]) -> dict[str, Row]:
    """Prints the table in milliseconds."""
    rows: dict[str, Row] = {}
    print("| Size at 1× | Call | Cost at 1× | at 10× | Stall at 1× | at 10× | Notes |\n" + "|---" * 7 + "|")
    for subject in subjects:
        known = len(rows)
        for size in [subject.size, 10 * subject.size]:
            with contextlib.closing(Bench(lab, f"{subject.size:,} {subject.name}", rows)) as bench:
                subject.measure(bench, size)
        for name, row in list(rows.items())[known:]:
            print(f"| {name} | {row.text()} |", flush=True)
    return rows
