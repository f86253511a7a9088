"""A PostgreSQL server for one test."""

import contextlib
import os
import signal
from collections.abc import Iterator
from pathlib import Path

from .checks import run
from .lab import Lab
from .ports import free_port

POSTGRES = Path("/usr/lib/postgresql")


@contextlib.contextmanager
def postgres(lab: Lab) -> Iterator[int]:
    programs, port, folder = max(POSTGRES.glob("*/bin")), free_port(), lab.folder / "database"
    # It refuses to run as root.
    user = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"] if os.geteuid() == 0 else []
    lab.folder.chmod(0o777)
    run(*user, programs / "initdb", "--no-sync", "-U", "postgres", "-A", "trust", folder)
    server = lab.start(
        "postgres", *user, programs / "postgres", "-D", folder, "-h", "127.0.0.1", "-p", f"{port}", "-k", ""
    )
    server.wait_for_output("ready to accept connections")
    try:
        yield port
    finally:
        server.stop(signal.SIGINT)
