"""The table of a partition group: which partition has a key, and which worker has a partition."""

import base64
import bisect
import copy
import hashlib
import itertools
from collections.abc import Iterator
from dataclasses import dataclass

from . import _wire
from ._wire import JSON, Bytes
from .errors import InvalidRequest

#: Consumers from before feature level 7 begin their metadata and the note of their group with one of these.
_EARLIER_CONSUMERS = (b"consumer group of topic ", b"Swift consumer group of topic ")


@dataclass(frozen=True)
class Member:
    name: str
    #: For routers, such as its address.
    metadata: bytes
    zone: str


@dataclass(frozen=True)
class Assignment:
    #: The number of the member; 0 for none.
    owner: int
    epoch: int
    is_recalled: bool
    #: The text of its token, in the table of its owner.
    fence: str


def _varints(data: Iterator[int]) -> Iterator[int]:
    value = shift = 0
    for byte in data:
        value, shift = value | (byte & 127) << shift, shift + 7
        if byte < 128:
            yield value
            value = shift = 0


def _block(stored: bytes) -> JSON:
    """A PartitionBlock in protobuf, as JSON has it. Of its shapes it says only whether there are any."""
    names = {1: "first", 2: "count", 3: "owners", 4: "epochs", 6: "recalled", 8: "shapes"}
    numbers = _varints(data := iter(stored))
    block: JSON = {"fences": []}
    for tag, value in zip(numbers, numbers, strict=True):
        if tag >> 3 == 10:
            block["fences"].append(bytes(itertools.islice(data, value)).decode())
        else:
            block[names.get(tag >> 3, "")] = list(_varints(itertools.islice(data, value))) if tag & 7 == 2 else value
    return block


def _old_hash(key: bytes) -> int:
    """That of consumer groups from before feature level 7: `StableHash` of the Swift package."""

    def fold(a: int, b: int) -> int:
        return (a * b >> 64 ^ a * b ^ a) % 2**64

    value = 0x9E3779B97F4A7C15
    for start in range(0, len(key) + 1, 16):
        low, high = (int.from_bytes(key[at : at + 8], "little") for at in (start, start + 8))
        value = fold(value ^ low, high ^ (0xE7037ED1A0B428DB if start + 16 <= len(key) else 0x8EBC6AF09C88C6E3))
    return fold(value ^ 0xA0761D6478BD642F, len(key) ^ 0xE7037ED1A0B428DB)


class PartitionTable:
    """A group at one revision. Its methods ask no one.

    address = holdfast.partition_table("orders").owner_of("customer/42").metadata
    """

    def __init__(self, response: JSON) -> None:
        settings = response["settings"]
        self.revision = _wire.revision(response)
        self._prefix, self._round = _wire.data(response, "prefix"), settings.get("round_seconds") or 30
        self._initial: int = settings["partitions"]
        self._boundaries = [base64.b64decode(boundary) for boundary in settings.get("boundaries", [])]
        self._members = {
            int(number): Member(member["name"], _wire.data(member, "metadata"), member.get("zone", ""))
            for number, member in zip(response.get("numbers", []), response.get("members", []), strict=True)
        }
        self._consumers: JSON = settings.get("consumers", {})
        texts = [member.metadata for member in self._members.values() if member.name.startswith("consumer-")]
        is_earlier = any(text.startswith(_EARLIER_CONSUMERS) for text in [settings.get("note", "").encode(), *texts])
        #: False for a consumer group that divides its messages by their offsets, or that no consumer has joined at
        #: feature level 7. `partition_of` and `owner_of` then raise InvalidRequest.
        self.routes_keys = bool(self._consumers.get("key")) if self._consumers else not is_earlier
        self._assignments: dict[int, Assignment] = {}
        #: For each initial partition that was split: where each of its parts begins, and its number.
        self._parts: dict[int, list[tuple[bytes, int]]] = {}
        for block in response.get("blocks", []):
            self._add(block)
        for parts in self._parts.values():
            parts.sort()

    def _add(self, block: JSON) -> None:
        lists = [map(int, block.get(name) or [0] * block["count"]) for name in ["owners", "epochs", "recalled"]]
        places = zip(*lists, block.get("fences") or [""] * block["count"], strict=True)
        for number, (owner, epoch, recalled, fence) in enumerate(places, block.get("first", 0)):
            self._assignments[number] = Assignment(owner if owner in self._members else 0, epoch, bool(recalled), fence)
        for shape in block.get("shapes", []):
            if not shape.get("unused"):
                part = (_wire.data(shape, "start"), shape.get("partition", 0))
                self._parts.setdefault(shape.get("base", 0), []).append(part)

    def _after(self, key: bytes, value: bytes | None) -> "PartitionTable | None":
        """The table after partitions have moved. After any other change it has to be read again."""
        if not value or not key.startswith(self._prefix + b"table/") or self._parts:
            return None
        if "shapes" in (block := _block(value)):
            return None
        table = copy.copy(self)
        table._assignments = dict(self._assignments)
        table._add(block)
        return table

    @property
    def members(self) -> list[Member]:
        return list(self._members.values())

    def partition_of(self, key: Bytes) -> int:
        position = _wire.to_bytes(key)
        if not self.routes_keys:
            raise InvalidRequest(
                "a key has no known partition in this consumer group: it divides its messages by offset, "
                "or no consumer has joined it at feature level 7"
            )
        if self._consumers.get("old_hash"):
            return _old_hash(position) % self._initial
        if self._boundaries:
            base = bisect.bisect_right(self._boundaries, position)
        else:
            position = hashlib.sha256(position).digest()[:8]
            base = int.from_bytes(position, "big") % self._initial
        parts = self._parts.get(base, [])
        place = bisect.bisect_right(parts, position, key=lambda part: part[0])
        return parts[place - 1][1] if place else base

    def owner_of(self, key: Bytes) -> Member | None:
        """None while the key's partition has no owner."""
        assignment = self._assignments.get(self.partition_of(key))
        return self._members.get(assignment.owner) if assignment else None
