"""Topics: messages that all readers get in one order."""

import contextlib
import functools
import math
import re
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Sequence
from typing import Literal, TypeVar

from . import _holds, _wire
from ._calls import SILENCE_SECONDS
from ._cluster import log
from ._cursors import Cursor, is_of_other_history
from ._holds import PASSING, Hold
from ._keys import Condition, Delete, Put, Reader
from ._locks import HeldLock, Locks
from ._progress import Progress
from ._runtime import Backoff
from ._stop import READER_POLL_SECONDS, Stop, is_stopped
from ._subscriptions import TOPICS, Message, Subscription, TopicStatus, description
from ._transactions import AsyncTransaction, Transactions
from ._wire import JSON, Bytes
from .errors import Conflict, HistoryGone, HoldfastError, InvalidRequest, LockLost, Outcome

_Result = TypeVar("_Result")
_PARTITIONS_MAX = 1024
# How often a consumer without messages looks for a reset.
_RESET_SECONDS = 2.0
# CommitRequest.Change. Members that do not know the number reject it.
_BATCH = 3
# A restore repeats no offset, so the readers of a topic go on after one.
_START = Cursor(accepts_restore=True)


class WasReset(LockLost):
    """The position was moved while the program had messages whose result it has not committed."""


class Consuming(Subscription):
    """Asking for the next message marks those before it as processed. Asking for a batch does not."""

    def __init__(self, client: "Topics", topic: str, name: str, lock: Hold, stop: Stop | None) -> None:
        self._client, self._name, self._stop = client.under(lock), name, stop
        super().__init__(client._cluster, topic, 0, _START, self._client._check_of_reader())
        # `topic reset` replaces the stored token. Commits also carry the fence of the lock, so its holder can adopt it.
        self._token, self._committed, self._delivered = lock.token, -1, 0
        self._look_at = client._until(_RESET_SECONDS)
        self._progress = Progress(self._runtime, name)
        #: The first message that was delivered and not processed, and whether the program commits it itself.
        self._first: int | None = None
        self._awaits_result = False
        #: A commit with a result has begun, and has not succeeded.
        self._owes_result = False
        #: Since the program last committed messages: whether it has read, and whether `next` has passed a message.
        self._has_read = self._has_passed = False
        #: The messages, bytes and seconds of other partitions after which it commits, and the same so far.
        self._backlog: tuple[float, float, float] = (1, math.inf, 0)
        self._skipped, self._skipped_bytes, self._skipped_since = 0, 0, math.inf

    @contextlib.asynccontextmanager
    async def _running(self) -> AsyncIterator[None]:
        """However the block ends, it commits the messages after which the program has asked for another one."""
        with contextlib.closing(self):
            try:
                await self._start()
                yield
            finally:
                try:
                    await self._commit_processed(self._token, self._client._until(_holds.BRIEF_SECONDS))
                finally:
                    self._progress.clear()

    async def _start(self) -> None:
        """The token is stored before the position is read, or the first commit could undo a reset."""
        token, offset, self._stream.cursor = await self._stored()
        # Without a stored position it would skip messages that are deleted before its first commit.
        self._delivered = offset if token is None else 0
        await self.commit()
        is_new, start = token is None, offset
        token, offset, cursor = await self._stored()
        self._move_to(token, offset, cursor)
        # In a full topic each publish deletes the oldest message, so the member has to choose it, and at once.
        if is_new and offset == start:
            status, self._stream.cursor = await self._client._describe(self._topic, cursor)
            self._offset = 0 if status.get("messages") else offset
            await self._stream.begin()

    async def _stored(self, deadline: float | None = None) -> tuple[int | None, int, Cursor]:
        """The token, the offset and their cursor. A new consumer has no token."""
        status, cursor = await self._client._describe(self._topic, self._stream.cursor, deadline)
        for known in status.get("consumers", []):
            if known["consumer"] == self._name:
                return _wire.number(known, "token"), _wire.number(known, "offset") or int(status["first"]), cursor
        group = re.compile(rf"{re.escape(self._name)}/([0-9]+)(-of-.*)?", re.DOTALL)
        positions = (group.fullmatch(known["consumer"]) for known in status.get("consumers", []))
        if any(found and int(found[1]) < _PARTITIONS_MAX for found in positions):
            raise Conflict(
                f"topic {self._topic} has a group {self._name}, and a consumer and a group share no position. "
                "To start with the oldest message, use another name, or delete the group: holdfast topic reset --forget"
            )
        return None, int(status["first"]), cursor

    def _move_to(self, token: int | None, offset: int, cursor: Cursor) -> None:
        self._stream.close()
        self._stream.cursor = cursor
        self._ready.clear()
        self._token, self._committed, self._delivered, self._offset = max(token or 0, self._token), -1, offset, offset

    async def _follow_reset(self, deadline: float | None = None) -> bool:
        token, offset, cursor = await self._stored(deadline)
        is_reset = token is not None and token > self._token
        if is_reset:
            awaited_result = self._awaits_result
            self._move_to(token, offset, cursor)
            self._clear_uncommitted()
            self._has_read, self._has_passed = True, False
            if awaited_result:
                raise WasReset(f"consumer {self._name} was reset before it had committed", code="STALE_TOKEN")
        return is_reset

    def _clear_uncommitted(self) -> None:
        self._progress.clear()
        self._first, self._awaits_result, self._owes_result = None, False, False
        self._skipped, self._skipped_bytes, self._skipped_since = 0, 0, math.inf

    def _begin_read(self) -> None:
        """A later commit covers all that was delivered, and so would pass these messages without their result."""
        if self._owes_result:
            raise InvalidRequest(
                f"the commit of consumer {self._name} from offset {self._first} has failed: "
                "retry it before you read on, or call commit() without writes to skip those messages"
            )
        self._has_read = True

    def _begin_result(self) -> bool:
        """False if there is nothing to have a result of: after a read without messages, or after a reset."""
        if self._first is not None:
            self._has_read = self._has_passed = False
            self._awaits_result = self._owes_result = True
        elif self._has_passed or not self._has_read:
            raise InvalidRequest(
                f"consumer {self._name} has no uncommitted message for these writes: a commit covers all messages "
                "so far, and so does asking for the next message. Commit once after each message or batch"
            )
        return self._first is not None

    async def _follow_reset_after(self, error: HistoryGone, until: float) -> bool:
        """Raises the error unless a reset has moved the position. Returns False if the time is over."""
        if is_of_other_history(error):
            raise error
        token = self._token
        if not await self._retry(self._follow_reset, until):
            return False
        if self._token == token:
            error.message += f". To continue without those messages: holdfast topic reset {self._topic} {self._name}"
            raise error
        return True

    async def _look_for_reset(self) -> None:
        with contextlib.suppress(*PASSING):
            await self._follow_reset(self._client._until(SILENCE_SECONDS))
        self._look_at = self._client._until(_RESET_SECONDS)

    async def next(self, timeout: float | None = None) -> Message | None:
        """Marks the messages before as processed. None after `timeout` seconds, or once the work has to return."""
        self._begin_read()
        until, now, progress = self._client._until(timeout), self._runtime.now, self._progress
        self._mark_processed()
        while not (message := self._next_at_once()) and not is_stopped(self._stop):
            if (seconds := min(until, progress.paused_until) - now()) <= 0:
                break
            try:
                await self._fill(seconds)
            except HistoryGone as error:
                await self._follow_reset_after(error, until)
        if message:
            return message
        # A commit notices a reset. A call that has nothing to commit must look for one before it delivers.
        has_looked = self._committed < self._delivered
        if progress.offset:
            if not await self._commit(until):
                return None
            # With the token of now, a late commit cannot undo a reset.
            progress.pause(functools.partial(self._commit_processed, self._token, math.inf))
        return await self._wait_for_next(until, has_looked)

    def _next_at_once(self) -> Message | None:
        is_paused = self._ready and self._runtime.now() < self._progress.paused_until
        if not is_paused or self._owes_result or is_stopped(self._stop):
            return None
        self._check_open()
        self._mark_processed()
        return self._deliver()

    def _mark_processed(self) -> None:
        if self._first is not None:
            self._first, self._progress.offset, self._has_passed = None, self._delivered, True

    def _deliver(self) -> Message | None:
        message = self._ready.popleft()
        self._delivered = message.offset + 1
        if message.erased:
            return None
        self._first = message.offset
        return message

    async def _wait_for_next(self, until: float, has_looked: bool) -> Message | None:
        while await self._commit(until) and not is_stopped(self._stop):
            try:
                seconds = min(until, self._look_at) - self._runtime.now()
                is_ready = await self._fill(min(seconds, READER_POLL_SECONDS) if self._stop else seconds)
            except HistoryGone as error:
                if await self._follow_reset_after(error, until):
                    continue
                break
            if is_ready and not has_looked:
                if has_looked := await self._retry(self._follow_reset, until):
                    continue
            elif is_ready:
                self._look_at = self._client._until(_RESET_SECONDS)
                if message := self._deliver():
                    return message
                continue
            elif self._runtime.now() >= self._look_at:
                await self._look_for_reset()
            if self._runtime.now() >= until:
                break
        return None

    def _is_own(self, message: Message) -> bool:
        return True

    async def next_batch(self, limit: int = 100, timeout: float | None = None) -> list[Message]:
        """Waits for a message, and returns it with those that have arrived after it. Only `commit` commits them.

        The list is empty after `timeout` seconds, at `stop`, and in a group once the work has to return.
        """
        if limit < 1:
            raise ValueError("a batch has at least one message")
        self._begin_read()
        until, now = self._client._until(timeout), self._runtime.now
        while not is_stopped(self._stop):
            if now() >= self._look_at:
                await self._look_for_reset()
            try:
                await self._fill(min(until - now(), READER_POLL_SECONDS))
            except HistoryGone as error:
                await self._follow_reset_after(error, until)
            if batch := self._take_ready(limit):
                return batch
            await self._commit_skipped(until)
            if now() >= until:
                break
        return []

    def _take_ready(self, limit: int) -> list[Message]:
        """It takes none if `_is_own` raises."""
        batch, count = list[Message](), 0
        for message in self._ready:
            count += 1
            if not message.erased and self._is_own(message):
                batch.append(message)
            if len(batch) == limit:
                break
        for _ in range(count):
            taken = self._ready.popleft()
            self._delivered, self._skipped_bytes = taken.offset + 1, self._skipped_bytes + len(taken.value)
        if count and not self._skipped:
            self._skipped_since = self._runtime.now()
        self._skipped += count
        if batch:
            self._first, self._awaits_result = self._first or batch[0].offset, True
        return batch

    async def _commit_skipped(self, until: float, is_last: bool = False) -> None:
        """The position passes the messages of other partitions, but no own one."""
        skipped = (self._skipped, self._skipped_bytes, self._runtime.now() - self._skipped_since)
        is_due = is_last or any(part >= limit for part, limit in zip(skipped, self._backlog, strict=True))
        if self._first is None and self._skipped and is_due:
            await self._commit(min(until, self._client._until(SILENCE_SECONDS)))

    async def commit(self, *writes: Put | Delete, when: Iterable[Condition] = ()) -> None:
        """Marks the messages so far as processed. It waits through an outage, until the lock is lost.

            messages.commit(Put("total", str(total)))

        The writes are executed in the same step, and so exactly once for each message. If a condition of `when` is
        false, it raises Conflict, and neither writes nor commits. Writes for messages that are committed already
        raise InvalidRequest. If an empty batch or a reset has left no message to commit, nothing is written.
        """
        if not all(isinstance(write, Put | Delete) for write in writes):
            raise TypeError("only Put, Delete and Enqueue can be written in a commit")
        when = list(when)
        if not writes and not when:
            if self._first is not None:
                self._has_read = self._has_passed = False
            await self._commit(math.inf)
        elif self._begin_result():
            # The cluster must have the messages, and what the conditions have read.
            read = Condition({"key": _wire.encode(f"\0holdfast/topic/{self._topic}\0s")}, self._stream.cursor)
            cursor = await self._client._cursor_of([read, *when])
            if not await self._commit_batch(writes, [one._message for one in when], cursor):
                raise Conflict(f"a condition is false, so consumer {self._name} has not committed")

    async def transact(
        self, function: Callable[[AsyncTransaction], Awaitable[_Result]], *, attempts: int = 50
    ) -> _Result | None:
        """Commits the messages so far in one step with a transaction, which so takes effect exactly once for each.

            messages.transact(lambda transaction: transaction.put("last", batch[-1].value))

        The function is that of the client's `transact`: it runs again after a conflict. It cannot publish, and
        `--max-txn-ops` limits its reads too. Where `commit` would write nothing, it does not run, and the result is
        None. For messages that are committed already it raises InvalidRequest.
        """
        if not self._begin_result():
            return None
        return await self._client._transact(function, attempts, self._commit_batch, self._stream.cursor)

    async def _commit_batch(self, writes: Sequence[Put | Delete], compare: Sequence[JSON], cursor: Cursor) -> bool:
        """False if a comparison fails. All its attempts have one request ID, so an error has the outcome of all."""
        request = {
            "topic": self._topic,
            "consumer": self._name,
            "change": _BATCH,
            "first": self._first,
            "offset": self._delivered,
            "token": self._token,
            "transaction": _wire.transaction((write._encoded() for write in writes), compare),
        }
        commit = await self._client._write_call(f"{TOPICS}/commit", request)
        commit.deadline, commit.headers = math.inf, [*commit.headers, cursor.header]
        try:
            response = await self._client._cluster.call(commit)
        except LockLost as error:
            if error.code == "STALE_TOKEN" and error.outcome is Outcome.NOT_APPLIED:
                await self._follow_reset()
            raise
        if not _wire.number(response, "offset"):
            return False
        self._committed = self._delivered
        self._clear_uncommitted()
        return True

    async def __anext__(self) -> Message:
        if (message := self._next_at_once() or await self.next()) is None:
            raise StopAsyncIteration
        return message

    async def _commit(self, until: float) -> bool:
        while self._committed < self._delivered:
            if not await self._retry(self._try_commit, until):
                return False
        return True

    async def _retry(self, request: Callable[[float], Awaitable[object]], until: float) -> bool:
        """Returns whether the request, which takes a deadline, has succeeded in time."""
        backoff = Backoff(self._runtime)
        while True:
            try:
                await request(max(until, self._client._until(SILENCE_SECONDS)))
                return True
            except PASSING as error:
                log.warning("consumer %s cannot commit or read its position yet: %s", self._name, error.message)
                if self._runtime.now() >= until:
                    return False
                await backoff.pause(self._check())

    async def _send_commit(self, offset: int, token: int, deadline: float) -> None:
        request = {"topic": self._topic, "consumer": self._name, "offset": offset, "token": token}
        commit = await self._client._write_call(f"{TOPICS}/commit", request)
        commit.deadline, commit.headers = deadline, [*commit.headers, self._stream.cursor.header]
        await self._client._cluster.call(commit)

    async def _commit_processed(self, token: int, deadline: float) -> None:
        """It changes nothing in this object, so it can run beside the program. The next commit raises the errors."""
        try:
            if offset := self._progress.offset:
                await self._send_commit(offset, token, deadline)
        except HoldfastError as error:
            report = log.info if isinstance(error, LockLost) else log.warning
            report("consumer %s cannot commit, so its last messages may come again: %s", self._name, error.message)

    async def _try_commit(self, deadline: float) -> None:
        try:
            await self._send_commit(self._delivered, self._token, deadline)
            self._committed = self._delivered
            self._clear_uncommitted()
        except LockLost as error:
            if error.code != "STALE_TOKEN" or not await self._follow_reset():
                raise


class Consumer(Consuming):
    """The messages of a consumer, while this process holds its lock."""

    def __init__(self, client: "Topics", topic: str, name: str, lock: HeldLock) -> None:
        super().__init__(client, topic, name, lock, lock._stop)
        #: Has the fencing token.
        self.lock = lock


class Topics(Locks, Transactions):
    async def create_topic(self, topic: str, *, max_messages: int = 0, max_bytes: int = 0, max_age: float = 0) -> bool:
        """Creates it unless it exists, and returns whether it is new. A limit of 0 is none."""
        record = f"\0holdfast/topic/{topic}\0s"
        if await self.get(record):
            return False
        limits = {"messages": max_messages, "bytes": max_bytes, "milliseconds": math.ceil(max_age * 1000)}
        request = {"topic": topic, **limits, "transaction": _wire.if_missing(record)}
        return bool((await self._write(f"{TOPICS}/configure", request)).get("created"))

    async def publish(self, topic: str, *messages: Bytes, request_id: str | None = None) -> int:
        """Appends up to 1,024 messages, each exactly once. Returns the offset of the first."""
        request = {"topic": topic, "payloads": list(map(_wire.payload, messages))}
        return int((await self._write(f"{TOPICS}/publish", request, request_id=request_id))["offset"])

    async def erase_message(self, topic: str, offset: int) -> None:
        """Erases it, also from the history and from new backups. No offset changes. It needs the role root."""
        await self._write(f"{TOPICS}/erase", {"topic": topic, "offset": offset})

    async def topic_status(self, topic: str) -> TopicStatus:
        """A consumer is behind by `next` minus its position."""
        status, _ = await self._describe(topic, _START)
        first = int(status["first"])
        positions = {one["consumer"]: _wire.number(one, "offset") or first for one in status.get("consumers", [])}
        return TopicStatus(first, int(status["next"]), positions)

    @contextlib.asynccontextmanager
    async def subscribe(
        self, topic: str, start: int | Literal["oldest", "next"] = "next"
    ) -> AsyncIterator[Reader[Message]]:
        """The messages from an offset on. Reading raises HistoryGone if the next one was deleted.

        with holdfast.subscribe("orders", "oldest") as messages:
            for message in messages:
                print(message.offset, message.text)
        """
        if start not in ("oldest", "next") and not (isinstance(start, int) and start > 0):
            raise ValueError('start must be "oldest", "next" or an offset')
        status, cursor = await self._describe(topic, _START)
        # In a topic with messages the member chooses the oldest, because each publish may delete that one.
        is_end = start == "next" or (start == "oldest" and not status.get("messages"))
        offset = start if isinstance(start, int) else int(status["next"]) if is_end else 0
        messages = Subscription(self._cluster, topic, offset, cursor, self._check_of_reader())
        with contextlib.closing(messages):
            await messages._stream.begin()
            yield messages

    @contextlib.asynccontextmanager
    async def consume(
        self, topic: str, consumer: str, *, wait: float | None = None, ttl: float = 10, stop: Stop | None = None
    ) -> AsyncIterator[Consumer]:
        """The messages that this consumer has not committed. Each is processed at least once.

            with holdfast.consume("orders", "mailer") as messages:
                for message in messages:
                    send_mail(message.text)

        Asking for the next message commits the one before; those of 5 ms share a commit. For the last one,
        call `messages.commit()` before you leave the block.
        That also takes writes, which then happen exactly once. `messages.next_batch()` returns several messages.
        Of several processes one holds the consumer's lock, and the others wait as in `lock`.
        Once `stop` is set, that wait raises Stopped, a loop over the messages commits and ends, and a batch is empty.
        """
        # A percent sign is escaped only where two names would share a lock.
        name = consumer.replace("%", "%25") if "%2F" in consumer or "%25" in consumer else consumer
        name = f"holdfast/consumers/{topic}/{name.replace('/', '%2F')}"
        async with self.lock(name, wait=wait, ttl=ttl, stop=stop) as lock:
            messages = Consumer(self, topic, consumer, lock)
            async with messages._running():
                yield messages

    async def _describe(self, topic: str, cursor: Cursor, deadline: float | None = None) -> tuple[JSON, Cursor]:
        request = description(topic, cursor, self._check())
        request.deadline = deadline
        response = await self._cluster.call(request)
        return response["topics"][0], cursor.after(response)
