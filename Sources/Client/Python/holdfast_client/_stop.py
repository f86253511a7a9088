"""An orderly stop: an event of the application that ends waits."""

import math
from typing import Protocol

from ._calls import Check
from .errors import Stopped

#: How often a wait without a request looks at its `stop`. A request looks once a second.
POLL_SECONDS = 0.1
#: The same for a consumer or a feed that waits for its stream.
READER_POLL_SECONDS = 0.2


class Stop(Protocol):
    """A `threading.Event` or an `asyncio.Event`, or `stopped` of a lock or a partition."""

    def is_set(self) -> bool: ...


class Never:
    def is_set(self) -> bool:
        return False


def is_stopped(stop: Stop | None) -> bool:
    return stop is not None and stop.is_set()


def ends_in_order(error: BaseException, stop: Stop | None) -> bool:
    """Whether work that has raised this error has followed its `stop`, and has not failed."""
    return isinstance(error, Stopped) and is_stopped(stop)


def check_of_stop(stop: Stop | None, title: str) -> Check:
    def check() -> float:
        if is_stopped(stop):
            error = Stopped(f"the wait for the {title} was stopped")
            error.is_of_request = False
            raise error
        return math.inf

    return check
