"""The facts, in the order in which they are reported."""

import dataclasses
import typing

FACTS = []


@dataclasses.dataclass
class Fact:
    what: str
    # What Holdfast is to do.
    wanted: str
    attempt: typing.Callable
    # There is nothing to try with etcd.
    alone: bool
    is_slow: bool


def fact(what, wanted, alone=False, is_slow=False):
    def add(attempt):
        FACTS.append(Fact(what, wanted, attempt, alone, is_slow))
        return attempt
    return add
