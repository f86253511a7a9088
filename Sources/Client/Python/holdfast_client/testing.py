"""Fixtures for pytest, which finds them once the package is installed.

    def test_job(holdfast):
        with holdfast.lock("jobs/nightly"):
            holdfast.put("jobs/last", "today")

They run the program `holdfast` from the PATH, or the one in HOLDFAST_PROGRAM.
"""

import contextlib
import os
import shutil
import socket
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from . import Client, Settings, Unavailable

_START_SECONDS = 60
_PREFIXES = ("HOLDFAST_", "ETCD_", "ETCDCTL_")


def _free_urls() -> list[str]:
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
        return [f"http://127.0.0.1:{listener.getsockname()[1]}" for listener in (one, other)]


@pytest.fixture
def holdfast_endpoint(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    """An empty cluster of one member for one test. HOLDFAST_ENDPOINTS names it, so `Client()` uses it too."""
    program = shutil.which(os.environ.get("HOLDFAST_PROGRAM", "holdfast"))
    if not program:
        pytest.fail("the program `holdfast` is not in the PATH: install it, or set HOLDFAST_PROGRAM", pytrace=False)
    for name in [name for name in os.environ if name.startswith(_PREFIXES)]:
        monkeypatch.delenv(name)
    folder, (client, peer) = tmp_path_factory.mktemp("holdfast"), _free_urls()
    flags = {
        "name": "test",
        "data-dir": folder / "data",
        "listen-client-urls": client,
        "advertise-client-urls": client,
        "listen-peer-urls": peer,
        "initial-advertise-peer-urls": peer,
        "initial-cluster": f"test={peer}",
        "lease-min-ttl": "100ms",
    }
    command = [program, "serve", *(f"--{name}={value}" for name, value in flags.items())]
    with open(folder / "log", "wb") as log, subprocess.Popen(command, stdout=log, stderr=log) as member:
        try:
            monkeypatch.setenv("HOLDFAST_ENDPOINTS", client)
            _wait_until_ready(member, folder / "log")
            yield client
        finally:
            member.kill()
    shutil.rmtree(folder / "data", ignore_errors=True)


def _wait_until_ready(member: "subprocess.Popen[bytes]", log: Path) -> None:
    deadline = time.monotonic() + _START_SECONDS
    with Client(Settings(timeout=0.5)) as client:
        while member.poll() is None and time.monotonic() < deadline:
            with contextlib.suppress(Unavailable):
                client.get("ready")
                return
    pytest.fail(f"the member has not started:\n{log.read_text(errors='replace')}", pytrace=False)


@pytest.fixture
def holdfast(holdfast_endpoint: str) -> Iterator[Client]:
    """A client of that cluster."""
    with Client(holdfast_endpoint) as client:
        yield client
