"""All that the core needs from outside. Threads, asyncio and the tests' simulation each provide it."""

import contextlib
import select
import socket
import sys
import time
from collections.abc import Callable, Coroutine, Sequence
from typing import TYPE_CHECKING, Any, Protocol

if TYPE_CHECKING:
    import ssl


class TaskCancelled(BaseException):
    """Raised once in a task that is cancelled, at its next wait. asyncio has a class of its own for that."""


def cancellations(*others: type[BaseException]) -> tuple[type[BaseException], ...]:
    """The classes of all runtimes, and `others`. It does not import asyncio, which would take long."""
    return TaskCancelled, getattr(sys.modules.get("asyncio"), "CancelledError", TaskCancelled), *others


class Connection(Protocol):
    """Its methods raise OSError, which includes TimeoutError."""

    async def send(self, data: bytes, seconds: float) -> None: ...

    async def receive(self, seconds: float) -> bytes:
        """Returns no bytes at the end."""

    def is_quiet(self) -> bool:
        """False if there is something to receive, also the end."""

    def peer_certificate(self) -> bytes:
        """In DER. Only for a connection with TLS."""

    def close(self) -> None: ...


class Signal(Protocol):
    def set(self) -> None: ...

    def clear(self) -> None: ...

    async def wait(self, seconds: float) -> bool:
        """Returns whether it is set."""


class Task(Protocol):
    def cancel(self) -> object: ...


class Interrupter(Protocol):
    """Cancels the application's code in the task that made it, where that is possible."""

    def fire(self) -> None: ...

    def end(self, error: BaseException | None = None) -> bool:
        """Stops it from firing. Returns whether the cancellation `error` is due to it alone."""


class Runtime(Protocol):
    def identity(self) -> object:
        """Changes when connections and tasks cannot be used any more: after a fork, or in another event loop."""

    def local(self) -> Any:
        """An object for attributes, which are shared by the threads that can share connections."""

    def process(self) -> int: ...

    def now(self) -> float: ...

    def random(self) -> float: ...

    def look_up(self, host: str, done: Callable[[Sequence[str] | OSError], None]) -> None:
        """Returns at once. `done` gets the IP addresses later, in any thread."""

    async def connect(
        self, ip: str, port: int, tls: "ssl.SSLContext | None", host: str, seconds: float, look: Callable[[], float]
    ) -> Connection:
        """TLS verifies `host`. `look` raises to end the wait, or returns the seconds after which to call it again."""

    def signal(self) -> Signal: ...

    def spawn(self, work: Callable[[], Coroutine[Any, Any, None]], name: str, after: float = 0) -> Task:
        """For the client's own work, which never blocks. It inherits no context variables.

        It begins `after` so many seconds, and costs almost nothing if it is cancelled before.
        """

    def start_work(self, work: Callable[[], Coroutine[Any, Any, None]], name: str) -> None:
        """For the application's work, which may block where there are threads. It inherits no context variables."""

    def notify(self, event: object, signal: Signal) -> Task | None:
        """Sets the signal once an event of the application is set. None if it cannot wait for that kind."""

    def interrupter(self) -> Interrupter: ...

    def close(self) -> None:
        """Frees what no task needs. The runtime can still be used."""


# A lease also runs out while this machine is suspended. On macOS CLOCK_MONOTONIC counts that time.
_CLOCK: int | None = getattr(time, "CLOCK_BOOTTIME", getattr(time, "CLOCK_MONOTONIC", None))


def clock() -> float:
    return time.monotonic() if _CLOCK is None else time.clock_gettime(_CLOCK)


def keep_alive(connection: socket.socket) -> None:
    """Lets the system notice a silent connection that a firewall has dropped, or whose member is gone."""
    options = {"TCP_KEEPIDLE": 10, "TCP_KEEPALIVE": 10, "TCP_KEEPINTVL": 3, "TCP_KEEPCNT": 3}
    with contextlib.suppress(OSError):
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for name in options.keys() & vars(socket).keys():
            connection.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), options[name])


def is_ready(connection: socket.socket, to_write: bool = False, seconds: float = 0) -> bool:
    # Windows has no poll, and eventlet removes it. Their select takes any descriptor.
    if not hasattr(select, "poll"):
        reading, writing = ([], [connection]) if to_write else ([connection], [])
        return any(select.select(reading, writing, writing, seconds))
    waiting = select.poll()
    waiting.register(connection, select.POLLOUT if to_write else select.POLLIN)
    return bool(waiting.poll(seconds * 1000))


class Backoff:
    """The pauses of a loop that retries: they double from 50 ms to a second, with a random part."""

    def __init__(self, runtime: Runtime) -> None:
        self._runtime, self._seconds = runtime, 0.05

    async def pause(self, at_most: float = 1) -> None:
        seconds, self._seconds = self._seconds * (0.75 + self._runtime.random() / 4), min(2 * self._seconds, 1)
        await self._runtime.signal().wait(min(seconds, at_most))
