"""Many keys and large values."""

import json
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from children import Talker, until
from systems import bench, discard, set_up, settings, system
from turns import Comparison, Figures, Row, command, fresh, library

from harness import attempt, encode, wait_until

from .common import (
    ALL,
    BOTH,
    ETCD_LIBRARIES,
    LIBRARIES,
    beside_floor,
    both,
    each,
    etcdctl,
    fill,
    holdfast,
    merged,
    named,
    scaled,
    standard,
    text_file,
    total,
    with_arguments,
    without,
)

SLOW = ["--command-timeout", "60s"]


def large_values() -> Iterator[Comparison]:
    yield standard("put", "1 MB", each(ALL, "put-large", "large", scaled(6, 1), seconds=1))
    yield standard("get", "1 MB", each(ALL, "get-large", "large", scaled(20, 1), seconds=1))
    put = both("put", "large", stdin=Path("value"), times=3)
    yield standard("put, start to exit", "1 MB", put, prepare=large_value)
    yield standard("get, start to exit", "1 MB", both("get", "large", times=3), prepare=large_value)
    yield standard("`get -w json`", "1 MB", both("get", "large", "-w", "json", times=3), prepare=large_value)
    discard(*BOTH)


@set_up
def large_value(name: str) -> None:
    text_file(name, "value", "x" * 999_999, 1)
    command(name, "put", "large", stdin=Path("value"))


def prefixes() -> Iterator[Comparison]:
    for count in (10, scaled(10_000)):
        prefix, size = f"keys{count}/", f"{count:,} keys"
        prepare = with_arguments(fill, prefix, count)
        works = each(without("kazoo"), "prefix", prefix, count, seconds=settings.span / 2)
        comparison = standard("read a prefix", size, works, prepare=prepare)
        caches = named("cache", each(LIBRARIES, "cache", prefix, count, seconds=settings.span / 2))
        peers = {side: works[side] for side in ETCD_LIBRARIES}
        yield merged(comparison, standard("fill a cache", size, caches | peers)) if count > 10 else comparison
        for flags in ["--prefix", "--prefix -w json"]:
            yield standard(f"`get {flags}`", size, both("get", prefix, *flags.split(), times=3), prepare=prepare)
    discard(*BOTH)


def large_prefix() -> Iterator[Comparison]:
    count = scaled(500_000, 2000)
    size, options = f"{count:,} keys", {"prepare": with_arguments(fill, "large/", count)}
    works = each(without("kazoo"), "prefix", "large/", count, seconds=0)
    pages = named("pages", each(["swift@holdfast"], "pages", "large/", count, seconds=0))
    yield merged(standard("read a prefix", size, works, **options),
                 standard("read a prefix with `pages`", size, pages | {"go@etcd": works["go@etcd"]}))
    for flags in ["--prefix", "--prefix -w json", "--prefix --keys-only", "--prefix --limit 10"]:
        yield standard(f"`get {flags}`", size, both("get", "large/", *flags.split(), *SLOW), **options)
    yield standard("`del --prefix`", size, both("del", "large/", "--prefix", *SLOW), turns=1, **options)
    discard(*BOTH)


def start_feed(feed: str) -> str:
    """Stores the position of a new feed."""
    follower = Talker(system("holdfast").cli("feed", "follow", feed, "feed/", "--prefix", "--", "cat"))
    leader = system("holdfast").cluster.leader()
    until("the feed has a position", lambda: leader.get(f"holdfast/feeds/{feed}"))
    follower.process.terminate()
    follower.process.wait()
    return feed


@set_up
def feed_keys(name: str, count: int) -> list[str]:
    """Returns feeds that have begun before the keys were written, and so get those as changes."""
    feeds = [start_feed(fresh()) for _ in range(5 * settings.turns)] if name == "holdfast" else []
    fill(name, "feed/", count)
    return feeds


@set_up
def index(name: str, count: int) -> None:
    """A feed that has all keys, and the listing of an index without differences."""
    feed_keys(name, count)
    start_feed("index")
    value = encode("x" * 64)
    lines = (json.dumps({"key": encode(f"feed/{number:010}"), "value": value}) + "\n" for number in range(count))
    Path("index.jsonl").write_text("".join(lines))


@set_up
def mirror(name: str, count: int) -> list[str]:
    """Returns the flags of both sites."""
    feed_keys(name, count)
    system(name).cleanup.callback(discard, "holdfast-mirror")
    sites = ["--from", system(name).cluster.endpoints, "--to", system("holdfast-mirror").cluster.endpoints]
    lab = bench().lab
    system(name).cleanup.callback(lab.start("mirror", lab.holdfast, "mirror", "start", *sites, "--allow-no-auth").kill)
    wait_until("the mirror has a copy", lambda: attempt(lab.holdfast, "mirror", "verify", *sites).returncode == 0)
    return sites


@set_up
def exported(name: str, count: int) -> int:
    """Returns a revision that has all keys."""
    feed_keys(name, count)
    if name == "holdfast":
        command(name, "export", "feed/", "feed.jsonl")
    return system(name).cluster.leader().revision()


def feeds_and_copies() -> Iterator[Comparison]:
    """etcd has no feeds. Its side reads the changes with a watch, and the snapshot as a prefix."""
    count = scaled(50_000)
    size, options = f"{count:,} keys", {"prepare": with_arguments(feed_keys, count)}
    watch = named("watch", each(ETCD_LIBRARIES, "watch-replay", "feed/", count))
    watch["cli@etcd watch"] = etcdctl("watch", "feed/", "--prefix", "--rev", 1, lines=3 * count)
    read = named("get", each(ETCD_LIBRARIES, "prefix", "feed/", count, seconds=0))
    read["cli@etcd get -w json"] = etcdctl("get", "feed/", "--prefix", "-w", "json")

    def follow(side: str, operation: str, *flags: object) -> Figures:
        feed = feed_keys("holdfast", count).pop() if operation == "feed-changes" else fresh()
        if side == "cli@holdfast":
            return command("holdfast", "feed", "follow", feed, "feed/", "--prefix", *flags, "--", "cat", lines=count)
        return library(side, operation, feed, count)

    replay = each(without("kazoo"), "watch-replay", "feed/", count)
    replay |= both("watch", "feed/", "--prefix", "--rev", 1, lines=3 * count)
    yield standard("watch, events from history", f"{count:,}", replay, **options)
    for part, peers in [("changes", watch), ("snapshot", read)]:
        works = {side: partial(follow, side, f"feed-{part}") for side in [*LIBRARIES, "cli@holdfast"]}
        yield standard(f"follow a feed, {part}", size, works | peers, **options)
    works = {"cli@holdfast": partial(follow, "cli@holdfast", "feed-changes", "--batch", 10_000)}
    yield standard("`feed follow --batch 10000`, changes", size, works | watch, **options)

    floor, get = "floor: two reads of the keys", holdfast("get", "feed/", "--prefix", "-w", "json")
    for feature, prepare, verify in [
            ("`feed verify`", index, holdfast("feed", "verify", "index", "--", "cat", "index.jsonl")),
            ("`mirror verify`", mirror, lambda: command("holdfast", "mirror", "verify", *mirror("holdfast", count)))]:
        yield beside_floor(feature, size, verify, floor, total(get, get), prepare=with_arguments(prepare, count))
    discard("holdfast")
    yield from copies(count, read)
    discard(*BOTH)


def copies(count: int, read: dict) -> Iterator[Comparison]:
    """For `import` etcd's side writes the keys in transactions of 100, and for `undo` it reads them first."""

    def after_deletion(*words: object) -> Figures:
        command("holdfast", "del", "feed/", "--prefix")
        result = command("holdfast", *words, "--yes")
        # It fails unless all keys are back.
        command("holdfast", "get", "feed/", "--prefix", lines=2 * count)
        return result

    size, options = f"{count:,} keys", {"prepare": with_arguments(exported, count)}
    yield standard("`export`", size, {"cli@holdfast": holdfast("export", "feed/", "{}.jsonl")} | read, **options)
    write = partial(library, "go@etcd", "fill", None, count)
    works = {"cli@holdfast import": partial(after_deletion, "import", "feed.jsonl"), "go@etcd transactions": write,
             "cli@holdfast undo": lambda: after_deletion("undo", "feed/", "--to-revision", exported("holdfast", count)),
             "go@etcd get and transactions": total(read["go@etcd get"], write)}
    rows = [Row("`import --yes`", size, "cli@holdfast import", ["go@etcd transactions"]),
            Row("`undo --yes`", size, "cli@holdfast undo", ["go@etcd get and transactions"])]
    yield Comparison(works, rows, **options)


def names() -> Iterator[Comparison]:
    """The peers create as many keys or nodes in transactions, and list them."""
    count = scaled(200_000)
    size = f"{count:,} names"

    def table(name: str) -> None:
        if name == "holdfast":
            text_file(name, "names.csv", "name{0:010},account-{0}", count, "name,owner\n")

    @set_up
    def load(name: str, namespace: str = "plain", *steps: str) -> Figures:
        if name != "holdfast":
            return library("go@etcd", "fill", "plain/", count, 4)
        table(name)
        command(name, "unique", "configure", namespace, *steps)
        return command(name, "unique", "import", namespace, "names.csv")

    peers = {"go@etcd transactions": partial(load, "etcd"),
             "kazoo@zk transactions": partial(library, "kazoo@zk", "fill", None, count)}
    imports = {
        "`unique import`": partial(load, "holdfast"),
        "`unique import`, unicode and lookalike": partial(load, "holdfast", "typed", "--steps", "unicode,lookalike"),
        "`unique import --dry-run`":
            lambda: (load("holdfast"), command("holdfast", "unique", "import", "plain", "names.csv", "--dry-run"))[1]}
    works = {f"cli@holdfast {feature}": work for feature, work in imports.items()}
    rows = [Row(feature, size, f"cli@holdfast {feature}", list(peers)) for feature in imports]
    yield Comparison(works | peers, rows, prepare=table, turns=1, seconds=60)
    for words, flags in [("list", []), ("export", []), ("list -w json", ["-w", "json"])]:
        works = {"cli@holdfast": holdfast("unique", *words.split(), "plain"),
                 "cli@etcd get": etcdctl("get", "plain/", "--prefix", *flags)}
        yield standard(f"`unique {words}`", size, works, prepare=load)
    works = {"cli@holdfast": holdfast("unique", "remove", "plain", "--force"),
             "cli@etcd del": etcdctl("del", "plain/", "--prefix", *SLOW)}
    yield standard("`unique remove --force`", size, works, prepare=load, turns=1)
    discard(*BOTH)
