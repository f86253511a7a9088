"""A copy for `chaos run program`: counter.py blocking|asyncio lock|election|partition fenced|unfenced PORT.

It adds one to a counter in PostgreSQL, in two transactions, and records each value that it has written.
"""

import asyncio
import contextlib
import os
import sys
import threading
import time

import psycopg2
from holdfast_client import AsyncClient, Client, Hold, HoldfastError, Partition, fence_transaction

STYLE, RESOURCE, FENCING, PORT = sys.argv[1:]
TTL, WORK_SECONDS = 4, 0.4
output = threading.Lock()


def say(line: str) -> None:
    with output:
        os.write(1, f"{line}\n".encode())


def transact(name: str, hold: Hold, statement: str, value: int = 0) -> int:
    with contextlib.closing(psycopg2.connect(host="127.0.0.1", port=PORT, user="postgres")) as database:
        if FENCING == "fenced":
            fence_transaction(database, name, hold)
        cursor = database.cursor()
        cursor.execute(statement, {"name": name, "value": value})
        result = int(cursor.fetchone()[0])
        database.commit()
        return result


READ = "SELECT coalesce(max(value), 0) FROM counted WHERE name = %(name)s"
WRITE = "INSERT INTO counted VALUES (%(name)s, %(value)s) RETURNING value"


def count(name: str, hold: Hold) -> None:
    """The work is shorter than the margin that a loss leaves, unless the copy is paused."""
    with contextlib.suppress(psycopg2.OperationalError):
        value = transact(name, hold, READ)
        say(f"enter {name} {hold.token}")
        try:
            hold.lost.wait(WORK_SECONDS)
        finally:
            say(f"exit {name}")
        transact(name, hold, WRITE, value + 1)


async def count_in_task(name: str, hold: Hold) -> None:
    with contextlib.suppress(psycopg2.OperationalError):
        value = await asyncio.to_thread(transact, name, hold, READ)
        say(f"enter {name} {hold.token}")
        try:
            await asyncio.sleep(WORK_SECONDS)
        finally:
            say(f"exit {name}")
            # A write that is under way cannot be cancelled.
            await asyncio.to_thread(transact, name, hold, WRITE, value + 1)


def work(partition: Partition) -> None:
    while not partition.stopped.is_set():
        count(f"p{partition.number}", partition)


async def work_in_task(partition: Partition) -> None:
    while not partition.stopped.is_set():
        await count_in_task(f"p{partition.number}", partition)


def blocking(holdfast: Client) -> None:
    if RESOURCE == "partition":
        holdfast.create_group("counters", 3)
        holdfast.join("counters", f"copy-{os.environ['CHAOS_COPY']}", work, ttl=TTL)
    with (holdfast.lock if RESOURCE == "lock" else holdfast.leadership)("p0", ttl=TTL) as hold:
        count("p0", hold)


async def in_loop() -> None:
    async with AsyncClient() as holdfast:
        if RESOURCE == "partition":
            await holdfast.create_group("counters", 3)
            await holdfast.join("counters", f"copy-{os.environ['CHAOS_COPY']}", work_in_task, ttl=TTL)
        async with (holdfast.lock if RESOURCE == "lock" else holdfast.leadership)("p0", ttl=TTL) as hold:
            await count_in_task("p0", hold)


client = Client()
while True:
    try:
        blocking(client) if STYLE == "blocking" else asyncio.run(in_loop())
    except HoldfastError as error:
        say(f"starting again: {error}")
        time.sleep(0.1)
