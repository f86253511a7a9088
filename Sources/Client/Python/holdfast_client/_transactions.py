"""Transactions as code: a function reads at one revision, and its writes take effect if nothing of that has changed."""

import dataclasses
from collections.abc import Awaitable, Callable, Sequence
from typing import TypeVar

from . import _wire
from ._cursors import Cursor, is_of_other_history
from ._holds import Session
from ._keys import Delete, Enqueue, Keys, KeyValue, Listing, Put, key_values
from ._wire import JSON, Bytes
from .errors import Conflict, HistoryGone, InvalidRequest, Outcome

_Result = TypeVar("_Result")
_COMPARISONS_MAX = 16_384
#: Sends writes and their comparisons as a part of another request, with a cursor. False if a comparison fails.
Carrier = Callable[[Sequence[Put | Delete], Sequence[JSON], Cursor], Awaitable[bool]]


@dataclasses.dataclass(frozen=True)
class _Comparison:
    """A key has this last revision, or all keys of a prefix have a lower one."""

    key: bytes
    is_prefix: bool
    revision: int

    def message(self) -> JSON:
        result = "LESS" if self.is_prefix else "EQUAL"
        keys = _wire.key_range(self.key, self.is_prefix)
        return {**keys, "result": result, "target": "MOD", "mod_revision": self.revision}


class AsyncTransaction:
    """One attempt of `transact`. Its reads see one revision and its own writes, which wait here until the end."""

    def __init__(self, client: Keys, carrier: Carrier | None = None, after: Cursor | None = None) -> None:
        """`after` covers what the caller has read before."""
        self._client, self._carrier = client, carrier
        #: Those of the first read.
        self._revision, self._cursor = 0, after or Cursor()
        #: The last change of each key that was read; 0 for a missing key.
        self._keys: dict[bytes, int] = {}
        #: The results of reads of single keys, which a second read at the same revision would only repeat.
        self._found: dict[bytes, list[KeyValue]] = {}
        self._prefixes: set[bytes] = set()
        self._writes: dict[bytes, Put | Delete] = {}
        self._topic, self._messages = "", list[str]()
        self._is_outdated, self._has_ended = False, False

    async def get(self, key: Bytes) -> KeyValue | None:
        """None if the key does not exist. A key that this transaction has put has the revisions 0."""
        return next(iter(await self._read(_wire.to_bytes(key), False)), None)

    async def get_prefix(self, prefix: Bytes) -> list[KeyValue]:
        """In ascending order. A key that another client adds to them is a conflict too."""
        return await self._read(_wire.to_bytes(prefix), True)

    def put(self, key: Bytes, value: Bytes, *, session: Session | None = None) -> None:
        self._check_open()
        self._writes[_wire.to_bytes(key)] = Put(key, _wire.to_bytes(value), session)

    def delete(self, key: Bytes) -> None:
        self._check_open()
        self._writes[_wire.to_bytes(key)] = Delete(key)

    def enqueue(self, queue: str, value: Bytes) -> str:
        """Adds an item to a queue in the same step as the writes, and returns its ID."""
        item = Enqueue(queue, value)
        self.put(item.key, item.value)
        return item.id

    def publish(self, topic: str, *messages: Bytes) -> None:
        """Appends messages in the same step as the writes: up to 1,024, all to one topic."""
        self._check_open()
        if self._carrier:
            raise InvalidRequest("the transaction of a consumer's commit cannot publish")
        if self._messages and topic != self._topic:
            raise InvalidRequest("a transaction can publish to only one topic")
        self._topic = topic
        self._messages += map(_wire.encode, messages)

    def _check_open(self) -> None:
        if self._has_ended:
            raise InvalidRequest("the function of this transaction has returned")

    async def _read(self, key: bytes, is_prefix: bool) -> list[KeyValue]:
        self._check_open()
        stored = self._found[key] if key in self._found and not is_prefix else await self._stored(key, is_prefix)
        if is_prefix:
            self._prefixes.add(key)
        else:
            self._keys[key] = 0
            self._found[key] = stored
        self._keys.update((found.key, found.modified) for found in stored)
        visible = {found.key: found for found in stored}
        for own in [own for own in self._writes if own.startswith(key)] if is_prefix else {key} & self._writes.keys():
            visible.pop(own, None)
            if isinstance(write := self._writes[own], Put):
                lease = write.session.lease if write.session else 0
                visible[own] = KeyValue(own, _wire.to_bytes(write.value), 0, 0, lease)
        return sorted(visible.values(), key=lambda found: found.key)

    async def _stored(self, key: bytes, is_prefix: bool) -> list[KeyValue]:
        while True:
            try:
                listing = await self._list(key, is_prefix, self._cursor, self._revision)
            except HistoryGone as error:
                self._is_outdated |= not self._is_gap_of_caller(error)
                raise
            if not self._revision:
                self._revision, self._cursor = listing.revision, listing._cursor._replace(accepts_restore=False)
            # Otherwise the first read of another task has chosen the revision meanwhile.
            if listing.revision == self._revision:
                return listing.items

    def _is_gap_of_caller(self, error: HistoryGone) -> bool:
        """Whether the cluster lacks what was read before the transaction. Another attempt would not help."""
        return is_of_other_history(error) and not self._revision and bool(self._cursor.text)

    async def _list(self, key: bytes, is_prefix: bool, cursor: Cursor, revision: int) -> Listing:
        if is_prefix:
            return await self._client._get_pages(key, cursor, revision)
        request = {**_wire.key_range(key, False), **({"revision": revision} if revision else {})}
        response, cursor = await self._client._read_after(cursor, "/v3/kv/range", request)
        return Listing(key_values(response, cursor), revision or _wire.revision(response), cursor)

    def _comparisons(self) -> list[_Comparison]:
        """That of a prefix finds added and changed keys. Only that of a key finds its deletion."""
        keys = [_Comparison(key, False, modified) for key, modified in sorted(self._keys.items())]
        return keys + [_Comparison(prefix, True, self._revision + 1) for prefix in sorted(self._prefixes)]

    async def _commit(self) -> bool:
        """Returns False if the function has to run again."""
        if self._is_outdated:
            return False
        # Reads at one revision are serializable by themselves.
        if not (self._writes or self._messages or self._carrier):
            return True
        if len(comparisons := self._comparisons()) > _COMPARISONS_MAX:
            raise InvalidRequest(f"a transaction that writes can read {_COMPARISONS_MAX} keys and prefixes: read fewer")
        try:
            return await self._send(comparisons, [self._writes[key] for key in sorted(self._writes)])
        except HistoryGone as error:
            if not is_of_other_history(error) or error.outcome is Outcome.UNKNOWN or self._is_gap_of_caller(error):
                raise
            return False

    async def _send(self, comparisons: list[_Comparison], writes: list[Put | Delete]) -> bool:
        headers, compare = [self._cursor.header], [one.message() for one in comparisons]
        if self._carrier:
            return await self._carrier(writes, compare, self._cursor)
        if not self._messages:
            request: JSON = {"compare": compare, "success": [write._message() for write in writes]}
            response = await self._client._write("/v3/kv/txn", request, headers=[*headers, "Holdfast-Read-Set: 1"])
            return bool(response.get("succeeded"))
        transaction = _wire.transaction((write._encoded() for write in writes), compare)
        request = {"topic": self._topic, "payloads": self._messages, "transaction": transaction}
        response = await self._client._write("/holdfast/v1/topics/publish", request, headers=headers)
        return _wire.number(response, "offset") > 0


class Transactions(Keys):
    async def transact(
        self, function: Callable[[AsyncTransaction], Awaitable[_Result]], *, attempts: int = 50
    ) -> _Result:
        """Runs a function as a serializable transaction, and returns its result.

            def count(transaction):
                visits = transaction.get("visits")
                transaction.put("visits", str(int(visits.text) + 1 if visits else 1))

            holdfast.transact(count)

        Its writes take effect in one step, and only if nothing that it has read has changed. Otherwise it runs again,
        so it should have no other effects. If it raises, nothing is written. After `attempts` runs it raises Conflict.
        """
        return await self._transact(function, attempts)

    async def _transact(
        self, function: Callable[[AsyncTransaction], Awaitable[_Result]], attempts: int,
        carrier: Carrier | None = None, after: Cursor | None = None,
    ) -> _Result:
        if attempts < 1:
            raise ValueError("attempts must be at least 1")
        for attempt in range(attempts):
            if attempt > 1:
                # Random pauses let one of many competing clients finish.
                await self._runtime.signal().wait(self._runtime.random() * 2 ** min(attempt, 8) / 1000)
            transaction = AsyncTransaction(self, carrier, after)
            try:
                result = await function(transaction)
            except Exception:
                if not transaction._is_outdated:
                    raise
                continue
            finally:
                transaction._has_ended = True
            if await transaction._commit():
                return result
        raise Conflict(f"other clients changed what the transaction had read, in each of {attempts} attempts")
