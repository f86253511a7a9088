"""Locks and elections."""

import contextlib
import functools
import math
import threading
from collections.abc import AsyncIterator, Sequence

from . import _wire
from ._blocks import current_caller
from ._calls import Check
from ._cluster import log
from ._cursors import Cursor
from ._entries import LOCKS, Entry, Terms
from ._holds import Hold, LossEvent, Session, check_of, process_label
from ._keys import Delete, Keys, KeyValue, Put
from ._runtime import Backoff, Task
from ._stop import POLL_SECONDS, Stop
from ._wire import Bytes
from .errors import (
    HoldfastError,
    InvalidRequest,
    LockLost,
    Outcome,
    PermissionDenied,
    Stopped,
    Unavailable,
    WrongCluster,
)

# Most locks are released before a watch of their entry would have begun.
_WATCH_DELAY = 0.05


class HeldLock(Hold):
    """A lock, several locks with one token, or an election that this process has won."""

    def __init__(self, entry: Entry, session: Session) -> None:
        super().__init__(session._cluster, entry.terms.title, session, entry.token, entry.fences)
        self._is_shared = entry.terms.is_shared
        self._writes: list[Put | Delete] = []
        #: Set when the work has to return: at a loss, or by the argument `stop`. Its writes count until the loss.
        self.stopped: threading.Event = LossEvent(self, entry.terms.stop)
        self._stop = entry.terms.stop
        self._listeners.append(self.stopped.set)

    async def wait_stopped(self, timeout: float | None = None) -> bool:
        """`stopped.wait` for asyncio. Returns whether the work has to return."""
        runtime = self._cluster.runtime
        until = math.inf if timeout is None else runtime.now() + timeout
        while not self.stopped.is_set():
            await runtime.signal().wait(min(POLL_SECONDS, until - runtime.now()))
            if runtime.now() >= until:
                break
        return self.stopped.is_set()

    def write_on_release(self, *writes: Put | Delete) -> None:
        """Executes the writes in one step with the release, if the block ends without an exception.

            with holdfast.lock("counter") as lock:
                lock.write_on_release(Put("count", str(int(holdfast.get("count").text) + 1)))

        If that fails, leaving the block raises the error.
        """
        if not all(isinstance(write, Put | Delete) for write in writes):
            raise TypeError("only Put, Delete and Enqueue can be written on release")
        self.check()
        self._writes += writes


def _resources(fences: Sequence[str]) -> set[str]:
    return {fence.rpartition("=")[0] for fence in fences}


class Locks(Keys):
    def lock(
        self,
        name: str,
        *,
        shared: bool = False,
        permits: int | None = None,
        wait: float | None = None,
        stop: Stop | None = None,
        ttl: float = 10,
        max_hold: float | None = None,
        lock_delay: float = 0,
        session: Session | None = None,
        label: str | None = None,
    ) -> contextlib.AbstractAsyncContextManager[HeldLock]:
        """Waits for a lock, and holds it during the block. Writes in the block carry its fencing token.

            with holdfast.lock("jobs/nightly", wait=0) as lock:
                holdfast.put("jobs/last", "today")

        shared: others with `shared` may hold it at the same time.
        permits: it is a semaphore, which so many may hold at the same time.
        wait: after so many seconds it raises Busy. In an outage it raises Unavailable, some seconds later.
            With None it waits without a limit, also through outages.
        stop: an event. Once it is set the wait raises Stopped, and a holder finds `lock.stopped` set.
        ttl: the seconds after which the next one gets it when this process has failed.
        max_hold: it is lost after so many seconds, so that a program that hangs does not keep it.
        lock_delay: the seconds for which the next one waits after a loss, so that late writes can finish.
        session: use this one, with its TTL, instead of a new one.
        label: describes the holder; by default the host and the process ID.

        Leaving the block raises LockLost if the lock was lost. Under asyncio a loss also cancels the block.
        """
        return self.locks(
            [name], shared=shared, permits=permits, wait=wait, ttl=ttl, max_hold=max_hold, lock_delay=lock_delay,
            session=session, label=label, stop=stop,
        )

    def locks(
        self,
        names: Sequence[str],
        *,
        shared: bool = False,
        permits: int | None = None,
        wait: float | None = None,
        stop: Stop | None = None,
        ttl: float = 10,
        max_hold: float | None = None,
        lock_delay: float = 0,
        session: Session | None = None,
        label: str | None = None,
    ) -> contextlib.AbstractAsyncContextManager[HeldLock]:
        """Takes up to 16 locks in one step, so their order cannot cause a deadlock. Otherwise it is like `lock`.

        with holdfast.locks(["accounts/ann", "accounts/bob"]):
            transfer()
        """
        if isinstance(names, str) or not (names := list(dict.fromkeys(names))):
            raise ValueError("names must be a list of at least one name")
        if shared and permits is not None:
            raise ValueError("use either shared or permits")
        mode = "PERMIT" if permits is not None else "SHARED" if shared else "EXCLUSIVE"
        fields = {"mode": mode, "permits": permits or 0, "label": label or process_label()}
        return self._holding(Terms(names, False, fields, ttl, lock_delay, session, stop), wait, max_hold)

    def leadership(
        self,
        name: str,
        value: Bytes = "",
        *,
        wait: float | None = None,
        stop: Stop | None = None,
        ttl: float = 10,
        max_hold: float | None = None,
        lock_delay: float = 0,
        session: Session | None = None,
    ) -> contextlib.AbstractAsyncContextManager[HeldLock]:
        """Waits until this process leads the election, and leads during the block. Others see `value`.

            with holdfast.leadership("scheduler", "10.0.0.7:8080") as leader:
                while not leader.stopped.wait(1):
                    schedule()

        The other arguments and the errors are those of `lock`.
        """
        fields = {"value": _wire.encode(value), "label": process_label()}
        terms = Terms([name], True, fields, ttl, lock_delay, session, stop)
        return self._holding(terms, wait, max_hold)

    async def leader(self, name: str) -> KeyValue | None:
        """The winner of an election, with the value that it has announced. `created` is its token."""
        while True:
            queue = await self._read(f"{LOCKS}/describe", {"election": _wire.encode(name), "limit": 1})
            first = queue.get("places", [{}])[0]
            if not first.get("held"):
                return None
            # Only its key has the revision of the last announcement.
            found = await self.get(f"{name}/{int(first['lease']):x}")
            if found and found.created == int(first["token"]):
                return found

    @contextlib.asynccontextmanager
    async def _holding(self, terms: Terms, wait: float | None, max_hold: float | None) -> AsyncIterator[HeldLock]:
        if not 0 <= terms.delay < math.inf:
            raise ValueError("lock_delay must be at least 0 seconds")
        client = self._asking_for(terms.title)
        client._reject_held(terms, is_endless=wait is None and not terms.is_shared)
        async with contextlib.AsyncExitStack() as afterwards:
            entry, session = await client._acquire(terms, self._until(wait), client._check())
            afterwards.push_async_callback(entry.leave)
            hold = entry.hold = HeldLock(entry, session)
            hold._deadline, tasks, name = self._until(max_hold), list[Task](), f"holdfast {hold.name}"
            try:
                for key in entry.keys:
                    watch = functools.partial(self._watch_entry, hold, key)
                    tasks.append(self._runtime.spawn(watch, name, _WATCH_DELAY))
                if max_hold is not None:
                    tasks.append(self._runtime.spawn(lambda: self._limit(hold, entry), name, max_hold))
                async with self._inside(hold):
                    yield hold
                    # The release has to wait for work that relies on the lock, and the writes do not.
                    if hold._writes and not hold._is_inherited and hold._has_work():
                        await self.under(hold).transaction([], hold._writes)
                        hold._writes = []
            finally:
                hold._lose("it was released", is_expected=True)
                for task in [] if hold._is_inherited else tasks:
                    task.cancel()
            if hold._writes and not hold._is_inherited:
                await entry.release_with(hold._writes)

    def _reject_held(self, terms: Terms, is_endless: bool) -> None:
        held = [
            fence
            for hold in self._holds()
            if (hold.valid or hold._is_only_a_token) and self._cluster.shares_endpoint_with(hold._cluster)
            # With a second client, a wait with a limit or in another task can end.
            if hold._cluster is self._cluster or (is_endless and hold._entered_by == current_caller())
            for fence in hold._fences
        ]
        if _resources([*held, *self._cluster.configuration.fences]) & terms.resources:
            raise InvalidRequest(f"this code holds the {terms.title} already, and could wait for itself")

    async def _acquire(self, terms: Terms, until: float, around: Check) -> tuple[Entry, Session]:
        """After its entry or its lease has gone, it begins again at the end of the queue."""
        backoff = Backoff(self._runtime)
        while True:
            entry = Entry(self, terms, around)
            try:
                try:
                    return entry, await entry.acquire(until)
                except BaseException:
                    await entry.leave()
                    raise
            except (LockLost, Unavailable) as error:
                # A token of an enclosing scope may be the stale one.
                around()
                is_stale = error.code == "STALE_TOKEN" and not entry.token and entry.request and entry.request.headers
                if is_stale or (terms.session and isinstance(error, LockLost)):
                    raise
                if self._runtime.now() >= until:
                    raise Unavailable(f"the wait for the {terms.title} has ended: {error.message}") from None
                log.warning("waiting again for the %s after: %s", terms.title, error.message)
                await backoff.pause(around())
            except Stopped as error:
                # Its entry goes, whatever has become of the request.
                error.outcome, error.is_of_request = Outcome.NOT_APPLIED, False
                raise

    async def _watch_entry(self, hold: Hold, key: bytes) -> None:
        """An operator may delete the entry. The watch leaves a connection for the release, on which others wait."""
        keys, backoff = _wire.key_range(key, False), Backoff(self._runtime)
        while hold.valid:
            response = None
            try:
                response, cursor = await self._read_after(Cursor(), "/v3/kv/range", keys)
                if response.get("kvs"):
                    # The event decides, because a watch outlives a change of the password, and a new read would fail.
                    event = await self._wait_for_change(keys, cursor, math.inf, check_of(hold), spare=1)
                    if event is None or event.value is not None:
                        continue
                return hold._lose("its entry was deleted, or its lease has ended")
            except PermissionDenied as error:
                if error._class == "give-up/password":
                    return hold._lose("the password has changed, so the deletion of its entry would go unnoticed")
                # Only the read decides, because a member that lags may deny a watch.
                if response is None and error._class == "give-up/permission":
                    return hold._lose("the user may no longer read its entry: grant readwrite for it again")
                await backoff.pause()
            except WrongCluster as error:
                return hold._lose(error.message)
            except HoldfastError:
                await backoff.pause()

    async def _limit(self, hold: Hold, entry: Entry) -> None:
        """The program gets a third of the TTL to stop, before the next holder begins."""
        while hold.valid:
            await self._runtime.signal().wait(hold._deadline - self._runtime.now())
        hold._lose(hold._why_lost())
        await self._runtime.signal().wait(entry.lease.ttl / 3)
        await entry.leave()
