"""The Python client beside etcd3gw on one cluster of three members."""

import contextlib
import statistics
import time
from collections.abc import Callable

import etcd3gw
from holdfast_client import Client

from harness import Lab


def seconds_of(work: Callable[[], object], times: int = 300) -> float:
    began = time.perf_counter()
    for _ in range(times):
        work()
    return (time.perf_counter() - began) / times


def test_beside_etcd3gw(lab: Lab) -> None:
    cluster = lab.cluster().start()
    leader = cluster.leader()
    ours, theirs = Client(leader.endpoint), etcd3gw.client(leader.host, leader.port)

    def lock(scope: contextlib.AbstractContextManager[object]) -> None:
        with scope:
            pass

    rows = {
        "put": (lambda: ours.put("key", "value"), lambda: theirs.put("key", "value")),
        "get": (lambda: ours.get("key"), lambda: theirs.get("key")),
        "take and release a lock": (lambda: lock(ours.lock("job")), lambda: lock(theirs.lock("job"))),
    }
    print("| One at a time | holdfast-client, per second | etcd3gw | Ratio |\n|---|---|---|---|")
    for name, sides in rows.items():
        turns = [[seconds_of(work) for work in sides] for _ in range(5)]
        own, other = (statistics.median(turn[side] for turn in turns) for side in (0, 1))
        print(f"| {name} | {1 / own:,.0f} | {1 / other:,.0f} | {statistics.median(b / a for a, b in turns):.1f} |")
