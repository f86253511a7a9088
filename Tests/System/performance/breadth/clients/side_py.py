"""Holdfast's blocking client."""

import itertools
import os
import threading
from functools import partial

from holdfast_client import Client, Put
from job import (
    COUNT,
    ENDPOINTS,
    NAME,
    OPERATION,
    SECONDS,
    SMALL,
    VALUE,
    WORKERS,
    Arrivals,
    accounts,
    count_changes,
    expect,
    fresh,
    now,
    repeat,
    report,
    say,
    steady,
)


def run() -> None:
    if OPERATION == "steady":
        steady(lambda: partial(Client(ENDPOINTS).put, NAME, SMALL))
    client = Client(ENDPOINTS)
    client.get("connected")
    began = now()

    def lock(session=None):
        with client.lock(NAME, session=session) as held:
            if OPERATION == "section":
                client.get(NAME + ".data")
                held.write_on_release(Put(NAME + ".data", SMALL))

    def transfer(amounts, transaction):
        for key, amount in amounts:
            found = transaction.get(key)
            transaction.put(key, str(int(found.text if found else 0) + amount))

    def claim_all():
        name = fresh()
        client.claim_all([(NAME, name + "a"), (NAME, name + "b")], "owner", writes=[Put(name, SMALL)])

    def fill_cache():
        with client.cache(NAME) as cache:
            assert cache.get(f"{NAME}{COUNT - 1:010}")

    def drain(items):
        expect(sum(1 for _ in itertools.islice(items, COUNT)))
        report(began)

    def rebuild(keys):
        assert OPERATION == "feed-snapshot", "the feed has no position"
        expect(len(keys))
        report(began)

    match OPERATION:
        case "put" | "put-large":
            repeat(lambda: client.put(NAME, VALUE))
        case "put-ttl":
            repeat(lambda: client.put(NAME, SMALL, ttl=600))
        case "put-once":
            repeat(lambda: client.put(NAME, SMALL, request_id=fresh()))
        case "get" | "get-large":
            client.put(NAME, VALUE)
            repeat(lambda: client.get(NAME))
        case "lock" | "section":
            repeat(lock)
        case "lock-session":
            with client.session() as session:
                repeat(lambda: lock(session))
        case "counter":
            repeat(lambda: client.add(NAME))
        case "transfer":
            repeat(lambda: client.transact(partial(transfer, accounts()), attempts=10_000))
        case "claim":
            client.create_namespace(NAME)
            repeat(lambda: client.claim(NAME, fresh(), "owner"))
        case "claim-all":
            client.create_namespace(NAME)
            repeat(claim_all)
        case "prefix":
            repeat(lambda: expect(len(client.get_prefix(NAME))), warms_up=False)
        case "cache":
            repeat(fill_cache, warms_up=False)
        case "cache-latency":
            with client.cache(NAME) as cache:
                repeat(lambda: (client.put(NAME, fresh()), cache.changes()))
        case "watch-latency":
            with client.watch(NAME) as events:
                repeat(lambda: (client.put(NAME, SMALL), next(events)))
        case "watch-replay":
            with client.watch(NAME, prefix=True, after=client.get(NAME + "0" * 10).created - 1) as events:
                drain(events)
        case "publish":
            client.create_topic(NAME)
            for _ in range(COUNT // 1000):
                client.publish(NAME, *[SMALL] * 1000)
            report(began)
        case "subscribe":
            with client.subscribe(NAME, "oldest") as messages:
                drain(messages)
        case "consume":
            with client.consume(NAME, f"c{os.getpid()}") as messages:
                drain(messages)
        case "consume-group":
            arrivals = Arrivals()

            def consume(messages):
                for _ in messages:
                    arrivals.add()

            client.consume_group(NAME, f"g{os.getpid()}", "member", consume, partitions=WORKERS)
        case "queue-put":
            repeat(lambda: client.enqueue(NAME, SMALL))
        case "queue-work":
            arrivals = Arrivals()
            client.work(NAME, lambda _: arrivals.add())
        case "feed-changes" | "feed-snapshot":
            client.follow_feed(NAME, "feed/", rebuild=rebuild, apply=count_changes(began))
        case "candidate":
            say("ready")
            with client.leadership(NAME, "x", ttl=SECONDS):
                say("lead")
                input()
            input()
        case "member":

            def work(partition):
                say(f"+ {partition.number}")
                partition.stopped.wait()
                say(f"- {partition.number}")

            client.create_group(NAME, partitions=COUNT)
            say("ready")
            input()
            stop = threading.Event()
            threading.Thread(target=lambda: (input(), stop.set()), daemon=True).start()
            client.join(NAME, f"m{os.getpid()}", work, stop=stop, ttl=SECONDS)
            input()
