"""Holdfast's client for asyncio."""

import asyncio
import contextlib
import os

from holdfast_client import AsyncClient, HoldfastError, Put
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
    count_changes,
    expect,
    fresh,
    now,
    repeat_async,
    report,
    say,
)


async def put_steadily(number: int) -> None:
    client = AsyncClient(ENDPOINTS)
    while True:
        with contextlib.suppress(HoldfastError):
            await client.put(NAME, SMALL)
            say(f"ok {number}")
        await asyncio.sleep(0.02)


async def next_line() -> None:
    await asyncio.to_thread(input)


async def run() -> None:
    if OPERATION == "steady":
        await asyncio.gather(*map(put_steadily, range(4)))
    client = AsyncClient(ENDPOINTS)
    await client.get("connected")
    began = now()

    async def lock(session=None):
        async with client.lock(NAME, session=session) as held:
            if OPERATION == "section":
                await client.get(NAME + ".data")
                held.write_on_release(Put(NAME + ".data", SMALL))

    async def claim_all():
        name = fresh()
        await client.claim_all([(NAME, name + "a"), (NAME, name + "b")], "owner", writes=[Put(name, SMALL)])

    async def prefix():
        expect(len(await client.get_prefix(NAME)))

    async def fill_cache():
        async with client.cache(NAME) as cache:
            assert cache.get(f"{NAME}{COUNT - 1:010}")

    async def put_until(value, arrival):
        await client.put(NAME, value)
        await arrival()

    async def drain(items):
        for _ in range(COUNT):
            await anext(items)
        report(began)

    async def rebuild(keys):
        assert OPERATION == "feed-snapshot", "the feed has no position"
        expect(len(keys))
        report(began)

    match OPERATION:
        case "put" | "put-large":
            await repeat_async(lambda: client.put(NAME, VALUE))
        case "put-ttl":
            await repeat_async(lambda: client.put(NAME, SMALL, ttl=600))
        case "put-once":
            await repeat_async(lambda: client.put(NAME, SMALL, request_id=fresh()))
        case "get" | "get-large":
            await client.put(NAME, VALUE)
            await repeat_async(lambda: client.get(NAME))
        case "lock" | "section":
            await repeat_async(lock)
        case "lock-session":
            async with client.session() as session:
                await repeat_async(lambda: lock(session))
        case "counter":
            await repeat_async(lambda: client.add(NAME))
        case "claim":
            await client.create_namespace(NAME)
            await repeat_async(lambda: client.claim(NAME, fresh(), "owner"))
        case "claim-all":
            await client.create_namespace(NAME)
            await repeat_async(claim_all)
        case "prefix":
            await repeat_async(prefix, warms_up=False)
        case "cache":
            await repeat_async(fill_cache, warms_up=False)
        case "cache-latency":
            async with client.cache(NAME) as cache:
                await repeat_async(lambda: put_until(fresh(), cache.changes))
        case "watch-latency":
            async with client.watch(NAME) as events:
                await repeat_async(lambda: put_until(SMALL, lambda: anext(events)))
        case "watch-replay":
            first = (await client.get(NAME + "0" * 10)).created
            async with client.watch(NAME, prefix=True, after=first - 1) as events:
                await drain(events)
        case "subscribe":
            async with client.subscribe(NAME, "oldest") as messages:
                await drain(messages)
        case "consume":
            async with client.consume(NAME, f"c{os.getpid()}") as messages:
                await drain(messages)
        case "consume-group":
            arrivals = Arrivals()

            async def consume(messages):
                async for _ in messages:
                    arrivals.add()

            await client.consume_group(NAME, f"g{os.getpid()}", "member", consume, partitions=WORKERS)
        case "queue-put":
            await repeat_async(lambda: client.enqueue(NAME, SMALL))
        case "queue-work":
            arrivals = Arrivals()

            async def process(_):
                arrivals.add()

            await client.work(NAME, process)
        case "feed-changes" | "feed-snapshot":
            count = count_changes(began)

            async def apply(events):
                count(events)

            await client.follow_feed(NAME, "feed/", rebuild=rebuild, apply=apply)
        case "candidate":
            say("ready")
            async with client.leadership(NAME, "x", ttl=SECONDS):
                say("lead")
                await next_line()
            await next_line()
        case "member":

            async def work(partition):
                say(f"+ {partition.number}")
                await partition.wait_stopped(600)
                say(f"- {partition.number}")

            await client.create_group(NAME, partitions=COUNT)
            say("ready")
            await next_line()
            stop = asyncio.Event()
            member = asyncio.create_task(client.join(NAME, f"m{os.getpid()}", work, stop=stop, ttl=SECONDS))
            await next_line()
            stop.set()
            await member
            await next_line()
