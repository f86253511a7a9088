"""An upgrade step: a program for 0.3.0, what breaks it today, and the change that repairs it."""

import re
import textwrap
from dataclasses import dataclass

REMOVED, ADDED = re.compile(r"\[-(.*?)-\]", re.DOTALL), re.compile(r"\{\+(.*?)\+\}", re.DOTALL)


@dataclass(frozen=True)
class Step:
    # Words from the first column of one row of the changelog.
    row: str
    # A shell script, with the step written as in `git diff --word-diff`: [-removed-]{+added+}.
    program: str
    # A pattern for what the unchanged program prints when it fails today. None if it keeps working.
    error: str | None
    # What was done with 0.3.0 before the upgrade. A member already runs at the default port.
    before: str = ""

    @property
    def unchanged(self) -> str:
        return REMOVED.sub(r"\1", ADDED.sub("", self.program))

    @property
    def changed(self) -> str:
        return ADDED.sub(r"\1", REMOVED.sub("", self.program))


def python(program: str) -> str:
    """The shell script that runs this program. functions.sh has the names that it can use."""
    return f"python_program <<'END'\n{textwrap.dedent(program)}\nEND\n"


def swift(program: str) -> str:
    """The shell script that builds this program as `./program`. functions.sh has the names that it can use."""
    return f"swift_program <<'END'\n{textwrap.dedent(program)}\nEND\n"
