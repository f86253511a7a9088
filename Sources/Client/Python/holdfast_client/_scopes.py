"""The scopes in which code relies on something that it holds, and the writes that carry their tokens."""

import contextlib
import contextvars
import copy
import math
import mmap
import os
import sys
import threading
import weakref
from collections.abc import AsyncIterator, Iterator, Sequence
from typing import TypeVar

from ._blocks import Block, Caller, OpenBlocks, one_of_each_group
from ._calls import Call, Check, unchecked
from ._cluster import Cluster, log
from ._cursors import Cursor
from ._holds import PASSING, RESTARTING, Hold, Lease, Session
from ._runtime import Backoff, cancellations
from ._wire import JSON
from .errors import InvalidRequest, LockLost, NotFound, Outcome

#: The blocks that this context or its ancestors have entered. The block of `independent` has no hold.
SCOPE = contextvars.ContextVar[tuple[Block[Hold | None], ...]]("holdfast_scope", default=())
_PROBE = contextvars.ContextVar[object]("holdfast_probe")
# asyncio is not imported, another thread is importing it, or this thread runs no loop.
_NO_LOOP = (KeyError, AttributeError, RuntimeError)
_TOKENS_MAX = 16
_WAY_OUT = "write with holdfast.under(lock), or inside `with holdfast.independent()` if no lock protects the data"
_Client = TypeVar("_Client", bound="Sessions")


class _Clients:
    """The open blocks of all clients. A fork waits for `lock`, so that it sees no block half entered or half left."""

    def __init__(self) -> None:
        # Finalizers and signal handlers can call the client at any point.
        self.blocks, self.lock = weakref.WeakSet[OpenBlocks[Hold]](), threading.RLock()
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(before=self._share, after_in_parent=self._unlock, after_in_child=self._reset)

    def _share(self) -> None:
        """A child sends the tokens of the open blocks until its parent has released them in order."""
        self.lock.acquire()
        if holds := [hold for blocks in self.blocks for hold in blocks.open if not hold._shared_release]:
            memory = memoryview(mmap.mmap(-1, len(holds)))
            for place, hold in enumerate(holds):
                hold._shared_release = memory[place : place + 1]

    def _unlock(self) -> None:
        self.lock.release()

    def _reset(self) -> None:
        self.lock = threading.RLock()


_CLIENTS = _Clients()


def current_caller() -> Caller:
    try:
        return Caller(threading.current_thread(), sys.modules["asyncio"].current_task())
    except _NO_LOOP:
        return Caller(threading.current_thread(), None)


def _all_tasks() -> weakref.WeakSet[object]:
    with contextlib.suppress(*_NO_LOOP):
        return weakref.WeakSet(sys.modules["asyncio"].all_tasks())
    return weakref.WeakSet()


def _is_first_context() -> bool:
    """A thread has one since Python 3.14, but no public name for it. Without that name it keeps more tokens."""
    if (first := getattr(threading.current_thread(), "_context", None)) is None:
        return False
    _PROBE.set(probe := object())
    return isinstance(first, contextvars.Context) and first.get(_PROBE) is probe


def _blocks_here() -> list[Block[Hold | None]]:
    """The child of a fork has no block, like a new thread."""
    if not (scope := SCOPE.get()):
        return []
    caller = current_caller()
    return [
        block
        for block in scope
        if block.contains(caller, _is_first_context) and not (block.hold and block.hold._is_inherited)
    ]


def _enter(hold: Hold | None) -> Block[Hold | None]:
    SCOPE.set((*_blocks_here(), block := Block(hold, current_caller())))
    return block


def _leave(block: Block[Hold | None], is_lost: bool) -> None:
    block.end(current_caller(), is_lost, _all_tasks)
    SCOPE.set(tuple(other for other in SCOPE.get() if other is not block))


def work_for(holds: Sequence[Hold]) -> None:
    """For a thread or task that the client has started: it is inside these holds until it ends."""
    SCOPE.set(tuple(Block(hold, current_caller()) for hold in holds))


def _leaves(error: BaseException) -> list[BaseException]:
    """The errors in an exception group, which Python 3.10 has only as a package."""
    if type(error).__name__ != "ExceptionGroup":
        return [error]
    return [leaf for inner in getattr(error, "exceptions", ()) for leaf in _leaves(inner)] or [error]


class Sessions:
    """The part of the client on which the others build."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster, self._runtime = cluster, cluster.runtime
        self._bound: tuple[Hold, ...] = ()
        self._blocks = OpenBlocks[Hold]()
        with _CLIENTS.lock:
            _CLIENTS.blocks.add(self._blocks)

    def under(self: _Client, hold: Hold) -> _Client:
        """A client whose writes depend on `hold` in any thread, also after its block, and on no other open block.

        pool.submit(holdfast.under(lock).put, "jobs/last", "today")
        """
        client = copy.copy(self)
        client._bound = (*self._bound, hold)
        return client

    @staticmethod
    @contextlib.contextmanager
    def independent() -> Iterator[None]:
        """A block without a token, for work that depends on no lock. Under asyncio it is a plain `with` too.

        with holdfast.independent():
            holdfast.put("status/worker-1", "busy")
        """
        block = _enter(None)
        try:
            yield
        finally:
            _leave(block, is_lost=False)

    def _holds(self) -> list[Hold]:
        """Those of `under`, and of the blocks that this code is inside."""
        holds: list[Hold] = []
        for block in _blocks_here():
            holds = [*holds, block.hold] if block.hold else []
        return list(dict.fromkeys([*self._bound, *holds]))

    def _holds_without_block(self) -> list[Hold]:
        """For code that has no block with a token, and has not said that it needs none."""
        if any(hold.fence for hold in self._bound) or any(not one.hold or one.hold.fence for one in _blocks_here()):
            return []
        with _CLIENTS.lock:
            return self._blocks.of(threading.current_thread())

    def _is_free_of(self, hold: Hold) -> bool:
        """Whether its block has ended in order, and this code does not depend on it beyond the block."""
        return hold._is_finished and hold not in self._holds()

    def _check(self, *others: Hold) -> Check:
        return self._check_needed([*others, *self._holds()])

    def _check_of_reader(self) -> Check:
        """A watch or subscription may be read in a block that began after it."""
        holds, scope = self._holds(), SCOPE.get()
        opened = self._check_needed(holds)
        # It runs for each event, and these blocks cannot add a hold.
        covered = scope if all(block.hold in holds for block in scope) else ()
        return lambda: opened() if SCOPE.get() is covered else min(opened(), self._check()())

    def _check_needed(self, holds: list[Hold]) -> Check:
        def check() -> float:
            seconds = math.inf
            for hold in holds:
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
        # The child of a fork does not see the renewals of its parent, so only the cluster checks such a token.
        unseen = [*others, *(hold for hold in self._bound if hold.fence and hold._cluster is self._cluster)]
        holds = [hold for hold in [*others, *self._holds()] if not (hold._is_inherited and hold in unseen)]
        check = self._check_needed(holds)
        own = [
            fence
            for hold in dict.fromkeys([*self._holds(), *others])
            if hold.fence and await self._cluster.knows_tokens_of(hold._cluster, hold._cluster_id, check)
            for fence in hold._fences
        ]
        fences = dict.fromkeys([*self._cluster.configuration.fences, *own])
        if len(fences) > _TOKENS_MAX:
            advice = _WAY_OUT if others else "hold fewer locks at a time"
            raise InvalidRequest(f"a write can carry {_TOKENS_MAX} tokens, and this needs {len(fences)}: {advice}")
        headers = [f"Holdfast-Fence: {fence}" for fence in fences]
        return Call(path, message, is_write=True, headers=headers, is_fenced=bool(headers), check=check)

    async def _write(
        self, path: str, message: JSON, takes_id: bool = True, headers: Sequence[str] = (),
        request_id: str | None = None,
    ) -> JSON:
        others = self._holds_without_block()
        try:
            return await self._write_for_blocks(path, message, takes_id, others, headers, request_id)
        except LockLost as error:
            if others:
                error.message += f". This code has no block, so it depends on those of its client: {_WAY_OUT}"
            raise

    async def _write_for_blocks(
        self, path: str, message: JSON, takes_id: bool = True, others: Sequence[Hold] = (), headers: Sequence[str] = (),
        request_id: str | None = None,
    ) -> JSON:
        """A retry has fewer tokens, and none of a block that began after the write. So the retries end."""
        while True:
            needed = (hold for hold in others if not hold._is_finished)
            chosen = one_of_each_group(needed, lambda hold: hold._group, lambda hold: bool(hold._reason))
            holds = [*self._holds(), *chosen]
            try:
                call = await self._write_call(path, message, *chosen)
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

    async def _read(self, path: str, message: JSON, check: Check = unchecked) -> JSON:
        return await self._cluster.call(Call(path, message, check=check))

    async def _read_after(
        self, cursor: Cursor, path: str, message: JSON, check: Check = unchecked
    ) -> tuple[JSON, Cursor]:
        """The response, and the cursor that covers it. Raises HistoryGone unless the cluster continues `cursor`."""
        response = await self._cluster.call(Call(path, message, headers=[cursor.header], check=check))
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
        block = hold._block = _enter(hold)
        if hold.fence:
            with _CLIENTS.lock:
                self._blocks.enter(hold, threading.enumerate())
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
        except (KeyboardInterrupt, SystemExit) as error:
            block.is_interrupted = not hold._is_inherited
            if isinstance(error, SystemExit) and not error.code and not hold._is_inherited:
                hold.check()
            raise
        except GeneratorExit as error:
            # The loss has cancelled the task that reads a generator with this block, and that task now closes it.
            if not (block.entered_by == current_caller() and interrupter.end(error)):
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
            self._end_block(hold, block)
        if not hold._is_inherited:
            hold.check()

    def _end_block(self, hold: Hold, block: Block[Hold | None]) -> None:
        """The child of a fork that leaves its parent's block is past it, whatever happens to the lock."""
        with _CLIENTS.lock:
            _leave(block, is_lost=not hold.valid and not hold._is_inherited)
            if hold.fence and hold._is_finished:
                self._blocks.release(hold)
            elif hold.fence:
                self._blocks.lose(hold, threading.enumerate())
            if hold._shared_release and hold._is_finished and not hold._is_inherited:
                hold._shared_release[0] = 1

    async def _persist(self, what: str, check: Check, path: str, message: JSON, is_write: bool = False) -> JSON:
        """Repeats a call through outages, until the check raises. It carries no fencing token."""
        backoff = Backoff(self._runtime)
        while True:
            try:
                return await self._cluster.call(Call(path, message, is_write, check=check))
            except PASSING as error:
                log.info("%s: retrying after: %s", what, error.message)
                await backoff.pause(check())
