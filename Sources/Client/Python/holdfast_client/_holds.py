"""Sessions, and the scopes in which code relies on something that it holds."""

import contextlib
import contextvars
import copy
import math
import threading
from collections.abc import AsyncIterator, Callable, Iterator
from typing import TypeVar

from . import _wire
from ._cluster import SILENCE_SECONDS, Call, Check, Cluster, log, seconds_left, unchecked
from ._origin import Origin
from ._runtime import Backoff, Cancelled, Interrupter, Task
from ._wire import JSON
from .errors import HoldfastError, LimitReached, LockLost, NotFound, Outcome, Unavailable

# Clocks differ in speed, and stopping takes time.
_SAFE_PART = 0.95
#: Work that goes on until it is stopped waits for the end of these.
PASSING = (Unavailable, LimitReached)
#: A service starts again after these.
RESTARTING = (LockLost, *PASSING)
#: For a last request of a caller whose time is over. It outlasts a change of leader.
BRIEF_SECONDS = 4.0
# For a release inside a hold that is lost. It goes on in the background.
_RELEASE_SECONDS_MIN = 0.25
# A wait does not count the time in which the machine is suspended.
_WAIT_SECONDS_MAX = 1.0
_WORK_POLL_SECONDS = 0.1


class LossEvent(threading.Event):
    """Also set once its hold is not valid. Nothing may be there to set it: renewals can hang, and a fork ends them."""

    def __init__(self, hold: "Hold") -> None:
        super().__init__()
        self._hold = hold

    def is_set(self) -> bool:
        return super().is_set() or not self._hold.valid

    def wait(self, timeout: float | None = None) -> bool:
        now = self._hold._cluster.runtime.now
        until = math.inf if timeout is None else now() + timeout
        while not self.is_set() and now() < until:
            super().wait(min(until, self._hold._valid_until(), now() + _WAIT_SECONDS_MAX) - now())
        return self.is_set()


class Hold:
    """Something that this process holds for now: a session, a lock, a leadership or a partition.

    with holdfast.lock("jobs/nightly") as lock:
        for item in items:
            lock.check()
            database.write(item, token=lock.token)
    """

    def __init__(self, cluster: Cluster, name: str, parent: "Hold | None" = None, resource: str = "", token: int = 0):
        self.name = name
        #: The fencing token, which is higher than that of every earlier holder. 0 for a session.
        self.token = token
        #: The token as the cluster and HOLDFAST_FENCE take it.
        self.fence = f"{resource}={token}" if resource else ""
        #: Set once it is lost or released.
        self.lost: threading.Event = LossEvent(self)
        self._cluster, self._parent, self._process = cluster, parent, cluster.runtime.process()
        self._cluster_id: str = parent._cluster_id if parent else ""
        self._deadline = math.inf
        self._reason = ""
        self._has_left_block, self._was_valid_at_exit = False, False
        self._origin: Origin | None = None
        self._listeners: list[Callable[[], None]] = []
        #: The work that relies on it, each with the time at which `max_hold` ends that.
        self._work: dict[object, float] = {}
        if parent:
            parent._listeners.append(self._follow_parent)

    @property
    def valid(self) -> bool:
        """False from the moment at which another process could have it, by this machine's clock."""
        return not self._why_lost()

    def check(self) -> None:
        """Raises LockLost unless it is valid."""
        if reason := self._why_lost():
            error = LockLost(f"{self.name} is lost: {reason}")
            error.is_of_request = False
            raise error

    def __repr__(self) -> str:
        return f"<{self.name}, token {self.token}, {'valid' if self.valid else 'lost'}>"

    @property
    def _is_inherited(self) -> bool:
        return self._cluster.runtime.process() != self._process

    def _has_work(self) -> bool:
        return any(self._cluster.runtime.now() < until for until in list(self._work.values()))

    async def _await_work(self) -> None:
        while self._has_work():
            # The end of `asyncio.run` waits for the work too, and the release must still follow.
            with contextlib.suppress(Cancelled):
                await self._cluster.runtime.signal().wait(_WORK_POLL_SECONDS)

    def _valid_until(self) -> float:
        return min(self._deadline, self._parent._valid_until() if self._parent else math.inf)

    def _why_lost(self) -> str:
        if self._is_inherited:
            return "it belongs to the process before the fork"
        reason = self._reason or (self._parent._why_lost() if self._parent else "")
        return reason or (self._why_late() if self._cluster.runtime.now() >= self._deadline else "")

    def _why_late(self) -> str:
        return "it was held for max_hold"

    def _follow_parent(self) -> None:
        self._lose(self._why_lost())

    def _lose(self, reason: str, is_expected: bool = False) -> None:
        if self._reason or self._is_inherited:
            return
        self._reason = reason
        self.lost.set()
        if self._parent:
            with contextlib.suppress(ValueError):
                self._parent._listeners.remove(self._follow_parent)
        for listener in list(self._listeners):
            listener()
        if not is_expected:
            log.warning("%s is lost: %s", self.name, reason)


def check_of(*holds: Hold) -> Check:
    def check() -> float:
        for hold in holds:
            hold.check()
        return min((hold._valid_until() - hold._cluster.runtime.now() for hold in holds), default=math.inf)

    return check


def release_seconds(around: Check) -> float:
    """How long the holds around a block let it wait for its release."""
    return max(seconds_left(around), _RELEASE_SECONDS_MIN)


class Session(Hold):
    """A lease that the client renews. Its keys and locks go with it."""

    def __init__(self, cluster: Cluster, lease: int, ttl: float) -> None:
        super().__init__(cluster, f"session {lease:x}")
        self.lease, self.ttl = lease, ttl
        #: The locks and elections in which it has an entry, or may have.
        self._resources: dict[str, object] = {}
        self._keeper: Task | None = None
        self._trouble, self._is_gone = "", False
        self._login: str | None = None
        self._renewal: Call | None = None

    def _why_late(self) -> str:
        if self._is_gone:
            return "its lease has expired, or was revoked"
        trouble = (self._renewal.trouble if self._renewal else "") or self._trouble
        return f"its lease was not renewed in time: {trouble or 'the cluster is slow, or this process was paused'}"

    def _renewed(self, sent_at: float, login: str | None) -> None:
        """The lease lasts for its TTL from when the request was sent."""
        self._deadline, self._trouble, self._renewal = sent_at + _SAFE_PART * self.ttl, "", None
        self._login = login

    async def _renew(self, cluster: Cluster) -> None:
        """It may run outside the event loop, so it leaves the report of a loss to `_keep`."""
        renewal = Call("/v3/lease/keepalive", {"ID": self.lease}, check=check_of(self), login=self._login)
        renewal.deadline, renewal.silence = self._deadline, min(self.ttl / 6, SILENCE_SECONDS)
        self._renewal = renewal
        try:
            response = await cluster.call(renewal)
        except HoldfastError as error:
            self._trouble = self._trouble if isinstance(error, LockLost) else error.message
            return
        if "result" not in response:
            self._trouble = _wire.error(response.get("error", {})).message
        elif _wire.number(response["result"], "TTL") <= 0:
            self._is_gone, self._deadline = True, renewal.sent_at
        elif self.valid:
            self._renewed(renewal.sent_at, renewal.login)

    async def _keep_while(self, is_needed: Callable[[], bool], poll_seconds: float) -> None:
        runtime, due = self._cluster.runtime, math.inf
        while self.valid and is_needed():
            due = min(due, max(self._deadline - 0.6 * self.ttl, runtime.now() + self.ttl / 20), self._deadline)
            left = due - runtime.now()
            await runtime.signal().wait(min(left, poll_seconds))
            if self.valid and left <= poll_seconds:
                await self._cluster.run_urgent(self._renew, self._deadline - runtime.now())
                due = math.inf

    async def _keep(self) -> None:
        runtime = self._cluster.runtime
        try:
            await self._keep_while(lambda: True, math.inf)
        except Cancelled:
            # The end of `asyncio.run` waits for the work.
            with contextlib.suppress(Cancelled):
                await self._keep_while(self._has_work, _WORK_POLL_SECONDS)
            # Not at once: asyncio cancels all tasks at its end, and the application's must stay cancelled.
            if not self._reason:
                runtime.call_later(self._deadline - runtime.now(), lambda: self._lose("its renewals were cancelled"))
            raise
        except Exception as error:
            self._lose(f"its renewals have failed: {error!r}")
        self._lose(self._why_lost())


@contextlib.contextmanager
def relying_on(*holds: Hold) -> Iterator[None]:
    """For work that the client runs. Its holds go to no other process before it ends, even if their blocks end."""
    with contextlib.ExitStack() as entries:
        for hold in holds:
            session, key = hold._parent, object()
            until = hold._deadline + session.ttl / 3 if isinstance(session, Session) else math.inf
            for each in {hold, session or hold}:
                each._work[key] = until
                entries.callback(each._work.pop, key)
        yield


SCOPE = contextvars.ContextVar[tuple[Hold, ...]]("holdfast_scope", default=())
#: The application's open blocks in this process.
_BLOCKS: dict[Hold, Interrupter] = {}
_Client = TypeVar("_Client", bound="Sessions")


def _leaves(error: BaseException) -> list[BaseException]:
    """The errors in an exception group, which Python 3.10 has only as a package."""
    if type(error).__name__ != "ExceptionGroup":
        return [error]
    return [leaf for inner in getattr(error, "exceptions", ()) for leaf in _leaves(inner)] or [error]


def _has_ended_here(hold: Hold) -> bool:
    """Whether this context has entered its block, and is past it: the block has ended, or the pool's job has."""
    origin = hold._origin
    return origin is not None and (hold._has_left_block or origin.has_ended()) and origin.is_this_context()


class Sessions:
    """The part of the client on which the others build."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster, self._runtime = cluster, cluster.runtime
        self._bound: tuple[Hold, ...] = ()

    def under(self: _Client, hold: Hold) -> _Client:
        """A client whose writes depend on `hold` in any thread. New threads do not inherit the scope of a lock.

        pool.submit(holdfast.under(lock).put, "jobs/last", "today")
        """
        client = copy.copy(self)
        client._bound = (*self._bound, hold)
        return client

    def _holds(self) -> list[Hold]:
        """The child of a fork forgets the scopes of its parent."""
        if any(map(_has_ended_here, SCOPE.get())):
            SCOPE.set(tuple(hold for hold in SCOPE.get() if not _has_ended_here(hold)))
        scope = list(SCOPE.get())
        scope += [hold for hold in _BLOCKS.copy() if hold._origin and hold._origin.is_this_generator()]
        return list(dict.fromkeys([*self._bound, *(hold for hold in scope if not hold._is_inherited)]))

    def _orphans(self) -> list[Hold]:
        """The open blocks that have outlived the task or thread that entered them. Any write may come from one."""
        if any(hold.fence for hold in self._bound):
            return []
        return [
            hold
            for hold, entered in _BLOCKS.copy().items()
            if hold.fence and not hold._is_inherited
            if entered.has_task_ended() or (hold._origin and hold._origin.has_ended())
            # Last, because a thread can leave its block and end while this one looks.
            if not hold._has_left_block
        ]

    def _is_free_of(self, hold: Hold) -> bool:
        """Whether its block has ended without a loss, and this code does not depend on it beyond the block."""
        return hold._was_valid_at_exit and hold not in self._holds()

    def _check(self, *others: Hold) -> Check:
        return self._check_needed([*others, *self._holds()])

    def _check_of_reader(self) -> Check:
        """A watch or subscription may be read in a block that began after it."""
        opened = self._check()
        return lambda: min(opened(), self._check()())

    def _check_needed(self, holds: list[Hold]) -> Check:
        return lambda: check_of(*(hold for hold in holds if not self._is_free_of(hold)))()

    def _may_write_again(self, error: LockLost, holds: list[Hold]) -> bool:
        """Another task may have ended a block while a write with its token was on the way."""
        return error.outcome is Outcome.NOT_APPLIED and any(map(self._is_free_of, holds))

    async def _write_call(self, path: str, message: JSON, *others: Hold) -> Call:
        """Another cluster does not know a token, so only the deadline of its lock applies there."""
        check = self._check(*others)
        own = [
            hold.fence
            for hold in dict.fromkeys([*self._holds(), *others])
            if hold.fence and await self._cluster.knows_tokens_of(hold._cluster, hold._cluster_id, check)
        ]
        headers = [f"Holdfast-Fence: {fence}" for fence in (*self._cluster.configuration.fences, *own)]
        return Call(path, message, is_write=True, headers=headers, check=check)

    async def _write(self, path: str, message: JSON, takes_id: bool = True) -> JSON:
        while True:
            holds = [*self._holds(), *self._orphans()]
            try:
                call = await self._write_call(path, message, *holds)
                call.takes_id = takes_id
                return await self._cluster.call(call)
            except NotFound as error:
                is_in_session = any(isinstance(hold, Session) for hold in holds)
                if not (is_in_session and error._class == "give-up/lease"):
                    raise
                raise LockLost(f"the session of this write is lost: {error.message}", error.outcome) from None
            except LockLost as error:
                if not self._may_write_again(error, holds):
                    raise

    async def _read(self, path: str, message: JSON, check: Check = unchecked) -> JSON:
        return await self._cluster.call(Call(path, message, check=check))

    def _until(self, seconds: float | None) -> float:
        return math.inf if seconds is None else self._runtime.now() + seconds

    @contextlib.asynccontextmanager
    async def session(self, ttl: float = 10) -> AsyncIterator[Session]:
        """Renews a lease during the block, and revokes it afterwards. Raises LockLost if it ends before.

            with holdfast.session() as session:
                holdfast.put("services/web/one", "10.0.0.7:8080", session=session)
                serve(until=session.lost)

        `ttl` is the time in seconds after which others go on when this process has failed.
        """
        around = self._check_needed([hold for hold in self._holds() if not hold._has_left_block])
        async with self._session(ttl, around) as session, self._inside(session):
            yield session

    @contextlib.asynccontextmanager
    async def _session(self, ttl: float, around: Check) -> AsyncIterator[Session]:
        if not 0.1 <= ttl <= 1e9:
            raise ValueError("ttl must be at least 0.1 seconds, and at most 10^9")
        session = await self._grant(ttl, around)
        try:
            session._keeper = self._runtime.spawn(session._keep(), f"holdfast {session.name}")
            yield session
        finally:
            if session.valid and session._has_work():
                self._runtime.spawn(self._revoke_after_work(session), f"holdfast {session.name}")
            elif not session._is_inherited:
                await self._revoke(session, release_seconds(around))

    async def _grant(self, ttl: float, check: Check) -> Session:
        for _ in range(3):
            grant = Call("/v3/lease/grant", {"TTL": math.ceil(ttl)}, is_write=True, check=check)
            grant.headers = [f"Holdfast-Lease-Ttl-Milliseconds: {math.ceil(ttl * 1000)}"] if ttl % 1 else []
            # An earlier attempt than the one that gets the response may have begun the lease.
            began = self._runtime.now()
            response = await self._cluster.call(grant)
            session = Session(self._cluster, int(response["ID"]), ttl)
            session._cluster_id = _wire.cluster_id(response)
            session._renewed(began, grant.login)
            if session._deadline - self._runtime.now() > ttl / 2:
                return session
        raise Unavailable("each lease had used up half of its TTL when it was granted")

    async def _revoke_after_work(self, session: Session) -> None:
        await session._await_work()
        await self._revoke(session)

    async def _revoke(self, session: Session, at_most: float = math.inf) -> None:
        """In an outage the caller waits only briefly. Waiters should not have to wait for the TTL after it."""
        session._lose("it has ended", is_expected=True)
        if session._keeper:
            session._keeper.cancel()

        async def revoke(seconds: float) -> None:
            request = Call("/v3/lease/revoke", {"ID": session.lease}, is_write=True, deadline=self._until(seconds))
            request.takes_id, request.login = False, session._login
            with contextlib.suppress(NotFound):
                await self._cluster.call(request)

        async def revoke_later() -> None:
            with contextlib.suppress(HoldfastError):
                await revoke(60)

        try:
            await revoke(min(session.ttl / 2, self._cluster.configuration.timeout, BRIEF_SECONDS, at_most))
        except (HoldfastError, Cancelled) as error:
            log.info("cannot revoke %s now: %r", session.name, error)
            self._runtime.spawn(revoke_later(), f"holdfast {session.name}")
            if isinstance(error, Cancelled):
                raise

    @contextlib.asynccontextmanager
    async def _inside(self, hold: Hold, can_move: bool = True) -> AsyncIterator[None]:
        """Writes in the block carry the token. A loss cancels it if the runtime can, and leaving it then raises."""

        def leave_scope() -> None:
            SCOPE.set(tuple(other for other in SCOPE.get() if other is not hold))

        interrupter = self._runtime.interrupter()
        hold._origin = Origin()
        try:
            hold._listeners.append(interrupter.fire)
            SCOPE.set((*SCOPE.get(), hold))
            if can_move:
                _BLOCKS[hold] = interrupter
            hold.check()
            yield
        except Cancelled as error:
            if not interrupter.end(error):
                raise
            try:
                hold.check()
            except LockLost as loss:
                # The cancellation may have interrupted a write.
                loss.outcome = Outcome.UNKNOWN
                raise loss from None
        except SystemExit as error:
            if not error.code and not hold._is_inherited:
                hold.check()
            raise
        except GeneratorExit as error:
            # The loss has cancelled the task that reads a generator with this block, and that task now closes it.
            if not (hold._origin.is_this_context() and interrupter.end(error)):
                raise
        except Exception as error:
            # A TaskGroup wraps the errors after which a service starts again.
            leaves = _leaves(error)
            passing = [leaf for leaf in leaves if isinstance(leaf, RESTARTING) and leaf is not error]
            if len(passing) < len(leaves):
                raise
            raise max(passing, key=lambda leaf: leaf.outcome is Outcome.UNKNOWN) from error
        finally:
            interrupter.end()
            _BLOCKS.pop(hold, None)
            hold._has_left_block, hold._was_valid_at_exit = True, hold.valid
            leave_scope()
            # Another task may end the block, as when asyncio closes an abandoned generator.
            interrupter.run_in_context(leave_scope)
        if not hold._is_inherited:
            hold.check()

    async def _persist(self, what: str, check: Check, path: str, message: JSON, is_write: bool = False) -> JSON:
        """Repeats a call through outages, until the check raises. It carries no fencing token."""
        backoff = Backoff(self._runtime)
        while True:
            try:
                return await self._cluster.call(Call(path, message, is_write, check=check))
            except PASSING as error:
                log.info("%s: retrying after: %s", what, error.message)
                await backoff.pause(check())
