"""The idle connections of a client, each with the member that it has reached."""

import math
from collections.abc import Callable
from dataclasses import dataclass

from ._directory import Address
from ._health import Member
from ._runtime import Connection

# For each address. Beyond that the oldest one is closed.
_IDLE_MAX = 32
# A search for another member keeps so many to each one that it did not want: for a wait, and for its probes.
_UNWANTED_MAX = 2
# So soon after a response a connection counts as open. Its end takes longer to arrive, so a look would prove little.
_FRESH_SECONDS = 0.0002


@dataclass(eq=False)
class Link:
    connection: Connection
    member: Member
    #: Whether a member of Holdfast has responded. Other servers, such as etcd, ignore tokens.
    checks_tokens: bool = False
    idle_since: float = -math.inf


class Pool:
    """Threads share it without a lock: a link belongs to the one that has removed it from its list."""

    def __init__(self) -> None:
        self._idle: dict[Address, list[Link]] = {}

    def take(self, address: Address, accepts: Callable[[Member], bool], now: float, spare: int = 0) -> Link | None:
        """None unless there are more than `spare`."""
        idle = self._idle.get(address, [])
        for link in idle[::-1] if len(idle) > spare else []:
            if accepts(link.member) and self._remove(link):
                # A member closes idle connections. A write on one of those would have an unknown outcome.
                if 0 < now - link.idle_since < _FRESH_SECONDS or link.connection.is_quiet():
                    return link
                link.connection.close()
        return None

    def put(self, link: Link, now: float) -> None:
        idle, link.idle_since = self._idle.setdefault(link.member.address, []), now
        idle.append(link)
        if len(idle) > _IDLE_MAX:
            self._close(idle[:-_IDLE_MAX])

    def has(self, member: Member) -> bool:
        return bool(self._links_to(member))

    def make_room(self, unwanted: Member) -> None:
        self._close(self._links_to(unwanted)[_UNWANTED_MAX - 1 :])

    def close(self, which: Callable[[Member], bool]) -> None:
        for address, idle in self._idle.copy().items():
            self._close([link for link in idle[:] if which(link.member)])
            if not idle:
                self._idle.pop(address, None)

    def _links_to(self, member: Member) -> list[Link]:
        return [link for link in self._idle.get(member.address, [])[:] if link.member is member]

    def _remove(self, link: Link) -> bool:
        try:
            self._idle.get(link.member.address, []).remove(link)
        except ValueError:
            return False
        return True

    def _close(self, links: list[Link]) -> None:
        for link in filter(self._remove, links):
            link.connection.close()
