"""A place in the queues of locks or of an election: Take, Wait and Release."""

import contextlib
import math
import threading
from collections.abc import Sequence
from dataclasses import dataclass

from . import _holds, _wire
from ._calls import Call, Check, seconds_left, unchecked
from ._cluster import log
from ._holds import Hold, Lease, Session, check_of
from ._keys import Delete, Keys, Put
from ._runtime import Backoff
from ._stop import Stop, check_of_stop
from ._turns import begin_lasting, end_lasting
from ._wire import JSON
from .errors import Busy, Conflict, HoldfastError, LockLost, NotFound, Unavailable

LOCKS = "/holdfast/v1/locks"
# A Take that waits keeps its turn and its request ID open, so longer waits, and more of them, would delay other writes.
_TAKE_SECONDS_MAX, _WAITING_TAKES_MAX = 0.25, 96
_FIRST_REPORT_SECONDS, _REPORT_SECONDS = 1.0, 3.0
# Describe lists only the beginning of a longer queue.
_DESCRIBED_PLACES_MAX = 1000


@dataclass(frozen=True)
class Terms:
    """What the application asks for."""

    names: Sequence[str]
    is_election: bool
    #: The fields of Take that describe the holder.
    fields: JSON
    ttl: float
    delay: float
    session: Session | None
    stop: Stop | None

    @property
    def title(self) -> str:
        return f"{'leadership of' if self.is_election else 'lock'} {' and '.join(self.names)}"

    @property
    def is_shared(self) -> bool:
        return self.fields.get("mode") in ("SHARED", "PERMIT")

    @property
    def resources(self) -> set[str]:
        """The names as fencing tokens have them."""
        return {f"{'lock' if self.is_election else 'held'}/{_wire.escape(name)}" for name in self.names}


class Entry:
    """One attempt to hold. Without a session, Take grants it a lease of its own, and Release revokes that."""

    def __init__(self, client: Keys, terms: Terms, around: Check) -> None:
        self.client, self.terms, self._around, self._runtime = client, terms, around, client._runtime
        self.lease = terms.session._lease if terms.session else Lease(client._cluster, terms.ttl)
        self.token, self.fences = 0, list[str]()
        self.hold: Hold | None = None
        #: The last write that may have created it.
        self.request: Call | None = None
        self._target: JSON = {"election": _wire.encode(terms.names[0])} if terms.is_election else {"names": terms.names}
        self._is_own, self._is_released, self._leaving = not terms.session, False, threading.Lock()
        self._check_stop = check_of_stop(terms.stop, terms.title)

    @property
    def keys(self) -> list[bytes]:
        if self.terms.is_election:
            return [f"{self.terms.names[0]}/{self.lease.id:x}".encode()]
        return [f"\0holdfast/lock/{name}\0".encode() + self.token.to_bytes(8, "big") for name in self.terms.names]

    def _check(self) -> float:
        """A waiter with a lease of its own keeps its place through an outage."""
        self._check_stop()
        return min(self._around(), check_of(self.terms.session)() if self.terms.session else self.lease.check())

    def _busy(self) -> Busy:
        return Busy(f"{self.terms.title} is held by another client")

    async def acquire(self, until: float) -> Session:
        """Returns when it holds, with the session on which that depends."""
        self._check_stop()
        # A lease has one entry in a queue. The next use waits until that is certain to be gone.
        for resource in sorted(self.terms.resources):
            while self.lease.entries.setdefault(resource, self) is not self:
                if self._runtime.now() >= until:
                    raise Busy(f"the {self.terms.title} is in use in this session")
                await Backoff(self._runtime).pause(self._check())
        if not await self._take(until):
            await self._wait(until)
        until = max(until, self.client._until(_holds.BRIEF_SECONDS))
        session = self.terms.session or await self.lease.confirmed(self._check, until)
        self._check()
        return session

    def _take_request(self, try_only: bool) -> tuple[str, JSON]:
        message = {**self._target, **self.terms.fields, "lease": self.lease.id, "try_only": try_only}
        message["ttl_milliseconds"] = math.ceil(self.lease.ttl * 1000) if self._is_own else 0
        return f"{LOCKS}/take", {**message, "delay_milliseconds": math.ceil(self.terms.delay * 1000)}

    def _taken(self, response: JSON) -> None:
        self.token, self.fences = int(response["token"]), response["fences"]

    async def _take(self, until: float) -> bool:
        """Returns whether it holds."""
        client, began, waiting = self.client, self._runtime.now(), self.client._cluster.state.waiting_takes
        path, message = self._take_request(try_only=until <= began)
        seconds = min(until - began, self.lease.ttl / 4, _TAKE_SECONDS_MAX) if len(waiting) < _WAITING_TAKES_MAX else 0
        if seconds > 0:
            message["wait_milliseconds"] = math.ceil(seconds * 1000)
            waiting.add(self)
        try:
            while True:
                holds = client._holds()
                request = self.request = await client._write_call(path, message)
                request.check = self._check
                request.delay = max(seconds, 0)
                try:
                    response = await client._cluster.call(request)
                    break
                except LockLost as error:
                    if not client._may_write_again(error, holds):
                        raise
        except Conflict as error:
            raise self._busy() if error.code == "TAKEN" else error from None
        except NotFound as error:
            raise LockLost(f"{self.lease.name} is lost: {error.message}") from None
        finally:
            waiting.discard(self)
        self._taken(response)
        if not self.lease.is_granted:
            self.lease.begin(began, request, response)
        return bool(response.get("held"))

    async def _wait(self, until: float) -> None:
        waiting = Call(f"{LOCKS}/wait", {**self._target, "token": self.token}, check=self._check)
        waiting.deadline, waiting.silence = until, math.inf
        begin_lasting(self)
        report = self._runtime.spawn(self._report, f"holdfast {self.terms.title}", _FIRST_REPORT_SECONDS)
        try:
            with contextlib.suppress(Unavailable):
                await self.client._cluster.call(waiting)
                return
        finally:
            report.cancel()
            end_lasting(self)
        # A timeout is no answer. Only the cluster can say that others are ahead.
        for queue in self._queues():
            call = Call(f"{LOCKS}/describe", queue, check=self._check)
            call.deadline = self.client._until(_holds.BRIEF_SECONDS)
            places = (await self.client._cluster.call(call)).get("places", [])
            own = [place for place in places if int(place["token"]) == self.token]
            if not own and len(places) < _DESCRIBED_PLACES_MAX:
                raise LockLost(f"the request for the {self.terms.title} was removed", code="STALE_TOKEN")
            if not any(place.get("held") for place in own):
                raise self._busy()

    def _queues(self) -> list[JSON]:
        return [self._target] if self.terms.is_election else [{"name": name} for name in self.terms.names]

    async def _report(self) -> None:
        """Logs why a wait is long. Only a waiter that holds something else can be part of a deadlock."""
        title, has_asked = self.terms.title, False
        while not has_asked or (self.request and self.request.headers):
            for queue in self._queues():
                with contextlib.suppress(HoldfastError):
                    found = await self.client._read(f"{LOCKS}/describe", {**queue, "limit": 1})
                    if found.get("deadlock"):
                        return log.warning("waiting for the %s: %s", title, found["deadlock"])
                    if not has_asked and (seconds := _wire.number(found, "recovery_milliseconds") / 1000):
                        log.warning("the %s waits %.0f s for holders from before a recovery", title, seconds)
                    has_asked = True
            await self._runtime.signal().wait(_REPORT_SECONDS)

    def _release_request(self, is_lost: bool) -> tuple[str, JSON]:
        message = {**self._target, "token": self.token, "begin_delay": is_lost, "revoke_lease": self._is_own}
        return f"{LOCKS}/release", message

    def _released(self, response: JSON) -> None:
        self._is_released = True
        if response.get("lease_revoked"):
            self.lease.is_granted = False

    async def release_with(self, writes: Sequence[Put | Delete]) -> None:
        """The writes have the tokens of the holds around it, and the cluster checks the entry itself."""
        path, message = self._release_request(is_lost=False)
        message["transaction"] = _wire.transaction(write._encoded() for write in writes)
        if self._is_own:
            self.lease.suspend()
        self._released(await self.client._write_for_blocks(path, message))

    async def leave(self) -> None:
        """Only once: a second cleanup could remove the session's next entry."""
        if self._leaving.acquire(blocking=False):
            # A stop ends only the wait. The release gets its usual time.
            self._check_stop = unchecked
            # The delay is for work that a loss has cut short.
            is_lost = bool(self.hold and not (self.hold._was_valid_at_exit and seconds_left(self._around) > 0))
            check = self._around if self._is_own else self._check
            await self.lease.clean_up(self.terms.title, self.hold, check, lambda until: self._remove(is_lost, until))

    async def _remove(self, is_lost: bool, deadline: float) -> None:
        """Can be repeated after an error."""
        if self._is_own:
            self.lease.stop()
        try:
            if self.request and self.request.may_be_applied and not self.token:
                await self._find(self.request, deadline)
            # The revocation of a lease begins the delay too.
            if self.token and not self._is_released and not (self._is_own and is_lost):
                release = Call(*self._release_request(is_lost), is_write=True, takes_id=False)
                self._released(await self._call(release, deadline))
        except HoldfastError as error:
            if isinstance(error, Unavailable) or not (self._is_own or isinstance(error, LockLost | NotFound)):
                raise
            log.debug("the entry of the %s is gone, or goes with its lease: %s", self.terms.title, error.message)
        if self._is_own:
            await self.lease.revoke(deadline)
        for resource in self.terms.resources:
            if self.lease.entries.get(resource) is self:
                del self.lease.entries[resource]

    async def _find(self, request: Call, deadline: float) -> None:
        """After a request with an unknown outcome."""
        # After this the request cannot be applied any more.
        await self._call(Call("/holdfast/v1/operations/outcome", {"id": request.request_id}), deadline)
        if self._is_own:
            self.lease.is_granted = True
            return
        # If the lease has an entry, this returns it.
        again = Call(*self._take_request(try_only=True), is_write=True)
        try:
            with contextlib.suppress(Conflict):
                self._taken(await self._call(again, deadline))
        finally:
            self.request = again if again.may_be_applied else request

    async def _call(self, call: Call, deadline: float) -> JSON:
        call.deadline = deadline
        if not self._is_own:
            call.check = self.lease.check
        return await self.client._cluster.call(call)
