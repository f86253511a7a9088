"""The client for threads. It runs the core's coroutines, which never suspend here: each of their waits blocks."""

import contextlib
import contextvars
import copy
import functools
import inspect
import os
import random
import socket
import ssl
import threading
import types
from collections.abc import Awaitable, Callable, Coroutine, Iterator
from typing import Any, Concatenate, Generic, ParamSpec, TypeVar

from ._cluster import Cluster
from ._holds import Hold
from ._keys import Reader
from ._partitions import Partition
from ._runtime import Cancelled, clock, keep_alive
from ._settings import Configuration, Settings
from ._topics import Consumer, Message
from ._wire import Bytes
from .aio import Core

_Arguments = ParamSpec("_Arguments")
_Inner = TypeVar("_Inner")
_Result = TypeVar("_Result")
# The longest wait that all systems accept.
_WAIT_SECONDS_MAX = 86_400


def _run(work: Awaitable[_Result]) -> _Result:
    try:
        next(work.__await__())
    except StopIteration as end:
        result: _Result = end.value
        return result
    raise RuntimeError("a coroutine of the blocking client has suspended")


class Items(Generic[_Result]):
    """Events or messages in order, each once, also when members fail. For one thread at a time."""

    def __init__(self, reader: Reader[_Result]) -> None:
        self._reader = reader

    def next(self, timeout: float | None = None) -> _Result | None:
        """Waits for the next one, also through an outage. None if there is none within `timeout` seconds."""
        return _run(self._reader.next(timeout))

    def __iter__(self) -> "Items[_Result]":
        return self

    def __next__(self) -> _Result:
        return _run(self._reader.__anext__())


class Messages(Items[Message]):
    """The messages of a consumer. Asking for the next one commits the one before it."""

    def __init__(self, consumer: Consumer) -> None:
        super().__init__(consumer)
        self._consumer, self.lock = consumer, consumer.lock

    def commit(self) -> None:
        """Marks the messages so far as processed."""
        _run(self._consumer.commit())


def _method(
    method: Callable[Concatenate[Core, _Arguments], Awaitable[_Result]],
) -> Callable[Concatenate["Client", _Arguments], _Result]:
    @functools.wraps(method)
    def call(client: "Client", /, *arguments: _Arguments.args, **keywords: _Arguments.kwargs) -> _Result:
        return _run(method(client._core, *arguments, **keywords))

    return call


def _block(
    method: Callable[Concatenate[Core, _Arguments], contextlib.AbstractAsyncContextManager[_Inner]],
    convert: Callable[[_Inner], _Result],
) -> Callable[Concatenate["Client", _Arguments], contextlib.AbstractContextManager[_Result]]:
    @contextlib.contextmanager
    @functools.wraps(method)
    def enter(client: "Client", /, *arguments: _Arguments.args, **keywords: _Arguments.kwargs) -> Iterator[_Result]:
        manager = method(client._core, *arguments, **keywords)
        inner = _run(manager.__aenter__())
        try:
            yield convert(inner)
        except BaseException as error:
            _run(manager.__aexit__(type(error), error, error.__traceback__))
            raise
        _run(manager.__aexit__(None, None, None))

    return enter


def _same(value: _Result) -> _Result:
    return value


class Client:
    """Threads can share one client. After a fork the child has none of its parent's connections and locks.

    with Client() as holdfast:
        with holdfast.lock("jobs/nightly"):
            holdfast.put("jobs/last", "today")
    """

    def __init__(self, settings: Settings | str | None = None) -> None:
        """`settings` may be just the endpoints, separated by commas. The first call connects."""
        given = settings if isinstance(settings, Settings) else Settings(settings)
        self._core = Core(Cluster(Configuration(given), _Runtime()))

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    close = _method(Core.close)

    get = _method(Core.get)
    get_prefix = _method(Core.get_prefix)
    put = _method(Core.put)
    delete = _method(Core.delete)
    compare_and_set = _method(Core.compare_and_set)
    transaction = _method(Core.transaction)
    watch = _block(Core.watch, Items)

    session = _block(Core.session, _same)
    lock = _block(Core.lock, _same)
    leadership = _block(Core.leadership, _same)
    leader = _method(Core.leader)

    create_namespace = _method(Core.create_namespace)
    claim = _method(Core.claim)
    confirm_claim = _method(Core.confirm_claim)
    rename_claim = _method(Core.rename_claim)
    release_claim = _method(Core.release_claim)
    find_claim = _method(Core.find_claim)

    create_topic = _method(Core.create_topic)
    publish = _method(Core.publish)
    subscribe = _block(Core.subscribe, Items)
    consume = _block(Core.consume, Messages)

    create_group = _method(Core.create_group)
    partition_table = _method(Core.partition_table)

    def join(
        self,
        group: str,
        name: str,
        work: Callable[[Partition], None],
        *,
        stop: threading.Event | None = None,
        ttl: float = 10,
        metadata: Bytes = b"",
        weight: int = 1,
        zone: str = "",
    ) -> None:
        if inspect.iscoroutinefunction(work):
            raise TypeError("work is a coroutine function: use AsyncClient")

        async def run(partition: Partition) -> None:
            work(partition)

        _run(self._core.join(group, name, run, stop=stop, ttl=ttl, metadata=metadata, weight=weight, zone=zone))

    join.__doc__ = Core.join.__doc__

    def under(self, hold: Hold) -> "Client":
        client = copy.copy(self)
        client._core = self._core.under(hold)
        return client

    under.__doc__ = Core.under.__doc__


class _Task:
    """A thread of the client. A cancellation ends its current wait, or its next one."""

    def __init__(self) -> None:
        self._lock, self._is_cancelled = threading.Lock(), False
        self._wake: Callable[[], object] | None = None

    def cancel(self) -> None:
        with self._lock:
            self._is_cancelled = True
            if self._wake:
                self._wake()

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

    def _interrupt(self) -> None:
        # Not the method of a TLS socket, which would free what the reading thread uses.
        with contextlib.suppress(OSError):
            socket.socket.shutdown(self._socket, socket.SHUT_RDWR)

    def close(self) -> None:
        self._socket.close()

    __del__ = close


class _Interrupter:
    """A thread cannot be stopped from outside."""

    def fire(self) -> None:
        pass

    def has_task_ended(self) -> bool:
        return False

    def end(self, error: BaseException | None = None) -> bool:
        return False


class _Runtime:
    now = staticmethod(clock)
    random = staticmethod(random.SystemRandom().random)
    process = identity = staticmethod(os.getpid)
    local = types.SimpleNamespace
    signal = _Signal
    interrupter = _Interrupter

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
        task = _Task()

        def run() -> None:
            _TASK.set(task)
            with contextlib.suppress(Cancelled):
                _run(work)

        threading.Thread(target=contextvars.Context().run, args=[run], name=name, daemon=True).start()
        return task
