"""The runtime for threads. A wait blocks the thread of the application, but only suspends a task of the timer."""

import contextlib
import errno
import functools
import math
import os
import random
import selectors
import socket
import sys
import threading
import time
import types
from collections.abc import Awaitable, Callable, Sequence
from typing import TYPE_CHECKING, Any, TypeVar

from ._runtime import Signal, clock, is_ready, keep_alive
from ._timer import TASK, Task, Timer, Work, start_thread, suspend

if TYPE_CHECKING:
    import ssl

_Result = TypeVar("_Result")
# The longest wait that all systems accept.
_WAIT_SECONDS_MAX = 86_400
# For so long the thread of an `EventWaiter` may outlive its use.
_WAITER_SECONDS = 1.0
# A large buffer costs system calls of its own, so only a large response gets one.
_RECEIVE_BYTES_MIN, _RECEIVE_BYTES_MAX = 1 << 16, 1 << 20
_READ, _WRITE = selectors.EVENT_READ, selectors.EVENT_WRITE


def run_blocking(work: Awaitable[_Result]) -> _Result:
    # An event loop of this thread would adopt the core's generators, and end their blocks when it ends.
    hooks = sys.get_asyncgen_hooks()
    # A log handler or a finalizer can call the client in the timer's thread.
    if task := TASK.get():
        TASK.set(None)
    try:
        sys.set_asyncgen_hooks(None, None)
        next(work.__await__())
    except StopIteration as end:
        result: _Result = end.value
        return result
    finally:
        sys.set_asyncgen_hooks(*hooks)
        if task:
            TASK.set(task)
    raise RuntimeError("a coroutine of the blocking client has suspended")


class _Signal:
    def __init__(self) -> None:
        self._is_set = False
        self._waiting: list[Callable[[], None]] = []

    def set(self) -> None:
        self._is_set = True
        for wake in list(self._waiting):
            wake()

    def clear(self) -> None:
        self._is_set = False

    async def wait(self, seconds: float) -> bool:
        own, task, until = threading.Event(), TASK.get(), time.monotonic() + seconds

        def wake() -> None:
            own.set()
            if task:
                task.wake()

        self._waiting.append(wake)
        try:
            if self._is_set:
                return True
            if not task:
                return own.wait(min(max(seconds, 0), _WAIT_SECONDS_MAX))
            await suspend(until)
            while not own.is_set() and time.monotonic() < until:
                await suspend(until)
            return own.is_set()
        finally:
            self._waiting.remove(wake)


class _Connection:
    """Its socket never blocks. Under gevent a wait survives a fork, and must not then take the parent's bytes."""

    def __init__(self, opened: socket.socket) -> None:
        self._socket, self._process = opened, os.getpid()
        self._look: Callable[[], float] | None = None
        self._receive_bytes = _RECEIVE_BYTES_MIN
        self._peer_certificate = b""
        #: The errors with which TLS asks for a wait.
        self._wants: dict[type[OSError], int] = {}
        opened.setblocking(False)

    async def connect(
        self, address: Any, host: str, tls: "ssl.SSLContext | None", seconds: float, look: Callable[[], float]
    ) -> None:
        self._look = look
        with contextlib.suppress(BlockingIOError):
            self._socket.connect(address)
        await self._wait(_WRITE, time.monotonic() + seconds)
        if number := self._socket.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
            raise OSError(number, os.strerror(number))
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        keep_alive(self._socket)
        if tls:
            import ssl

            self._wants = {ssl.SSLWantReadError: _READ, ssl.SSLWantWriteError: _WRITE}
            self._socket = secure = tls.wrap_socket(self._socket, server_hostname=host, do_handshake_on_connect=False)
            await self._retry(secure.do_handshake, _READ, time.monotonic() + seconds)
            self._peer_certificate = secure.getpeercert(binary_form=True) or b""
        self._look = None

    async def send(self, data: bytes, seconds: float) -> None:
        rest, until = memoryview(data), time.monotonic() + seconds
        while rest := rest[await self._retry(functools.partial(self._socket.send, rest), _WRITE, until) :]:
            await self._wait(_WRITE, until)

    async def receive(self, seconds: float) -> bytes:
        # TLS keeps no decrypted bytes back, because this reads more than a record has.
        await self._wait(_READ, until := time.monotonic() + seconds)
        received = await self._retry(functools.partial(self._socket.recv, self._receive_bytes), _READ, until)
        self._receive_bytes = min(max(4 * len(received), _RECEIVE_BYTES_MIN), _RECEIVE_BYTES_MAX)
        return received

    async def _retry(self, operation: Callable[[], _Result], events: int, until: float) -> _Result:
        while self._process == os.getpid():
            try:
                return operation()
            except BlockingIOError:
                needed = events
            except tuple(self._wants) as error:
                needed = self._wants[type(error)]
            await self._wait(needed, until)
        raise OSError(errno.ENOTCONN, "it belongs to the process before the fork")

    async def _wait(self, events: int, until: float) -> None:
        while True:
            wake_at = min(until, time.monotonic() + (self._look() if self._look else math.inf))
            if TASK.get():
                await suspend(wake_at, self._socket, events)
                seconds = 0.0
            else:
                seconds = min(max(wake_at - time.monotonic(), 0), _WAIT_SECONDS_MAX)
            if is_ready(self._socket, events == _WRITE, seconds) or self._process != os.getpid():
                return
            if time.monotonic() >= until:
                raise TimeoutError

    def is_quiet(self) -> bool:
        return not is_ready(self._socket)

    def peer_certificate(self) -> bytes:
        return self._peer_certificate

    def close(self) -> None:
        self._socket.close()

    __del__ = close


def look_up(host: str, done: Callable[[Sequence[str] | OSError], None]) -> None:
    """The system looks up a name only by blocking, which would delay all renewals, or an event loop."""

    def run() -> None:
        result: list[str] | OSError = OSError("its lookup was interrupted")
        try:
            found: list[Any] = [entry[4] for entry in socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)]
            # A link-local address of IPv6 needs the number of its interface.
            result = [f"{ip}%{rest[-1]}" if any(rest[1:]) else ip for ip, _, *rest in found]
        except OSError as error:
            result = error
        finally:
            done(result)

    try:
        start_thread(run, "holdfast lookup")
    except RuntimeError:
        run()


class EventWaiter:
    """A thread that waits for an event of the application. No other wait can be combined with that one."""

    def __init__(self, event: threading.Event, action: Callable[[], object]) -> None:
        self._event, self._action, self._is_cancelled = event, action, False
        # The caller polls too.
        with contextlib.suppress(RuntimeError):
            start_thread(self._run, "holdfast stop")

    def _run(self) -> None:
        while not self._is_cancelled:
            if self._event.wait(_WAITER_SECONDS):
                # An event loop may be closed by now.
                with contextlib.suppress(RuntimeError):
                    self._action()
                return

    def cancel(self) -> None:
        self._is_cancelled = True


class _Interrupter:
    """A thread cannot be stopped from outside."""

    def fire(self) -> None:
        pass

    def end(self, error: BaseException | None = None) -> bool:
        return False


class ThreadRuntime:
    now = staticmethod(clock)
    random = staticmethod(random.SystemRandom().random)
    process = identity = staticmethod(os.getpid)
    local = types.SimpleNamespace
    signal = _Signal
    interrupter = _Interrupter
    look_up = staticmethod(look_up)

    def __init__(self) -> None:
        #: By process.
        self._timers: dict[int, Timer] = {}

    async def connect(
        self, ip: str, port: int, tls: "ssl.SSLContext | None", host: str, seconds: float, look: Callable[[], float]
    ) -> _Connection:
        family, kind, _, _, address = socket.getaddrinfo(ip, port, 0, socket.SOCK_STREAM, 0, socket.AI_NUMERICHOST)[0]
        with contextlib.ExitStack() as unless_connected:
            unless_connected.callback((connection := _Connection(socket.socket(family, kind))).close)
            await connection.connect(address, host, tls, seconds, look)
            unless_connected.pop_all()
            return connection

    def spawn(self, work: Callable[[], Work], name: str, after: float = 0) -> Task:
        timer = self._timers.get(os.getpid()) or self._timers.setdefault(os.getpid(), Timer())
        return timer.add(after, work, name)

    def start_work(self, work: Callable[[], Work], name: str) -> None:
        start_thread(lambda: run_blocking(work()), name)

    def notify(self, event: object, signal: Signal) -> EventWaiter | None:
        return EventWaiter(event, signal.set) if isinstance(event, threading.Event) else None

    def close(self) -> None:
        if timer := self._timers.get(os.getpid()):
            timer.close()
