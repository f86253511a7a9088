"""Topics and queues."""

import time
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from children import execute
from systems import bench, discard, set_up, settings, system
from turns import Comparison, Figures, Row, Work, command, fresh, library, observed, system_of

from .common import (
    BOTH,
    ETCD_LIBRARIES,
    LIBRARIES,
    beside_floor,
    both,
    commit,
    each,
    etcdctl,
    fill,
    holdfast,
    merged,
    named,
    scaled,
    standard,
    start_of_program,
    text_file,
    with_arguments,
)

PROGRAM_FLOOR = "floor: a program and a commit"


def program_floor(workers: int = 1) -> float:
    return start_of_program(workers) + commit(workers)


def publish(topic: str, count: int) -> Figures:
    text_file("holdfast", f"messages{count}", "x" * 64, count)
    command("holdfast", "topic", "configure", topic)
    return command("holdfast", "topic", "publish", topic, "--lines", stdin=Path(f"messages{count}"))


@set_up
def events(name: str, count: int) -> None:
    publish("events", count) if name == "holdfast" else fill(name, "events/", count)


def consume(messages: int, *flags: object, program: str = "/bin/echo") -> Work:
    return holdfast("topic", "consume", "events", "{}", *flags, "--", program, lines=messages, each=messages)


def topics() -> Iterator[Comparison]:
    """etcd has no topics. Its side writes keys in transactions of 100, and reads them with a watch."""
    count = scaled(100_000)
    size, options = f"{count:,} messages", {"prepare": with_arguments(events, count)}
    subscribe = partial(holdfast, "topic", "subscribe", "events", "--no-follow")
    works = each(LIBRARIES, "subscribe", "events", count) | {"cli@holdfast": subscribe("--from", "oldest")}
    works |= named("watch", each(ETCD_LIBRARIES, "watch-replay", "events/", count))
    works["cli@etcd watch"] = etcdctl("watch", "events/", "--prefix", "--rev", 1, lines=3 * count)
    comparison = standard("subscribe", size, works, **options)
    for flags, more in [("-w json", ["--from", "oldest"]), ("--consumer", ["{}"])]:
        comparison.works[f"cli@holdfast {flags}"] = subscribe(*flags.split(), *more)
        comparison.rows.append(Row(f"`subscribe {flags}`", size, f"cli@holdfast {flags}", ["cli@etcd watch"]))
    yield comparison

    alone, group = "consume, for each message", "consume in a group of 8, for each message"
    peers = named("watch", each(ETCD_LIBRARIES, "watch-replay", "events/", count, each=count))
    groups = named("group", each(LIBRARIES, "consume-group", "events", count, 8, 1))
    yield merged(standard(alone, size, each(LIBRARIES, "consume", "events", count, each=count) | peers, **options),
                 standard(group, size, groups | peers))

    few = scaled(300, 20)
    for feature, work, floor, time_of_floor in [
            (alone, consume(few), PROGRAM_FLOOR, program_floor),
            (group, consume(2 * few, "--group"), f"{PROGRAM_FLOOR}, 8 at a time", partial(program_floor, 8)),
            ("`consume --batch 1000`, for each message", consume(count, "--batch", 1000, program="/bin/cat"),
             f"{PROGRAM_FLOOR} for 1,000", lambda: program_floor() / 1000)]:
        yield beside_floor(feature, size, work, floor, time_of_floor, **options)

    works = each(["py@holdfast", "swift@holdfast"], "publish", None, count)
    works["cli@holdfast"] = lambda: publish(fresh(), count)
    rows = [Row("publish in batches", size, side, ["go@etcd transactions"]) for side in works]
    yield Comparison(works | {"go@etcd transactions": partial(library, "go@etcd", "fill", None, count)}, rows)
    discard(*BOTH)


@set_up
def crowd(name: str, processes: int, messages: int) -> None:
    events(name, messages)
    script = f"trap 'kill $all; wait; exit' TERM; for i in $(seq {processes}); do sleep 600 & all=\"$all $!\"; done"
    shell = bench().lab.start("crowd", "sh", "-c", f"{script}; echo ready; wait")
    system(name).cleanup.callback(shell.stop)
    shell.wait_for_output("ready")
    time.sleep(0.5)


def busy_host() -> Iterator[Comparison]:
    """The commands that run a program, beside idle processes that have nothing to do with them."""
    others, few = scaled(2000, 20), scaled(100, 10)
    size, options = f"{others:,} other processes on the host", {"prepare": lambda _: crowd("holdfast", others, few)}
    yield beside_floor("consume, for each message", size, consume(few), PROGRAM_FLOOR, program_floor, **options)
    yield standard("`lock NAME -- true`", size, both("lock", "l", "--", "true", times=5), **options)
    discard("holdfast")


def new_queue(name: str, backlog: int) -> str:
    side, workers = ("kazoo@zk", 1) if name == "zk" else (f"go@{name}", 4)
    library(side, "fill-queue", queue := fresh(), backlog, workers)
    return queue


long_queue = set_up(new_queue)


def queue_work(backlog: int, workers: int, is_long: bool) -> Comparison:
    queue = long_queue if is_long else new_queue

    def work(side: str) -> Figures:
        return library(side, "queue-work", queue(system_of(side), backlog), scaled(600, 32), workers, 2 * settings.span)

    def commands() -> Figures:
        items = scaled(200 if workers == 1 else 40, 2)
        line = system("holdfast").cli("queue", "work", queue("holdfast", backlog), "--limit", items, "--", "/bin/true")
        script = ["sh", "-c", f'seq {workers} | xargs -I{{}} -P{workers} "$@"', "sh", *line]
        return observed("holdfast", lambda: {"ms": execute(script) / workers / items, "ops": workers * items})

    feature, size = "queue work, for each item", f"{workers} worker{'s' * (workers > 1)}, backlog {backlog:,}"
    floor, with_program = "floor: two commits", "floor: two commits and a program"
    rows = [Row(feature, f"{size}, beside the floor", "swift@holdfast", [floor]),
            Row(feature, f"{size}, beside the floor", "cli@holdfast", [with_program])]
    # The peers' workers read the whole queue for each item.
    if workers == 1 or not is_long:
        rows += [Row(feature, size, side, ["go@etcd", "kazoo@zk"] if "swift" in side else ["kazoo@zk"])
                 for side in LIBRARIES]
    works = {side: partial(work, side) for side in [*LIBRARIES, "go@etcd", "kazoo@zk"]}
    works |= {"cli@holdfast": commands, floor: lambda: 2 * commit(workers),
              with_program: lambda: 2 * commit(workers) + start_of_program(workers)}
    return Comparison(works, rows, prepare=lambda name: is_long and long_queue(name, backlog))


def queues() -> Iterator[Comparison]:
    """Only kazoo's LockingQueue has the same guarantee. etcd's recipe loses the item of a worker that fails."""
    rows = [Row("queue put", "one at a time", side, ["go@etcd", "kazoo@zk"] if "swift" in side else ["kazoo@zk"])
            for side in LIBRARIES]
    yield Comparison(each([*LIBRARIES, "go@etcd", "kazoo@zk"], "queue-put"), rows)
    backlog = scaled(100_000, 2000)
    for workers in (1, scaled(16, 4)):
        yield queue_work(1000, workers, is_long=False)
        yield queue_work(backlog, workers, is_long=True)
    works = {"cli@holdfast": lambda: command("holdfast", "queue", "status", long_queue("holdfast", backlog)),
             "cli@etcd get --count-only": lambda: command("etcd", "get", long_queue("etcd", backlog) + "/", "--prefix",
                                                          "--count-only", "-w", "fields")}
    yield standard("`queue status`", f"backlog {backlog:,}", works, prepare=with_arguments(long_queue, backlog))
    discard(*BOTH)
