"""A process in the background, with its output in a file."""

import os
import re
import signal
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path

from .checks import DEADLINE_SECONDS, Word, wait_until


class Process(subprocess.Popen[bytes]):
    def __init__(self, command: Sequence[Word], log: Path, environment: Mapping[str, str] | None = None) -> None:
        """The output is appended to `log`. `environment` adds variables."""
        self.log = log
        with open(log, "ab") as output:
            self._log_start = output.tell()
            super().__init__([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                             cwd=log.parent, env={**os.environ, **(environment or {})})

    def is_running(self) -> bool:
        return self.poll() is None

    def exit_code(self) -> int:
        """Waits until the process ends by itself."""
        return self.wait(DEADLINE_SECONDS)

    def stop(self, number: signal.Signals = signal.SIGTERM) -> int:
        """Sends the signal, waits for the end, and returns the exit code."""
        self.send_signal(number)
        return self.exit_code()

    def output(self) -> str:
        """What this process has printed, without that of earlier ones in the same log."""
        return self.log.read_bytes()[self._log_start:].decode(errors="replace")

    def wait_for_output(self, pattern: str) -> re.Match[str]:
        return wait_until(f"{self.log.name} matches {pattern!r}", lambda: re.search(pattern, self.output()))
