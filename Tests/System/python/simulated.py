"""The core of the Python client under seeded faults, with a test clock.

PYTHON_SEEDS  the number of seeds for each kind of run (15)
"""

import base64
import collections
import contextlib
import itertools
import logging
import os
from collections.abc import Callable
from unittest import mock

from holdfast_client import (
    Busy,
    Hold,
    HoldfastError,
    LockLost,
    Outcome,
    Session,
    Settings,
    _cluster,
    _holds,
    _keys,
    _locks,
    _majority,
)
from holdfast_client._settings import Configuration
from holdfast_client.aio import Core
from world import Interrupter, Model, Runtime, World

from harness import Failure, Lab, expect

FAULTS = ["dead", "unreachable", "frozen", "mute", "late", "no leader", "unsure"]
FAULT_SECONDS, CALM_SECONDS = 120, 90
SEEDS = range(int(os.environ.get("PYTHON_SEEDS", "15")))
logging.getLogger("holdfast_client").setLevel(logging.ERROR)


class Run:
    """Three processes write, watch and take one lock. With `is_minority` only one member fails, and no call may."""

    def __init__(self, seed: int, is_minority: bool) -> None:
        self.world, self.is_minority = World(seed), is_minority
        self.chance, self.model = self.world.chance, Model(self.world)
        self.runtimes = [Runtime(self.world, self.model) for _ in range(3)]
        self.outcomes: dict[bytes, Outcome | None] = {}
        self.watched: list[list[bytes | None]] = []
        self.holds: list[Hold] = []
        self.working, self.turns = 0, 0
        for runtime in self.runtimes:
            client = self.new_client(runtime)
            for work in [self.write(client), self.write(client), self.watch(client), self.take_locks(client),
                         self.write_with_new_clients(runtime)]:
                runtime.spawn(work)
        self.disturb()

    @staticmethod
    def new_client(runtime: Runtime) -> Core:
        return Core(_cluster.Cluster(Configuration(Settings("m:1,m:2,m:3"), {"HOLDFAST_USER": "ann:pw"}), runtime))

    @property
    def is_calm(self) -> bool:
        return self.world.time > FAULT_SECONDS

    def disturb(self) -> None:
        faults = [*FAULTS, "other cluster"] if self.is_minority else FAULTS
        for member in [1, 2, 3]:
            is_hit = member == 1 if self.is_minority else self.chance.random() < 0.6
            # A response that the model has dropped is lost for good, which a healthy member never does.
            if self.model.faults[member] in ("frozen", "mute"):
                for connection in [found for found in self.model.connections if found.member == 0]:
                    connection.close()
            self.model.set_fault(member, self.chance.choice(faults) if is_hit and not self.is_calm else "")
        if not self.is_calm:
            if not self.is_minority and self.chance.random() < 0.3:
                self.chance.choice(self.runtimes).paused_until = self.world.time + self.chance.uniform(0, 15)
            self.world.after(self.chance.uniform(1, 14), self.disturb)

    def failed(self, error: HoldfastError) -> None:
        if self.is_minority and not isinstance(error, Busy):
            raise Failure(f"a call fails although two members are healthy: {error}")

    async def sleep(self, client: Core, at_most: float) -> None:
        await client._runtime.signal().wait(self.chance.uniform(0, at_most))

    async def put(self, client: Core) -> None:
        value = str(len(self.outcomes)).encode()
        self.outcomes[value] = Outcome.UNKNOWN
        try:
            await client.put("key", value)
            self.outcomes[value] = None
        except HoldfastError as error:
            self.outcomes[value] = error.outcome
            self.failed(error)

    async def write(self, client: Core) -> None:
        while not self.is_calm:
            await self.put(client)
            await self.sleep(client, 2)

    async def write_with_new_clients(self, runtime: Runtime) -> None:
        while not self.is_calm:
            await self.put(client := self.new_client(runtime))
            await self.sleep(client, 10)

    async def watch(self, client: Core) -> None:
        self.watched.append(values := [])
        async with client.watch("key", after=1) as events:
            async for event in events:
                values.append(event.value)

    async def take_locks(self, client: Core) -> None:
        self.working += 1
        while not self.is_calm:
            try:
                async with client.session() if self.chance.random() < 0.6 else contextlib.nullcontext() as session:
                    for _ in range(8):
                        await self.take_lock(client, session)
                        if session and not session._resources and session.lease in self.model.queue.values():
                            raise Failure("a session keeps an entry that it has given up")
                    await self.sleep(client, 3)
                    if session and not session._resources and session.lease in self.model.queue.values():
                        raise Failure("a late request has left an entry in the queue")
            except HoldfastError as error:
                self.failed(error)
                await self.sleep(client, 1)
        self.working -= 1

    async def take_lock(self, client: Core, session: Session | None) -> None:
        with contextlib.suppress(Busy):
            async with client.lock("job", wait=self.chance.choice([0, 2, None]), session=session) as lock:
                self.holds, self.turns = [hold for hold in self.holds if hold.valid] + [lock], self.turns + 1
                await self.sleep(client, 0 if self.is_calm else self.chance.choice([0.1, 0.1, 8]))
                await self.put(client)

    def check_holders(self) -> None:
        for hold in self.holds:
            if hold.valid and hold.token != next(iter(self.model.queue), 0):
                raise Failure(f"at {self.world.time:.2f} s {hold} is valid, and the cluster has passed it on")

    def play(self) -> int:
        """Returns how often the lock was held."""
        self.world.run(FAULT_SECONDS + CALM_SECONDS, self.check_holders)
        stored = [
            base64.b64decode(event["kv"]["value"]) for event in self.model.history if event["kv"]["key"] == "a2V5"
        ]
        counts = collections.Counter(stored)
        for value, outcome in self.outcomes.items():
            if counts[value] not in {None: [1], Outcome.NOT_APPLIED: [0], Outcome.UNKNOWN: [0, 1]}[outcome]:
                raise Failure(f"a write with the outcome {outcome} was applied {counts[value]} times")
        if self.model.calls_of_stranger:
            raise Failure("a call went to another cluster")
        if any(values != stored for values in self.watched):
            raise Failure("a watch differs from the history")
        if self.working or self.model.queue or self.model.leases:
            raise Failure(f"{self.working} processes still work, and {len(self.model.leases)} leases are left")
        return self.turns

    def end(self) -> None:
        """Lets the tasks unwind, which their finalizers could not."""
        for runtime in self.runtimes:
            runtime.paused_until = 0
            for task in runtime.tasks:
                task.cancel()
        self.is_minority = False
        with contextlib.suppress(Failure):
            self.world.run(self.world.time + 100, lambda: None)


def play(is_minority: bool) -> int:
    turns = 0
    for seed in SEEDS:
        run = Run(seed, is_minority)
        try:
            turns += run.play()
        except Failure as failure:
            raise Failure(f"seed {seed}: {failure}") from None
        finally:
            run.end()
    return turns


def test_all_faults(_: Lab) -> None:
    expect("writes, watches and locks keep their promises", play(is_minority=False) > 10 * len(SEEDS))


def test_one_sick_member(_: Lab) -> None:
    expect("no call fails", play(is_minority=True) > 10 * len(SEEDS))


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
                }
                await runtime.signal().wait(1)
                with contextlib.suppress(HoldfastError):
                    await waits[kind]()
                delays.append(runtime.now() - outer._deadline)

    runtime.spawn(wait())
    world.after(outage_at, lambda: [model.set_fault(member, fault) for member in [1, 2, 3]])
    world.run(300, lambda: None)
    return delays[0]


def test_inner_waits(_: Lab) -> None:
    locks = ["lock", "lock with a limit", "lock of a session", "lock of a new client"]
    for kind in [*locks, "leadership", "session", "watch", "subscription", "member"]:
        cases = itertools.product(["dead", "mute", "no leader", "unreachable"], [0.5, 2] if kind in locks else [0.5])
        wrong = {case: delay for case in cases if not 0 <= (delay := delay_of_inner_wait(kind, *case)) < 0.3}
        expect(f"in an outage the wait for a {kind} ends with the hold around it", wrong, {})


def test_mutations(_: Lab) -> None:
    request = _keys._Watch._request

    async def keeps_entry(*_: object) -> None:
        pass

    def without_id(send: Callable[..., object]) -> Callable[..., object]:
        return lambda cluster, exchange, path, headers, *rest: send(
            cluster, exchange, path, [header for header in headers if "Request-Id" not in header], *rest
        )

    mutations = {
        "is valid": mock.patch.object(_holds, "_SAFE_PART", 1.05),
        "was applied": mock.patch.object(_cluster.Cluster, "send", without_id(_cluster.Cluster.send)),
        "NOT_APPLIED": mock.patch.object(
            _cluster, "Outcome", mock.Mock(UNKNOWN=Outcome.NOT_APPLIED, NOT_APPLIED=Outcome.NOT_APPLIED)
        ),
        "a watch differs": mock.patch.object(
            _keys._Watch,
            "_request",
            lambda watch: {"create_request": {**request(watch)["create_request"], "start_revision": 2}},
        ),
        "keeps an entry": mock.patch.object(_locks._LockEntry, "leave", keeps_entry),
        "another cluster": mock.patch.object(_majority.Majority, "can_outvote", False),
    }
    for finding, mutation in mutations.items():
        found = "nothing"
        with mutation:
            try:
                play(is_minority=finding == "another cluster")
            except Failure as failure:
                found = str(failure)
        expect(f"a mutation is detected: {found}", finding in found)
