"""aetcd, a client of etcd's gRPC API for asyncio."""

import aetcd
from job import COUNT, ENDPOINTS, NAME, OPERATION, SMALL, VALUE, accounts, expect, fresh, now, repeat_async, report

KEY = NAME.encode()


async def run() -> None:
    host, port = ENDPOINTS.split(":")
    client = aetcd.Client(host, int(port), options={"grpc.max_receive_message_length": -1})
    await client.get(b"connected")
    began, operations = now(), client.transactions

    async def lock():
        async with client.lock(KEY):
            if OPERATION == "section":
                await client.get(KEY + b".data")
                await client.put(KEY + b".data", SMALL)

    async def change(amounts):
        while True:
            read = [(name.encode(), await client.get(name.encode()), amount) for name, amount in amounts]
            when = [operations.mod(name) == (old.mod_revision if old else 0) for name, old, _ in read]
            puts = [operations.put(name, b"%d" % (int(old.value if old else 0) + by)) for name, old, by in read]
            if (await client.transaction(when, puts, []))[0]:
                return

    async def create(count, *written):
        """Creates new keys if all are missing, in one step with further puts."""
        keys = [fresh().encode() for _ in range(count)]
        puts = [*(operations.put(key, b"owner") for key in keys), *(operations.put(key, SMALL) for key in written)]
        await client.transaction([operations.version(key) == 0 for key in keys], puts, [])

    async def put_with_lease():
        await client.put(KEY, SMALL, lease=await client.lease(600))

    async def prefix():
        expect(len(list(await client.get_prefix(KEY))))

    match OPERATION:
        case "put" | "put-large":
            await repeat_async(lambda: client.put(KEY, VALUE))
        case "put-ttl":
            await repeat_async(put_with_lease)
        case "put-once":
            await repeat_async(lambda: create(1, KEY))
        case "get" | "get-large":
            await client.put(KEY, VALUE)
            await repeat_async(lambda: client.get(KEY))
        case "lock" | "lock-session" | "section":
            await repeat_async(lock)
        case "counter":
            await repeat_async(lambda: change([(NAME, 1)]))
        case "transfer":
            await repeat_async(lambda: change(accounts()))
        case "claim":
            await repeat_async(lambda: create(1))
        case "claim-all":
            await repeat_async(lambda: create(2, fresh().encode()))
        case "prefix":
            await repeat_async(prefix, warms_up=False)
        case "watch-latency":
            events = aiter(await client.watch(KEY))

            async def step():
                await client.put(KEY, SMALL)
                await anext(events)

            await repeat_async(step)
        case "watch-replay":
            first = (await client.get(KEY + b"0" * 10)).create_revision
            events = aiter(await client.watch_prefix(KEY, start_revision=first))
            for _ in range(COUNT):
                await anext(events)
            report(began)
