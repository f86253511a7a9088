"""The time until another process leads, owns a partition or is served."""

import collections
import contextlib
import http.client
import itertools
import random
import shutil
import signal
import statistics
import threading
import time
from collections.abc import Iterator
from functools import partial
from time import monotonic as now

from children import Talker, end, until
from systems import bench, discard, system
from turns import Comparison, Figures, Row, client_of, command, fresh, program, system_of

from harness import Endpoint, Failure, Server, wait_until
from harness.programs import built, etcd_3_5, holdfast
from harness.zookeeper import ZooKeeper

from .common import LIBRARIES, PEERS, scaled, standard, without

COMMANDS = ["cli@holdfast", "cli@etcd"]
KILL = "kill, TTL 6 s"


def handover(side: str, kills: bool) -> float:
    name, is_command, ttl = fresh(), side in COMMANDS, 10
    # etcdctl can set the TTL only for a lock.
    words = ["lock", name, "--ttl", ttl] if kills and side == "cli@etcd" else ["elect", name, "x"]
    line = system(system_of(side)).cli(*words) if is_command else program(side, "candidate", name, seconds=ttl)

    def leads_since(talker: Talker) -> float | None:
        return next((moment for moment, event in talker.lines if is_command or event == "lead"), None)

    def next_leader(pause: float) -> Talker:
        return until("a candidate leads", lambda: next(filter(leads_since, waiting), None), pause=pause)

    waiting, times = [Talker(line) for _ in range(2 if kills else 4)], []
    until("the candidates wait", lambda: is_command or all(talker.when("ready") for talker in waiting), pause=0.02)
    leader = next_leader(0.02)
    # A kill comes at any moment between two renewals.
    time.sleep(0.2 + (ttl * random.random() / 3 if kills else 0))
    waiting.remove(leader)
    while waiting:
        began = now()
        leader.process.kill() if kills else leader.process.terminate() if is_command else leader.proceed()
        time.sleep(0.06)
        waiting.remove(leader := next_leader(0.05))
        times.append(leads_since(leader) - began)
    return 1000 * statistics.median(times)


def elections() -> Iterator[Comparison]:
    for event, size, kills in [("a resignation", "1", False), ("kill -9", "TTL 10 s", True)]:
        works = {side: partial(handover, side, kills) for side in [*without("json", "aetcd"), *COMMANDS]}
        yield standard(f"election, next leader after {event}", size, works, waits=kills, seconds=60 if kills else 30)


class Group:
    """The members of a partition group, and which partitions they have reported to own."""

    def __init__(self, side: str, partitions: int) -> None:
        self.side, self.partitions, self.name, self.is_command = side, partitions, fresh(), side in COMMANDS
        self.owners, self.shares, self.live = {}, collections.Counter(), []
        self.guard, self.last_gain = threading.Lock(), 0.0
        if self.is_command:
            command("holdfast", "partition", "configure", self.name, "--partitions", partitions)
        self.spare = [] if self.is_command else [
            Talker(program(side, "member", self.name, partitions, seconds=6), self._receive) for _ in range(3)]
        until("the members are ready", lambda: all(member.when("ready") for member in self.spare), pause=0.02)

    def _receive(self, member: Talker, moment: float, line: str) -> None:
        sign, _, number = line.partition(" ")
        with self.guard:
            if sign == "+" or (sign == "-" and self.owners.get(number) is member):
                self.shares[self.owners.pop(number, None)] -= 1
            if sign == "+":
                self.owners[number], self.last_gain = member, moment
                self.shares[member] += 1

    def join(self, count: int) -> None:
        for _ in range(count):
            if self.is_command:
                line = system("holdfast").cli("partition", "join", self.name, fresh(), "--ttl", "6s", "--rejoin", "0s",
                                              "--", "sh", "-c", "echo + $HOLDFAST_PARTITION; exec sleep 300")
                self.live.append(Talker(line, self._receive))
            else:
                self.live.append(self.spare.pop())
                self.live[-1].proceed()

    def leave(self) -> None:
        member = self.live.pop()
        member.process.terminate() if self.is_command else member.proceed()

    def is_even(self) -> bool:
        with self.guard:
            shares = [self.shares[member] for member in self.live]
        return sum(shares) == self.partitions and min(shares) >= self.partitions // len(shares)


def rebalance(side: str, partitions: int, kills: bool) -> Figures:
    """Two members start, and a third joins and leaves. At last one of the two is killed."""
    group, result = Group(side, partitions), {}
    steps = {"start of two": lambda: group.join(2), "join": lambda: group.join(1), "leave": group.leave}
    for event, step in (steps | ({KILL: lambda: group.live.pop().process.kill()} if kills else {})).items():
        began = now()
        step()
        try:
            until("all partitions have an owner", group.is_even, 40, 0.02)
        except Failure as failure:
            return result | {"error": str(failure)}
        result[event] = 1000 * (group.last_gain - began)
        time.sleep(0.1)
    return result


def partition_rows(partitions: int, events: list[str], **options: object) -> Comparison:
    sides = [*LIBRARIES, "cli@holdfast"]
    works = {side: partial(rebalance, side, partitions, KILL in events) for side in ["kazoo@zk", *sides]}
    rows = [Row(f"all partitions owned after: {event}", f"{partitions:,} partitions", side, ["kazoo@zk"], figure=event)
            for event in events for side in sides]
    return Comparison(works, rows, **options)


def partitions() -> Iterator[Comparison]:
    yield partition_rows(12, ["start of two", "join", "leave"])
    yield partition_rows(12, [KILL], waits=True, turns=2)


def many_partitions() -> Iterator[Comparison]:
    yield partition_rows(scaled(4096, 48), ["start of two", "join", "leave", KILL], turns=1, seconds=90)


def takes_put(member: Endpoint) -> bool:
    with contextlib.suppress(OSError, http.client.HTTPException):
        return member.fetch("/v3/kv/put", '{"key": "aw=="}', 0.2)[0] == 200
    return False


def start_members(server: Server) -> float:
    cluster, began = bench().lab.cluster(server=server), now()
    try:
        for member in cluster:
            member.launch()
        until("a member takes a put", lambda: any(map(takes_put, cluster)))
        return 1000 * (now() - began)
    finally:
        cluster.kill()


def start_zookeeper() -> float:
    began, cluster = now(), ZooKeeper(bench().lab)
    try:
        until("a server serves", lambda: any(member.is_healthy() for member in cluster.members))
        return 1000 * (now() - began)
    finally:
        cluster.kill()


def start_local() -> float:
    shutil.rmtree("local", ignore_errors=True)
    began = now()
    process = Talker([built("cluster"), "--data", "local", "--client-port", 18600]).process
    until("a member takes a put", lambda: takes_put(Endpoint(18601)))
    took = now() - began
    process.terminate()
    process.wait()
    return 1000 * took


def start() -> Iterator[Comparison]:
    peers = {"raw@etcd": partial(start_members, etcd_3_5()), "raw@zk": start_zookeeper}
    own = {"`cluster`": start_local, "`holdfast serve`": partial(start_members, holdfast())}
    yield Comparison(own | peers, [Row("start to first put", "3 members", side, list(peers), side) for side in own],
                     time_factor=2)


def pauses(name: str, fault: signal.Signals) -> Figures:
    """Each client has all endpoints, and puts every 20 ms. Its figure is the longest pause between two successes."""
    cluster = system(name).cluster
    loop = ["sh", "-c", 'while :; do "$@" >/dev/null && echo ok 0; sleep 0.05; done', "sh"]
    talkers = {side: Talker([*loop, *system(name).cli("put", "k", "v")] if side in COMMANDS else
                            program(side, "steady", "k", everywhere=True))
               for side in [*without("aetcd"), *COMMANDS] if system_of(side) == name}

    def successes(side: str) -> list[list[float]]:
        return [[moment for moment, line in talkers[side].lines if line == f"ok {number}"]
                for number in range(4 if client_of(side) in ("py", "aio", "kazoo") else 1)]

    def are_served(since: float) -> bool:
        return all(max(moments, default=0) > since for side in talkers for moments in successes(side))

    until("all clients are served", lambda: are_served(0), pause=0.1)
    time.sleep(0.3 + random.random() / 5)
    victim, began = cluster.leader(), now()
    victim.process.send_signal(fault)
    # For a client that is not served again, the figure is a lower limit.
    with contextlib.suppress(Failure):
        until("all clients are served again", lambda: are_served(began + 2.5), 16, 0.1)
    ended = now()
    end(*(talker.process for talker in talkers.values()))
    victim.kill()
    victim.launch()
    wait_until("the former leader serves", victim.is_healthy)
    return {side: 1000 * max(later - earlier for moments in successes(side)
                             for earlier, later in itertools.pairwise([*moments, ended]) if later > began)
            for side in talkers}


def failover() -> Iterator[Comparison]:
    """aetcd has only one endpoint, so Python's peer on etcd is the JSON client."""
    peers = PEERS | {"py": ["json@etcd"], "aio": ["json@etcd"]}
    for word, fault in [("killed", signal.SIGKILL), ("frozen", signal.SIGSTOP)]:
        rows = [Row(f"time without service, leader {word}", "3 members", f"{client}@holdfast", [*sides, "kazoo@zk"])
                for client, sides in peers.items()]
        works = {name: partial(pauses, name, fault) for name in ["holdfast", "etcd", "zk"]}
        yield Comparison(works, rows, by_system=True, time_factor=4, seconds=60)
    discard("holdfast", "etcd")
