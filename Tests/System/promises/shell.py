"""Runs command lines as a user types them, with `holdfast` pointed at one member."""

import os
from pathlib import Path

from harness import Member, attempt, expect, run, wait_until
from harness.processes import Process


class Shell:
    def __init__(self, member: Member) -> None:
        self.member, self._lab = member, member.cluster.lab
        self.variables = {
            "PATH": f"{Path(self._lab.holdfast).parent}:{os.environ['PATH']}",
            "HOLDFAST_ENDPOINTS": member.endpoint,
            "HOLDFAST_TIMEOUT": "60s",
        }

    def __call__(self, line: str) -> str:
        """The line must succeed. Returns its output."""
        return run("bash", "-ec", line, environment=self.variables).strip()

    def fails(self, line: str, text: str, code: int = 1) -> None:
        done = attempt("bash", "-ec", line, environment=self.variables, seconds=120)
        expect(f"{line} fails", (done.returncode, text if text in done.stderr else done.stderr), (code, text))

    def until(self, line: str) -> None:
        wait_until(line, lambda: attempt("bash", "-ec", line, environment=self.variables).returncode == 0)

    def start(self, name: str, line: str) -> Process:
        return self._lab.start(name, "bash", "-c", f"exec {line}", environment=self.variables)

    def wait_for_history(self) -> None:
        """A new cluster needs a moment to raise its feature level, and to name its history."""
        wait_until("it has a history", lambda: self.member.call("/holdfast/v1/operations/time").get("bookmark"))

    def log_in_as_root(self) -> None:
        """Enables authentication. All passwords are `pw`."""
        self.member.enable_authentication("admin", "pw")
        self.member.log_in("root", "pw")
        self.variables["HOLDFAST_USER"] = "root:pw"

    def add_user(self, name: str, *permissions: str) -> None:
        self(f"holdfast user add {name}:pw; holdfast role add {name}; holdfast user grant-role {name} {name}")
        for permission in permissions:
            self(f"holdfast role grant-permission {name} {permission}")
