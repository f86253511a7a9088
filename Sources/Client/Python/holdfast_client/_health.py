"""Decides when a request leaves a silent member. It does no input or output, and is given the time.

    silent for three usual response times ─► ask another member, again and again
        one serves in a higher term ───────► send the request there
        one serves, after a second ────────► send the request there

Waits and streams are silent by nature. Their member is asked once a second, and its silence counts instead.
"""

import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from ._calls import SILENCE_SECONDS
from ._directory import Address

# The bounds of a short silence, which is also the shortest time between two probes.
_SHORT_SECONDS_MIN, _SHORT_SECONDS_MAX = 0.05, 0.5
_SHORT_RESPONSE_TIMES = 3
# The usual response time is the median of so many.
_SAMPLES = 9
# A new connection gets so many short silences, because TCP, TLS and the member's ID take up to four round trips.
_CONNECT_SILENCES = 2
# The time between probes grows with the silence, and is this part of it.
_PROBE_PART = 1 / 8
_PROBE_SECONDS_MAX = 2.0
# With so many unanswered probes an address gets no further one. Behind a load balancer each may reach another member.
_PROBES_OF_ADDRESS_MAX = 8
# Beyond that the member is forgotten that has not served for longest.
_MEMBERS_MAX = 64


@dataclass(eq=False)
class Member:
    """A server that a connection has reached. A load balancer has several at one address."""

    address: Address
    cluster_id: str = ""
    term: int = 0
    served_at: float = -math.inf
    #: When it first declined a probe, and when a wait first missed it. Both count only until it serves again.
    declined_at: float = -math.inf
    missed_at: float = -math.inf
    probed_at: float = -math.inf
    #: Until then it is not asked to decline, because a call has found no better member.
    tolerated_until: float = -math.inf

    @property
    def declines(self) -> bool:
        return self.declined_at > self.served_at

    def decline(self, now: float) -> None:
        if not self.declines:
            self.declined_at = now


@dataclass
class Silence:
    """An attempt that waits for its member."""

    address: Address
    since: float
    #: None while it connects.
    member: Member | None = None
    #: A higher term moves it. Infinite for a request that must not be sent again for that reason.
    term: float = math.inf
    #: After so many seconds any other member that serves moves it.
    seconds: float = SILENCE_SECONDS
    #: Whether the response may take any time.
    is_wait: bool = False
    #: Grows with each move, so that a request which is slow everywhere ends somewhere.
    patience: float = 1


@dataclass(eq=False)
class Probe:
    """Asks a member whether it serves, and for its term."""

    address: Address
    until: float
    #: The member of a wait, or else those that it avoids.
    wanted: Member | None = None
    avoided: Sequence[Member | None] = ()
    reached: Member | None = None

    def accepts(self, member: Member) -> bool:
        return member is self.wanted if self.wanted else member not in self.avoided


class Advice(NamedTuple):
    #: When to look again.
    seconds: float
    probes: Sequence[Probe] = ()
    #: Where to send the request instead.
    better: Member | None = None


@dataclass
class Health:
    """All calls share its probes, so their number does not depend on that of the calls."""

    _members: dict[tuple[Address, str, str], Member] = field(default_factory=dict)
    _probes: list[Probe] = field(default_factory=list)
    _probed_at: float = -math.inf
    _turn: int = 0
    _samples: list[float] = field(default_factory=lambda: [0.0] * _SAMPLES)
    _short: float = _SHORT_SECONDS_MIN

    def member(self, address: Address, cluster_id: str = "", member_id: str = "") -> Member:
        key = address, cluster_id, member_id
        if key not in self._members and len(known := self._members.copy()) >= _MEMBERS_MAX:
            self._members.pop(min(known, key=lambda other: known[other].served_at), None)
        return self._members.setdefault(key, Member(address, cluster_id))

    def members_at(self, address: Address) -> list[Member]:
        return [member for member in self._members.copy().values() if member.address == address]

    def measure(self, seconds: float) -> None:
        """Takes a response time."""
        self._samples = samples = [*self._samples[1:], seconds]
        usual = sorted(samples)[_SAMPLES // 2]
        self._short = min(max(_SHORT_RESPONSE_TIMES * usual, _SHORT_SECONDS_MIN), _SHORT_SECONDS_MAX)

    def end(self, probe: Probe, has_response: bool) -> None:
        """An address at which the search for another member has failed keeps the probe, and so is asked last."""
        if has_response or probe.wanted:
            probe.until = -math.inf

    def unanswered(self, address: Address, now: float) -> int:
        return sum(probe.address == address for probe in self._open_probes(now))

    def look(
        self, silence: Silence, addresses: Sequence[Address], has_idle: Callable[[Member], bool], now: float
    ) -> Advice:
        own, since, term = silence.member, silence.since, silence.term
        waited_for = own if silence.is_wait else None
        if waited_for:
            if now < (due := max(since, waited_for.served_at) + SILENCE_SECONDS):
                return Advice(due - now)
            if waited_for.missed_at <= waited_for.served_at:
                waited_for.missed_at = now
            since, term = max(due, waited_for.missed_at), waited_for.term
        silent, short = now - since, self._short if own else self._short * _CONNECT_SILENCES * silence.patience
        pause = min(max(self._short, silent * _PROBE_PART), SILENCE_SECONDS)
        probes = self._probe_own(waited_for, pause, now) if waited_for else []
        if silent < short:
            return Advice(short - silent, probes)
        is_overdue = silent >= silence.seconds * silence.patience
        # Only what others say afterwards counts. Otherwise each election would move all streams.
        if waited_for and waited_for.declines:
            since, is_overdue = max(since, waited_for.declined_at), True

        def is_better(other: Member) -> bool:
            if other.served_at < since or other.declines or other.address not in addresses:
                return False
            # Nothing was sent yet, and a connection that is ready costs nothing.
            if not own:
                return has_idle(other)
            return (other.term > term and own.cluster_id in ("", other.cluster_id)) or (is_overdue and other is not own)

        if better := list(filter(is_better, self._members.copy().values())):
            return Advice(0, probes, max(better, key=lambda other: other.served_at))
        return Advice(pause / 2, probes + self._probe_other(silence, addresses, is_overdue, pause, now))

    def _open_probes(self, now: float) -> list[Probe]:
        return [probe for probe in self._probes if now < probe.until]

    def _begin(self, probe: Probe, now: float) -> list[Probe]:
        self._probes = [*self._open_probes(now), probe]
        return [probe]

    def _probe_own(self, own: Member, pause: float, now: float) -> list[Probe]:
        if now < own.probed_at + pause or any(probe.wanted is own for probe in self._open_probes(now)):
            return []
        own.probed_at = now
        return self._begin(Probe(own.address, now + _PROBE_SECONDS_MAX, wanted=own), now)

    def _probe_other(
        self, silence: Silence, addresses: Sequence[Address], is_overdue: bool, pause: float, now: float
    ) -> list[Probe]:
        if now < self._probed_at + pause:
            return []
        self._probed_at, self._turn = now, (self._turn + 1) % len(addresses)
        in_turn = [*addresses[self._turn :], *addresses[: self._turn]]
        address = min(in_turn, key=lambda other: (self.unanswered(other, now), other == silence.address))
        if self.unanswered(address, now) >= _PROBES_OF_ADDRESS_MAX:
            return []
        avoided = [probe.reached for probe in self._open_probes(now)]
        # Avoiding a member costs a new connection, which is in vain where the address has no other.
        if is_overdue or len(self.members_at(address)) > 1:
            avoided.append(silence.member)
        return self._begin(Probe(address, now + _PROBE_SECONDS_MAX, avoided=avoided), now)
