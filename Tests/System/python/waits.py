"""Waits of the Python client inside a block that is lost, with a test clock. simulated.py runs these tests."""

import contextlib
import itertools
from unittest import mock

from holdfast_client import HoldfastError, LockLost, Settings, Unavailable, _cluster
from holdfast_client._settings import Configuration
from holdfast_client.aio import Core
from world import Interrupter, Model, Runtime, World

from harness import Lab, expect


def delay_of_inner_wait(kind: str, fault: str, outage_at: float) -> float:
    """The seconds from the loss of a session to the end of a wait in its block, which begins after one second."""
    world, delays = World(0), list[float]()
    model = Model(world)
    runtime = Runtime(world, model)
    runtime.speed = 1
    # As with threads, a loss cancels nothing.
    runtime.interrupter = lambda: Interrupter(None)
    client, new = (Core(_cluster.Cluster(Configuration(Settings("m:1,m:2,m:3", 30), {}), runtime)) for _ in range(2))

    async def wait() -> None:
        model.locks_acquire({"lease": model.lease_grant({"TTL": 600})["ID"]})
        with contextlib.suppress(LockLost):
            async with client.session(100) as longer, client.session() as outer, contextlib.AsyncExitStack() as blocks:
                enter = blocks.enter_async_context
                waits = {
                    "lock": lambda: enter(client.lock("job", ttl=100)),
                    "lock with a limit": lambda: enter(client.lock("job", wait=8)),
                    "lock of a session": lambda: enter(client.lock("job", session=longer)),
                    "lock of a new client": lambda: enter(new.lock("job")),
                    "leadership": lambda: enter(client.leadership("boss")),
                    "session": lambda: enter(client.session()),
                    "watch": lambda: enter(client.watch("key")),
                    "subscription": lambda: enter(client.subscribe("orders")),
                    "member": lambda: client.join("orders", "a", mock.AsyncMock()),
                    "read": lambda: client.get("key"),
                    "listing": lambda: client.get_prefix("key"),
                    "transaction": lambda: client.transact(lambda transaction: transaction.get("key")),
                    "winner": lambda: client.leader("boss"),
                }
                await runtime.signal().wait(1)
                with contextlib.suppress(HoldfastError):
                    await waits[kind]()
                delays.append(runtime.now() - outer._deadline)

    runtime.start(wait())
    world.after(outage_at, lambda: [model.set_fault(member, fault) for member in [1, 2, 3]])
    world.run(300, lambda: None)
    return delays[0]


def test_inner_waits(_: Lab) -> None:
    locks = ["lock", "lock with a limit", "lock of a session", "lock of a new client"]
    reads = ["read", "listing", "transaction", "winner"]
    for kind in [*locks, *reads, "leadership", "session", "watch", "subscription", "member"]:
        cases = itertools.product(["dead", "mute", "no leader", "unreachable"], [0.5, 2] if kind in locks else [0.5])
        wrong = {case: delay for case in cases if not 0 <= (delay := delay_of_inner_wait(kind, *case)) < 0.3}
        expect(f"in an outage the wait for a {kind} ends with the hold around it", wrong, {})


def test_reads_after_a_block(_: Lab) -> None:
    world, results = World(0), list[object]()
    model = Model(world)
    runtime = Runtime(world, model)
    runtime.speed = 1
    runtime.interrupter = lambda: Interrupter(None)
    client = Core(_cluster.Cluster(Configuration(Settings("m:1", 30), {}), runtime))

    async def read(reader: Core, fault: str) -> None:
        model.set_fault(1, fault)
        began, kind = runtime.now(), None
        try:
            await reader.get("key")
        except HoldfastError as error:
            kind = type(error)
        results.append((kind, round(runtime.now() - began)))
        model.set_fault(1, "")

    async def work() -> None:
        async with client.lock("job") as released:
            pass
        with contextlib.suppress(LockLost):
            async with client.lock("job") as lost:
                lost._lose("the test ends it", is_expected=True)
                await read(client, "")
                await read(client, "dead")
        await read(client.under(released), "dead")

    runtime.start(work())
    world.run(300, lambda: None)
    expect("a read in a lost block works while the cluster responds", results[0], (None, 0))
    expect("it waits for only a second", results[1], (LockLost, 1))
    expect("a release in order does not limit it", results[2], (Unavailable, 30))
