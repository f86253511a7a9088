"""Opens N watch streams on one connection, as clients do that have a stream for each watcher, and then reads a key on it:
`streams.py HOST:PORT N`. Prints what came of it."""

import asyncio
import os
import sys

import grpc

from harness.messages import METHODS, encode

WATCH = "/etcdserverpb.Watch/Watch"
CREATE = encode(METHODS[WATCH][0], {"create": {"key": b"watched"}})
AT_ONCE = 200


async def go(address, count):
    channel = grpc.aio.insecure_channel(address)
    limit, calls = asyncio.Semaphore(AT_ONCE), []

    async def begin():
        async with limit:
            call = channel.stream_stream(WATCH)()
            await asyncio.wait_for(call.write(CREATE), 30)
            await asyncio.wait_for(call.read(), 30)
            calls.append(call)

    try:
        await asyncio.gather(*(begin() for _ in range(count)))
    except (TimeoutError, grpc.RpcError):
        return f"hangs after {len(calls):,}"
    await channel.unary_unary("/etcdserverpb.KV/Range")(b"\x0a\x01a", timeout=30)
    return "answered"


if __name__ == "__main__":
    print(asyncio.run(go(sys.argv[1], int(sys.argv[2]))), flush=True)
    # Closing the streams one by one takes longer than all the rest.
    os._exit(0)
