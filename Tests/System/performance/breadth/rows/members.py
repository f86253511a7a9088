"""Rows in which the members are the limit."""

import json
import re
import time
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from subprocess import PIPE

from children import execute, spawn
from programs import LOAD
from systems import bench, discard, set_up, settings, system
from turns import Comparison, Figures, Row, library, system_of

from harness import Failure, run

from .common import BOTH, each, scaled

VALUE_BYTES = 4000


def time_of_call(result: dict) -> float:
    if result["refused"]:
        raise Failure(f"calls were rejected: {result['refused']}")
    return 1000 / result["rate"]


def single_put() -> Iterator[Comparison]:
    def put(name: str) -> float:
        return time_of_call(json.loads(system(name).load("put", 1, 1, 1)))

    works = {f"raw@{name}": partial(put, name) for name in ["holdfast", "zk"]}
    yield Comparison(works, [Row("put", "one at a time", "raw@holdfast", ["raw@zk"], goal=1 / 1.5)], time_factor=2)


def claim() -> Iterator[Comparison]:
    def call(method: str, total: int) -> float:
        output = run(LOAD, "call", "--method", method, "--connections=64", "--streams=4", f"--total={scaled(total)}",
                     "--address", system("holdfast").cluster.leader().endpoint)
        if "refused" in output:
            raise Failure(output)
        return 1000 / float(re.findall(r"/s (\d+)", output)[0])

    works = {"raw@holdfast": partial(call, "claim", 10_000), "raw@holdfast a put": partial(call, "put", 20_000)}
    row = Row("claim a name", "256 at a time", "raw@holdfast", ["raw@holdfast a put"], goal=1 / 0.6)
    yield Comparison(works, [row])


def deployed() -> Iterator[Comparison]:
    def put(name: str) -> float:
        flags = ["--clients", 256, "--keys", 100_000, "--time", f"{scaled(1500, 100)}ms", *system(name).login]
        return time_of_call(bench().load_with_library(system(name).cluster, *flags))

    sides = [f"swift@{name}-tls" for name in BOTH]
    row = Row("put as deployed", "256 at a time, TLS and a user", sides[0], sides[1:], goal=1 / 10)
    yield Comparison({side: partial(put, system_of(side)) for side in sides}, [row], time_factor=2)
    discard(*map(system_of, sides))


@set_up
def large_store(name: str, mebibytes: int) -> None:
    leader = system(name).cluster.leader()
    bench().run(leader, "fill", 2, 1, total=(mebibytes << 20) // (100 * VALUE_BYTES), value_bytes=VALUE_BYTES)


def backup() -> Iterator[Comparison]:
    def p99(saves: bool) -> float:
        """Backups follow each other for as long as the puts last."""
        leader = system("holdfast").cluster.leader()
        puts = spawn(bench().command(leader, "put", 16, 1, seconds=scaled(2, 1), keys=1000), stdout=PIPE)
        while saves and puts.poll() is None:
            execute([bench().lab.holdfast, "snapshot", "save", "large.db", "--endpoints", leader.url])
            Path("large.db").unlink()
        return json.loads(puts.communicate()[0])["p99"]

    mebibytes, alone = scaled(682, 4), "raw@holdfast without a backup"
    row = Row("p99 of puts during a backup", f"16 at a time, {mebibytes} MiB", "raw@holdfast", [alone], goal=2)
    discard("holdfast")
    yield Comparison({"raw@holdfast": partial(p99, True), alone: partial(p99, False)}, [row], time_factor=3,
                     prepare=lambda name: large_store(name, mebibytes))
    discard("holdfast")


def renewals() -> Iterator[Comparison]:
    for size, connections, streams, everywhere in [("leader, 6 × 84 streams", 6, 84, False),
                                                   ("all members, 6 × 84 streams", 6, 84, True),
                                                   ("all members, 300 connections", 300, 1, True)]:
        sides = [f"raw@{name}" for name in BOTH]
        works = each(sides, "renew", None, streams, connections, 2 * settings.span, everywhere=everywhere)
        yield Comparison(works, [Row("lease renewal", size, sides[0], sides[1:], goal=1 / 2)])
    discard(*BOTH)


def follower_down() -> Iterator[Comparison]:
    """This limits what a leader could gain by flushing only on a quorum. The rows have no goal."""

    def put(side: str) -> Figures:
        return {"ms": library(side, "put", "k", seconds=2 * settings.span)["ms"]}

    def put_without_follower(side: str) -> Figures:
        cluster = system(system_of(side)).cluster
        # The first member reports the log index.
        follower = next(member for member in cluster.members[1:] if not member.is_leader())
        follower.kill()
        time.sleep(0.2)
        try:
            return put(side)
        finally:
            follower.start()

    for side in ["go@holdfast", "swift@holdfast", "go@etcd"]:
        lamed = f"{side} with one follower killed"
        row = Row("put" if "holdfast" in side else "put on etcd", "one at a time, 3 members", side, [lamed], goal=0)
        yield Comparison({side: partial(put, side), lamed: partial(put_without_follower, side)}, [row], turns=2)
