"""A MySQL server for one test."""

import contextlib
import getpass
from collections.abc import Iterator

from .checks import run
from .lab import Lab
from .programs import from_conda


@contextlib.contextmanager
def mysql(lab: Lab) -> Iterator[str]:
    """Yields the path of its socket. The user root has no password."""
    socket = lab.folder / "mysql.socket"
    command = [from_conda("mysql", "mysqld"), "--no-defaults", f"--user={getpass.getuser()}",
               f"--datadir={lab.folder}/mysql", "--innodb-redo-log-capacity=8M", "--performance-schema=0"]
    run(*command, "--initialize-insecure")
    server = lab.start("mysql", *command, "--skip-networking", "--mysqlx=0", f"--socket={socket}")
    server.wait_for_output("ready for connections")
    try:
        yield str(socket)
    finally:
        server.stop()
