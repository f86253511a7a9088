"""A scratch directory, and the processes that a test starts in it."""

import contextlib
import itertools
import shutil
import signal
import ssl
import sys
import tempfile
import threading
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Self

from . import programs
from .checks import Word, attempt, run
from .cluster import Cluster, Member
from .processes import Process

LOG_LINES = 15


class Lab:
    """Ends its processes when it is left, and prints the end of their logs after a failure.

    In the main thread its folder is also the working directory.
    """

    def __init__(self) -> None:
        self.holdfast = programs.built("holdfast")
        self._processes: list[Process] = []
        self._numbers = itertools.count(1)
        self._cleanup = contextlib.ExitStack()

    def __enter__(self) -> Self:
        self.folder = Path(tempfile.mkdtemp(prefix="lab-"))
        self._cleanup.callback(shutil.rmtree, self.folder, ignore_errors=True)
        if threading.current_thread() is threading.main_thread():
            self._cleanup.enter_context(contextlib.chdir(self.folder))
            # The runner sends SIGTERM at the time limit.
            signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped by SIGTERM"))
        return self

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        with self._cleanup:
            for process in self._processes:
                process.stop(signal.SIGKILL)
            if error and not (isinstance(error, SystemExit) and not error.code):
                self.print_logs()

    def print_logs(self) -> None:
        for log in dict.fromkeys(process.log for process in self._processes):
            lines = log.read_text(errors="replace").splitlines()[-LOG_LINES:]
            print(f"the end of {log.name}:", *(f"    {line[:400]}" for line in lines), sep="\n", flush=True)

    def start(self, name: str, *command: Word, environment: Mapping[str, str] | None = None) -> Process:
        """Starts a command in the background, with its output in `NAME.log`."""
        process = Process(command, self.folder / f"{name}.log", environment)
        self._processes.append(process)
        return process

    def cluster(self, size: int = 3, *, name: str | None = None, server: programs.Server | None = None,
                flags: Sequence[Word] = (), tls: ssl.SSLContext | None = None, peer_scheme: str = "http") -> Cluster:
        """A cluster that is not started yet. Its name is also its token."""
        name = name or f"cluster{next(self._numbers)}"
        return Cluster(self, name, size, server or programs.holdfast(), flags, tls, peer_scheme)

    def member(self, *flags: Word, name: str | None = None, server: programs.Server | None = None) -> Member:
        """The only member of a cluster, not started yet."""
        return self.cluster(1, name=name, server=server, flags=flags)[0]

    @contextlib.contextmanager
    def small_disk(self, name: str, size: str) -> Iterator[bool]:
        """Mounts a file system of this size in the folder. Yields False where that is not permitted."""
        path = self.folder / name
        path.mkdir()
        is_mounted = attempt("mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", path).returncode == 0
        try:
            yield is_mounted
        finally:
            if is_mounted:
                run("umount", "--lazy", path)
