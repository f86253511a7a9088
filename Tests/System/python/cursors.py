"""The readers of the Python client while their cluster is moved, restored, set back and rebuilt, with a test clock.

PYTHON_SEEDS  the number of seeds for each event, and for sequences of events (15)
"""

import base64
import collections
import contextlib
import functools
import itertools
from collections.abc import Awaitable, Callable, Iterable
from unittest import mock

from histories import TOPIC, Histories
from holdfast_client import (
    Condition,
    HistoryGone,
    HoldfastError,
    LockLost,
    Settings,
    Unavailable,
    WrongCluster,
    _cluster,
    _cursors,
    _keys,
    _majority,
)
from holdfast_client._settings import Configuration
from holdfast_client.aio import Core
from simulated import SEEDS, without_header
from world import JSON, Runtime, World

from harness import Failure, Lab, encode, expect

KEYS = ["key/a", "key/b", "key/c"]
READERS = ["watch", "cache", "listing", "subscription", "consumer", "transaction"]
EVENT_SECONDS, CALM_SECONDS = 8, 40
# The errors that each event may cause. A restore ends the consumer's lock, and so may each event that loses data.
ERRORS = {
    "move": set[type](),
    "stale move": {HistoryGone, LockLost},
    "restore": {HistoryGone, LockLost},
    "set-back": {HistoryGone, LockLost},
    "rebuild": {WrongCluster, LockLost},
}


def text(stored: str) -> str:
    return base64.b64decode(stored).decode()


def new_client(runtime: Runtime, endpoints: str = "m:1,m:2,m:3") -> Core:
    return Core(_cluster.Cluster(Configuration(Settings(endpoints), {}), runtime))


class Run:
    """Each reader has a client of its own, and starts again after an error. Each value is written once."""

    def __init__(self, seed: int, events: list[str], readers: Iterable[str], begins_as_etcd: bool) -> None:
        self.world, self.events, self.happened = World(seed), events, list[str]()
        self.chance, self.model = self.world.chance, Histories(self.world, has_cursors=not begins_as_etcd)
        self.runtime, self.values = Runtime(self.world, self.model), itertools.count()
        self.end = (len(events) + 1) * EVENT_SECONDS
        self.errors = collections.defaultdict[str, set[type]](set)
        #: What each reader has got last, and all that the consumer has got.
        self.last, self.consumed = dict[str, str](), set[str]()
        self.running = set[str]()
        for key in KEYS:
            self.model.change(encode(key), encode(f"first {key}"))
        self.model.save()
        self.write()
        for number, event in enumerate(events, 1):
            self.world.after(number * EVENT_SECONDS - self.chance.uniform(0, 2), self.model.save)
            self.world.after(number * EVENT_SECONDS, functools.partial(self.replace, event))
        self.model.on_commit = self.check_commit
        for reader in readers:
            self.runtime.start(self.repeat(getattr(self, reader)))

    def write(self) -> None:
        self.put(self.chance.choice([*KEYS, "topic"]))
        if self.chance.random() < 0.05:
            self.model.elect()
        if self.world.time < self.end:
            self.world.after(self.chance.expovariate(6), self.write)

    def put(self, key: str) -> None:
        self.model.change(encode(key), encode(str(next(self.values))))
        self.model.notify()

    def replace(self, event: str) -> None:
        """The new cluster may use the lost revisions again before the first client reaches it."""
        self.model.replace(event)
        self.model.has_cursors = True
        self.happened.append(event)
        for _ in range(self.chance.choice([0, 5, 30, 30])):
            self.put(self.chance.choice([*KEYS, "topic"]))

    async def sleep(self, at_most: float) -> None:
        await self.runtime.signal().wait(self.chance.uniform(0, at_most))

    async def repeat(self, reader: Callable[[Core], Awaitable[None]]) -> None:
        name, client = reader.__name__, new_client(self.runtime)
        self.running.add(name)
        while True:
            try:
                await reader(client)
            except HoldfastError as error:
                self.errors[name].add(type(error))
                if not any(type(error) in ERRORS[event] for event in self.happened):
                    raise Failure(f"the {name} has failed without a reason: {error!r}") from None
                if isinstance(error, WrongCluster):
                    return self.running.remove(name)

    def check_state(self, name: str, keys: dict[bytes, bytes | None], revision: int) -> None:
        for timeline in self.model.timelines:
            state = timeline.state(revision)
            if all(value == text(state.get(encode(key), {}).get("value", "")).encode() for key, value in keys.items()):
                return
        raise Failure(f"the {name} has keys that the cluster has never had together")

    def check_order(self, name: str, key: str, got: list[str]) -> None:
        """Only a restore may lack values that the reader has got, and the reader then gets all that it has."""
        self.last[name] = got[-1]
        for timeline in self.model.timelines:
            values = [text(event["kv"]["value"]) for event in timeline.log if event["kv"]["key"] == key]
            kept = [value for value in got if value in values or key != TOPIC or timeline.oldest == 1]
            if got[-1] in values and values[: values.index(got[-1]) + 1][-len(kept) :] == kept:
                return
        raise Failure(f"the {name} has skipped or mixed changes: {got}")

    async def watch(self, client: Core) -> None:
        got, after = list[str](), self.chance.choice([None, self.model.revision])
        self.last.pop("watch", None)
        async with client.watch(KEYS[0], after=after) as events:
            async for event in events:
                got.append((event.value or b"").decode())
                self.check_order("watch", encode(KEYS[0]), got)
                await self.sleep(0.5)

    async def cache(self, client: Core) -> None:
        listing = await client.get_prefix("key/")
        keys: dict[bytes, bytes | None] = {found.key: found.value for found in listing}
        await self.sleep(EVENT_SECONDS)
        async with client.watch("key/", prefix=True, after=listing) as events:
            while self.chance.random() < 0.8 or self.world.time > self.end - 1:
                self.last["cache"] = (keys.get(KEYS[0].encode()) or b"").decode()
                event = await anext(events)
                keys[event.key] = event.value
                self.check_state("cache", keys, event.revision)

    async def listing(self, client: Core) -> None:
        """It is busy around each event, so that one falls between two pages."""
        if self.world.time > self.end or (self.world.time + 0.1) % EVENT_SECONDS > 0.15:
            await self.runtime.signal().wait(0.05)
        else:
            listing = await client.get_prefix("key/")
            self.check_state("listing", {found.key: found.value for found in listing}, listing.revision)

    async def subscription(self, client: Core) -> None:
        got = list[str]()
        async with client.subscribe("t", "oldest") as messages:
            async for message in messages:
                got.append(message.text)
                self.check_order("subscription", TOPIC, got)
                await self.sleep(0.5)

    async def consumer(self, client: Core) -> None:
        async with client.consume("t", "c") as messages:
            async for message in messages:
                self.consumed.add(message.text)
                await self.sleep(0.8)

    async def transaction(self, client: Core) -> None:
        reads = []
        for key in self.chance.sample(KEYS, 2):
            reads += filter(None, [await client.get(key)])
            await self.sleep(0.5)
        result = await client.transaction([Condition.unchanged(read) for read in reads], [])
        if result and [found.value for found in result.reads[0]] != [read.value for read in reads]:
            raise Failure("a transaction has taken a changed key for unchanged")

    def check_commit(self, offset: int) -> None:
        passed = self.model.timeline.through(offset - 1)
        if {text(event["kv"]["value"]) for event in passed if event["kv"]["key"] == TOPIC} - self.consumed:
            raise Failure("the consumer has committed a message that it has not got")

    def play(self) -> None:
        try:
            self.world.run(self.end + CALM_SECONDS, lambda: None)
            self.check_end()
        finally:
            for task in self.runtime.tasks:
                task.cancel()
            with contextlib.suppress(Failure):
                self.world.run(self.world.time + 100, lambda: None)

    def check_end(self) -> None:
        if "rebuild" in self.events:
            if self.running:
                raise Failure(f"these work with another cluster: {sorted(self.running)}")
            return
        for name, key in [("watch", encode(KEYS[0])), ("cache", encode(KEYS[0])), ("subscription", TOPIC)]:
            if name in self.last and self.last[name] != text(self.model.keys[key]["value"]):
                raise Failure(f"the {name} lacks the last change")
        if "consumer" in self.running and text(self.model.keys[TOPIC]["value"]) not in self.consumed:
            raise Failure("the consumer lacks the last message")


def play(
    events: Callable[[int], list[str]], seeds: range = SEEDS, readers: Iterable[str] = READERS, from_etcd: bool = False
) -> dict[str, set[type]]:
    """Returns the errors that each reader has had."""
    errors = collections.defaultdict[str, set[type]](set)
    for seed in seeds:
        run = Run(seed, events(seed), readers, from_etcd)
        try:
            with mock.patch.object(_keys, "_PAGE_KEYS", 1):
                run.play()
        except Failure as failure:
            raise Failure(f"seed {seed}, {' and '.join(run.events)}: {failure}") from None
        for name, kinds in run.errors.items():
            errors[name] |= kinds
    return errors


def sequence(seed: int) -> list[str]:
    return World(seed).chance.choices(list(ERRORS), weights=[3, 3, 3, 3, 1], k=4)


def test_each_event(_: Lab) -> None:
    """A run checks that each error has a reason, and that a reader without one has missed nothing."""
    for event in ERRORS:
        errors = play(lambda _, event=event: [event])
        expect(f"whether a {event} ends readers", bool(errors), event != "move")
        if event == "restore":
            expect("these follow a restore", {"listing", "subscription"} & errors.keys(), set())


def test_sequences(_: Lab) -> None:
    expect("no reader mixes two histories", len(play(sequence)) > 0)


def test_move_from_etcd(_: Lab) -> None:
    expect("all readers continue", play(lambda _: ["move", "move"], from_etcd=True), {})


class Scene:
    """One client, and a script that plays the operator too."""

    def __init__(self, has_cursors: bool = True, endpoints: str = "m:1,m:2,m:3") -> None:
        self.world = World(0)
        self.model = Histories(self.world, has_cursors)
        self.runtime = Runtime(self.world, self.model)
        self.client = new_client(self.runtime, endpoints)

    def play(self, work: Awaitable[object]) -> object:
        results = list[object]()

        async def run() -> None:
            try:
                results.append(await work)
            except HoldfastError as error:
                results.append(type(error))

        task = self.runtime.start(run())
        self.world.run(self.world.time + 300, lambda: None)
        result = results[0] if results else "no end"
        task.cancel()
        self.world.run(self.world.time + 100, lambda: None)
        return result

    def put(self, *values: str) -> None:
        for value in values:
            self.model.change(encode("key"), encode(value))
        self.model.notify()


def check_servers_without_cursors() -> None:
    async def watch(event: str, writes: int, lag: int) -> object:
        async with scene.client.watch("key") as events:
            scene.put("lost", "lost")
            await anext(events), await anext(events)
            scene.model.replace(event) if event else [one.close() for one in scene.model.connections]
            scene.put(*["new"] * writes)
            header = scene.model.header
            scene.model.header = lambda response, headers: header(
                {"header": {"revision": scene.model.revision - lag}} if "created" in response else response, headers
            )
            return (await anext(events)).value

    for name, *arguments, expected in [
        ("another cluster ID ends a watch", "rebuild", 5, 0, HistoryGone),
        ("a lower revision ends a watch", "set-back", 1, 0, HistoryGone),
        ("a member that lags does not", "", 1, 2, b"new"),
    ]:
        scene = Scene(has_cursors=False)
        expect(name, scene.play(watch(*arguments)), expected)


def test_servers_without_cursors(_: Lab) -> None:
    check_servers_without_cursors()


def check_transactions() -> None:
    async def compare(event: str, is_other_read_later: bool) -> bool:
        scene.model.change(encode("other"), "")
        scene.model.save()
        scene.put("read")
        reads = [await scene.client.get("other"), await scene.client.get("key")]
        scene.model.replace(event)
        if event != "move":
            scene.put("written at the same revision")
        scene.model.change(encode("third"), "")
        if is_other_read_later:
            reads[0] = await scene.client.get("other")
        return bool(await scene.client.transaction((Condition.unchanged(read) for read in reads), []))

    for (event, expected), is_later in itertools.product(
        [("move", True), ("restore", False), ("set-back", HistoryGone)], [False, True]
    ):
        scene, when = Scene(), "around" if is_later else "before"
        expect(f"a transaction with reads {when} a {event}", scene.play(compare(event, is_later)), expected)


def test_transactions(_: Lab) -> None:
    check_transactions()


def check_waits() -> None:
    async def wait(event: str, faults: dict[int, str]) -> str:
        scene.model.locks_acquire({"lease": scene.model.lease_grant({"TTL": 30})["ID"], "try_only": False})
        scene.model.save()
        scene.world.after(5, lambda: [scene.model.replace(event), *map(scene.model.set_fault, faults, faults.values())])
        scene.world.after(60, lambda: [scene.model.set_fault(member, "") for member in faults])
        async with scene.client.lock("job"):
            return "held"

    for name, event, faults, expected in [
        ("a waiter follows a restore", "restore", {}, "held"),
        ("a rebuild ends its wait", "rebuild", {}, WrongCluster),
        ("it waits while its cluster may only be down", "move", {1: "other cluster", 2: "dead", 3: "dead"}, "held"),
    ]:
        scene = Scene()
        expect(name, scene.play(wait(event, faults)), expected)

    async def hold() -> None:
        scene.world.after(5, lambda: scene.model.replace("rebuild"))
        async with scene.client.session(ttl=100):
            await scene.runtime.signal().wait(60)

    scene = Scene()
    expect("a rebuild ends a session at its next renewal", scene.play(hold()), LockLost)

    async def go_back() -> None:
        await scene.client.get("key")
        first = scene.model.backups[-1]
        scene.model.replace("restore")
        await scene.client.put("key", "")
        scene.model.backups.append(first)
        scene.model.replace("set-back")
        await scene.client.put("key", "")

    scene = Scene()
    expect("a client never returns to the cluster before a restore", scene.play(go_back()), WrongCluster)


def test_waits(_: Lab) -> None:
    check_waits()


def check_votes() -> None:
    """For each endpoint a letter is its origin and a digit its cluster. `-` is down, and `m` a mirror."""

    async def used(words: list[str], first: int, has_cluster: bool = False) -> str:
        async def ask(member: int, _: float = 0) -> _majority.Vote:
            word = words[member]
            status: JSON = {"header": {"cluster_id": word}, "origin": "?abcm".find(word[0])}
            return _majority.Vote.of({} if word == "-" else {**status, "state": "COPYING" * (word == "m")})

        await _majority.Majority(lambda: 0).admit(words, first, await ask(first), ask, has_cluster)
        return words[first]

    for endpoints, expected in {
        "a1 a1 b1": {"a1"},
        "a1 b1": {WrongCluster},
        "a1 b1 c1": {WrongCluster},
        "a1 b1 -": {WrongCluster},
        "a1 a1 b1 b1": {WrongCluster},
        "a1 - -": {"a1"},
        "a1 a2": {WrongCluster},
        "a1 m": {"a1"},
        "?1 ?2": {WrongCluster},
    }.items():
        words = endpoints.split()
        results = {Scene().play(used(words, first)) for first, word in enumerate(words) if word not in "-m"}
        expect(f"the endpoints {endpoints}", results - {Unavailable}, expected)
    for endpoints, result in {"a1 b1 b1": "a1", "a1 a2 a2": Unavailable, "a1 b1 -": "a1"}.items():
        expect(f"a client with a cluster at {endpoints}", Scene().play(used(endpoints.split(), 0, True)), result)
    scene = Scene()
    for member, fault in [(1, "other cluster"), (2, "dead")]:
        scene.model.set_fault(member, fault)
    expect("the error ends a wait for a lock", scene.play(scene.client.lock("job").__aenter__()), WrongCluster)


def test_votes(_: Lab) -> None:
    check_votes()


def test_mutations(_: Lab) -> None:
    cursor, history, after = _cursors.Cursor, _cursors.OwnHistory, _cursors.Cursor.after

    def each(reader: str, event: str, from_etcd: bool = False) -> Callable[[], object]:
        return lambda: play(lambda _: [event] * 4, range(50), [reader], from_etcd)

    def keeps_first(own: _cursors.Cursor, *arguments: object, **keywords: object) -> _cursors.Cursor:
        return own if own.text else after(own, *arguments, **keywords)

    def takes_once(own: _cursors.OwnHistory, response: JSON, sent: str, take: object = history.take) -> None:
        if sent == "none":
            take(own, response, sent)

    def without_cursor(path: str) -> contextlib.AbstractContextManager[object]:
        return without_header("History-Cursor", path)

    def by_revision(client: Core, key: str, after: _keys.Listing, watch: object = Core.watch, **rest: bool) -> object:
        return watch(client, key, after=after.revision, **rest)

    def unknown(_: JSON) -> str:
        return "0-63-1"

    for finding, check, mutation in [
        ("the watch", each("watch", "set-back"), mock.patch.object(cursor, "after", keeps_first)),
        ("the watch", each("watch", "set-back"), without_cursor("/watch")),
        ("the cache", each("cache", "set-back"), mock.patch.object(Core, "watch", by_revision)),
        ("the listing", each("listing", "set-back"), without_cursor("/range")),
        ("the subscription", each("subscription", "stale move"), without_cursor("/subscribe")),
        ("has committed", each("consumer", "set-back"), without_cursor("/commit")),
        ("another cluster", each("listing", "rebuild"), without_header("History-Follow")),
        ("without a reason", each("watch", "move", from_etcd=True), mock.patch.object(_cursors, "_made_from", unknown)),
        ("before a set-back", check_transactions, without_cursor("/txn")),
        ("around a set-back", check_transactions, mock.patch.object(cursor, "covers", lambda *_: True)),
        ("a lower revision", check_servers_without_cursors, mock.patch.object(cursor, "is_ahead_of", lambda *_: False)),
        ("ends its wait", check_waits, without_header("History-Follow")),
        ("never returns", check_waits, mock.patch.object(history, "take", takes_once)),
        ("a1 b1", check_votes, mock.patch.object(_majority.Majority, "_require_one_cluster", lambda *_: None)),
    ]:
        found = "nothing"
        with mutation, contextlib.redirect_stdout(None):
            try:
                check()
            except Failure as failure:
                found = str(failure).splitlines()[0][:200]
        expect(f"a mutation is detected: {found}", finding in found)
