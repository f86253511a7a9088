"""Caches, followers, transactions, feeds, campaigns and orderly stops of the Python client, with real members."""

import asyncio
import contextlib
import os
import queue
import threading
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from client import TTL, command, connect, members, raises, wait_for_waiter
from holdfast_client import (
    AsyncClient,
    Conflict,
    Delete,
    Enqueue,
    Event,
    InvalidRequest,
    LockLost,
    NotFound,
    Put,
    Settings,
    Stopped,
    WrongCluster,
    _feeds,
    _following,
)
from restores import replace, save, start

from harness import expect, run, wait_until
from harness.checks import DEADLINE_SECONDS


def connect_async(member):
    return AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS))


@contextlib.contextmanager
def running(function, *arguments, **keywords):
    """In a thread, until the end of the block sets its `stop`."""
    stop = threading.Event()
    with ThreadPoolExecutor(1) as pool:
        result = pool.submit(function, *arguments, stop=stop, **keywords)
        try:
            yield result
        finally:
            stop.set()
            result.result()


def test_cache(lab):
    member = start(lab.member())
    holdfast = connect(member)
    holdfast.put("config/a", "saved")
    save(member)
    with mock.patch.object(_following, "_AGE_SECONDS", 0.05), holdfast.cache("config/") as config:
        expect("it begins with the keys", (config.get("config/a"), config.changes(0)), (holdfast.get("config/a"), []))
        revision = holdfast.put("config/b", "lost")
        expect("a change", config.changes(DEADLINE_SECONDS), [Event(b"config/b", b"lost", revision)])
        holdfast.put("other", "")
        began = holdfast._core._runtime.now()
        wait_until("its age is checked", lambda: holdfast._core._runtime.now() - config.age > began)
        with raises("a key needs its prefix", ValueError):
            config.get("a")
        if not (child := os.fork()):
            # The parent has not written it yet.
            with contextlib.suppress(BaseException):
                wait_until("the child's cache changes", lambda: config.get("config/c"))
                os._exit(0)
            os._exit(1)
        holdfast.put("config/c", "lost")
        expect("it goes on after a fork", os.waitpid(child, 0)[1], 0)
        expect("also in the parent", len(config.changes(DEADLINE_SECONDS)), 1)
        replace(member, "restore")
        changes = [(event.key, event.value) for event in config.changes(DEADLINE_SECONDS)]
        expect("after a restore it has the differences", changes, [(b"config/b", None), (b"config/c", None)])
        replace(member, "rebuild")
        for use in [lambda: config.changes(DEADLINE_SECONDS), lambda: config.get("config/a")]:
            with raises("it reports another cluster", WrongCluster):
                use()
    with raises("it ends with its block", InvalidRequest):
        config.get("config/a")


def test_transact(lab):
    member = lab.member().start()
    holdfast, other = connect(member), connect(member)
    holdfast.create_topic("t")

    def count(transaction):
        found = transaction.get("count")
        transaction.put("count", str(number := int(found.text) + 1 if found else 1))
        return number

    with ThreadPoolExecutor(4) as pool:
        numbers = sorted(pool.map(lambda _: other.transact(count, attempts=10_000), range(20)))
    expect("each run that commits has the latest value", numbers, list(range(1, 21)))
    for publishes in [False, True]:
        holdfast.delete("k/", prefix=True)
        holdfast.put("k/1", "")
        changes = [lambda: other.put("k/2", ""), lambda: other.delete("k/1"), lambda: other.put("new", "")]
        other.delete("new")

        def sum_up(transaction, changes=changes, publishes=publishes):
            keys = [found.key for found in transaction.get_prefix("k/")], bool(transaction.get("new"))
            if changes:
                changes.pop()()
            transaction.put("sum", str(keys))
            if publishes:
                transaction.publish("t", str(keys))
            return keys

        expect("an added and a deleted key are conflicts", holdfast.transact(sum_up), ([b"k/2"], True))
    with holdfast.subscribe("t", "oldest") as messages:
        expect("only the last run publishes", next(messages).value, holdfast.get("sum").value)
    member.put_all((f"many/{number}", "") for number in range(100))
    member.put_all((f"many/more/{number}", "") for number in range(100))
    holdfast.transact(lambda transaction: transaction.put("size", str(len(transaction.get_prefix("many/")))))
    expect("it reads more keys than it could write", holdfast.get("size").text, "200")
    with raises("an error writes nothing", ZeroDivisionError):
        holdfast.transact(lambda transaction: (transaction.delete("size"), 1 / 0))
    with raises("the attempts end", Conflict):
        holdfast.transact(lambda transaction: (count(transaction), other.put("count", "0")), attempts=3)
    with raises("a write after the function is not dropped in silence", InvalidRequest):
        holdfast.transact(lambda transaction: transaction).put("late", "")
    with holdfast.lock("job", ttl=TTL) as lock:
        pass
    with raises("its writes are fenced", LockLost):
        holdfast.under(lock).transact(count)

    async def move(transaction):
        size, _ = await asyncio.gather(transaction.get("size"), transaction.get_prefix("k/"))
        transaction.put("moved", size.value)
        transaction.delete("size")
        return await transaction.get("size"), (await transaction.get("moved")).text

    expect("with asyncio it sees its own writes", asyncio.run(connect_async(member).transact(move)), (None, "200"))


def test_campaign(lab):
    member = lab.member().start()
    holdfast, terms = connect(member), queue.Queue()

    def lead(leader):
        terms.put(leader)
        leader.stopped.wait()
        holdfast.put("checkpoint", str(leader.token))
        return "done"

    with holdfast.follow_leader("boss") as leaders:
        expect("no leader", (leaders.current, leaders.wait(0)), (None, False))
        with running(holdfast.campaign, "boss", "a", lead, ttl=TTL) as result:
            first = terms.get(timeout=DEADLINE_SECONDS)
            expect("a leader", (leaders.wait(DEADLINE_SECONDS), leaders.current.created), (True, first.token))
            member.call("lease/revoke", ID=leaders.current.lease)
            second = terms.get(timeout=DEADLINE_SECONDS)
            next(leader for leader in leaders if leader and leader.created == second.token)
            with running(connect(member).campaign, "boss", "b", lead, ttl=TTL) as standby:
                wait_until("a standby waits", lambda: len(holdfast.get_prefix("boss/")) == 2)
            expect("a standby stops", (standby.result(), len(holdfast.get_prefix("boss/"))), (None, 1))
        expect("a last checkpoint", (result.result(), holdfast.get("checkpoint").text), ("done", str(second.token)))
        wait_until("the leader has resigned", lambda: leaders.current is None)
    with raises("an error of the work ends it", ZeroDivisionError):
        holdfast.campaign("boss", "a", lambda _: 1 / 0, ttl=TTL)
    with raises("so does a stale token of the parent process", LockLost):
        connect(member, fences=["held/none=1"]).campaign("boss", "a", lead, ttl=TTL)

    async def main():
        client, stop = connect_async(member), asyncio.Event()

        async def work(leader):
            async for current in followed:
                if current:
                    stop.set()
            await leader.wait_stopped()
            return await client.put("checkpoint", "async") > 0

        async with client.follow_leader("boss", stop=stop) as followed:
            return await client.campaign("boss", "a", work, stop=stop, ttl=TTL)

    expect("the same with asyncio", asyncio.run(main()))


def test_stop_of_standbys(lab):
    member = lab.member().start()
    holdfast, other = connect(member), connect(member)
    holdfast.create_topic("t")
    holdfast.publish("t", "one", "two")

    def wait(block, stop):
        with raises("a standby stops", Stopped), block(stop):
            pass

    with holdfast.lock("job", ttl=TTL), other.session(TTL) as session:
        with running(wait, lambda stop: other.lock("job", session=session, stop=stop)):
            wait_for_waiter(member, "job")
        expect("it leaves the queue", len(member.call("/holdfast/v1/locks/describe", name="job")["places"]), 1)
    stop = threading.Event()
    with holdfast.consume("t", "c", stop=stop, ttl=TTL) as messages:
        with running(wait, lambda stop: other.consume("t", "c", stop=stop, ttl=TTL)):
            wait_for_waiter(member, "holdfast/consumers/t/c")
        expect("a loop ends at the stop", [(message.text, stop.set()) for message in messages], [("one", None)])
    with holdfast.consume("t", "c", ttl=TTL) as messages:
        expect("it has committed", next(messages).text, "two")
        messages.commit()

    def wait_for_messages(read, stop):
        with other.consume("t", "c", stop=stop, ttl=TTL) as messages:
            holds.set()
            return read(messages)

    for read, end in [(lambda messages: messages.next_batch(), []), (lambda messages: messages.next(), None)]:
        holds = threading.Event()
        with running(wait_for_messages, read) as result:
            wait_until("it consumes", holds.is_set)
        expect("a wait for messages ends at the stop", result.result(), end)


def test_router_and_checkpoints(lab):
    member = lab.member().start()
    holdfast, starts = connect(member), []
    with raises("a router needs its group", NotFound), holdfast.follow_partition_table("g"):
        pass
    holdfast.create_group("g", 4)

    def work(partition):
        found = holdfast.get(f"checkpoint/{partition.number}")
        starts.append((partition.number, partition.token, int(found.text) if found else 0))
        try:
            with holdfast.lock("busy", stop=partition.stopped, ttl=TTL):
                pass
        finally:
            holdfast.put(f"checkpoint/{partition.number}", str(partition.token))

    async def async_work(partition):
        found = await client.get(f"checkpoint/{partition.number}")
        starts.append((partition.number, partition.token, int(found.text)))
        await partition.wait_stopped()
        await client.put(f"checkpoint/{partition.number}", str(partition.token))

    def owners(table):
        return [owner.name if (owner := table.owner_of(str(key))) else "" for key in range(99)]

    client = connect_async(member)
    with holdfast.follow_partition_table("g") as table, connect(member).lock("busy", ttl=TTL):
        with members(holdfast, "g", "a", work):
            wait_until("one member has all", lambda: len(starts) == 4 and set(owners(table.current)) == {"a"})
            with running(lambda stop: asyncio.run(client.join("g", "b", async_work, stop=stop, ttl=TTL))):
                wait_until("they share", lambda: len(starts) == 6)
                wait_until("the router follows", lambda: owners(table.current) == owners(holdfast.partition_table("g")))
                expect("it has both", set(owners(table.current)), {"a", "b"})
            wait_until("the first has all again", lambda: len(starts) == 8)
        wait_until("all have left", lambda: not table.current.members)
    last = {}
    for number, token, checkpoint in starts:
        expect("an owner begins at the last checkpoint of the one before", checkpoint, last.get(number, 0))
        last[number] = token
    expect("a stop has one too", [int(found.text) for found in holdfast.get_prefix("checkpoint/")],
           [last[number] for number in range(4)])


def test_backlog_of_feed(lab):
    member = start(lab.member())
    holdfast, sizes = connect(member), []

    def apply(events):
        if len(sizes) == 2:
            raise ZeroDivisionError
        sizes.append(len(events))

    with running(holdfast.follow_feed, "f", "d/", rebuild=len, apply=apply, ttl=TTL):
        wait_until("it has a position", lambda: member.get("holdfast/feeds/f"))
    revisions = [holdfast.transaction([], [Put(f"d/{key}", "") for key in range(60)]).revision for _ in range(3)]
    with (
        mock.patch.object(_feeds, "_SHARED_COMMIT_SECONDS", 3600),
        mock.patch.object(_feeds._Follower, "_commit", autospec=True, side_effect=_feeds._Follower._commit) as commit,
        raises("the third batch fails", ZeroDivisionError),
    ):
        holdfast.follow_feed("f", "d/", rebuild=len, apply=apply, ttl=TTL)
    found = sizes, int(member.get("holdfast/feeds/f").split()[0]), commit.call_count
    expect("the two batches before it share a commit", found, ([60, 60], revisions[1], 1))


def test_rebuild_that_returns_writes(lab):
    member = start(lab.member())
    holdfast, write = connect(member), Put("copy", "")
    for result in [write, [write], (one for one in [write])]:
        stop = threading.Event()

        def rebuild(_, result=result, stop=stop):
            stop.set()
            return result

        with raises("they are not dropped in silence", InvalidRequest):
            holdfast.follow_feed("f", "d/", rebuild=rebuild, apply=len, stop=stop, ttl=TTL)
    expect("the feed has no position", member.get("holdfast/feeds/f"), None)


def test_feed_replaces_a_prefix(lab):
    holdfast, stop = connect(start(lab.member())), threading.Event()

    def rebuild(_):
        holdfast.transaction([], [Put(key, "old") for key in ["d/1", "i/a", "i/b", "i/c", "i0"]])

    def apply(_):
        stop.set()
        return [Put("i/d", "early"), Delete("i/", prefix=True), Put("i/b", "new"), Put("i/", "new")]

    holdfast.follow_feed("f", "d/", rebuild=rebuild, apply=apply, stop=stop, ttl=TTL)
    index = [(found.key, found.text) for found in holdfast.get_prefix("i")]
    expect("the last write of each key counts", index, [(b"i/", "new"), (b"i/b", "new"), (b"i0", "old")])


def test_feed(lab):
    member = start(lab.member("--max-txn-ops=8"))
    holdfast, steps = connect(member), []

    def rebuild(listing):
        steps.append([found.key for found in listing])

    def apply(events):
        return [Put(b"seen/%d/" % event.revision + event.key, "") for event in events for _ in "twice"] + [
            Enqueue("changed", event.key) for event in events
        ]

    def follow():
        return running(holdfast.follow_feed, "f", "d/", rebuild=rebuild, apply=apply, ttl=TTL)

    def wait_for_position(revision):
        wait_until("it commits", lambda: (text := member.get("holdfast/feeds/f")) and int(text.split()[0]) >= revision)

    def follow_with_command(revision):
        words = ["feed", "follow", "f", "d/", "--prefix", f"--ttl={TTL}s", "--"]
        words = command(member, *words, "sh", "-c", 'echo "step $HOLDFAST_FEED_STEP $(wc -l)"')
        process = lab.start("swift", *words)
        wait_for_position(revision)
        process.stop()
        return {line for line in process.output().splitlines() if line.startswith("step")}

    follow_with_command(holdfast.put("d/0", ""))
    save(member)
    first = holdfast.put("d/1", "")
    last = holdfast.transaction([], [Put(f"d/{number}", "") for number in range(2, 9)]).revision
    with follow():
        wait_for_position(last)
    seen = [f"seen/{first}/d/1", *(f"seen/{last}/d/{number}" for number in range(2, 9))]
    found = {found.key.decode() for found in holdfast.get_prefix("seen/")}
    expect("it continues the command's position, and divides a large revision", (steps, found), ([], set(seen)))
    expect("each change adds one item", holdfast.queue_status("changed").waiting, 8)
    expect("the command continues its position", follow_with_command(holdfast.put("d/9", "")), {"step changes 1"})
    with raises("a feed has one range", Conflict):
        holdfast.follow_feed("f", "other/", rebuild=rebuild, apply=apply)
    with follow():
        wait_for_position(holdfast.put("d/9", ""))
        holdfast.put("other", "")
        member.call("kv/compaction", revision=(compacted := holdfast.put("other", "")))
        wait_for_position(compacted)
        expect("a compaction only moves an idle feed", steps, [])
        expect("it is deleted", holdfast.delete_feed("f"))
        wait_until("then it begins again", lambda: steps)
        replace(member, "restore")
        run(*command(member, "recovery", "finish"))
        wait_until("after a restore too", lambda: steps[-1] == [b"d/0"])

    async def main():
        client, stop, keys = connect_async(member), asyncio.Event(), []

        async def write(_):
            await client.put("new", "")

        async def take(events):
            keys.extend(event.key for event in events if not event.key.startswith(b"\0"))
            stop.set()

        await client.follow_feed("all", "", rebuild=write, apply=take, stop=stop, ttl=TTL)
        return keys

    expect("with asyncio, a feed of all keys lacks the positions", asyncio.run(main()), [b"new"])
