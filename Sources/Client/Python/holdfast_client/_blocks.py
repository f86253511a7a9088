"""Decides which tokens a write carries. It is pure: `_scopes` passes in the threads and tasks.

Code inside a block sends that block's tokens. Code that has no block sends those of all blocks that its client has
open. A block that has ended still counts for the copies of its context, such as those of the tasks that it has started,
and, if it was lost or interrupted, for the threads that began during it.
"""

from collections.abc import Callable, Container, Iterable, Sequence
from typing import Generic, NamedTuple, TypeVar

_Hold = TypeVar("_Hold")


class Caller(NamedTuple):
    thread: object
    #: None outside asyncio.
    task: object


class Block(Generic[_Hold]):
    """One execution of a `with` statement."""

    def __init__(self, hold: _Hold, entered_by: Caller) -> None:
        self.hold, self.entered_by = hold, entered_by
        #: `is_released` means that it has ended without a loss.
        self.has_ended, self.is_released = False, False
        #: Ctrl-C or `sys.exit` has ended it, which also ends its wait for its threads.
        self.is_interrupted = False
        self._tasks_at_end: Container[object] | None = None

    def end(self, caller: Caller, is_lost: bool, tasks: Callable[[], Container[object]]) -> None:
        assert not self.has_ended, "a block ends once"
        # Another caller cannot take the block out of the context that entered it, and later tasks copy that context.
        if caller != self.entered_by:
            self._tasks_at_end = tasks()
        self.has_ended, self.is_released = True, not is_lost

    def contains(self, caller: Caller, is_first_context: Callable[[], bool]) -> bool:
        """Whether a caller whose context names this block is inside it.

        is_first_context: whether the context is the one with which the caller's thread began.
        """
        if self._tasks_at_end is not None:
            return caller != self.entered_by and caller.task in self._tasks_at_end
        # Since Python 3.14 a thread may inherit a context. A pool's thread would keep it for all later jobs.
        return caller.thread is self.entered_by.thread or not is_first_context()


class OpenBlocks(Generic[_Hold]):
    """The holds of one client, for code that has no block. `threads` are always all that are alive."""

    def __init__(self) -> None:
        #: Counts the blocks that were entered.
        self._time = 0
        self._open: dict[_Hold, int] = {}
        #: The last block that was entered before each thread began.
        self._began: dict[object, int] = {}
        self._threads: Sequence[object] = []
        #: One lost hold is enough to fail each write of a thread.
        self._kept: dict[object, _Hold] = {}

    @property
    def open(self) -> list[_Hold]:
        return list(self._open)

    def enter(self, hold: _Hold, threads: Sequence[object]) -> None:
        assert hold not in self._open, "a hold has one block"
        self._record(threads)
        self._time += 1
        self._open[hold] = self._time

    def release(self, hold: _Hold) -> None:
        del self._open[hold]

    def lose(self, hold: _Hold, threads: Sequence[object]) -> None:
        self._record(threads)
        entered = self._open.pop(hold)
        self._kept = {thread: hold for thread, began in self._began.items() if began >= entered} | self._kept

    def of(self, thread: object) -> list[_Hold]:
        return [self._kept[thread]] if thread in self._kept else self.open

    def _record(self, threads: Sequence[object]) -> None:
        if threads != self._threads:
            self._threads, self._began = threads, {thread: self._began.get(thread, self._time) for thread in threads}
            self._kept = {thread: hold for thread, hold in self._kept.items() if thread in self._began}


def one_of_each_group(
    holds: Iterable[_Hold], group_of: Callable[[_Hold], object], is_lost: Callable[[_Hold], bool]
) -> list[_Hold]:
    """The cluster takes the holds of a group away together, so one token stands for all. A lost one comes first."""
    chosen: dict[object, _Hold] = {}
    for hold in holds:
        if (group := group_of(hold)) not in chosen or is_lost(hold):
            chosen[group] = hold
    return list(chosen.values())
