"""The scopes in which code relies on something that it holds, and the writes that carry their tokens."""

import contextlib
import copy
import math
from collections.abc import AsyncIterator, Sequence
from typing import TypeVar

from . import _blocks
from ._blocks import SCOPE, WAY_OUT, Usage, current_caller
from ._calls import Call, Check, unchecked
from ._cluster import Cluster, log
from ._cursors import Cursor
from ._holds import PASSING, RESTARTING, Hold, Lease, Session
from ._runtime import Backoff, cancellations
from ._wire import JSON
from .errors import InvalidRequest, LockLost, NotFound, Outcome

_TOKENS_MAX = 16
# A read in a lost block gets this much time, so that it still works while the cluster responds.
_READ_SECONDS_MIN = 1.0
_Client = TypeVar("_Client", bound="Sessions")


def _leaves(error: BaseException) -> list[BaseException]:
    """The errors in an exception group, which Python 3.10 has only as a package."""
    if type(error).__name__ != "ExceptionGroup":
        return [error]
    return [leaf for inner in getattr(error, "exceptions", ()) for leaf in _leaves(inner)] or [error]


class Sessions:
    """The part of the client on which the others build."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster, self._runtime = cluster, cluster.runtime
        #: The holds of `under`.
        self._bound: tuple[Hold, ...] = ()
        #: True in the copy that makes the requests for a new block.
        self._begins_block = False
        self._usage = Usage()

    def __copy__(self: _Client) -> _Client:
        """Otherwise `copy` would use the method for pickles."""
        client = object.__new__(type(self))
        vars(client).update(vars(self))
        return client

    def under(self: _Client, hold: Hold | _Client) -> _Client:
        """A client whose writes carry the token of `hold`: in any thread or process, and also after its block.

            pool.submit(holdfast.under(lock).put, "jobs/last", "today")

        It can be pickled. `hold` can also be the result of another client's `under`.
        """
        holds = (hold,) if isinstance(hold, Hold) else getattr(hold, "_bound", ())
        if not holds:
            raise TypeError("`under` takes what a block holds, such as a lock, or the result of another `under`")
        client = copy.copy(self)
        client._bound = (*self._bound, *holds)
        return client

    independent = staticmethod(_blocks.independent)

    def _asking_for(self: _Client, title: str) -> _Client:
        """The client for the requests of a new block with a token."""
        self._usage.ask_for(title)
        client = copy.copy(self)
        client._begins_block = True
        return client

    def _holds(self) -> list[Hold]:
        """Those of `under`, and of the blocks that this code is inside."""
        has_newer_token = self._begins_block or any(hold.fence for hold in self._bound)
        return list(dict.fromkeys([*self._bound, *_blocks.holds_of(SCOPE.get(), has_newer_token)]))

    def _is_free_of(self, hold: Hold) -> bool:
        """Whether its block has ended in order, and this code does not depend on it beyond the block."""
        return hold._was_valid_at_exit and hold not in self._holds()

    def _check(self, *others: Hold) -> Check:
        return self._check_needed([*others, *self._holds()])

    def _check_of_reader(self) -> Check:
        """A watch or subscription may be read in a block that began after it."""
        scope, opened = SCOPE.get(), self._check()
        return lambda: opened() if SCOPE.get() is scope else min(opened(), self._check()())

    def _check_of_read(self) -> Check:
        """Ends a read that waits in a lost block."""
        if not (SCOPE.get() or self._bound):
            return unchecked
        holds = [hold for hold in self._holds() if not hold._is_inherited]
        until = self._until(_READ_SECONDS_MIN)

        def check() -> float:
            if (seconds := until - self._runtime.now()) > 0:
                return max(seconds, min((hold._seconds_left() for hold in holds), default=math.inf))
            return self._check_needed([hold for hold in holds if not hold._was_valid_at_exit])()

        return check

    def _check_needed(self, holds: list[Hold]) -> Check:
        needed = [hold for hold in holds if not hold._is_only_a_token]

        def check() -> float:
            seconds = math.inf
            for hold in needed:
                # In this order, because another thread may release it between the two.
                if (left := hold._seconds_left()) > 0:
                    seconds = min(seconds, left)
                elif not self._is_free_of(hold):
                    hold.check()
            return seconds

        return check

    def _may_write_again(self, error: LockLost, holds: list[Hold], has_own_id: bool = False) -> bool:
        """Another task may have ended a block while a write with its token was on the way."""
        return (has_own_id or error.outcome is Outcome.NOT_APPLIED) and any(map(self._is_free_of, holds))

    async def _write_call(self, path: str, message: JSON, *others: Hold) -> Call:
        """Another cluster does not know a token, so only the deadline of its lock applies there."""
        holds = list(dict.fromkeys([*self._holds(), *others]))
        check = self._check_needed(holds)
        fences = dict.fromkeys(self._cluster.configuration.fences)
        for hold in holds:
            if hold.fence and await self._cluster.knows_tokens_of(hold._cluster, hold._cluster_id, check):
                fences.update(dict.fromkeys(hold._fences))
            elif hold._is_only_a_token:
                # Its deadline is not known here.
                hold.check()
        if len(fences) > _TOKENS_MAX:
            raise InvalidRequest(
                f"a write can carry {_TOKENS_MAX} tokens, and this needs {len(fences)}: hold fewer locks at a time"
            )
        headers = [f"Holdfast-Fence: {fence}" for fence in fences]
        return Call(path, message, is_write=True, headers=headers, is_fenced=bool(headers), check=check)

    async def _write(
        self, path: str, message: JSON, takes_id: bool = True, headers: Sequence[str] = (),
        request_id: str | None = None,
    ) -> JSON:
        """A write of the application."""
        self._usage.admit_write(self._holds())
        try:
            return await self._write_for_blocks(path, message, takes_id, headers, request_id)
        except LockLost as error:
            if any(hold._has_left_block and hold not in self._bound for hold in self._holds()):
                error.message += ". This code is in a block that has ended. If it does not work for that block, "
                error.message += WAY_OUT
            raise

    async def _write_for_blocks(
        self, path: str, message: JSON, takes_id: bool = True, headers: Sequence[str] = (),
        request_id: str | None = None,
    ) -> JSON:
        """A retry has fewer tokens, so the retries end."""
        while True:
            holds = self._holds()
            try:
                call = await self._write_call(path, message)
                call.takes_id, call.headers = takes_id, [*call.headers, *headers]
                if request_id is not None:
                    call.use_id(request_id)
                return await self._cluster.call(call)
            except NotFound as error:
                is_in_session = any(isinstance(hold, Session) for hold in holds)
                if not (is_in_session and error._class == "give-up/lease"):
                    raise
                raise LockLost(f"the session of this write is lost: {error.message}", error.outcome) from None
            except LockLost as error:
                if not self._may_write_again(error, holds, request_id is not None):
                    raise

    async def _read(self, path: str, message: JSON) -> JSON:
        return await self._cluster.call(Call(path, message, check=self._check_of_read()))

    async def _read_after(
        self, cursor: Cursor, path: str, message: JSON, check: Check | None = None
    ) -> tuple[JSON, Cursor]:
        """The response, and the cursor that covers it. Raises HistoryGone unless the cluster continues `cursor`."""
        call = Call(path, message, headers=[cursor.header], check=check or self._check_of_read())
        response = await self._cluster.call(call)
        return response, cursor.after(response)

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
    async def _inside(self, hold: Hold) -> AsyncIterator[None]:
        """Writes in the block carry the token. A loss cancels it if the runtime can, and leaving it then raises."""
        interrupter = self._runtime.interrupter()
        block = hold._block = _blocks.enter(hold)
        hold._entered_by = current_caller()
        try:
            hold._listeners.append(interrupter.fire)
            hold.check()
            yield
        except cancellations() as error:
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
            if not (hold._entered_by == current_caller() and interrupter.end(error)):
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
            # The child of a fork that leaves its parent's block is past it, whatever happens to the lock.
            _blocks.leave(block, is_lost=not hold.valid and not hold._is_inherited)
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
