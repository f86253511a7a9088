"""Clients of the Python library that outlive their cluster, or run under a lock of their parent."""

import asyncio
import shutil
import threading
from unittest import mock

from holdfast_client import (
    AsyncClient,
    Busy,
    Client,
    HoldfastError,
    LimitReached,
    LockLost,
    NotFound,
    Partition,
    Settings,
)
from holdfast_client._threads import run_blocking
from shell import Shell

from harness import Lab, expect, wait_until
from harness.checks import DEADLINE_SECONDS

TTL = 600


def connect(endpoint: str, *fences: str) -> Client:
    return Client(Settings(endpoint, timeout=DEADLINE_SECONDS, fences=fences))


def test_second_client_after_a_restore(lab: Lab) -> None:
    member = lab.member().start()
    holder = connect(member.endpoint)
    others = [connect(member.endpoint), connect(f"localhost:{member.port}")]
    for when in ["before", "after"]:
        with holder.lock("job", ttl=TTL) as lock:
            headers = [run_blocking(other._core._write_call("", {})).headers for other in others]
            expect(f"{when} it, their writes carry the token", headers, [[f"Holdfast-Fence: {lock.fence}"]] * 2)
        Shell(member)(f"holdfast snapshot save {when}.db")
        member.kill()
        shutil.rmtree(member.directory)
        member.cluster.restore(f"{when}.db").start()
        Shell(member)("holdfast recovery finish")


def test_client_ids_of_a_rebuilt_cluster(lab: Lab) -> None:
    """Its client has no cursor."""
    member = lab.member().start()
    old, new = connect(member.endpoint), connect(member.endpoint)
    old._core._cluster.history.take = mock.Mock()
    old.put("started", "")
    member.kill()
    shutil.rmtree(member.directory)
    member.start()
    new.put("started", "")
    expect("only one wins", [client.compare_and_set("key", None, "") for client in [new, old]], [True, False])


def test_join_under_a_lock_of_the_parent(lab: Lab) -> None:
    member = lab.member().start()
    parent, stop, tokens = connect(member.endpoint), threading.Event(), list[int]()
    parent.create_group("orders", 1)

    def work(partition: Partition) -> None:
        tokens.append(partition.token)
        if len(tokens) == 1:
            raise LockLost("the partition has another owner", code="STALE_TOKEN")
        stop.set()

    def error_of(client: Client, group: str) -> type | None:
        stop.clear()
        try:
            client.join(group, "a", work, ttl=TTL, stop=stop)
        except HoldfastError as error:
            return type(error)
        return None

    with parent.lock("job", ttl=TTL) as lock:
        child = connect(member.endpoint, lock.fence)
        expect("it joins again after its own loss", (error_of(child, "orders"), len(tokens)), (None, 2))
    expect("but not after that of the parent", error_of(child, "orders"), LockLost)
    expect("a missing group may have any name", error_of(parent, "releases"), NotFound)


def test_waits_leave_descriptors_for_renewals(lab: Lab) -> None:
    member = lab.member().start()
    holdfast = connect(member.endpoint)
    Shell(member).start("holder", "holdfast lock job --ttl 10m -- sh -c 'echo held; sleep 600'").wait_for_output("held")

    def error_of_wait() -> type | None:
        try:
            with holdfast.lock("job", wait=1, ttl=TTL):
                return None
        except HoldfastError as error:
            return type(error)

    with mock.patch("resource.getrlimit", lambda _: (4, 4)), holdfast.watch("a"):
        with holdfast.watch("b"):
            wait_until("a third one is rejected", lambda: error_of_wait() is LimitReached)
        expect("one that has ended makes room", error_of_wait(), Busy)


def test_login_outlives_a_cancelled_call(lab: Lab) -> None:
    member = lab.member().start()
    Shell(member).log_in_as_root()

    async def main() -> None:
        async with AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS, user="root", password="pw")) as holdfast:
            call, state = asyncio.create_task(holdfast.get("key")), holdfast._cluster.state
            await asyncio.sleep(0)
            call.cancel()
            await state.asking["login"].wait(DEADLINE_SECONDS)
            expect("the next call needs none", "login" in state.known)

    asyncio.run(main())
