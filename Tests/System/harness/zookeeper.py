"""Three servers of ZooKeeper from Debian's package, with its durable defaults."""

import contextlib
import signal
import socket

from .checks import wait_until
from .lab import Lab
from .ports import free_port
from .tools import PATHS


class ZooKeeperServer:
    def __init__(self, lab: Lab, number: int, servers: list[str]) -> None:
        self.lab, self.port = lab, free_port()
        self.endpoint, self.directory = f"127.0.0.1:{self.port}", lab.folder / f"zookeeper-{self.port}"
        self.directory.mkdir()
        (self.directory / "myid").write_text(str(number))
        (self.directory / "zoo.cfg").write_text("\n".join([
            "tickTime=2000", "initLimit=10", "syncLimit=5", "maxClientCnxns=0", "admin.enableServer=false",
            f"dataDir={self.directory}", "clientPortAddress=127.0.0.1", f"clientPort={self.port}", *servers]))
        self.launch()

    def launch(self) -> None:
        self.process = self.lab.start(self.directory.name, "java", "-Xmx1000m", "-cp", PATHS["zookeeper"],
                                      "org.apache.zookeeper.server.quorum.QuorumPeerMain", self.directory / "zoo.cfg")

    def status(self) -> bytes:
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.port), 10) as connection:
            connection.sendall(b"srvr")
            return connection.makefile("rb").read()
        return b""

    def is_healthy(self) -> bool:
        return b"Mode: " in self.status()

    def is_leader(self) -> bool:
        return b"Mode: leader" in self.status()

    def kill(self) -> None:
        self.process.stop(signal.SIGKILL)


class ZooKeeper:
    """Starts the servers without waiting for them."""

    def __init__(self, lab: Lab) -> None:
        servers = [f"server.{number}=127.0.0.1:{free_port()}:{free_port()}" for number in [1, 2, 3]]
        self.members = [ZooKeeperServer(lab, number, servers) for number in [1, 2, 3]]
        self.endpoints = ",".join(member.endpoint for member in self.members)

    def wait_until_ready(self) -> "ZooKeeper":
        wait_until("ZooKeeper serves", lambda: all(member.is_healthy() for member in self.members))
        return self

    def leader(self) -> ZooKeeperServer:
        return wait_until("there is a leader", lambda: next((one for one in self.members if one.is_leader()), None))

    def kill(self) -> None:
        for member in self.members:
            member.kill()
