"""Consumer groups: workers that share the messages of a topic."""

import contextlib
import math
from collections.abc import Awaitable, Callable

from . import _wire
from ._cluster import log
from ._cursors import is_of_other_history
from ._holds import RESTARTING
from ._partitions import _PARTITIONS, Partition, Partitions
from ._stop import Stop
from ._subscriptions import Message
from ._topics import Consuming, Topics, WasReset
from ._wire import Bytes
from .errors import HistoryGone

KeyOfMessage = Callable[[Message], Bytes]
# The pause of a partition whose next message was deleted, before it looks for a reset again.
_WAIT_SECONDS = 1.0


class PartitionConsumer(Consuming):
    """The messages of one partition. They end when its work has to return."""

    def __init__(self, client: Topics, topic: str, group: str, partition: Partition, key: KeyOfMessage | None) -> None:
        table = partition._table
        name = f"{group}/{partition.number}{table._consumers.get('suffix', '')}"
        super().__init__(client, topic, name, partition, partition.stopped)
        #: Has the number and the fencing token.
        self.partition = partition
        self._key, self._partitions = key, table._initial
        #: The offset whose deletion was logged last.
        self._gone: int | None = None

    async def _start(self) -> None:
        """A position must not fall behind the retention: no owner could tell whose a deleted message was."""
        status, _ = await self._client._describe(self._topic, self._stream.cursor)
        limits = (_wire.number(status.get("retention", {}), name) for name in ["messages", "bytes", "milliseconds"])
        messages, size, milliseconds = (limit or math.inf for limit in limits)
        self._backlog = (min(self._partitions, messages / 4), size / 4, min(self._partitions, milliseconds / 4000))
        await super()._start()

    async def _follow_reset_after(self, error: HistoryGone, until: float) -> bool:
        """Only this partition waits for a reset. If the worker ended, the other partitions would lose messages too."""
        try:
            return await super()._follow_reset_after(error, until)
        except HistoryGone as gone:
            if is_of_other_history(gone):
                raise
            if self._gone != self._offset:
                self._gone = self._offset
                log.warning("%s waits: %s", self.partition.name, gone.message)
        await self._runtime.signal().wait(max(0, min(until - self._runtime.now(), _WAIT_SECONDS)))
        return self._runtime.now() < until

    def _is_own(self, message: Message) -> bool:
        if self._key:
            return self.partition.contains(self._key(message))
        return message.offset % self._partitions == self.partition.number

    def _deliver(self) -> Message | None:
        return next(iter(self._take_ready(1)), None)

    async def _wait_for_next(self, until: float, has_looked: bool) -> Message | None:
        return next(iter(await self.next_batch(1, until - self._runtime.now())), None)


class Groups(Topics, Partitions):
    async def consume_group(
        self,
        topic: str,
        group: str,
        name: str,
        work: Callable[[PartitionConsumer], Awaitable[object]],
        *,
        key: KeyOfMessage | None = None,
        partitions: int = 8,
        stop: Stop | None = None,
        ttl: float = 10,
        metadata: Bytes = b"",
        weight: int = 1,
        zone: str = "",
        grace: float | None = None,
    ) -> None:
        """Joins a consumer group, and runs `work` for each partition that this worker gets, as `join` does.

            def work(messages):
                while batch := messages.next_batch(100):
                    messages.commit(Put(f"last/{messages.partition.number}", batch[-1].value))

            holdfast.consume_group("orders", "billing", "worker-1", work, key=lambda order: order.text.split()[0])

        The messages end when the work has to return, and it can still commit then. After a reset it runs again.
        `partition_table(group).owner_of(key)` finds the worker that has the messages of a key.

        key: messages with the same key are in the same partition. Without it they are divided by their offsets.
            All workers must have the same function, in every language, or messages are skipped.
        partitions: up to 1,024. It cannot be changed later.
        """

        async def consume(partition: Partition) -> None:
            while not partition.stopped.is_set():
                messages = PartitionConsumer(self, topic, group, partition, key)
                with contextlib.suppress(WasReset):
                    async with messages._running():
                        await work(messages)
                        with contextlib.suppress(*RESTARTING):
                            await messages._commit_skipped(self._runtime.now(), is_last=True)
                    return

        path = f"{_PARTITIONS}/consume"
        fields = {"topic": topic, "partitions": partitions, "key": "function" if key else ""}
        client = self._for_worker(group)
        await client._stay(path, fields, group, name, consume, stop, ttl, metadata, weight, zone, grace)
