"""The scopes in which code relies on something that it holds, and the writes that carry their tokens."""

import contextlib
import contextvars
import copy
import math
from collections.abc import AsyncIterator
from typing import TypeVar

from ._cluster import Call, Check, Cluster, log, unchecked
from ._holds import PASSING, RESTARTING, Hold, Lease, Session, check_of
from ._origin import Origin
from ._runtime import Backoff, Cancelled, Interrupter
from ._wire import JSON
from .errors import LockLost, NotFound, Outcome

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
            fence
            for hold in dict.fromkeys([*self._holds(), *others])
            if hold.fence and await self._cluster.knows_tokens_of(hold._cluster, hold._cluster_id, check)
            for fence in hold._fences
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
        async with self._lease(ttl, around) as lease:
            session = await lease.confirmed(around, self._until(self._cluster.configuration.timeout))
            async with self._inside(session):
                yield session

    @contextlib.asynccontextmanager
    async def _lease(self, ttl: float, around: Check) -> AsyncIterator[Lease]:
        lease = Lease(self._cluster, ttl)
        try:
            await lease.grant(around)
            yield lease
        finally:
            await lease.clean_up(lease.name, lease.session, around, lease.revoke)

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
