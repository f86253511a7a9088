"""Topics: messages that all readers get in one order."""

import contextlib
import math
from collections.abc import AsyncIterator, Callable
from dataclasses import dataclass
from typing import Literal

from . import _wire
from ._cluster import SILENCE_SECONDS, Cluster, log
from ._holds import PASSING, Hold
from ._keys import Reader
from ._locks import Locks
from ._runtime import Backoff
from ._wire import JSON, Bytes
from .errors import HistoryGone

_TOPICS = "/holdfast/v1/topics"


@dataclass(frozen=True)
class Message:
    offset: int
    value: bytes
    revision: int

    @property
    def text(self) -> str:
        return self.value.decode()


class _Subscription(Reader[Message]):
    def __init__(self, cluster: Cluster, topic: str, offset: int, check: Callable[[], None]) -> None:
        super().__init__(cluster, f"{_TOPICS}/subscribe", check)
        self._topic, self._offset = topic, offset

    def _request(self) -> JSON:
        return {"topics": [{"topic": self._topic, "offset": self._offset}]}

    async def _take(self, response: JSON) -> None:
        for message in response.get("messages", []):
            offset = int(message["offset"])
            self._ready.append(Message(offset, _wire.data(message, "payload"), _wire.number(message, "revision")))
            self._offset = offset + 1


class Consumer(_Subscription):
    """Asking for the next message commits the one before it."""

    def __init__(self, client: "Topics", topic: str, name: str, offset: int, lock: Hold) -> None:
        super().__init__(client._cluster, topic, offset, lock.check)
        #: Has the fencing token.
        self.lock = lock
        self._client, self._name = client.under(lock), name
        self._committed, self._delivered = 0, offset

    async def next(self, timeout: float | None = None) -> Message | None:
        until = self._client._until(timeout)
        if not await self._commit(until):
            return None
        try:
            message = await super().next(None if timeout is None else until - self._runtime.now())
        except HistoryGone as error:
            error.message += f". To continue without those messages: holdfast topic reset {self._topic} {self._name}"
            raise
        self._delivered = message.offset + 1 if message else self._delivered
        return message

    async def commit(self) -> None:
        """Marks the messages so far as processed. It waits through an outage, until the lock is lost."""
        await self._commit(math.inf)

    async def _commit(self, until: float) -> bool:
        request = {"topic": self._topic, "consumer": self._name, "offset": self._delivered, "token": self.lock.token}
        backoff = Backoff(self._runtime)
        while self._committed < self._delivered:
            commit = await self._client._write_call(f"{_TOPICS}/commit", request)
            commit.deadline = max(until, self._client._until(SILENCE_SECONDS))
            try:
                await self._client._cluster.call(commit)
                self._committed = self._delivered
            except PASSING as error:
                log.warning("consumer %s cannot commit yet: %s", self._name, error.message)
                if self._runtime.now() >= until:
                    return False
                await backoff.pause()
        return True


class Topics(Locks):
    async def create_topic(self, topic: str, *, max_messages: int = 0, max_bytes: int = 0, max_age: float = 0) -> bool:
        """Creates it unless it exists, and returns whether it is new. A limit of 0 is none."""
        record = f"\0holdfast/topic/{topic}\0s"
        if await self.get(record):
            return False
        limits = {"messages": max_messages, "bytes": max_bytes, "milliseconds": math.ceil(max_age * 1000)}
        request = {"topic": topic, **limits, "transaction": _wire.if_missing(record)}
        return bool((await self._write(f"{_TOPICS}/configure", request)).get("created"))

    async def publish(self, topic: str, *messages: Bytes) -> int:
        """Appends up to 1,024 messages, each exactly once. Returns the offset of the first."""
        request = {"topic": topic, "payloads": list(map(_wire.encode, messages))}
        return int((await self._write(f"{_TOPICS}/publish", request))["offset"])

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
        status = await self._describe(topic)
        # In a topic with messages the member chooses the oldest, because each publish may delete that one.
        is_end = start == "next" or (start == "oldest" and not status.get("messages"))
        offset = start if isinstance(start, int) else int(status["next"]) if is_end else 0
        with contextlib.closing(_Subscription(self._cluster, topic, offset, self._check())) as messages:
            yield messages

    @contextlib.asynccontextmanager
    async def consume(
        self, topic: str, consumer: str, *, wait: float | None = None, ttl: float = 10
    ) -> AsyncIterator[Consumer]:
        """The messages that this consumer has not committed. Each is processed at least once.

            with holdfast.consume("orders", "mailer") as messages:
                for message in messages:
                    send_mail(message.text)

        Asking for the next message commits the one before. Before a `break`, call `messages.commit()`.
        Of several processes one holds the consumer's lock, and the others wait as in `lock`.
        """
        async with self.lock(f"holdfast/consumers/{topic}/{consumer.replace('/', '%2F')}", wait=wait, ttl=ttl) as lock:
            status = await self._describe(topic)
            if any(known["consumer"] == consumer for known in status.get("consumers", [])):
                # The token is stored before the position is read, or the first commit could undo a reset.
                await self._write(f"{_TOPICS}/commit", {"topic": topic, "consumer": consumer, "token": lock.token})
                status = await self._describe(topic)
            offsets = {known["consumer"]: _wire.number(known, "offset") for known in status.get("consumers", [])}
            offset = offsets.get(consumer) or int(status["first"])
            with contextlib.closing(Consumer(self, topic, consumer, offset, lock)) as messages:
                # Without a stored position it would skip messages that are deleted before its first commit.
                await messages.commit()
                yield messages

    async def _describe(self, topic: str) -> JSON:
        if not topic:
            raise ValueError("the name of the topic is empty")
        status: JSON = (await self._read(f"{_TOPICS}/describe", {"topic": topic}))["topics"][0]
        return status
