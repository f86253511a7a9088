"""The Python client with real members, beside Swift clients."""

import asyncio
import contextlib
import contextvars
import http.client
import itertools
import json
import pickle
import queue
import socket
import sqlite3
import ssl
import sys
import threading
import time
import types
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import holdfast_client as client
from holdfast_client import AsyncClient, Client, Condition, Delete, Get, Outcome, Partition, Put, Settings

from harness import Failure, Lab, Member, attempt, encode, expect, run, wait_until
from harness.certificates import Authority
from harness.checks import DEADLINE_SECONDS

# No lease may run out because the machine is slow. A short one needs `stopped_clock`, and a member with LONG_LEASES.
TTL = 600
LONG_LEASES = f"--lease-min-ttl={TTL}s"
# Nor may a block end before its release. simulated.py has the real limit.
client._holds.BRIEF_SECONDS = DEADLINE_SECONDS
# Nor may a read in a lost block.
client._scopes._READ_SECONDS_MIN = DEADLINE_SECONDS


@contextlib.contextmanager
def stopped_clock() -> Iterator[Callable[[float], None]]:
    """The clock of all clients moves only by the seconds that are passed to the function."""
    steps = [client._runtime.clock()]
    with mock.patch.object(client._runtime, "time", types.SimpleNamespace(clock_gettime=lambda _: sum(steps))):
        yield steps.append


def wait_for_waiter(member: Member, name: str) -> None:
    wait_until("a client waits", lambda: len(member.call("/holdfast/v1/locks/describe", name=name)["places"]) == 2)


def connect(member: Member, **settings: str) -> Client:
    return Client(Settings(member.url, timeout=DEADLINE_SECONDS, **settings))


def command(member: Member, *words: str) -> list[str]:
    if words[0] in ("lock", "elect"):
        words = (words[0], f"--ttl={TTL}s", *words[1:])
    return [str(member.cluster.lab.holdfast), "--endpoints", member.endpoint, "--timeout", "60s", *words]


@contextlib.contextmanager
def raises(what: str, kind: type[BaseException]) -> Iterator[None]:
    try:
        yield
    except kind:
        return expect(what, True)
    raise Failure(f"{what}: {kind.__name__} was not raised")


def test_keys(lab: Lab) -> None:
    member = lab.member().start()
    with connect(member) as holdfast:
        holdfast.put(b"a\xff", "é")
        expect("bytes and text", (holdfast.get(b"a\xff").text, holdfast.get("none")), ("é", None))
        expect(
            "compare-and-set",
            [holdfast.compare_and_set("k", old, "1") for old in [None, None, "1"]],
            [True, False, True],
        )
        read = holdfast.get("k")
        results = [
            holdfast.transaction(
                [Condition.unchanged(read), Condition.exists("k")],
                [Put("k", "2"), Delete("a", prefix=True)],
                [Get("k")],
            )
            for _ in range(2)
        ]
        expect("a transaction takes each branch", (bool(results[0]), results[1].reads[0][0].text), (True, "2"))
        member.put_all((f"many/{number:04}", "") for number in range(100))
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda number: holdfast.put(f"many/{number:04}", ""), range(100, 1_100)))
        listing = holdfast.get_prefix("many/")
        expect("threads share a client, and a list has several pages", len(listing), 1_100)
        with holdfast.watch("many/", prefix=True, after=listing.revision) as events:
            holdfast.put("many/new", "1")
            member.kill()
            member.start()
            expect("a deletion counts its keys", holdfast.delete("many/new"), 1)
            expect("a watch resumes", [next(events).value, next(events).value, events.next(0.05)], [b"1", None, None])
        member.call("kv/compaction", revision=holdfast.put("k", "3"))
        with raises("a watch reports a compaction", client.HistoryGone), holdfast.watch("k", after=2) as events:
            next(events)
        for size in [1_800_000, 2_200_000, 4_000_000, 20_000_000]:
            with raises(f"a value of {size} bytes is too large", client.InvalidRequest):
                holdfast.put("k", "x" * size)
    member.kill()
    try:
        Client(Settings(member.url, timeout=0.2)).put("k", "4")
    except client.Unavailable as error:
        expect("a write that was never sent", pickle.loads(pickle.dumps(error)).outcome, Outcome.NOT_APPLIED)


def test_outcome_header(lab: Lab) -> None:
    request = {"Holdfast-Fence": "held/none=1"}
    connection = http.client.HTTPConnection(lab.member().start().endpoint)
    connection.request("POST", "/v3/kv/put", '{"key": "YQ=="}', request)
    response = connection.getresponse()
    expect("a JSON error has its outcome", response.getheader("Holdfast-Outcome"), "not-applied")
    expect("and its class", response.getheader("Holdfast-Class"), "give-up")
    headers = {"holdfast-class": "retry/slow", "holdfast-outcome": "unknown", "holdfast-attempt": "not-applied"}
    error = client._wire.error({"code": 9, "message": "new words"}, headers)
    expect("the class decides, not the text", (type(error), error.outcome), (client.Unavailable, Outcome.NOT_APPLIED))


def test_locks(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    holdfast, other = connect(member), connect(member)
    with holdfast.lock("job é", ttl=TTL) as lock:
        expect("Swift is excluded", attempt(*command(member, "lock", "job é", "--wait=0s", "true")).returncode, 75)
        for wait in [0, 0.1]:
            with raises("Python is excluded", client.Busy), other.lock("job é", wait=wait, ttl=TTL):
                pass
        with raises("it does not wait for itself", client.InvalidRequest), holdfast.lock("job é", ttl=TTL):
            pass
        holdfast.put("k", "fenced")
        run(*command(member, "put", "k", "by a child"), environment={"HOLDFAST_FENCE": lock.fence})
        elsewhere = connect(lab.member().start())
        elsewhere.put("k", "in another cluster")
        renamed = Client(Settings(f"localhost:{member.port}", timeout=DEADLINE_SECONDS))
        call = client._threads.run_blocking(renamed._core._write_call("", {}))
        expect("a client with another address of the cluster sends the token", lock.fence in call.headers[0])
    with raises("a released lock cannot write", client.LockLost):
        holdfast.under(lock).put("k", "late")
    with raises("the cluster rejects its token", client.LockLost):
        connect(member, fences=[lock.fence]).put("k", "late")
    swift = lab.start("swift", *command(member, "lock", "job é", "--", "sh", "-c", "echo held; exec sleep 600"))
    swift.wait_for_output("held")
    with raises("Swift excludes Python", client.Busy), holdfast.lock("job é", wait=0, ttl=TTL):
        pass
    threading.Thread(target=lambda: (wait_for_waiter(member, "job é"), swift.stop())).start()
    with raises("leaving a lost lock raises", client.LockLost), holdfast.lock("job é", ttl=TTL) as second:
        expect("tokens rise", second.token > lock.token)
        member.call("/holdfast/v1/locks/release", name="job é", token=second.token)
        expect("it notices a release by an operator", second.lost.wait(DEADLINE_SECONDS))
    with (
        holdfast.lock("s", shared=True, ttl=TTL),
        other.lock("s", shared=True, ttl=TTL),
        holdfast.lock("p", permits=2, ttl=TTL),
        other.lock("p", permits=2, ttl=TTL),
    ):
        expect(
            "shared locks and semaphores",
            attempt(*command(member, "lock", "p", "--permits=2", "--wait=0s", "true")).returncode,
            75,
        )
    with (
        stopped_clock() as advance,
        raises("max_hold ends a lock", client.LockLost),
        holdfast.lock("hung", ttl=1, max_hold=0.1),
    ):
        advance(0.2)
        run(*command(member, "lock", "hung", f"--wait={DEADLINE_SECONDS}s", "true"))
    with holdfast.session(ttl=TTL) as session:
        holdfast.put("own", "", session=session)
        for _ in range(2):
            with holdfast.lock("job", session=session):
                expect("a session has a key", holdfast.get("own").lease, session.lease)
    expect("nothing is left", (holdfast.get("own"), member.call("lease/leases").get("leases")), (None, None))


def test_threads_begin_together(lab: Lab) -> None:
    holdfast, barrier = connect(lab.member().start()), threading.Barrier(4)
    cluster = holdfast._core._cluster

    def random() -> float:
        """Keeps all threads between the look for a state and its creation."""
        barrier.wait(DEADLINE_SECONDS)
        return 0

    with mock.patch.object(cluster.runtime, "random", random), ThreadPoolExecutor(4) as pool:
        expect("they number their writes together", len(set(pool.map(lambda _: id(cluster.state.writes), range(4)))), 1)


def test_enclosing_holds(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    holdfast = connect(member)
    with (
        stopped_clock() as advance,
        raises("the block raises", client.LockLost),
        holdfast.lock("job", max_hold=0.05, ttl=TTL) as lock,
    ):
        advance(1)
        lock.lost.wait()
        with (
            raises("a lost lock cannot be taken again inside its block", client.LockLost),
            holdfast.lock("job", ttl=TTL),
        ):
            pass
        with raises("its writes stay fenced", client.LockLost):
            holdfast.put("k", "late")
    with stopped_clock() as advance, holdfast.lock("other", ttl=TTL), ThreadPoolExecutor() as pool:

        @holdfast.independent()
        def wait_inside() -> None:
            with holdfast.lock("job", max_hold=1, ttl=TTL), holdfast.lock("other", ttl=TTL):
                pass

        waiting = pool.submit(wait_inside)
        wait_for_waiter(member, "other")
        advance(2)
        error = waiting.exception(DEADLINE_SECONDS)
        expect("a wait ends with the lock around it", isinstance(error, client.LockLost))
    hanging = threading.Event()
    with (
        stopped_clock() as advance,
        mock.patch.object(client._holds.Lease, "_keep", mock.AsyncMock(side_effect=lambda _: hanging.wait())),
        raises("its block raises", client.LockLost),
        holdfast.lock("job", ttl=0.2) as lock,
    ):
        threading.Timer(0.1, advance, [0.2]).start()
        expect("a loss is shown while the renewal hangs", lock.lost.wait(DEADLINE_SECONDS))
    hanging.set()
    holdfast.create_group("orders", 1)
    with (
        raises("a member ends with the leadership around it", client.LockLost),
        holdfast.leadership("boss", ttl=TTL) as leader,
    ):

        def work(partition: Partition) -> None:
            holdfast.delete("boss/", prefix=True)
            partition.stopped.wait()

        holdfast.under(leader).join("orders", "a", work, ttl=TTL)


def test_max_hold_in_a_session(lab: Lab) -> None:
    holdfast = connect(lab.member(LONG_LEASES).start())

    @holdfast.independent()
    def follow(take: Callable[..., contextlib.AbstractContextManager[object]], session: client.Session) -> None:
        with take("job", session=session):
            steps.wait()
            steps.wait()
            holdfast.put("k", "fenced")

    steps = threading.Barrier(2, timeout=DEADLINE_SECONDS)
    for take in [holdfast.lock, holdfast.leadership]:
        with stopped_clock() as advance, ThreadPoolExecutor() as pool, holdfast.session(ttl=0.5) as session:
            with (
                raises("another thread follows one that hangs", client.LockLost),
                take("job", session=session, max_hold=0.05),
            ):
                follower = pool.submit(follow, take, session)
                advance(0.1)
                steps.wait()
            steps.wait()
            expect("the end of the first block leaves the new entry alone", follower.exception(), None)


def test_election(lab: Lab) -> None:
    member = lab.member().start()
    holdfast = connect(member)
    with holdfast.leadership("boss/eu", "nested", ttl=TTL), holdfast.leadership("boss", "python", ttl=TTL):
        swift = lab.start(
            "swift",
            *command(
                member,
                "elect",
                "boss",
                "swift",
                "--lock-delay=10m",
                "--",
                "sh",
                "-c",
                "echo leads; exec sleep 600",
            ),
        )
        wait_until("Swift waits", lambda: len(holdfast.get_prefix("boss/")) == 3)
        holdfast.put("k", "fenced")
        expect("Python leads", (holdfast.leader("boss").text, "leads" in swift.output()), ("python", False))
    swift.wait_for_output("leads")
    with raises("Swift leads", client.Busy), holdfast.leadership("boss", wait=0.1, ttl=TTL):
        pass
    swift.kill()
    member.call("lease/revoke", ID=holdfast.leader("boss").lease)
    wait_until("its key is gone", lambda: not holdfast.leader("boss"))
    with raises("its lock delay counts", client.Busy), holdfast.leadership("boss", wait=0.1, ttl=TTL):
        pass


def test_data_below_an_election(lab: Lab) -> None:
    holdfast = connect(lab.member().start())
    with holdfast.session(ttl=TTL) as session:
        holdfast.put("boss/settings", "")
        holdfast.put("boss/status", "", session=session)
        expect("no ordinary key leads", holdfast.leader("boss"), None)
        with holdfast.leadership("boss", "python", wait=0, ttl=TTL) as leader:
            holdfast.put("k", "fenced")
            expect("a candidate does", holdfast.leader("boss").created, leader.token)


def test_write_on_release(lab: Lab) -> None:
    member = lab.member().start()
    holdfast = connect(member)
    holdfast.put("old/1", "")

    def entries() -> int:
        return int(member.call("maintenance/status")["raftIndex"])

    def count(writes: list[Put]) -> int:
        before = entries()
        with holdfast.lock("job", ttl=TTL) as lock:
            lock.write_on_release(*writes)
        return entries() - before

    for writes in [[], [Put("k", "1")]]:
        # A tick of the cluster's clock may come in between.
        expect("a lock takes two log entries", min(count(writes) for _ in range(20)), 2)
    for take in [holdfast.lock, holdfast.leadership]:
        with holdfast.session(ttl=TTL) as session:
            with take("job", session=session) as lock:
                lock.write_on_release(Put("k", "é" * 20_000, session), Delete("old/", prefix=True))
                expect("nothing is written in the block", holdfast.get("k").text, "1")
            written = holdfast.get("k")
            expect("its end writes", (written.text, written.lease), ("é" * 20_000, session.lease))
        holdfast.put("k", "1")
        with raises("an error of the block", KeyError), take("job", ttl=TTL) as lock:
            lock.write_on_release(Put("k", "failed"))
            raise KeyError
        with raises("a write that is rejected", client.InvalidRequest), take("job", wait=0, ttl=TTL) as lock:
            lock.write_on_release(Put("k", "twice"), Put("k", "twice"))
        with raises("a broken lease", client.LockLost), take("job", wait=0, ttl=TTL) as lock:
            lock.write_on_release(Put("k", "stale"))
            member.call("/holdfast/v1/locks/break", lease=lock._parent.lease)
        with raises("a block that has ended", client.LockLost):
            lock.write_on_release(Put("k", "late"))
    left = (holdfast.get("k").text, holdfast.get("old/1"), member.call("lease/leases").get("leases"))
    expect("none of these has written, or left a lease", left, ("1", None, None))


def test_several_locks(lab: Lab) -> None:
    member = lab.member().start()
    holdfast = connect(member)

    def transfer(names: list[str]) -> None:
        for _ in range(10):
            with holdfast.locks(names, ttl=TTL) as locks:
                locks.write_on_release(Put("count", str(int(holdfast.get("count").text) + 1)))

    holdfast.put("count", "0")
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(transfer, [["ann", "bob"], ["bob", "ann"], ["bob"], ["eve", "bob"]]))
    expect("any order works", holdfast.get("count").text, "40")
    with raises("one of them is lost", client.LockLost), holdfast.locks(["ann", "bob"], ttl=TTL) as locks:
        run(*command(member, "put", "k", "by a child"), environment={"HOLDFAST_FENCE": locks.fence})
        with raises("it does not wait for itself", client.InvalidRequest), holdfast.locks(["eve", "bob"], ttl=TTL):
            pass
        for wait in [0, 0.3]:
            with raises("the second is taken", client.Busy), connect(member).locks(["eve", "bob"], wait=wait, ttl=TTL):
                pass
        member.call("/holdfast/v1/locks/release", name="bob", token=locks.token)
        locks.lost.wait(DEADLINE_SECONDS)
    expect("nothing is left", len(holdfast.get_prefix("\0holdfast/lock/")), 0)


def test_lock_delay(lab: Lab) -> None:
    holdfast = connect(lab.member().start())
    with holdfast.session(ttl=TTL) as shared:
        for take, session in itertools.product([holdfast.lock, holdfast.leadership], [None, shared]):
            name = "shared" if session else "own"
            with take(name, lock_delay=600, ttl=TTL, session=session):
                pass
            with (
                raises("a release has no delay", client.LockLost),
                take(name, lock_delay=600, wait=0, max_hold=0.05, ttl=TTL, session=session) as lock,
            ):
                lock.lost.wait()
            with raises("a loss has", client.Busy), take(name, wait=0.1, ttl=TTL):
                pass


def test_lost_response_in_a_session(lab: Lab) -> None:
    holdfast = connect(lab.member().start())
    call = holdfast._core._cluster.call

    async def lose_response(request: client._calls.Call) -> object:
        patch.stop()
        await call(request)
        raise client.Unavailable("the test has dropped the response", Outcome.UNKNOWN)

    patch = mock.patch.object(holdfast._core._cluster, "call", lose_response)
    with holdfast.session(ttl=TTL) as session:
        for take in [holdfast.lock, holdfast.leadership, lambda name, **terms: holdfast.locks([name, "b"], **terms)]:
            for given in [session, None]:
                patch.start()
                with raises("the attempt fails", client.Unavailable), take("a", wait=0, ttl=TTL, session=given):
                    pass
                with take("a", wait=0, ttl=TTL) as hold:
                    expect("and leaves no entry", hold.valid)


def test_deadlock(lab: Lab) -> None:
    member = lab.member().start()
    holdfast, both = connect(member), threading.Barrier(2, timeout=DEADLINE_SECONDS)

    def job(first: str, second: str) -> None:
        with holdfast.lock(first, ttl=TTL):
            both.wait()
            with holdfast.lock(second, ttl=TTL):
                pass

    with mock.patch.object(client._cluster.log, "warning") as warning, ThreadPoolExecutor(2) as pool:
        jobs = [pool.submit(job, "ann", "bob"), pool.submit(job, "bob", "ann")]
        try:
            wait_until("a waiter warns", lambda: "holdfast lock --break" in str(warning.call_args_list))
        finally:
            holder = member.call("/holdfast/v1/locks/describe", name="ann")["places"][0]
            member.call("lease/revoke", ID=holder["lease"])
        errors = [type(job.exception(DEADLINE_SECONDS)) for job in jobs]
    expect("one job ends, and the other goes on", errors, [client.LockLost, type(None)])


def test_locks_start_no_threads(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    holdfast, start, names = connect(member), threading.Thread.start, list[str]()
    with (
        stopped_clock() as advance,
        mock.patch.object(threading.Thread, "start", lambda thread: (names.append(thread.name), start(thread))),
        contextlib.ExitStack() as blocks,
    ):
        locks = [blocks.enter_context(holdfast.lock(f"job/{number}", ttl=1, max_hold=TTL)) for number in range(10)]
        first = max(lock._valid_until() for lock in locks)
        advance(0.5)
        wait_until("all are renewed", lambda: all(lock._valid_until() > first for lock in locks))
        wait_until("and watched", lambda: member.metrics()["etcd_debugging_mvcc_watcher_total"] == 10)
    expect("one timer does that", names, ["holdfast timer"])
    timer = next(iter(holdfast._core._runtime._timers.values()))
    wait_until("which ends by itself", lambda: not timer._bell)
    with mock.patch.object(client._timer, "_IDLE_SECONDS", TTL):
        with holdfast, holdfast.lock("job", ttl=TTL):
            pass
        wait_until("or when its client is closed", lambda: not timer._bell)
    named = Client(Settings(f"localhost:{member.port}", timeout=DEADLINE_SECONDS))
    with stopped_clock() as advance, named.session(ttl=1) as session:
        first = session._deadline
        session._cluster.state.idle.close(lambda _: True)
        advance(0.5)
        wait_until("a timer can look up a name", lambda: session._deadline > first)


def test_log_handler_in_the_timer(lab: Lab) -> None:
    member = lab.member().start()
    holdfast, other = connect(member), connect(member)
    with (
        mock.patch.object(client._cluster.log, "warning", lambda *_: other.put("log", "lost")),
        raises("the lock is lost", client.LockLost),
        holdfast.lock("job", ttl=TTL) as lock,
    ):
        member.call("/holdfast/v1/locks/release", name="job", token=lock.token)
        wait_until("it can use a client", lambda: member.get("log") == "lost")


def test_member_in_an_outage(lab: Lab) -> None:
    member, stop, begun = lab.member(LONG_LEASES).start(), threading.Event(), queue.Queue[Partition]()
    holdfast = connect(member)
    holdfast.create_group("orders", 2)

    def next_work() -> list[Partition]:
        return sorted((begun.get(timeout=DEADLINE_SECONDS) for _ in range(2)), key=lambda partition: partition.number)

    with stopped_clock() as advance, ThreadPoolExecutor(1) as pool:
        joined = pool.submit(
            holdfast.join, "orders", "a", lambda found: (begun.put(found), found.stopped.wait()), stop=stop, ttl=2
        )
        try:
            before = next_work()
            member.kill()
            advance(5)
            wait_until("the work stops", lambda: all(partition.stopped.is_set() for partition in before))
            member.start()
            after = next_work()
            expect("it resumes with its lease", after[0]._parent.lease, before[0]._parent.lease)
            expect("in new epochs", [after[at].token > before[at].token for at in range(2)], [True, True])
            holdfast.under(after[0]).put("k", "fenced")
            with raises("the old ones are stale", client.LockLost):
                connect(member, fences=[before[0].fence]).put("k", "stale")
        finally:
            stop.set()
        joined.result()


def test_asyncio(lab: Lab) -> None:
    member = lab.member().start()

    async def count(holdfast: AsyncClient) -> None:
        async with holdfast.lock("job", ttl=TTL):
            await holdfast.put("count", str(int((await holdfast.get("count")).text) + 1))

    async def after_block(holdfast: AsyncClient) -> None:
        await released.wait()
        with raises("a task that outlives the block keeps its token", client.LockLost):
            await holdfast.put("k", "late")
        async with holdfast.lock("job", ttl=TTL):
            await holdfast.put("k", "under a lock of its own")
        with raises("and has the old token again afterwards", client.LockLost):
            await holdfast.put("k", "late")

    released = asyncio.Event()

    async def main() -> None:
        async with AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS)) as holdfast:
            await holdfast.put("count", "0")
            await asyncio.gather(*(count(holdfast) for _ in range(40)))
            expect("tasks exclude each other", (await holdfast.get("count")).text, "40")
            with raises("a loss cancels the block", client.LockLost):
                async with holdfast.session(ttl=TTL) as session, holdfast.lock("job", session=session):
                    member.call("lease/revoke", ID=session.lease)
                    await asyncio.sleep(600)
            async with holdfast.lock("job", ttl=TTL):
                later = asyncio.create_task(after_block(holdfast))
            released.set()
            await later
            with raises("a value that is too large", client.InvalidRequest):
                await holdfast.put("k", "x" * 20_000_000)
            async with AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS)).lock("job", ttl=TTL):
                waiter = asyncio.create_task(count(holdfast))
                await asyncio.to_thread(wait_for_waiter, member, "job")
                with raises("a waiter can be cancelled", asyncio.TimeoutError):
                    await asyncio.wait_for(waiter, 0.01)
            await count(holdfast)

    asyncio.run(main())


def test_asyncio_habits(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    holdfast, tokens = AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS)), list[int]()

    @holdfast.lock("job", ttl=TTL)
    async def job() -> None:
        tokens.append(holdfast._holds()[0].token)
        await holdfast.put("k", "fenced")

    async def main() -> None:
        await asyncio.gather(job(), job(), job())
        expect("each call of a decorated function has a token of its own", len(set(tokens)), 3)
        has_gone_on = False
        with raises("the outer block raises", client.LockLost):
            async with holdfast.session(ttl=TTL) as session:
                with contextlib.suppress(client.LockLost):
                    async with holdfast.lock("inner", session=session):
                        session._lose("the test ends it")
                        await asyncio.sleep(600)
                has_gone_on = True
        expect("an inner block does not swallow the cancellation of the outer one", has_gone_on, False)

    asyncio.run(main())


class UncountedTask(asyncio.Task):
    """A task as in Python 3.10."""

    def __getattribute__(self, name: str) -> object:
        if name in ("cancelling", "uncancel"):
            raise AttributeError(name)
        return super().__getattribute__(name)


def test_cancelled_cleanup(lab: Lab) -> None:
    holdfast = AsyncClient(Settings(lab.member().start().url, timeout=DEADLINE_SECONDS))

    async def block(causes: list[str], through: Callable[..., Awaitable[object]]) -> None:
        async with holdfast.session(ttl=TTL) as outer, holdfast.lock("job", ttl=TTL) as lock:
            actions = {
                "cancel": asyncio.current_task().cancel,
                "loss": lambda: lock._lose("-", is_expected=True),
                "outer loss": lambda: outer._lose("-", is_expected=True),
            }

            async def wait(cause: str) -> None:
                asyncio.get_running_loop().call_soon(actions[cause])
                await asyncio.sleep(DEADLINE_SECONDS)

            try:
                await through(wait(causes[0]))
            finally:
                for cause in causes[1:]:
                    await wait(cause)

    async def main() -> None:
        cases = [
            *itertools.product(
                [["loss"], ["loss", "cancel"], ["cancel", "loss"]],
                [lambda work: work, asyncio.create_task, asyncio.gather],
            )
        ]
        cases.append((["loss", "outer loss"], lambda work: work))
        for kind, (causes, through) in itertools.product([asyncio.Task, UncountedTask], cases):
            seen = causes if kind is asyncio.Task and sys.version_info[:2] != (3, 10) else causes[:1]
            error = asyncio.CancelledError if "cancel" in seen else client.LockLost
            with raises(f"{kind.__name__}: {', then '.join(causes)}, through {through.__name__}", error):
                await kind(block(causes, through))

    asyncio.run(main())


def test_generator_in_other_threads(lab: Lab) -> None:
    """Web frameworks run each step of a generator in a thread of a pool."""
    member = lab.member().start()

    def steps(holdfast: Client) -> Iterator[None]:
        with holdfast.lock("job", ttl=TTL):
            yield
            holdfast.put("key", "stale")

    def in_thread(step: Callable[[], object]) -> None:
        asyncio.run(asyncio.to_thread(step))

    with connect(member) as holdfast:
        in_thread((lost := steps(holdfast)).__next__)
        member.call("lease/revoke", ID=member.call("lease/leases")["leases"][0]["ID"])
        with raises("a later step has no block", client.InvalidRequest):
            in_thread(lost.__next__)
        expect("it has written nothing", member.get("key"), None)


def test_blocks_do_not_end_unnoticed(lab: Lab) -> None:
    member = lab.member().start()
    with connect(member) as holdfast, contextlib.ExitStack() as stack:

        async def enter() -> client.Hold:
            return stack.enter_context(holdfast.lock("job", ttl=TTL))

        @holdfast.lock("other", ttl=TTL)
        def steps() -> Iterator[None]:
            yield

        with raises("a decorated generator", TypeError):
            steps()
        with raises("a decorated context manager", TypeError):
            holdfast.lock("other", ttl=TTL)(contextlib.contextmanager(steps.__wrapped__))()

        with holdfast.lock("job", ttl=TTL):
            outliving = contextvars.copy_context()
        expect("a blocking lock outlasts the event loop in which it was entered", asyncio.run(enter()).valid)
        with raises("the lock is taken", client.Busy):
            outliving.run(holdfast.lock("job", ttl=TTL, wait=0).__enter__)
        with raises("a failed attempt leaves the old token", client.LockLost):
            outliving.run(holdfast.put, "key", "stale")


def test_loss_in_a_generator(lab: Lab) -> None:
    member = lab.member().start()

    async def items(holdfast: AsyncClient) -> AsyncIterator[None]:
        async with holdfast.lock("job", ttl=TTL):
            yield

    async def read() -> None:
        holdfast = AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS))
        async with holdfast, contextlib.aclosing(items(holdfast)) as generator:
            async for _ in generator:
                member.call("lease/revoke", ID=member.call("lease/leases")["leases"][0]["ID"])
                await asyncio.sleep(DEADLINE_SECONDS)

    with raises("its reader", client.LockLost):
        asyncio.run(read())


def test_abandoned_generator(lab: Lab) -> None:
    """The event loop closes it in another task, which cannot take its block out of the reader's context."""
    settings, closed = Settings(lab.member().start().url, timeout=DEADLINE_SECONDS), asyncio.Event()

    async def items(holdfast: AsyncClient) -> AsyncIterator[None]:
        try:
            async with holdfast.lock("items", ttl=TTL):
                yield
        finally:
            closed.set()

    async def main() -> None:
        async with AsyncClient(settings) as holdfast:
            async for _ in items(holdfast):
                break
            await closed.wait()
            with raises("the reader is in a block that has ended", client.LockLost):
                await holdfast.put("k", "1")
            async with contextlib.aclosing(items(holdfast)) as generator:
                async for _ in generator:
                    expect("it can take the lock again", await holdfast.put("k", "1") > 0)

    asyncio.run(main())


def test_blocked_loop(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    holdfast = AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS))

    async def main() -> None:
        loop, turns = asyncio.get_running_loop(), queue.Queue[object]()
        schedule, loop.time = loop.call_soon_threadsafe, client._runtime.clock

        async def block(seconds: float) -> None:
            """One turn of the loop, which lasts until the timer waits for the next one."""
            for _ in range(2):
                turns.get(timeout=DEADLINE_SECONDS)
            advance(seconds)
            await asyncio.sleep(0)
            await asyncio.sleep(0)

        loop.call_soon_threadsafe = lambda *call: turns.put(schedule(*call))
        count = 0
        with raises("a loop that hangs loses its lock", client.LockLost):
            async with holdfast.lock("job", ttl=10) as lock:
                connecting = asyncio.create_task(holdfast._cluster._dial(holdfast._cluster.directory.any(), 1))
                while count < 40:
                    await block(1)
                    count += 1
                wait_until("a renewal is due", lambda: turns.qsize() == 2)
                deadline = lock._valid_until()
                time.sleep(0.2)
                expect("it waits for the loop", (lock._valid_until(), turns.qsize()), (deadline, 2))
                await block(10)
                await loop.create_future()
        expect("one that is blocked for a second in each turn keeps it", count, 40)
        expect("and can connect", connecting.exception(), None)

    with stopped_clock() as advance, mock.patch.object(client._holds.Lease, "_due", lambda _: 0):
        asyncio.run(main())


def test_end_of_the_loop(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    holdfast = AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS))

    async def serve(held: asyncio.Event) -> None:
        async with holdfast.lock("job", ttl=0.2) as lock:
            try:
                held.set()
                await asyncio.sleep(DEADLINE_SECONDS)
            finally:
                for _ in range(5):
                    before, until = lock._valid_until(), time.monotonic() + DEADLINE_SECONDS
                    advance(0.1)
                    while lock._valid_until() == before and time.monotonic() < until:
                        await asyncio.sleep(0.01)
                await holdfast.put("state", "saved")

    async def main() -> object:
        task = asyncio.create_task(serve(held := asyncio.Event()))
        await held.wait()
        return task

    with stopped_clock() as advance:
        asyncio.run(main())
        expect("cleanup that takes longer than the TTL keeps its lock", member.get("state"), "saved")
        block = holdfast.session(ttl=0.2)
        with contextlib.closing(asyncio.new_event_loop()) as loop:
            session = loop.run_until_complete(block.__aenter__())
        wait_until("the renewals end with a loop that is closed", lambda: "closed" in session._lease._end)
        asyncio.run(block.__aexit__(None, None, None))


def test_thread_limit(lab: Lab) -> None:
    member = lab.member().start()
    with (
        mock.patch.object(threading.Thread, "start", side_effect=RuntimeError("can't start new thread")),
        raises("a lock that nothing could renew", RuntimeError),
        connect(member).lock("job", ttl=TTL),
    ):
        pass
    expect("is released", member.call("lease/leases").get("leases"), None)


def test_names_and_topics(lab: Lab) -> None:
    member = lab.member().start()
    holdfast = connect(member)
    for create in [
        lambda: holdfast.create_namespace("users", ["unicode"]),
        lambda: holdfast.create_topic("orders"),
        lambda: holdfast.create_group("g", 2),
    ]:
        expect("it is created once", [create(), create()], [True, False])
    expect("a namespace may have further steps", holdfast.create_namespace("users"), False)
    with raises("but must have those that are asked for", client.Conflict):
        holdfast.create_namespace("users", ["unicode", "lookalike"])
    with raises("a group must have the partitions that are asked for", client.Conflict):
        holdfast.create_group("g", 3)
    holdfast.claim("users", "Ann", "7", ttl=600, metadata="m")
    holdfast.confirm_claim("users", "ann", "7")
    with raises("a name has one owner", client.Conflict):
        holdfast.claim("users", "ANN", "8")
    with raises("its text does not change the error", client.Conflict):
        for owner in "12":
            holdfast.claim("users", "authentication failed", owner)
    expect("a rename keeps the metadata", holdfast.rename_claim("users", "ann", "Anna", "7").metadata, b"m")
    expect(
        "a claim is found",
        (holdfast.find_claim("users", "ANNA").name, holdfast.find_claim("users", "ann")),
        ("Anna", None),
    )
    holdfast.release_claim("users", "anna", "7")
    with holdfast.subscribe("orders") as messages:
        expect("offsets", holdfast.publish("orders", "a", b"", "c"), 1)
        expect("a subscriber", [next(messages).text for _ in range(3)], ["a", "", "c"])
    holdfast.create_topic("erased")
    holdfast.erase_message("erased", holdfast.publish("erased", "a", "b", "c", "d"))
    holdfast.erase_message("erased", 3)
    with holdfast.subscribe("erased", "oldest") as messages:
        expect("a subscriber sees an erasure", [next(messages).erased for _ in range(4)], [True, False, True, False])
    with holdfast.consume("erased", "reader") as messages:
        expect("a consumer skips it", [next(messages).text, messages.next_batch()[0].text], ["b", "d"])
    with raises("a consumer fails", KeyError), holdfast.consume("orders", "eu/mailer", ttl=TTL) as messages:
        for message in messages:
            {"a": 1}[message.text]
    with holdfast.consume("orders", "eu/mailer", ttl=TTL) as messages:
        expect("the message that failed comes again", next(messages).offset, 2)
        messages.commit()
        subscribe = command(member, "topic", "subscribe", "orders", "--at-most-once", "--consumer=eu/mailer",
                            "--no-follow")
        expect("it has the lock of Swift's consumers", attempt(*subscribe).returncode, 1)
    expect("Swift continues", run(*subscribe), "c\n")


def test_reset_of_a_consumer(lab: Lab) -> None:
    member = lab.member().start()
    holdfast, reset = connect(member), command(member, "topic", "reset", "orders", "mailer", "--to", "oldest")
    holdfast.create_topic("orders")
    holdfast.publish("orders", "a", "b", "c")
    with holdfast.consume("orders", "mailer", ttl=TTL) as messages:
        expect("the first messages", [next(messages).text for _ in range(2)], ["a", "b"])
        run(*reset)
        wait_until("a commit is due", lambda: client._runtime.clock() > messages._consumer._progress.paused_until)
        expect("a busy consumer goes back", [next(messages).text for _ in range(3)], ["a", "b", "c"])
        messages.commit()
        run(*reset)
        expect("so does one without messages", next(messages).text, "a")
    with (
        mock.patch.object(client._locks.Locks, "_watch_entry", mock.AsyncMock()),
        raises("a takeover is no reset", client.LockLost),
        holdfast.consume("orders", "mailer", ttl=TTL) as messages,
        ThreadPoolExecutor() as pool,
    ):

        @holdfast.independent()
        def take_over() -> None:
            with holdfast.consume("orders", "mailer", ttl=TTL):
                pass

        next(messages)
        member.call("lease/revoke", ID=member.call("lease/leases")["leases"][0]["ID"])
        pool.submit(take_over).result()
        next(messages)


def test_reset_with_nothing_to_commit(lab: Lab) -> None:
    member = lab.member().start()
    holdfast, reset = connect(member), command(member, "topic", "reset", "orders", "mailer", "--to")
    holdfast.create_topic("orders", max_messages=2)
    holdfast.publish("orders", "a", "b")
    with stopped_clock(), holdfast.consume("orders", "mailer", ttl=TTL) as messages:
        next(messages)
        messages.commit()
        run(*reset, "next")
        holdfast.publish("orders", "c", "d")
        expect("a skipped message is not delivered", next(messages).text, "c")
        messages.commit()
        expect("without a reset none is skipped", next(messages).text, "d")
    for text in "efghijkl":
        holdfast.publish("orders", *[text] * 300)
    with stopped_clock(), holdfast.consume("orders", "mailer", ttl=TTL) as messages:
        with raises("the next message was deleted", client.HistoryGone):
            next(messages)
        run(*reset, "next")
        holdfast.publish("orders", "m")
        expect("a reset ends the error", next(messages).text, "m")


@contextlib.contextmanager
def members(holdfast: Client, group: str, names: str, work: Callable[[Partition], None]) -> Iterator[None]:
    stop = threading.Event()
    with ThreadPoolExecutor(len(names)) as pool:
        joined = [pool.submit(holdfast.join, group, name, work, stop=stop, ttl=TTL, metadata=name) for name in names]
        try:
            yield
        finally:
            stop.set()
            for member in joined:
                member.result()


def test_partitions(lab: Lab) -> None:
    member = lab.member().start()
    holdfast, inside, overlaps = connect(member), dict[int, int](), queue.Queue[int]()
    holdfast.create_group("orders", 6)

    def work(partition: Partition) -> None:
        if inside.setdefault(partition.number, partition.token) != partition.token:
            overlaps.put(partition.number)
        partition.stopped.wait()
        time.sleep(0.2)
        holdfast.put(f"last/{partition.number}", "written after the recall")
        del inside[partition.number]

    def owners() -> list[str]:
        table = holdfast.partition_table("orders")
        return sorted({owner.name for key in range(99) if (owner := table.owner_of(str(key)))})

    with members(holdfast, "orders", "a", work):
        wait_until("one member has all", lambda: len(inside) == 6)
        with members(holdfast, "orders", "b", work):
            wait_until("they share", lambda: owners() == ["a", "b"] and len(inside) == 6)
            expect("work that is recalled can still write", len(holdfast.get_prefix("last/")) > 0)
        wait_until("the first has all again", lambda: len(inside) == 6)
        # Work that loses its lease fails, and stays in `inside`.
        expect("no partition ran twice", overlaps.empty())
        before = dict(inside)
        for lease in member.call("lease/leases")["leases"]:
            member.call("lease/revoke", ID=lease["ID"])
        wait_until(
            "it joins again",
            lambda: owners() == ["a"] and holdfast.partition_table("orders").revision > max(before.values()),
        )
    expect("they have left", holdfast.partition_table("orders").members, [])
    with raises("an error of the work ends the member", ZeroDivisionError):
        holdfast.join("orders", "a", lambda _: 1 / 0, ttl=TTL)


def test_ends_of_work(lab: Lab) -> None:
    member, stop = lab.member().start(), threading.Event()
    holdfast, start = connect(member), threading.Thread.start
    holdfast.create_group("orders", 4)
    holdfast.create_group("single", 1)

    def fail(partition: Partition) -> None:
        stop.set()
        partition.stopped.wait()
        raise failure("the last write")

    def start_no_work(thread: threading.Thread) -> None:
        if "partition" in thread.name:
            raise RuntimeError
        start(thread)

    for failure in [ValueError, client.Unavailable, client.LockLost]:
        stop.clear()
        with raises("work that fails as the member stops", failure):
            holdfast.join("single", "a", fail, stop=stop, ttl=TTL)
    with mock.patch.object(threading.Thread, "start", start_no_work), raises("no thread for the work", RuntimeError):
        holdfast.join("single", "a", fail, ttl=TTL)
    if sys.version_info[:2] != (3, 10):
        with raises("the errors of a TaskGroup", client.Unavailable), holdfast.session(ttl=TTL):
            raise ExceptionGroup("tasks", [client.Unavailable("one"), ExceptionGroup("more", [client.LockLost("two")])])
    with raises("a write with a session that was revoked", client.LockLost), holdfast.session(ttl=TTL) as session:
        member.call("lease/revoke", ID=session.lease)
        holdfast.put("key", "value", session=session)

    async def lose_at_the_stop(partition: Partition) -> None:
        stop.set()
        try:
            await asyncio.sleep(DEADLINE_SECONDS)
        finally:
            partition._lose("the test ends it")
            await asyncio.sleep(DEADLINE_SECONDS)

    def fail_at_a_loss(partition: Partition) -> None:
        partition._lose("the test ends it")
        raise ValueError

    with raises("work that fails after a loss", ValueError):
        holdfast.join("single", "a", fail_at_a_loss, ttl=TTL)
    stop.clear()
    with raises("a loss that cancels the last cleanup", client.LockLost):
        worker = AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS))
        asyncio.run(worker.join("single", "a", lose_at_the_stop, stop=stop, ttl=TTL, grace=0))

    async def in_a_thread(partition: Partition) -> None:
        await asyncio.to_thread(fail, partition)

    stop.clear()
    with raises("work that waits for a thread is not cancelled", failure := KeyError):
        asyncio.run(worker.join("single", "a", in_a_thread, stop=stop, ttl=TTL))
    steps = list[str]()

    async def work(_: Partition) -> None:
        steps.append("began")
        try:
            await asyncio.sleep(DEADLINE_SECONDS)
        finally:
            for _turn in range(20):
                await asyncio.sleep(0)
            steps.append("cleaned up")

    async def main() -> None:
        worker = AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS))
        joined = asyncio.create_task(worker.join("orders", "a", work, ttl=TTL))
        while len(steps) < 4 and not joined.done():
            await asyncio.sleep(0.01)

    asyncio.run(main())
    expect("the end of the loop cancels the work only once", steps.count("cleaned up"), 4)


def test_grace_period(lab: Lab) -> None:
    member, stop, steps = lab.member().start(), threading.Event(), list[str]()
    holdfast = AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS))
    connect(member).create_group("single", 1)

    async def finish(partition: Partition) -> None:
        expect("a wait can time out", await partition.wait_stopped(0), False)
        stop.set()
        expect("or end at the stop", await partition.wait_stopped())
        await holdfast.put("last", "written")

    async def ignore(_: Partition) -> None:
        stop.set()
        try:
            await asyncio.sleep(DEADLINE_SECONDS)
        except asyncio.CancelledError:
            steps.append("cancelled")
            raise

    for work, grace in [(finish, None), (ignore, 0.01)]:
        stop.clear()
        asyncio.run(holdfast.join("single", "a", work, stop=stop, ttl=TTL, grace=grace))
    expect("work that returns in time makes its last write", member.get("last"), "written")
    expect("other work is cancelled", steps, ["cancelled"])


def test_blocks_around_work(lab: Lab) -> None:
    member, stop, steps = lab.member().start(), threading.Event(), list[object]()
    holdfast = AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS))
    connect(member).create_group("single", 1)

    async def in_a_lock(partition: Partition) -> None:
        def work() -> None:
            stop.set()
            partition.stopped.wait()
            steps.append(lock.lost.wait(0.3))

        async with holdfast.lock("job", ttl=TTL) as lock:
            await asyncio.to_thread(work)

    asyncio.run(holdfast.join("single", "a", in_a_lock, stop=stop, ttl=TTL))
    expect("a lock around a thread outlasts it", steps, [False])

    async def lose_the_lock() -> None:
        async def work(_: Partition) -> None:
            lock._lose("the test ends it")
            await asyncio.sleep(DEADLINE_SECONDS)
            steps.append("ran on")

        async with holdfast.lock("job", ttl=TTL) as lock:
            await holdfast.join("single", "a", work, ttl=TTL)

    with raises("a lock around the member is lost", client.LockLost):
        asyncio.run(lose_the_lock())
    expect("its work gets no grace period", "ran on" not in steps)

    async def end_the_loop() -> None:
        async def work(partition: Partition) -> None:
            began.set()
            try:
                await asyncio.sleep(DEADLINE_SECONDS)
            finally:
                deadline = partition._parent._deadline
                await asyncio.sleep(0.5)
                steps.append("not renewed" if partition._parent._deadline == deadline else "renewed")

        began = asyncio.Event()
        steps.append(asyncio.create_task(holdfast.join("single", "a", work, ttl=TTL)))
        await began.wait()

    with mock.patch.object(client._holds.Lease, "_due", lambda lease: lease._runtime.now() + 0.05):
        asyncio.run(end_the_loop())
    expect("work keeps its session at the end of the loop", steps[-1], "renewed")
    start = holdfast._runtime.start_work

    def cancel_at_once(work: object, name: str) -> None:
        start(work, name)
        for each in asyncio.all_tasks():
            each.cancel()

    with (
        mock.patch.object(holdfast._runtime, "start_work", cancel_at_once),
        raises("no first step", asyncio.CancelledError),
    ):
        asyncio.run(holdfast.join("single", "a", in_a_lock, ttl=TTL))


def test_join_outlasts_a_block(lab: Lab) -> None:
    member, stop, steps = lab.member().start(), threading.Event(), list[str]()
    holdfast = AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS))
    began, joins = asyncio.Semaphore(0), list[asyncio.Task[None]]()

    async def inner(partition: Partition) -> None:
        began.release()
        await partition.wait_stopped()
        await asyncio.sleep(0.2)
        await holdfast.put("last", "written")
        steps.append("ended")

    async def start(_: object) -> None:
        joins.append(asyncio.create_task(holdfast.join("inner", "a", inner, ttl=TTL)))
        await began.acquire()
        stop.set()

    async def cancel_itself(partition: Partition) -> None:
        stop.set()
        await partition.wait_stopped()
        raise asyncio.CancelledError

    async def main() -> None:
        with holdfast.independent():
            for group in ["inner", "outer"]:
                await holdfast.create_group(group, 1)
        await holdfast.join("outer", "a", start, stop=stop, ttl=TTL)
        expect("a partition waits for a member inside it", steps, ["ended"])
        async with holdfast.session(ttl=TTL) as session:
            await start(session)
        for join in joins:
            with raises("the end of the block stops the member", client.LockLost):
                await join
        stop.clear()
        with raises("a cancellation that is not the client's is an error", RuntimeError):
            await holdfast.join("outer", "a", cancel_itself, stop=stop, ttl=TTL)

    asyncio.run(main())


def test_own_changes(lab: Lab) -> None:
    member = lab.member().start()
    holdfast, prefix = connect(member), "\0holdfast/partition/wide/"
    holdfast.create_group("wide", 3)

    def call(method: str, **fields: object) -> dict:
        return member.call(f"/holdfast/v1/partitions/{method}", group="wide", **fields)

    def join(name: str) -> str:
        return call("join", member={"name": name}, lease=member.call("lease/grant", TTL=TTL)["ID"])["member"]

    first, own = join("a"), join("b")
    connection = http.client.HTTPConnection(member.endpoint, timeout=DEADLINE_SECONDS)
    keys = json.dumps({"create_request": client._wire.key_range(prefix, True)})
    connection.request("POST", "/v3/watch", keys, {"Holdfast-Partition-Member": own})
    (responses := connection.getresponse()).readline()
    join("c")
    left = call("release", member=first, leave=True)["header"]["revision"]
    events = [event["kv"] for event in json.loads(responses.readline())["result"]["events"]]
    expect(
        "a member hears only of the partitions that it gets",
        [(event["key"], event["mod_revision"]) for event in events],
        [(encode(f"{prefix}table/" + "\0" * 8), left)],
    )


def test_second_interrupt(lab: Lab) -> None:
    holdfast, running, may_return = connect(lab.member().start()), threading.Event(), threading.Event()
    holdfast.create_group("orders", 1)
    signal = holdfast._core._runtime.signal
    wait, interrupts = signal.wait, [KeyboardInterrupt, KeyboardInterrupt]

    def interrupted(*arguments: object) -> object:
        if running.is_set() and interrupts and threading.current_thread() is threading.main_thread():
            raise interrupts.pop()
        return wait(*arguments)

    with (
        raises("a second Ctrl-C ends the wait", KeyboardInterrupt),
        holdfast.lock("own", ttl=TTL),
        holdfast.session(ttl=TTL) as session,
        holdfast.lock("shared", session=session),
        mock.patch.object(signal, "wait", interrupted),
    ):
        holdfast.join("orders", "a", lambda _: (running.set(), may_return.wait()), ttl=TTL)
    expect("the locks around it stay", len(holdfast.get_prefix("\0holdfast/lock/")), 2)
    expect("work that runs keeps its partition", bool(holdfast.partition_table("orders").owner_of("k")))
    may_return.set()
    wait_until("the member leaves after its work", lambda: not holdfast.partition_table("orders").members)
    wait_until("and the locks go", lambda: not holdfast.get_prefix("\0holdfast/lock/"))


def test_routing_after_splits(lab: Lab) -> None:
    """The cluster's own answers, which Swift computes, are the vectors."""
    member = lab.member().start()
    holdfast, keys = connect(member), [f"{number:03}" for number in range(300)]

    def work(partition: Partition) -> None:
        loads = {key: 50.0 if key < "040" else 1.0 for key in keys if partition.contains(key)}
        partition.report(sum(loads.values()), loads)
        partition.stopped.wait()

    for group, flags in [("hashes", "--partitions=2"), ("ranges", "--boundaries=150")]:
        run(*command(member, "partition", "configure", group, flags, "--balance=load", "--split", "--round=1s"))
        with members(holdfast, group, "abc", work):
            wait_until(
                "partitions split",
                lambda group=group: len(set(map(holdfast.partition_table(group).partition_of, keys))) > 3,
            )
            run(*command(member, "partition", "configure", group, "--balance=count", "--split=false"))
        table = holdfast.partition_table(group)
        probes = [*keys, "1", "é", "\U0001f600", "150\0"]
        found = [
            member.call("/holdfast/v1/partitions/find", group=group, key=encode(key))["places"][0] for key in probes
        ]
        expect(
            f"{group}: Python routes as Swift",
            list(map(table.partition_of, probes)),
            [place.get("partition", 0) for place in found],
        )


def test_tls_and_users(lab: Lab) -> None:
    authority = Authority(lab.folder, "clients")
    authority.issue("member")
    flags = ["--cert-file", "member.crt", "--key-file", "member.key", "--bcrypt-cost", "4"]
    member = lab.cluster(1, tls=authority.client_context(), flags=flags).start()[0]
    member.enable_authentication("ann", "secret")
    holdfast = connect(member, cacert="clients.crt", user="root:secret")
    with holdfast.lock("job", ttl=TTL):
        holdfast.put("k", "1")
    run(*command(member, "--cacert=clients.crt", "--user=root:secret", "quota", "clear", "tokens"))
    expect("it logs in again", holdfast.get("k").text, "1")
    settings = Settings(member.endpoint, cacert="clients.crt", user="root", password="secret", timeout=DEADLINE_SECONDS)
    expect("asyncio has TLS", asyncio.run(AsyncClient(settings).get("k")).text, "1")
    for user in ["", "ann:secret", "root:wrong"]:
        with raises(f"user {user!r} is denied", client.PermissionDenied):
            connect(member, cacert="clients.crt", user=user).publish("topic", "")
    with raises("a session ends if it cannot release", client.LockLost), holdfast.session(ttl=TTL) as session:
        with holdfast.lock("job", session=session):
            change = ["user", "passwd", "root", "--new-user-password=changed"]
            run(*command(member, "--cacert=clients.crt", "--user=root:secret", *change))
        session.lost.wait(DEADLINE_SECONDS)

    def is_distrusted() -> bool:
        try:
            Client(Settings(member.url, timeout=0.3)).get("k")
        except client.Unavailable as error:
            return "CERTIFICATE_VERIFY_FAILED" in error.message
        raise Failure("it accepts a certificate that it does not trust")

    expect("a certificate that it does not trust", wait_until("a handshake ends in time", is_distrusted))


def test_database(_: Lab) -> None:
    database = sqlite3.connect(":memory:")
    database.executescript("CREATE TABLE fences (name text, token bigint); INSERT INTO fences VALUES ('report', 0)")
    for token in [10**15, 10**15]:
        client.fence_transaction(database, "report", token)
        database.commit()
    with raises("a lower token is rejected", client.LockLost):
        client.fence_transaction(database, "report", 7)
    with raises("a missing row is no stale token", LookupError):
        client.fence_transaction(database, "other", 7)
    database.isolation_level = None
    for connection in [database, types.SimpleNamespace(cursor=database.cursor, connection=database)]:
        with raises("it needs a transaction, also in a framework's wrapper", ValueError):
            client.fence_transaction(connection, "report", 10**15)


def test_one_https_endpoint_secures_the_others(_: Lab) -> None:
    endpoints = client._settings.Configuration(Settings("https://127.0.0.1:1,127.0.0.1:2")).endpoints
    expect("no password goes in plain text", [endpoint.tls is not None for endpoint in endpoints], [True, True])


def test_intermediate_authority(lab: Lab) -> None:
    root, team = Authority(lab.folder, "root"), Authority(lab.folder, "team")
    signer = ["-CA", root.file, "-CAkey", root.key]
    run("openssl", "req", "-x509", "-key", team.key, *signer, "-subj", "/CN=team", "-out", team.file)
    team.issue("member")
    trust = team.client_context()
    trust.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    member = lab.cluster(1, tls=trust, flags=["--cert-file", "member.crt", "--key-file", "member.key"]).start()[0]
    holdfast = connect(member, cacert="team.crt")
    holdfast.put("k", "v" * 1_000_000)
    expect("it is trusted without its root", len(holdfast.get("k").value), 1_000_000)
    with raises("the timer has TLS too", client.LockLost), holdfast.lock("job", ttl=TTL) as lock:
        member.call("/holdfast/v1/locks/release", name="job", token=lock.token)
        lock.lost.wait(DEADLINE_SECONDS)


def test_name_with_several_addresses(lab: Lab) -> None:
    """The first address accepts connections and never responds, and each lookup after a client's first one hangs."""
    authority, look_up = Authority(lab.folder, "ca"), socket.getaddrinfo
    authority.issue("member", hosts=["store"])
    flags = ["--cert-file", "member.crt", "--key-file", "member.key", LONG_LEASES]
    member = lab.cluster(1, tls=authority.client_context(), flags=flags).start()[0]
    settings = Settings(f"store:{member.port}", cacert="ca.crt", timeout=DEADLINE_SECONDS)
    permits, hanging = threading.Semaphore(0), list[str]()

    def addresses(host: str, *rest: object, **keywords: object) -> list[object]:
        if host == "store" and not permits.acquire(blocking=False):
            hanging.append(host)
            permits.acquire()
        ips = {"store": ["127.0.0.2", "127.0.0.1"], "other": ["127.0.0.1"]}.get(host, [host])
        return [found for ip in ips for found in look_up(ip, *rest, **keywords)]

    async def use(core: client.aio.Core) -> None:
        permits.release()
        await core._cluster.directory.begin(core._runtime, float("inf"), client._calls.unchecked)
        core._cluster.state.address, count = core._cluster.directory.addresses[1], len(hanging)
        async with core.session(ttl=TTL) as session:
            core._cluster.directory._names["store"].asked_at -= 1
            core._cluster.state.idle.close(lambda _: True)
            await core.put("k", "v")
            wait_until("a new connection starts a lookup", lambda: len(hanging) > count)
            # With asyncio the renewals have connections of their own.
            renewer = core._cluster.renewer
            renewal = session._lease._renew(renewer, renewer.runtime.now() + DEADLINE_SECONDS)
            expect("writes and renewals go on while it hangs", client._threads.run_blocking(renewal))
        await core.close()

    def is_rejected(get: Callable[[Settings], object]) -> bool:
        try:
            get(Settings(f"other:{member.port}", cacert="ca.crt", timeout=0.3))
        except client.Unavailable as error:
            return "not valid for 'other'" in error.message
        raise Failure("it accepts a certificate for the address, and not for the name")

    with socket.create_server(("127.0.0.2", member.port)), mock.patch.object(socket, "getaddrinfo", addresses):
        cores = {client._threads.run_blocking: Client(settings)._core, asyncio.run: AsyncClient(settings)}
        for play, core in cores.items():
            permits = threading.Semaphore(0)
            play(use(core))
        for get in [lambda own: Client(own).get("k"), lambda own: asyncio.run(AsyncClient(own).get("k"))]:
            expect("TLS verifies the name", wait_until("a handshake ends in time", lambda get=get: is_rejected(get)))


def test_renewed_files_are_loaded(lab: Lab) -> None:
    authority = Authority(lab.folder, "ca")
    own = authority.issue("own")
    files = client._settings.Certificates(str(authority.file), str(own.file), str(own.key), False)
    first = files.current()
    own.key.write_text("half of a copy")
    expect("invalid ones are not", files.current() is first)
    authority.issue("own")
    expect("new connections use them", files.current() is not first)


def test_watch_from_before_a_lost_lock(lab: Lab) -> None:
    member = lab.member().start()
    events_after_loss = []
    with connect(member) as holdfast, holdfast.watch("key") as events:
        member.put("key")
        with contextlib.suppress(client.LockLost), holdfast.lock("job", ttl=TTL) as lock:
            member.call("lease/revoke", ID=member.call("lease/leases")["leases"][0]["ID"])
            wait_until("the lock is lost", lambda: not lock.valid)
            events_after_loss.append(events.next())
    expect("the former holder gets no event", events_after_loss, [])


def test_first_write_after_a_quiet_day(lab: Lab) -> None:
    """Operations/Close stands for the day without writes, and the restart for the end of the idle connection."""
    member = lab.member().start()

    def forget(client_id: str) -> None:
        member.call("/holdfast/v1/operations/close", client=client_id)
        member.stop()
        member.start()

    async def write_twice() -> int:
        async with AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS)) as holdfast:
            first = await holdfast.put("weekly", "1")
            forget(holdfast._cluster.state.known["client"])
            return await holdfast.put("weekly", "2") - first

    with connect(member) as holdfast:
        first = holdfast.put("weekly", "1")
        forget(holdfast._core._cluster.state.known["client"])
        expect("it is applied once", holdfast.put("weekly", "2") - first, 1)
    expect("also with asyncio", asyncio.run(write_twice()), 1)


def test_reader_ends_with_its_block(lab: Lab) -> None:
    member = lab.member().start()

    async def main() -> None:
        async with AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS)) as holdfast:
            async with holdfast.watch("key") as events:
                reading = asyncio.create_task(events.next())
                await asyncio.sleep(0)
            await holdfast.put("key", "late")
            with raises("it gets no later event", client.InvalidRequest):
                await reading

    asyncio.run(main())


def test_lock_of_the_parent_has_any_name(lab: Lab) -> None:
    member = lab.member().start()
    fence = run(*command(member, "lock", "büro", "--", "printenv", "HOLDFAST_FENCE")).strip()
    holdfast = Client(Settings(member.url, timeout=DEADLINE_SECONDS, fences=[fence]))
    with raises("it would wait for itself", client.InvalidRequest), holdfast.lock("büro", ttl=TTL):
        pass


def test_many_writes_while_a_member_ends(lab: Lab) -> None:
    cluster = lab.cluster().start()

    async def write() -> None:
        async with AsyncClient(Settings(cluster.endpoints, timeout=DEADLINE_SECONDS * 3)) as holdfast:
            await holdfast.put("first", "")
            writes = [asyncio.create_task(holdfast.put(f"many/{number}", "")) for number in range(1_500)]
            await asyncio.wait(writes, return_when=asyncio.FIRST_COMPLETED)
            expect("the others wait for their turn", len(holdfast._cluster.state.writes.open) <= 128)
            next(one for one in cluster if one.endpoint == str(holdfast._cluster.state.address)).kill()
            expect("each is applied once", len(set(await asyncio.gather(*writes))), 1_500)
            expect("and none twice", all(item.created == item.modified for item in await holdfast.get_prefix("many/")))
            reads = [asyncio.create_task(holdfast.get("first")) for _ in range(500)]
            await asyncio.sleep(0)
            expect("reads take turns too", len(holdfast._cluster.state.reads.open), 128)
            expect("and all succeed", all(await asyncio.gather(*reads)))

    asyncio.run(write())


def test_prefix_during_a_compaction(lab: Lab) -> None:
    member = lab.member().start()
    with connect(member) as holdfast, mock.patch.object(client._keys, "_PAGE_KEYS", 2):
        for number in range(3):
            holdfast.put(f"keys/{number}", "")
        call = holdfast._core._cluster.call

        async def call_and_compact(request: client._calls.Call) -> object:
            patch.stop()
            page = await call(request)
            member.call("kv/compaction", revision=member.put("other"))
            return page

        patch = mock.patch.object(holdfast._core._cluster, "call", call_and_compact)
        patch.start()
        expect("it starts again", len(holdfast.get_prefix("keys/")), 3)


def test_password_in_the_name_of_the_user(_: Lab) -> None:
    variables = {"HOLDFAST_USER": "root:own", "ETCDCTL_PASSWORD": "other"}
    for settings, login in [(Settings(), ("root", "own")), (Settings(password="given"), ("root", "given")),
                            (Settings(user="a:b", password="given"), ("a:b", "given"))]:
        found = client._settings.Configuration(settings, variables)
        expect("it logs in as the commands do", (found.user, found.password), login)


def test_new_consumer_of_a_full_topic(lab: Lab) -> None:
    with connect(lab.member().start()) as holdfast:
        holdfast.create_topic("t", max_messages=10)
        holdfast.publish("t", *["old"] * 10)
        with holdfast.consume("t", "new", ttl=TTL) as messages:
            holdfast.publish("t", *["later"] * 100)
            expect("it starts", messages.next(DEADLINE_SECONDS) is not None)
