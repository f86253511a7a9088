"""Keys, transactions and watches."""

import collections
import contextlib
import math
from binascii import a2b_base64
from collections.abc import AsyncIterator, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Generic, TypeVar

from . import _wire
from ._calls import Call, Check
from ._cluster import Cluster
from ._cursors import Cursor
from ._holds import Session
from ._items import check_queue, new_item_id
from ._scopes import Sessions
from ._streams import Stream
from ._turns import end_lasting
from ._wire import JSON, Bytes
from .errors import Conflict, HistoryGone, HoldfastError, InvalidRequest, LimitReached, Outcome

_PAGE_KEYS = 1_000
_LISTINGS_MAX = 5
_Item = TypeVar("_Item")
_Operation = TypeVar("_Operation")
_NO_CURSOR = Cursor()


@dataclass(frozen=True, init=False)
class KeyValue:
    key: bytes
    value: bytes
    #: The revisions of its last change, and of its creation.
    modified: int
    created: int
    #: 0 if it has none.
    lease: int
    _cursor: Cursor = field(default=_NO_CURSOR, repr=False, compare=False)

    def __init__(
        self, key: bytes, value: bytes, modified: int, created: int, lease: int, _cursor: Cursor = _NO_CURSOR
    ) -> None:
        # The generated one of a frozen class takes more than twice as long, and a read makes one for each key.
        own = self.__dict__
        own["key"], own["value"], own["modified"] = key, value, modified
        own["created"], own["lease"], own["_cursor"] = created, lease, _cursor

    @property
    def text(self) -> str:
        return self.value.decode()


def _key_value(found: JSON, cursor: Cursor) -> KeyValue:
    get = found.get
    key, value = a2b_base64(get("key", "")), a2b_base64(get("value", ""))
    lease = int(found["lease"]) if "lease" in found else 0
    return KeyValue(key, value, int(get("mod_revision", 0)), int(get("create_revision", 0)), lease, cursor)


def key_values(response: JSON, cursor: Cursor) -> list[KeyValue]:
    return [_key_value(found, cursor) for found in response.get("kvs", [])]


def _count(keys: JSON, cursor: Cursor, check: Check) -> Call:
    """A linearizable read that returns little more than a cursor. A learner serves it too."""
    headers = ["Holdfast-Learner-Read: 1", cursor.header]
    return Call("/v3/kv/range", {**keys, "count_only": True}, headers=headers, check=check)


@dataclass(frozen=True)
class Listing:
    """Keys in ascending order, as they were at one revision."""

    items: list[KeyValue]
    revision: int
    _cursor: Cursor = field(default=Cursor(), repr=False, compare=False)

    def __iter__(self) -> Iterator[KeyValue]:
        return iter(self.items)

    def __len__(self) -> int:
        return len(self.items)


@dataclass(frozen=True, init=False)
class Event:
    key: bytes
    #: None for a deletion.
    value: bytes | None
    revision: int

    def __init__(self, key: bytes, value: bytes | None, revision: int) -> None:
        own = self.__dict__
        own["key"], own["value"], own["revision"] = key, value, revision


@dataclass(frozen=True)
class Condition:
    _message: JSON
    #: That of the read whose revision it compares.
    _cursor: Cursor | None = field(default=None, repr=False, compare=False)

    @staticmethod
    def value(key: Bytes, value: Bytes | None) -> "Condition":
        """The key has this value. With None it is missing."""
        if value is None:
            return Condition({"key": _wire.encode(key), "target": "VERSION", "version": 0})
        return Condition({"key": _wire.encode(key), "target": "VALUE", "value": _wire.encode(value)})

    @staticmethod
    def exists(key: Bytes) -> "Condition":
        return Condition({"key": _wire.encode(key), "target": "VERSION", "result": "GREATER", "version": 0})

    @staticmethod
    def unchanged(read: KeyValue) -> "Condition":
        """The key has not been written since it was read."""
        if read is None:
            raise TypeError("for a key that was missing, use Condition.value(key, None)")
        comparison = {"key": _wire.encode(read.key), "target": "MOD", "mod_revision": read.modified}
        return Condition(comparison, read._cursor._replace(accepts_restore=True))


@dataclass(frozen=True)
class Put:
    key: Bytes
    value: Bytes
    session: Session | None = None

    def __post_init__(self) -> None:
        # `_encoded` would send a number as a varint, which a member skips like an unknown field.
        _wire.require_bytes(self.key, self.value)

    def _message(self) -> JSON:
        lease = {"lease": self.session.lease} if self.session else {}
        return {"request_put": {"key": _wire.encode(self.key), "value": _wire.payload(self.value), **lease}}

    def _encoded(self) -> bytes:
        lease = _wire.field(3, self.session.lease) if self.session else b""
        return _wire.field(2, _wire.field(1, self.key) + _wire.field(2, self.value) + lease)


class Enqueue(Put):
    """Adds an item to a queue, together with other writes. Each object is one item.

    holdfast.transaction([], [Put("users/ann", "new"), Enqueue("mail", "welcome ann")])
    """

    def __init__(self, queue: str, value: Bytes) -> None:
        check_queue(queue)
        super().__init__(f"{queue}/{new_item_id()}", value)

    @property
    def id(self) -> str:
        """If the write repeats one with the same `request_id`, the item keeps the ID that it had then."""
        return str(self.key).rpartition("/")[2]


def new_item_headers(operations: Iterable[object]) -> list[str]:
    """Tells the member that a retry of these operations has other IDs of items."""
    return ["Holdfast-New-Items: 1"] if any(isinstance(operation, Enqueue) for operation in operations) else []


@dataclass(frozen=True)
class Delete:
    key: Bytes
    prefix: bool = False

    def __post_init__(self) -> None:
        _wire.require_bytes(self.key)

    def _keys(self) -> JSON:
        return _wire.key_range(self.key, self.prefix)

    def _message(self) -> JSON:
        return {"request_delete_range": self._keys()}

    def _encoded(self) -> bytes:
        keys = self._keys()
        return _wire.field(3, _wire.field(1, _wire.data(keys, "key")) + _wire.field(2, _wire.data(keys, "range_end")))


@dataclass(frozen=True)
class Get:
    key: Bytes
    prefix: bool = False

    def _message(self) -> JSON:
        return {"request_range": _wire.key_range(self.key, self.prefix)}


@dataclass(frozen=True)
class TransactionResult:
    """It is true if all conditions were."""

    succeeded: bool
    revision: int
    #: The keys that each `Get` of the executed branch has read.
    reads: list[list[KeyValue]]

    def __bool__(self) -> bool:
        return self.succeeded


class Reader(Generic[_Item]):
    """Events or messages in order, each once, also when members fail. For one task at a time."""

    def __init__(self, cluster: Cluster, path: str, cursor: Cursor, check: Check) -> None:
        self._runtime, self._check = cluster.runtime, check
        self._stream = Stream(cluster, path, self._request, self._read, self._check_open)
        self._stream.cursor = cursor
        self._ready = collections.deque[_Item]()
        self._is_closed = False

    def _request(self) -> JSON:
        raise NotImplementedError

    def _read(self, cursor: Cursor) -> Call:
        raise NotImplementedError

    async def _take(self, response: JSON) -> None:
        raise NotImplementedError

    async def next(self, timeout: float | None = None) -> _Item | None:
        """Waits for the next one, also through an outage. None if there is none within `timeout` seconds."""
        return self._ready.popleft() if await self._fill(timeout) else None

    def _next_at_once(self) -> _Item | None:
        """What `next` returns if it needs no wait and no request. Loops try this first, because it costs less."""
        if not self._ready:
            return None
        self._check_open()
        return self._ready.popleft()

    async def _fill(self, timeout: float | None) -> bool:
        """Returns whether one is ready."""
        until = float("inf") if timeout is None else self._runtime.now() + timeout
        self._check_open()
        try:
            while not self._ready:
                if (response := await self._stream.next(until)) is None:
                    return False
                await self._take(response)
        finally:
            # The block may have ended while the stream was resumed.
            if self._is_closed:
                self._stream.close()
        return True

    def _check_open(self) -> float:
        if self._is_closed:
            raise InvalidRequest("the block of this watch or subscription has ended")
        return self._check()

    def close(self) -> None:
        self._is_closed = True
        end_lasting(self._stream)
        self._stream.close()

    def __aiter__(self) -> "Reader[_Item]":
        return self

    async def __anext__(self) -> _Item:
        while (item := self._next_at_once() or await self.next()) is None:
            pass
        return item


class _Watch(Reader[Event]):
    def __init__(self, cluster: Cluster, keys: JSON, after: int, cursor: Cursor, check: Check, *headers: str) -> None:
        super().__init__(cluster, "/v3/watch", cursor, check)
        self._keys, self._after, self._stream.headers = keys, after, list(headers)

    def _request(self) -> JSON:
        return {"create_request": {**self._keys, "start_revision": self._after + 1, "progress_notify": True}}

    def _read(self, cursor: Cursor) -> Call:
        return _count(self._keys, cursor, self._check_open)

    async def _take(self, response: JSON) -> None:
        if oldest := _wire.number(response, "compact_revision"):
            self._stream.close()
            raise HistoryGone(
                f"revision {self._after + 1} was compacted, and the oldest is {oldest}: read the keys again"
            )
        if response.get("canceled"):
            return await self._stream.resume(_wire.watch_error(response.get("cancel_reason", "")))
        for event in response.get("events", []):
            changed = event["kv"]
            value = None if event.get("type") == "DELETE" else a2b_base64(changed.get("value", ""))
            self._after = int(changed.get("mod_revision", 0))
            self._ready.append(Event(a2b_base64(changed.get("key", "")), value, self._after))
        if not response.get("events") and not response.get("created"):
            self._after = max(self._after, _wire.revision(response))


class Keys(Sessions):
    """Keys and values are bytes; text is encoded as UTF-8. Reads are linearizable."""

    async def get(self, key: Bytes) -> KeyValue | None:
        """None if the key does not exist.

        if found := holdfast.get("config/region"):
            print(found.text)
        """
        response, cursor = await self._read_after(_NO_CURSOR, "/v3/kv/range", _wire.key_range(key, False))
        return next(iter(key_values(response, cursor)), None)

    async def get_prefix(self, prefix: Bytes) -> Listing:
        """All keys with this prefix. To follow their changes, give the result to `watch` as `after`."""
        for _ in range(_LISTINGS_MAX - 1):
            # A compaction, a restore or a set-back between two pages.
            with contextlib.suppress(HistoryGone):
                return await self._get_pages(prefix)
        return await self._get_pages(prefix)

    async def _get_pages(self, prefix: Bytes, after: Cursor | None = None, revision: int = 0) -> Listing:
        request, items = {**_wire.key_range(prefix, True), "limit": _PAGE_KEYS}, list[KeyValue]()
        request.update({"revision": revision} if revision else {})
        cursor, page = after or Cursor(), JSON()

        def decode_page() -> None:
            items.extend(key_values(page, cursor))
            page.clear()

        while True:
            try:
                # A healthy member may wait for memory before it rejects a large page.
                call = Call("/v3/kv/range", request, headers=[cursor.header], silence=math.inf, meanwhile=decode_page)
                call.check = self._check_of_read()
                page = await self._cluster.call(call)
            except LimitReached as error:
                if error._class not in ("split", "wait/memory") or request["limit"] == 1:
                    raise
                request["limit"] = max(1, request["limit"] // 8)
                continue
            cursor = cursor.after(page)
            revision = request.setdefault("revision", _wire.revision(page))
            if not page.get("more"):
                decode_page()
                return Listing(items, revision, cursor)
            request["key"] = _wire.encode(_wire.data(page["kvs"][-1], "key") + b"\0")

    async def put(
        self, key: Bytes, value: Bytes, *, session: Session | None = None, ttl: float | None = None,
        request_id: str | None = None,
    ) -> int:
        """Returns the revision. The key is deleted when its session ends, or after `ttl` seconds.

        For 12 hours, a write with the same `request_id` changes nothing and returns the first result, in any process.
        """
        path, request = "/v3/kv/put", Put(key, value, session)._message()["request_put"]
        if ttl is not None:
            if session or not 0 < ttl < math.inf:
                raise ValueError("ttl must be above 0, and cannot be used with a session")
            path, request["ttl_milliseconds"] = "/holdfast/v1/keys/putwithttl", math.ceil(ttl * 1000)
        return _wire.revision(await self._write(path, request, request_id=request_id))

    async def delete(self, key: Bytes, *, prefix: bool = False, request_id: str | None = None) -> int:
        """Returns the number of deleted keys."""
        response = await self._write("/v3/kv/deleterange", _wire.key_range(key, prefix), request_id=request_id)
        return _wire.number(response, "deleted")

    async def compare_and_set(
        self, key: Bytes, expected: Bytes | None, value: Bytes, *, request_id: str | None = None
    ) -> bool:
        """Writes the value only if the key has the expected one, or with None only if it is missing."""
        when = [Condition.value(key, expected)]
        return (await self.transaction(when, [Put(key, value)], request_id=request_id)).succeeded

    async def add(
        self, key: Bytes, amount: int = 1, *, minimum: int | None = None, maximum: int | None = None,
        request_id: str | None = None,
    ) -> int:
        """Adds to the decimal number in a key in one step, and returns the sum. A missing key counts as 0.

        left = holdfast.add("stock/lamp", -2, minimum=0)

        Raises Conflict with the code OUT_OF_RANGE if the sum would pass the limit in the direction of the amount.
        """
        limits = {name: str(limit) for name, limit in [("minimum", minimum), ("maximum", maximum)] if limit is not None}
        request = {"key": _wire.encode(key), "amount": amount, **limits}
        response = await self._write("/holdfast/v1/keys/add", request, request_id=request_id)
        number = _wire.number(response, "value")
        if not response.get("added"):
            raise Conflict(f"{key!r} is {number}, and adding {amount} would pass its limit", code="OUT_OF_RANGE")
        return number

    async def transaction(
        self,
        when: Iterable[Condition],
        then: Iterable[Put | Delete | Get],
        otherwise: Iterable[Put | Delete | Get] = (),
        *,
        request_id: str | None = None,
    ) -> TransactionResult:
        """Executes `then` if all conditions are true, and else `otherwise`, in one step.

        ann = holdfast.get("balance/ann")
        holdfast.transaction([Condition.unchanged(ann)], [Put("balance/ann", "90"), Put("balance/bob", "110")])

        Raises HistoryGone if the cluster was set back to before the read of an `unchanged`.
        """
        when, then, otherwise = list(when), list(then), list(otherwise)
        both = [operation._message() for operation in [*then, *otherwise]]
        compare = [condition._message for condition in when]
        request = {"compare": compare, "success": both[: len(then)], "failure": both[len(then) :]}
        headers = [(await self._cursor_of(when)).header, *new_item_headers([*then, *otherwise])]
        response = await self._write("/v3/kv/txn", request, headers=headers, request_id=request_id)
        cursor = Cursor().after(response)
        ranges = [part["response_range"] for part in response.get("responses", []) if "response_range" in part]
        result = TransactionResult(
            bool(response.get("succeeded")), _wire.revision(response), [key_values(part, cursor) for part in ranges]
        )
        # The response to a retry lacks keys that were too large to be stored with the request ID.
        if any(len(keys) < _wire.number(part, "count") for keys, part in zip(result.reads, ranges, strict=True)):
            branch, operations = ("then", then) if result else ("otherwise", otherwise)
            if all(isinstance(operation, Get) for operation in operations):
                reads = []
                for operation in operations:
                    keys = {**operation._message()["request_range"], "revision": result.revision}
                    reads.append(key_values(*await self._read_after(cursor, "/v3/kv/range", keys, self._check())))
                return TransactionResult(bool(result), result.revision, reads)
            message = (
                f"the branch `{branch}` was executed at revision {result.revision}, but the keys that it read are lost"
            )
            raise HoldfastError(message, Outcome.UNKNOWN, "APPLIED")
        return result

    async def _cursor_of(self, when: Sequence[Condition]) -> Cursor:
        """A request has room for one. A read from before a change of leader needs a check of its own."""
        keys = {one._cursor: one._message["key"] for one in when if one._cursor and one._cursor.text}
        checked: list[Cursor] = []
        for cursor in sorted(keys, key=lambda cursor: -cursor.revision):
            if not any(newer.covers(cursor) for newer in checked):
                if checked:
                    await self._cluster.call(_count({"key": keys[cursor]}, cursor, self._check()))
                checked.append(cursor)
        return checked[0] if checked else Cursor()

    @contextlib.asynccontextmanager
    async def watch(
        self, key: Bytes, *, prefix: bool = False, after: Listing | int | None = None
    ) -> AsyncIterator[Reader[Event]]:
        """The changes after a listing or a revision; by default those from the beginning of the block on.

            with holdfast.watch("config/", prefix=True) as events:
                for event in events:
                    print(event.key, event.value)

        Reading raises HistoryGone if the next change was compacted, or the cluster was restored or set back.
        """
        keys, cursor = _wire.key_range(key, prefix), Cursor()
        if isinstance(after, Listing):
            cursor, after = after._cursor, after.revision
        elif after is None:
            cursor = cursor.after(await self._cluster.call(_count(keys, cursor, self._check())))
            after = cursor.revision
        with contextlib.closing(_Watch(self._cluster, keys, after, cursor, self._check_of_reader())) as events:
            await events._stream.begin()
            yield events

    async def _wait_for_change(
        self, keys: JSON, after: Cursor, until: float, check: Check, spare: int = 0
    ) -> Event | None:
        """Returns None when the keys may have changed, or at `until`."""
        with contextlib.closing(_Watch(self._cluster, keys, after.revision, after, check)) as events:
            events._stream.is_optional, events._stream.spare = True, spare
            try:
                return await events.next(until - self._runtime.now())
            except HistoryGone:
                pass
            except LimitReached:
                await self._runtime.signal().wait(min(1, until - self._runtime.now()))
        return None
