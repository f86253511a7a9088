"""Queues: each item goes to one worker. The members find the items, and change their keys."""

import contextlib
import functools
import inspect
import math
import secrets
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field

from . import _holds, _wire
from ._calls import Call
from ._cluster import log
from ._entries import LOCKS
from ._holds import RESTARTING, Hold, Session, check_of, process_label
from ._keys import Delete, Enqueue, Put, new_item_headers
from ._locks import _WATCH_DELAY, Locks
from ._runtime import Backoff, cancellations
from ._stop import POLL_SECONDS, Stop, ends_in_order, is_stopped
from ._turns import begin_lasting, end_lasting
from ._wire import JSON, Bytes
from .errors import HoldfastError, LimitReached, LockLost, NotFound, Outcome, Unavailable

_QUEUES = "/holdfast/v1/queues"
_DELAY_SECONDS_MAX = 30
_MARK_BYTES_MAX = 96
_REASON_BYTES_MAX = 1_024


def _text(value: bytes) -> str:
    return value.decode(errors="backslashreplace")


def _exceeds_rate(error: LimitReached) -> bool:
    return error._class == "wait/rate" and error.outcome is Outcome.NOT_APPLIED


class QueueItem(Hold):
    """An item that this worker has taken. Its token is higher than that of every earlier attempt."""

    def __init__(self, session: Session, queue: str, taken: JSON) -> None:
        #: The same in all attempts, so that other systems can recognise a repeated one.
        self.id = _text(_wire.data(taken, "id"))
        name, token = f"item {self.id} of queue {queue}", _wire.number(taken, "token")
        super().__init__(session._cluster, name, session, token, [taken["fence"]])
        self.value = _wire.data(taken, "value")
        #: 1 for the first attempt.
        self.attempt = _wire.number(taken, "attempt")
        self._writes: list[Put | Delete] = []

    @property
    def text(self) -> str:
        return self.value.decode()

    def write_on_complete(self, *writes: Put | Delete) -> None:
        """Executes the writes in one step with the completion of the item, so they take effect exactly once.

            def send(item):
                item.write_on_complete(Put(f"sent/{item.id}", "yes"), Enqueue("receipts", item.value))

        If the cluster rejects them, the attempt has failed.
        """
        if not all(isinstance(write, Put | Delete) for write in writes):
            raise TypeError("only Put, Delete and Enqueue can be written on completion")
        self.check()
        self._writes += writes


@dataclass(frozen=True)
class QueueStatus:
    waiting: int
    #: A worker has them, or they wait for their next attempt.
    taken: int
    failed: int
    #: Keys below the name that are items only with `own_ids`.
    other_keys: int = 0


@dataclass(frozen=True)
class FailedItem:
    """An item that has used all its attempts."""

    id: str
    value: bytes
    #: Why the last attempt failed.
    reason: str
    _request: JSON = field(repr=False, compare=False)

    @property
    def text(self) -> str:
        return self.value.decode()


class UnfitProcess(TypeError):
    """The function is at fault, and not the item. The worker ends, and the attempt does not count."""


Process = Callable[[QueueItem], Awaitable[object]]


@dataclass(eq=False)
class _Worker:
    client: "Queues"
    queue: str
    process: Process
    stop: Stop | None
    attempts: int
    retry_delay: float | None
    own_ids: bool
    #: Attempts in a row that have not ended in order. Each costs an item one of its attempts.
    losses: int = 0
    has_reported_key: bool = False

    async def serve(self, session: Session) -> None:
        """Returns when it is stopped. After an error the lease must end, because it may have an item."""
        has_more, is_registered = True, False
        while not is_stopped(self.stop):
            if not has_more:
                is_registered = is_registered or await self._register(session)
                await self._wait(session)
            if not is_stopped(self.stop):
                has_more = await self._take(session)

    async def pause(self, seconds: float) -> None:
        runtime, until = self.client._runtime, self.client._until(seconds)
        while not is_stopped(self.stop) and runtime.now() < until:
            await runtime.signal().wait(min(until - runtime.now(), POLL_SECONDS))

    async def _register(self, session: Session) -> bool:
        """`holdfast queue list` counts the entries of this lock. Nothing else depends on it."""
        label = process_label()
        entry = {"name": f"holdfast/queues/{self.queue}", "lease": session.lease, "mode": "SHARED", "label": label}
        try:
            await self.client._cluster.call(Call(f"{LOCKS}/acquire", entry, is_write=True, check=check_of(session)))
        except HoldfastError as error:
            log.info("the workers of queue %s are listed without this one: %s", self.queue, error.message)
            return not isinstance(error, Unavailable)
        return True

    async def _wait(self, session: Session) -> None:
        holds = self.client._check(session)

        def check() -> float:
            if is_stopped(self.stop):
                raise LockLost("the worker is stopping")
            return min(holds(), POLL_SECONDS)

        request = self._request(own_ids=self.own_ids, report_other_key=not self.has_reported_key)
        waiting = Call(f"{_QUEUES}/wait", request, check=check, deadline=math.inf, silence=math.inf)
        begin_lasting(self)
        try:
            self._report(await self.client._cluster.call(waiting))
        except LockLost:
            if not is_stopped(self.stop):
                raise
        finally:
            end_lasting(self)

    def _request(self, **fields: object) -> JSON:
        return {"queue": _wire.encode(self.queue), **fields}

    def _report(self, response: JSON) -> None:
        if (key := _wire.data(response, "other_key")) and not self.has_reported_key:
            self.has_reported_key = True
            why = "it is too long: delete it" if self.own_ids else "if such keys are items, use own_ids=True"
            log.warning("the workers of queue %s leave the key %s alone; %s", self.queue, _text(key), why)

    async def _write(self, session: Session, path: str, request: JSON, is_brief: bool = False) -> JSON:
        """It waits through an outage, and for the rate of a quota, until the session is lost."""
        backoff = Backoff(self.client._runtime)
        while True:
            call = await self.client._write_call(path, request, session)
            call.deadline = self.client._until(_holds.BRIEF_SECONDS if is_brief else None)
            try:
                return await self.client._cluster.call(call)
            except LimitReached as error:
                if is_brief or not _exceeds_rate(error):
                    raise
            await backoff.pause()

    async def _take(self, session: Session) -> bool:
        """Makes one attempt, if an item is free. Returns whether more are."""
        mark = _wire.encode(f"{secrets.token_hex(8)} {process_label()}".encode(errors="replace")[:_MARK_BYTES_MAX])
        request = self._request(own_ids=self.own_ids, lease=session.lease, mark=mark)
        call = await self.client._write_call(f"{_QUEUES}/take", request, session)

        def naming(taken: JSON) -> JSON:
            return self._request(mark=mark, id=taken.get("id", ""), token=taken["token"], attempt=taken["attempt"])

        try:
            taken = await self.client._cluster.call(call)
        except LimitReached as error:
            if not _exceeds_rate(error):
                raise
            await self.pause(POLL_SECONDS)
            return True
        except cancellations(KeyboardInterrupt):
            # With the same request ID the call returns the item that it has taken.
            call.deadline = self.client._until(_holds.BRIEF_SECONDS)
            with contextlib.suppress(HoldfastError):
                if call.may_be_applied and "token" in (taken := await self.client._cluster.call(call)):
                    await self._give_back(session, naming(taken))
            raise
        self._report(taken)
        if "token" in taken:
            self.losses += 1
            await self._attempt(session, QueueItem(session, self.queue, taken), naming(taken))
            self.losses = 0
        return bool(taken.get("more"))

    async def _attempt(self, session: Session, item: QueueItem, named: JSON) -> None:
        try:
            if is_stopped(self.stop):
                return await self._give_back(session, named)
            if item.attempt > self.attempts:
                reason = f"its worker was lost in attempt {item.attempt - 1}, or allowed more attempts"
                return await self._fail(session, item, named, reason)
            try:
                await self._run(item, _wire.to_bytes(f"{self.queue}.taken/") + _wire.data(named, "id"))
                await self._complete(session, item, named)
            except BaseException as error:
                if isinstance(error, SystemExit) and not is_stopped(self.stop):
                    # Otherwise an item that makes each worker exit would stay the oldest for ever.
                    with contextlib.suppress(HoldfastError):
                        if item.valid:
                            await self._fail(session, item, named, f"SystemExit: {error}")
                    raise
                if isinstance(error, UnfitProcess) or not isinstance(error, Exception):
                    if item.valid:
                        await self._give_back(session, named)
                    raise
                if ends_in_order(error, self.stop):
                    return await self._give_back(session, named)
                self.client._check(session)()
                log.warning("attempt %d of %s has failed", item.attempt, item.name, exc_info=error)
                await self._fail(session, item, named, f"{type(error).__name__}: {error}")
        finally:
            item._lose("its attempt has ended", is_expected=True)

    async def _run(self, item: QueueItem, mark_key: bytes) -> None:
        watch = functools.partial(self.client._watch_entry, item, mark_key)
        watcher = self.client._runtime.spawn(watch, f"holdfast {item.name}", _WATCH_DELAY)
        try:
            async with self.client._inside(item):
                if not inspect.isawaitable(running := self.process(item)):
                    raise UnfitProcess("process is no coroutine function: use Client")
                await running
        finally:
            watcher.cancel()

    async def _complete(self, session: Session, item: QueueItem, named: JSON) -> None:
        writes = _wire.transaction(write._encoded() for write in item._writes)
        request = {**named, "action": "COMPLETE", "transaction": writes}
        try:
            response = await self._write(session, f"{_QUEUES}/finish", request)
        except cancellations(KeyboardInterrupt):
            # The work is done. Only one of the two requests can succeed.
            with contextlib.suppress(HoldfastError):
                await self._write(session, f"{_QUEUES}/finish", request, is_brief=True)
            raise
        if not response.get("succeeded"):
            log.warning("%s was lost before its completion: another worker may have it", item.name)

    async def _fail(self, session: Session, item: QueueItem, named: JSON, reason: str) -> None:
        path = f"{_QUEUES}/finish"
        if item.attempt >= self.attempts:
            stored = _wire.encode(reason.encode(errors="backslashreplace")[:_REASON_BYTES_MAX])
            await self._write(session, path, {**named, "action": "FAIL", "reason": stored})
            return
        doubled = min(2 ** min(item.attempt - 1, 20), _DELAY_SECONDS_MAX)
        if delay := doubled if self.retry_delay is None else self.retry_delay:
            # No client renews this lease, so the item comes back when it expires. It may have expired already.
            lease = (await self._write(session, "/v3/lease/grant", {"TTL": math.ceil(delay)}))["ID"]
            with contextlib.suppress(NotFound):
                await self._write(session, path, {**named, "action": "RELEASE", "delay_lease": lease})
                return
        await self._write(session, path, {**named, "action": "RELEASE"})

    async def _give_back(self, session: Session, named: JSON) -> None:
        try:
            await self._write(session, f"{_QUEUES}/finish", {**named, "action": "GIVE_BACK"}, is_brief=True)
        except HoldfastError as error:
            log.warning("cannot give back an item of queue %s, so its attempt may count: %s", self.queue, error.message)


class Queues(Locks):
    async def enqueue(self, queue: str, value: Bytes, *, request_id: str | None = None) -> None:
        """Adds an item to a queue. With other writes use `Enqueue`."""
        item = Enqueue(queue, value)
        request = item._message()["request_put"]
        await self._write("/v3/kv/put", request, headers=new_item_headers([item]), request_id=request_id)

    async def work(
        self,
        queue: str,
        process: Process,
        *,
        stop: Stop | None = None,
        attempts: int = 5,
        retry_delay: float | None = None,
        ttl: float = 10,
        own_ids: bool = False,
    ) -> None:
        """Runs `process` for one item after the other, oldest first, until `stop` is set. It waits through outages.

            def send(item):
                holdfast.put(f"sent/{item.id}", item.value)    # carries the token

            holdfast.work("mail", send)

        An item is complete when `process` returns. If it raises an exception, or this program fails, the item is tried
        again. It comes back at once, and keeps its attempts, after a cancellation or KeyboardInterrupt, and after
        Stopped or SystemExit once `stop` is set.

        attempts: after so many the item moves to the failed items, with its last error.
        retry_delay: the seconds after each error. By default the pauses double, from 1 to 30 seconds.
        ttl: the seconds after which the item comes back when this program has failed.
        own_ids: every key directly below `QUEUE/` is an item, unless it has a lease.
        """
        if attempts < 1 or not 0 <= (retry_delay or 0) <= 1e9:
            raise ValueError("attempts must be at least 1, and retry_delay 0 to 10^9 seconds")
        client = self._asking_for(f"items of queue {queue}")
        worker = _Worker(client, queue, process, stop, attempts, retry_delay, own_ids)
        check, backoff = client._check(), Backoff(self._runtime)
        while not is_stopped(stop):
            try:
                async with self._lease(ttl, check) as lease:
                    await worker.serve(await lease.confirmed(check, self._until(self._cluster.configuration.timeout)))
            except (*RESTARTING, NotFound) as error:
                check()
                # Only the token of an enclosing block, or of the parent process, can be stale in these calls.
                if error.code == "STALE_TOKEN":
                    raise
                log.warning("working on queue %s again after: %s", queue, error.message)
                await backoff.pause()
                if worker.losses:
                    await worker.pause(min(ttl / 2, 1) * 2 ** min(worker.losses - 1, 5))

    async def queue_status(self, queue: str, *, own_ids: bool = False) -> QueueStatus:
        """Counts the items, 5,000 at a time. Each counts once."""
        counts = dict.fromkeys(["waiting", "taken", "failed", "other_keys"], 0)
        page: JSON = {"next": ""}
        while "next" in page:
            page = await self._queue_page("status", queue, own_ids, page["next"])
            counts = {name: count + _wire.number(page, name) for name, count in counts.items()}
        return QueueStatus(**counts)

    async def failed_items(self, queue: str, *, limit: int = 100, own_ids: bool = False) -> list[FailedItem]:
        """The oldest of the items that have used all their attempts."""
        items: list[FailedItem] = []
        page: JSON = {"next": ""}
        while "next" in page and len(items) < limit:
            page = await self._queue_page("failed", queue, own_ids, page["next"], limit - len(items))
            for found in page.get("items", []):
                name, value, reason = (_wire.data(found, part) for part in ("id", "value", "reason"))
                request = {"queue": _wire.encode(queue), "id": _wire.encode(name), "revision": found["revision"]}
                items.append(FailedItem(_text(name), value, _text(reason), request))
        return items

    async def _queue_page(self, method: str, queue: str, own_ids: bool, start: str, limit: int = 0) -> JSON:
        request = {"queue": _wire.encode(queue), "own_ids": own_ids, "from": start, "limit": limit}
        return await self._read(f"{_QUEUES}/{method}", request)

    async def retry_item(self, item: FailedItem) -> bool:
        """Puts a failed item back, with all its attempts. False if it is gone, or has failed again meanwhile."""
        return bool((await self._write(f"{_QUEUES}/retry", item._request)).get("succeeded"))

    async def discard_item(self, item: FailedItem) -> bool:
        """Deletes a failed item. False if it is gone, or has failed again meanwhile."""
        return bool((await self._write(f"{_QUEUES}/retry", {**item._request, "discard": True})).get("succeeded"))
