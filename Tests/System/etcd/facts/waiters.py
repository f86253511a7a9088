"""Takes a lock, has N calls wait for it on the same connection, and gives it back on it: `waiters.py HOST:PORT N`. Prints what came of it."""

import asyncio
import os
import sys

import grpc

from harness.messages import METHODS, decode, encode

LOCK, UNLOCK, GRANT = "/v3lockpb.Lock/Lock", "/v3lockpb.Lock/Unlock", "/etcdserverpb.Lease/LeaseGrant"


async def go(address, count):
    channel = grpc.aio.insecure_channel(address)

    async def call(path, message, seconds=120):
        return decode(METHODS[path][1], await channel.unary_unary(path)(encode(METHODS[path][0], message), timeout=seconds))

    lease = (await call(GRANT, {"TTL": 600}))["ID"]
    held = await call(LOCK, {"name": b"busy", "lease": lease})
    # Each with a lease of its own: the same one would have the lock already.
    others = await asyncio.gather(*(call(GRANT, {"TTL": 600}) for _ in range(count)))
    waiting = [asyncio.ensure_future(call(LOCK, {"name": b"busy", "lease": other["ID"]}, 600)) for other in others]
    await asyncio.sleep(3)
    try:
        await call(UNLOCK, {"key": held["key"]})
    except grpc.RpcError as error:
        return f"not given back: {error.details()}"
    await asyncio.wait(waiting, timeout=120, return_when=asyncio.FIRST_COMPLETED)
    return "given back" if any(one.done() and not one.exception() for one in waiting) else "given back, and nobody gets it"


if __name__ == "__main__":
    print(asyncio.run(go(sys.argv[1], int(sys.argv[2]))), flush=True)
    # Closing the streams one by one takes longer than all the rest.
    os._exit(0)
