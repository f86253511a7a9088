"""Chooses the cluster of a client that has no cursor yet: that of most endpoints.

An endpoint of another cluster is typically a member that lost its disk and was started as a new one. It would
acknowledge writes and grant locks. Without a majority the endpoints must have one origin, as two sites have.
"""

import collections
from collections.abc import Awaitable, Callable, Sequence
from typing import NamedTuple

from . import _wire
from ._wire import JSON
from .errors import Unavailable, WrongCluster

# Asking endpoints that hang delays a call, so a vote without a result is not repeated sooner.
_UNDECIDED_SECONDS = 30


class Vote(NamedTuple):
    #: Empty for an endpoint that has no vote.
    cluster: str = ""
    #: The same for a cluster and all its restores, moves and takeovers. 0 if it is not known.
    origin: int = 0

    @staticmethod
    def of(status: JSON) -> "Vote":
        """From the response of Migration/Status. A mirror has no vote."""
        if status.get("state") == "COPYING" or not _wire.cluster_id(status):
            return Vote()
        # A first member that has lost its disk starts a cluster with the same ID, but not with the same history.
        return Vote(f"{_wire.cluster_id(status)}/{_wire.number(status, 'history')}", _wire.number(status, "origin"))


class Majority:
    def __init__(self, endpoints: Sequence[str], now: Callable[[], float]) -> None:
        self._endpoints, self._now = endpoints, now
        #: The cluster that most endpoints had when they last agreed.
        self._cluster = ""
        self._undecided_cluster, self._undecided_until = "", 0.0

    async def admit(self, member: int, own: Vote, ask: Callable[[int], Awaitable[Vote]]) -> None:
        """Raises Unavailable if the member must not be used, and WrongCluster if none may."""
        if own.cluster in ("", self._cluster):
            return
        if own.cluster == self._undecided_cluster and self._now() < self._undecided_until:
            return
        size, votes, counts = len(self._endpoints), {member: own}, collections.Counter([own.cluster])
        for other in [*range(member + 1, size), *range(member)]:
            vote = votes[other] = await ask(other)
            counts[vote.cluster] += 1
            if vote.cluster and 2 * counts[vote.cluster] > size:
                self._cluster, self._undecided_cluster = vote.cluster, ""
                break
        if own.cluster == self._cluster:
            return
        # A cluster that is gone as a whole may have been restored with fewer members.
        if self._cluster and counts[self._cluster]:
            raise Unavailable("it belongs to another cluster than most endpoints")
        self._require_one_origin(votes)
        self._undecided_cluster, self._undecided_until = own.cluster, self._now() + _UNDECIDED_SECONDS

    def _require_one_origin(self, votes: dict[int, Vote]) -> None:
        by_origin = collections.defaultdict[int, list[str]](list)
        for member, vote in sorted(votes.items()):
            if vote.origin:
                by_origin[vote.origin].append(self._endpoints[member])
        if len(by_origin) > 1:
            clusters = "; ".join(",".join(endpoints) for endpoints in by_origin.values())
            raise WrongCluster(
                f"the endpoints belong to {len(by_origin)} separate clusters, and none has most of them: {clusters}. "
                "Use the endpoints of one cluster"
            )
