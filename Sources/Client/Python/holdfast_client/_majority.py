"""Keeps a client from an endpoint that belongs to another cluster than most of its endpoints.

That is typically a member that lost its disk and was started as a new cluster. It would acknowledge writes and grant
locks. Without such a majority every endpoint is used: a client may have the endpoints of two sites.
"""

import collections
from collections.abc import Awaitable, Callable

from .errors import Unavailable

# Asking endpoints that hang delays a call, so a vote without a result is not repeated sooner.
_UNDECIDED_SECONDS = 30


class Majority:
    def __init__(self, size: int, now: Callable[[], float]) -> None:
        self._size, self._now = size, now
        #: The ID that most endpoints had when they last agreed.
        self._cluster = ""
        self._undecided_cluster, self._undecided_until = "", 0.0

    @property
    def can_outvote(self) -> bool:
        return self._size >= 3

    async def admit(self, member: int, cluster: str, ask: Callable[[int], Awaitable[str]]) -> None:
        """Raises Unavailable if the member must not be used. `ask` returns the cluster ID of an endpoint, or ""."""
        if cluster in ("", self._cluster):
            return
        if cluster == self._undecided_cluster and self._now() < self._undecided_until:
            return
        votes = collections.Counter([cluster])
        for step in range(1, self._size):
            votes[vote := await ask((member + step) % self._size)] += 1
            if vote and 2 * votes[vote] > self._size:
                self._cluster, self._undecided_cluster = vote, ""
                break
        if cluster == self._cluster:
            return
        # A cluster that is gone as a whole may have been restored with fewer members.
        if self._cluster and votes[self._cluster]:
            raise Unavailable("it belongs to another cluster than most endpoints")
        self._undecided_cluster, self._undecided_until = cluster, self._now() + _UNDECIDED_SECONDS
