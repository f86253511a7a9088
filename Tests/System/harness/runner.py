"""Runs parts, several at a time where their loads allow it, and reports each result."""

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .parts import Load, Part, next_part

FAILURE_LINES = 120
STOP_SECONDS = 30
PROGRESS_SECONDS = 120


@dataclass(frozen=True)
class Result:
    name: str
    seconds: float = 0
    failure: str | None = None
    skips: Sequence[str] = ()

    def fails(self, allow_skips: bool) -> bool:
        return self.failure is not None or (bool(self.skips) and not allow_skips)

    def __str__(self) -> str:
        notes = [f"FAILED: {self.failure}"] if self.failure else []
        notes += [f"SKIPPED: {skip}" for skip in self.skips]
        return f"{minutes(self.seconds):>7}  {self.name}" + "".join(f"\n{'':11}{note}" for note in notes)


def minutes(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


class RunningPart:
    """A part in a process group of its own, so that all its processes can be ended."""

    def __init__(self, part: Part, logs: Path, environment: Mapping[str, str], is_shown: bool) -> None:
        self.part, self.began = part, time.monotonic()
        self.log, self.skips = logs / f"{part.name}.log", logs / f"{part.name}.skips"
        self.skips.write_text("")
        # `nice` would not do: under root, `swift build` starts its compilers with the normal priority.
        priority = ["chrt", "--idle", "0"] if part.load is Load.COMPUTES else []
        with open(self.log, "wb") as log:
            # Tests send these signals, which are ignored if the run is a background job of a shell, or under nohup.
            command = ["env", "--default-signal=HUP,INT,QUIT", *priority, *part.command]
            self.process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=None if is_shown else log, stderr=subprocess.STDOUT,
                env={**environment, "SKIPS_FILE": str(self.skips)}, process_group=0)

    def result(self) -> Result | None:
        """None while it runs."""
        code, seconds = self.process.poll(), time.monotonic() - self.began
        if code is None and seconds < self.part.minutes * 60:
            return None
        self.stop()
        failure = f"not done after {self.part.minutes} minutes" if code is None else f"exit code {code}"
        skips = sorted(set(self.skips.read_text().splitlines()))
        return Result(self.part.name, seconds, None if code == 0 else failure, skips)

    def stop(self) -> None:
        for number in [signal.SIGTERM, signal.SIGKILL]:
            with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
                os.killpg(self.process.pid, number)
                self.process.wait(STOP_SECONDS)


def run_parts(parts: Sequence[Part], missing: Mapping[str, str], logs: Path, environment: Mapping[str, str],
              is_shown: bool = False) -> list[Result]:
    """`missing` has the reason for each tool that is not installed. With `is_shown` the output goes to no log."""
    logs.mkdir(parents=True, exist_ok=True)
    waiting, results = list(parts), dict[str, Result]()
    running: list[RunningPart] = []
    printed = time.monotonic()
    try:
        while waiting or running:
            if part := next_part(waiting, [one.part for one in running]):
                waiting.remove(part)
                if result := _not_started(part, missing, results):
                    results[part.name] = result
                else:
                    print(f"{'started':>7}  {part.name}", flush=True)
                    running.append(RunningPart(part, logs, environment, is_shown))
                continue
            time.sleep(0.1)
            for one in list(running):
                if result := one.result():
                    running.remove(one)
                    results[result.name], printed = result, time.monotonic()
                    print(result, flush=True)
                    if result.failure:
                        lines = one.log.read_text(errors="replace").splitlines()[-FAILURE_LINES:]
                        print("".join(f"  | {line}\n" for line in lines), end="", flush=True)
            if time.monotonic() - printed > PROGRESS_SECONDS and not is_shown:
                printed = time.monotonic()
                print(f"running  {', '.join(one.part.name for one in running)}; {len(waiting)} to go", flush=True)
    finally:
        for one in running:
            one.stop()
    return [results[part.name] for part in parts]


def _not_started(part: Part, missing: Mapping[str, str], results: Mapping[str, Result]) -> Result | None:
    """The result of a part that lacks a tool or a build."""
    earlier = [results[name] for name in part.after if name in results]
    if failed := [result.name for result in earlier if result.failure]:
        return Result(part.name, failure=f"it needs {', '.join(failed)}")
    skips = [f"{tool} cannot be installed: {missing[tool]}" for tool in part.needs if tool in missing]
    skips += [f"it needs {result.name}" for result in earlier if result.skips]
    return Result(part.name, skips=skips) if skips else None
