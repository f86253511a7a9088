"""The arguments of a Python side, and its ways to time operations. Each prints the result and ends the process."""

import asyncio
import contextlib
import itertools
import json
import multiprocessing
import os
import queue
import random
import sys
import threading
import time
from collections.abc import Awaitable, Callable, Iterator
from time import monotonic as now

ENDPOINTS, OPERATION, NAME = sys.argv[2:5]
COUNT, WORKERS, SECONDS = int(sys.argv[5]), int(sys.argv[6]), float(sys.argv[7])
SMALL = b"x" * 64
VALUE = b"x" * 1_000_000 if OPERATION.endswith("-large") else SMALL
# Contenders are processes. The workers of the other operations share a client.
PROCESSES = WORKERS if OPERATION in ("lock", "counter", "transfer", "queue-work") else 1
numbers = itertools.count()
_barrier, _results = multiprocessing.Barrier(PROCESSES), multiprocessing.Queue()


def start(run: Callable[[], None]) -> None:
    if PROCESSES == 1:
        run()
    contenders = [multiprocessing.Process(target=run, daemon=True) for _ in range(PROCESSES)]
    for contender in contenders:
        contender.start()
    parts = []
    while len(parts) < PROCESSES:
        with contextlib.suppress(queue.Empty):
            parts.append(_results.get(timeout=1))
        if any(contender.exitcode for contender in contenders):
            sys.exit("a contender has failed")
    _print(parts)


def _print(parts: list[tuple[float, float, int, int]]) -> None:
    began, ended, done, everything = zip(*parts, strict=True)
    say(json.dumps({"ms": (max(ended) - min(began)) * 1000 / sum(done), "ops": sum(everything)}))
    os._exit(0)


def report(began: float, done: int = 1, warm: int = 0) -> None:
    part = (began, now(), done, warm + done)
    if PROCESSES == 1:
        _print([part])
    _results.put(part)
    _results.close()
    _results.join_thread()
    # The end of a process would take processor time from those that still work.
    _barrier.wait()
    os._exit(0)


def say(line: str) -> None:
    os.write(1, f"{line}\n".encode())


def fresh() -> str:
    return f"{NAME}/{next(numbers)}"


def expect(found: int) -> None:
    assert found == COUNT, f"found {found} of {COUNT}"


def accounts() -> list[tuple[str, int]]:
    """Two of four accounts, with the amounts of a transfer."""
    source, target = random.sample(range(4), 2)
    return [(f"{NAME}/{source}", -1), (f"{NAME}/{target}", 1)]


class Steps:
    """A warm-up, and then steps until the time is over or the count is reached."""

    def __init__(self, warms_up: bool) -> None:
        self.warms_up, self.done = warms_up, 0

    def phases(self) -> Iterator[tuple[float, float]]:
        if self.warms_up:
            _barrier.wait()
            yield now() + SECONDS / 5, 1 if COUNT else float("inf")
            _barrier.wait()
        warm, began = self.done, now()
        yield began + SECONDS, COUNT / PROCESSES if COUNT and self.warms_up else float("inf")
        report(began, self.done - warm, warm)

    def until(self, end: float, limit: float) -> Iterator[None]:
        for done in itertools.count(1):
            yield
            if now() >= end or done >= limit:
                self.done += done
                return


def repeat(step: Callable[[], object], warms_up: bool = True) -> None:
    def work(*phase: float) -> None:
        for _ in steps.until(*phase):
            step()

    steps = Steps(warms_up)
    threading.excepthook = lambda failure: (print(repr(failure.exc_value), file=sys.stderr), os._exit(1))
    for phase in steps.phases():
        others = [threading.Thread(target=work, args=phase) for _ in range(WORKERS // PROCESSES - 1)]
        for thread in others:
            thread.start()
        work(*phase)
        for thread in others:
            thread.join()


async def repeat_async(step: Callable[[], Awaitable[object]], warms_up: bool = True) -> None:
    async def work(*phase: float) -> None:
        for _ in steps.until(*phase):
            await step()

    steps = Steps(warms_up)
    for phase in steps.phases():
        await asyncio.gather(*(work(*phase) for _ in range(WORKERS // PROCESSES)))


class Arrivals:
    """Counts what a worker or a consumer gets after its first item, until the time is over or the count is reached."""

    def __init__(self) -> None:
        _barrier.wait()
        self.began, self.seen = None, 0

    def add(self) -> None:
        if self.began is None:
            self.began = now()
            return
        self.seen += 1
        if (self.seen + 1) * PROCESSES >= COUNT or now() - self.began > SECONDS:
            report(self.began, self.seen)


def count_changes(began: float) -> Callable[[list], None]:
    """Reports when a feed has delivered all changes."""
    seen = 0

    def add(events: list) -> None:
        nonlocal seen
        if (seen := seen + len(events)) >= COUNT:
            report(began)

    return add


def steady(connect: Callable[[], Callable[[], object]]) -> None:
    """Four clients, because each chooses its member at random."""

    def work(number: int) -> None:
        put = connect()
        while True:
            with contextlib.suppress(Exception):
                put()
                say(f"ok {number}")
            time.sleep(0.02)

    for number in range(4):
        threading.Thread(target=work, args=[number], daemon=True).start()
    input()
