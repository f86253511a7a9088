"""The clusters that rows share. Each starts when a side first needs it, and keeps what set-ups have written."""

import argparse
import contextlib
import functools
import os
from collections.abc import Callable, Iterator
from typing import TypeVar

from children import execute
from programs import LOAD, client_program

from harness import Lab, run
from harness.certificates import Authority
from harness.zookeeper import ZooKeeper
from performance.speed.measure import LOGIN, Bench, thread_times

Found = TypeVar("Found")
# Set by main.py.
settings = argparse.Namespace(tiny=False, turns=3, span=0.25, side_seconds=2)
_running: dict[str, "System"] = {}
# A start that has failed is not tried again.
_errors: dict[str, Exception] = {}
_bench: list[Bench] = []


class System:
    """`zk`, or a name that begins with `holdfast` or `etcd`. With `-tls` it has TLS everywhere, and a user."""

    def __init__(self, name: str) -> None:
        self.name, self.cleanup, self.login, self._done = name, contextlib.ExitStack(), [], {}

    def start(self) -> None:
        if self.name == "zk":
            self.cluster = ZooKeeper(bench().lab)
            self.cleanup.callback(self.cluster.kill)
            self.cluster.wait_until_ready()
            self._warm_up()
            return
        authority = Authority(bench().lab.folder, f"{self.name}-ca") if self.name.endswith("-tls") else None
        self.cluster = self.cleanup.enter_context(bench().cluster(self.name, authority=authority))
        if authority:
            self.login = ["--cacert", authority.file, "--user", LOGIN]

    def _warm_up(self) -> None:
        """Java compiles the code that runs often."""
        loads = [("put", 64, 4, 4), ("serializable", 64, 4, 2), ("lock", 16, 1, 2), ("put", 1, 1, 2)]
        for load in [("put", 1, 1, 1)] if settings.tiny else loads:
            self.load(*load)
        endpoint = self.cluster.leader().endpoint
        execute([*client_program("kazoo"), endpoint, "warm-up", "warm", 0, 16, 0.1 if settings.tiny else 5])

    def load(self, method: str, connections: int, streams: int, seconds: int) -> str:
        """What the load program of `run.py speed` prints."""
        _, _, *flags = bench().command(self.cluster.leader(), method, connections, streams, seconds=seconds, keys=1000)
        return run(LOAD, "zookeeper" if self.name == "zk" else "run", *flags)

    def once(self, key: object, action: Callable[[], Found]) -> Found:
        """A set-up, which later rows share. One that has failed is not tried again."""
        if key not in self._done:
            try:
                self._done[key] = action()
            except Exception as error:
                self._done[key] = error
        if isinstance(self._done[key], Exception):
            raise self._done[key]
        return self._done[key]

    def cli(self, *words: object) -> list[object]:
        return [self.cluster.server.client, *self.login, "--endpoints", self.cluster.endpoints, *words]

    def processor_milliseconds(self) -> float:
        return sum(thread_times(member).total() for member in self.cluster.members) / 1000

    def log_index(self) -> int:
        is_known = self.name != "zk" and not self.login
        return int(self.cluster.members[0].call("maintenance/status")["raftIndex"]) if is_known else 0


def bench() -> Bench:
    return _bench[0]


@contextlib.contextmanager
def in_lab() -> Iterator[None]:
    with Lab() as lab:
        _bench[:] = [Bench(lab, LOAD, argparse.Namespace(rounds=None))]
        # Killed commands leave their temporary files.
        os.environ["TMPDIR"] = str(lab.folder)
        try:
            yield
        finally:
            discard(*_running)


def system(name: str) -> System:
    if name in _errors:
        raise _errors[name]
    if name not in _running:
        _running[name] = System(name)
        try:
            _running[name].start()
        except Exception as error:
            _errors[name] = error
            discard(name)
            raise
    return _running[name]


def discard(*names: str) -> None:
    """Later rows get a new cluster."""
    for name in names:
        if name in _running:
            _running.pop(name).cleanup.close()


def is_healthy(name: str) -> bool:
    return name not in _running or all(member.is_healthy() for member in _running[name].cluster.members)


def set_up(action: Callable[..., Found]) -> Callable[..., Found]:
    """Runs a function of a system's name and further arguments only once in the lifetime of that system."""
    return functools.wraps(action)(lambda name, *more: system(name).once((action, *more), lambda: action(name, *more)))
