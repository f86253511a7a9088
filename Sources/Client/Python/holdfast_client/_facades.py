"""Transactions, caches and followers for threads: the objects of the core, with methods that block."""

from collections.abc import Iterator
from typing import Generic, TypeVar

from ._following import AsyncCache, AsyncFollower
from ._keys import Event, KeyValue, Listing
from ._threads import run_blocking
from ._transactions import AsyncTransaction
from ._wire import Bytes

_Value = TypeVar("_Value")


class Transaction:
    """One attempt of `transact`. Its reads see one revision and its own writes, which wait here until the end."""

    def __init__(self, core: AsyncTransaction) -> None:
        self._core = core
        self.put, self.delete, self.enqueue, self.publish = core.put, core.delete, core.enqueue, core.publish

    def get(self, key: Bytes) -> KeyValue | None:
        """None if the key does not exist. A key that this transaction has put has the revisions 0."""
        return run_blocking(self._core.get(key))

    def get_prefix(self, prefix: Bytes) -> list[KeyValue]:
        """In ascending order. A key that another client adds to them is a conflict too."""
        return run_blocking(self._core.get_prefix(prefix))


class Cache:
    """The keys of a prefix as they were at one revision, which can be behind the cluster. Reading needs no request."""

    def __init__(self, core: AsyncCache) -> None:
        self._core = core

    def get(self, key: Bytes) -> KeyValue | None:
        """None if the key does not exist. The key includes the prefix."""
        return self._core.get(key)

    def listing(self) -> Listing:
        """All keys, at one revision."""
        return self._core.listing()

    @property
    def revision(self) -> int:
        return self._core.revision

    @property
    def age(self) -> float:
        """The cache has every write that is older than so many seconds. It grows during an outage."""
        return self._core.age

    def changes(self, timeout: float | None = None) -> list[Event]:
        """Waits until keys differ from what they were at the last call, or at the beginning. For one thread at a time.

        It returns one event for each such key; none at the timeout, and once `stop` is set.
        """
        return run_blocking(self._core.changes(timeout))


class Follower(Generic[_Value]):
    """A value that the client keeps up to date. Iterating yields the current one, and then the one after each change.

    Values that last only briefly may be missing. Any thread can read `current`, and one at a time can wait.
    """

    def __init__(self, core: AsyncFollower[_Value]) -> None:
        self._core = core

    @property
    def current(self) -> _Value:
        """It needs no request. During an outage it is the last one that is known."""
        return self._core.current

    def wait(self, timeout: float | None = None) -> bool:
        """Waits for a change since the last wait, or since the beginning. False at the timeout, and at `stop`."""
        return run_blocking(self._core.wait(timeout))

    def __iter__(self) -> Iterator[_Value]:
        values = aiter(self._core)
        while True:
            try:
                value = run_blocking(values.__anext__())
            except StopAsyncIteration:
                return
            yield value
