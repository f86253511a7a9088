"""The runtime for threads. The core's coroutines never suspend here: each of their waits blocks."""

import asyncio
import contextlib
import contextvars
import functools
import logging
import math
import os
import random
import socket
import ssl
import sys
import threading
import time
import types
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, TypeVar

from ._runtime import Cancelled, clock, is_readable, keep_alive

_Result = TypeVar("_Result")
# The longest wait that all systems accept.
_WAIT_SECONDS_MAX = 86_400
# The timer looks at all its tasks in each turn, so it makes at most 100 turns in a second.
_TIMER_TURN_SECONDS, _TIMER_IDLE_SECONDS, _TIMER_RETRY_SECONDS = 0.01, 1.0, 0.1


def run_blocking(work: Awaitable[_Result]) -> _Result:
    # An event loop of this thread would adopt the core's generators, and end their blocks when it ends.
    hooks = sys.get_asyncgen_hooks()
    try:
        sys.set_asyncgen_hooks(None, None)
        next(work.__await__())
    except StopIteration as end:
        result: _Result = end.value
        return result
    finally:
        sys.set_asyncgen_hooks(*hooks)
    raise RuntimeError("a coroutine of the blocking client has suspended")


class _Task:
    """A thread of the client. A cancellation ends its current wait, or its next one."""

    def __init__(self) -> None:
        self._lock, self._is_cancelled = threading.Lock(), False
        #: Ends its current wait, or the wait for its start.
        self._wake: Callable[[], object] | None = None

    def cancel(self) -> None:
        with self._lock:
            self._is_cancelled = True
            wake, self._wake = self._wake, None
            if wake:
                wake()

    def wait(self, block: Callable[[], _Result], wake: Callable[[], object]) -> _Result:
        self._waits_for(wake)
        try:
            return block()
        finally:
            self._waits_for(None)

    def _waits_for(self, wake: Callable[[], object] | None) -> None:
        with self._lock:
            self._wake = None if self._is_cancelled else wake
            if self._is_cancelled:
                self._is_cancelled = False
                raise Cancelled


_TASK = contextvars.ContextVar[_Task | None]("holdfast_task", default=None)


def _wait(block: Callable[[], _Result], wake: Callable[[], object]) -> _Result:
    task = _TASK.get()
    return task.wait(block, wake) if task else block()


class _Signal:
    def __init__(self) -> None:
        self._is_set = False
        self._waiting: list[threading.Event] = []

    def set(self) -> None:
        self._is_set = True
        for event in list(self._waiting):
            event.set()

    def clear(self) -> None:
        self._is_set = False

    async def wait(self, seconds: float) -> bool:
        self._waiting.append(own := threading.Event())
        try:
            return _wait(lambda: self._is_set or own.wait(min(max(seconds, 0), _WAIT_SECONDS_MAX)), own.set)
        finally:
            self._waiting.remove(own)


class _Connection:
    def __init__(self, connected: socket.socket) -> None:
        self._socket = connected

    async def send(self, data: bytes, seconds: float) -> None:
        self._socket.settimeout(min(seconds, _WAIT_SECONDS_MAX))
        self._socket.sendall(data)

    async def receive(self, seconds: float) -> bytes:
        self._socket.settimeout(seconds)
        return _wait(lambda: self._socket.recv(1 << 16), self._interrupt)

    def is_quiet(self) -> bool:
        return not is_readable(self._socket)

    def _interrupt(self) -> None:
        # Not the method of a TLS socket, which would free what the reading thread uses.
        with contextlib.suppress(OSError):
            socket.socket.shutdown(self._socket, socket.SHUT_RDWR)

    def close(self) -> None:
        self._socket.close()

    __del__ = close


class _Interrupter:
    """A thread cannot be stopped from outside."""

    def __init__(self) -> None:
        self._task = None
        # Blocking code can run in a task too.
        with contextlib.suppress(RuntimeError):
            self._task = asyncio.current_task()

    def fire(self) -> None:
        pass

    def run_in_context(self, action: Callable[[], None]) -> None:
        pass

    def has_task_ended(self) -> bool:
        return self._task is not None and self._task.done()

    def end(self, error: BaseException | None = None) -> bool:
        return False


def _start(task: _Task, work: Coroutine[Any, Any, None], name: str) -> None:
    def run() -> None:
        _TASK.set(task)
        with contextlib.suppress(Cancelled):
            run_blocking(work)

    # Before Python 3.12 the start of a thread would wait for ever.
    if sys.is_finalizing():
        return work.close()
    try:
        threading.Thread(target=contextvars.Context().run, args=[run], name=name, daemon=True).start()
    except RuntimeError:
        work.close()
        raise


class _Timer:
    """One thread that starts tasks when they are due. It ends when it has had none for a second."""

    def __init__(self) -> None:
        self._tasks: dict[_Task, tuple[float, Callable[[], Coroutine[Any, Any, None]], str]] = {}
        self._running, self._wake, self._wakes_at = threading.Lock(), threading.Event(), math.inf

    def add(self, seconds: float, work: Callable[[], Coroutine[Any, Any, None]], name: str) -> _Task:
        task, due = _Task(), time.monotonic() + seconds
        task._wake = functools.partial(self._tasks.pop, task, None)
        self._tasks[task] = due, work, name
        if self._running.acquire(blocking=False):
            try:
                _start(_Task(), self._run(os.getpid()), "holdfast timer")
            except RuntimeError:
                self._running.release()
                task.cancel()
                raise
        elif due < self._wakes_at:
            self._wake.set()
        return task

    async def _run(self, process: int) -> None:
        # Under gevent it would survive a fork.
        while process == os.getpid():
            self._wakes_at = math.inf
            self._wake.clear()
            now, tasks = time.monotonic(), self._tasks.copy()
            for task, (due, work, name) in tasks.items():
                if due <= now and self._tasks.pop(task, None) is not None:
                    try:
                        _start(task, work(), name)
                    except RuntimeError as error:
                        logging.getLogger("holdfast_client").info("cannot start %s yet: %s", name, error)
                        self._tasks[task] = now + _TIMER_RETRY_SECONDS, work, name
            self._wakes_at = min([now + _TIMER_IDLE_SECONDS, *(due for due, _, _ in tasks.values())])
            time.sleep(_TIMER_TURN_SECONDS)
            if not self._wake.wait(self._wakes_at - time.monotonic()) and not tasks:
                self._running.release()
                if not (self._tasks and self._running.acquire(blocking=False)):
                    return


class ThreadRuntime:
    now = staticmethod(clock)
    random = staticmethod(random.SystemRandom().random)
    process = identity = staticmethod(os.getpid)
    local = types.SimpleNamespace
    signal = _Signal
    interrupter = _Interrupter

    def __init__(self) -> None:
        #: By process.
        self._timers: dict[int, _Timer] = {}

    async def connect(self, host: str, port: int, tls: ssl.SSLContext | None, seconds: float) -> _Connection:
        connected = socket.create_connection((host, port), min(seconds, _WAIT_SECONDS_MAX))
        connected.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        keep_alive(connected)
        return _Connection(tls.wrap_socket(connected, server_hostname=host) if tls else connected)

    def call_later(self, seconds: float, action: Callable[[], None]) -> None:
        timer = threading.Timer(seconds, action)
        timer.daemon = True
        timer.start()

    def spawn(self, work: Coroutine[Any, Any, None], name: str) -> _Task:
        _start(task := _Task(), work, name)
        return task

    def spawn_later(self, seconds: float, work: Callable[[], Coroutine[Any, Any, None]], name: str) -> _Task:
        timer = self._timers.get(os.getpid()) or self._timers.setdefault(os.getpid(), _Timer())
        return timer.add(seconds, work, name)
