"""What `under` returns, in the form in which it goes to another process."""

import dataclasses
import functools
from collections.abc import Callable
from typing import Any, NamedTuple

from ._holds import Hold
from ._scopes import Sessions
from ._settings import Settings

# Each has its own connections and request IDs, so the jobs of a process share them.
_SHARED_CLIENTS_MAX = 16
_NO_PROCESS = -1


class _Token(NamedTuple):
    name: str
    token: int
    fences: tuple[str, ...]
    cluster_id: str
    #: Empty unless the hold is known to be lost.
    reason: str


def reduce(kind: type, client: Sessions) -> tuple[Callable[..., object], tuple[object, ...]]:
    """The result of `__reduce__`. Of the login it has only what the program gave in `Settings`."""
    if not client._bound:
        raise TypeError(
            "a client cannot be pickled, because its writes would lose their tokens: "
            "pass holdfast.under(lock), or make a client in the other process"
        )
    configuration = client._cluster.configuration
    settings = dataclasses.replace(configuration.given, endpoints=configuration.urls, fences=configuration.fences)
    return _restore, (kind, settings, [_token_of(hold) for hold in client._bound])


def _token_of(hold: Hold) -> _Token:
    reason = "" if hold._is_only_a_token else hold._why_lost()
    return _Token(hold.name, hold.token, tuple(hold._fences), hold._cluster_id, reason)


@functools.lru_cache(_SHARED_CLIENTS_MAX)
def _shared_client(kind: Callable[[Settings], object], settings: Settings, cluster_id: str) -> Any:
    """A client belongs to one cluster, and a new cluster can have the addresses of an earlier one."""
    return kind(settings)


def _restore(kind: type, settings: Settings, tokens: list[_Token]) -> object:
    client = _shared_client(kind, settings, tokens[0].cluster_id)
    for token in tokens:
        hold = Hold(client._cluster, token.name, token=token.token, fences=token.fences)
        hold._process = _NO_PROCESS
        hold._cluster_id = token.cluster_id
        hold._reason = token.reason
        client = client.under(hold)
    return client
