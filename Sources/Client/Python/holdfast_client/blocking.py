"""The client for threads."""

import contextlib
import functools
import inspect
import threading
from collections.abc import Awaitable, Callable, Iterable, Iterator
from typing import Any, Concatenate, Generic, ParamSpec, TypeVar

from . import _pickles
from ._cluster import Cluster
from ._core import Core
from ._facades import Cache, Follower, Transaction
from ._feeds import Writes
from ._groups import KeyOfMessage, PartitionConsumer
from ._holds import Hold
from ._isolation import check_of_endpoints
from ._keys import Condition, Delete, Event, KeyValue, Listing, Put, Reader
from ._locks import HeldLock
from ._partitions import Partition
from ._queues import QueueItem, UnfitProcess
from ._routing import PartitionTable
from ._settings import Configuration, Settings
from ._stop import Stop
from ._subscriptions import Message
from ._threads import ThreadRuntime, run_blocking
from ._topics import Consumer, Consuming
from ._wire import Bytes

_Arguments = ParamSpec("_Arguments")
_Inner = TypeVar("_Inner")
_Result = TypeVar("_Result")


class Items(Generic[_Result]):
    """Events or messages in order, each once, also when members fail. For one thread at a time."""

    def __init__(self, reader: Reader[_Result]) -> None:
        self._reader = reader

    def next(self, timeout: float | None = None) -> _Result | None:
        """Waits for the next one, also through an outage. None if there is none within `timeout` seconds."""
        return self._reader._next_at_once() or run_blocking(self._reader.next(timeout))

    def __iter__(self) -> "Items[_Result]":
        return self

    def __next__(self) -> _Result:
        try:
            return self._reader._next_at_once() or run_blocking(self._reader.__anext__())
        except StopAsyncIteration:
            raise StopIteration from None


class _Consumed(Items[Message]):
    def __init__(self, consumer: Consuming) -> None:
        super().__init__(consumer)
        self._consumer = consumer

    def next_batch(self, limit: int = 100, timeout: float | None = None) -> list[Message]:
        return run_blocking(self._consumer.next_batch(limit, timeout))

    def commit(self, *writes: Put | Delete, when: Iterable[Condition] = ()) -> None:
        run_blocking(self._consumer.commit(*writes, when=when))

    def transact(self, function: Callable[[Transaction], _Result], *, attempts: int = 50) -> _Result | None:
        run = _for_core(function)
        return run_blocking(self._consumer.transact(lambda core: run(Transaction(core)), attempts=attempts))

    next_batch.__doc__, commit.__doc__ = Consumer.next_batch.__doc__, Consumer.commit.__doc__
    transact.__doc__ = Consumer.transact.__doc__


class Messages(_Consumed):
    """The messages of a consumer. Asking for the next one commits those before it."""

    def __init__(self, consumer: Consumer) -> None:
        super().__init__(consumer)
        self.lock = consumer.lock


class PartitionMessages(_Consumed):
    """The messages of one partition of a group. They end when its work has to return."""

    def __init__(self, consumer: PartitionConsumer) -> None:
        super().__init__(consumer)
        #: Has the number and the fencing token.
        self.partition = consumer.partition


def _method(
    method: Callable[Concatenate[Core, _Arguments], Awaitable[_Result]],
) -> Callable[Concatenate["Client", _Arguments], _Result]:
    @functools.wraps(method)
    def call(client: "Client", /, *arguments: _Arguments.args, **keywords: _Arguments.kwargs) -> _Result:
        return run_blocking(method(client._core, *arguments, **keywords))

    return call


def _is_unfinished(function: Callable[..., object], result: object) -> bool:
    """Whether the call has returned before the function's body ran."""
    inner = inspect.unwrap(function)
    lazy = (contextlib.AbstractContextManager, contextlib.AbstractAsyncContextManager)
    yields = inspect.isgeneratorfunction(inner) or inspect.isasyncgenfunction(inner)
    if inspect.isgenerator(result):
        return result.gi_code.co_name != "<genexpr>"
    return inspect.iscoroutine(result) or inspect.isasyncgen(result) or (yields and isinstance(result, lazy))


def _for_core(
    function: Callable[[_Inner], _Result], unfit: type[TypeError] = TypeError
) -> Callable[[_Inner], Awaitable[_Result]]:
    """A function of the application, as a coroutine that blocks."""
    if inspect.iscoroutinefunction(function):
        raise TypeError(f"{function!r} is a coroutine function: use AsyncClient")

    async def call(argument: _Inner) -> _Result:
        if _is_unfinished(function, result := function(argument)):
            raise unfit(f"{function!r} has returned a coroutine or a generator, which nothing would run")
        return result

    return call


class _Block(contextlib.AbstractContextManager[_Result]):
    def __init__(self, make: Callable[[], contextlib.AbstractContextManager[_Result]]) -> None:
        self._make, self._manager, self._entered = make, make(), threading.Lock()

    def __enter__(self) -> _Result:
        if not self._entered.acquire(blocking=False):
            raise RuntimeError("this block was entered before: call the client's method again for each `with`")
        return self._manager.__enter__()

    def __exit__(self, *error: Any) -> None:
        self._manager.__exit__(*error)

    def __call__(self, function: Callable[_Arguments, _Inner]) -> Callable[_Arguments, _Inner]:
        @functools.wraps(function)
        def call(*arguments: _Arguments.args, **keywords: _Arguments.kwargs) -> _Inner:
            with self._make():
                result = function(*arguments, **keywords)
            if _is_unfinished(function, result):
                raise TypeError("a generator or coroutine would run after its decorator's block: use `with` inside it")
            return result

        return call


def _block(
    method: Callable[Concatenate[Core, _Arguments], contextlib.AbstractAsyncContextManager[_Inner]],
    convert: Callable[[_Inner], _Result],
) -> Callable[Concatenate["Client", _Arguments], contextlib.AbstractContextManager[_Result]]:
    @contextlib.contextmanager
    def enter(client: "Client", /, *arguments: _Arguments.args, **keywords: _Arguments.kwargs) -> Iterator[_Result]:
        manager = method(client._core, *arguments, **keywords)
        inner = run_blocking(manager.__aenter__())
        try:
            yield convert(inner)
        except BaseException as error:
            run_blocking(manager.__aexit__(type(error), error, error.__traceback__))
            raise
        run_blocking(manager.__aexit__(None, None, None))

    @functools.wraps(method)
    def block(client: "Client", /, *arguments: _Arguments.args, **keywords: _Arguments.kwargs) -> _Block[_Result]:
        return _Block(lambda: enter(client, *arguments, **keywords))

    return block


def _same(value: _Result) -> _Result:
    return value


class Client:
    """Threads can share one client. If it takes locks, they write in a block, with `under` or in `independent`.

    with Client() as holdfast:
        with holdfast.lock("jobs/nightly"):
            holdfast.put("jobs/last", "today")
    """

    def __init__(self, settings: Settings | str | None = None) -> None:
        """`settings` may be just the endpoints, separated by commas. The first call connects."""
        given = settings if isinstance(settings, Settings) else Settings(settings)
        self._core = Core(Cluster(Configuration(given), ThreadRuntime()))
        self._core._cluster.check_endpoints = check_of_endpoints(given)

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
    add = _method(Core.add)
    transaction = _method(Core.transaction)
    watch = _block(Core.watch, Items)
    cache = _block(Core.cache, Cache)

    def transact(self, function: Callable[[Transaction], _Result], *, attempts: int = 50) -> _Result:
        run = _for_core(function)
        return run_blocking(self._core.transact(lambda core: run(Transaction(core)), attempts=attempts))

    transact.__doc__ = Core.transact.__doc__

    def follow_feed(
        self,
        name: str,
        prefix: Bytes,
        *,
        rebuild: Callable[[Listing], object],
        apply: Callable[[list[Event]], Writes],
        stop: Stop | None = None,
        ttl: float = 10,
    ) -> None:
        anew, process = _for_core(rebuild), _for_core(apply)
        run_blocking(self._core.follow_feed(name, prefix, rebuild=anew, apply=process, stop=stop, ttl=ttl))

    follow_feed.__doc__ = Core.follow_feed.__doc__
    delete_feed = _method(Core.delete_feed)

    session = _block(Core.session, _same)
    lock = _block(Core.lock, _same)
    locks = _block(Core.locks, _same)
    leadership = _block(Core.leadership, _same)
    leader = _method(Core.leader)
    follow_leader = _block(Core.follow_leader, Follower[KeyValue | None])

    def campaign(
        self,
        name: str,
        value: Bytes,
        work: Callable[[HeldLock], _Result],
        *,
        stop: Stop | None = None,
        ttl: float = 10,
        max_hold: float | None = None,
        lock_delay: float = 0,
    ) -> _Result | None:
        run = _for_core(work)
        return run_blocking(
            self._core.campaign(name, value, run, stop=stop, ttl=ttl, max_hold=max_hold, lock_delay=lock_delay)
        )

    campaign.__doc__ = Core.campaign.__doc__

    create_namespace = _method(Core.create_namespace)
    claim = _method(Core.claim)
    claim_all = _method(Core.claim_all)
    confirm_claim = _method(Core.confirm_claim)
    rename_claim = _method(Core.rename_claim)
    transfer_claim = _method(Core.transfer_claim)
    release_claim = _method(Core.release_claim)
    find_claim = _method(Core.find_claim)
    list_claims = _method(Core.list_claims)

    enqueue = _method(Core.enqueue)
    queue_status = _method(Core.queue_status)
    failed_items = _method(Core.failed_items)
    retry_item = _method(Core.retry_item)
    discard_item = _method(Core.discard_item)

    def work(
        self,
        queue: str,
        process: Callable[[QueueItem], object],
        *,
        stop: Stop | None = None,
        attempts: int = 5,
        retry_delay: float | None = None,
        ttl: float = 10,
        own_ids: bool = False,
    ) -> None:
        run = _for_core(process, UnfitProcess)
        run_blocking(
            self._core.work(queue, run, stop=stop, attempts=attempts, retry_delay=retry_delay, ttl=ttl, own_ids=own_ids)
        )

    work.__doc__ = Core.work.__doc__

    create_topic = _method(Core.create_topic)
    publish = _method(Core.publish)
    erase_message = _method(Core.erase_message)
    topic_status = _method(Core.topic_status)
    subscribe = _block(Core.subscribe, Items)
    consume = _block(Core.consume, Messages)

    def consume_group(
        self,
        topic: str,
        group: str,
        name: str,
        work: Callable[[PartitionMessages], object],
        *,
        key: KeyOfMessage | None = None,
        partitions: int = 8,
        stop: Stop | None = None,
        ttl: float = 10,
        metadata: Bytes = b"",
        weight: int = 1,
        zone: str = "",
    ) -> None:
        run = _for_core(work)
        joined = self._core.consume_group(
            topic, group, name, lambda core: run(PartitionMessages(core)), key=key, partitions=partitions, stop=stop,
            ttl=ttl, metadata=metadata, weight=weight, zone=zone,
        )
        run_blocking(joined)

    consume_group.__doc__ = Core.consume_group.__doc__

    create_group = _method(Core.create_group)
    partition_table = _method(Core.partition_table)
    follow_partition_table = _block(Core.follow_partition_table, Follower[PartitionTable])

    def join(
        self,
        group: str,
        name: str,
        work: Callable[[Partition], object],
        *,
        stop: Stop | None = None,
        ttl: float = 10,
        metadata: Bytes = b"",
        weight: int = 1,
        zone: str = "",
    ) -> None:
        run = _for_core(work)
        run_blocking(self._core.join(group, name, run, stop=stop, ttl=ttl, metadata=metadata, weight=weight, zone=zone))

    join.__doc__ = Core.join.__doc__

    def under(self, hold: "Hold | Client") -> "Client":
        client = self.__copy__()
        client._core = self._core.under(hold._core if isinstance(hold, Client) else hold)
        return client

    under.__doc__ = Core.under.__doc__

    independent = staticmethod(Core.independent)

    @property
    def _cluster(self) -> Cluster:
        return self._core._cluster

    def __copy__(self) -> "Client":
        client = object.__new__(type(self))
        vars(client).update(vars(self))
        return client

    def __reduce__(self) -> tuple[Callable[..., object], tuple[object, ...]]:
        return _pickles.reduce(Client, self._core)
