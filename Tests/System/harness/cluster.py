"""Members and clusters of Holdfast and of etcd. This is the one place that assembles their flags."""

import contextlib
import http.client
import ssl
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from signal import SIGKILL
from typing import TYPE_CHECKING, Self

from .api import Endpoint, Rejected
from .checks import Failure, Word, run, wait_until
from .ports import free_port
from .processes import Process
from .programs import Server

if TYPE_CHECKING:
    from .lab import Lab


def initial_cluster(members: Iterable["Member"]) -> str:
    return ",".join(f"{member.name}={member.peer_url}" for member in members)


class Member(Endpoint):
    """A member with its ports and its data directory. A change of an attribute takes effect at the next start."""

    process: Process

    def __init__(self, cluster: "Cluster", name: str) -> None:
        super().__init__(free_port(), tls=cluster.tls)
        self.cluster, self.name, self.server = cluster, name, cluster.server
        self.directory = cluster.lab.folder / f"{cluster.name}-{name}"
        self.peer_port = free_port()
        self.peer_url = f"{cluster.peer_scheme}://{self.host}:{self.peer_port}"
        # The address at which it listens, where `host` and `peer_url` have a host name.
        self.listen_address = self.host

    @property
    def files(self) -> Path:
        """The folder with its log and snapshots."""
        return self.directory / "member"

    def identity(self, among: Sequence["Member"] | None = None) -> list[str]:
        """The flags that `serve` and `snapshot restore` share. `among` replaces the list of the cluster's members."""
        return ["--name", self.name, "--data-dir", str(self.directory),
                "--initial-cluster", initial_cluster(among or self.cluster.members),
                "--initial-cluster-token", self.cluster.name, "--initial-advertise-peer-urls", self.peer_url]

    def listeners(self) -> list[str]:
        return ["--listen-client-urls", f"{'https' if self.tls else 'http'}://{self.listen_address}:{self.port}",
                "--advertise-client-urls", self.url,
                "--listen-peer-urls", f"{self.cluster.peer_scheme}://{self.listen_address}:{self.peer_port}"]

    def launch(self, *flags: Word, among: Sequence["Member"] | None = None,
               environment: Mapping[str, str] | None = None) -> Self:
        """Starts the process without waiting for it. A flag that is given again replaces the earlier one."""
        command = [*self.server.command, *self.identity(among), *self.listeners(), *self.cluster.flags, *flags]
        self.process = self.cluster.lab.start(self.directory.name, *command, environment=environment)
        return self

    def start(self, *flags: Word) -> Self:
        return self.launch(*flags).wait_until_ready()

    def wait_until_ready(self) -> Self:
        wait_until(f"{self.directory.name} serves", lambda: not self.is_running() or self.is_healthy())
        if not self.is_running():
            raise Failure(f"{self.directory.name} ended with {self.process.returncode} before it served")
        return self

    def restore(self, backup: Word, *flags: Word) -> str:
        """Creates the data directory from a backup, and returns what the command printed."""
        return run(self.server.file_tool, "snapshot", "restore", backup, *self.identity(), *flags)

    def is_running(self) -> bool:
        return hasattr(self, "process") and self.process.is_running()

    def is_leader(self) -> bool:
        with contextlib.suppress(OSError, http.client.HTTPException):
            return self.is_running() and self.metrics()["etcd_server_is_leader"] == 1
        return False

    def identifier(self) -> str:
        return str(self.call("maintenance/status")["header"]["member_id"])

    def stop(self) -> int:
        """Sends SIGTERM, and returns the exit code."""
        return self.process.stop()

    def kill(self) -> None:
        if self.is_running():
            self.process.stop(SIGKILL)


class Cluster:
    """Members `m0`, `m1` and so on. With `tls`, the context of the test's own requests, clients use https."""

    def __init__(self, lab: "Lab", name: str, size: int, server: Server, flags: Sequence[Word],
                 tls: ssl.SSLContext | None, peer_scheme: str) -> None:
        self.lab, self.name, self.server, self.flags = lab, name, server, list(flags)
        self.tls, self.peer_scheme = tls, peer_scheme
        self.members = [Member(self, f"m{number}") for number in range(size)]

    def __getitem__(self, number: int) -> Member:
        return self.members[number]

    def __iter__(self) -> Iterator[Member]:
        return iter(self.members)

    @property
    def endpoints(self) -> str:
        return ",".join(member.url if member.tls else member.endpoint for member in self)

    def add(self) -> Member:
        """Appends a member to the list. The test announces it to the running members, and starts it."""
        self.members.append(Member(self, f"m{len(self.members)}"))
        return self.members[-1]

    def start(self) -> Self:
        for member in self:
            member.launch()
        for member in self:
            member.wait_until_ready()
        return self

    def leader(self) -> Member:
        return wait_until("there is a leader", lambda: next((member for member in self if member.is_leader()), None))

    def common_leader(self) -> str | None:
        """The ID of the leader, if all members follow the same one."""
        leaders = {member.call("maintenance/status").get("leader") for member in self}
        return leaders.pop() if len(leaders) == 1 else None

    def move_leader(self, to: Member) -> None:
        """Returns when all members follow the new leader."""
        target = to.identifier()

        def is_moved() -> bool:
            # The request is rejected if the leader has changed since it was looked up.
            with contextlib.suppress(Rejected):
                self.leader().call("maintenance/transfer-leadership", targetID=target)
            return self.common_leader() == target

        wait_until(f"{to.name} leads", is_moved)

    def save_backup(self) -> Path:
        backup = self.lab.folder / f"{self.name}.db"
        run(self.server.client, "snapshot", "save", backup, "--endpoints", self.leader().url)
        return backup

    def restore(self, backup: Word, *flags: Word) -> Self:
        for member in self:
            member.restore(backup, *flags)
        return self

    def kill(self) -> None:
        for member in self:
            member.kill()
