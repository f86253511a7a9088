"""Runs the sides of a comparison in turns. All figures are milliseconds.

A side is `CLIENT@SYSTEM`, which further words may follow, or `floor: TEXT`. The programs in clients/ take
`ENDPOINTS OPERATION NAME COUNT WORKERS SECONDS`. They print one JSON object: `ms`, the elapsed time divided by the
operations of all workers, and `ops`, which includes the warm-up. `candidate`, `member` and `steady` print events.
"""

import contextlib
import dataclasses
import itertools
import json
import resource
import signal
import statistics
import subprocess
import threading
from collections.abc import Callable, Iterator
from time import monotonic as now

from children import end_all, execute, spawn
from programs import client_program
from systems import discard, is_healthy, settings, system

from harness import Failure

Figures = dict[str, float | str]
Work = Callable[[], Figures | float]

INTERFACES = {"py": "Python", "aio": "Python asyncio", "swift": "Swift", "go": "Go client", "json": "JSON",
              "cli": "command", "raw": "gRPC"}
SET_UP_SECONDS = 90
_serial = itertools.count()


def client_of(side: str) -> str:
    return side.partition("@")[0]


def system_of(side: str) -> str:
    return side.partition("@")[2].partition(" ")[0] or "holdfast"


@dataclasses.dataclass
class Row:
    """Compares one side with the fastest of its peers."""

    feature: str
    size: str
    own: str
    peers: list[str]
    interface: str = ""
    # Which figure of the sides' results it compares.
    figure: str = "ms"
    # The highest ratio that is wanted, for a row of the table of the members. 0 is none.
    goal: float | None = None

    @property
    def title(self) -> str:
        return f"| {self.feature} | {self.interface or INTERFACES[client_of(self.own)]} | {self.size} |"


@dataclasses.dataclass
class Comparison:
    works: dict[str, Work]
    rows: list[Row]
    # Gets the name of a side's system before each turn. It is not timed.
    prepare: Callable[[str], object] = lambda _: None
    # The time limit of a turn.
    seconds: float = 30
    # Multiplies the time after which a side gets no further turn.
    time_factor: float = 1
    turns: int | None = None
    # The sides only wait, so all their turns run at the same time.
    waits: bool = False
    # One work for each system measures all its sides, and returns a figure for each.
    by_system: bool = False

    def measure(self, rows: list[Row]) -> Iterator[tuple[Row, dict[str, list[Figures]]]]:
        """Runs only the sides that these rows need. A turn's result has `ms` or `error`."""
        work_of = system_of if self.by_system else str
        needed = {work_of(side) for row in rows for side in [row.own, *row.peers]}
        results: dict[str, list[Figures]] = {side: [] for side in self.works if side in needed}
        turns = min(self.turns or settings.turns, settings.turns)
        (self._together if self.waits else self._in_turns)(results, turns)
        for row in rows:
            yield row, {side: [select(turn, side if self.by_system else row.figure) for turn in results[work_of(side)]]
                        for side in [row.own, *row.peers]}

    def _set_up(self, side: str) -> Figures:
        name = side if self.by_system else system_of(side)
        return attempt(lambda: (system(name), self.prepare(name), {})[-1], SET_UP_SECONDS)

    def _in_turns(self, results: dict[str, list[Figures]], turns: int) -> None:
        """Every second turn runs backwards."""
        used = dict.fromkeys(results, 0.0)
        for turn in range(turns):
            for side in list(results)[::-1 if turn % 2 else 1]:
                if turn and ("error" in results[side][-1] or used[side] >= self.time_factor * settings.side_seconds):
                    continue
                failure, began = self._set_up(side), now()
                results[side].append(failure or attempt(self.works[side], self.seconds))
                used[side] += now() - began
                name = side if self.by_system else system_of(side)
                if "error" in results[side][-1] and not attempt(lambda name=name: is_healthy(name), 5).get("ms"):
                    discard(name)

    def _together(self, results: dict[str, list[Figures]], turns: int) -> None:
        def work(side: str) -> None:
            results[side].append(outcome(self.works[side]))

        for side in results:
            results[side] += filter(None, [self._set_up(side)])
        threads = [threading.Thread(target=work, args=[side], daemon=True)
                   for side in results if not results[side] for _ in range(turns)]
        for thread in threads:
            thread.start()
        late = attempt(lambda: [thread.join() for thread in threads], self.seconds)
        for found in results.values():
            found += [late] * ("error" in late and len(found) < turns)


def select(turn: Figures, figure: str) -> Figures:
    if figure not in turn:
        return {"error": turn["error"]}
    return turn if figure == "ms" else {"ms": turn[figure]}


def outcome(work: Work) -> Figures:
    try:
        result = work()
    except Exception as error:
        return {"error": f"{type(error).__name__}: {error}"}
    return result if isinstance(result, dict) else {"ms": result}


@contextlib.contextmanager
def time_limit(seconds: float) -> Iterator[None]:
    def interrupt(*_: object) -> None:
        raise Failure(f"not done after {seconds} s")

    signal.signal(signal.SIGALRM, interrupt)
    # It repeats, for work that catches the error or hangs in its cleanup.
    signal.setitimer(signal.ITIMER_REAL, seconds, 5)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)


def attempt(work: Work, seconds: float) -> Figures:
    """Afterwards it ends all clients."""
    try:
        return outcome(time_limit(seconds)(work))
    finally:
        end_all()


def fresh() -> str:
    """A name that is no prefix of another one."""
    return f"n{next(_serial)}x"


def program(side: str, operation: str, name: str, count: int = 0, workers: int = 1, seconds: float | None = None,
            everywhere: bool = False) -> list[object]:
    cluster = system(system_of(side)).cluster
    endpoints = cluster.endpoints if everywhere else cluster.leader().endpoint
    return [*client_program(client_of(side)), endpoints, operation, name, count, workers,
            settings.span if seconds is None else seconds]


def observed(name: str, work: Callable[[], Figures]) -> Figures:
    """Adds the processor time and the log entries for each operation, with its share of the client's start."""

    def counters() -> dict[str, float]:
        return {"client_cpu_ms": 1000 * sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]),
                "members_cpu_ms": system(name).processor_milliseconds(), "entries": system(name).log_index()}

    before, result = counters(), work()
    return result | {counter: (value - before[counter]) / result["ops"] for counter, value in counters().items()}


def library(side: str, operation: str, name: str | None = None, *arguments: float, each: int = 1,
            **options: float) -> Figures:
    """`each` is the number of operations in what the client reports as one."""
    line = program(side, operation, name or fresh(), *arguments, **options)

    def work() -> Figures:
        process = spawn(line, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        output, errors = process.communicate()
        if process.returncode or not output:
            raise Failure(f"exit code {process.returncode}: {errors[-400:]}")
        result = json.loads(output.splitlines()[0])
        return {"ms": result["ms"] / each, "ops": result["ops"] * each}

    return observed(system_of(side), work)


def command(name: str, *words: object, times: int = 1, each: int = 1, **options: object) -> Figures:
    """The median of so many runs, each of which makes `each` operations. `{}` in a word is a new name in each run."""

    def line(new: str) -> list[object]:
        return system(name).cli(*(str(word).replace("{}", new) for word in words))

    def work() -> Figures:
        runs = [execute(line(fresh()), **options) for _ in range(1 if settings.tiny else times)]
        return {"ms": statistics.median(runs) / each, "ops": len(runs) * each}

    return observed(name, work)
