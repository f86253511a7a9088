"""Change feeds: watches whose position the cluster stores. Swift programs and `holdfast feed` share the positions."""

import contextlib
import re
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from dataclasses import dataclass
from types import GeneratorType
from typing import NamedTuple

from . import _wire
from ._calls import SILENCE_SECONDS, Check
from ._campaigns import Campaigns
from ._cluster import log
from ._cursors import Cursor
from ._following import Changes
from ._holds import PASSING, RESTARTING
from ._keys import Condition, Delete, Event, KeyValue, Listing, Put, _count, key_values
from ._locks import HeldLock
from ._runtime import Backoff
from ._stop import READER_POLL_SECONDS, Stop, check_of_stop, is_stopped
from ._wire import JSON, Bytes
from .errors import Conflict, HistoryGone, HoldfastError, InvalidRequest, LimitReached

#: What a function returns to have it written in one step with the position of its feed.
Writes = Sequence[Put | Delete] | None

_POSITIONS = "holdfast/feeds/"
# So that a commit can have one write for each event.
_EVENTS_MAX = 100
# No further response is taken from the watch while so many events, or bytes, wait.
_TAKEN_EVENTS_MAX, _TAKEN_BYTES_MAX = 10_000, 4 << 20
# Batches without writes share a commit for so long. After a crash they come again.
_SHARED_COMMIT_SECONDS = 0.1
# Without events the position moves after so many revisions, or after a compaction. Each commit is a revision itself.
_IDLE_REVISIONS_MIN = 1_000
# How often a feed without changes looks whether its position was deleted.
_LOOK_SECONDS = 2.0
_HEX = "((?:[0-9a-fA-F]{2})*)"
_POSITION = re.compile(rf"([0-9]{{1,19}}) {_HEX} {_HEX}(?: \+([0-9]{{1,19}}))?(?: #([!-~]+)| @([0-9a-fA-F]{{1,16}}))?")


class Position(NamedTuple):
    #: All changes up to this one are processed.
    revision: int
    start: bytes
    end: bytes
    #: So many events of the next revision are processed too.
    events: int = 0
    #: The text of the cursor that came with the changes. The first releases stored none.
    cursor: str = ""

    @staticmethod
    def decode(value: bytes) -> "Position | None":
        if not (found := _POSITION.fullmatch(value.decode("latin-1"))):
            return None
        revision, start, end, events, cursor, history = found.groups()
        # Release 0.3.0 stored only the ID of the history.
        cursor = cursor or (f"{int(history, 16) & 0xFFFF_FFFF:x}-0-0" if history else "")
        return Position(int(revision), bytes.fromhex(start), bytes.fromhex(end), int(events or 0), cursor)

    def encode(self) -> str:
        part, cursor = f" +{self.events}" if self.events else "", f" #{self.cursor}" if self.cursor else ""
        return f"{self.revision} {self.start.hex()} {self.end.hex()}{part}{cursor}"

    def after(self, done: list[Event], rest: list[Event], revision: int, cursor: Cursor) -> "Position":
        """`done` and `rest` are the events from this position up to `revision`."""
        revision = rest[0].revision - 1 if rest else revision
        assert revision >= self.revision, "a position never goes back"
        events = sum(event.revision > revision for event in done) + (self.events if revision == self.revision else 0)
        return self._replace(revision=revision, events=events, cursor=cursor.text)


def first_batch(events: list[Event], size: int, may_divide: bool) -> list[Event]:
    """Whole revisions with up to `size` events. If the first one has more: all of it, or with `may_divide` a part."""
    if len(events) <= size:
        return events
    beyond = events[size].revision
    whole = [event for event in events[:size] if event.revision < beyond]
    return whole or (events[:size] if may_divide else [event for event in events if event.revision == beyond])


@dataclass(frozen=True)
class _DeleteRange(Delete):
    """Deletes from `key` to before `end`."""

    end: bytes = b""

    def _keys(self) -> JSON:
        return {"key": _wire.encode(self.key), "range_end": _wire.encode(self.end)}


def _around(deletion: Delete, kept: list[bytes]) -> list[Delete]:
    """Deletions of the same range without these keys, which are in it."""
    start, end = (_wire.data(deletion._keys(), name) for name in ["key", "range_end"])
    bounds = zip([start, *(key + b"\0" for key in sorted(kept))], [*sorted(kept), None], strict=True)
    return [_DeleteRange(first, end=beyond or end) for first, beyond in bounds if first != beyond]


def last_of_each_key(writes: Writes) -> list[Put | Delete]:
    """A batch may change a key several times, and so may what is derived from it. A transaction cannot.

    Only its deletions may overlap.
    """
    last, later, prefixes = list[Put | Delete](), dict[bytes, Put | Delete](), tuple[bytes, ...]()
    for write in reversed(list(writes or ())):
        if not isinstance(write, Put | Delete):
            raise TypeError("`apply` must return None, or only Put, Delete and Enqueue")
        if (key := _wire.to_bytes(write.key)).startswith(prefixes):
            continue
        if isinstance(write, Delete) and write.prefix:
            prefixes += (key,)
            last += _around(write, [put for put in later if put.startswith(key) and isinstance(later[put], Put)])
        elif key not in later:
            later[key] = write
            last.append(write)
    return last[::-1]


def _has_writes(result: object) -> bool:
    """Other iterables, such as the cursor of a database, may fail or block when they are read."""
    parts = result if isinstance(result, list | tuple | set | map | GeneratorType) else [result]
    return any(isinstance(part, Put | Delete) for part in parts)


def _is_position(key: bytes) -> bool:
    """Commits change these keys, so a feed that reported them would never be idle."""
    return key.startswith(_POSITIONS.encode())


def _is_too_large(error: HoldfastError) -> bool:
    is_for_good = isinstance(error, LimitReached) and not error._class.startswith(("wait", "retry"))
    return is_for_good or isinstance(error, InvalidRequest)


class _Restart(Exception):
    """Ends an attempt. The next one begins at the stored position, and without one at a snapshot."""


class _Follower:
    """The part of a feed that belongs to this process."""

    _position: Position

    def __init__(
        self,
        client: "Feeds",
        name: str,
        prefix: Bytes,
        rebuild: Callable[[Listing], Awaitable[object]],
        apply: Callable[[list[Event]], Awaitable[Writes]],
    ) -> None:
        self._client, self._runtime, self._name, self._key = client, client._runtime, name, _POSITIONS + name
        self._prefix, self._rebuild, self._apply = prefix, rebuild, apply
        self._keys, self._own = _wire.key_range(prefix, True), _wire.key_range(self._key, False)
        self._range = _wire.data(self._keys, "key"), _wire.data(self._keys, "range_end")
        #: Covers all that this process has delivered. After a set-back nothing else knows of the lost changes.
        self._delivered = Cursor()
        #: The revision at which `_position` was written; 0 without one.
        self._written = 0

    @contextlib.asynccontextmanager
    async def turn(self, ttl: float, stop: Stop | None) -> AsyncIterator[HeldLock]:
        """Another process may get the lock first, so a position that this one knows to be wrong is deleted before."""
        around, stopping = self._client._check(), check_of_stop(stop, f"feed {self._name}")
        with contextlib.suppress(_Restart):
            await self._stored(lambda: min(stopping(), around()))
        async with self._client.lock(self._key, ttl=ttl, stop=stop) as lock:
            yield lock

    async def run(self, lock: HeldLock) -> None:
        backoff = Backoff(self._runtime)
        while not lock.stopped.is_set():
            try:
                await self._attempt(lock)
            except (_Restart, *PASSING) as error:
                log.warning("feed %s starts again: %s", self._name, error)
                await backoff.pause(self._client._check()())

    @contextlib.asynccontextmanager
    async def _unless_history_is_gone(self) -> AsyncIterator[None]:
        """Around the feed's own requests. Without a position, any follower begins with a snapshot."""
        try:
            yield
        except HistoryGone as error:
            await self._client._write_for_blocks("/v3/kv/deleterange", self._own)
            self._delivered = Cursor()
            raise _Restart(error.message) from None

    async def _stored(self, check: Check) -> tuple[KeyValue | None, Cursor]:
        async with self._unless_history_is_gone():
            response, cursor = await self._client._read_after(self._delivered, "/v3/kv/range", self._own, check)
        found = next(iter(key_values(response, cursor)), None)
        if found:
            position = Position.decode(found.value)
            if not position or (position.start, position.end) != self._range:
                raise Conflict(f"feed {self._name} exists for other keys: delete it, or choose another name")
            self._position = position
        return found, cursor

    async def _attempt(self, lock: HeldLock) -> None:
        found, cursor = await self._stored(self._client._check())
        self._written = found.modified if found else 0
        if found:
            await self._verify_position()
        else:
            cursor = await self._snapshot(lock, cursor)
        watch = Changes(self._client._cluster, self._keys, self._position.revision, cursor, self._client._check())
        with contextlib.closing(watch):
            await self._follow(lock, watch)

    async def _verify_position(self) -> None:
        async with self._unless_history_is_gone():
            # A commit comes after the changes that it covers. Without a cursor, that is all that can be checked.
            if self._position.revision >= self._written:
                raise HistoryGone("its position is of another cluster")
            await self._read_position(Cursor.stored(self._position.cursor))

    async def _read_position(self, cursor: Cursor, deadline: float | None = None, **fields: int) -> JSON:
        call = _count({**self._own, **fields}, cursor, self._client._check())
        call.deadline = deadline
        cursor.after(response := await self._client._cluster.call(call))
        return response

    async def _snapshot(self, lock: HeldLock, cursor: Cursor) -> Cursor:
        async with self._unless_history_is_gone():
            listing = await self._client._get_pages(self._prefix, cursor)
        cursor = self._delivered = listing._cursor
        keys = Listing([one for one in listing if not _is_position(one.key)], listing.revision, cursor)
        if _has_writes(await self._rebuild(keys)):
            raise InvalidRequest("only `apply` can return writes: in `rebuild`, make them with the client")
        await self._commit(lock, Position(listing.revision, *self._range, cursor=cursor.text), cursor, [])
        return cursor

    async def _follow(self, lock: HeldLock, watch: Changes) -> None:
        begun, skipped, look_at = self._position, 0, self._client._until(_LOOK_SECONDS)
        while not lock.stopped.is_set():
            async with self._unless_history_is_gone():
                arrived = await self._take(watch)
            events = [event for event in arrived or [] if not _is_position(event.key)]
            # An earlier follower has committed these. One response has all events of their revision.
            if begun.events and not skipped:
                skipped = min(begun.events, sum(event.revision == begun.revision + 1 for event in events))
                events = events[skipped:]
            if events:
                self._delivered = watch.cursor
                await self._process(lock, events, watch)
            elif self._is_far_behind(watch) or (arrived == [] and await self._is_compacted(watch)):
                await self._commit(lock, self._position.after([], [], watch.revision, watch.cursor), watch.cursor, [])
            elif self._runtime.now() < look_at:
                continue
            else:
                await self._look_for_deletion(watch.cursor)
            look_at = self._client._until(_LOOK_SECONDS)

    async def _take(self, watch: Changes) -> list[Event] | None:
        """The events that have arrived, so that a backlog needs few commits. None without a response."""
        changes = more = await watch.take(self._client._until(READER_POLL_SECONDS))
        size = 0
        while changes and more and len(changes) < _TAKEN_EVENTS_MAX:
            size += sum(len(change.event.key) + len(change.event.value or b"") for change in more)
            if size >= _TAKEN_BYTES_MAX:
                break
            changes += (more := await watch.take(self._runtime.now())) or []
        return None if changes is None else [change.event for change in changes]

    def _is_far_behind(self, watch: Changes) -> bool:
        return watch.revision - self._position.revision >= _IDLE_REVISIONS_MIN

    async def _is_compacted(self, watch: Changes) -> bool:
        """Whether the next follower could not continue at the position, although this one has missed nothing."""
        if watch.revision <= self._position.revision + 1:
            return False
        try:
            await self._read_position(Cursor(), revision=self._position.revision + 1)
        except HistoryGone:
            return True
        return False

    async def _look_for_deletion(self, cursor: Cursor) -> None:
        with contextlib.suppress(*PASSING):
            async with self._unless_history_is_gone():
                found = await self._read_position(cursor, self._client._until(SILENCE_SECONDS))
            if not _wire.number(found, "count"):
                raise _Restart("its position was deleted")

    async def _process(self, lock: HeldLock, events: list[Event], watch: Changes) -> None:
        """Only the cluster knows its limits, so a batch whose writes it rejects is applied again in parts."""
        size, may_divide = _EVENTS_MAX, False
        reached, due = self._position, self._client._until(_SHARED_COMMIT_SECONDS)
        while events and not lock.stopped.is_set():
            batch = first_batch(events, size, may_divide)
            rest = events[len(batch) :]
            position = reached.after(batch, rest, watch.revision, watch.cursor)
            try:
                writes = last_of_each_key(await self._apply(batch[:]))
            except Exception:
                # A follower that always fails at the same change would otherwise repeat the batches before it.
                with contextlib.suppress(_Restart, HoldfastError):
                    await self._commit_reached(lock, reached, watch.cursor)
                raise
            try:
                if writes or self._runtime.now() >= due:
                    await self._commit(lock, position, watch.cursor, writes)
                    due = self._client._until(_SHARED_COMMIT_SECONDS)
                events, reached = rest, position
            except HoldfastError as error:
                if not _is_too_large(error):
                    raise
                if len(batch) == 1:
                    change = f"the change of {batch[0].key!r} at revision {batch[0].revision}"
                    raise InvalidRequest(f"cannot write for {change}: {error.message}", error.outcome) from None
                size, may_divide = min(len(batch) // 2, _EVENTS_MAX), True
        await self._commit_reached(lock, reached, watch.cursor)

    async def _commit_reached(self, lock: HeldLock, reached: Position, cursor: Cursor) -> None:
        if reached != self._position:
            await self._commit(lock, reached, cursor, [])

    async def _commit(self, lock: HeldLock, position: Position, cursor: Cursor, writes: list[Put | Delete]) -> None:
        """It waits for room and through outages, so that the work before it is not repeated."""
        unmoved = Condition({**self._own, "target": "MOD", "mod_revision": self._written}, cursor)
        backoff = Backoff(self._runtime)
        while True:
            try:
                async with self._unless_history_is_gone():
                    result = await self._client.transaction([unmoved], [*writes, Put(self._key, position.encode())])
                break
            except PASSING as error:
                if _is_too_large(error) or lock.stopped.is_set():
                    raise
                log.warning("feed %s cannot commit yet: %s", self._name, error.message)
                await backoff.pause(self._client._check()())
        if not result:
            raise _Restart("its position was moved or deleted")
        self._position, self._written = position, result.revision


class Feeds(Campaigns):
    async def follow_feed(
        self,
        name: str,
        prefix: Bytes,
        *,
        rebuild: Callable[[Listing], Awaitable[object]],
        apply: Callable[[list[Event]], Awaitable[Writes]],
        stop: Stop | None = None,
        ttl: float = 10,
    ) -> None:
        """Processes each change of the keys of a prefix, until `stop` is set. The cluster stores the position.

            def apply(events):
                return [Put(b"copy/" + event.key, event.value) for event in events if event.value is not None]

            holdfast.follow_feed("copy", "documents/", rebuild=rebuild, apply=apply, stop=stop)

        rebuild: replaces all that is derived from the keys. It runs at first, and whenever changes are missing.
        apply: processes the next changes. The writes that it returns take effect exactly once, with the new position.
            Its other effects happen at least once.

        Of several processes one follows, and the others wait for the lock `holdfast/feeds/NAME`. The writes of both
        functions carry its token. Losses and outages are handled as in `campaign`.
        """
        if not name:
            raise ValueError("the name of the feed is empty")
        follower = _Follower(self._asking_for(f"feed {name}"), name, prefix, rebuild, apply)
        try:
            await self._at_each_turn(f"feed {name}", lambda: follower.turn(ttl, stop), follower.run, stop)
        except RESTARTING:
            # The next follower repeats what this one has not committed.
            if not is_stopped(stop):
                raise

    async def delete_feed(self, name: str) -> bool:
        """Deletes the position, and returns whether there was one. A running follower begins again with `rebuild`."""
        return await self.delete(_POSITIONS + name) > 0
