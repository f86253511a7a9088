"""Queues of the Python client with a real member, beside `holdfast queue`."""

import asyncio
import contextlib
import logging
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from client import LONG_LEASES, TTL, command, connect, raises
from holdfast_client import (
    AsyncClient,
    Client,
    Condition,
    Enqueue,
    InvalidRequest,
    LockLost,
    PermissionDenied,
    Put,
    QueueItem,
    QueueStatus,
    Settings,
)
from holdfast_client._threads import run_blocking

from harness import Lab, Member, attempt, encode, expect, programs, run, wait_until
from harness.checks import DEADLINE_SECONDS

EMPTY = QueueStatus(0, 0, 0)
logging.getLogger("holdfast_client").setLevel(logging.ERROR)


def work_on(holdfast: Client, count: int, process: Callable[[QueueItem], object], **options: object) -> list[str]:
    """Makes so many attempts. Returns the value and the number of each."""
    stop, seen = threading.Event(), []

    def counted(item: QueueItem) -> None:
        seen.append(f"{item.text[:10]}/{item.attempt}")
        if len(seen) == count:
            stop.set()
        process(item)

    holdfast.work("q", counted, stop=stop, ttl=TTL, **options)
    return seen


def broken(item: QueueItem) -> None:
    raise ValueError("no address")


@contextlib.contextmanager
def workers(holdfast: Client, count: int, process: Callable[[QueueItem], object]) -> Iterator[None]:
    stop = threading.Event()
    with ThreadPoolExecutor(count) as pool:
        running = [pool.submit(holdfast.work, "q", process, stop=stop, ttl=TTL) for _ in range(count)]
        try:
            yield
        finally:
            stop.set()
    for worker in running:
        worker.result()


def idle_workers(member: Member) -> int:
    return sum(int(row.get("idle_workers", 0)) for row in member.call("/holdfast/v1/inspect/queues").get("queues", []))


def test_attempts_and_failed_items(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    with connect(member) as holdfast:
        bad = Enqueue("q", "bad")
        holdfast.transaction([], [bad])
        run(*command(member, "queue", "put", "q", "swift"))
        for _ in range(2):
            holdfast.transaction([Condition.value("user", None)], [Put("user", "ann"), Enqueue("q", "ann")])
        holdfast.put("q/password", "secret")
        holdfast.enqueue("q/urgent", "other")
        expect("the status", holdfast.queue_status("q"), QueueStatus(3, 0, 0, other_keys=1))

        def process(item: QueueItem) -> None:
            item.write_on_complete(Put(f"done/{item.text}", ""), Enqueue("next", item.value))
            if item.id == bad.id:
                broken(item)

        expect("oldest first", work_on(holdfast, 4, process, attempts=2, retry_delay=0),
               ["bad/1", "bad/2", "swift/1", "ann/1"])
        expect("only completions write", [found.key for found in holdfast.get_prefix("done/")],
               [b"done/ann", b"done/swift"])
        expect("and add items", holdfast.queue_status("next").waiting, 2)
        [failed] = holdfast.failed_items("q")
        expect("the failed item", (failed.id, failed.text, failed.reason), (bad.id, "bad", "ValueError: no address"))
        expect("it is retried once", [holdfast.retry_item(failed), holdfast.retry_item(failed)], [True, False])
        twice = [Put("k", "1"), Put("k", "2")]
        expect("with all attempts", work_on(holdfast, 1, lambda item: item.write_on_complete(*twice), attempts=1),
               ["bad/1"])
        [again] = holdfast.failed_items("q")
        expect("rejected writes fail the attempt", again.reason.startswith("InvalidRequest"))
        expect("an outdated listing deletes nothing", [*map(holdfast.discard_item, [failed, again])], [False, True])
        expect("other keys stay", [found.value for found in holdfast.get_prefix("q")], [b"secret", b"other"])
        expect("unless they are items", work_on(holdfast, 1, broken, own_ids=True, retry_delay=TTL), ["secret/1"])
        expect("it waits for its delay", holdfast.queue_status("q", own_ids=True), QueueStatus(0, 1, 0))
        for name in ["q.taken", "q.failed/x", "q/t19", "holdfast/feeds"]:
            with raises(f"{name} is no queue", InvalidRequest):
                holdfast.enqueue(name, "")
        with raises("nor for a worker", InvalidRequest):
            holdfast.work("q.taken", broken, ttl=TTL)


def test_items_with_a_request_id(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()

    def order() -> object:
        with connect(member) as holdfast:
            return [
                holdfast.enqueue("q", "one", request_id="mail 1, é"),
                holdfast.transaction([], [Enqueue("q", "two"), Put("k", ""), Enqueue("q", "three")], request_id="2"),
                holdfast.claim_all([("users", "ann")], "7", writes=[Enqueue("q", "four")], request_id="4"),
            ]

    with connect(member) as holdfast:
        holdfast.create_namespace("users")
        first = order()
        expect("a repetition has the first results", order(), first)
        run(*command(member, "queue", "put", "q", "one", "--request-id", "mail 1, é"))
        run(*command(member, "queue", "put", "q", "five", "--request-id", "5"))
        holdfast.enqueue("q", "five", request_id="5")
        items = {found.key.decode(): found.text for found in holdfast.get_prefix("q/")}
        expect("each item once, also with the command", sorted(items.values()), ["five", "four", "one", "three", "two"])
        with raises("other contents", InvalidRequest):
            holdfast.enqueue("q", "other", request_id="mail 1, é")


def test_pages_and_large_items(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    with connect(member) as holdfast:
        large = "x" * (1_572_864 - 200)
        for value in [large, "small", "y" * 600_000, "last"]:
            holdfast.enqueue("q", value)
        work_on(holdfast, 4, broken, attempts=1)
        failed = holdfast.failed_items("q")
        expect("all fail", [len(item.value) for item in failed], [len(large), 5, 600_000, 4])
        expect("a limit", holdfast.failed_items("q", limit=2), failed[:2])
        for _ in range(41):
            holdfast.transaction([], [Enqueue("q", "") for _ in range(128)])
        expect("each item counts once", holdfast.queue_status("q"), QueueStatus(41 * 128, 0, 4))
        expect("the largest is retried", (holdfast.retry_item(failed[0]), work_on(holdfast, 1, id)),
               (True, ["xxxxxxxxxx/1"]))


def test_lost_item(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    with connect(member) as holdfast, connect(member) as operator:
        holdfast.enqueue("q", "job")
        tokens, errors = [], []

        def process(item: QueueItem) -> None:
            tokens.append(item.token)
            item.write_on_complete(Put("done", str(item.attempt)))
            if item.attempt == 1:
                with operator.independent():
                    operator.delete(f"q.taken/{item.id}")
                try:
                    holdfast.put("late", "")
                except LockLost as error:
                    errors.append(error)
                item.lost.wait(DEADLINE_SECONDS)

        expect("it comes again", work_on(holdfast, 2, process), ["job/1", "job/2"])
        expect("with a higher token", tokens[0] < tokens[1])
        expect("the first attempt writes nothing", (len(errors), holdfast.get("late"), holdfast.get("done").text),
               (1, None, "2"))


def test_stop_uses_no_attempt(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()

    async def cancel() -> None:
        began = asyncio.Event()

        async def hang(item: QueueItem) -> None:
            began.set()
            await asyncio.Event().wait()

        async with AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS)) as client:
            worker = asyncio.create_task(client.work("q", hang, ttl=TTL))
            await began.wait()
            worker.cancel()
            await asyncio.wait([worker])
            expect("the task is cancelled", worker.cancelled())
            with raises("a plain function", TypeError):
                await client.work("q", id, ttl=TTL)

    def interrupt(item: QueueItem) -> None:
        raise KeyboardInterrupt

    with connect(member) as holdfast:
        holdfast.enqueue("q", "job")
        for number in range(1, 5):
            asyncio.run(cancel())
            with raises("an interrupt ends the worker", KeyboardInterrupt):
                holdfast.work("q", interrupt, ttl=TTL)
            expect("only errors count", work_on(holdfast, 1, broken, retry_delay=0), [f"job/{number}"])


def test_stopped_and_exiting_functions(lab: Lab) -> None:
    with connect(lab.member(LONG_LEASES).start()) as holdfast:
        holdfast.enqueue("q", "job")
        (stopped := threading.Event()).set()

        def wait(item: QueueItem) -> None:
            with holdfast.lock("smtp", stop=stopped, ttl=TTL):
                pass

        work_on(holdfast, 1, wait, attempts=1)
        expect("a stopped wait uses no attempt", holdfast.queue_status("q"), QueueStatus(1, 0, 0))
        with raises("an exit ends the worker", SystemExit):
            work_on(holdfast, 1, lambda _: sys.exit(), attempts=1)
        expect("nor does an exit after the stop", holdfast.queue_status("q"), QueueStatus(1, 0, 0))
        with raises("also without a stop", SystemExit):
            holdfast.work("q", lambda _: sys.exit(2), attempts=1, ttl=TTL)
        expect("that one does", [item.reason for item in holdfast.failed_items("q")], ["SystemExit: 2"])


def test_shared_with_the_command(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    with connect(member) as holdfast, connect(member) as producer:
        go = threading.Event()

        def process(item: QueueItem) -> None:
            go.wait(DEADLINE_SECONDS)
            item.write_on_complete(Enqueue("done", item.value))

        with workers(holdfast, 3, process):
            wait_until("three are idle", lambda: idle_workers(member) == 3)
            for number in range(3):
                producer.enqueue("q", str(number))
            wait_until("each has an item", lambda: producer.queue_status("q") == QueueStatus(0, 3, 0))
            expect("none is idle", idle_workers(member), 0)
            producer.transaction([], [Enqueue("q", str(number)) for number in range(3, 40)])
            output = run(*command(member, "queue", "work", "q", f"--ttl={TTL}s", "--limit=2", "--", "awk", "1"))
            go.set()
            wait_until("all are done", lambda: producer.queue_status("q") == EMPTY)
        done = output.split() + [found.text for found in producer.get_prefix("done/")]
        expect("each item once", sorted(map(int, done)), list(range(40)))


def test_restart_with_a_role(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    for words in ["user add root:secret", "user add app:secret", "role add app", "user grant-role app app",
                  "role grant-permission app readwrite --queue q", "auth enable"]:
        run(*command(member, *words.split()))
    with connect(member, user="app", password="secret") as holdfast:
        seen, go = [], threading.Event()

        def process(item: QueueItem) -> None:
            seen.append(f"{item.text}/{item.attempt}")
            go.wait(DEADLINE_SECONDS)

        holdfast.enqueue("q", "first")
        with workers(holdfast, 2, process), holdfast.independent():
            wait_until("one works", lambda: seen)
            member.kill()
            go.set()
            member.start()
            holdfast.enqueue("q", "second")
            wait_until("both are done", lambda: holdfast.queue_status("q") == EMPTY)
        expect("a restart repeats no work", seen, ["first/1", "second/1"])
        with raises("another queue", PermissionDenied):
            holdfast.work("q/urgent", process, ttl=TTL)


def test_forged_marks_reveal_no_keys(lab: Lab) -> None:
    member, old = lab.member(LONG_LEASES).start(), "t0" + "a" * 31
    for words in ["put q/password secret", f"put q/{old} secret", "user add root:secret", "user add app:secret",
                  "role add app", "user grant-role app app", "role grant-permission app readwrite --queue q",
                  "auth enable"]:
        run(*command(member, *words.split()))
    with connect(member, user="app", password="secret") as holdfast, holdfast.session(ttl=TTL) as session:
        holdfast.put(f"q.attempts/failed/{old}", "error")
        expect("a forged failure", list(holdfast.failed_items("q")), [])
        holdfast.put("q.taken/password", "m" * 32, session=session)
        take = {"queue": encode("q"), "lease": session.lease, "mark": encode("m" * 32)}
        response = run_blocking(holdfast._core._write("/holdfast/v1/queues/take", take))
        expect("a forged mark", response.get("value"), None)


def test_command_on_etcd(lab: Lab) -> None:
    etcd = lab.member(server=programs.etcd_3_5()).start()
    run(*command(etcd, "queue", "put", "q", "job"))
    for words in [["work", "q", f"--ttl={TTL}s", "--limit=1", "--", "cat"], ["status", "q"], ["retry", "q"]]:
        done = attempt(*command(etcd, "queue", *words))
        expect(f"{words[0]} needs Holdfast", (done.returncode, "holdfast.v1.Queues" in done.stderr), (1, True))
    expect("the item stays", len(etcd.keys()), 1)
