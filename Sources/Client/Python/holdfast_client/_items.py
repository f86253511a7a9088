"""The keys of new items of a queue."""

import secrets
import time

from .errors import InvalidRequest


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


def new_item_id() -> str:
    """The permission for a queue covers the years 2024 to 2043. Other times are moved into them."""
    now = time.time_ns()
    moved = now if 0x18 <= now >> 56 <= 0x1F else 0x18 << 56 | now % (1 << 56)
    return f"t{moved:016x}{secrets.token_hex(8)}"
