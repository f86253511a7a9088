"""The client processes of a turn. Each has a session of its own, and ends with the turn."""

import os
import select
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from time import monotonic as now
from typing import TypeVar

from harness import Failure

Found = TypeVar("Found")
_started: list[subprocess.Popen] = []


def spawn(command: Sequence[object], **options: object) -> subprocess.Popen:
    _started.append(process := subprocess.Popen(list(map(str, command)), start_new_session=True, **options))
    return process


def end(*processes: subprocess.Popen) -> None:
    for process in processes:
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGKILL)
    for process in processes:
        process.wait()


def end_all() -> None:
    end(*_started)
    _started.clear()


def until(what: str, condition: Callable[[], Found], seconds: float = 30, pause: float = 0.005) -> Found:
    """Like `wait_until`, but with a constant pause, so that the end of the wait can be timed."""
    deadline = now() + seconds
    while not (found := condition()):
        if now() > deadline:
            raise Failure(f"not within {seconds} s: {what}")
        time.sleep(pause)
    return found


def execute(command: Sequence[object], stdin: Path | None = None, lines: int = 0) -> float:
    """The milliseconds from the start to the exit, or until the command has printed so many lines."""
    with open(stdin or os.devnull, "rb") as source, tempfile.TemporaryFile("w+") as errors:
        began, left = now(), lines
        process = spawn(command, stdin=source, stdout=subprocess.PIPE if lines else subprocess.DEVNULL, stderr=errors)
        if lines:
            while left > 0 and (read := os.read(process.stdout.fileno(), 1 << 20)):
                left -= read.count(b"\n")
        else:
            with open(os.pidfd_open(process.pid)) as exits:
                select.select([exits], [], [])
        took = now() - began
        end(process)
        if left > 0 or (not lines and process.returncode):
            errors.seek(0)
            raise Failure(f"exit code {process.returncode} after {took:.1f} s: {errors.read()[-400:]}")
    return took * 1000


class Talker:
    """A client that prints events, and takes its next step at each line of its input."""

    def __init__(self, command: Sequence[object], receive: Callable[["Talker", float, str], None] | None = None):
        self.lines: list[tuple[float, str]] = []
        self.receive = receive
        with open("clients.log", "a") as log:
            self.process = spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log)
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self) -> None:
        for line in self.process.stdout:
            self.lines.append((now(), line.decode().strip()))
            if self.receive:
                self.receive(self, *self.lines[-1])

    def when(self, event: str) -> float | None:
        return next((moment for moment, line in self.lines if line == event), None)

    def proceed(self) -> None:
        os.write(self.process.stdin.fileno(), b"\n")
