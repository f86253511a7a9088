"""The client for asyncio."""

import asyncio
import contextlib
import contextvars
import functools
import os
import random
import socket
import ssl
import threading
from collections import Counter
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, cast

from . import _pickles
from ._blocks import OPENED
from ._cluster import Cluster, log
from ._core import Core
from ._isolation import check_of_endpoints
from ._runtime import Signal, Task, clock, is_ready, keep_alive
from ._settings import Configuration, Settings
from ._threads import EventWaiter, ThreadRuntime, look_up, run_blocking

_BUFFER_BYTES_MAX = 1 << 20
_CONNECT_STEPS = 5
# How often a renewal that waits for a loop looks whether that is closed.
_CLOSED_POLL_SECONDS = 1.0


class AsyncClient(Core):
    """Each renewal waits for a turn of the event loop, so code that blocks it for half of the TTL can lose the locks.

    async with AsyncClient() as holdfast:
        async with holdfast.lock("jobs/nightly"):
            await holdfast.put("jobs/last", "today")
    """

    def __init__(self, settings: Settings | str | None = None) -> None:
        """`settings` may be just the endpoints, separated by commas."""
        given = settings if isinstance(settings, Settings) else Settings(settings)
        super().__init__(_Cluster(Configuration(given)))
        self._cluster.check_endpoints = check_of_endpoints(given)

    async def __aenter__(self) -> "AsyncClient":
        """The tasks in the block can write as if they were in `independent`. The blocks around it still count."""
        OPENED.set((*OPENED.get(), self._usage))
        return self

    async def __aexit__(self, *_: object) -> None:
        opened = list(OPENED.get())
        # Another task may have entered the block.
        with contextlib.suppress(ValueError):
            opened.remove(self._usage)
        OPENED.set(tuple(opened))
        await self.close()

    def __reduce__(self) -> tuple[Callable[..., object], tuple[object, ...]]:
        return _pickles.reduce(AsyncClient, self)


class _Cluster(Cluster):
    """A request takes up to ten turns of the loop, too many for a renewal if they are slow. So the timer renews."""

    def __init__(self, configuration: Configuration) -> None:
        super().__init__(configuration, _Runtime())
        self.renewer = Cluster(configuration, ThreadRuntime())
        self.renewer.history, self.renewer.majority = self.history, self.majority
        self.renewer.directory = self.directory
        self._shared: set[asyncio.Task[str]] = set()

    async def _outlive_caller(self, work: Coroutine[None, None, str]) -> str:
        """Otherwise callers whose timeouts are shorter than a login would never complete one."""
        self._shared.add(task := asyncio.get_running_loop().create_task(work, name="holdfast login"))
        task.add_done_callback(self._shared.discard)
        # Nobody may be left to take its error.
        task.add_done_callback(lambda _: task.cancelled() or task.exception())
        return await asyncio.shield(task)

    def in_application(self, action: Callable[[], None]) -> Callable[[], Awaitable[bool]]:
        loop = asyncio.get_running_loop()

        async def run() -> bool:
            done = self.renewer.runtime.signal()
            # The loop may be closed by now.
            with contextlib.suppress(RuntimeError):
                loop.call_soon_threadsafe(action)
                loop.call_soon_threadsafe(done.set)
            while not loop.is_closed():
                if await done.wait(_CLOSED_POLL_SECONDS):
                    return True
            return False

        return run

    async def close(self) -> None:
        for task in list(self._shared):
            if task.get_loop() is asyncio.get_running_loop():
                task.get_loop().call_soon(task.cancel)
        # It has no client ID, so this sends nothing.
        run_blocking(self.renewer.close())
        await super().close()


class _Signal:
    def __init__(self) -> None:
        self._is_set = False
        self._waiting: set[asyncio.Future[None]] = set()

    def set(self) -> None:
        self._is_set = True
        for future in self._waiting:
            _finish(future)

    def clear(self) -> None:
        self._is_set = False

    async def wait(self, seconds: float) -> bool:
        if not self._is_set:
            loop = asyncio.get_running_loop()
            self._waiting.add(future := loop.create_future())
            timer = loop.call_later(seconds, _finish, future)
            try:
                await future
            finally:
                timer.cancel()
                self._waiting.remove(future)
        return self._is_set


def _finish(future: "asyncio.Future[None]") -> None:
    if not future.done():
        future.set_result(None)


class _Connection(asyncio.Protocol):
    def __init__(self) -> None:
        self._received, self._bytes, self._arrival = list[bytes](), 0, _Signal()
        self._has_ended = False
        self._error: Exception | None = None
        self._peer_certificate = b""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)
        keep_alive(cast(socket.socket, transport.get_extra_info("socket")))
        if secure := transport.get_extra_info("ssl_object"):
            self._peer_certificate = secure.getpeercert(binary_form=True) or b""

    def data_received(self, data: bytes) -> None:
        self._received.append(data)
        self._bytes += len(data)
        if self._bytes > _BUFFER_BYTES_MAX:
            self._transport.pause_reading()
        self._arrival.set()

    def connection_lost(self, error: Exception | None) -> None:
        self._has_ended, self._error = True, error
        self._arrival.set()

    async def send(self, data: bytes, seconds: float) -> None:
        if not self._has_ended:
            self._transport.write(data)

    async def receive(self, seconds: float) -> bytes:
        if not await self._arrival.wait(seconds):
            raise TimeoutError
        received, self._received, self._bytes = b"".join(self._received), [], 0
        if not self._has_ended:
            self._arrival.clear()
            if len(received) > _BUFFER_BYTES_MAX:
                self._transport.resume_reading()
        elif self._error and not received:
            raise ConnectionError(self._error)
        return received

    def is_quiet(self) -> bool:
        # A loop that was blocked has not seen the end yet.
        has_ended = self._has_ended or self._transport.is_closing()
        return not (has_ended or self._received or is_ready(self._transport.get_extra_info("socket")))

    def peer_certificate(self) -> bytes:
        return self._peer_certificate

    def close(self) -> None:
        self._transport.abort()


# Python 3.10 does not count cancellations, and merges those of nested blocks.
_FIRED = Counter[object]()
_OWN = "cancelled by holdfast_client"


def _has_earlier_cause(error: BaseException | None) -> bool:
    """Whether the client's cancellation has interrupted the cleanup after another one."""
    messages = []
    while isinstance(error, asyncio.CancelledError):
        messages.append(error.args)
        error = error.__context__
    return (_OWN,) in messages and messages[-1] != (_OWN,)


class _Interrupter:
    def __init__(self) -> None:
        self._task, self._has_fired = asyncio.current_task(), False
        self._earlier = self._cancellations(self._task)
        if self._task:
            self._task.add_done_callback(self._warn)

    @staticmethod
    def _cancellations(task: object) -> int:
        return int(task.cancelling()) if hasattr(task, "cancelling") else _FIRED[task]

    def _warn(self, _: object) -> None:
        log.warning(
            "the task that entered a block has ended before it, so a loss cancels nothing. "
            "Use `async with` in the task that does the work, not wait_for or gather; wait= limits the time"
        )

    def fire(self) -> None:
        if self._task and not self._has_fired:
            self._has_fired = self._task.cancel(_OWN)
            if self._has_fired:
                _FIRED[self._task] += 1

    def end(self, error: BaseException | None = None) -> bool:
        task, self._task = self._task, None
        if task:
            task.remove_done_callback(self._warn)
        if not (task and self._has_fired):
            return False
        _FIRED[task] -= 1
        if not _FIRED[task]:
            del _FIRED[task]
        if hasattr(task, "uncancel"):
            task.uncancel()
        elif _has_earlier_cause(error):
            return False
        return self._cancellations(task) <= self._earlier


class _LateTask:
    _current: Task

    def __init__(self, seconds: float, spawn: Callable[[], Task]) -> None:
        def start() -> None:
            self._current = spawn()

        self._current = asyncio.get_running_loop().call_later(seconds, start, context=contextvars.Context())

    def cancel(self) -> None:
        self._current.cancel()


class _Runtime:
    now = staticmethod(clock)
    random = staticmethod(random.SystemRandom().random)
    process = staticmethod(os.getpid)
    local = threading.local
    signal = _Signal
    interrupter = _Interrupter
    look_up = staticmethod(look_up)

    def __init__(self) -> None:
        # The loop keeps only weak references.
        self._tasks: set[asyncio.Task[None]] = set()

    def identity(self) -> object:
        return os.getpid(), asyncio.get_running_loop()

    async def connect(
        self, ip: str, port: int, tls: ssl.SSLContext | None, host: str, seconds: float, look: Callable[[], float]
    ) -> _Connection:
        loop, name, left = asyncio.get_running_loop(), host if tls else None, seconds
        # Before Python 3.12 `wait_for` can swallow a cancellation.
        connecting = loop.create_task(loop.create_connection(_Connection, ip, port, ssl=tls, server_hostname=name))
        try:
            # Connecting takes several turns. One in which the loop is blocked uses up only one step.
            while left > 0 and not connecting.done():
                left -= (step := min(seconds / _CONNECT_STEPS, look()))
                await asyncio.wait([connecting], timeout=step)
        except BaseException:
            if not connecting.cancel() and not connecting.cancelled() and not connecting.exception():
                connecting.result()[1].close()
            raise
        if connecting.cancel():
            raise TimeoutError
        return connecting.result()[1]

    def spawn(self, work: Callable[[], Coroutine[Any, Any, None]], name: str, after: float = 0) -> Task:
        return _LateTask(after, lambda: self._start(work(), name)) if after > 0 else self._start(work(), name)

    def start_work(self, work: Callable[[], Coroutine[Any, Any, None]], name: str) -> None:
        self._start(work(), name)

    def notify(self, event: object, signal: Signal) -> Task | None:
        async def wait(own: asyncio.Event) -> None:
            # It may belong to another loop.
            with contextlib.suppress(RuntimeError):
                await own.wait()
                signal.set()

        if isinstance(event, threading.Event):
            return EventWaiter(event, functools.partial(asyncio.get_running_loop().call_soon_threadsafe, signal.set))
        return self._start(wait(event), "holdfast stop") if isinstance(event, asyncio.Event) else None

    def close(self) -> None:
        pass

    def _start(self, work: Coroutine[Any, Any, None], name: str) -> "asyncio.Task[None]":
        task: asyncio.Task[None] = contextvars.Context().run(asyncio.create_task, work, name=name)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        return task
