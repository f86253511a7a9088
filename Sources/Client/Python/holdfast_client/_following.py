"""Local copies that the client keeps up to date: of the keys of a prefix, of an election, and of a partition table."""

import contextlib
import copy
import functools
import math
import threading
from collections.abc import AsyncIterator, Callable
from typing import Generic, NamedTuple, TypeVar

from . import _wire
from ._calls import SILENCE_SECONDS, Call
from ._cluster import log
from ._cursors import Cursor
from ._holds import PASSING
from ._keys import Event, KeyValue, Listing, _count, _key_value, _Watch
from ._locks import Locks
from ._partitions import _TABLE
from ._routing import PartitionTable
from ._runtime import Backoff, Task
from ._stop import POLL_SECONDS, Stop, check_of_stop, is_stopped
from ._wire import JSON, Bytes
from .errors import HistoryGone, InvalidRequest, LimitReached, NotFound

_Value = TypeVar("_Value")
_Copy = TypeVar("_Copy", bound="_LocalCopy")
# The end of a lock delay, or of the wait after a restore, changes no key.
_DELAY_POLL_SECONDS = 0.25
# The check of a cache's age makes a member visit all its keys, so a large cache is checked less often.
_AGE_SECONDS, _AGE_KEYS_PER_SECOND = 5.0, 1_000


class Change(NamedTuple):
    event: Event
    #: None for a deletion.
    stored: KeyValue | None


class Changes(_Watch):
    """A watch that is read in whole revisions."""

    @property
    def revision(self) -> int:
        """`take` has returned all changes up to this one."""
        return self._after

    @property
    def cursor(self) -> Cursor:
        return self._stream.cursor

    async def take(self, until: float) -> list[Change] | None:
        """None if nothing has come in time. Without changes, only `revision` may have risen."""
        if (response := await self._stream.next(until)) is None:
            return None
        await self._take(response)
        return [
            Change(event := self._ready.popleft(), None if event.value is None else _key_value(sent["kv"], self.cursor))
            for sent in response.get("events", [])
        ]


class _LocalCopy:
    """A task of the client updates it. After a gap in the changes that task reads everything again."""

    def __init__(self, client: "Following", title: str, stop: Stop | None) -> None:
        self._client, self._runtime, self._title, self._stop = client, client._runtime, title, stop
        self._around = client._check_of_reader()
        self._changed = self._runtime.signal()
        self._is_filled, self._is_closed = False, False
        self._error: Exception | None = None
        self._task: Task | None = None
        #: For each process that has a task.
        self._locks: dict[int, threading.RLock] = {}

    async def _follow(self) -> None:
        """Reads the current state, and then its changes."""
        raise NotImplementedError

    async def _run(self) -> None:
        backoff, has_warned = Backoff(self._runtime), False
        while not self._is_closed:
            try:
                await self._follow()
            except (*PASSING, HistoryGone) as error:
                is_new_limit = isinstance(error, LimitReached) and not has_warned
                (log.warning if is_new_limit else log.info)("reading the %s again: %s", self._title, error.message)
                has_warned |= is_new_limit
            except Exception as error:
                self._error = error
                return self._changed.set()
            await backoff.pause()

    def _check_open(self) -> float:
        if self._is_closed:
            raise InvalidRequest(f"the block of the {self._title} has ended")
        if self._error:
            raise self._error.with_traceback(None)
        return math.inf

    def _locked(self) -> "threading.RLock":
        """Each use goes through this. The first one in a process starts the task, which a fork does not copy."""
        self._check_open()
        if (process := self._runtime.process()) not in self._locks:
            own = threading.RLock()
            if self._locks.setdefault(process, own) is own:
                try:
                    self._task = self._runtime.spawn(self._run, f"holdfast {self._title}")
                except BaseException:
                    del self._locks[process]
                    raise
        return self._locks[process]

    def _watch(self, keys: JSON, revision: int, cursor: Cursor) -> "contextlib.closing[Changes]":
        return contextlib.closing(Changes(self._client._cluster, keys, revision, cursor, self._check_open))

    async def _wait(self, is_over: Callable[[], bool], timeout: float | None) -> bool:
        """False at the timeout, and once `stop` is set."""
        until, step = self._client._until(timeout), POLL_SECONDS if self._stop else SILENCE_SECONDS
        while not is_stopped(self._stop):
            self._changed.clear()
            with self._locked():
                if is_over():
                    return True
            seconds = self._around()
            if self._runtime.now() >= until:
                break
            await self._changed.wait(min(step, seconds, until - self._runtime.now()))
        return False


@contextlib.asynccontextmanager
async def _opened(make: Callable[[], _Copy]) -> AsyncIterator[_Copy]:
    local = make()
    stop = check_of_stop(local._stop, local._title)
    try:
        while not await local._wait(lambda: local._is_filled, None):
            stop()
        yield local
    finally:
        local._is_closed = True
        local._changed.set()
        if local._task:
            local._task.cancel()


class AsyncCache(_LocalCopy):
    """The keys of a prefix as they were at one revision, which can be behind the cluster. Reading needs no request."""

    def __init__(self, client: "Following", prefix: Bytes, stop: Stop | None) -> None:
        self._prefix = _wire.to_bytes(prefix)
        super().__init__(client, f"cache of {self._prefix.decode(errors='replace')}", stop)
        self._keys: dict[bytes, KeyValue] = {}
        #: What each key was at the last call of `changes`, if it differs now.
        self._earlier: dict[bytes, KeyValue | None] = {}
        self._revision, self._cursor, self._checked_at = 0, Cursor(), -math.inf
        #: A revision of the cluster, and the time before it was read.
        self._goal: tuple[int, float] | None = None

    def get(self, key: Bytes) -> KeyValue | None:
        """None if the key does not exist. The key includes the prefix."""
        if not (key := _wire.to_bytes(key)).startswith(self._prefix):
            raise ValueError(f"{key!r} is not in the {self._title}: the key must begin with the prefix")
        with self._locked():
            return self._keys.get(key)

    def listing(self) -> Listing:
        """All keys, at one revision."""
        with self._locked():
            items, revision, cursor = list(self._keys.values()), self._revision, self._cursor
        return Listing(sorted(items, key=lambda found: found.key), revision, cursor)

    @property
    def revision(self) -> int:
        with self._locked():
            return self._revision

    @property
    def age(self) -> float:
        """The cache has every write that is older than so many seconds. It grows during an outage."""
        with self._locked():
            return self._runtime.now() - self._checked_at

    async def changes(self, timeout: float | None = None) -> list[Event]:
        """Waits until keys differ from what they were at the last call, or at the beginning. For one task at a time.

        It returns one event for each such key; none at the timeout, and once `stop` is set.
        """
        if not await self._wait(lambda: bool(self._earlier), timeout):
            return []
        with self._locked():
            now, self._earlier = {key: self._keys.get(key) for key in sorted(self._earlier)}, {}
            return [
                Event(key, found.value, found.modified) if found else Event(key, None, self._revision)
                for key, found in now.items()
            ]

    def _set(self, key: bytes, found: KeyValue | None) -> None:
        earlier = self._earlier.pop(key, self._keys.pop(key, None))
        if found:
            self._keys[key] = found
        if self._is_filled and earlier != found:
            self._earlier[key] = earlier

    def _replace(self, listing: Listing, read_at: float) -> None:
        keys = {found.key: found for found in listing}
        with self._locked():
            for key in keys.keys() | self._keys.keys():
                self._set(key, keys.get(key))
            self._revision, self._cursor = listing.revision, listing._cursor
            self._checked_at, self._goal, self._is_filled = read_at, None, True
        self._changed.set()

    def _apply(self, changes: list[Change], revision: int, cursor: Cursor) -> None:
        with self._locked():
            assert revision >= self._revision, "only a new listing can take a cache back"
            for change in changes:
                self._set(change.event.key, change.stored)
            self._revision, self._cursor = revision, cursor
            if self._goal and revision >= self._goal[0]:
                self._checked_at, self._goal = self._goal[1], None
        self._changed.set()

    async def _follow(self) -> None:
        now = self._runtime.now
        began = now()
        self._replace(await self._client.get_prefix(self._prefix), began)
        with self._watch(_wire.key_range(self._prefix, True), self._revision, self._cursor) as watch:
            while True:
                due = now() + max(_AGE_SECONDS, len(self._keys) / _AGE_KEYS_PER_SECOND)
                while now() < due:
                    if (changes := await watch.take(due)) is not None:
                        self._apply(changes, watch.revision, watch.cursor)
                with contextlib.suppress(*PASSING):
                    await self._check_age()

    async def _check_age(self) -> None:
        """A silent watch proves nothing, because its member may be cut off. A linearizable read does."""
        began, keys = self._runtime.now(), _wire.key_range(self._prefix, True)
        newer = {**keys, "min_mod_revision": self._revision + 1, "keys_only": True, "limit": 1}
        call = Call("/v3/kv/range", newer, headers=[self._cursor.header], deadline=began + 2 * SILENCE_SECONDS)
        self._cursor.after(response := await self._client._cluster.call(call))
        if not response.get("kvs") and _wire.number(response, "count") == len(self._keys):
            self._checked_at, self._goal = began, None
        else:
            self._goal = self._goal or (_wire.revision(response), began)


class AsyncFollower(_LocalCopy, Generic[_Value]):
    """A value that the client keeps up to date. Iterating yields the current one, and then the one after each change.

    Values that last only briefly may be missing. Any task can read `current`, and one at a time can wait.
    """

    _value: _Value

    def __init__(self, client: "Following", title: str, stop: Stop | None) -> None:
        super().__init__(client, title, stop)
        self._version, self._seen = 0, 1

    @property
    def current(self) -> _Value:
        """It needs no request. During an outage it is the last one that is known."""
        with self._locked():
            return self._value

    async def wait(self, timeout: float | None = None) -> bool:
        """Waits for a change since the last wait, or since the beginning. False at the timeout, and at `stop`."""
        if has_changed := await self._wait(lambda: self._version > self._seen, timeout):
            self._seen = self._version
        return has_changed

    def __aiter__(self) -> "AsyncFollower[_Value]":
        self._seen = 0
        return self

    async def __anext__(self) -> _Value:
        if not await self._wait(lambda: self._version > self._seen, None):
            raise StopAsyncIteration
        with self._locked():
            self._seen = self._version
            return self._value

    def _differs(self, value: _Value) -> bool:
        return value != self._value

    def _publish(self, value: _Value) -> None:
        with self._locked():
            self._version += not self._is_filled or self._differs(value)
            self._value, self._is_filled = value, True
        self._changed.set()


class _Leader(AsyncFollower[KeyValue | None]):
    def __init__(self, client: "Following", name: str, stop: Stop | None) -> None:
        super().__init__(client, f"leader of {name}", stop)
        self._name = name

    async def _follow(self) -> None:
        """A winner's term ends with its key. Without one, any new key may be a candidate."""
        while True:
            self._publish(leader := await self._client.leader(self._name))
            if leader:
                keys, cursor = _wire.key_range(leader.key, False), leader._cursor
            else:
                keys = _wire.key_range(f"{self._name}/", True)
                candidates = await self._client._cluster.call(_count(keys, Cursor(), self._check_open))
                if _wire.number(candidates, "count"):
                    await self._runtime.signal().wait(_DELAY_POLL_SECONDS)
                    continue
                cursor = Cursor().after(candidates)
            with self._watch(keys, cursor.revision, cursor) as watch:
                while not await watch.take(math.inf):
                    pass


class _Table(AsyncFollower[PartitionTable]):
    def __init__(self, client: "Following", group: str, stop: Stop | None) -> None:
        super().__init__(client, f"table of group {group}", stop)
        self._group = group

    def _differs(self, value: PartitionTable) -> bool:
        return {**vars(value), "revision": 0} != {**vars(self._value), "revision": 0}

    async def _follow(self) -> None:
        """Each table that is read has a watch of its own, whose cursor covers it."""
        while True:
            try:
                response, cursor = await self._client._read_after(Cursor(), _TABLE, {"group": self._group})
            except NotFound:
                if not self._is_filled:
                    raise
                # The group was removed, and may be created again.
                removed = copy.copy(self._value)
                removed._members, removed._assignments = {}, {}
                return self._publish(removed)
            first = PartitionTable(response)
            table: PartitionTable | None = first
            with self._watch(_wire.key_range(first._prefix, True), first.revision, cursor) as watch:
                while table:
                    self._publish(table)
                    table = _after_moves(table, await watch.take(math.inf) or [])


def _after_moves(table: PartitionTable, changes: list[Change]) -> PartitionTable | None:
    """None unless only partitions have moved."""
    for event, _ in changes:
        if (moved := table._after(event.key, event.value)) is None:
            return None
        table, moved.revision = moved, event.revision
    return table


class Following(Locks):
    """Each block waits for its first state, also through an outage. With `stop` that wait raises Stopped."""

    def cache(self, prefix: Bytes, *, stop: Stop | None = None) -> contextlib.AbstractAsyncContextManager[AsyncCache]:
        """Keeps a local copy of the keys of a prefix up to date during the block.

            with holdfast.cache("config/") as config:
                region = config.get("config/region")        # no request

        It keeps its keys through an outage, and reads all again after a compaction or a restore.
        """
        return _opened(functools.partial(AsyncCache, self, prefix, stop))

    def follow_leader(
        self, name: str, *, stop: Stop | None = None
    ) -> contextlib.AbstractAsyncContextManager[AsyncFollower[KeyValue | None]]:
        """Keeps the result of `leader` up to date during the block. It is None while there is no winner.

        with holdfast.follow_leader("scheduler") as leaders:
            for leader in leaders:
                print(leader.text if leader else "no leader")
        """
        return _opened(functools.partial(_Leader, self, name, stop))

    def follow_partition_table(
        self, group: str, *, stop: Stop | None = None
    ) -> contextlib.AbstractAsyncContextManager[AsyncFollower[PartitionTable]]:
        """Keeps the result of `partition_table` up to date during the block, as a router needs it.

        with holdfast.follow_partition_table("orders") as table:
            owner = table.current.owner_of("customer/42")   # no request
        """
        return _opened(functools.partial(_Table, self, group, stop))
