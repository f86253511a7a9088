"""Which tokens a write of the Python client carries: in random programs, and with real threads and members.

PYTHON_SEEDS  ten programs run for each (15)
"""

import asyncio
import contextlib
import contextvars
import functools
import os
import queue
import random
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from unittest import mock

from client import TTL, command, connect, raises
from holdfast_client import (
    AsyncClient,
    Client,
    Hold,
    InvalidRequest,
    LockLost,
    Outcome,
    Partition,
    Settings,
    Unavailable,
    _scopes,
)
from holdfast_client._blocks import Block, Caller, OpenBlocks
from holdfast_client._calls import Call
from holdfast_client._threads import run_blocking

from harness import Failure, Lab, Member, expect, programs, run
from harness.checks import DEADLINE_SECONDS

SEEDS = range(10 * int(os.environ.get("PYTHON_SEEDS", "15")))


@dataclass(eq=False)
class Record:
    """What has happened to a block. That of `independent` has no hold."""

    hold: Hold | None
    leave: Callable[[], object]
    entered_at: int
    left_at: int = 0
    was_lost: bool = False


@dataclass(eq=False)
class Actor:
    """A thread or a task, with the blocks that it has entered, and those in which it was started."""

    caller: Caller
    context: contextvars.Context
    own: list[Record] = field(default_factory=list)
    around: list[Record] = field(default_factory=list)
    has_first_context: bool = False


class Program:
    """Threads and tasks of one client start, end, enter and leave blocks. The oracle reads the whole history."""

    def __init__(self, seed: int) -> None:
        self.chance, self.time, self.records = random.Random(seed), 0, list[Record]()
        self.client, self.sent = Client("127.0.0.1:1")._core, list[str]()
        self.client._cluster.call = self.call
        self.actor = Actor(Caller(object(), None), contextvars.Context())
        self.actors, self.began_at = [self.actor], {self.actor.caller.thread: 0}
        self.groups = [object(), object()]

    async def call(self, call: Call) -> object:
        call.check()
        self.sent = [header.split()[1] for header in call.headers]
        return {}

    def play(self) -> None:
        threads = mock.Mock(enumerate=lambda: list(self.began_at), current_thread=lambda: self.actor.caller.thread)
        with mock.patch.multiple(_scopes, threading=threads, current_caller=lambda: self.actor.caller,
                                 _is_first_context=lambda: self.actor.has_first_context):
            steps = [self.enter, self.leave, self.leave, self.lose, self.start, self.end, self.write, self.in_copy]
            try:
                for self.time in range(1, 120):
                    self.actor = self.chance.choice(self.actors)
                    self.actor.context.run(self.chance.choice(steps))
            finally:
                for actor in self.actors:
                    self.actor = actor
                    while self.actor.own:
                        self.actor.context.run(self.leave)

    def enter(self) -> None:
        if sum(not record.left_at for record in self.records) > 8:
            return
        kind, hold = self.chance.choice(["lock", "lock", "partition", "partition", "session", "independent"]), None
        if kind == "independent":
            (block := self.client.independent()).__enter__()
        else:
            fences = [] if kind == "session" else [f"held/{self.time}=1"]
            hold = Hold(self.client._cluster, kind, fences=fences)
            hold._group = self.chance.choice(self.groups) if kind == "partition" else hold
            run_blocking((inside := self.client._inside(hold)).__aenter__())

        def leave() -> object:
            return run_blocking(inside.__aexit__(None, None, None)) if hold else block.__exit__(None, None, None)

        self.records.append(Record(hold, leave, self.time))
        self.actor.own.append(self.records[-1])

    def leave(self) -> None:
        if self.actor.own:
            record = self.actor.own.pop()
            record.left_at, record.was_lost = self.time, bool(record.hold and not record.hold.valid)
            with contextlib.suppress(LockLost):
                record.leave()
            if record.hold:
                record.hold._lose("it was released", is_expected=True)

    def lose(self) -> None:
        if self.actor.own and (hold := self.actor.own[-1].hold) and self.chance.random() < 0.4:
            hold._lose("the test ends it", is_expected=True)

    def start(self) -> None:
        parent, context = self.actor, contextvars.copy_context()
        if parent.caller.thread is self.actors[0].caller.thread and self.chance.random() < 0.6:
            self.actors.append(Actor(Caller(parent.caller.thread, object()), context, [], parent.around + parent.own))
        else:
            context = self.chance.choice([context, contextvars.Context()])
            self.actors.append(Actor(Caller(object(), None), context, has_first_context=True))
            self.began_at[self.actors[-1].caller.thread] = self.time

    def end(self) -> None:
        if not self.actor.own and self.actor is not self.actors[0]:
            self.actors.remove(self.actor)
            if self.actor.caller.task is None:
                del self.began_at[self.actor.caller.thread]

    def in_copy(self) -> None:
        """Another thread writes in a copy of a task's context, as with `asyncio.to_thread`."""
        task, threads = self.actor, list(self.began_at)[1:]
        if task.caller.task is not None and threads:
            around = task.around + task.own
            self.actor = Actor(Caller(self.chance.choice(threads), None), contextvars.copy_context(), [], around)
            self.actor.context.run(self.write)

    def write(self) -> None:
        inside = self.actor.around + self.actor.own
        last = max((place for place, record in enumerate(inside) if not record.hold), default=-1)
        needed, others = [record.hold for record in inside[last + 1 :]], list[Hold]()
        if last < 0 and not any(hold.fence for hold in needed):
            began_at = self.began_at[self.actor.caller.thread]
            others = [one.hold for one in self.records if one.hold and one.hold.fence
                      if not one.left_at or (one.was_lost and one.entered_at < began_at < one.left_at)]
        must_fail = not all(hold.valid for hold in needed + others)
        try:
            run_blocking(self.client.put("key", ""))
        except LockLost:
            if not must_fail:
                raise Failure(f"step {self.time}: an unrelated write has failed") from None
            return
        if must_fail:
            raise Failure(f"step {self.time}: a stale write was sent")
        groups = {hold.fence: hold._group for hold in others} | {hold.fence: hold for hold in needed if hold.fence}
        if sorted(id(groups.get(fence)) for fence in self.sent) != sorted(map(id, set(groups.values()))):
            raise Failure(f"step {self.time}: wrong tokens {self.sent} for {list(groups)}")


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
    contains, lose, choose = Block.contains, OpenBlocks.lose, _scopes.one_of_each_group

    def poison_all(blocks: OpenBlocks[Hold], hold: Hold, threads: list[object]) -> None:
        lose(blocks, hold, threads)
        blocks._kept = dict.fromkeys(threads, hold)

    for name, finding, target, attribute, mutation in [
        ("no block, no tokens", "", OpenBlocks, "of", lambda *_: []),
        ("threads forget a loss", "stale", OpenBlocks, "lose", lambda blocks, hold, _: blocks.release(hold)),
        ("earlier threads keep a loss", "unrelated", OpenBlocks, "lose", poison_all),
        ("threads inherit blocks", "", Block, "contains", lambda one, caller, _: contains(one, caller, lambda: False)),
        ("tasks forget a block", "", Block, "contains", lambda one, *rest: not one.has_ended and contains(one, *rest)),
        ("a token for each partition", "wrong", _scopes, "one_of_each_group", lambda holds, *_: list(holds)),
        ("any partition will do", "stale", _scopes, "one_of_each_group",
         lambda holds, group_of, _: choose(holds, group_of, lambda _: False)),
    ]:
        with mock.patch.object(target, attribute, mutation):
            found = first_failure()
        expect(f"the mutation `{name}` is detected: {found}", bool(found) and finding in found)


@contextlib.contextmanager
def lost_unnoticed(member: Member, holdfast: Client) -> Iterator[Hold]:
    """Only the cluster knows of the loss, until the block ends."""
    with (
        mock.patch("holdfast_client._locks.Locks._watch_entry", mock.AsyncMock()),
        raises("the block ends with its loss", LockLost),
        holdfast.lock("job", ttl=TTL) as lock,
    ):
        member.call("/holdfast/v1/locks/release", name="job", token=lock.token)
        yield lock
        lock._lose("the test ends it", is_expected=True)


def test_threads(lab: Lab) -> None:
    member = lab.member().start()
    holdfast = connect(member)

    def error_in(pool: ThreadPoolExecutor, write: Callable[[str, str], object] = holdfast.put) -> type | None:
        return (error := pool.submit(write, "key", "").exception()) and type(error)

    with ThreadPoolExecutor(1) as early, ThreadPoolExecutor(1) as late:
        with holdfast.lock("job", ttl=TTL):
            expect("a thread writes in a block", error_in(early), None)
            copied = functools.partial(contextvars.copy_context().run, holdfast.put)
        expect("and after its release", error_in(early), None)
        expect("but not in a copy of the block's context", error_in(early, copied), LockLost)
        with lost_unnoticed(member, holdfast):
            expect("the cluster rejects the writes of all threads", [error_in(early), error_in(late)], [LockLost] * 2)
            expect("but not those of another client", error_in(late, connect(member).put), None)
            expect("nor independent ones", error_in(late, holdfast.independent()(holdfast.put)), None)
        expect("a thread that began in the block keeps its token", [error_in(early), error_in(late)], [None, LockLost])
        with holdfast.lock("job", ttl=TTL) as lock:
            expect("also beside a new block", "holdfast.under" in str(late.submit(holdfast.put, "key", "").exception()))
            expect("unless it is given that", error_in(late, holdfast.under(lock).put), None)


def test_interrupted_block(lab: Lab) -> None:
    holdfast = connect(lab.member().start())
    for interruption in [KeyboardInterrupt, SystemExit]:
        with ThreadPoolExecutor(1) as pool:
            with contextlib.suppress(interruption), holdfast.lock("job", ttl=TTL):
                pool.submit(holdfast.put, "key", "first").result()
                raise interruption
            with holdfast.lock("job", ttl=TTL, wait=0):
                error = pool.submit(holdfast.put, "key", "late").exception()
            expect(f"after {interruption.__name__} the block's thread cannot write", type(error), LockLost)
            expect("but the thread that had the block can", holdfast.compare_and_set("key", "first", ""))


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


def test_pool_of_a_task(lab: Lab) -> None:
    member, may_write = lab.member().start(), threading.Event()
    holdfast = connect(member)

    async def main() -> None:
        loop = asyncio.get_running_loop()
        loop.set_default_executor(ThreadPoolExecutor(1))
        async with AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS)).lock("job", ttl=TTL):
            await asyncio.to_thread(holdfast.put, "key", "")
            outliving = asyncio.create_task(asyncio.to_thread(lambda: (may_write.wait(), holdfast.put("key", ""))))
        may_write.set()
        with raises("the thread of `to_thread` keeps the token, as its task does", LockLost):
            await outliving
        expect("later jobs of that thread do not", await loop.run_in_executor(None, holdfast.delete, "key"), 1)

    asyncio.run(main())


def test_release_during_a_write(lab: Lab) -> None:
    holdfast, blocks, tokens = connect(lab.member().start()), contextlib.ExitStack(), list[int]()
    send = holdfast._core._cluster.call

    def next_block() -> None:
        blocks.close()
        blocks.enter_context(holdfast.lock("job", ttl=TTL))

    async def call(request: Call) -> object:
        if request.path == "/v3/kv/put" and len(tokens) < 5:
            tokens.append(len(request.headers))
            holder.submit(next_block).result()
        return await send(request)

    with ThreadPoolExecutor(1) as holder, mock.patch.object(holdfast._core._cluster, "call", call):
        holder.submit(next_block).result()
        holdfast.put("key", "")
        expect("the write is retried once, however fast blocks follow each other", tokens, [1, 0])
        holder.submit(blocks.close).result()


def test_many_tokens(lab: Lab) -> None:
    member, stop, begun = lab.member().start(), threading.Event(), queue.Queue[object]()
    holdfast = connect(member)
    holdfast.create_group("orders", 40)
    with ThreadPoolExecutor(1) as pool:
        pool.submit(holdfast.join, "orders", "a", lambda one: (begun.put(one), one.stopped.wait()), stop=stop, ttl=TTL)
        try:
            for _ in range(40):
                begun.get(timeout=DEADLINE_SECONDS)
            with contextlib.ExitStack() as blocks:
                for number in range(16):
                    expect(f"40 partitions and {number} locks fit", holdfast.put("key", str(number)) > 0)
                    contextvars.Context().run(blocks.enter_context, holdfast.lock(f"job/{number}", ttl=TTL))
                with raises("one more does not", InvalidRequest):
                    holdfast.put("key", "too many")
                with holdfast.independent():
                    expect("that write was not applied", holdfast.compare_and_set("key", "15", ""))
        finally:
            stop.set()


def test_partition_tokens(lab: Lab) -> None:
    """The first worker reads its partitions in the table, and the second gets them through its watch."""
    member, stop, begun = lab.member().start(), threading.Event(), queue.Queue[Partition]()
    holdfast, group = connect(member), "a b,c=d"
    holdfast.create_group(group, 2)
    with ThreadPoolExecutor(2) as pool, mock.patch("holdfast_client._wire.escape", return_value="composed"):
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
