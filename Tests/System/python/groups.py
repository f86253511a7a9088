"""Consumer groups and commits with writes, in Python, with a real member."""

import asyncio
import contextlib
import os
import socket
import threading
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import holdfast_client as client
from holdfast_client import AsyncClient, Client, Condition, Enqueue, Message, PartitionMessages, Put, Settings

from harness import Lab, Member, attempt, encode, expect, run, wait_until
from harness.checks import DEADLINE_SECONDS

# No lease may run out because the machine is slow.
TTL = 600
client._holds.BRIEF_SECONDS = DEADLINE_SECONDS
KEYS = ["", *("customer-" + "x" * length for length in [0, 6, 7, 8, 15, 23, 24, 40])]


def start(lab: Lab) -> tuple[Member, Client]:
    member = lab.member().start()
    holdfast = Client(Settings(member.url, timeout=DEADLINE_SECONDS))
    holdfast.create_topic("orders")
    return member, holdfast


def command(member: Member, *words: str) -> list[str]:
    return [str(member.cluster.lab.holdfast), "--endpoints", member.endpoint, "--timeout", "60s", *words]


def error_of(action: Callable[[], object]) -> str:
    try:
        action()
    except client.HoldfastError as error:
        return type(error).__name__
    return ""


def key_of(message: Message) -> bytes:
    return message.value


@contextlib.contextmanager
def joined(holdfast: Client, name: str, work: Callable[[PartitionMessages], None], **options: object) -> Iterator[None]:
    stop = threading.Event()
    with ThreadPoolExecutor(1) as pool:
        options = {"key": key_of, "partitions": 4, "stop": stop, "ttl": TTL, "metadata": f"{name}:80", **options}
        member = pool.submit(holdfast.consume_group, "orders", "billing", name, work, **options)
        try:
            yield
        finally:
            stop.set()
            member.result()


def test_commit_with_writes(lab: Lab) -> None:
    member, holdfast = start(lab)
    holdfast.publish("orders", *"abcde")
    with holdfast.consume("orders", "mailer", ttl=TTL) as messages:
        expect("a batch has its limit", [message.text for message in messages.next_batch(2)], ["a", "b"])
        messages.commit(Put("done", "ab"), when=[Condition.value("done", None)])
        expect("a second result", error_of(lambda: messages.commit(Put("done", "again"))), "InvalidRequest")
        messages.commit()
        done = holdfast.get("done")
        expect("the writes happen once", done.text, "ab")
        messages.next_batch(1)
        messages.next_batch(1)
        false = [Condition.exists("done"), Condition.value("done", "other")]
        expect("a false condition", error_of(lambda: messages.commit(Put("done", "-"), when=false)), "Conflict")
        expect("of an iterator", error_of(lambda: messages.commit(Put("done", "-"), when=iter(false))), "Conflict")
        for read in [messages.next_batch, messages.next]:
            expect("no later commit can pass that batch", error_of(read), "InvalidRequest")
    with holdfast.consume("orders", "mailer", ttl=TTL) as messages:
        expect("only a commit moves the position", next(messages).text, "c")
        messages.commit(Put("done", "abc"), when=[Condition.unchanged(done), Condition.value("done", "ab")])
        messages.next_batch(2)
        token = messages.lock.token
        member.call("/holdfast/v1/topics/commit", topic="orders", consumer="mailer", offset=5, token=token)
        expect("an overlapping batch", error_of(lambda: messages.commit(Put("done", "-"))), "Conflict")
        run(*command(member, "topic", "reset", "orders", "mailer", "--to", "oldest"))
        expect("a batch from before a reset", error_of(lambda: messages.commit(Put("done", "-"))), "WasReset")
        expect("a last commit does not replace that error", error_of(lambda: messages.commit(Put("done", "-"))), "")
        expect("neither is written", (holdfast.get("done").text, messages.next_batch(1)[0].text), ("abc", "a"))


def test_writes_need_their_messages(lab: Lab) -> None:
    _, holdfast = start(lab)
    stop = threading.Event()
    with holdfast.consume("orders", "sum", ttl=TTL, stop=stop) as messages:

        def errors() -> set[str]:
            commits = [
                lambda: messages.commit(Put("done", "-")),
                lambda: messages.commit(when=[Condition.exists("missing")]),
                lambda: messages.transact(lambda transaction: transaction.put("done", "-")),
            ]
            return set(map(error_of, commits))

        expect("before the first read", errors(), {"InvalidRequest"})
        expect("after an empty batch", (messages.next_batch(timeout=0), errors()), ([], {""}))
        holdfast.publish("orders", *"abc")
        messages.next_batch(1)
        messages.commit()
        expect("after a commit without writes", errors(), {"InvalidRequest"})
        next(messages)
        next(messages)
        messages.commit(Put("done", "bc"))
        expect("after a timeout", (messages.next(0), errors()), (None, {""}))
        holdfast.publish("orders", "d")
        for _ in messages:
            stop.set()
        expect("after a loop that has committed by itself", errors(), {"InvalidRequest"})
    expect("none of them has written", holdfast.get("done").text, "bc")


def test_group_with_boundaries(lab: Lab) -> None:
    member, holdfast = start(lab)
    run(*command(member, "partition", "configure", "billing", "--partitions", "2", "--boundaries", "m"))
    error = error_of(lambda: holdfast.consume_group("orders", "billing", "a", print, key=key_of, partitions=2, ttl=TTL))
    expect("its positions would fit a later group without them", error, "Conflict")


def test_shared_commits(lab: Lab) -> None:
    """The pause between commits does not end here, so their number is the same on every machine."""
    _, holdfast = start(lab)
    holdfast.publish("orders", *["a"] * 200)
    before, errors = holdfast.put("before", ""), list[str]()
    ended = threading.Semaphore(0)

    def work(messages: PartitionMessages) -> None:
        for message in messages:
            if message.offset > 198:
                break
        errors.append(error_of(lambda: messages.commit(Put("done", ""), when=[Condition.exists("missing")])))
        errors.append(error_of(messages.next))
        ended.release()
        messages.partition.stopped.wait()

    with (
        mock.patch.multiple(client._progress, _PAUSE_SECONDS=TTL, _LATE_SECONDS=TTL),
        joined(holdfast, "one", work, key=None, partitions=2),
    ):
        expect("both partitions are read", [ended.acquire(timeout=DEADLINE_SECONDS) for _ in range(2)], [True] * 2)
    expect("messages share their commits", holdfast.put("after", "") - before < 40)
    expect("no message follows a failed commit", Counter(errors), {"Conflict": 2, "InvalidRequest": 2})
    positions = holdfast.topic_status("orders").positions
    expect("the end commits all but the last message of each", sorted(positions.values()), [198, 199])


def test_commit_with_a_transaction(lab: Lab) -> None:
    member, holdfast = start(lab)
    changes = [lambda: holdfast.put("seen/other", ""), lambda: holdfast.put("count", "10")]

    def count(transaction: client.Transaction) -> int:
        found, seen = transaction.get("count"), transaction.get_prefix("seen/")
        if changes:
            changes.pop()()
        transaction.put("count", str(total := int(found.text if found else 0) + len(seen)))
        transaction.enqueue("mail", str(total))
        return total

    def state() -> tuple[str, int, int]:
        status = holdfast.topic_status("orders")
        return holdfast.get("count").text, holdfast.queue_status("mail").waiting, status.next - status.positions["sum"]

    with holdfast.consume("orders", "sum", ttl=TTL) as messages:
        messages.next_batch(timeout=0)
        expect("it does not run without messages", (messages.transact(count), len(changes)), (None, 2))
        holdfast.publish("orders", *"abcde")
        next(messages)
        expect("it runs again after each conflict", (messages.transact(count), state()), (11, ("11", 1, 4)))
        again = error_of(lambda: messages.transact(count))
        expect("and once for a message", (again, state()), ("InvalidRequest", ("11", 1, 4)))
        next(messages)
        expect("it cannot publish", error_of(lambda: messages.transact(lambda one: one.publish("orders", ""))),
               "InvalidRequest")
        changes.append(lambda: holdfast.put("count", "20"))
        expect("its attempts end", error_of(lambda: messages.transact(count, attempts=1)), "Conflict")
        expect("an error commits nothing", state(), ("20", 1, 4))
        messages.transact(lambda transaction: transaction.get("count"))
        expect("one that only reads commits too", state(), ("20", 1, 3))
        next(messages)
        messages.commit(Enqueue("mail", "c"))
        expect("a commit adds an item", state(), ("20", 2, 2))
        next(messages)
        run(*command(member, "topic", "reset", "orders", "sum", "--to", "oldest"))
        expect("a reset rejects it", (error_of(lambda: messages.transact(count)), state()), ("WasReset", ("20", 2, 5)))

    async def share() -> None:
        stop, done = asyncio.Event(), list[int]()
        async with AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS)) as other:

            async def add(transaction: client.AsyncTransaction) -> None:
                found = await transaction.get("all")
                transaction.put("all", str(int(found.text if found else 0) + 1))

            async def work(messages: client.PartitionConsumer) -> None:
                async for message in messages:
                    await messages.transact(add)
                    done.append(message.offset)
                    if len(done) == 5:
                        stop.set()

            await other.consume_group("orders", "billing", "tasks", work, partitions=4, stop=stop, ttl=TTL)

    asyncio.run(share())
    expect("the partitions of a group share a key", holdfast.get("all").text, "5")


def test_checkpoint_at_a_handover(lab: Lab) -> None:
    """The threads commit only when they stop, and the tasks each message."""
    member, holdfast = start(lab)
    seen = list[tuple[str, str, int]]()

    def count_at_stop(messages: PartitionMessages) -> None:
        counts = Counter[str]()
        while batch := messages.next_batch(3):
            counts.update(message.text for message in batch)
            seen.extend(("threads", message.text, messages.partition.number) for message in batch)
        counts.update({key: int(old.text) for key in counts if (old := holdfast.get(f"count/{key}"))})
        messages.commit(*(Put(f"count/{key}", str(count)) for key, count in counts.items()))

    async def count_each(stop: threading.Event) -> None:
        async with AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS)) as other:

            async def work(messages: client.PartitionConsumer) -> None:
                async for message in messages:
                    old = await other.get(f"count/{message.text}")
                    await messages.commit(Put(f"count/{message.text}", str(1 + int(old.text if old else 0))))
                    seen.append(("tasks", message.text, messages.partition.number))

            await other.consume_group(
                "orders", "billing", "tasks", work, key=key_of, partitions=4, stop=stop, ttl=TTL, metadata="tasks:80"
            )

    def owners() -> list[str]:
        table = holdfast.partition_table("billing")
        return sorted(table._members[place.owner].name if place.owner else "" for place in table._assignments.values())

    stop = threading.Event()
    with ThreadPoolExecutor(1) as pool:
        try:
            with joined(holdfast, "threads", count_at_stop):
                holdfast.publish("orders", *KEYS, *KEYS)
                wait_until("the first member has all", lambda: len(seen) == 2 * len(KEYS))
                tasks = pool.submit(asyncio.run, count_each(stop))
                wait_until("half have moved", lambda: owners() == ["tasks", "tasks", "threads", "threads"])
                holdfast.publish("orders", *KEYS)
                wait_until("both have theirs", lambda: len(seen) == 3 * len(KEYS))
                table = holdfast.partition_table("billing")
                routes = {(table.owner_of(key).metadata.decode(), key, table.partition_of(key)) for key in KEYS}
                expect("a router", routes, {(f"{name}:80", key, number) for name, key, number in seen[-len(KEYS) :]})
        finally:
            stop.set()
        tasks.result()
    expect("each message counts once", [count.text for count in holdfast.get_prefix("count/")], ["3"] * len(KEYS))


def test_group_of_an_earlier_release(lab: Lab) -> None:
    member, holdfast = start(lab)
    note = "Swift consumer group of topic orders, by key"
    run(*command(member, "partition", "configure", "billing", "--partitions", "4", "--note", note))
    explain = command(member, "partition", "explain", "billing", "--key")
    expect("routers decline", error_of(lambda: holdfast.partition_table("billing").owner_of("a")), "InvalidRequest")
    expect("so does the command", attempt(*explain, "a").returncode, 1)
    holdfast.publish("orders", *KEYS)
    seen = dict[str, int]()

    def work(messages: PartitionMessages) -> None:
        for message in messages:
            seen[message.text] = messages.partition.number

    def positions() -> dict[str, str]:
        found = member.call("/holdfast/v1/topics/describe", topic="orders")["topics"][0].get("consumers", [])
        return {position["consumer"]: position.get("offset") for position in found}

    with joined(holdfast, "one", work):
        wait_until("all are committed", lambda: list(positions().values()) == [str(len(KEYS) + 1)] * 4)
        places = {key: member.call("/holdfast/v1/partitions/find", group="billing", key=encode(key)) for key in KEYS}
        found = {key: place["places"][0].get("partition", 0) for key, place in places.items()}
        expect("the member has the same hash", found, seen)
        expect("so has the command", run(*explain, KEYS[-1]).split(":")[0], f"partition {seen[KEYS[-1]]}")
        expect("the positions keep their names", list(positions()), [f"billing/{number}" for number in range(4)])
        seen.clear()
        run(*command(member, "topic", "reset", "orders", "billing", "--to", "oldest"))
        wait_until("a reset repeats the messages", lambda: len(seen) == len(KEYS))
        unkeyed = error_of(lambda: holdfast.consume_group("orders", "billing", "two", work, partitions=4, ttl=TTL))
        expect("a member without the key is rejected", unkeyed, "Conflict")


def test_group_with_a_swift_process(lab: Lab) -> None:
    member, holdfast = start(lab)
    flags = f"--group --partitions 4 --ttl {TTL}s --member swift --metadata swift:80 --".split()
    lab.start("swift", *command(member, "topic", "consume", "orders", "billing", *flags, "sh", "-c", "cat >>done"))
    seen = list[str]()

    def is_even() -> bool:
        with contextlib.suppress(client.NotFound):
            owners = Counter(place.owner for place in holdfast.partition_table("billing")._assignments.values())
            return sorted(owners.values()) == [2, 2] and 0 not in owners
        return False

    with joined(holdfast, "python", lambda messages: seen.extend(message.text for message in messages), key=None):
        wait_until("both have partitions", is_even)
        holdfast.publish("orders", *"abcdefgh")
        done = lab.folder / "done"
        wait_until("each has its half", lambda: len(seen) == 4 and done.exists() and len(done.read_text()) == 4)
        expect("they share the messages", sorted([*seen, *done.read_text()]), list("abcdefgh"))
        table = holdfast.partition_table("billing")
        expect("the addresses", {one.metadata for one in table.members}, {b"swift:80", b"python:80"})
        found = member.call("/holdfast/v1/partitions/table", group="billing")["members"]
        processes = {one["name"]: one["process"] for one in found}
        expect("a member names its process", processes["python"], f"{socket.gethostname()} pid {os.getpid()}")
        expect("offsets have no route", table.routes_keys, False)


def test_overtaken_partition_waits(lab: Lab) -> None:
    member, holdfast = start(lab)
    holdfast.publish("orders", *"123456")
    for number, offset in enumerate([6, 1]):
        member.call("/holdfast/v1/topics/commit", topic="orders", consumer=f"billing/{number}-of-2", offset=offset)
    run(*command(member, "topic", "configure", "orders", "--messages", "4"))
    wait_until("the first message is deleted", lambda: holdfast.topic_status("orders").first == 3)
    run(*command(member, "topic", "configure", "orders", "--messages", "0"))
    seen = list[str]()

    def work(messages: PartitionMessages) -> None:
        seen.extend(message.text for message in messages)

    with mock.patch.object(client._groups, "log") as log, joined(holdfast, "w", work, key=None, partitions=2):
        wait_until("the partition reports it", lambda: log.warning.called)
        holdfast.publish("orders", *"78")
        wait_until("the other partition goes on", lambda: seen == ["6", "8"])
        run(*command(member, "topic", "reset", "orders", "billing"))
        wait_until("a reset ends the wait", lambda: seen == list("68357"))


def test_one_thread_watches_the_clock(lab: Lab) -> None:
    _, holdfast = start(lab)
    holdfast.create_group("jobs", partitions=20)
    waits: dict[threading.Thread, float | None] = {}
    partitions, stop, wait = {}, threading.Event(), threading.Event.wait

    def recording(event: threading.Event, seconds: float | None = None) -> bool:
        waits[threading.current_thread()] = seconds
        return wait(event, seconds)

    def work(partition: client.Partition) -> None:
        partitions[threading.current_thread()] = partition
        partition.stopped.wait()

    def polling() -> list[threading.Thread]:
        return [thread for thread in list(partitions) if thread.is_alive() and waits.get(thread, 2) <= 1]

    with mock.patch.object(threading.Event, "wait", recording), ThreadPoolExecutor() as pool:
        joined = pool.submit(holdfast.join, "jobs", "w", work, stop=stop, ttl=TTL)
        try:
            wait_until("all work waits", lambda: len(partitions) == 20 and partitions.keys() <= waits.keys())
            expect("one thread polls", len(polling()), 1)
            (first,) = polling()
            partitions[first].stopped.set()
            wait_until("another thread takes that over", lambda: polling() not in ([], [first]))
            expect("and no other", len(polling()), 1)
        finally:
            stop.set()
        joined.result()
