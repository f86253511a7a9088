"""Runs the tests of the Python client with this interpreter, which may be older than the harness requires."""

import contextlib
import os
import runpy
import subprocess
import sys
import typing
from collections.abc import Iterator
from pathlib import Path

# The other tests of deployed.py and handover.py need packages.
FILES = [["simulated.py"], ["cursors.py"], ["tokens.py"], ["client.py"], ["restores.py"], ["groups.py"],
         ["queues.py"], ["services.py"], ["costs.py"], ["service_parts.py"], ["single_calls.py"],
         ["handover.py", "ways"],
         ["deployed.py", "fork", "stall", "examples", "unix"]]


@contextlib.contextmanager
def chdir(folder: Path) -> Iterator[None]:
    before = os.getcwd()
    os.chdir(folder)
    try:
        yield
    finally:
        os.chdir(before)


def main() -> None:
    if sys.argv[1:]:
        vars(typing).setdefault("Self", typing.Any)
        vars(contextlib).setdefault("chdir", chdir)
        runpy.run_module("harness", run_name="__main__")
    else:
        print(sys.version)
        commands = [[sys.executable, __file__, Path(__file__).with_name(file), *words] for file, *words in FILES]
        sys.exit(max(abs(subprocess.run(command).returncode) for command in commands))


# A process that `multiprocessing` spawns imports this file.
if __name__ == "__main__":
    main()
