"""A call, and the check that can end it."""

import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ._wire import JSON, request_id
from .errors import HoldfastError

#: After so much silence a call goes to another member in any term, and a stream asks whether its member is healthy.
SILENCE_SECONDS = 1.0

#: Raises if a wait must not go on. Otherwise it returns the seconds after which it will, unless a lease is renewed.
Check = Callable[[], float]


def unchecked() -> float:
    return math.inf


def seconds_left(check: Check) -> float:
    try:
        return check()
    except HoldfastError:
        return 0


@dataclass
class Call:
    path: str
    message: JSON
    is_write: bool = False
    #: With a request ID the cluster executes a write once. One without must be harmless to repeat.
    takes_id: bool = True
    headers: Sequence[str] = ()
    #: Whether the headers have a fencing token.
    is_fenced: bool = False
    #: Runs before each attempt and while the call waits.
    check: Check = unchecked
    #: By default the timeout of the client, from the start of the call.
    deadline: float | None = None
    #: How long a member may be silent. With infinity it must only be healthy.
    silence: float = SILENCE_SECONDS
    #: For how long the request lets the member wait. That is no silence.
    delay: float = 0
    #: The login to use while the cluster accepts it, and afterwards the one that was used.
    login: str | None = None
    #: Runs after each attempt was sent, while the member works on it.
    meanwhile: Callable[[], None] | None = None
    request_id: str = ""
    #: When the attempt that has succeeded was sent.
    sent_at: float = 0
    may_be_applied: bool = False
    #: Why the last attempt has failed.
    trouble: str = ""

    def use_id(self, text: str) -> None:
        """Gives a write a request ID of the application, with which another process may have sent it before."""
        self.request_id, self.takes_id, self.may_be_applied = request_id(text), False, True
        # etcd would ignore the ID, as it does a token.
        self.is_fenced = True
