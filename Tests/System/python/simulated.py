"""The core of the Python client under seeded faults, with a test clock.

PYTHON_SEEDS  the number of seeds for each kind of run (15)
"""

import base64
import collections
import contextlib
import itertools
import logging
import os
from collections.abc import Awaitable, Callable
from unittest import mock

import failover
import waits
from holdfast_client import (
    Busy,
    Hold,
    HoldfastError,
    InvalidRequest,
    LockLost,
    Outcome,
    Put,
    Session,
    Settings,
    Unavailable,
    _cluster,
    _entries,
    _holds,
    _keys,
    _locks,
    _majority,
    _wire,
)
from holdfast_client._settings import Configuration
from holdfast_client.aio import Core
from world import BALANCER, LIST, NAME, Interrupter, Model, Runtime, World

from harness import Failure, Lab, expect

FAULTS = ["dead", "unreachable", "frozen", "mute", "late", "no leader", "unsure"]
FAULT_SECONDS, CALM_SECONDS = 120, 90
SEEDS = range(int(os.environ.get("PYTHON_SEEDS", "15")))
logging.getLogger("holdfast_client").setLevel(logging.ERROR)
globals().update({name: test for name, test in (vars(failover) | vars(waits)).items() if name.startswith("test_")})


class Run:
    """Three processes write, watch and take one lock. With `is_minority` only one member fails, and no call may."""

    def __init__(self, seed: int, is_minority: bool, endpoints: str = LIST) -> None:
        self.world, self.is_minority, self.endpoints = World(seed), is_minority, endpoints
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
                runtime.start(work)
        self.disturb()

    def new_client(self, runtime: Runtime) -> Core:
        return Core(_cluster.Cluster(Configuration(Settings(self.endpoints), {"HOLDFAST_USER": "ann:pw"}), runtime))

    @property
    def is_calm(self) -> bool:
        return self.world.time > FAULT_SECONDS

    def disturb(self) -> None:
        faults = [*FAULTS, "other cluster"] if self.is_minority and self.endpoints != BALANCER else FAULTS
        self.model.term += self.chance.random() < 0.5
        self.model.lookup_seconds = self.chance.choice([0.001, 0.001, 3])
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
                        if session and not session._lease.entries and session.lease in self.model.queue.values():
                            raise Failure("a session keeps an entry that it has given up")
                    await self.sleep(client, 3)
                    if session and not session._lease.entries and session.lease in self.model.queue.values():
                        raise Failure("a late request has left an entry in the queue")
            except HoldfastError as error:
                self.failed(error)
                await self.sleep(client, 1)
        self.working -= 1

    async def take_lock(self, client: Core, session: Session | None) -> None:
        value = None
        try:
            async with client.lock("job", wait=self.chance.choice([0, 2, None]), session=session) as lock:
                self.holds, self.turns = [hold for hold in self.holds if hold.valid] + [lock], self.turns + 1
                await self.sleep(client, 0 if self.is_calm else self.chance.choice([0.1, 0.1, 8]))
                if self.chance.random() < 0.5:
                    await self.put(client)
                else:
                    self.outcomes[value := str(len(self.outcomes)).encode()] = Outcome.UNKNOWN
                    lock.write_on_release(Put("key", value))
        except Busy:
            return
        except HoldfastError as error:
            if value and error.is_of_request:
                self.outcomes[value] = error.outcome
            raise
        if value:
            self.outcomes[value] = None

    def check_step(self) -> None:
        if self.model.calls_of_stranger:
            raise Failure("a call went to another cluster")
        for hold in self.holds:
            if hold.valid and hold.token != next(iter(self.model.queue), 0):
                raise Failure(f"at {self.world.time:.2f} s {hold} is valid, and the cluster has passed it on")

    def play(self) -> int:
        """Returns how often the lock was held."""
        self.world.run(FAULT_SECONDS + CALM_SECONDS, self.check_step)
        stored = [
            base64.b64decode(event["kv"]["value"]) for event in self.model.history if event["kv"]["key"] == "a2V5"
        ]
        counts = collections.Counter(stored)
        for value, outcome in self.outcomes.items():
            if counts[value] not in {None: [1], Outcome.NOT_APPLIED: [0], Outcome.UNKNOWN: [0, 1]}[outcome]:
                raise Failure(f"a write with the outcome {outcome} was applied {counts[value]} times")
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


def play(is_minority: bool, endpoints: str = LIST, seeds: range = SEEDS) -> int:
    turns = 0
    for seed in seeds:
        run = Run(seed, is_minority, endpoints)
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


def test_one_endpoint(_: Lab) -> None:
    seeds = SEEDS[::8]
    for endpoint, is_minority in itertools.product([NAME, BALANCER], [False, True]):
        turns = play(is_minority, endpoint, seeds)
        expect(f"the same at {endpoint}, with {'one sick member' if is_minority else 'all faults'}", turns > len(seeds))


class Scene:
    """One process with an exact clock, whose client has made its first write."""

    def __init__(self) -> None:
        self.world = World(0)
        self.model = Model(self.world)
        self.runtime = Runtime(self.world, self.model)
        self.runtime.speed = 1
        self.client = Core(_cluster.Cluster(Configuration(Settings("m:1"), {}), self.runtime))
        self.play(self.client.put("first", ""))

    def play(self, work: Awaitable[object]) -> object:
        results = list[object]()

        async def run() -> None:
            try:
                results.append(await work)
            except HoldfastError as error:
                results.append(type(error))

        self.runtime.start(run())
        self.world.run(self.world.time + 300, lambda: None)
        return results[0] if results else "no end"

    async def sleep(self, seconds: float) -> None:
        await self.runtime.signal().wait(seconds)

    def occupy(self, seconds: float) -> None:
        """Another client holds the lock for so long."""
        lease = self.model.lease_grant({"TTL": 1000})["ID"]
        self.model.locks_acquire({"lease": lease, "try_only": False})
        self.world.after(seconds, lambda: (self.model.lease_revoke({"ID": lease}), self.model.notify()))

    def outage(self, begin: float, end: float) -> None:
        for seconds, fault in [(begin, "dead"), (end, "")]:
            self.world.after(seconds, lambda fault=fault: [self.model.set_fault(number, fault) for number in [1, 2, 3]])


def check_budgets() -> None:
    take, wait, release = "locks_take", "locks_wait", "locks_release"
    # The block, for how long another client holds the lock, and the requests.
    budgets = {
        "a lock": (lambda client, _: client.lock("job"), 0, [take, release]),
        "two locks": (lambda client, _: client.locks(["job", "other"]), 0, [take, release]),
        "a leadership": (lambda client, _: client.leadership("job"), 0, [take, release]),
        "a lock with limits": (lambda client, _: client.lock("job", max_hold=5, lock_delay=5), 0, [take, release]),
        "a lock of a session": (lambda client, session: client.lock("job", session=session), 0, [take, release]),
        "a try": (lambda client, _: client.lock("job", wait=0), 1, [take]),
        "a short wait": (lambda client, _: client.lock("job"), 0.1, [take, release]),
        "a longer wait": (lambda client, _: client.lock("job"), 0.8, [take, wait, release]),
    }

    async def measure(scene: Scene, block: Callable[..., object], seconds: float, writes: list[Put]) -> object:
        async with scene.client.session(100) as session:
            if seconds:
                scene.occupy(seconds)
            scene.model.requests, tasks = [], len(scene.runtime.tasks)
            with contextlib.suppress(Busy):
                async with block(scene.client, session) as hold:
                    hold.write_on_release(*writes)
                    await scene.sleep(0.01)
            await scene.sleep(20)
            return scene.model.requests[:], len(scene.runtime.tasks) - tasks, len(scene.model.leases)

    for (name, (block, seconds, requests)), writes in itertools.product(budgets.items(), [[], [Put("key", "1")]]):
        scene = Scene()
        used = scene.play(measure(scene, block, seconds, writes))
        expect(f"the budget of {name} with {len(writes)} writes: requests, tasks, leases", used, (requests, 0, 1))


def test_budgets(_: Lab) -> None:
    check_budgets()


def check_suspension() -> None:
    async def wait() -> object:
        scene.occupy(61)
        scene.outage(2, 60)
        async with scene.client.lock("job") as lock:
            return scene.model.requests.count("locks_take"), lock._valid_until() - scene.runtime.now() > 5

    scene = Scene()
    expect("a waiter keeps its place through an outage, and begins with a fresh lease", scene.play(wait()), (1, True))

    async def work_on() -> None:
        scene.outage(1, 30)
        async with scene.client.lock("job", lock_delay=5) as lock:
            await scene.sleep(100)
            seen.extend([lock.valid, lock.token in scene.model.queue])

    scene, seen = Scene(), list[bool]()
    # As with threads, a loss cancels nothing.
    scene.runtime.interrupter = lambda: Interrupter(None)
    expect("a holder in doubt has lost its lock", scene.play(work_on()), LockLost)
    expect("nobody else gets it while the work goes on", seen, [False, True])
    expect("then its delay begins", (len(scene.model.delayed), scene.model.requests[-1]), (1, "lease_revoke"))

    async def hold(seconds: float) -> object:
        async with scene.client.session() as session:
            with contextlib.suppress(LockLost):
                async with scene.client.lock("job", session=session, lock_delay=5, max_hold=2):
                    await scene.sleep(seconds)
            return len(scene.model.delayed), scene.model.queue.copy()

    for seconds, delays in [(1, 0), (3, 1)]:
        scene = Scene()
        expect("in a session only a loss begins the delay", scene.play(hold(seconds)), (delays, {}))


def test_suspension(_: Lab) -> None:
    check_suspension()


def test_removed_request(_: Lab) -> None:
    async def wait() -> None:
        scene.occupy(20)
        describe = scene.model.locks_describe
        scene.model.locks_describe = lambda request: (scene.model.queue.clear(), describe(request))[1]
        async with scene.client.lock("job", wait=0.5):
            pass

    scene = Scene()
    expect("a lock that nobody holds is not called busy", scene.play(wait()), Unavailable)


def test_old_member(_: Lab) -> None:
    async def take() -> object:
        try:
            async with scene.client.lock("job"):
                return "held"
        except HoldfastError as error:
            return type(error), error.outcome, "upgrade the members" in error.message

    scene = Scene()
    scene.model.missing = {"locks_take"}
    expect("the error names the upgrade step", scene.play(take()), (InvalidRequest, Outcome.NOT_APPLIED, True))
    scene = Scene()
    scene.model.missing = {"migration_status", "kv_range"}
    scene.client._cluster.state.idle.close(lambda _: True)
    expect("a server that is no member is only unavailable", scene.play(scene.client.get("key")), Unavailable)


def check_warnings() -> None:
    async def wait(fences: list[str]) -> None:
        scene.client._cluster.configuration.fences = fences
        scene.occupy(20)
        scene.model.description = {"recovery_milliseconds": 9000}
        scene.world.after(8, lambda: scene.model.description.update(deadlock="a deadlock"))
        async with scene.client.leadership("job"):
            pass

    for has_tokens, warnings, requests in [(False, ["recovery"], 1), (True, ["recovery", "deadlock"], 4)]:
        scene = Scene()
        # The token of the client that `occupy` adds is valid.
        fences = [f"held/outer={scene.model.revision + 1}"] if has_tokens else []
        with mock.patch.object(_entries.log, "warning") as warning:
            scene.play(wait(fences))
        found = [(call.args[0] % call.args[1:]).split()[-1] for call in warning.call_args_list]
        expect("a waiter warns once", (found, scene.model.requests.count("locks_describe")), (warnings, requests))


def test_warnings(_: Lab) -> None:
    check_warnings()


def test_mutations_of_scenes(_: Lab) -> None:
    def release_with(**fields: object) -> object:
        request = _entries.Entry._release_request
        return mock.patch.object(
            _entries.Entry,
            "_release_request",
            lambda entry, is_lost: (request(entry, is_lost)[0], {**request(entry, is_lost)[1], **fields}),
        )

    def stop_in_doubt(lease: _holds.Lease) -> None:
        if lease._runtime.now() >= lease._deadline:
            lease.stop("it is in doubt")

    def stop_with_session(lease: _holds.Lease) -> None:
        if lease.session:
            stop_in_doubt(lease)

    for finding, check, mutation in [
        ("a lock with 0", check_budgets, release_with(revoke_lease=False)),
        ("a lock with 0", check_budgets, mock.patch.object(_locks, "_WATCH_DELAY", 0)),
        ("a short wait", check_budgets, mock.patch.object(_entries, "_WAITING_TAKES_MAX", 0)),
        ("keeps its place", check_suspension, mock.patch.object(_holds.Lease, "_report_loss", stop_in_doubt)),
        ("nobody else", check_suspension, mock.patch.object(_holds.Lease, "_report_loss", stop_with_session)),
        ("only a loss", check_suspension, release_with(begin_delay=False)),
        ("only a loss", check_suspension, release_with(begin_delay=True)),
        ("warns once", check_warnings, mock.patch.object(_entries.Entry, "_report", mock.AsyncMock())),
    ]:
        found = "nothing"
        with mutation, contextlib.redirect_stdout(None):
            try:
                check()
            except Failure as failure:
                found = str(failure)
        expect(f"a mutation is detected: {found}", finding in found)


def without_header(name: str, path: str = "") -> contextlib.AbstractContextManager[object]:
    """A mutation: the requests whose paths end like this lack a header."""
    request = _wire.request

    def mutated(host: str, own_path: str, headers: list[str], message: _wire.JSON) -> bytes:
        kept = [header for header in headers if not (header.startswith(name) and own_path.endswith(path))]
        return request(host, own_path, kept, message)

    return mock.patch.object(_wire, "request", mutated)


def test_mutations(_: Lab) -> None:
    request, remove = _keys._Watch._request, _entries.Entry._remove

    async def keeps_entry(entry: _entries.Entry, *_: object) -> None:
        if not entry.terms.session:
            return await remove(entry, *_)
        entry.lease.entries.clear()

    mutations = {
        "is valid": mock.patch.object(_holds, "_SAFE_PART", 1.05),
        "was applied": without_header("Holdfast-Request-Id"),
        "NOT_APPLIED": mock.patch.object(
            _cluster, "Outcome", mock.Mock(UNKNOWN=Outcome.NOT_APPLIED, NOT_APPLIED=Outcome.NOT_APPLIED)
        ),
        "a watch differs": mock.patch.object(
            _keys._Watch,
            "_request",
            lambda watch: {"create_request": {**request(watch)["create_request"], "start_revision": 2}},
        ),
        "keeps an entry": mock.patch.object(_entries.Entry, "_remove", keeps_entry),
        "another cluster": mock.patch.object(_majority.Majority, "admit", mock.AsyncMock()),
        "went to another cluster": without_header("History-Follow"),
    }
    for finding, mutation in mutations.items():
        found = "nothing"
        with mutation:
            try:
                play(is_minority="another cluster" in finding)
            except Failure as failure:
                found = str(failure)
        expect(f"a mutation is detected: {found}", finding in found)
