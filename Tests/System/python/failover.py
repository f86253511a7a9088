"""How the Python client finds members and leaves sick ones, with a test clock. simulated.py runs these tests."""

import contextlib
import itertools
import logging
import math
import statistics
from collections.abc import Awaitable, Callable
from unittest import mock

from holdfast_client import HoldfastError, Settings, WrongCluster, _cluster, _connections, _directory, _health
from holdfast_client._calls import Call
from holdfast_client._settings import Configuration
from holdfast_client.aio import Core
from world import BALANCER, JSON, LIST, NAME, Connection, Model, Runtime, World

from harness import Failure, Lab, expect

ELECTION_SECONDS = 0.3
ONE_MEMBER = "10.0.0.1"
logging.getLogger("holdfast_client").setLevel(logging.ERROR)


class Elections(Model):
    """Until the next term, the followers forward requests to a leader that is gone. They may then report that."""

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.has_leader, self.lost = True, list[Connection]()

    def lose_leader(self, member: int, fault: str, is_reported: bool = False) -> None:
        def elect() -> None:
            self.has_leader, self.term = True, self.term + 1
            for connection in self.lost if is_reported else []:
                connection.write(b'HTTP/1.1 503 -\r\nContent-Length: 11\r\n\r\n{"code":14}')

        self.faults[member], self.has_leader = fault, False
        self.world.after(ELECTION_SECONDS, elect)

    def serve(self, connection: Connection, path: str, headers: dict[str, str], request: JSON) -> None:
        if self.faults[connection.member] == "unreachable":
            return
        if self.has_leader or path.endswith("/status"):
            super().serve(connection, path, headers, request)
        else:
            self.lost.append(connection)


class Scene:
    def __init__(self, endpoints: str, seed: int = 0) -> None:
        self.world, self.endpoints = World(seed), endpoints
        self.model = Elections(self.world)
        self.runtime = Runtime(self.world, self.model)
        self.runtime.speed = 1
        self.client = self.new_client()

    def new_client(self) -> Core:
        return Core(_cluster.Cluster(Configuration(Settings(self.endpoints), {}), self.runtime))

    def play(self, *works: Awaitable[object]) -> float:
        """Returns the seconds until all have ended. An error of the client is a failure."""
        began, ends = self.world.time, list[float]()

        async def run(work: Awaitable[object]) -> None:
            try:
                await work
            except HoldfastError as error:
                raise Failure(f"a call at {self.endpoints} fails: {error!r}") from None
            ends.append(self.world.time)

        for work in works:
            self.runtime.start(run(work))
        while len(ends) < len(works) and self.world.time < began + 300:
            self.world.run(self.world.time + 0.01, lambda: None)
        return max(ends) - began if len(ends) == len(works) else math.inf

    def sleep(self, seconds: float) -> Awaitable[object]:
        return self.runtime.signal().wait(seconds)

    def puts(self, count: int) -> list[Awaitable[object]]:
        return [self.client.put("key", "") for _ in range(count)]

    def count(self, method: str) -> int:
        return self.model.requests.count(method)


def check_elections() -> None:
    async def lock(client: Core) -> None:
        async with client.lock("job"):
            pass

    works: dict[str, Callable[[Scene], Awaitable[object]]] = {
        "a write": lambda scene: scene.client.put("key", ""),
        "a read": lambda scene: scene.client.get("key"),
        "a lock": lambda scene: lock(scene.client),
        "a new client": lambda scene: scene.new_client().put("key", ""),
    }
    for endpoints, (name, work) in itertools.product([LIST, NAME, BALANCER], works.items()):
        delays = []
        for seed, leader, fault in itertools.product(range(4), [1, 2, 3], ["frozen", "unreachable"]):
            scene = Scene(endpoints, seed)
            scene.play(*scene.puts(1 + seed))
            scene.model.lose_leader(leader, fault, is_reported=seed % 2 == 1)
            delays.append(scene.play(work(scene)) - ELECTION_SECONDS)
        # Behind a load balancer chance decides how many new connections reach the old leader.
        found = statistics.median(delays) if endpoints == BALANCER else max(delays)
        is_soon = found < (0.1 if name in ("a write", "a read") else 0.25) and max(delays) < 0.6
        expect(f"{name} at {endpoints} ends soon after the election: {found:.2f} s", is_soon)


def check_write_without_id() -> None:
    scene = Scene(LIST)
    scene.play(*scene.puts(1))
    scene.model.lose_leader(0, "mute")
    call = Call("/v3/kv/put", {"key": "", "value": ""}, is_write=True, takes_id=False, deadline=scene.world.time + 0.9)

    async def write() -> None:
        with contextlib.suppress(HoldfastError):
            await scene.client._cluster.call(call)

    scene.play(write())
    expect("a new term does not repeat a write without an ID", (len(scene.model.lost), scene.count("kv_put")), (1, 1))


def check_slow_members() -> None:
    def slow(endpoints: str, seconds: float, path: str = "") -> Scene:
        scene = Scene(endpoints)
        scene.play(*scene.puts(30))
        scene.model.delay = lambda own: seconds * own.endswith(path)
        scene.model.requests, scene.model.dials = [], 0
        return scene

    for endpoints, path in itertools.product([LIST, BALANCER, ONE_MEMBER], ["/put", ""]):
        scene = slow(endpoints, 0.7, path)
        scene.play(*scene.puts(30))
        expect(f"slow writes at {endpoints} are sent once", scene.count("kv_put"), 30)
        scene.play(scene.sleep(3))
        expect("they share their probes", scene.count("migration_status") <= 30 and scene.model.dials <= 15)
        scene = slow(endpoints, 0.2, path)
        for _ in range(2):
            scene.model.requests = []
            for _ in range(10):
                scene.play(*scene.puts(1))
        expect("a response time that is usual causes no probe", scene.model.requests, ["kv_put"] * 10)
    scene = slow(ONE_MEMBER, 8, "/put")
    scene.play(*scene.puts(1), scene.sleep(20))
    expect("a call stays at the only member", scene.count("kv_put"), 1)
    scene = slow(ONE_MEMBER, 0)
    scene.model.faults[1] = "slow"
    seconds = sum(scene.play(*scene.puts(1)) for _ in range(100))
    expect("the only member serves although it declines", seconds < 2 and scene.model.dials < 10)


def check_balancer() -> None:
    async def use(scene: Scene, sick: int, fault: str) -> None:
        async with scene.client.lock("job") as lock, scene.client.watch("key") as events:
            await events.next(10)
            dials, watches = scene.model.dials, scene.count("watch")
            await events.next(10)
            if (scene.model.dials, scene.count("watch")) != (dials, watches):
                raise Failure("the client does not come to rest at healthy members")
            scene.model.faults[sick] = fault
            for _ in range(8):
                began = scene.world.time
                await scene.client.put("key", "")
                if not await events.next(4):
                    raise Failure(f"a watch stays at a member that is {fault}")
                seconds = scene.world.time - began
                await events.next(1)
            lock.check()
            if seconds > 0.1:
                raise Failure(f"calls stay at a member that is {fault}")

    for seed, sick, fault in itertools.product(range(3), [1, 2, 3], ["frozen", "unreachable", "no leader", "behind"]):
        scene = Scene(BALANCER, seed)
        scene.play(*scene.puts(8))
        if scene.play(use(scene, sick, fault)) == math.inf:
            raise Failure("it does not end")
    for seed, sick in itertools.product(range(3), [1, 2, 3]):
        scene = Scene(BALANCER, seed)
        scene.play(*scene.puts(8))
        scene.model.faults[sick] = "behind"
        if scene.play(*scene.puts(1)) > 0.5:
            raise Failure("a call waits at a member that would decline it")
    expect("calls, renewals and watches leave a sick member behind a load balancer", True)


def check_names() -> None:
    async def hold(scene: Scene, change: Callable[[], None]) -> None:
        async with scene.client.lock("job") as lock, scene.client.watch("key") as events:
            change()
            await events.next(25)
            await scene.client.put("key", "")
            lock.check()
            if not await events.next(1):
                raise Failure("the watch has not moved")

    def replace(fault: str) -> None:
        scene.model.names[NAME], scene.model.lookup_seconds = ["10.0.0.3"], 0.2
        for member in [1, 2]:
            scene.model.set_fault(member, fault)

    def break_dns(seconds: float) -> None:
        scene.model.names[NAME], scene.model.lookup_seconds = [], seconds
        scene.model.set_fault(int(scene.client._cluster.state.address.ip[-1]), "frozen")

    for fault, before in itertools.product(["dead", "unreachable", "other cluster"], [1, 2]):
        scene = Scene(NAME)
        del scene.model.names[NAME][before:]
        scene.play(*scene.puts(1), scene.sleep(2))
        seconds = scene.play(hold(scene, lambda fault=fault: replace(fault)))
        expect(f"a client follows its name from {before} members, which are {fault}", seconds < 30)
    for seconds, lookups in [(0.001, 26), (100, 2)]:
        scene = Scene(NAME)
        scene.play(hold(scene, lambda seconds=seconds: break_dns(seconds)))
        expect(f"a lookup that fails after {seconds} s stops nothing", 1 < scene.model.lookups <= lookups)
    for seed in range(6):
        scene = Scene(NAME, seed)
        scene.model.names[NAME] += ["::1", "::2", "::3"]
        scene.model.faults[1] = "other cluster"
        scene.play(*scene.puts(1))
        expect("a member with IPv4 and IPv6 has one vote", scene.model.calls_of_stranger, 0)

    twice = Scene("m:1,http://m:1/,m:2")
    twice.model.faults[1] = "dead"
    twice.play(*(twice.new_client().get("key") for _ in range(6)))

    async def rejected() -> None:
        with contextlib.suppress(WrongCluster):
            await scene.client.get("key")

    for member in [2, 3]:
        scene.model.set_fault(member, "other cluster")
    expect("and a client notices that all belong to another cluster", scene.play(rejected()) < 1)


def test_elections(_: Lab) -> None:
    check_elections()
    check_write_without_id()


def test_slow_members(_: Lab) -> None:
    check_slow_members()


def test_balancer(_: Lab) -> None:
    check_balancer()


def test_names(_: Lab) -> None:
    check_names()


def test_mutations_of_failover(_: Lab) -> None:
    directory, health, patch = _directory.Directory, _health.Health, mock.patch.object
    refresh, take, silence_of, member = directory.refresh, directory._take, _cluster.Cluster._silence_of, health.member

    def with_term(term: float) -> object:
        def mutated(*arguments: object) -> _health.Silence:
            silence = silence_of(*arguments)
            silence.term = term
            return silence

        return patch(_cluster.Cluster, "_silence_of", mutated)

    def probes_for_each_call(own: _health.Health, *arguments: object, probe: object = health._probe_other) -> object:
        own._probed_at = -math.inf
        return probe(own, *arguments)

    def looks_up_once(own: _directory.Directory) -> None:
        if not own.addresses[0].ip:
            refresh(own)

    def forgets(own: _directory.Directory, name: object, result: object) -> None:
        take(own, name, [""] if isinstance(result, OSError) else result)

    for finding, check, mutation in [
        ("a write at m:1", check_elections, with_term(math.inf)),
        ("ends soon", check_elections, patch(_health, "_CONNECT_SILENCES", 100)),
        ("ends soon", check_elections, patch(health, "unanswered", lambda *_: 0)),
        ("without an ID", check_write_without_id, with_term(1)),
        ("fails", check_slow_members, with_term(0)),
        ("share their probes", check_slow_members, patch(health, "_probe_other", probes_for_each_call)),
        ("is usual", check_slow_members, patch(health, "measure", lambda *_: None)),
        ("although it declines", check_slow_members, patch(_cluster, "_TOLERANCE_SECONDS", 0)),
        ("a watch stays", check_balancer, patch(health, "member", lambda own, address, *_: member(own, address))),
        ("come to rest", check_balancer, patch(health, "_probe_own", lambda *_: [])),
        ("that is", check_balancer, patch(_connections, "_FAILOVER", "Other: 1")),
        ("fails", check_names, patch(directory, "refresh", looks_up_once)),
        ("WrongCluster", check_names, patch(directory, "confirm", mock.AsyncMock())),
        ("fails", check_names, patch(directory, "_take", forgets)),
        ("WrongCluster", check_names, patch(directory, "alongside", lambda own, _: own.addresses)),
    ]:
        found = "nothing"
        with mutation, contextlib.redirect_stdout(None):
            try:
                check()
            except Failure as failure:
                found = str(failure).splitlines()[0]
        expect(f"a mutation is detected: {found}", finding in found)
