"""A client of Holdfast: fenced locks, elections, keys, unique names, topics, queues and partitions.

    with Client() as holdfast:                      # HOLDFAST_ENDPOINTS
        with holdfast.lock("jobs/nightly") as lock:
            holdfast.put("jobs/last", "today")      # carries the token
            lock.check()                            # raises LockLost

`AsyncClient` has the same methods for asyncio.

The modules with a leading underscore are the core. It is written as coroutines that use only a `_runtime.Runtime`
for sockets, time and tasks. `aio` and `_threads` each provide one. `_blocks` decides which tokens a write carries.
"""

from typing import TYPE_CHECKING

from ._facades import Cache, Follower, Transaction
from ._feeds import Writes
from ._following import AsyncCache, AsyncFollower
from ._groups import PartitionConsumer
from ._holds import Hold, Session
from ._keys import Condition, Delete, Enqueue, Event, Get, KeyValue, Listing, Put, Reader, TransactionResult
from ._locks import HeldLock
from ._names import Claim
from ._partitions import Partition
from ._queues import FailedItem, QueueItem, QueueStatus
from ._routing import Member, PartitionTable
from ._settings import Settings
from ._stop import Stop
from ._subscriptions import Message, TopicStatus
from ._topics import Consumer
from ._transactions import AsyncTransaction
from ._wire import Bytes
from .blocking import Client, Items, Messages, PartitionMessages
from .database import fence_transaction, fence_transaction_async
from .errors import (
    Busy,
    Conflict,
    HistoryGone,
    HoldfastError,
    InvalidRequest,
    LimitReached,
    LockLost,
    NotFound,
    Outcome,
    PermissionDenied,
    Stopped,
    Taken,
    Unavailable,
    WrongCluster,
)
from .web import ASGIMiddleware, WSGIMiddleware

if TYPE_CHECKING:
    from .aio import AsyncClient
else:

    def __getattr__(name: str) -> object:
        """A program with threads need not wait for the import of asyncio."""
        if name != "AsyncClient":
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        from .aio import AsyncClient

        return AsyncClient


__all__ = [
    "ASGIMiddleware", "AsyncCache", "AsyncClient", "AsyncFollower", "AsyncTransaction", "Busy", "Bytes", "Cache",
    "Claim", "Client", "Condition", "Conflict", "Consumer", "Delete", "Enqueue", "Event", "FailedItem", "Follower",
    "Get", "HeldLock", "HistoryGone", "Hold", "HoldfastError", "InvalidRequest", "Items", "KeyValue", "LimitReached",
    "Listing", "LockLost", "Member", "Message", "Messages", "NotFound", "Outcome", "Partition", "PartitionConsumer",
    "PartitionMessages", "PartitionTable", "PermissionDenied", "Put", "QueueItem", "QueueStatus", "Reader", "Session",
    "Settings", "Stop", "Stopped", "Taken", "TopicStatus", "Transaction", "TransactionResult", "Unavailable",
    "WSGIMiddleware", "Writes", "WrongCluster", "fence_transaction", "fence_transaction_async",
]
