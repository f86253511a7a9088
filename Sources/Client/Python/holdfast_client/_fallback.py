"""Locks and elections on a cluster below feature level 7, which has no Take."""

from . import _wire
from ._calls import Check, unchecked
from ._cursors import Cursor
from ._entries import LOCKS, Entry
from ._holds import PASSING
from ._keys import Keys, KeyValue, key_values
from ._runtime import Backoff
from ._wire import JSON
from .errors import Conflict, InvalidRequest, LockLost, PermissionDenied

#: After so long a client tries Take again, because the cluster may have been upgraded.
RETRY_SECONDS = 60


class OldLock(Entry):
    """A grant and Acquire. It has one name, and no delay."""

    has_take = False

    async def _take(self, until: float) -> bool:
        if self._is_own:
            await self.lease.grant(self._around)
            # The revocation of its lease is enough.
            self._is_released = True
        self._target = {"name": self.terms.names[0]}
        return await super()._take(until)

    def _take_request(self, try_only: bool) -> tuple[str, JSON]:
        return f"{LOCKS}/acquire", {**self._target, **self.terms.fields, "lease": self.lease.id, "try_only": try_only}

    def _taken(self, response: JSON) -> None:
        self.token = _wire.number(response, "token") or _wire.revision(response)
        self.fences = [f"{resource}={self.token}" for resource in self.terms.resources]

    async def _report(self) -> None:
        """Such a cluster reports neither deadlocks nor a recovery."""

    def _release_request(self, is_lost: bool) -> tuple[str, JSON]:
        return f"{LOCKS}/release", {**self._target, "token": self.token}


class OldCandidate(OldLock):
    """A key below the election's name, as etcd's clients make it. The oldest one leads."""

    def _take_request(self, try_only: bool) -> tuple[str, JSON]:
        return "/v3/kv/put", {"key": _wire.encode(self.keys[0]), **self.terms.fields, "lease": self.lease.id}

    def _release_request(self, is_lost: bool) -> tuple[str, JSON]:
        return "/v3/kv/deleterange", _wire.key_range(self.keys[0], False)

    async def _wait(self, until: float) -> None:
        backoff = Backoff(self._runtime)
        while True:
            try:
                if await self._wait_for_turn(until, backoff):
                    return
            except PASSING:
                if self._runtime.now() >= until:
                    raise
                await backoff.pause(self._check())

    async def _wait_for_turn(self, until: float, backoff: Backoff) -> bool:
        name = self.terms.names[0]
        queue, cursor = await _keys_below(self.client, name, self._check)
        if not any(other.created == self.token and other.key == self.keys[0] for other in queue):
            raise LockLost(f"the key of this candidate for {name} was deleted")
        ahead = [other for other in queue if other.created < self.token]
        if not ahead and not await self._is_delayed(name):
            return True
        # Such a cluster would reject the token of a leader behind this key.
        if ahead and not ahead[-1].lease:
            raise Conflict(f"key {ahead[-1].key!r} has no lease and blocks {name}: delete it if no client uses it")
        if self._runtime.now() >= until:
            raise self._busy()
        if ahead:
            await self.client._wait_for_change(_wire.key_range(ahead[-1].key, False), cursor, until, self._check)
        else:
            await backoff.pause(min(until - self._runtime.now(), self._check()))
        return False

    async def _is_delayed(self, name: str) -> bool:
        """A leader with a lock delay also holds this lock."""
        try:
            lock = await self.client._read(f"{LOCKS}/describe", {"name": f"holdfast/elections/{name}"}, self._check)
        except (PermissionDenied, InvalidRequest):
            return False
        return bool(lock.get("places") or _wire.number(lock, "delayed_milliseconds"))


async def _keys_below(client: Keys, name: str, check: Check) -> tuple[list[KeyValue], Cursor]:
    """Keys with a further slash belong to other elections."""
    prefix = f"{name}/".encode()
    response, cursor = await client._read_after(Cursor(), "/v3/kv/range", _wire.key_range(prefix, True), check)
    own = [found for found in key_values(response, cursor) if b"/" not in found.key[len(prefix) :]]
    return sorted(own, key=lambda found: found.created), cursor


async def leader(client: Keys, name: str) -> KeyValue | None:
    keys, _ = await _keys_below(client, name, unchecked)
    return next((found for found in keys if found.lease and found.key == f"{name}/{found.lease:x}".encode()), None)
