"""Which tokens a write of the Python client carries: in random programs, and with real threads and members.

PYTHON_SEEDS  ten programs run for each (15)
"""

import asyncio
import contextlib
import contextvars
import os
import pickle
import queue
import random
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from unittest import mock

from client import TTL, command, connect, raises
from holdfast_client import (
    AsyncClient,
    Busy,
    Client,
    Hold,
    HoldfastError,
    InvalidRequest,
    LockLost,
    Outcome,
    Partition,
    Put,
    Settings,
    Stopped,
    Unavailable,
    _blocks,
)
from holdfast_client._calls import Call
from holdfast_client._threads import run_blocking

from harness import Failure, Lab, expect, programs, run
from harness.checks import DEADLINE_SECONDS

SEEDS = range(10 * int(os.environ.get("PYTHON_SEEDS", "15")))


@dataclass(eq=False)
class Record:
    """What has happened to a block. That of `independent` has no hold."""

    hold: Hold | None
    leave: Callable[[], object]
    is_released: bool = False

    @property
    def has_token(self) -> bool:
        return bool(self.hold and self.hold.fence)


@dataclass(eq=False)
class Actor:
    """A thread or a task, with the blocks in which it was started, and those that it has entered."""

    context: contextvars.Context
    around: list[Record] = field(default_factory=list)
    own: list[Record] = field(default_factory=list)


class Program:
    """Threads and tasks of one client start, enter and leave blocks, and write. The oracle reads the whole history."""

    def __init__(self, seed: int) -> None:
        self.chance = random.Random(seed)
        self.actor = Actor(contextvars.Context())
        self.actors = [self.actor]
        self.locks = list[Hold]()
        self.sent = list[str]()
        #: "lock" or "unmarked write", whichever has come first.
        self.first_use = ""

    async def call(self, call: Call) -> object:
        call.check()
        self.sent = [header.split()[1] for header in call.headers]
        return {}

    def play(self) -> None:
        thread = threading.current_thread()
        with mock.patch.object(_blocks, "current_caller", lambda: _blocks.Caller(thread, None, self.actor)):
            self.client = Client("127.0.0.1:1")._core
            self.client._cluster.call = self.call
            steps = [self.enter, self.enter, self.leave, self.leave, self.lose, self.start, self.write, self.write]
            try:
                for self.time in range(1, 120):
                    self.actor = self.chance.choice(self.actors)
                    self.actor.context.run(self.chance.choice(steps))
            finally:
                for actor in self.actors:
                    self.actor = actor
                    while self.actor.own:
                        self.actor.context.run(self.leave)

    def allows(self, use: str) -> bool:
        self.first_use = self.first_use or use
        return self.first_use == use

    def compare(self, action: Callable[[], object], expected: type | None) -> None:
        found = None
        try:
            action()
        except HoldfastError as error:
            found = type(error)
        if found is not expected:
            names = [kind.__name__ if kind else "success" for kind in [found, expected]]
            raise Failure(f"step {self.time}: {names[0]} instead of {names[1]}")

    def enter(self) -> None:
        if len(self.actor.around + self.actor.own) >= 12:
            return
        kind = self.chance.choice(["lock", "lock", "lock", "session", "independent"])
        if kind == "independent":
            blocks = contextlib.ExitStack()
            blocks.enter_context(self.client.independent())
            return self.actor.own.append(Record(None, blocks.close))
        hold = Hold(self.client._cluster, kind, fences=[f"held/{self.time}=1"] if kind == "lock" else [])
        if kind == "lock":
            self.compare(lambda: self.client._asking_for("lock"), None if self.allows("lock") else InvalidRequest)
            if not self.allows("lock"):
                return
            self.locks.append(hold)
        inside = self.client._inside(hold)
        run_blocking(inside.__aenter__())
        self.actor.own.append(Record(hold, lambda: run_blocking(inside.__aexit__(None, None, None))))

    def leave(self) -> None:
        if self.actor.own:
            record = self.actor.own.pop()
            record.is_released = not record.hold or record.hold.valid
            with contextlib.suppress(LockLost):
                record.leave()
            if record.hold:
                record.hold._lose("it was released", is_expected=True)

    def lose(self) -> None:
        if self.actor.own and (hold := self.actor.own[-1].hold) and self.chance.random() < 0.4:
            hold._lose("the test ends it", is_expected=True)

    def start(self) -> None:
        if self.chance.random() < 0.7:
            self.actors.append(Actor(contextvars.copy_context(), self.actor.around + self.actor.own))
        else:
            self.actors.append(Actor(contextvars.Context()))

    def write(self) -> None:
        under = self.locks[-1:] if self.chance.random() < 0.3 else []
        inside = self.actor.around + self.actor.own
        independent = [place for place, record in enumerate(inside) if not record.hold]
        inside = inside[max(independent, default=-1) + 1 :]
        needed = under + [
            record.hold
            for place, record in enumerate(inside)
            if not (record.is_released and (under or any(later.has_token for later in inside[place + 1 :])))
        ]
        tokens = {hold.fence for hold in needed if hold.fence}
        is_marked = tokens or independent or self.actor is self.actors[0]
        expected = None if all(hold.valid for hold in needed) else LockLost
        if not is_marked and not self.allows("unmarked write"):
            expected = InvalidRequest
        client = self.client.under(*under) if under else self.client
        self.compare(lambda: run_blocking(client.put("key", "")), expected)
        if not expected and sorted(self.sent) != sorted(tokens):
            raise Failure(f"step {self.time}: wrong tokens {self.sent} for {tokens}")


def first_failure() -> str:
    for seed in SEEDS:
        try:
            Program(seed).play()
        except Failure as failure:
            return f"seed {seed}, {failure}"
    return ""


def test_random_programs(_: Lab) -> None:
    expect("each write follows the rule", first_failure(), "")


def test_mutations(_: Lab) -> None:
    holds_of, leave = _blocks.holds_of, _blocks.leave

    def only_open(blocks: list[_blocks.Block], has_newer_token: bool) -> list[Hold]:
        return holds_of([block for block in blocks if not (block.hold and block.has_ended)], has_newer_token)

    for name, target, attribute, mutation in [
        ("unmarked writes pass", _blocks.Usage, "admit_write", lambda *_: None),
        ("a lock may follow them", _blocks.Usage, "ask_for", lambda *_: None),
        ("tasks forget a block", _blocks, "holds_of", only_open),
        ("under keeps a released block", _blocks, "holds_of", lambda blocks, _: holds_of(blocks, False)),
        ("a lost block counts as released", _blocks, "leave", lambda block, is_lost: leave(block, False)),
        ("a new block drops the others", _blocks, "_without_hidden", lambda _: []),
    ]:
        with mock.patch.object(target, attribute, mutation):
            found = first_failure()
        expect(f"the mutation `{name}` is detected: {found}", bool(found))


def test_chain_of_tasks(_: Lab) -> None:
    """Each task starts the next one inside its blocks, as the requests of one connection can."""
    cluster = Client("127.0.0.1:1")._cluster

    def step(holds: list[Hold | None]) -> contextvars.Context:
        blocks = [_blocks.enter(hold) for hold in holds]
        inherited = contextvars.copy_context()
        for block in blocks:
            _blocks.leave(block, is_lost=False)
        return inherited

    for around in [[], [None]]:
        context = contextvars.Context()
        for number in range(100):
            context = context.run(step, [*around, Hold(cluster, "lock", fences=[f"held/job={number}"])])
        expect("its blocks do not pile up", len(context[_blocks.SCOPE]) <= 4)


def error_in_thread(action: Callable[..., object], *arguments: object) -> str:
    with ThreadPoolExecutor(1) as pool:
        error = pool.submit(contextvars.Context().run, action, *arguments).exception()
    return f"{type(error).__name__}: {error}" if error else ""


def test_asking_counts(lab: Lab) -> None:
    member = lab.member().start()
    stopped = threading.Event()
    stopped.set()

    def stand_by(holdfast: Client) -> None:
        with contextlib.suppress(Busy), holdfast.leadership("boss", wait=0, ttl=TTL):
            raise Failure("it has won")

    def consume(holdfast: Client) -> None:
        with contextlib.suppress(Stopped), holdfast.consume("topic", "name", stop=stopped):
            pass

    requests = {
        "leadership": stand_by,
        "consume": consume,
        "campaign": lambda holdfast: holdfast.campaign("boss", "", print, stop=stopped),
        "follow_feed": lambda holdfast: holdfast.follow_feed("name", "k", rebuild=print, apply=print, stop=stopped),
        "work": lambda holdfast: holdfast.work("queue", print, stop=stopped),
        "join": lambda holdfast: holdfast.join("group", "name", print, stop=stopped),
        "consume_group": lambda holdfast: holdfast.consume_group("topic", "group", "name", print, stop=stopped),
    }
    with connect(member).leadership("boss", ttl=TTL):
        for name, ask in requests.items():
            holdfast = connect(member)
            expect(f"`{name}` comes first", error_in_thread(ask, holdfast), "")
            errors = [error_in_thread(holdfast.put, "key", "")]
            holdfast = connect(member)
            expect("or a thread's write", error_in_thread(holdfast.put, "key", ""), "")
            errors.append(error_in_thread(ask, holdfast))
            for error in errors:
                words = ["InvalidRequest", "holdfast.under(lock)", "holdfast.independent()"]
                expect("the second raises, and says what to write", all(word in error for word in words))
            expect("the first goes on", error_in_thread(holdfast.put, "key", ""), "")
    holdfast = connect(member)
    with holdfast.session(ttl=TTL):
        expect("a session is no lock", error_in_thread(holdfast.put, "key", ""), "")


def test_async_with(lab: Lab) -> None:
    member = lab.member().start()
    settings = Settings(member.url, timeout=DEADLINE_SECONDS)
    outer = AsyncClient(settings)

    async def main() -> None:
        async with outer:
            async with outer.lock("job", ttl=TTL) as lock, AsyncClient(settings) as inner:
                call = await inner._write_call("", {})
                expect("it keeps the tokens of the blocks around it", call.headers, [f"Holdfast-Fence: {lock.fence}"])
            expect("its tasks can write", await asyncio.create_task(outer.put("key", "")) > 0)
        async with AsyncClient(settings):
            with raises("that ends with it, and is only for its own client", InvalidRequest):
                await outer.put("key", "")

    asyncio.run(main())


def test_new_block_ignores_a_released_one(lab: Lab) -> None:
    holdfast, stop = connect(lab.member().start()), threading.Event()
    holdfast.create_group("group", 1)
    holdfast.enqueue("queue", "item")

    def write(_: object) -> None:
        holdfast.put("key", "new")
        stop.set()

    def in_lock() -> None:
        with holdfast.lock("other", ttl=TTL) as lock:
            lock.write_on_release(Put("key", "new"))

    blocks = {
        "lock": in_lock,
        "campaign": lambda: holdfast.campaign("boss", "", write, ttl=TTL),
        "follow_feed": lambda: holdfast.follow_feed("name", "none/", rebuild=write, apply=print, stop=stop, ttl=TTL),
        "work": lambda: holdfast.work("queue", write, stop=stop, ttl=TTL),
        "join": lambda: holdfast.join("group", "name", write, stop=stop, ttl=TTL),
    }
    with holdfast.lock("job", ttl=TTL):
        released = contextvars.copy_context()
    with contextlib.suppress(LockLost), holdfast.lock("job", ttl=TTL) as lock:
        lost = contextvars.copy_context()
        lock._lose("the test ends it", is_expected=True)
    for name, block in blocks.items():
        stop.clear()
        with raises(f"`{name}` fails in a lost block", LockLost):
            lost.run(block)
        released.run(block)
        expect("and works in a released one", holdfast.delete("key"), 1)
    expect("the error names the way out", "independent()" in error_in_thread(released.run, holdfast.put, "key", ""))


def test_release_during_a_write(lab: Lab) -> None:
    holdfast, blocks, tokens = connect(lab.member().start()), contextlib.ExitStack(), list[int]()
    send, holder = holdfast._cluster.call, contextvars.Context()

    async def call(request: Call) -> object:
        if request.path == "/v3/kv/put":
            tokens.append(len(request.headers))
            holder.run(blocks.close)
        return await send(request)

    def job() -> None:
        with holdfast.lock("inner", ttl=TTL):
            holdfast.put("key", "")

    holder.run(blocks.enter_context, holdfast.lock("outer", ttl=TTL))
    with mock.patch.object(holdfast._cluster, "call", call):
        holder.copy().run(job)
    expect("a write in a new block is retried without the released token", tokens, [2, 1])


def test_pickles(lab: Lab) -> None:
    member = lab.member().start()
    holdfast = connect(member)
    with holdfast.locks(["a", "b"], ttl=TTL) as lock:
        stored = pickle.dumps(holdfast.under(lock))
        for_tasks = pickle.dumps(AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS)).under(lock))
        with holdfast.independent():
            expect("the copy writes while the lock is held", pickle.loads(stored).put("key", "") > 0)
            expect("also under asyncio", asyncio.run(pickle.loads(for_tasks).put("key", "")) > 0)
            expect("the jobs of a process share a client", pickle.loads(stored)._cluster, pickle.loads(stored)._cluster)
            with raises("it does not wait for its own lock", InvalidRequest), pickle.loads(stored).lock("a", ttl=TTL):
                pass
            with raises("another cluster cannot check it", LockLost):
                connect(lab.member().start()).under(pickle.loads(stored)).put("key", "")
    with raises("the cluster rejects it after the release", LockLost):
        pickle.loads(stored).put("key", "late")
    with contextlib.suppress(LockLost), holdfast.lock("a", ttl=TTL) as lock, holdfast.independent():
        lock._lose("the cluster does not know yet", is_expected=True)
        with raises("a loss before the pickle counts", LockLost):
            pickle.loads(pickle.dumps(holdfast.under(lock))).put("key", "late")
    with mock.patch.dict(os.environ, HOLDFAST_USER="ann:secret"):
        expect("a password from the environment stays there", b"secret" not in pickle.dumps(Client().under(lock)))


def test_tokens_for_other_processes(lab: Lab) -> None:
    member = lab.member().start()
    holdfast = connect(member)

    def code_of_child(lock: Hold) -> int:
        if not (child := os.fork()):
            try:
                holdfast.under(lock).put("key", "forked")
                os._exit(0)
            except BaseException as error:
                os._exit(1 if isinstance(error, LockLost) else 2)
        return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])

    with holdfast.locks(["a", "b"], ttl=TTL) as lock:
        other = connect(member, fences=[lock.fence])
        expect("a client takes the fence of several locks", other.put("key", "other") > 0)
        expect("a forked child writes under the lock", code_of_child(lock), 0)
    expect("but not after its release", code_of_child(lock), 1)
    with raises("nor does the client", LockLost):
        other.put("key", "late")


def test_many_tokens(lab: Lab) -> None:
    holdfast = connect(lab.member().start())
    with holdfast.locks([f"job/{number}" for number in range(16)], ttl=TTL):
        expect("16 locks fit", holdfast.put("key", "16") > 0)
        with holdfast.lock("one more", ttl=TTL), raises("one more does not", InvalidRequest):
            holdfast.put("key", "too many")
    expect("that write was not applied", holdfast.get("key").text, "16")


def test_partition_tokens(lab: Lab) -> None:
    """The first worker reads its partitions in the table, and the second gets them through its watch."""
    member, stop, begun = lab.member().start(), threading.Event(), queue.Queue[Partition]()
    holdfast, group = connect(member), "a b,c=d"
    holdfast.create_group(group, 2)
    with ThreadPoolExecutor(2) as pool:
        try:
            for name, count in [("a", 2), ("b", 1)]:
                pool.submit(holdfast.join, group, name, lambda one: (begun.put(one), one.stopped.wait()),
                            stop=stop, ttl=TTL)
                for partition in [begun.get(timeout=DEADLINE_SECONDS) for _ in range(count)]:
                    found = member.call("/holdfast/v1/partitions/find", group=group, partitions=[partition.number])
                    expect(f"worker {name} has the member's text", partition.fence, found["places"][0]["fence"])
        finally:
            stop.set()


def test_etcd_takes_the_address(lab: Lab) -> None:
    """The client has its ID from a member, so nothing else keeps it from writing to etcd."""
    member, etcd = lab.member().start(), lab.member(server=programs.etcd_3_5()).start()
    fence = run(*command(member, "lock", "job", "--", "printenv", "HOLDFAST_FENCE")).strip()
    old = connect(member, fences=[fence])
    with raises("a member rejects a stale token", LockLost):
        old.put("key", "stale")
    member.kill()
    new = Client(Settings(etcd.url, timeout=0.3, fences=[fence]))
    old._core._cluster.configuration = new._core._cluster.configuration
    for holdfast in [old, new]:
        try:
            holdfast.put("key", "stale")
        except Unavailable as error:
            expect("the write fails", error.outcome, Outcome.NOT_APPLIED)
        expect("etcd gets no write whose token it would ignore", etcd.get("key"), None)
