"""The Python client with real members that are moved, restored, set back, rebuilt and taken over."""

import contextlib
import shutil
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from client import TTL, command, connect, raises, wait_for_waiter
from holdfast_client import (
    Client,
    Condition,
    HistoryGone,
    HoldfastError,
    LockLost,
    Outcome,
    Partition,
    Put,
    Settings,
    WrongCluster,
    _keys,
)
from holdfast_client._calls import Call
from holdfast_client._threads import run_blocking

from harness import Lab, Member, attempt, encode, expect, programs, run, wait_until
from harness.checks import DEADLINE_SECONDS

#: It reads up to its `yield`, before the event. The function that it yields reads on, and returns what it has got.
Reader = Callable[[Client], Iterator[Callable[[], object]]]


def start(member: Member) -> Member:
    """A new cluster names its history a moment after it serves."""
    member.start()
    wait_until("it has a history", lambda: member.call("/holdfast/v1/migration/status").get("origin"))
    return member


def write(member: Member, text: str) -> None:
    member.put("key/a", text)
    member.put("key/b", text)
    member.call("/holdfast/v1/topics/publish", topic="t", payloads=[encode(text)])


def save(member: Member) -> None:
    run(*command(member, "snapshot", "save", "backup.db"))
    member.stop()
    shutil.copytree(member.directory, "copy")
    member.start()


def replace(member: Member, event: str) -> None:
    if event == "move":
        run(*command(member, "snapshot", "save", "backup.db"))
    member.kill()
    shutil.rmtree(member.directory)
    if event == "set-back":
        shutil.copytree("copy", member.directory)
    elif event != "rebuild":
        member.restore("backup.db", *([] if event == "restore" else ["--keep-revisions"]))
    start(member)
    if event == "rebuild":
        member.call("/holdfast/v1/topics/configure", topic="t")


def watch(holdfast: Client) -> Iterator[Callable[[], object]]:
    with holdfast.watch("key/a", after=holdfast.get("key/a").modified - 1) as events:
        next(events)
        yield lambda: next(events).value


def unread_watch(holdfast: Client) -> Iterator[Callable[[], object]]:
    with holdfast.watch("key/a") as events:
        yield lambda: next(events).value


def watch_after_listing(holdfast: Client) -> Iterator[Callable[[], object]]:
    def follow() -> object:
        with holdfast.watch("key/", prefix=True, after=listing) as events:
            return next(events).value

    listing = holdfast.get_prefix("key/")
    yield follow


def listing_in_pages(holdfast: Client) -> Iterator[Callable[[], object]]:
    call, has_page, may_go_on = holdfast._core._cluster.call, threading.Event(), threading.Event()

    async def pause_after(request: Call) -> object:
        page = await call(request)
        has_page.set()
        may_go_on.wait(DEADLINE_SECONDS)
        return page

    def values() -> object:
        may_go_on.set()
        return {found.value for found in listing.result()}

    with ThreadPoolExecutor(1) as pool, mock.patch.object(holdfast._core._cluster, "call", pause_after):
        listing = pool.submit(holdfast.get_prefix, "key/")
        has_page.wait(DEADLINE_SECONDS)
        try:
            yield values
        finally:
            may_go_on.set()


def transaction(holdfast: Client) -> Iterator[Callable[[], object]]:
    read = holdfast.get("other")
    yield lambda: holdfast.transaction([Condition.unchanged(read)], [Put("other", "")]).succeeded


def subscription(holdfast: Client) -> Iterator[Callable[[], object]]:
    with holdfast.subscribe("t", "oldest") as messages:
        next(messages), next(messages)
        yield lambda: next(messages).value


def consumer(holdfast: Client) -> Iterator[Callable[[], object]]:
    """The watch of its lock would report some events first."""
    with (
        mock.patch.object(holdfast._core, "_watch_entry", mock.AsyncMock()),
        contextlib.suppress(LockLost),
        holdfast.consume("t", "c", ttl=TTL) as messages,
    ):
        next(messages), next(messages)
        yield lambda: next(messages).value


def session(holdfast: Client) -> Iterator[Callable[[], object]]:
    """It began after the backup. A renewal is not due yet, so the test makes one."""

    def renew() -> object:
        run_blocking(own._lease._renew(own._cluster, own._cluster.runtime.now() + DEADLINE_SECONDS))
        own._lease._report_loss()
        return own.check()

    with contextlib.suppress(LockLost), holdfast.session(TTL) as own:
        yield renew


def write_of_client(holdfast: Client) -> Iterator[Callable[[], object]]:
    holdfast.put("own", "")
    yield lambda: holdfast.put("own", "") > 0


EVENTS = ["move", "restore", "stale move", "set-back", "rebuild"]
TABLE: dict[Reader, list[object]] = {
    watch: [b"new", HistoryGone, HistoryGone, HistoryGone, WrongCluster],
    unread_watch: [b"new", HistoryGone, HistoryGone, HistoryGone, WrongCluster],
    watch_after_listing: [b"new", HistoryGone, HistoryGone, HistoryGone, WrongCluster],
    listing_in_pages: [{b"read"}, {b"new"}, {b"new"}, {b"new"}, WrongCluster],
    transaction: [True, True, HistoryGone, HistoryGone, WrongCluster],
    subscription: [b"new", b"new", HistoryGone, HistoryGone, WrongCluster],
    consumer: [b"new", LockLost, HistoryGone, HistoryGone, WrongCluster],
    session: [None, LockLost, LockLost, LockLost, LockLost],
    write_of_client: [True, True, True, True, WrongCluster],
}


def result_of(work: Callable[[], object]) -> object:
    try:
        return work()
    except HoldfastError as error:
        return type(error)


def check_readers(event: str) -> None:
    """The readers are ahead of the backup. Before they read on, the new cluster passes their revisions and offsets."""
    with Lab() as lab, contextlib.ExitStack() as readers, mock.patch.object(_keys, "_PAGE_KEYS", 1):
        member = start(lab.member())
        member.call("/holdfast/v1/topics/configure", topic="t")
        member.put("other")
        write(member, "saved")
        save(member)
        write(member, "read")
        steps = {}
        for reader in TABLE:
            # Each has a thread, so that it is not inside the consumer's block.
            thread = readers.enter_context(ThreadPoolExecutor(1))
            generator = reader(connect(member))
            readers.callback(lambda thread=thread, generator=generator: thread.submit(next, generator, None).result())
            steps[reader] = thread, thread.submit(next, generator).result()
        replace(member, event)
        for _ in range(10):
            write(member, "new")
        for reader, (thread, step) in steps.items():
            found, expected = thread.submit(result_of, step).result(), TABLE[reader][EVENTS.index(event)]
            expect(f"{reader.__name__.replace('_', ' ')} after a {event}", found, expected)


def test_readers(_: Lab) -> None:
    for event in EVENTS:
        check_readers(event)


def check_member_of_group(event: str, expected: object) -> None:
    """After the backup it releases a partition for a second member, which then leaves."""

    def work(partition: Partition) -> None:
        begun.append(partition)
        partition.stopped.wait()

    def holds_all() -> bool:
        return sum(partition.valid and not partition.stopped.is_set() for partition in begun) == 2

    with Lab() as lab, ThreadPoolExecutor(1) as pool:
        member, stop, begun = start(lab.member()), threading.Event(), list[Partition]()
        holdfast, leave = connect(member), threading.Event()
        holdfast.create_group("g", 2)
        joined = pool.submit(result_of, lambda: holdfast.join("g", "a", work, stop=stop, ttl=TTL))
        try:
            wait_until("it has both partitions", holds_all)
            save(member)
            connect(member).join("g", "b", lambda _: leave.set(), stop=leave, ttl=TTL)
            wait_until("it has both again", lambda: len(begun) == 3 and holds_all())
            before = list(begun)
            replace(member, event)
            attempt(*command(member, "recovery", "finish"))
            if event == "move":
                found = "continues" if holdfast.under(before[-1]).put("key", "") and holds_all() else "stops"
            else:
                wait_until("it ends or begins again", lambda: joined.done() or (len(begun) == 5 and holds_all()))
                found = joined.result() if joined.done() else "joins again"
                expect("its earlier work has stopped", all(partition.stopped.is_set() for partition in before))
            expect(f"a member of a group after a {event}", found, expected)
        finally:
            stop.set()


def test_member_of_a_group(_: Lab) -> None:
    for event, expected in zip(EVENTS, ["continues", *["joins again"] * 3, WrongCluster], strict=True):
        check_member_of_group(event, expected)


def test_standby_at_a_rebuilt_site(lab: Lab) -> None:
    """The first site is lost, the second takes over, and an empty cluster is started at the first."""
    first, second = start(lab.member()), start(lab.member())
    both = Client(Settings(f"{first.url},{second.url}", timeout=DEADLINE_SECONDS))

    def take(holdfast: Client) -> object:
        with holdfast.lock("job", ttl=TTL):
            return holdfast.put("order", "paid") > 0

    revision = first.put("config")
    mirror = lab.start("mirror", lab.holdfast, "mirror", "start", "--from", first.endpoint, "--to", second.endpoint)
    wait_until("the mirror has a copy",
               lambda: int(second.call("/holdfast/v1/migration/status").get("revision", 0)) >= revision)
    both.get("config")
    first.call("/holdfast/v1/locks/acquire", name="job", lease=first.call("lease/grant", TTL=TTL)["ID"])
    with ThreadPoolExecutor(1) as pool:
        standby = pool.submit(result_of, lambda: take(connect(first)))
        wait_for_waiter(first, "job")
        mirror.stop()
        first.kill()
        run(lab.holdfast, "mirror", "takeover", "--force", "--to", second.endpoint)
        shutil.rmtree(first.directory)
        start(first)
        expect("the wait of the standby ends", standby.result(DEADLINE_SECONDS), WrongCluster)
    run(*command(second, "recovery", "finish"))
    both._core._cluster.state.address = both._core._cluster.directory.addresses[0]
    expect("a client of both sites follows the takeover", (take(both), second.get("order")), (True, "paid"))
    expect("the empty cluster stays empty", (first.keys(), first.call("lease/leases").get("leases")), ([], None))


def test_endpoints_of_separate_clusters(lab: Lab) -> None:
    members = [start(lab.member()) for _ in range(3)]
    for count in [2, 3]:
        holdfast = Client(Settings([member.url for member in members[:count]], timeout=DEADLINE_SECONDS))
        with raises("a wait for a lock ends", WrongCluster), holdfast.lock("job"):
            pass
        try:
            holdfast.put("order", "paid")
        except WrongCluster as error:
            named = [member.endpoint in error.message for member in members[:count]]
            expect("the error names the endpoints", (error.outcome, all(named)), (Outcome.NOT_APPLIED, True))
    expect("nothing was written", [member.keys() for member in members], [[]] * 3)


def test_move_from_etcd(lab: Lab) -> None:
    for way in ["migrate", "snapshot"]:
        etcd, member = lab.member(server=programs.etcd_3_5()).start(), lab.member()
        holdfast = connect(etcd)
        with holdfast.watch("key") as events:
            etcd.put("key", "etcd")
            expect("a watch reads from etcd", next(events).value, b"etcd")
            if way == "migrate":
                run(lab.holdfast, "migrate", "--from", etcd.endpoint, "--to", start(member).endpoint)
                member.stop()
            else:
                member.restore(etcd.cluster.save_backup(), "--keep-revisions")
            etcd.kill()
            member.port = etcd.port
            member.start()
            holdfast.put("key", "holdfast")
            expect(f"it and its client follow a move by {way}", next(events).value, b"holdfast")


def test_rebuilt_etcd(lab: Lab) -> None:
    for server, kind in [(programs.etcd_3_5(), HistoryGone), (programs.holdfast(), WrongCluster)]:
        etcd, other = lab.member(server=programs.etcd_3_5()).start(), lab.member(server=server).start()
        with connect(etcd).watch("key") as events:
            etcd.kill()
            other.stop()
            other.port = etcd.port
            other.start().put("key")
            expect("a watch of etcd ends at another cluster", result_of(events.next), kind)


def test_token_of_a_partition(lab: Lab) -> None:
    member, stop, fences = lab.member().start(), threading.Event(), list[object]()
    holdfast, group = connect(member), "é 100%,a=b"

    def work(partition: Partition) -> None:
        place = member.call("/holdfast/v1/partitions/find", group=group, partitions=[0])["places"][0]
        fences.extend([partition.fence, place["fence"], holdfast.put("key", "") > 0])
        stop.set()

    holdfast.create_group(group, 1)
    holdfast.join(group, "a", work, stop=stop, ttl=TTL)
    expect("it is the member's text, and is accepted", fences, [fences[1], fences[1], True])
