"""Keeps the clients of a test away from the cluster that the environment named before the test."""

import contextlib
from collections.abc import Callable, Iterator

from ._settings import Settings
from .errors import InvalidRequest

#: One object for each test that is running with a cluster of its own.
_tests: list[object] = []


@contextlib.contextmanager
def isolated_test() -> Iterator[None]:
    _tests.append(test := object())
    try:
        yield
    finally:
        _tests.remove(test)


def check_of_endpoints(settings: Settings) -> Callable[[], None]:
    """For a client that is made now. It raises during later tests, if the endpoints are from the environment."""
    made_in = _tests[:]

    def check() -> None:
        if _tests and _tests != made_in and settings.endpoints is None:
            raise InvalidRequest(
                "this client was made before the test's cluster, and would use another one: make it during the test, "
                "or replace it by the fixture `holdfast`. To use the other cluster, give the client its endpoints"
            )

    return check
