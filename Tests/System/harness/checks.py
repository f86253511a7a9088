"""Checks, commands and waits. Each wait has a deadline, which only a failure reaches."""

import os
import shlex
import subprocess
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import TypeVar

DEADLINE_SECONDS = 180

Word = str | int | Path
Found = TypeVar("Found")


class Failure(Exception):
    """A check has failed."""


def expect(what: str, found: object, expected: object = True) -> None:
    if found != expected:
        raise Failure(f"{what}\n   found: {str(found)[:600]}\nexpected: {str(expected)[:600]}")
    print(f"  ok  {what}", flush=True)


def wait_until(what: str, condition: Callable[[], Found | None], seconds: float = DEADLINE_SECONDS) -> Found:
    """Returns the first true result of the condition."""
    began = time.monotonic()
    while True:
        # Read first, so that the condition is tried once more after a stall of this process.
        waited = time.monotonic() - began
        if found := condition():
            return found
        if waited > seconds:
            raise Failure(f"not within {seconds} s: {what}")
        time.sleep(min(max(waited / 20, 0.02), 0.5))


def attempt(*command: Word, stdin: str = "", environment: Mapping[str, str] | None = None,
            seconds: float = 600) -> subprocess.CompletedProcess[str]:
    """Runs a command that may fail. `environment` adds variables."""
    return subprocess.run([str(word) for word in command], input=stdin, capture_output=True, text=True,
                          errors="replace", env={**os.environ, **(environment or {})}, timeout=seconds, check=False)


def run(*command: Word, stdin: str = "", environment: Mapping[str, str] | None = None, seconds: float = 600) -> str:
    """Runs a command that must succeed, and returns its output."""
    done = attempt(*command, stdin=stdin, environment=environment, seconds=seconds)
    if done.returncode != 0:
        raise Failure(f"{shlex.join(done.args)} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def skip(what: str) -> None:
    """Reports a check that this machine cannot run. That fails the run unless it has --allow-skips."""
    print(f"  skipped: {what}", flush=True)
    with open(os.environ.get("SKIPS_FILE", os.devnull), "a", encoding="utf-8") as skips:
        print(what, file=skips)
