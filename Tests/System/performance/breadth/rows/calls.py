"""Single calls: one at a time, many at a time, and with contenders."""

import sys
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from children import execute
from systems import set_up, settings, system
from turns import Comparison, command, fresh, system_of

from performance.speed.measure import LOGIN

from .common import (
    ALL,
    BOTH,
    ETCD_LIBRARIES,
    LIBRARIES,
    both,
    each,
    etcdctl,
    holdfast,
    merged,
    named,
    scaled,
    standard,
    text_file,
    total,
    without,
)

ONE = "one at a time"
FIRST_WRITES = {
    "py@holdfast": "from holdfast_client import Client\nClient('{all}').put('first', 'v')",
    "kazoo@zk": "from kazoo.client import KazooClient\nclient = KazooClient('{all}')\nclient.start()\n"
                "client.set_async('/warm', b'v').get()",
    "aetcd@etcd": "import asyncio, aetcd\nasync def main():\n    async with aetcd.Client(port={port}) as client:\n"
                  "        await client.put(b'first', b'v')\nasyncio.run(main())",
}


@set_up
def namespace(name: str) -> None:
    if name == "holdfast":
        command(name, "unique", "configure", "users")
    text_file(name, "txn", 'version("a") = "0"\nversion("b") = "0"\n\nput name1 7\nput name2 7\nput account 7\n\n', 1)


def contend(name: str) -> float:
    line = system(name).cli("lock", fresh(), "--", "true")
    return execute(["sh", "-c", f'seq {scaled(64, 16)} | xargs -I{{}} -P16 "$@"', "sh", *line]) / scaled(64, 16)


def commands_alone() -> Iterator[Comparison]:
    for feature, size, words in [
            ("put, start to exit", "1 key", "put k v"), ("get, start to exit", "1 key", "get k"),
            ("`lock NAME -- true`", "1", "lock l -- true"), ("`lease grant`", "1", "lease grant 60"),
            ("`endpoint health`", "3 members", "endpoint health")]:
        yield standard(feature, size, both(*words.split(), times=7))
    yield standard("`lock NAME -- true`", "16 contenders", {f"cli@{name}": partial(contend, name) for name in BOTH})
    put = etcdctl("put", "k", "v", times=7)
    for feature, words, peer in [
            ("`add`", "add counter", {"cli@etcd put": put}),
            ("`put --request-id`", "put k v --request-id {}", {"cli@etcd put": put}),
            ("`queue put`", "queue put mail x", {"cli@etcd put": put}),
            ("`put --ttl`", "put code v --ttl 600s",
             {"cli@etcd lease grant and put": total(etcdctl("lease", "grant", 600, times=7), put)}),
            ("`unique claim --and --put`", "unique claim users {}a 7 --and users={}b --put accounts/{}=7",
             {"cli@etcd txn": etcdctl("txn", stdin=Path("txn"), times=7)})]:
        yield standard(feature, "1", {"cli@holdfast": holdfast(*words.split(), times=7)} | peer, prepare=namespace)


@set_up
def permit_lock(name: str) -> None:
    if name == "holdfast-tls":
        user, _, password = LOGIN.partition(":")
        line = system(name).cli("role", "grant-permission", user, "readwrite", "--lock", "l")
        execute([f"root:{password}" if word == LOGIN else word for word in line])


def commands_with_tls() -> Iterator[Comparison]:
    for feature, words in [("put, start to exit", "put k v"), ("get, start to exit", "get k"),
                           ("`lock NAME -- true`", "lock l -- true")]:
        works = both(*words.split(), systems=["holdfast-tls", "etcd-tls"], times=3)
        yield standard(feature, "TLS and password", works, prepare=permit_lock)


def first_write(side: str) -> float:
    cluster = system(system_of(side)).cluster
    return execute([sys.executable, "-c", FIRST_WRITES[side].format(all=cluster.endpoints, port=cluster.leader().port)])


def keys() -> Iterator[Comparison]:
    for size, workers in [(ONE, 1), ("32 at a time", 32)]:
        for operation in ["put", "get"]:
            yield standard(operation, size, each(ALL, operation, workers=workers))
    works = {side: partial(first_write, side) for side in FIRST_WRITES}
    yield standard("import, connect, first write, exit", "1", works)


def contenders(count: int) -> dict[str, float]:
    return {"workers": scaled(count, 4), "seconds": 3 * settings.span}


def locks() -> Iterator[Comparison]:
    feature = "take and release a lock"
    for size, options in [("uncontended", {}), ("16 contenders", contenders(16))]:
        yield standard(feature, size, each(ALL, "lock", **options) | each(["json@etcd"], "lock-etcd", **options))
    yield standard(feature, "uncontended, session kept", each(without("json", "go@holdfast"), "lock-session"))
    yield standard("lock, read, write, release", "uncontended", each(without("json"), "section"))


def counters() -> Iterator[Comparison]:
    yield standard("add to a counter", "1 contender", each(without("json"), "counter"))
    sides = without("json", "aio")
    yield standard("add to a counter", "32 contenders", each(sides, "counter", **contenders(32)))
    yield standard("transfer between 4 accounts", "16 contenders", each(sides, "transfer", **contenders(16)))


def claims() -> Iterator[Comparison]:
    for size, workers in [(ONE, 1), ("32 at a time", 32)]:
        yield standard("claim a name", size, each(without("json"), "claim", workers=workers))


def single_calls() -> Iterator[Comparison]:
    """The peers grant a lease and put, or make a transaction that creates a key for each name or request ID."""
    sides = without("json", "go@holdfast")
    yield standard("put a key with a TTL", ONE, each(without("json", "go@holdfast", "kazoo"), "put-ttl"))
    yield standard("put with a request ID", ONE, each(sides, "put-once"))
    yield standard("claim two names and write a key", ONE, each(sides, "claim-all"))


def watches() -> Iterator[Comparison]:
    peers = each(["kazoo@zk", *ETCD_LIBRARIES], "watch-latency")
    watchers = each([*LIBRARIES, "go@holdfast"], "watch-latency")
    caches = named("cache", each(LIBRARIES, "cache-latency"))
    yield merged(standard("put until its event", "1 watcher", watchers | peers),
                 standard("put until a cache has it", "1 cache", caches | peers))
