"""Locks and elections."""

import contextlib
import copy
import math
import os
import socket
import sys
import threading
from collections.abc import AsyncIterator, Callable

from . import _wire
from ._cluster import Call, Check, log, unchecked
from ._holds import BRIEF_SECONDS, PASSING, SCOPE, Hold, Session, check_of, release_seconds
from ._keys import Keys, KeyValue, Put, key_values
from ._runtime import Backoff
from ._turns import begin_lasting, end_lasting
from ._wire import JSON, Bytes
from .errors import Busy, Conflict, HoldfastError, InvalidRequest, LockLost, NotFound, PermissionDenied, Unavailable

_LOCKS = "/holdfast/v1/locks"
# Most locks are released before a watch of their entry would have begun.
_WATCH_DELAY = 0.05


class _Entry:
    """A place in the queue of a lock or an election."""

    is_exclusive = True

    def __init__(self, client: "Locks", title: str, resource: str) -> None:
        self.client, self.title, self.resource = client, title, resource
        self.token, self.key = 0, b""
        self.hold: Hold | None = None
        #: The write that creates it.
        self.request: Call | None = None
        #: Checks the holds around it, and those together with its session. A wait ends with any of them.
        self.check_scope: Check = unchecked
        self.check: Check = unchecked
        #: In a shared session: begins to remove it and to free its place, unless that has begun.
        self.give_up: Callable[[], None] | None = None

    async def enter(self, path: str, message: JSON, session: Session) -> JSON:
        while True:
            holds = self.client._holds()
            self.request = await self.client._write_call(path, message)
            self.request.check = self.check
            try:
                return await self.client._cluster.call(self.request)
            except NotFound as error:
                raise LockLost(f"{session.name} is lost: {error.message}") from None
            except LockLost as error:
                if not self.client._may_write_again(error, holds):
                    raise

    async def acquire(self, session: Session, until: float) -> None:
        """Returns when the entry is the first, with its token and key."""
        raise NotImplementedError

    async def leave(self, session: Session) -> None:
        raise NotImplementedError

    def busy(self) -> Busy:
        return Busy(f"{self.title} is held by another client")


class _LockEntry(_Entry):
    def __init__(self, client: "Locks", name: str, shared: bool, permits: int | None, label: str) -> None:
        super().__init__(client, f"lock {name}", f"held/{_wire.escape(name)}")
        mode = "PERMIT" if permits is not None else "SHARED" if shared else "EXCLUSIVE"
        self.is_exclusive = mode == "EXCLUSIVE"
        self.name, self.message = name, {"name": name, "mode": mode, "permits": permits or 0, "label": label}

    async def acquire(self, session: Session, until: float) -> None:
        client = self.client
        request = {**self.message, "lease": session.lease, "try_only": until <= client._runtime.now()}
        try:
            response = await self.enter(f"{_LOCKS}/acquire", request, session)
        except Conflict as error:
            raise self.busy() if error.code == "TAKEN" else error from None
        self.token = int(response["token"])
        self.key = f"\0holdfast/lock/{self.name}\0".encode() + self.token.to_bytes(8, "big")
        if response.get("held"):
            return
        waiting = Call(f"{_LOCKS}/wait", {"name": self.name, "token": self.token}, check=self.check)
        waiting.deadline, waiting.silence = until, math.inf
        begin_lasting(self)
        try:
            with contextlib.suppress(Unavailable):
                await client._cluster.call(waiting)
                return
        finally:
            end_lasting(self)
        # A timeout is no answer. Only the cluster can say that others are ahead.
        asking = Call(
            f"{_LOCKS}/describe", {"name": self.name}, check=self.check, deadline=client._until(BRIEF_SECONDS)
        )
        places = (await client._cluster.call(asking)).get("places", [])
        if not any(place.get("held") and int(place["token"]) == self.token for place in places):
            raise self.busy()

    async def leave(self, session: Session) -> None:
        async def write(method: str, message: JSON) -> JSON:
            return await self.client._persist(
                self.title, check_of(session), f"{_LOCKS}/{method}", message, is_write=True
            )

        # If the lease has an entry, this returns it.
        with contextlib.suppress(Conflict):
            request = {**self.message, "lease": session.lease, "try_only": True}
            self.token = self.token or int((await write("acquire", request))["token"])
            await write("release", {"name": self.name, "token": self.token})


class _Candidate(_Entry):
    """A key below the election's name, as etcd's clients make it. The oldest one leads."""

    def __init__(self, client: "Locks", name: str, value: Bytes) -> None:
        super().__init__(client, f"leadership of {name}", f"lock/{_wire.escape(name)}")
        self.name, self.value = name, value

    async def acquire(self, session: Session, until: float) -> None:
        client, self.key = self.client, f"{self.name}/{session.lease:x}".encode()
        put = Put(self.key, self.value, session)._message()["request_put"]
        self.token = _wire.revision(await self.enter("/v3/kv/put", put, session))
        backoff = Backoff(client._runtime)
        while True:
            self.check()
            try:
                if await self._wait_for_turn(until, backoff):
                    return
            except PASSING:
                if client._runtime.now() >= until:
                    raise
                await backoff.pause(self.check())

    async def _wait_for_turn(self, until: float, backoff: Backoff) -> bool:
        client = self.client
        queue, revision = await client._candidates(self.name, self.check)
        if not any(other.created == self.token and other.key == self.key for other in queue):
            raise LockLost(f"the key of this candidate for {self.name} was deleted")
        ahead = [other for other in queue if other.created < self.token]
        if not ahead and not await self._is_delayed():
            return True
        if ahead and not ahead[-1].lease:
            raise Conflict(f"key {ahead[-1].key!r} has no lease and blocks {self.name}: delete it if no client uses it")
        if client._runtime.now() >= until:
            raise self.busy()
        if ahead:
            keys = _wire.key_range(ahead[-1].key, False)
            await client._wait_for_change(keys, revision, until, self.check)
        else:
            await backoff.pause(min(until - client._runtime.now(), self.check()))
        return False

    async def _is_delayed(self) -> bool:
        """A leader with a lock delay also holds this lock."""
        try:
            lock = await self.client._read(
                f"{_LOCKS}/describe", {"name": f"holdfast/elections/{self.name}"}, self.check
            )
        except (PermissionDenied, InvalidRequest):
            return False
        return bool(lock.get("places") or _wire.number(lock, "delayed_milliseconds"))

    async def leave(self, session: Session) -> None:
        keys = _wire.key_range(self.key, False)
        await self.client._persist(self.title, check_of(session), "/v3/kv/deleterange", keys, is_write=True)


class Locks(Keys):
    def lock(
        self,
        name: str,
        *,
        shared: bool = False,
        permits: int | None = None,
        wait: float | None = None,
        ttl: float = 10,
        max_hold: float | None = None,
        session: Session | None = None,
        label: str | None = None,
    ) -> contextlib.AbstractAsyncContextManager[Hold]:
        """Waits for a lock, and holds it during the block. Writes in the block carry its fencing token.

            with holdfast.lock("jobs/nightly", wait=0) as lock:
                holdfast.put("jobs/last", "today")

        shared: others with `shared` may hold it at the same time.
        permits: it is a semaphore, which so many may hold at the same time.
        wait: after so many seconds it raises Busy. In an outage it raises Unavailable, some seconds later.
            With None it waits without a limit, also through outages.
        ttl: the seconds after which the next one gets it when this process has failed.
        max_hold: it is lost after so many seconds, so that a program that hangs does not keep it.
        session: use this one, with its TTL, instead of a new one.
        label: describes the holder; by default the host and the process ID.

        Leaving the block raises LockLost if the lock was lost. Under asyncio a loss also cancels the block.
        """
        if shared and permits is not None:
            raise ValueError("use either shared or permits")
        entry = _LockEntry(self, name, shared, permits, label or f"{socket.gethostname()} pid {os.getpid()}")
        return self._holding(entry, wait, ttl, max_hold, session)

    def leadership(
        self,
        name: str,
        value: Bytes = "",
        *,
        wait: float | None = None,
        ttl: float = 10,
        max_hold: float | None = None,
        session: Session | None = None,
    ) -> contextlib.AbstractAsyncContextManager[Hold]:
        """Waits until this process leads the election, and leads during the block. Others see `value`.

            with holdfast.leadership("scheduler", "10.0.0.7:8080") as leader:
                while not leader.lost.wait(1):
                    schedule()

        The other arguments and the errors are those of `lock`.
        """
        return self._holding(_Candidate(self, name, value), wait, ttl, max_hold, session)

    async def leader(self, name: str) -> KeyValue | None:
        """The leader of an election, with the value that it has announced. `created` is its token."""
        return next((found for found in (await self._candidates(name))[0] if found.lease), None)

    async def _candidates(self, name: str, check: Check = unchecked) -> tuple[list[KeyValue], int]:
        """Keys with a further slash belong to other elections."""
        prefix = f"{name}/".encode()
        response = await self._read("/v3/kv/range", _wire.key_range(prefix, True), check)
        own = [found for found in key_values(response) if b"/" not in found.key[len(prefix) :]]
        return sorted(own, key=lambda found: found.created), _wire.revision(response)

    @contextlib.asynccontextmanager
    async def _holding(
        self, entry: _Entry, wait: float | None, ttl: float, max_hold: float | None, given: Session | None
    ) -> AsyncIterator[Hold]:
        # As a decorator it is entered several times.
        entry, until = copy.copy(entry), self._until(wait)
        endpoints = set(map(str, self._cluster.configuration.endpoints))
        is_endless = wait is None and entry.is_exclusive
        held = [
            hold.fence
            for hold in self._holds()
            if hold.valid and endpoints.intersection(map(str, hold._cluster.configuration.endpoints))
            # With a second client, a wait with a limit or in another task can end.
            if hold._cluster is self._cluster or (is_endless and hold._origin and hold._origin.is_this_context())
        ]
        if any(fence.rpartition("=")[0] == entry.resource for fence in (*held, *self._cluster.configuration.fences)):
            raise InvalidRequest(f"this code holds the {entry.title} already, and could wait for itself")
        # A task that has outlived the block of this lock does not depend on that hold while it has the lock again.
        earlier = [
            hold for hold in SCOPE.get() if hold._has_left_block and hold.fence.rpartition("=")[0] == entry.resource
        ]
        SCOPE.set(tuple(hold for hold in SCOPE.get() if hold not in earlier))
        entry.check_scope = self._check()
        async with contextlib.AsyncExitStack() as afterwards, contextlib.AsyncExitStack() as scopes:
            afterwards.callback(lambda: SCOPE.set((*SCOPE.get(), *earlier)))
            backoff = Backoff(self._runtime)
            while not (session := await self._acquire(entry, given, ttl, until, scopes)):
                await scopes.aclose()
                await backoff.pause(entry.check_scope())
                # The cleanup of the last attempt may still use its entry.
                entry = copy.copy(entry)
                entry.token, entry.request = 0, None
            hold = entry.hold = Hold(self._cluster, entry.title, session, entry.resource, entry.token)
            hold._deadline = self._until(max_hold)
            tasks = [self._runtime.spawn(self._watch_entry(hold, entry), f"holdfast {entry.title}")]
            if max_hold is not None:
                tasks.append(self._runtime.spawn(self._limit(hold, entry, session), f"holdfast {entry.title}"))
            try:
                async with self._inside(hold):
                    yield hold
            finally:
                hold._lose("it was released", is_expected=True)
                for task in [] if hold._is_inherited else tasks:
                    task.cancel()

    async def _acquire(
        self, entry: _Entry, given: Session | None, ttl: float, until: float, scopes: contextlib.AsyncExitStack
    ) -> Session | None:
        """None if an outage has ended the wait, and there is time to begin again at the end of the queue."""
        try:
            session = await scopes.enter_async_context(
                self._place(entry, given, until) if given else self._session(ttl, entry.check_scope)
            )
            entry.check = self.under(session)._check()
            await entry.acquire(session, until)
            entry.check()
            return session
        except (LockLost, Unavailable) as error:
            # A token of an enclosing scope may be the stale one.
            entry.check_scope()
            if (given and isinstance(error, LockLost)) or (error.code == "STALE_TOKEN" and not entry.token):
                raise
            if self._runtime.now() >= until:
                raise Unavailable(f"the wait for the {entry.title} has ended: {error.message}") from None
            log.warning("waiting again for the %s after: %s", entry.title, error.message)
            return None

    @contextlib.asynccontextmanager
    async def _place(self, entry: _Entry, session: Session, until: float) -> AsyncIterator[Session]:
        """A lease has one entry in a queue. The next use waits until that is certain to be gone."""
        backoff = Backoff(self._runtime)
        while session._resources.setdefault(entry.resource, entry) is not entry:
            session.check()
            entry.check_scope()
            if self._runtime.now() >= until:
                raise Busy(f"the {entry.title} is in use in this session")
            await backoff.pause(0.05)
        done, once = self._runtime.signal(), threading.Lock()

        async def clean_up() -> None:
            if entry.hold:
                await entry.hold._await_work()
            await self._leave(entry, session)
            del session._resources[entry.resource]
            done.set()

        def give_up() -> None:
            # A second cleanup could remove the session's next entry.
            if once.acquire(blocking=False):
                self._runtime.spawn(clean_up(), f"holdfast {entry.title}")

        entry.give_up = give_up
        try:
            session.check()
            yield session
        finally:
            # No thread starts while the interpreter ends. The entry then goes with its session.
            if not session._is_inherited and not sys.is_finalizing():
                give_up()
                if not (entry.hold and entry.hold._has_work()):
                    await done.wait(min(self._cluster.configuration.timeout, release_seconds(entry.check_scope)))

    async def _leave(self, entry: _Entry, session: Session) -> None:
        try:
            if entry.request and not entry.token and entry.request.may_be_applied:
                # After this the request cannot be applied any more.
                asking = {"id": entry.request.request_id}
                await self._persist(entry.title, check_of(session), "/holdfast/v1/operations/outcome", asking)
            if entry.token or (entry.request and entry.request.may_be_applied):
                await entry.leave(session)
        except (LockLost, NotFound) as error:
            log.debug("the entry of the %s is gone, or goes with its session: %s", entry.title, error.message)
        except HoldfastError as error:
            # Otherwise the entry would block others for as long as the session is renewed.
            session._lose(f"the {entry.title} cannot be released: {error.message}")

    async def _watch_entry(self, hold: Hold, entry: _Entry) -> None:
        """An operator may delete the entry."""
        keys, backoff = _wire.key_range(entry.key, False), Backoff(self._runtime)
        await self._runtime.signal().wait(_WATCH_DELAY)
        while hold.valid:
            response = None
            try:
                response = await self._read("/v3/kv/range", keys)
                if response.get("kvs"):
                    # The event decides, because a watch outlives a change of the password, and a new read would fail.
                    event = await self._wait_for_change(keys, _wire.revision(response), math.inf, check_of(hold))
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
            except HoldfastError:
                await backoff.pause()

    async def _limit(self, hold: Hold, entry: _Entry, session: Session) -> None:
        """The program gets a third of the TTL to stop, before the next holder begins."""
        while hold.valid:
            await self._runtime.signal().wait(hold._deadline - self._runtime.now())
        hold._lose(hold._why_lost())
        await self._runtime.signal().wait(session.ttl / 3)
        if entry.give_up:
            entry.give_up()
        else:
            await self._leave(entry, session)
