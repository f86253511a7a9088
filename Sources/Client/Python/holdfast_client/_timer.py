"""The one thread of a client: it runs renewals, watches of locks and late releases as tasks that take turns.

It is not an event loop of asyncio. Under gevent all threads would take that loop for their own.
"""

import collections
import contextlib
import contextvars
import heapq
import itertools
import logging
import math
import os
import selectors
import socket
import sys
import threading
import time
import types
from collections.abc import Callable, Coroutine, Generator
from typing import Any

from ._runtime import TaskCancelled

Work = Coroutine[Any, Any, None]
#: What a task waits for: a time of `time.monotonic`, and a socket with the events of `selectors`.
_Wait = tuple[float, socket.socket | None, int]
# A scan looks at all tasks that have not begun, so there are at most 100 in a second.
_SCAN_SECONDS_MIN = 0.01
_IDLE_SECONDS = 1.0

#: The task of a timer that is running. Its waits suspend it, and those of all other code block.
TASK = contextvars.ContextVar["Task | None"]("holdfast_task", default=None)


@types.coroutine
def suspend(until: float, connection: socket.socket | None = None, events: int = 0) -> Generator[_Wait, None, None]:
    """It may end early, so the caller has to look whether its wait is over."""
    yield until, connection, events


def start_thread(run: Callable[[], None], name: str) -> None:
    # Before Python 3.12 the start of a thread would wait for ever.
    if sys.is_finalizing():
        raise RuntimeError("cannot start a thread while the interpreter ends")
    threading.Thread(target=contextvars.Context().run, args=[run], name=name, daemon=True).start()


class Task:
    def __init__(self, timer: "Timer", make: Callable[[], Work], name: str) -> None:
        self.timer, self.make, self.name = timer, make, name
        self.is_cancelled = False
        self.wait: _Wait = (math.inf, None, 0)

    def wake(self) -> None:
        self.timer.wake(self)

    def cancel(self) -> None:
        self.timer.cancel(self)


class Timer:
    """It belongs to one process. Its thread begins with the first task, and ends a second after the last one."""

    def __init__(self) -> None:
        # Finalizers and signal handlers can call the client at any point.
        self._process, self._lock = os.getpid(), threading.RLock()
        #: When each task is due that has not begun. Most are cancelled before.
        self._later: dict[Task, float] = {}
        self._scan_at, self._used_at = math.inf, 0.0
        self._ready = collections.deque[Task]()
        #: Interrupts the wait of the thread; None without a thread.
        self._bell: socket.socket | None = None
        # Only the thread changes the rest.
        self._begun: dict[Task, tuple[Work, contextvars.Context]] = {}
        self._deadlines: list[tuple[float, int, Task]] = []
        self._numbers = itertools.count()

    def add(self, seconds: float, make: Callable[[], Work], name: str) -> Task:
        task = Task(self, make, name)
        with self._lock:
            if not self._bell:
                self._start()
            self._used_at = time.monotonic()
            due = self._later[task] = self._used_at + seconds
            if due < self._scan_at:
                self._scan_at = due
                self._ring()
        return task

    def cancel(self, task: Task) -> None:
        if self._process == os.getpid():
            with self._lock:
                if self._later.pop(task, None) is None and task in self._begun:
                    task.is_cancelled = True
                    self.wake(task)

    def wake(self, task: Task) -> None:
        if self._process == os.getpid():
            with self._lock:
                self._ready.append(task)
                self._ring()

    def close(self) -> None:
        """Without tasks the thread ends at once."""
        with self._lock:
            self._used_at = -math.inf
            if self._bell:
                self._scan_at = 0
                self._ring()

    def _ring(self) -> None:
        if self._bell:
            with contextlib.suppress(BlockingIOError):
                self._bell.send(b"\0")

    def _start(self) -> None:
        with contextlib.ExitStack() as resources:
            selector = resources.enter_context(selectors.DefaultSelector())
            bell, ear = map(resources.enter_context, socket.socketpair())
            bell.setblocking(False)
            ear.setblocking(False)
            selector.register(ear, selectors.EVENT_READ)
            start_thread(lambda: self._run(selector, bell, ear), "holdfast timer")
            self._bell = bell
            resources.pop_all()

    def _run(self, selector: selectors.BaseSelector, bell: socket.socket, ear: socket.socket) -> None:
        with selector, bell, ear:
            while self._scan():
                until = min(self._scan_at, self._deadlines[0][0] if self._deadlines else math.inf)
                events = selector.select(0 if self._ready else max(until - time.monotonic(), 0))
                # Under gevent this thread survives a fork. All its sockets are then the parent's.
                if self._process != os.getpid():
                    return
                for key, _ in events:
                    if key.data:
                        self._ready.append(key.data)
                    else:
                        with contextlib.suppress(BlockingIOError):
                            ear.recv(4096)
                now = time.monotonic()
                while self._deadlines and self._deadlines[0][0] <= now:
                    due, _, task = heapq.heappop(self._deadlines)
                    if task.wait[0] == due:
                        self._ready.append(task)
                for task in dict.fromkeys([self._ready.popleft() for _ in range(len(self._ready))]):
                    if task in self._begun and self._process == os.getpid():
                        self._step(task, selector)

    def _scan(self) -> bool:
        """Begins the tasks that are due. Returns whether the thread goes on."""
        with self._lock:
            if (now := time.monotonic()) < self._scan_at < math.inf:
                return True
            if not self._later and not self._begun and now >= self._used_at + _IDLE_SECONDS:
                self._bell, self._scan_at = None, math.inf
                return False
            for task, due in self._later.copy().items():
                if due <= now and self._later.pop(task, None) is not None:
                    self._begun[task] = task.make(), (context := contextvars.Context())
                    context.run(TASK.set, task)
                    self._ready.append(task)
            self._scan_at = max(min([now + _IDLE_SECONDS, *self._later.values()]), now + _SCAN_SECONDS_MIN)
            return True

    def _step(self, task: Task, selector: selectors.BaseSelector) -> None:
        (work, context), (_, connection, _) = self._begun[task], task.wait
        try:
            if connection:
                selector.unregister(connection)
            if task.is_cancelled:
                task.is_cancelled = False
                task.wait = context.run(work.throw, TaskCancelled())
            else:
                task.wait = context.run(work.send, None)
            until, connection, events = task.wait
            if connection:
                selector.register(connection, events, task)
            if until < math.inf:
                heapq.heappush(self._deadlines, (until, next(self._numbers), task))
        except BaseException as error:
            del self._begun[task]
            if not isinstance(error, StopIteration | TaskCancelled):
                logging.getLogger("holdfast_client").exception("the task %s has failed", task.name)
