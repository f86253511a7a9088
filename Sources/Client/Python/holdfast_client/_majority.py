"""Keeps a client from an endpoint that belongs to another cluster than most of its endpoints.

That is typically a member that lost its disk and was started as a new cluster, or that was restored alone. It would
acknowledge writes and grant locks. A second site has no vote before it takes over.
"""

import collections
import itertools
from collections.abc import Awaitable, Callable, Sequence
from typing import NamedTuple

from . import _wire
from ._wire import JSON
from .errors import Unavailable, WrongCluster

# Asking endpoints that hang delays a call, so a vote without a result is not repeated sooner.
_UNDECIDED_SECONDS = 30
# How long each other endpoint has to name its cluster. The first pass is short, so that one that hangs delays little.
_PASS_SECONDS = (0.05, 0.5)


class Vote(NamedTuple):
    #: Empty for an endpoint that has no vote.
    cluster_id: str = ""
    #: A first member that has lost its disk starts a cluster with the same ID, but not with the same history.
    history: int = 0
    #: The same for a cluster and all its restores, moves and takeovers. 0 if it is not known.
    origin: int = 0

    @staticmethod
    def of(status: JSON) -> "Vote":
        """From the response of Migration/Status. A mirror has no vote."""
        if status.get("state") == "COPYING" or not _wire.cluster_id(status):
            return Vote()
        return Vote(str(_wire.cluster_id(status)), _wire.number(status, "history"), _wire.number(status, "origin"))

    @property
    def cluster(self) -> str:
        return self.cluster_id and f"{self.cluster_id}/{self.history}"

    def differs(self, other: "Vote") -> bool:
        """A member that is starting has no history yet."""
        return self.cluster_id != other.cluster_id or 0 != self.history != other.history != 0


class Majority:
    def __init__(self, now: Callable[[], float]) -> None:
        self._now = now
        #: The cluster that most endpoints had when they last agreed.
        self._cluster = ""
        self._undecided_cluster, self._undecided_until = "", 0.0

    async def admit(
        self,
        endpoints: Sequence[object],
        member: int,
        own: Vote,
        ask: Callable[[int, float], Awaitable[Vote]],
        has_cluster: bool = False,
    ) -> None:
        """Raises Unavailable if the member must not be used, and WrongCluster if none may.

        Once the client has a cluster, unrelated ones reject its calls by themselves, and have no vote.
        """
        if own.cluster in ("", self._cluster):
            return
        if own.cluster == self._undecided_cluster and self._now() < self._undecided_until:
            return
        size, votes, counts = len(endpoints), {member: own}, collections.Counter([own.cluster])
        for seconds, other in itertools.product(_PASS_SECONDS, [*range(member + 1, size), *range(member)]):
            if votes.get(other, Vote()).cluster:
                continue
            vote = votes[other] = await ask(other, seconds)
            if has_cluster and 0 != vote.origin != own.origin != 0:
                continue
            counts[vote.cluster] += 1
            if vote.cluster and 2 * counts[vote.cluster] > size:
                self._cluster, self._undecided_cluster = vote.cluster, ""
                break
        if own.cluster == self._cluster:
            return
        # A cluster that is gone as a whole may have been restored with fewer members.
        if self._cluster and counts[self._cluster]:
            raise Unavailable("it belongs to another cluster than most endpoints")
        if not has_cluster:
            self._require_one_cluster(endpoints, member, votes)
        self._undecided_cluster, self._undecided_until = own.cluster, self._now() + _UNDECIDED_SECONDS

    def _require_one_cluster(self, endpoints: Sequence[object], member: int, votes: dict[int, Vote]) -> None:
        voters = {str(endpoints[other]): vote for other, vote in sorted(votes.items()) if vote.cluster}
        if any(vote.differs(votes[member]) for vote in voters.values()):
            raise WrongCluster(
                f"the endpoints {', '.join(voters)} belong to separate clusters, and none has most of them. "
                "Use the endpoints of one cluster"
            )
