"""Fixtures for pytest, which finds them once the package is installed.

    def test_job(holdfast):
        with holdfast.lock("jobs/nightly"):
            holdfast.put("jobs/last", "today")

They run the program in HOLDFAST_PROGRAM, or else the `holdfast` of the extra `programs`, or else that on the PATH.
"""

import contextlib
import importlib.metadata
import os
import shutil
import socket
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from . import Client, Hold, NotFound, Session, Settings, Unavailable
from ._calls import Call
from ._isolation import isolated_test
from ._threads import run_blocking
from ._wire import JSON, member_id

_START_SECONDS = 60
_MEMBERS_MAX = 7
_PREFIXES = ("HOLDFAST_", "ETCD_", "ETCDCTL_")


class LocalCluster:
    """The cluster of one test. Its members have the numbers 0, 1 and so on."""

    def __init__(self, program: str, folder: Path, size: int, resources: contextlib.ExitStack) -> None:
        self._program, self._folder = program, folder
        self._clients, self._peers = ([_reserve_url(resources) for _ in range(size)] for _ in range(2))
        self._running: dict[int, subprocess.Popen[bytes]] = {}
        #: The addresses of all members, separated by commas.
        self.endpoints = ",".join(self._clients)

    def end_session(self, hold: Hold | None = None) -> None:
        """Revokes the lease of a session, a lock, a leadership or a partition, as if its process had been silent.

        Without an argument it revokes all leases. A holder notices that a moment later, so wait for its `lost`.
        """
        while hold and not isinstance(hold, Session):
            hold = hold._parent
        leases = [{"ID": hold.lease}] if isinstance(hold, Session) else self._call("/v3/lease/leases", {}).get("leases")
        for lease in leases or []:
            with contextlib.suppress(NotFound):
                self._call("/v3/lease/revoke", {"ID": lease["ID"]})

    def stop_member(self, number: int = 0) -> None:
        """Kills a member, which keeps its data. Without a majority of the members the cluster has an outage."""
        if number not in self._running:
            raise ValueError(f"member {number} is not running")
        (member := self._running.pop(number)).kill()
        member.wait()

    def start_member(self, number: int = 0) -> None:
        """Starts a stopped member. If a majority is running then, it waits until all of those serve."""
        if number in self._running or number not in range(len(self._clients)):
            raise ValueError(f"member {number} is not a stopped member")
        self._launch(number)
        if 2 * len(self._running) > len(self._clients):
            self._wait_until_ready()

    def leader(self) -> int:
        """The number of the member that leads the cluster."""
        deadline = time.monotonic() + _START_SECONDS
        while time.monotonic() < deadline:
            self._wait_until_ready()
            for number in self._running:
                status = self._call("/v3/maintenance/status", {}, self._clients[number])
                if str(status.get("leader")) == member_id(status):
                    return number
        pytest.fail("the cluster has no leader", pytrace=False)

    def _call(self, path: str, message: JSON, endpoints: str = "") -> JSON:
        """It carries no fencing token, also if the test is inside a block."""
        with Client(Settings(endpoints or self.endpoints, timeout=_START_SECONDS)) as client:
            return run_blocking(client._core._cluster.call(Call(path, message)))

    def _launch(self, number: int) -> None:
        client, peer = self._clients[number], self._peers[number]
        flags = {
            "name": f"test{number}",
            "data-dir": self._folder / "data" / str(number),
            "listen-client-urls": client,
            "advertise-client-urls": client,
            "listen-peer-urls": peer,
            "initial-advertise-peer-urls": peer,
            "initial-cluster": ",".join(f"test{other}={url}" for other, url in enumerate(self._peers)),
            "lease-min-ttl": "100ms",
        }
        command = [self._program, "serve", *(f"--{name}={value}" for name, value in flags.items())]
        # The variables of the test are for its clients.
        environment = {name: value for name, value in os.environ.items() if not name.startswith(_PREFIXES)}
        with open(self._folder / f"log{number}", "ab") as log:
            self._running[number] = subprocess.Popen(command, stdout=log, stderr=log, env=environment)

    def _wait_until_ready(self) -> None:
        deadline = time.monotonic() + _START_SECONDS
        for number, member in self._running.items():
            with Client(Settings(self._clients[number], timeout=0.5)) as client:
                while not _serves(client):
                    if member.poll() is not None or time.monotonic() >= deadline:
                        log = (self._folder / f"log{number}").read_text(errors="replace")
                        pytest.fail(f"member {number} does not serve:\n{log}", pytrace=False)


def _reserve_url(resources: contextlib.ExitStack) -> str:
    """A socket that does not listen keeps the port for its member, also while that is stopped."""
    reservation = resources.enter_context(socket.socket())
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(("127.0.0.1", 0))
    return f"http://127.0.0.1:{reservation.getsockname()[1]}"


def _serves(client: Client) -> bool:
    try:
        client.get("ready")
    except Unavailable:
        return False
    return True


def _installed_program() -> str | None:
    """The `holdfast` of the extra `programs`. It is on the PATH only while its environment is activated."""
    with contextlib.suppress(importlib.metadata.PackageNotFoundError):
        wheel = importlib.metadata.distribution("holdfast-programs")
        recorded = [str(file) for file in wheel.files or [] if file.name == "holdfast"]
        # `pip install --target` moves the programs to its `bin`, and does not correct the record.
        for path in ["bin/holdfast", *recorded]:
            if program := shutil.which(str(wheel.locate_file(path))):
                return program
    return None


def _find_program() -> str:
    name = os.environ.get("HOLDFAST_PROGRAM") or _installed_program() or "holdfast"
    program = shutil.which(name)
    if not program:
        advice = "install the wheel holdfast_programs, or set HOLDFAST_PROGRAM to the path of `holdfast`"
        pytest.fail(f"cannot find the program `{name}`: {advice}", pytrace=False)
    return program


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "holdfast(members=1): the size of the test's Holdfast cluster")


@pytest.fixture
def holdfast_cluster(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch
) -> Iterator[LocalCluster]:
    """An empty cluster for one test. HOLDFAST_ENDPOINTS names it, so a new `Client()` uses it too.

    A `Client()` from before the test would use another cluster, so its calls raise InvalidRequest.
    It has one member, unless the test has a mark such as `@pytest.mark.holdfast(members=3)`.
    """
    program = _find_program()
    mark = request.node.get_closest_marker("holdfast")
    size = mark.kwargs.get("members") if mark else 1
    if not isinstance(size, int) or not 1 <= size <= _MEMBERS_MAX:
        pytest.fail(f"the mark `holdfast` needs members=N, with N from 1 to {_MEMBERS_MAX}", pytrace=False)
    for name in [name for name in os.environ if name.startswith(_PREFIXES)]:
        monkeypatch.delenv(name)
    folder = tmp_path_factory.mktemp("holdfast")
    with isolated_test(), contextlib.ExitStack() as resources:
        cluster = LocalCluster(program, folder, size, resources)
        monkeypatch.setenv("HOLDFAST_ENDPOINTS", cluster.endpoints)
        try:
            for number in range(size):
                cluster._launch(number)
            cluster._wait_until_ready()
            yield cluster
        finally:
            for number in list(cluster._running):
                cluster.stop_member(number)
    shutil.rmtree(folder / "data", ignore_errors=True)


@pytest.fixture
def holdfast_endpoint(holdfast_cluster: LocalCluster) -> str:
    """The address of that cluster. Those of several members are separated by commas."""
    return holdfast_cluster.endpoints


@pytest.fixture
def holdfast(holdfast_endpoint: str) -> Iterator[Client]:
    """A client of that cluster."""
    with Client(holdfast_endpoint) as client:
        yield client
