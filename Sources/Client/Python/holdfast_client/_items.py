"""The keys of new items of a queue. A repeated request has the same ones."""

import hashlib
import secrets
import time

from . import _wire
from ._scopes import Sessions
from .errors import HoldfastError, InvalidRequest, Outcome, Unavailable


def check_queue(queue: str) -> None:
    parts = queue.split("/")
    if any(part.endswith((".taken", ".attempts", ".failed")) for part in parts):
        raise InvalidRequest("no part of a queue's name can end with .taken, .attempts or .failed")
    if f"{queue}/".startswith(("holdfast/feeds/", "holdfast/relays/")):
        raise InvalidRequest("the keys below holdfast/feeds/ and holdfast/relays/ are those of feeds and relays")
    if any("t18" <= f"{part}/" < "t1g" for part in parts[1:]):
        raise InvalidRequest(
            f"the keys of queue {queue} would lie among the items of another: "
            "each part after a slash must sort before t18 or after t1f"
        )


def item_id(nanoseconds: int, random: bytes) -> str:
    """The permission for a queue covers the years 2024 to 2043. Other times are moved into them."""
    moved = nanoseconds if 0x18 <= nanoseconds >> 56 <= 0x1F else 0x18 << 56 | nanoseconds % (1 << 56)
    return f"t{moved:016x}{random.hex()}"


def new_item_id() -> str:
    return item_id(time.time_ns(), secrets.token_bytes(8))


async def item_ids_of(client: Sessions, request_id: str, count: int) -> list[str]:
    """The time of the first request is stored as the result of another one: as the ID of a short lease."""
    digest = hashlib.sha256(_wire.request_id(request_id).encode()).digest()
    high, low = digest[0:16:2], digest[1:16:2]
    name, first = f"holdfast/queue/{high.hex()}{low.hex()}/0", time.time_ns() & ~0xFFF | secrets.randbits(12)
    try:
        await client._write("/v3/lease/grant", {"TTL": 1, "ID": first}, request_id=name)
    except InvalidRequest as error:
        if error.code != "OPID_MISMATCH":
            raise
        first = await _granted_lease(client, name)
    return [item_id(first + index, high) for index in range(count)]


async def _granted_lease(client: Sessions, request_id: str) -> int:
    try:
        stored = await client._read("/holdfast/v1/operations/outcome", {"id": _wire.request_id(request_id)})
    except HoldfastError as error:
        # The request ID was used before.
        error.outcome = Outcome.UNKNOWN
        raise
    if not (lease := _wire.number_in(_wire.data(stored, "answer"), 2)):
        raise Unavailable("cannot read when this request ID was first used; retry later", Outcome.UNKNOWN)
    return lease
