"""Decides which tokens a write carries.

A write carries the tokens of the blocks that it is in, and of `under`. The client cannot know for which block another
thread or task works. So a client that takes locks rejects their writes, unless they have a token or are independent.
"""

import contextlib
import contextvars
import sys
import threading
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from .errors import InvalidRequest

if TYPE_CHECKING:
    from ._holds import Hold

WAY_OUT = "write through holdfast.under(lock), or inside `with holdfast.independent():` if no lock protects the data"
_SHORTCUTS = "`async with AsyncClient()` does that for its tasks, and WSGIMiddleware or ASGIMiddleware for a web server"


class Caller(NamedTuple):
    thread: threading.Thread
    #: None in the main greenlet of a thread.
    greenlet: object
    #: None outside asyncio.
    task: object


def current_caller() -> Caller:
    return Caller(threading.current_thread(), _current_greenlet(), _current_task())


def _current_greenlet() -> object:
    try:
        current = sys.modules["greenlet"].getcurrent()
    except (KeyError, AttributeError):
        # It is not imported, or another thread is importing it.
        return None
    return None if current.parent is None else current


def _current_task() -> object:
    try:
        return sys.modules["asyncio"].current_task()
    except (KeyError, AttributeError, RuntimeError):
        # It is not imported, another thread is importing it, or this thread runs no loop.
        return None


class Block:
    """One execution of a `with` statement. That of `independent` has no hold."""

    def __init__(self, hold: "Hold | None") -> None:
        self.hold = hold
        self.has_ended = False
        #: It has ended without a loss.
        self.is_released = False


#: The blocks that this context has entered, or has inherited from the context of which it is a copy. Outermost first.
SCOPE = contextvars.ContextVar[tuple[Block, ...]]("holdfast_scope", default=())
#: The clients in whose `async with` this context is.
OPENED = contextvars.ContextVar[tuple["Usage", ...]]("holdfast_opened", default=())


def enter(hold: "Hold | None") -> Block:
    block = Block(hold)
    SCOPE.set((*_without_hidden(SCOPE.get()), block))
    return block


def leave(block: Block, is_lost: bool) -> None:
    """The copies of this context keep the block."""
    assert not block.has_ended, "a block ends once"
    block.is_released = not is_lost
    block.has_ended = True
    SCOPE.set(tuple(other for other in SCOPE.get() if other is not block))


@contextlib.contextmanager
def independent() -> Iterator[None]:
    """A block without a token, for work that depends on no lock. Under asyncio it is a plain `with` too.

    with holdfast.independent():
        holdfast.put("status/worker-1", "busy")
    """
    block = enter(None)
    try:
        yield
    finally:
        leave(block, is_lost=False)


def work_for(holds: Sequence["Hold"]) -> None:
    """For a thread or task that the client has started: it is inside these holds until it ends."""
    SCOPE.set(tuple(map(Block, holds)))


def _without_hidden(blocks: Sequence[Block]) -> list[Block]:
    """Leaves out those that can never count again. Otherwise a chain of tasks would collect blocks without an end."""
    kept: list[Block] = []
    has_released_token = False
    for block in reversed(blocks):
        if not block.is_released:
            kept.append(block)
        elif not block.hold:
            kept.append(block)
            break
        elif not has_released_token:
            kept.append(block)
            has_released_token = bool(block.hold.fence)
    return kept[::-1]


def holds_of(blocks: Sequence[Block], has_newer_token: bool) -> list["Hold"]:
    """The holds on which a write depends, outermost first.

    has_newer_token: the write has a token that is newer than all these blocks, as from `under`.
    """
    holds = []
    for block in reversed(blocks):
        if not (hold := block.hold):
            break
        # The child of a fork does not learn how its parent's block ends, and has no part in its parent's sessions.
        is_of_parent = hold._is_inherited and not hold._reason
        if is_of_parent and not hold.fence:
            continue
        if has_newer_token and (block.is_released or is_of_parent):
            continue
        holds.append(hold)
        has_newer_token = has_newer_token or bool(hold.fence)
    return holds[::-1]


class _Use(NamedTuple):
    is_lock: bool
    #: The lock, or the thread that has written.
    name: str


class Usage:
    """One client either takes locks, or makes unmarked writes from other threads and tasks. The first use decides."""

    def __init__(self) -> None:
        self._maker = current_caller()
        #: It has at most one entry. `setdefault` is atomic, and unlike a lock it is safe in a fork.
        self._first: dict[None, _Use] = {}

    def ask_for(self, title: str) -> None:
        """Before the request for a lock, or for anything else that has a token."""
        first = self._first.setdefault(None, _Use(True, title))
        if not first.is_lock:
            raise InvalidRequest(
                f"this client cannot ask for the {title}, because another thread or task than the one that made it has "
                f"written outside any block (in {first.name}). There, {WAY_OUT}. {_SHORTCUTS}"
            )

    def admit_write(self, holds: Sequence["Hold"]) -> None:
        if any(hold.fence for hold in holds) or any(not block.hold for block in SCOPE.get()) or self in OPENED.get():
            return
        if (caller := current_caller()) == self._maker:
            return
        name = f"{'a task of ' if caller.task else ''}thread {caller.thread.name}"
        first = self._first.setdefault(None, _Use(False, name))
        if first.is_lock:
            raise InvalidRequest(
                f"this client has asked for the {first.name}, so a write from another thread or task than the one that "
                f"made it must say what it depends on: {WAY_OUT}. {_SHORTCUTS}"
            )
