"""The addresses of the endpoints. A name with several addresses works like a list of them."""

import contextlib
import functools
import ipaddress
import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from ._calls import Check
from ._runtime import Runtime
from ._settings import Endpoint

# A new connection starts a lookup if the last one began so long ago.
_REFRESH_SECONDS = 1.0
# How long a lookup delays a call that has other addresses.
_WAIT_SECONDS_MAX = 0.5
# No signal reaches all threads and event loops, so a wait for a lookup polls.
_POLL_SECONDS_MIN, _POLL_SECONDS_MAX = 0.001, 0.05
# Further addresses of a name are ignored.
_ADDRESSES_MAX = 32


class Address(NamedTuple):
    endpoint: Endpoint
    #: Empty while the name has no address. It still has its turn, and counts in a vote.
    ip: str

    def __str__(self) -> str:
        return str(self.endpoint) if self.ip in ("", self.endpoint.host) else f"{self.endpoint} ({self.ip})"

    @property
    def is_ipv6(self) -> bool:
        return ":" in self.ip


@dataclass
class _Name:
    ips: Sequence[str] = ()
    problem: str = "its lookup has not ended"
    is_new: bool = True
    asked_at: float = -math.inf
    #: The process in which a lookup is under way. A fork ends it.
    asker: int | None = None


class Directory:
    """All threads and event loops of a client share it. Lookups run beside the calls, which use the last result."""

    def __init__(self, endpoints: Sequence[Endpoint], runtime: Runtime) -> None:
        self._endpoints, self._runtime = endpoints, runtime
        self._names = {endpoint.host: _Name() for endpoint in endpoints if not _is_ip(endpoint.host)}
        self._version = object()
        self._listed: tuple[object, list[Address], list[list[Address]]] = (None, [], [])

    @property
    def addresses(self) -> list[Address]:
        """Never empty."""
        return self._list()[1]

    def alongside(self, address: Address) -> list[Address]:
        """One address for each member. A name with IPv4 and IPv6 has two, and only those of this one's kind count."""
        return self._list()[2][address.is_ipv6]

    def _list(self) -> tuple[object, list[Address], list[list[Address]]]:
        if (listed := self._listed)[0] is not (version := self._version):
            groups = [self._addresses_of(endpoint) for endpoint in self._endpoints]
            kinds = [
                [each for group in groups for each in [one for one in group if one.is_ipv6 == is_ipv6] or group]
                for is_ipv6 in (False, True)
            ]
            listed = self._listed = version, [each for group in groups for each in group], kinds
        return listed

    def _addresses_of(self, endpoint: Endpoint) -> list[Address]:
        name = self._names.get(endpoint.host)
        return [Address(endpoint, ip) for ip in (name.ips or [""] if name else [endpoint.host])]

    def any(self) -> Address:
        """At random, among the kind that the system prefers."""
        choices = self.alongside(self.addresses[0])
        return choices[int(self._runtime.random() * len(choices))]

    def after(self, address: Address) -> list[Address]:
        """The others in turn, or itself if there are none."""
        if address not in (addresses := self.addresses):
            return [self.any()]
        place = addresses.index(address)
        return addresses[place + 1 :] + addresses[:place] or [address]

    def problem(self, address: Address) -> str:
        """Why a name has no address."""
        return self._names[address.endpoint.host].problem

    def refresh(self) -> None:
        """Returns at once. Each name has one lookup at a time."""
        now, process = self._runtime.now(), self._runtime.process()
        for host, name in self._names.items():
            if name.asker != process and (name.asker or now >= name.asked_at + _REFRESH_SECONDS):
                name.asked_at, name.asker = now, process
                self._runtime.look_up(host, functools.partial(self._take, name))

    def _take(self, name: _Name, result: Sequence[str] | OSError) -> None:
        """After a failure the earlier addresses stay: the members may be healthy while DNS is not."""
        if isinstance(result, OSError) or not result:
            name.problem = str(result or "it has no address")
        else:
            # DNS servers rotate their records, which must not change whose turn is next.
            ips = sorted(set(result), key=lambda ip: ((":" in ip) != (":" in result[0]), ip))
            name.ips, self._version = ips[:_ADDRESSES_MAX], object()
        name.is_new, name.asker = False, None

    async def begin(self, runtime: Runtime, deadline: float, check: Check) -> None:
        """Waits for the first lookup of each name. No later one delays a call."""
        if new := [name for name in self._names.values() if name.is_new]:
            await self._wait(new, runtime, deadline, check)

    async def confirm(self, runtime: Runtime, deadline: float, check: Check) -> None:
        """Waits until the addresses are current, before the client gives up because of them."""
        await self._wait(list(self._names.values()), runtime, deadline, check)

    async def _wait(self, names: list[_Name], runtime: Runtime, deadline: float, check: Check) -> None:
        """In the caller's runtime: the renewals of asyncio have another one than the calls."""
        self.refresh()
        pause = _POLL_SECONDS_MIN
        while asked := [name.asked_at for name in names if name.asker]:
            has_any = any(address.ip for address in self.addresses)
            until = min(deadline, min(asked) + _WAIT_SECONDS_MAX) if has_any else deadline
            if runtime.now() >= until:
                return
            await runtime.signal().wait(min(pause, check()))
            pause = min(1.5 * pause, _POLL_SECONDS_MAX)


def _is_ip(host: str) -> bool:
    with contextlib.suppress(ValueError):
        return bool(ipaddress.ip_address(host))
    return False
