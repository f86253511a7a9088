"""Caches, followers, transactions, feeds and campaigns of the Python client under seeded faults, with a test clock.

PYTHON_SEEDS  twice the number of seeds for each kind of run (15)
"""

import itertools
import threading
from unittest import mock

from cursors import new_client
from holdfast_client import Delete, Put, Stopped, _campaigns, _entries, _feeds, _following, _keys, _transactions, _wire
from service_runs import EVENTS, CacheRun, CampaignRun, FeedRun, Run, TableRun, TransactionRun
from simulated import SEEDS, without_header

from harness import Failure, expect

HALF, QUARTER = (SEEDS[: len(SEEDS) // part + 1] for part in [2, 4])


def play(kind, events=EVENTS, seeds=HALF):
    """Returns the average count of a run."""
    count = 0
    for seed in seeds:
        with mock.patch.object(_keys, "_PAGE_KEYS", 2), mock.patch.object(_feeds, "_EVENTS_MAX", 4):
            try:
                count += kind(seed, events).play()
            except Failure as failure:
                raise Failure(f"seed {seed}: {failure}") from None
    return count / len(seeds)


def test_cache(_):
    expect("a cache has one revision, reports all differences, and knows its age", play(CacheRun) > 10)


def test_table(_):
    expect("a router's table becomes current", play(TableRun) > 10)


def check_reused_revision():
    async def copy(transaction):
        read = await transaction.get("key")
        if read.text == "lost":
            run.model.replace("set-back")
            run.model.write({b"key": b"new"})
        transaction.put("copy", read.value)

    run = Run(0)
    run.model.write({b"key": b"lost"})
    run.runtime.start(new_client(run.runtime).transact(copy))
    run.advance(60)
    if run.model.values(b"copy") != {b"copy": b"new"}:
        raise Failure("a transaction has committed what it had read before a set-back")


def test_second_read_of_a_key(_):
    async def read_twice(transaction):
        values.append((await transaction.get("key")).text)
        run.model.write({b"key": b"new"})
        run.model.compact()
        values.append((await transaction.get("key")).text)

    run, values = Run(0), []
    run.model.write({b"key": b"old"})
    run.runtime.start(new_client(run.runtime).transact(read_twice))
    run.advance(60)
    expect("it needs no request, so a compaction does not end the attempt", values, ["old", "old"])


def test_transactions(_):
    check_reused_revision()
    expect("transactions are serializable", play(TransactionRun) > 10)


def test_feeds(_):
    for events in [EVENTS, ["outage"], ["move", "restore", "compaction"]]:
        expect(f"each change is committed once: {sorted(set(events))}", play(FeedRun, events, QUARTER) > 10)


def test_campaigns(_):
    expect("a campaign outlasts all losses, and ends in order", play(CampaignRun) > 2)


def check_stop_of_waits():
    waits = {
        "lock": lambda client, stop: client.lock("job", stop=stop),
        "leadership": lambda client, stop: client.leadership("job", stop=stop),
        "consumer": lambda client, stop: client.consume("t", "c", stop=stop),
    }
    for (name, block), fault, stop_at in itertools.product(waits.items(), ["", "dead", "no leader"], [0, 0.1, 30]):
        run, stop, ends = Run(0), threading.Event(), []

        async def wait(run=run, block=block, stop=stop, ends=ends):
            try:
                async with block(new_client(run.runtime), stop):
                    pass
            except Stopped as error:
                ends.append((run.world.time, error.outcome.value))

        run.model.locks_acquire({"lease": run.model.lease_grant({"TTL": 600})["ID"], "try_only": False})
        run.world.after(stop_at, stop.set)
        run.world.after(5, lambda run=run, fault=fault: run.set_faults(fault))
        run.world.after(50, lambda run=run: run.set_faults(""))
        run.runtime.start(wait())
        run.advance(100)
        seconds = 6 if fault and stop_at > 5 else 1.2
        found = [(time < stop_at + seconds, outcome) for time, outcome in ends], len(run.model.queue)
        for task in run.runtime.tasks:
            task.cancel()
        run.advance(100)
        if found != ([(True, "not applied")], 1):
            raise Failure(f"the wait for a {name} does not end at a stop after {stop_at} s, fault {fault!r}: {found}")


def test_stop_of_waits(_):
    check_stop_of_waits()
    expect("a stop ends each wait, also in an outage, and leaves no entry", True)


def test_positions(_):
    position = _feeds.Position
    for text, expected in {
        "7 6b 6c #1a-2-9": position(7, b"k", b"l", 0, "1a-2-9"),
        "7 6b 6c +3 #1a-2-9": position(7, b"k", b"l", 3, "1a-2-9"),
        "7 6b ": position(7, b"k", b""),
    }.items():
        expect(f"the position {text!r}", (position.decode(text.encode()), expected.encode()), (expected, text))
    expect("one of release 0.3.0", position.decode(b"7 6b 6c @00000001000000ff").cursor, "ff-0-0")
    expect("others are none", {position.decode(text) for text in [b"", b"7", b"7 6 6c", b"x 6b 6c", b"\xff"]}, {None})


def test_last_write_of_each_key(_):
    keys = [b"\0", b"a", b"a/", b"a/1", b"a/1\0", b"a/2", b"a0", b"\xff", b"\xff\xff"]
    choices = [Delete(prefix, prefix=True) for prefix in [b"", b"a/", b"a/1", b"\xff"]]
    choices += [Delete(b"a/1"), Put(b"a/1", "other"), *(Put(key, "new") for key in keys[::2] + keys[3:4])]

    def touched(write):
        if isinstance(write, Put):
            return [write.key]
        start, end = (_wire.data(write._message()["request_delete_range"], name) for name in ["key", "range_end"])
        return [key for key in keys if key == start or (key > start and (end == b"\0" or key < end))]

    def result(writes):
        return {key: getattr(write, "value", None) for write in writes for key in touched(write)}

    def is_right(writes):
        last = _feeds.last_of_each_key(writes)
        written = [key for write in last for key in touched(write)]
        is_valid = all(written.count(write.key) == 1 for write in last if isinstance(write, Put))
        return is_valid and result(last) == result(writes)

    wrong = [writes for writes in itertools.product(choices, repeat=3) if not is_right(writes)]
    expect("one transaction has the effect of the writes in their order", wrong[:1], [])


def test_mutations(_):
    cache, transaction, feed = _following.AsyncCache, _transactions.AsyncTransaction, _feeds._Follower
    store, compare, after, leave = cache._set, transaction._comparisons, _feeds.Position.after, _entries.Entry._check

    def patch(owner, name, value):
        return mock.patch.object(owner, name, value)

    def runs(kind, *events):
        return lambda: play(kind, list(events) or EVENTS, range(60))

    def hides_deletions(own, key, found):
        store(own, key, found)
        if not found:
            own._earlier.pop(key, None)

    async def trusts_silence(own):
        own._checked_at = own._runtime.now()

    def only(is_prefix):
        return lambda own: [one for one in compare(own) if one.is_prefix == is_prefix]

    def forgets_parts(own, *arguments):
        return after(own._replace(events=0), *arguments)

    def keeps_first(writes):
        return last(reversed(writes))

    def ignores_stop(own):
        own._check_stop = lambda: 0
        return leave(own)

    def stop_is_loss(own, terms_client, terms, around, make=_entries.Entry.__init__):
        make(own, terms_client, terms, lambda: min(around(), _entries.check_of_stop(terms.stop, "")()))

    last, delivered = _feeds.last_of_each_key, property(lambda _: _feeds.Cursor(), lambda *_: None)
    for finding, check, mutation in [
        ("the cache", runs(CacheRun, "set-back"), without_header("History-Cursor")),
        ("do not add up", runs(CacheRun), patch(cache, "_set", hides_deletions)),
        ("older than its age", runs(CacheRun, "outage"), patch(cache, "_check_age", trusts_silence)),
        ("age of a current", runs(CacheRun), patch(cache, "_check_age", mock.AsyncMock())),
        ("the table", runs(TableRun, "set-back"), without_header("History-Cursor")),
        ("the table", runs(TableRun), patch(_following, "_after_moves", lambda table, _: table)),
        ("has committed", runs(TransactionRun), patch(transaction, "_comparisons", only(False))),
        ("has committed", runs(TransactionRun), patch(transaction, "_comparisons", only(True))),
        ("has committed", check_reused_revision, without_header("History-Cursor", "/txn")),
        ("skips or repeats", runs(FeedRun, "outage"), patch(_feeds.Position, "after", forgets_parts)),
        ("skips or repeats", runs(FeedRun, "outage"), patch(_feeds, "last_of_each_key", keeps_first)),
        ("the index", runs(FeedRun, "set-back"), mock.patch.object(feed, "_delivered", delivered, create=True)),
        ("was compacted", runs(FeedRun), patch(feed, "_is_compacted", mock.AsyncMock(return_value=False))),
        ("the index", runs(FeedRun, "outage"), patch(feed, "_look_for_deletion", mock.AsyncMock())),
        ("a loss has ended", runs(CampaignRun), patch(_campaigns, "_blaming_loss", lambda hold, work: work(hold))),
        ("lacks the current leader", runs(CampaignRun), patch(_following, "_DELAY_POLL_SECONDS", 1000)),
        ("a lock delay", runs(CampaignRun), patch(_entries.Entry, "__init__", stop_is_loss)),
        ("does not end", check_stop_of_waits, patch(_entries.Entry, "_check", ignores_stop)),
    ]:
        found = "nothing"
        with mutation:
            try:
                check()
            except Failure as failure:
                found = str(failure)
        expect(f"a mutation is detected: {found}", finding in found)
