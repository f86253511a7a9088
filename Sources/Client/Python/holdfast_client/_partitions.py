"""Workers of a partition group, which share work."""

import contextlib
import heapq
import math
import threading
from collections.abc import Awaitable, Callable, Mapping

from . import _wire
from ._blocks import work_for
from ._calls import Call, Check, seconds_left
from ._cluster import log
from ._cursors import Cursor, is_of_other_history
from ._holds import PASSING, RESTARTING, Hold, Lease, LossEvent, Session, check_of, process_label, relying_on
from ._keys import Keys, _Watch
from ._routing import PartitionTable
from ._runtime import Backoff, Interrupter, cancellations
from ._stop import POLL_SECONDS, Never, Stop, ends_in_order
from ._wire import JSON, Bytes
from .errors import Conflict, HistoryGone, HoldfastError, LockLost, NotFound, Outcome, Unavailable

_PARTITIONS = "/holdfast/v1/partitions"
_TABLE = f"{_PARTITIONS}/table"
_KEYS_REPORTED_MAX, _LOADS_REPORTED_MAX = 16, 512
_WARNING_SECONDS = 5


class Partition(Hold):
    """A partition that this worker owns. Its token is its epoch."""

    def __init__(self, session: Session, group: str, number: int, table: PartitionTable) -> None:
        cluster, assignment = session._cluster, table._assignments[number]
        if not assignment.fence:
            raise _wire.too_old("sends no fencing token with a partition")
        super().__init__(cluster, f"partition {number} of {group}", session, assignment.epoch, [assignment.fence])
        self.number = number
        self._waiters = session._waiters
        #: Set when the work has to return: the partition is to move, or is lost. Its writes count until the loss.
        self.stopped: threading.Event = LossEvent(self)
        self._table, self._has_begun, self._has_ended = table, False, False
        self._stopped_at, self._has_warned, self._was_cancelled = math.inf, False, False
        self._interrupter: Interrupter | None = None
        self._load: JSON | None = None
        self._stopping = cluster.runtime.signal()
        self._listeners.append(self._set_stopped)

    def contains(self, key: Bytes) -> bool:
        """Its keys stay the same while its work runs."""
        return self._table.partition_of(key) == self.number

    def report(self, load: float, keys: Mapping[str, float] | Mapping[bytes, float] | None = None) -> None:
        """For a group that balances by load: a rate, which counts until the next report, and that of the hottest keys.

        partition.report(120, {"customer/42": 80})
        """
        loads: list[tuple[Bytes, float]] = list(keys.items()) if keys else []
        hottest = heapq.nlargest(_KEYS_REPORTED_MAX, loads, key=lambda pair: pair[1])
        if not all(0 <= value < 1e15 for value in [load, *(value for _, value in hottest)]):
            raise ValueError("a load must be at least 0, and below 10^15")
        self._load = {
            "partition": self.number,
            "epoch": self.token,
            "load_milli": round(load * 1000),
            "keys": [_wire.encode(key) for key, _ in hottest],
            "key_loads_milli": [round(value * 1000) for _, value in hottest],
        }

    async def wait_stopped(self, timeout: float | None = None) -> bool:
        """`stopped.wait` for asyncio. Returns whether the work has to return.

        while not await partition.wait_stopped(1):
            await process(partition)
        """
        await self._stopping.wait(math.inf if timeout is None else timeout)
        return self.stopped.is_set()

    def _set_stopped(self) -> None:
        self.stopped.set()
        self._stopping.set()

    def _stop(self, grace: float) -> None:
        """The worker calls it again and again until the work has returned."""
        now = self._cluster.runtime.now()
        if self._stopped_at == math.inf:
            self._stopped_at = now
            self._set_stopped()
        if now >= self._stopped_at + _WARNING_SECONDS and not self._has_ended and not self._has_warned:
            self._has_warned = True
            log.warning("the next owner of %s waits: its work must return once `stopped` is set", self.name)
        # A loss has cancelled it already.
        if now >= self._stopped_at + grace and self.valid and (interrupter := self._interrupter):
            self._was_cancelled = True
            interrupter.fire()


Work = Callable[[Partition], Awaitable[object]]


def _check_open(holds: list[Hold]) -> None:
    """A session or a partition stays valid after its block, until the work that relies on it has stopped."""
    for hold in holds:
        if hold.stopped.is_set() if isinstance(hold, Partition) else hold._has_left_block:
            raise LockLost(f"{hold.name} has ended")


class _Member:
    """A worker of a group during one session."""

    def __init__(
        self, client: "Partitions", session: Session, group: str, name: str, joined: JSON, work: Work, grace: float
    ) -> None:
        self._client, self._session, self._group, self._work = client, session, group, work
        self._name, self._number, self._grace = name, int(joined["member"]), grace
        #: What the caller of `join` holds.
        self._outer = client._holds()
        self._check = check_of(session, *self._outer)
        self._wake = client._runtime.signal()
        self._table: PartitionTable | None = None
        self._failure: BaseException | None = None
        self._running: dict[int, Partition] = {}
        #: The epoch in which work on each partition last began, also in earlier sessions of its lease.
        self.begun: dict[int, int] = {}
        #: Covers the tables that it has seen, also in earlier sessions of its lease.
        self.cursor = Cursor()
        #: The epoch in which each partition was last released. The table shows that later.
        self._released: dict[int, int] = {}
        self._reported_at, self._are_all_cancelled = -math.inf, False
        self._goes_on: Callable[[], bool] = lambda: False
        #: What the work has raised.
        self.errors: list[BaseException] = []

    def _has_work(self) -> bool:
        """A task that is cancelled before its first step never begins. One that begins after `stopped` does nothing."""
        return any(partition._has_begun and not partition._has_ended for partition in list(self._running.values()))

    def _supervise(self, is_leaving: bool) -> None:
        lost = next((hold for hold in self._outer if not hold.valid), None)
        for partition in self._running.values():
            if lost:
                partition._lose(f"{lost.name} is lost", is_expected=True)
            if is_leaving or partition.stopped.is_set():
                # The end of `asyncio.run` cancels all tasks. A second cancellation would interrupt their cleanup.
                partition._stop(math.inf if self._are_all_cancelled else self._grace)

    async def _await_other_cancellations(self) -> None:
        """After one turn of the loop `_are_all_cancelled` is right."""
        with contextlib.suppress(*cancellations()):
            await self._client._runtime.signal().wait(0)

    async def run(self, stop: Stop) -> None:
        def check() -> float:
            self._supervise(is_leaving=False)
            if self._failure:
                raise self._failure
            if stop.is_set():
                raise LockLost("the worker is leaving")
            _check_open(self._outer)
            return self._check()

        async def follow() -> None:
            try:
                await self._follow()
            except cancellations():
                self._are_all_cancelled = True
                raise

        follower = self._client._runtime.spawn(follow, f"holdfast group {self._group}")
        # The other workers wait for its partitions, so it must not notice the stop only at its next poll.
        waiter = self._client._runtime.notify(stop, self._wake)
        self._goes_on = lambda: self._session.valid and not stop.is_set()
        try:
            while not stop.is_set():
                check()
                if await self._wake.wait(POLL_SECONDS):
                    self._wake.clear()
                    if stop.is_set():
                        break
                    if self._table:
                        await self._settle(self._table, check)
                await self._report()
        except cancellations():
            await self._await_other_cancellations()
            raise
        finally:
            if waiter:
                waiter.cancel()
            self._goes_on = lambda: False
            self._supervise(is_leaving=True)
            try:
                while self._has_work():
                    self._wake.clear()
                    # A task that awaits this one passes its own cancellation on.
                    with contextlib.suppress(*(cancellations() if self._are_all_cancelled else ())):
                        await self._wake.wait(POLL_SECONDS)
                    self._supervise(is_leaving=True)
            finally:
                follower.cancel()
                for partition in self._running.values():
                    partition._lose("its worker has left", is_expected=True)

    async def _follow(self) -> None:
        client, backoff = self._client, Backoff(self._client._runtime)
        while self._session.valid:
            try:
                request = {"group": self._group, "member": self._number}
                table, self.cursor = await client._read_after(self.cursor, _TABLE, request)
                await self._follow_moves(PartitionTable(table))
            except (*PASSING, HistoryGone) as error:
                # The cluster may have lost its releases, and would give it the same epochs again.
                if is_of_other_history(error):
                    self._failure = self._failure or LockLost(error.message)
                    return
                await backoff.pause()
            except Exception as error:
                self._failure = self._failure or error
                return

    async def _follow_moves(self, first: PartitionTable) -> None:
        """Its tables are current only for this worker's partitions and name."""
        keys, own = _wire.key_range(first._prefix, True), f"Holdfast-Partition-Member: {self._number}"
        table: PartitionTable | None = first
        watch = _Watch(self._client._cluster, keys, first.revision, self.cursor, check_of(self._session), own)
        with contextlib.closing(watch) as events:
            while table:
                self._table = table
                # Also while the worker waits for its work to stop.
                for partition in list(self._running.values()):
                    assignment = table._assignments.get(partition.number)
                    if not assignment or (assignment.owner, assignment.epoch) != (self._number, partition.token):
                        partition._lose("it has another owner", is_expected=partition._has_ended)
                self._wake.set()
                event = await anext(events)
                table, self.cursor = table._after(event.key, event.value), events._stream.cursor

    async def _settle(self, table: PartitionTable, check: Check) -> None:
        """Starts and stops work as the table requires. A partition is released only after its work has returned."""
        # A worker that waits for an earlier one with its name is not in the table yet.
        if not any(number <= self._number and member.name == self._name for number, member in table._members.items()):
            raise LockLost(f"worker {self._name} was removed from group {self._group}")
        releases: dict[int, int] = {}
        for number, assignment in table._assignments.items():
            is_own, partition = assignment.owner == self._number, self._running.get(number)
            if partition:
                if assignment.is_recalled or not is_own or assignment.epoch != partition.token:
                    partition._stop(self._grace)
                if not partition.stopped.is_set() or not partition._has_ended:
                    continue
                self._running.pop(number)._lose("it was released", is_expected=True)
            if not is_own or self._released.get(number) == assignment.epoch:
                continue
            # Work that has stopped needs a new epoch: after an outage, or if the cluster has withdrawn the recall.
            if assignment.is_recalled or self.begun.get(number) == assignment.epoch:
                releases[number] = self._released[number] = assignment.epoch
            else:
                self.begun[number] = assignment.epoch
                self._start(Partition(self._session, self._group, number, table))
        if releases:
            request = {
                "group": self._group,
                "member": self._number,
                "partitions": [*releases],
                "epochs": [*releases.values()],
            }
            await self._client._persist(
                f"group {self._group}", check, f"{_PARTITIONS}/release", request, is_write=True
            )

    def _record(self, error: BaseException, partition: Partition) -> None:
        """An error of the work ends this session's worker. `join` decides what follows."""
        if ends_in_order(error, partition.stopped):
            return
        earlier: BaseException | None = error
        while earlier and isinstance(earlier, cancellations(LockLost)):
            earlier = earlier.__context__
        # An error that another has replaced is only logged, because an `except` may have been handling it.
        if isinstance(earlier, Exception):
            log.warning("the work on %s has had an error", partition.name, exc_info=earlier)
        if isinstance(error, cancellations()):
            if not partition.valid:
                error = LockLost(f"{partition.name} was lost before its work ended", Outcome.UNKNOWN)
            elif partition._was_cancelled or self._are_all_cancelled:
                return
            else:
                error = RuntimeError(f"the work on {partition.name} was cancelled, but not by the client")
        log.warning("the work on %s has ended with: %r", partition.name, error)
        # The loss of one partition, or a failed last write in a move, is no reason to give up the others.
        if isinstance(error, RESTARTING) and partition.stopped.is_set() and self._goes_on():
            return
        self.errors.append(error)
        self._failure = self._failure or error

    def _start(self, partition: Partition) -> None:
        async def work() -> None:
            partition._has_begun = True
            interrupter = partition._interrupter = self._client._runtime.interrupter()
            try:
                work_for(self._outer)
                with relying_on(partition, *self._outer):
                    if not partition.stopped.is_set():
                        async with self._client._inside(partition):
                            await self._work(partition)
            except BaseException as error:
                if isinstance(error, cancellations()):
                    await self._await_other_cancellations()
                self._record(error, partition)
            finally:
                interrupter.end()
                await partition._await_work()
                partition._has_ended = True
                self._wake.set()

        self._running[partition.number] = partition
        self._client._runtime.start_work(work, f"holdfast {partition.name}")

    async def _report(self) -> None:
        client = self._client
        if not self._table or client._runtime.now() < self._reported_at + self._table._round / 3:
            return
        loads = [partition._load for partition in self._running.values() if partition._load]
        for first in range(0, len(loads), _LOADS_REPORTED_MAX):
            self._reported_at = client._runtime.now()
            request = {
                "group": self._group,
                "member": self._number,
                "loads": loads[first : first + _LOADS_REPORTED_MAX],
            }
            report = Call(f"{_PARTITIONS}/report", request, check=self._check, deadline=client._until(2))
            try:
                await client._cluster.call(report)
            except HoldfastError as error:
                log.info("cannot report the load of group %s: %s", self._group, error.message)


class Partitions(Keys):
    async def create_group(self, group: str, partitions: int, *, by_load: bool = False, split: bool = False) -> bool:
        """Creates it unless it exists, and returns whether it is new. Raises Conflict if it has other `partitions`.

        by_load: partitions move by the load that workers report.
        split: hot ones are also divided.
        """
        record = f"\0holdfast/partition/{group}/settings"
        settings = {"partitions": partitions, "assignor": "LOAD" if by_load or split else "STICKY", "split": split}
        request = {"group": group, "settings": settings, "transaction": _wire.if_missing(record)}
        if not await self.get(record) and _wire.has_succeeded(await self._write(f"{_PARTITIONS}/configure", request)):
            return True
        with contextlib.suppress(NotFound):
            if (found := (await self.partition_table(group))._initial) != partitions:
                raise Conflict(
                    f"group {group} exists with {found} partitions, not {partitions}: use that number, or another name",
                    code="EXISTS",
                )
        return False

    async def partition_table(self, group: str) -> PartitionTable:
        """The current owners. A router keeps the table, and reads it again when an owner rejects a key."""
        return PartitionTable(await self._read(_TABLE, {"group": group}))

    async def join(
        self,
        group: str,
        name: str,
        work: Work,
        *,
        stop: Stop | None = None,
        ttl: float = 10,
        metadata: Bytes = b"",
        weight: int = 1,
        zone: str = "",
        grace: float | None = None,
    ) -> None:
        """Runs `work` for each partition that this worker gets, until `stop` is set, or an exception.

            def work(partition):
                while not partition.stopped.wait(1):
                    holdfast.put(f"progress/{partition.number}", "…")    # carries the token

            holdfast.join("orders", "worker-1", work)

        Each partition has a thread or task. When it has to move, `stopped` is set; the next owner begins after `work`
        has returned. An outage stops the work, and the worker keeps its partitions. While another worker has the name
        it waits, and then gets that one's partitions.

        grace: only for asyncio. A task that has not returned so many seconds after `stopped` is cancelled.
        """
        client = self._for_worker(group)
        await client._stay(f"{_PARTITIONS}/join", {}, group, name, work, stop, ttl, metadata, weight, zone, grace)

    def _for_worker(self, group: str) -> "Partitions":
        """A worker ends with the blocks that are open around it, also if they are released in order."""
        client = self._asking_for(f"partitions of group {group}")
        client._bound = tuple(client._holds())
        return client

    async def _stay(
        self, path: str, fields: JSON, group: str, name: str, work: Work, stop: Stop | None, ttl: float,
        metadata: Bytes, weight: int, zone: str, grace: float | None,
    ) -> None:
        """Joins with these further fields, and again after each lost lease."""
        grace = math.inf if grace is None else grace
        if not grace >= 0:
            raise ValueError("grace must be at least 0 seconds, or None for no limit")
        member = {
            "name": name,
            "weight": weight,
            "zone": zone,
            "metadata": _wire.encode(metadata),
            "knows_ranges": True,
            "process": process_label(),
        }
        stop, backoff, check = stop or Never(), Backoff(self._runtime), check_of(*self._holds())
        joined: _Member | None = None
        # Those of the last session in which the worker had joined.
        errors: list[BaseException] = []

        def check_until_stop() -> float:
            if stop.is_set() and not joined:
                raise Unavailable("the worker was stopped before it had joined")
            return check()

        def check_of_resumption() -> float:
            if stop.is_set():
                raise LockLost("the worker is leaving")
            _check_open(self._holds())
            return check()

        async def serve(lease: Lease, response: JSON) -> None:
            """In one session after the other, for as long as the lease and the worker exist."""
            nonlocal joined, errors
            while True:
                session = await lease.confirmed(check_of_resumption)
                earlier, joined = joined, _Member(self, session, group, name, response, work, grace)
                if earlier:
                    joined.begun, joined.cursor = earlier.begun, earlier.cursor
                errors = joined.errors
                try:
                    return await joined.run(stop)
                except RESTARTING as error:
                    if (session.valid and not errors) or not all(isinstance(each, RESTARTING) for each in errors):
                        raise
                    lease.suspend()
                    seconds = min(lease.check(), check_of_resumption())
                    log.warning("resuming in group %s after: %s", group, error.message)
                await backoff.pause(seconds)

        while not stop.is_set():
            check()
            _check_open(self._holds())
            joined = None
            try:
                async with self._lease(ttl, check_until_stop) as lease:
                    request = {**fields, "group": group, "member": member, "lease": lease.id}
                    await serve(lease, await self._join(path, request))
            except RESTARTING as error:
                # Before the worker has joined, only a token of the parent process can be stale.
                if isinstance(error, LockLost) and error.code and not joined and self._cluster.configuration.fences:
                    raise
                if not all(isinstance(each, RESTARTING) for each in errors):
                    break
                if not stop.is_set():
                    log.warning("joining group %s again after: %s", group, error.message)
                    await backoff.pause(seconds_left(check))
        if errors:
            raise min(errors, key=lambda error: isinstance(error, RESTARTING))

    async def _join(self, path: str, request: JSON) -> JSON:
        try:
            try:
                return await self._write_for_blocks(path, request)
            except Conflict as error:
                if error.code != "TAKEN":
                    raise
            log.warning("waiting until the other worker with the name %s has left", request["member"]["name"])
            return await self._write_for_blocks(path, {**request, "wait": True})
        except (Conflict, NotFound) as error:
            # The lease may have expired meanwhile.
            if error.code not in ("EXPIRED", "TAKEN") and error._class != "give-up/lease":
                raise
            raise Unavailable(error.message) from None
