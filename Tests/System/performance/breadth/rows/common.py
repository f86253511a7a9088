"""The usual sides with their peers, set-ups and floors."""

import dataclasses
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path

from children import execute
from systems import set_up, settings
from turns import Comparison, Row, Work, client_of, command, library, system_of

PYTHON_PEERS = ["kazoo@zk", "aetcd@etcd"]
PEERS = {"py": PYTHON_PEERS, "aio": PYTHON_PEERS, "swift": ["go@etcd"], "go": ["go@etcd"], "json": ["json@etcd"],
         "cli": ["cli@etcd"]}
LIBRARIES = ["py@holdfast", "aio@holdfast", "swift@holdfast"]
ALL = [*LIBRARIES, "go@holdfast", "json@holdfast", "kazoo@zk", "aetcd@etcd", "go@etcd", "json@etcd"]
ETCD_LIBRARIES = ["aetcd@etcd", "go@etcd"]
BOTH = ["holdfast", "etcd"]


def without(*clients: str) -> list[str]:
    """A word is a client, or one side."""
    return [side for side in ALL if client_of(side) not in clients and side not in clients]


def scaled(count: int, tiny: int = 1000) -> int:
    return min(count, tiny) if settings.tiny else count


def standard(feature: str, size: str, works: dict[str, Work], **options: object) -> Comparison:
    """A row for each side on Holdfast, beside those of its usual peers that take part."""

    def peers(own: str) -> list[str]:
        return [side for side in works if side.partition(" ")[0].removesuffix("-tls") in PEERS[client_of(own)]]

    rows = [Row(feature, size, own, peers(own)) for own in works if system_of(own).startswith("holdfast")]
    return Comparison(works, rows, **options)


def beside_floor(feature: str, size: str, work: Work, floor: str, time: Work, **options: object) -> Comparison:
    """The row of a command that has no peer."""
    return Comparison({"cli@holdfast": work, floor: time}, [Row(feature, size, "cli@holdfast", [floor])], **options)


def merged(first: Comparison, second: Comparison) -> Comparison:
    """Measures their common sides only once."""
    return dataclasses.replace(first, works=first.works | second.works, rows=first.rows + second.rows)


def named(words: str, works: dict[str, Work]) -> dict[str, Work]:
    return {f"{side} {words}": work for side, work in works.items()}


def each(sides: Iterable[str], operation: str, *arguments: object, **options: object) -> dict[str, Work]:
    return {side: partial(library, side, operation, *arguments, **options) for side in sides}


def both(*words: object, systems: Iterable[str] = BOTH, **options: object) -> dict[str, Work]:
    """The same command of `holdfast` and of etcdctl."""
    return {f"cli@{name}": partial(command, name, *words, **options) for name in systems}


def holdfast(*words: object, **options: object) -> Work:
    return partial(command, "holdfast", *words, **options)


def etcdctl(*words: object, **options: object) -> Work:
    return partial(command, "etcd", *words, **options)


def with_arguments(action: Callable[..., object], *more: object) -> Callable[[str], object]:
    """A set-up that lacks only the name of the system."""
    return lambda name: action(name, *more)


def total(*works: Work) -> Work:
    return lambda: sum(work()["ms"] for work in works)


@set_up
def fill(name: str, prefix: str, count: int) -> None:
    """Keys in ascending order, in transactions of 100."""
    library(f"go@{name}", "fill", prefix, count)


@set_up
def text_file(_: str, file: str, line: str, count: int, header: str = "") -> None:
    """`line` is a format for its number."""
    Path(file).write_text(header + "".join(line.format(number) + "\n" for number in range(count)))


def commit(workers: int = 1) -> float:
    return library("swift@holdfast", "put", "floor", workers=workers)["ms"]


def start_of_program(workers: int = 1) -> float:
    return execute(["sh", "-c", f"seq 200 | xargs -n1 -P{workers} /bin/true"]) / 200
