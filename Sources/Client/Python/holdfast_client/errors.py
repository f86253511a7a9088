"""The errors of the client. Each says whether its write was applied."""

import enum


class Outcome(enum.Enum):
    NOT_APPLIED = "not applied"
    #: The write may have been applied, or may still be.
    UNKNOWN = "unknown"


class HoldfastError(Exception):
    """`code` is the cluster's name for the error, such as TAKEN; empty if it has none."""

    #: False for a loss that the client has noticed by itself.
    is_of_request = True
    #: What the client does about it, as in the header Holdfast-Class.
    _class = "give-up"
    #: The changes of the request, counted from 1, that have met another owner.
    _taken_parts: tuple[int, ...] = ()

    def __init__(self, message: str, outcome: Outcome = Outcome.NOT_APPLIED, code: str = "") -> None:
        super().__init__(message)
        self.message, self.outcome, self.code = message, outcome, code

    def __str__(self) -> str:
        effect = "not applied" if self.outcome is Outcome.NOT_APPLIED else "unknown: the write may have been applied"
        return f"{self.message} ({effect})" if self.is_of_request else self.message


class Unavailable(HoldfastError):
    """No member has served the request in time. Retry later."""


class Busy(HoldfastError):
    """The cluster has confirmed that others hold the lock or lead the election, and the wait is over."""


class Stopped(HoldfastError):
    """A wait has ended because its `stop` was set."""


class LockLost(HoldfastError):
    """A session, lock, leadership or partition is lost, or may be. Stop the work that relies on it."""


class Conflict(HoldfastError):
    """The current data does not allow the request, for example because a name is taken."""


class Taken(Conflict):
    """Other owners have some of the names of `claim_all`. Nothing was claimed or written."""

    #: Each with its namespace first.
    names: tuple[tuple[str, str], ...] = ()


class NotFound(HoldfastError):
    """The topic, namespace, claim, group or lease does not exist."""


class HistoryGone(HoldfastError):
    """What a reader needs was compacted or deleted, or the cluster has lost what it has read. Read again."""


class WrongCluster(HoldfastError):
    """The endpoints lead to another cluster than this client has used, or to several. Retries do not help."""


class LimitReached(HoldfastError):
    """A quota or another limit is reached."""


class PermissionDenied(HoldfastError):
    """The login has failed, or the user lacks a permission."""


class InvalidRequest(HoldfastError):
    """The request cannot succeed as it is."""
