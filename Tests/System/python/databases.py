"""`fence_transaction` with the drivers of real databases."""

import asyncio
import contextlib

import aiosqlite
import asyncpg
import psycopg
from client import raises
from holdfast_client import LockLost, fence_transaction, fence_transaction_async

from harness import expect
from harness.postgres import postgres

TABLE = "CREATE TABLE fences (name text PRIMARY KEY, token bigint NOT NULL); INSERT INTO fences VALUES ('report', 0)"
TIMEOUT = "SHOW idle_in_transaction_session_timeout"


async def check_tokens(driver, connection, transaction, token):
    for _ in range(2):
        async with transaction():
            await fence_transaction_async(connection, "report", token)
    for what, name, kind in [("a lower token", "report", LockLost), ("a missing row", "other", LookupError)]:
        with raises(f"{driver} rejects {what}", kind):
            async with transaction():
                await fence_transaction_async(connection, name, token - 1)
    with raises("it needs a transaction", ValueError):
        await fence_transaction_async(connection, "report", token)
    with raises("the function for threads names the other one", TypeError):
        fence_transaction(connection, "report", token)


def test_sqlite(_):
    async def main():
        @contextlib.asynccontextmanager
        async def transaction():
            await connection.execute("BEGIN")
            try:
                yield
            except LockLost:
                expect("a stale token rolls back", connection.in_transaction, False)
                raise
            await connection.commit()

        async with aiosqlite.connect(":memory:", isolation_level=None) as connection:
            await connection.executescript(TABLE)
            await check_tokens("aiosqlite", connection, transaction, 10**15)

    asyncio.run(main())


def test_postgres(lab):
    async def main(url):
        async with await psycopg.AsyncConnection.connect(url, autocommit=True) as connection:
            await connection.execute(TABLE)
            await check_tokens("psycopg", connection, connection.transaction, 10)
            async with connection.transaction():
                await fence_transaction_async(connection, "report", 10)
                expect("an idle transaction ends", await (await connection.execute(TIMEOUT)).fetchone(), ("10s",))
        async with asyncpg.create_pool(url, min_size=1) as pool, pool.acquire() as connection:
            await check_tokens("asyncpg", connection, connection.transaction, 20)
            async with connection.transaction():
                await fence_transaction_async(connection, "report", 20)
                expect("an idle transaction ends", await connection.fetchval(TIMEOUT), "10s")

    with postgres(lab) as port:
        asyncio.run(main(url := f"postgresql://postgres@127.0.0.1:{port}/postgres"))
        with psycopg.connect(url) as connection, raises("the function for threads has the same tokens", LockLost):
            fence_transaction(connection, "report", 19)
