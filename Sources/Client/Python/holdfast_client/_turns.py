"""Limits the calls and streams that are in progress, because each has a connection."""

import math
import threading
import weakref
from collections import OrderedDict

from ._runtime import Signal
from .errors import LimitReached

_OPEN_CALLS_MAX = 128
# The waits and streams of all clients of this process.
_LASTING = weakref.WeakSet[object]()


def _open_files_max() -> int:
    """Not above 0 without a limit. Windows has none for sockets."""
    try:
        import resource
    except ImportError:
        return 0
    return resource.getrlimit(resource.RLIMIT_NOFILE)[0]


def begin_lasting(user: object, is_optional: bool = False) -> None:
    """Counts a connection that may stay open for any time. They must leave file descriptors for renewals."""
    files = _open_files_max()
    if user not in _LASTING and 0 < files <= (4 if is_optional else 2) * len(_LASTING):
        raise LimitReached(
            f"this process has {len(_LASTING)} watches, subscriptions, and locks that it holds or waits for, "
            "which is half of its limit of open files: raise that with `ulimit -n`"
        )
    _LASTING.add(user)


def end_lasting(user: object) -> None:
    _LASTING.discard(user)


class Turns:
    """Gives numbers to calls, in the order of their arrival."""

    def __init__(self, span_max: float = math.inf) -> None:
        """`span_max` limits how far the newest number is ahead of the oldest open one."""
        self._span_max, self._lock, self._last = span_max, threading.Lock(), 0
        #: The numbers of the calls that have not ended, oldest first.
        self.open: dict[int, None] = {}
        self._waiting = OrderedDict[Signal, None]()

    def _has_room(self) -> bool:
        return len(self.open) < _OPEN_CALLS_MAX and self._last - next(iter(self.open), self._last) < self._span_max

    def take(self, turn: Signal, is_urgent: bool) -> tuple[int, int] | None:
        """A new number and the oldest open one. With None, wait for `turn` and try again."""
        with self._lock:
            if is_urgent or (self._has_room() and next(iter(self._waiting), turn) is turn):
                self._last += 1
                self.open[self._last] = None
                return self._last, next(iter(self.open))
            self._waiting[turn] = None
            turn.clear()
            return None

    def leave(self, number: int = 0, turn: Signal | None = None) -> None:
        """Ends a call, or its wait for a number, and wakes the next one."""
        with self._lock:
            self.open.pop(number, None)
            if turn:
                self._waiting.pop(turn, None)
            if self._waiting and self._has_room():
                next(iter(self._waiting)).set()
