"""Clients that write in the background while a test disturbs their cluster."""

import itertools
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Self

from .checks import attempt, expect, run, wait_until
from .lab import Lab
from .programs import Server

# The limit for the wait of a write: five of the default election timeouts. One election fits into it.
FAILOVER_SECONDS = 5


class Writer:
    """Runs `PROGRAM put` for one new key after the other, until its `with` block is left."""

    def __init__(self, program: str, endpoints: str, pause: float = 0.01) -> None:
        self.program, self.endpoints, self.pause = program, endpoints, pause
        self.acknowledged: list[str] = []
        self.errors: list[str] = []
        self._waits: list[float] = []
        self._stop = threading.Event()

    def __enter__(self) -> Self:
        self._writing = ThreadPoolExecutor(1).submit(self._write)
        return self

    def __exit__(self, *_error: object) -> None:
        self._stop.set()
        self._writing.result()

    def _write(self) -> None:
        since = time.monotonic()
        for number in itertools.count(1):
            key = f"key/{number}"
            done = attempt(self.program, "put", key, number, "--endpoints", self.endpoints, "--timeout", "60s")
            if done.returncode != 0 or done.stderr:
                self.errors.append(f"{key}: exit code {done.returncode}: {done.stderr}")
            if done.returncode == 0:
                self._waits.append(time.monotonic() - since)
                self.acknowledged.append(key)
                since = time.monotonic() + self.pause
            if self._stop.wait(self.pause):
                return

    def wait_for_writes(self, count: int = 10) -> None:
        goal = len(self.acknowledged) + count
        wait_until(f"{count} more writes are acknowledged", lambda: len(self.acknowledged) >= goal)

    def longest_wait(self) -> float:
        """The most seconds until a write was acknowledged, including failed writes before it and the current one."""
        self.wait_for_writes(1)
        return max(self._waits)

    def missing_at(self, endpoint: str) -> set[str]:
        """The acknowledged keys that a linearizable read through this member does not return."""
        expected = set(self.acknowledged)
        keys = run(self.program, "get", "key/", "--prefix", "--keys-only", "--endpoints", endpoint, "--timeout", "60s")
        return expected - set(keys.split())


class Baseline(Writer):
    """Writes to an undisturbed member of its own, to measure the delays that come from the machine."""

    # A write in a cluster passes several processes and disks, and the machine can delay each of them.
    FACTOR = 4

    def __init__(self, lab: Lab, program: str) -> None:
        super().__init__(program, lab.member(name="baseline", server=Server(program)).start().endpoint, pause=0.2)

    def expect_within(self, what: str, seconds: float, limit: float) -> None:
        """`limit` is for an idle machine."""
        allowance = self.FACTOR * self.longest_wait()
        expect(f"{what}: {seconds:.2f} s, at most {limit} s and {allowance:.2f} s for the machine's load",
               seconds <= limit + allowance)
