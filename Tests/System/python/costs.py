"""What the Python client saves, and that it loses nothing by that: commits, connections, waits and copies.

PYTHON_SEEDS  the number of seeds for each kind of run (15)
"""

import asyncio
import base64
import contextlib
import copy
import dataclasses
import json
import pickle
import random
import sys
import threading
from unittest import mock

from cursors import new_client
from histories import POSITION, TOPIC, Histories
from holdfast_client import (
    Event,
    HoldfastError,
    KeyValue,
    LockLost,
    Message,
    _json,
    _keys,
    _partitions,
    _pool,
    _progress,
    _threads,
    _topics,
    _wire,
    aio,
)
from simulated import SEEDS, Scene
from store import Store
from world import Runtime, World, failure

from harness import ROOT, Failure, attempt, encode, expect
from harness.checks import DEADLINE_SECONDS


class Topic(Histories):
    """Its consumer can be reset. A response has all messages that are new."""

    def __init__(self, world):
        super().__init__(world)
        self.token, self.offsets = 1, []

    @property
    def position(self):
        return int(self.keys.get(POSITION, {"value": 0})["value"])

    def publish(self, count):
        self.offsets += [self.change(TOPIC, "") for _ in range(count)]
        self.notify()

    def reset(self):
        self.token = self.change(POSITION, "1")

    def topics_subscribe(self, request, connection, headers):
        def listener():
            if new := [offset for offset in self.offsets if offset >= wanted["offset"]]:
                send({"messages": [{"offset": offset} for offset in new]})
                wanted["offset"] = new[-1] + 1
            return connection.is_open

        wanted, send = request["topics"][0], self.open_stream(connection, headers)
        send({})
        self.listeners.append(listener)

    def topics_describe(self, request):
        status = super().topics_describe(request)
        for consumer in status["topics"][0]["consumers"]:
            consumer["token"] = self.token
        return status

    def topics_commit(self, request):
        if request["token"] < self.token:
            return failure(9, "holdfast: STALE_TOKEN: -")
        self.token = request["token"]
        return super().topics_commit(request)


class Consumption:
    def __init__(self, seed, messages):
        self.world = World(seed)
        self.chance, self.model = self.world.chance, Topic(self.world)
        self.runtime = Runtime(self.world, self.model)
        self.client = new_client(self.runtime)
        #: The offsets that were delivered since the last reset, and that the program has finished.
        self.processed, self.resets = set(), 0
        self.model.on_commit = self.check_commit
        self.model.publish(messages)

    def check_commit(self, offset):
        if any(one < offset and one not in self.processed for one in self.model.offsets):
            raise Failure("a commit has passed a message that was not processed")

    def reset(self):
        if POSITION in self.model.keys:
            self.model.reset()
            self.processed, self.resets = set(), self.resets + 1

    @property
    def behind(self):
        return sum(offset >= self.model.position for offset in self.model.offsets)

    async def process(self, message, seconds):
        resets = self.resets
        if seconds:
            await self.runtime.signal().wait(seconds)
        if resets == self.resets:
            self.processed.add(message.offset)

    def play(self, work, seconds):
        self.runtime.start(work)
        try:
            self.world.run(seconds, lambda: None)
            return self.behind
        finally:
            self.model.on_commit = lambda _: None
            for task in self.runtime.tasks:
                task.cancel()
            self.world.run(seconds + 100, lambda: None)


def check_commits():
    async def consume(run, seconds=0, end=None, at=300):
        stop = threading.Event()
        with contextlib.suppress(KeyError):
            async with run.client.consume("t", "c", stop=stop) as messages:
                async for message in messages:
                    if message.offset == run.model.offsets[at] and end:
                        if end == "a break":
                            break
                        if end == "an error":
                            raise KeyError
                        stop.set() if end == "a stop" else await run.runtime.signal().wait(1000)
                    await run.process(message, seconds)

    for seed in SEEDS[:3]:
        run = Consumption(seed, 500)
        behind = run.play(consume(run), 1.5)
        expect("fast messages share their commits", run.model.requests.count("topics_commit") < 10)
        expect("an idle consumer has committed all", behind, 0)
        for end, behind in {"a break": 200, "an error": 200, "a stop": 199, "a message that hangs": 200}.items():
            run = Consumption(seed, 500)
            expect(f"after {end} all that was processed is committed", run.play(consume(run, end=end), 1.5), behind)

    async def slowly(run):
        async with run.client.consume("t", "c") as messages:
            async for message in messages:
                behind.append(run.behind)
                await run.process(message, 0.006)

    run, behind = Consumption(0, 20), []
    run.play(slowly(run), 5)
    expect("a slow message is committed before the next one", behind, list(range(20, 0, -1)))


def test_commits(_):
    check_commits()


def check_resets_and_faults():
    async def consume(run):
        while True:
            with contextlib.suppress(HoldfastError, KeyError):
                async with run.client.consume("t", "c") as messages:
                    async for message in messages:
                        if run.world.time < 20 and run.chance.random() < 0.005:
                            raise KeyError
                        await run.process(message, run.chance.choices([0, 0.002, 0.3], [90, 8, 2])[0])

    def set_faults(run, fault):
        for member in [1, 2, 3]:
            run.model.set_fault(member, fault if run.chance.random() < 0.7 else "")

    for seed in SEEDS:
        run = Consumption(seed, 50)
        for _ in range(6):
            run.world.after(run.chance.uniform(0, 20), lambda run=run: run.model.publish(20))
            run.world.after(run.chance.uniform(0, 20), run.reset)
        for fault in ["late", "dead", "unsure"]:
            run.world.after(at := run.chance.uniform(5, 20), lambda run=run, fault=fault: set_faults(run, fault))
            run.world.after(at + 1, lambda run=run: set_faults(run, ""))
        if run.play(consume(run), 60) or run.processed != set(run.model.offsets):
            raise Failure(f"seed {seed}: the consumer has not processed and committed all")


def test_resets_and_faults(_):
    check_resets_and_faults()
    expect("no commit passes a message, or undoes a reset", True)


def check_reset_of_a_fast_consumer():
    async def consume(run, seconds):
        async with run.client.consume("t", "c") as messages:
            for _ in range(10):
                await run.process(await anext(messages), 0)
            run.reset()
            await run.runtime.signal().wait(seconds)
            found.append((await anext(messages)).offset)

    for seconds in [0.006, 1]:
        run, found = Consumption(0, 50), []
        run.play(consume(run, seconds), 5)
        expect("a consumer follows a reset after 5 ms", found, run.model.offsets[:1])


def test_reset_of_a_fast_consumer(_):
    check_reset_of_a_fast_consumer()


def test_loss_ends_ready_messages(_):
    async def read(run, is_inner):
        enter, subscription = (blocks := contextlib.AsyncExitStack()).enter_async_context, run.client.subscribe("t", 1)
        with contextlib.suppress(LockLost):
            async with blocks:
                first, second = [subscription, run.client.session()][:: 1 if is_inner else -1]
                messages, session = [await enter(first), await enter(second)][:: 1 if is_inner else -1]
                await anext(messages)
                session._deadline = 0
                found.append(await anext(messages))
        found.append("lost")

    for is_inner in [False, True]:
        run, found = Consumption(0, 50), []
        run.play(read(run, is_inner), 5)
        expect(f"a reader {'around' if is_inner else 'inside'} a lost block delivers no more", found, ["lost"])


def check_release():
    async def hold():
        async with scene.client.leadership("job"):
            await scene.sleep(0.3)
            scene.model.requests, dials = [], scene.model.dials
        return scene.model.requests[:], scene.model.dials - dials

    scene = Scene()
    scene.model.entry = lambda token: encode(f"job/{next(iter(scene.model.leases), 0):x}")
    expect("a release after the watch has begun needs no new connection", scene.play(hold()), (["locks_release"], 0))


def test_release(_):
    check_release()


def check_looks_at_connections():
    async def read(pause):
        for _ in range(5):
            await scene.sleep(pause)
            await scene.client.get("key")

    for pause, looks in [(0.00001, 1), (0.001, 5)]:
        scene = Scene()
        with mock.patch.object(scene.model.connections[0], "is_quiet", return_value=True) as is_quiet:
            scene.play(read(pause))
        expect("only a connection that has been idle is checked", is_quiet.call_count, looks)


def test_looks_at_connections(_):
    check_looks_at_connections()


def test_pages(_):
    def decode(found, cursor, original=_keys._key_value):
        steps.append("decode")
        return original(found, cursor)

    def request(host, path, headers, message, original=_wire.request):
        steps.extend(["send"] * path.endswith("/range"))
        return original(host, path, headers, message)

    async def read(client):
        listings.append([found.key for found in await client.get_prefix("key/")])

    for seed in SEEDS:
        world, steps, listings, keys = World(seed), [], [], [f"key/{number}".encode() for number in range(6)]
        runtime = Runtime(world, model := Store(world))
        model.write(dict.fromkeys(keys, b""))
        if seed:
            world.after(world.chance.uniform(0, 0.06), lambda model=model: [one.close() for one in model.connections])
        with mock.patch.multiple(_keys, _PAGE_KEYS=2, _key_value=decode), mock.patch.object(_wire, "request", request):
            runtime.start(read(new_client(runtime)))
            world.run(30, lambda: None)
        if not seed:
            page = ["decode"] * 2
            expect("it decodes a page while it waits for the next", steps, ["send", *["send", *page] * 2, *page])
        if listings != [keys]:
            raise Failure(f"seed {seed}: after a retry a listing has {listings}")


def check_stop_of_a_member():
    async def join():
        await client.join("group", "a", lambda partition: partition.wait_stopped(), stop=stop)
        ends.append(world.time - stop_at)

    def set_stop():
        stop.set()
        for signal in signals:
            signal.set()

    def table(_):
        return {"prefix": encode("group/"), "settings": {"partitions": 1}, "numbers": [1], "members": [{"name": "a"}],
                "blocks": [{"count": 1, "owners": [1], "epochs": [1], "fences": ["partition/group/0=1"]}]}

    ends = []
    for seed in SEEDS:
        world, stop, signals = World(seed), threading.Event(), []
        client = new_client(runtime := Runtime(world, model := Store(world)))
        model.partitions_join, model.partitions_table = lambda _: {"member": 1}, table
        runtime.notify = lambda _, signal, signals=signals: signals.append(signal)
        runtime.start(join())
        world.after(stop_at := world.chance.uniform(1, 2), set_stop)
        with mock.patch.object(_partitions, "POLL_SECONDS", 1000):
            world.run(5, lambda: None)
        if len(ends) <= seed or not 0 < ends[-1] < 0.1:
            raise Failure(f"seed {seed}: a member leaves only at its next poll")


def test_stop_of_a_member(_):
    check_stop_of_a_member()

    async def is_notified(runtime, event):
        waiter = runtime.notify(event, signal := runtime.signal())
        early = await signal.wait(0.01)
        event.set()
        late = await signal.wait(DEADLINE_SECONDS)
        waiter.cancel()
        return early, late

    found = [_threads.run_blocking(is_notified(_threads.ThreadRuntime(), threading.Event()))]
    found += [asyncio.run(is_notified(aio._Runtime(), kind())) for kind in [threading.Event, asyncio.Event]]
    expect("each runtime waits for the events of the application", found, [(False, True)] * 3)


def test_long_values(_):
    def tree(depth):
        size = chance.choice([0, 3, 15, 16, 17, 31, 32, 33, 100])
        if depth and chance.random() < 0.5:
            parts = [tree(depth - 1) for _ in range(chance.randrange(4))]
            return parts if chance.random() < 0.3 else {tree(0) * chance.randrange(2) + "k": part for part in parts}
        if depth and chance.random() < 0.1:
            return [7] * size
        return "".join(chance.choices(["a", "NaN", '"', "\\", ":", '":"', "é"], [size * 20 + 1, *[1] * 6], k=size))

    with mock.patch.object(_json, "LONG_BYTES", 16):
        for seed in range(100 * len(SEEDS)):
            chance = random.Random(seed)
            message = {"all": tree(4)}
            values = [chance.randbytes(chance.randrange(40)) for _ in range(3)]
            request = {"values": list(map(_wire.payload, values)), **message}
            expected = {"values": [base64.b64encode(value).decode() for value in values], **message}
            if json.loads(b"".join(_json.written(request))) != expected:
                raise Failure(f"seed {seed}: the result differs from that of `json`")

    value, response = bytes(100_000), _wire.Response()
    with mock.patch.object(json.encoder, "encode_basestring_ascii", wraps=json.encoder.encode_basestring_ascii) as step:
        body = _wire.request("", "", [], _keys.Put("key", value)._message()).partition(b"\r\n\r\n")[2]
    expect("`json` does not write a long value", max(len(call.args[0]) for call in step.call_args_list) < 100)
    response.feed(b"HTTP/1.1 200 OK\r\ncontent-LENGTH: %d\r\n\r\n%s" % (len(body), body))
    expect("the value", _wire.data(response.message()["request_put"], "value") == value)


def test_imports(_):
    script = f"""
import sys
sys.path.insert(0, {str(ROOT / "Sources/Client/Python")!r})
import holdfast_client
with holdfast_client.Client("127.0.0.1:1").independent():
    print([name for name in ["asyncio", "ssl"] if name in sys.modules], holdfast_client.AsyncClient.__name__)
"""
    found = attempt(sys.executable, "-S", "-c", script).stdout
    expect("a client for threads imports neither asyncio nor ssl", found, "[] AsyncClient\n")


def test_values_are_dataclasses(_):
    for kind, values in {KeyValue: (b"k", b"v", 3, 2, 1), Event: (b"k", b"v", 3), Message: (1, b"v", 3)}.items():
        one, names = kind(*values), [field.name for field in dataclasses.fields(kind)][: len(values)]
        same = [kind(**dict(zip(names, values, strict=True))), copy.copy(one), pickle.loads(pickle.dumps(one))]
        expect(f"{kind.__name__} has its fields", dataclasses.astuple(one)[: len(values)], values)
        expect("equality and hashing", len({one, *same, dataclasses.replace(one, value=b"other")}), 2)
        with contextlib.suppress(dataclasses.FrozenInstanceError):
            one.value = b"changed"
        expect("it is immutable", one.value, b"v")


def test_mutations(_):
    consuming, patch = _topics.Consuming, mock.patch.object
    late, take = consuming._commit_processed, _pool.Pool.take

    def only(is_late):
        async def commit(own, token, deadline):
            if is_late == (deadline == float("inf")):
                await late(own, token, deadline)

        return patch(consuming, "_commit_processed", commit)

    async def commits_delivered(own, token, deadline):
        own._progress.offset = own._delivered
        await late(own, token, deadline)

    async def adopts_token(own, _, deadline):
        await late(own, (await own._stored())[0], deadline)

    for finding, check, mutation in [
        ("share their commits", check_commits, patch(_progress, "_PAUSE_SECONDS", 0)),
        ("after a break", check_commits, only(is_late=True)),
        ("that hangs", check_commits, only(is_late=False)),
        ("has passed", check_resets_and_faults, patch(consuming, "_commit_processed", commits_delivered)),
        ("has passed", check_reset_of_a_fast_consumer, patch(consuming, "_commit_processed", adopts_token)),
        ("follows a reset", check_reset_of_a_fast_consumer, patch(_progress, "_PAUSE_SECONDS", 0.05)),
        ("no new connection", check_release, patch(_pool.Pool, "take", lambda *arguments: take(*arguments[:4]))),
        ("has been idle", check_looks_at_connections, patch(_pool, "_FRESH_SECONDS", 0)),
        ("has been idle", check_looks_at_connections, patch(_pool, "_FRESH_SECONDS", 1)),
    ]:
        found = "nothing"
        with mutation, contextlib.redirect_stdout(None):
            try:
                check()
            except Failure as error:
                found = str(error).splitlines()[0]
        expect(f"a mutation is detected: {found}", finding in found)
