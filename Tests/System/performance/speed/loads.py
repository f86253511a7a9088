"""What watches, locks and floods cost, beside etcd 3.4: three members of each, loaded in turns."""

import contextlib
import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from measure import resident_mebibytes

from harness import Cluster, Failure, Lab, Process, Server, attempt, run, wait_until
from harness.programs import etcd_3_4

MANY = "--connections 64 --streams 4"
OURS = ["ours"]


def processor_milliseconds(cluster: Cluster) -> int:
    fields = [Path(f"/proc/{member.process.pid}/stat").read_text().rpartition(") ")[2].split() for member in cluster]
    return sum(10 * (int(own[11]) + int(own[12])) for own in fields)


class Sides:
    """The clusters `ours` and `theirs`. The load goes to the first member, which leads on both sides."""

    def __init__(self, lab: Lab, program: str, rounds: int, only: str | None, peer: str | None) -> None:
        self.lab, self.program, self.rounds = lab, program, rounds
        theirs = (lab.cluster(name="theirs", server=Server(peer)) if peer else
                  lab.cluster(name="theirs", server=etcd_3_4(), flags=["--logger", "zap", "--log-level", "error"]))
        self.clusters = {one.name: one.start() for one in [lab.cluster(name="ours"), theirs]
                         if only in (None, one.name)}
        for cluster in self.clusters.values():
            first = int(cluster[0].call("maintenance/status")["header"]["member_id"])
            run("etcdctl", "--endpoints", cluster.endpoints, "move-leader", f"{first:x}")

    def command(self, side: str, words: str) -> list[str]:
        return [self.program, *words.split(), "--address", self.clusters[side][0].endpoint]

    def measure(self, what: str, words: str, only: Iterable[str] = ("ours", "theirs"), rounds: int = 0) -> None:
        """Loads each side in turn. A load that fails prints its error as its result."""
        for side in [side for side in only if side in self.clusters] * (rounds or self.rounds):
            before = processor_milliseconds(self.clusters[side])
            done = attempt(*self.command(side, words), seconds=3600)
            used = processor_milliseconds(self.clusters[side]) - before
            print(f"{what:28} {side:7} {(done.stdout + done.stderr).strip()}  cpu {used} ms")

    @contextlib.contextmanager
    def beside(self, side: str, words: str) -> Iterator[Process]:
        process = self.lab.start("beside", *self.command(side, words))
        yield process
        process.stop()

    def flood(self, what: str, words: str, login: str = "") -> None:
        """One connection sends as much as it can, beside an ordinary client of the same member."""
        for side, cluster in self.clusters.items():
            before = resident_mebibytes(cluster[0])
            with self.beside(side, f"{words} --connections 1 {login}") as process:
                self.measure(f"put 1x1 beside {what}", f"call --connections 1 --streams 1 --total 2000 {login}",
                             only=[side], rounds=1)
                # Some floods never end, and print no result.
                with contextlib.suppress(Failure):
                    wait_until("the flood has a result", lambda: re.search("holds|/s", process.output()), seconds=15)
                print(f"    {what}: {before:.0f} MiB before, {resident_mebibytes(cluster[0]):.0f} MiB now;",
                      *process.output().splitlines())


def fanout(sides: Sides) -> None:
    sides.measure("1,000 watchers, 10 clients", "watch --connections 10 --puts 1000")
    sides.measure("1,000 watchers, 1,000 cl.", "watch --connections 1000 --puts 300")


def lag(sides: Sides) -> None:
    sides.measure("1,000 watchers, 20 puts/s", "watch --connections 10 --puts 60 --every 50ms")


def puts(sides: Sides, what: str = "no watchers") -> None:
    sides.measure(f"put 1x1, {what}", "call --connections 1 --streams 1 --total 1500")
    sides.measure(f"put 64x4, {what}", f"call {MANY} --total 20000")


def reads(sides: Sides) -> None:
    sides.measure("linearizable read 64x4", f"call --method range {MANY} --total 40000")


def locks(sides: Sides) -> None:
    sides.measure("puts, 64x4", f"call {MANY} --total 20000")
    sides.measure("a lock each, 64x4", f"locks {MANY} --total 10000 --etcd")
    sides.measure("one lock, 64 wait", "locks --connections 64 --streams 1 --total 2000 --one --etcd")
    sides.measure("our own, a lock each, 64x4", f"locks {MANY} --total 10000", OURS)
    sides.measure("our own, one lock, 64 wait", "locks --connections 64 --streams 1 --total 2000 --one", OURS)


def topics(sides: Sides) -> None:
    for method in ["put", "publish", "advance"]:
        sides.measure(f"{method} 64x4", f"call --method {method} {MANY} --total 20000", OURS)


def partitions(sides: Sides) -> None:
    sides.measure("100 members, 100 routers", "partitions --total 10000 --members 100 --watchers 100", OURS)


def crowd(sides: Sides) -> None:
    for what, watchers in [("10,000 watch others", "10000"), ("one does not read", "0 --stalled")]:
        with contextlib.ExitStack() as stack:
            for side in sides.clusters:
                stack.enter_context(sides.beside(side, f"hold --watchers {watchers}")).wait_for_output("holds")
            puts(sides, what)


def floods(sides: Sides) -> None:
    sides.flood("watches", "hold --watchers 100000")
    sides.flood("leases", "call --method grant --streams 900 --total 100000 --seconds 60")
    sides.flood("locks", "call --method lock --streams 900 --total 900")
    for cluster in sides.clusters.values():
        for words in ["user add root:secret", "user grant-role root root", "auth enable"]:
            run("etcdctl", "--endpoints", cluster[0].endpoint, *words.split())
    sides.flood("logins", "call --method login --streams 900 --total 100000", "--login root:secret")


ALL = [fanout, lag, puts, reads, locks, topics, partitions, crowd, floods]
