"""The messages of a topic, and a reader of them without a stored position."""

from binascii import a2b_base64
from dataclasses import dataclass

from ._calls import Call, Check
from ._cluster import Cluster
from ._cursors import Cursor
from ._keys import Reader
from ._wire import JSON

TOPICS = "/holdfast/v1/topics"


@dataclass(frozen=True, init=False)
class Message:
    offset: int
    value: bytes
    revision: int
    #: An erased message has an empty value. Only subscriptions deliver it: consumers skip it.
    erased: bool = False

    def __init__(self, offset: int, value: bytes, revision: int, erased: bool = False) -> None:
        own = self.__dict__
        own["offset"], own["value"], own["revision"], own["erased"] = offset, value, revision, erased

    @property
    def text(self) -> str:
        return self.value.decode()


@dataclass(frozen=True)
class TopicStatus:
    #: The offsets of the oldest stored message, and of the next one that is published.
    first: int
    next: int
    #: For each consumer, and each partition of a group: the offset of the first message that it has not committed.
    positions: dict[str, int]


def description(topic: str, cursor: Cursor, check: Check) -> Call:
    if not topic:
        raise ValueError("the name of the topic is empty")
    return Call(f"{TOPICS}/describe", {"topic": topic}, headers=[cursor.header], check=check)


class Subscription(Reader[Message]):
    def __init__(self, cluster: Cluster, topic: str, offset: int, cursor: Cursor, check: Check) -> None:
        super().__init__(cluster, f"{TOPICS}/subscribe", cursor, check)
        self._topic, self._offset = topic, offset

    def _request(self) -> JSON:
        return {"topics": [{"topic": self._topic, "offset": self._offset}]}

    def _read(self, cursor: Cursor) -> Call:
        return description(self._topic, cursor, self._check_open)

    async def _take(self, response: JSON) -> None:
        for message in response.get("messages", []):
            offset, value = int(message["offset"]), a2b_base64(message.get("payload", ""))
            self._ready.append(Message(offset, value, int(message.get("revision", 0)), message.get("erased", False)))
            self._offset = offset + 1
