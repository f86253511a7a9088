"""Three members with default settings, each in a network namespace, and the faults that make one of them sick."""

import contextlib
import dataclasses
import os
import signal
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from harness import Cluster, Failure, Lab, Member, Server, attempt, run, wait_until
from harness.namespaces import Network

# More than a new cluster has written to its log.
LOG_BYTES = 32 << 10


@dataclass
class Scene:
    lab: Lab
    network: Network
    disks: contextlib.ExitStack
    cluster: Cluster
    leader: Member
    follower: Member

    def cut(self, one: Member, *others: Member) -> None:
        for other in others or [member for member in self.cluster if member is not one]:
            self.network.drop(one.host, other.host)
            self.network.drop(other.host, one.host)

    def slow_disk(self, member: Member, seconds: float = 0.4) -> None:
        pid = member.process.pid
        strace = self.lab.start("strace", "strace", "-f", "-qq", "-o", os.devnull, "-e", "trace=fsync,fdatasync",
                                "-e", f"inject=fsync,fdatasync:delay_enter={seconds * 1e6:.0f}", "-p", pid)
        # The member cannot end while strace delays it.
        self.disks.callback(strace.stop, signal.SIGKILL)
        wait_until("strace attaches", lambda: "TracerPid:\t0\n" not in Path(f"/proc/{pid}/status").read_text())

    def free_log_space(self) -> None:
        """Takes from the follower's log the space that it has allocated ahead, so that a full disk shows at once."""
        for file in self.follower.files.glob("wal/*" if self.cluster.server.is_etcd else "wal-*"):
            run("fallocate", "--punch-hole", "--offset", LOG_BYTES, "--length", "1GiB", file)

    def fill_disk(self) -> None:
        def shrink() -> bool:
            space = os.statvfs(self.follower.directory)
            option = f"remount,nr_blocks={space.f_blocks - space.f_bfree}"
            return attempt("mount", "-o", option, self.follower.directory).returncode == 0

        # The kernel rejects a size below the current use, which grows while the member writes.
        wait_until("the disk has no free block", shrink)
        self.leader.put("large", "x" * 2 * LOG_BYTES)


FAULTS: dict[str, Callable[[Scene], object]] = {
    "none": lambda _: None,
    "leader killed": lambda scene: scene.leader.process.kill(),
    "leader frozen": lambda scene: scene.leader.process.send_signal(signal.SIGSTOP),
    "follower frozen": lambda scene: scene.follower.process.send_signal(signal.SIGSTOP),
    "leader cut off from its peers": lambda scene: scene.cut(scene.leader),
    "follower cut off from its peers": lambda scene: scene.cut(scene.follower),
    "one link between leader and follower cut": lambda scene: scene.cut(scene.leader, scene.follower),
    "leader's flush takes 400 ms": lambda scene: scene.slow_disk(scene.leader),
    "follower's flush takes 400 ms": lambda scene: scene.slow_disk(scene.follower),
    "follower's disk hangs": lambda scene: scene.slow_disk(scene.follower, 600),
    "follower's disk full": Scene.fill_disk,
}


def start(lab: Lab, network: Network, server: Server, disks: contextlib.ExitStack, is_full: bool) -> Scene:
    """`m0` is the follower, and `m1` the leader. With `is_full` the follower's disk can be filled."""
    cluster = lab.cluster(server=server)
    for member in cluster:
        member.host = member.listen_address = network.add_machine()
        member.peer_url = f"http://{member.host}:{member.peer_port}"
        member.server = dataclasses.replace(server, wrapper=network.inside(member.host))
    follower, leader, _ = cluster
    if is_full and not disks.enter_context(lab.small_disk(follower.directory.name, "400m")):
        raise Failure("no small disk can be mounted")
    cluster.start()
    cluster.move_leader(to=leader)
    scene = Scene(lab, network, disks, cluster, leader, follower)
    if is_full:
        scene.free_log_space()
    return scene
