"""What a process holds, and the leases on which that depends."""

import contextlib
import math
import os
import socket
import threading
from collections.abc import Awaitable, Callable, Iterator, Sequence

from . import _wire
from ._blocks import Block, Caller
from ._calls import SILENCE_SECONDS, Call, Check, seconds_left, unchecked
from ._cluster import Cluster, log
from ._runtime import Backoff, Task, cancellations
from ._stop import POLL_SECONDS, Stop, is_stopped
from ._wire import JSON
from .errors import HoldfastError, LimitReached, LockLost, NotFound, PermissionDenied, Unavailable, WrongCluster

# Clocks differ in speed, and stopping takes time.
_SAFE_PART = 0.95
#: Work that goes on until it is stopped waits for the end of these.
PASSING = (Unavailable, LimitReached)
#: A service starts again after these.
RESTARTING = (LockLost, *PASSING)
#: For a last request of a caller whose time is over. It outlasts a change of leader.
BRIEF_SECONDS = 4.0
# For a release inside a hold that is lost. It goes on in the background.
_RELEASE_SECONDS_MIN = 0.25
# For so long the client tries to revoke a lease that it no longer renews.
_CLEANUP_SECONDS = 60
# A wait does not count the time in which the machine is suspended.
_WAIT_SECONDS_MAX = 1.0
_WORK_POLL_SECONDS = 0.1
_OF_OTHER_PROCESS = "it belongs to another process"


def process_label() -> str:
    """Names this process in lists of holders, and in findings about stuck work."""
    return f"{socket.gethostname()} pid {os.getpid()}"


class LossEvent(threading.Event):
    """Also set once its hold is not valid. Nothing may be there to set it: renewals can hang, and a fork ends them."""

    def __init__(self, hold: "Hold", stop: Stop | None = None) -> None:
        """With `stop` it is also set once that is."""
        super().__init__()
        self._hold, self._stop, self._step = hold, stop, POLL_SECONDS if stop else _WAIT_SECONDS_MAX
        self._wakes: list[threading.Event] = []

    def set(self) -> None:
        super().set()
        for wake in list(self._wakes):
            wake.set()

    def is_set(self) -> bool:
        return super().is_set() or not self._hold.valid or is_stopped(self._stop)

    def wait(self, timeout: float | None = None) -> bool:
        """Of the threads that wait for one deadline, only the first watches the clock. It wakes the next as it leaves.

        If thousands of threads woke at each deadline, they would keep the renewal from the interpreter's lock.
        """
        now, wake, waiters = self._hold._cluster.runtime.now, threading.Event(), self._hold._waiters
        until = math.inf if timeout is None else now() + timeout
        try:
            self._wakes.append(wake)
            waiters.append(wake)
            while not self.is_set() and now() < until:
                watches = self._stop or waiters[0] is wake
                look_at = min(self._hold._valid_until(), now() + self._step) if watches else math.inf
                wake.wait(min(min(until, look_at) - now(), threading.TIMEOUT_MAX))
                wake.clear()
            return self.is_set()
        finally:
            for events in (self._wakes, waiters):
                with contextlib.suppress(ValueError):
                    events.remove(wake)
            for first in waiters[:1]:
                first.set()


class Hold:
    """Something that this process holds for now: a session, a lock, a leadership or a partition.

    with holdfast.lock("jobs/nightly") as lock:
        for item in items:
            lock.check()
            database.write(item, token=lock.token)
    """

    def __init__(
        self, cluster: Cluster, name: str, parent: "Hold | None" = None, token: int = 0, fences: Sequence[str] = ()
    ) -> None:
        self.name = name
        #: The fencing token, which is higher than that of every earlier holder. 0 for a session.
        self.token = token
        #: The token as HOLDFAST_FENCE takes it. With several locks there is one for each, separated by spaces.
        self.fence, self._fences = " ".join(fences), fences
        #: Set once it is lost or released.
        self.lost: threading.Event = LossEvent(self)
        self._cluster, self._parent, self._process = cluster, parent, cluster.runtime.process()
        self._cluster_id: str = parent._cluster_id if parent else ""
        self._deadline = math.inf
        self._reason = ""
        #: Whether others can hold it at the same time.
        self._is_shared = False
        self._block: Block | None = None
        self._entered_by: Caller | None = None
        self._listeners: list[Callable[[], None]] = []
        #: One event for each thread that waits for its loss. Holds that always have the same deadline share the list.
        self._waiters: list[threading.Event] = []
        #: The work that relies on it, each with the time at which `max_hold` ends that.
        self._work: dict[object, float] = {}
        if parent:
            parent._listeners.append(self._follow_parent)

    @property
    def valid(self) -> bool:
        """False from the moment at which another process could have it, by this machine's clock."""
        return self._seconds_left() > 0

    def check(self) -> None:
        """Raises LockLost unless it is valid."""
        if reason := self._why_lost():
            error = LockLost(f"{self.name} is lost: {reason}")
            error.is_of_request = False
            raise error

    def __repr__(self) -> str:
        return f"<{self.name}, token {self.token}, {'valid' if self.valid else 'lost'}>"

    @property
    def _is_inherited(self) -> bool:
        """Whether it has come from another process, by a fork or in a pickle."""
        return self._cluster.runtime.process() != self._process

    @property
    def _is_only_a_token(self) -> bool:
        """This process does not see the renewals of another one, so only the cluster can check such a hold."""
        return self._is_inherited and bool(self.fence) and not self._reason

    @property
    def _has_left_block(self) -> bool:
        return bool(self._block and self._block.has_ended)

    @property
    def _was_valid_at_exit(self) -> bool:
        return bool(self._block and self._block.is_released)

    def _has_work(self) -> bool:
        return any(self._cluster.runtime.now() < until for until in list(self._work.values()))

    async def _await_work(self) -> None:
        while self._has_work():
            # The end of `asyncio.run` waits for the work too, and the release must still follow.
            with contextlib.suppress(*cancellations()):
                await self._cluster.runtime.signal().wait(_WORK_POLL_SECONDS)

    def _valid_until(self) -> float:
        return min(self._deadline, self._parent._valid_until() if self._parent else math.inf)

    def _seconds_left(self) -> float:
        """Above 0 exactly if `_why_lost` has no reason. It asks for the time and the process only once."""
        runtime, until = self._cluster.runtime, math.inf
        process = runtime.process()
        hold: Hold | None = self
        while hold:
            if hold._reason or hold._process != process:
                return 0
            until, hold = hold._deadline if hold._deadline < until else until, hold._parent
        return until - runtime.now()

    def _why_lost(self) -> str:
        if self._is_inherited:
            return self._reason or _OF_OTHER_PROCESS
        reason = self._reason or (self._parent._why_lost() if self._parent else "")
        return reason or (self._why_late() if self._cluster.runtime.now() >= self._deadline else "")

    def _why_late(self) -> str:
        return "it was held for max_hold"

    def _follow_parent(self) -> None:
        self._lose(self._why_lost())

    def _lose(self, reason: str, is_expected: bool = False) -> None:
        if self._reason or self._is_inherited:
            return
        self._reason = reason
        self.lost.set()
        if self._parent:
            with contextlib.suppress(ValueError):
                self._parent._listeners.remove(self._follow_parent)
        for listener in list(self._listeners):
            listener()
        if not is_expected:
            log.warning("%s is lost: %s", self.name, reason)


def check_of(*holds: Hold) -> Check:
    def check() -> float:
        for hold in holds:
            hold.check()
        return min((hold._valid_until() - hold._cluster.runtime.now() for hold in holds), default=math.inf)

    return check


class Session(Hold):
    """A lease that the client renews, until it is first in doubt. Its keys and locks go with it."""

    def __init__(self, lease: "Lease") -> None:
        super().__init__(lease._cluster, lease.name)
        self.lease, self.ttl, self._lease = lease.id, lease.ttl, lease
        self._deadline, self._cluster_id = lease._deadline, lease._cluster_id

    def _why_late(self) -> str:
        return self._lease.why_late()


class Lease:
    """It is renewed until it is stopped or gone, also while it is in doubt. Work needs a session from `confirmed`."""

    def __init__(self, cluster: Cluster, ttl: float) -> None:
        if not 0.1 <= ttl <= 1e9:
            raise ValueError("ttl must be at least 0.1 seconds, and at most 10^9")
        self._cluster, self._runtime, self._process = cluster, cluster.runtime, cluster.runtime.process()
        # With an ID of its own choice, the client can revoke a lease whose grant has had no response.
        self.id = 1 << 62 | int(self._runtime.random() * 2**31) << 31 | int(self._runtime.random() * 2**31)
        self.ttl, self.is_granted = ttl, False
        self.session: Session | None = None
        #: The locks and elections in which it has an entry, or may have.
        self.entries: dict[str, object] = {}
        self._deadline, self._deadline_lock = -math.inf, threading.Lock()
        self._cluster_id, self._trouble, self._end = "", "", ""
        self._keeper: Task | None = None
        self._login: str | None = None
        self._renewal: Call | None = None

    @property
    def name(self) -> str:
        return f"session {self.id:x}"

    def check(self) -> float:
        """Raises LockLost once it is not renewed any more."""
        if self._end or self._runtime.process() != self._process:
            raise LockLost(f"{self.name} is lost: {self._end or _OF_OTHER_PROCESS}")
        return math.inf

    def why_late(self) -> str:
        trouble = (self._renewal.trouble if self._renewal else "") or self._trouble
        trouble = trouble or "the cluster is slow, or this process was paused"
        return self._end or f"its lease was not renewed in time: {trouble}"

    async def grant(self, check: Check) -> None:
        grant = Call("/v3/lease/grant", {"TTL": math.ceil(self.ttl)}, is_write=True, check=check)
        grant.headers = [f"Holdfast-Lease-Ttl-Milliseconds: {math.ceil(self.ttl * 1000)}"] if self.ttl % 1 else []
        began = self._runtime.now()
        response = await self._cluster.call(grant)
        self.id = int(response["ID"])
        self.begin(began, grant, response)

    def begin(self, began: float, grant: Call, response: JSON) -> None:
        """It counts from the first attempt, which may be the one that has granted it."""
        self.is_granted, self._cluster_id = True, _wire.cluster_id(response)
        self._renewed(began, grant.login)
        report, seconds = self._cluster.in_application(self._report_loss), self._due() - self._runtime.now()
        self._keeper = self._cluster.renewer.runtime.spawn(lambda: self._keep(report), f"holdfast {self.name}", seconds)

    async def confirmed(self, check: Check, until: float = math.inf) -> Session:
        """A new session, once more than half of the TTL is certain to be left."""
        backoff = Backoff(self._runtime)
        while True:
            seconds = min(self.check(), check())
            with self._deadline_lock:
                if self._deadline - self._runtime.now() > self.ttl / 2:
                    self.session = Session(self)
                    return self.session
            if self._runtime.now() >= until:
                raise Unavailable(f"{self.name} is in doubt: {self.why_late()}")
            if not await self._renew(self._cluster, min(until, self._runtime.now() + self.ttl / 2), check):
                await backoff.pause(min(seconds, check()))

    def suspend(self) -> None:
        """Ends the session. The renewals go on, and the next session needs a new one."""
        self._deadline = -math.inf
        if self.session:
            self.session._lose("it has ended", is_expected=True)

    def stop(self, reason: str = "") -> None:
        self._end = self._end or reason or "it has ended"
        if self.session:
            self.session._lose(self._end, is_expected=not reason)
        if self._keeper:
            self._keeper.cancel()

    async def revoke(self, deadline: float) -> None:
        self.stop()
        if self.is_granted:
            request = Call("/v3/lease/revoke", {"ID": self.id}, is_write=True, takes_id=False, deadline=deadline)
            request.login = self._login
            with contextlib.suppress(NotFound):
                await self._cluster.call(request)

    async def clean_up(
        self, title: str, hold: Hold | None, around: Check, step: Callable[[float], Awaitable[None]]
    ) -> None:
        """Runs the last requests for a hold, after its work. In an outage the caller waits only briefly for them."""
        runtime = self._runtime

        async def later() -> None:
            if hold:
                await hold._await_work()
            while True:
                try:
                    return await step(runtime.now() + _CLEANUP_SECONDS)
                except HoldfastError as error:
                    if self._end or not isinstance(error, PASSING):
                        # Otherwise its entry would block others for as long as the lease is renewed.
                        return self.stop(f"the {title} cannot be released: {error.message}")
                await runtime.signal().wait(SILENCE_SECONDS)

        if runtime.process() != self._process:
            return
        is_done = False
        try:
            if not (hold and hold._has_work()):
                seconds = min(self.ttl / 2, self._cluster.configuration.timeout, BRIEF_SECONDS)
                await step(runtime.now() + min(seconds, max(seconds_left(around), _RELEASE_SECONDS_MIN)))
                is_done = True
        except HoldfastError as error:
            log.info("cannot release the %s now: %r", title, error)
        finally:
            if not is_done:
                runtime.spawn(later, f"holdfast {title}")

    def _renewed(self, sent_at: float, login: str | None) -> None:
        """The lease lasts for its TTL from when the request was sent. A session that was in doubt stays lost."""
        with self._deadline_lock:
            self._deadline = max(self._deadline, sent_at + _SAFE_PART * self.ttl)
            if self.session and self.session.valid:
                self.session._deadline = self._deadline
        self._trouble, self._renewal, self._login = "", None, login

    async def _renew(self, cluster: Cluster, deadline: float, check: Check = unchecked) -> bool:
        """It may run outside the event loop, so it leaves the report of a loss to `_keep`."""
        renewal = self._renewal = Call("/v3/lease/keepalive", {"ID": self.id}, login=self._login, deadline=deadline)
        renewal.check, renewal.silence = lambda: min(self.check(), check()), min(self.ttl / 6, SILENCE_SECONDS)
        try:
            response = await cluster.call(renewal)
            if "result" not in response:
                raise _wire.error(response.get("error", {}))
        except HoldfastError as error:
            self._trouble = self._trouble if isinstance(error, LockLost) else error.message
            if isinstance(error, PermissionDenied) and self._runtime.now() + self.ttl / 10 >= self._deadline:
                self._end = self.why_late()
            if isinstance(error, WrongCluster):
                self._end = self._end or error.message
            return False
        if _wire.number(response["result"], "TTL") > 0:
            self._renewed(renewal.sent_at, renewal.login)
            return True
        self._end = self._end or "its lease has expired, or was revoked"
        if self.session:
            self.session._deadline = renewal.sent_at
        return False

    def _due(self) -> float:
        now = self._runtime.now()
        due = max(self._deadline - 0.6 * self.ttl, now + min(self.ttl / 20, SILENCE_SECONDS))
        return min(due, self._deadline) if now < self._deadline else due

    def _report_loss(self) -> None:
        if (session := self.session) and (reason := session._why_lost() or self._end):
            session._lose(reason)

    async def _keep(self, report: Callable[[], Awaitable[bool]]) -> None:
        """Each report waits for a turn of the application's event loop, so a loop that hangs renews nothing."""
        renewer = self._cluster.renewer
        now = renewer.runtime.now
        try:
            while await report() and not self._end:
                # It ends in time to report the loss of a session, also of one that begins meanwhile.
                await self._renew(renewer, self._deadline if now() < self._deadline else now() + self.ttl / 2)
                due = self._due()
                await report()
                await renewer.runtime.signal().wait(due - now())
        except Exception as error:
            self._end = self._end or f"its renewals have failed: {error!r}"
        self._end = self._end or "its event loop is closed"
        await report()


@contextlib.contextmanager
def relying_on(*holds: Hold) -> Iterator[None]:
    """For work that the client runs. Its holds go to no other process before it ends, even if their blocks end."""
    with contextlib.ExitStack() as entries:
        for hold in holds:
            session, key = hold._parent, object()
            until = hold._deadline + session.ttl / 3 if isinstance(session, Session) else math.inf
            for each in {hold, session or hold}:
                each._work[key] = until
                entries.callback(each._work.pop, key)
        yield
