"""`fence_transaction` with the drivers of real databases."""

import asyncio
import contextlib
import re
import sqlite3

import aiosqlite
import asyncpg
import psycopg
import pymysql
from client import TTL, connect, raises
from holdfast_client import LockLost, fence_transaction, fence_transaction_async

from harness import expect
from harness.examples import example, task_page
from harness.mysql import mysql
from harness.postgres import postgres

# The statements of the manual must work in each database that it names.
TABLE = re.findall(r'(?s)"""(.*)"""', example(task_page("python-database.md"), "python", "CREATE TABLE"))[0]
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


def execute(connection, statement):
    with contextlib.closing(connection.cursor()) as cursor:
        cursor.execute(statement)
        return [row[0] for row in cursor.fetchall()] if cursor.description else []


def check_earlier_reads(name, open_connection):
    """At the default isolation level. In MySQL a read before the fence fixes what all later reads see."""

    def report(connection, token):
        fence_transaction(connection, "report", token)
        execute(connection, f"UPDATE reports SET token = {token}")
        connection.commit()

    with contextlib.closing(open_connection()) as first, contextlib.closing(open_connection()) as second:
        statements = f"{TABLE} CREATE TABLE reports (token bigint); INSERT INTO reports VALUES (0)"
        for statement in ["DROP TABLE IF EXISTS fences", "DROP TABLE IF EXISTS reports", *statements.split(";")]:
            execute(first, statement)
        first.commit()
        report(first, 41)
        report(first, 41)
        execute(first, "SELECT token FROM reports")
        report(second, 42)
        with raises(f"{name} rejects a stale token after a read", LockLost):
            report(first, 41)
        expect("the newer report stays", execute(first, "SELECT token FROM reports"), [42])
        report(second, 43)
        report(first, 43)
        expect("the holder's other connection passes", execute(first, "SELECT token FROM reports"), [43])


def test_shared_locks(lab):
    holdfast, database = connect(lab.member().start()), sqlite3.connect(":memory:")
    database.executescript(TABLE)
    for terms in [{"shared": True}, {"permits": 2}]:
        with holdfast.lock("report", ttl=TTL, **terms) as lock, raises(f"a lock with {terms} is rejected", ValueError):
            fence_transaction(database, "report", lock)
    expect("the stored token stays", execute(database, "SELECT token FROM fences"), [0])
    for take in [holdfast.lock, holdfast.leadership]:
        with take("report", ttl=TTL) as hold:
            fence_transaction(database, "report", hold)
            expect("an exclusive one is stored", execute(database, "SELECT token FROM fences"), [hold.token])


def test_mysql(lab):
    with mysql(lab) as socket:
        with pymysql.connect(unix_socket=socket, user="root") as connection:
            execute(connection, "CREATE DATABASE app")
        # Django and SQLAlchemy set this flag, with which a row that keeps its value counts as changed.
        for name, flags in [("MySQL", 0), ("MySQL with FOUND_ROWS", pymysql.constants.CLIENT.FOUND_ROWS)]:
            terms = {"unix_socket": socket, "user": "root", "database": "app", "client_flag": flags}
            check_earlier_reads(name, lambda terms=terms: pymysql.connect(**terms))


def test_sqlite(_):
    check_earlier_reads("SQLite", lambda: sqlite3.connect("app.db"))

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
        check_earlier_reads("PostgreSQL", lambda: psycopg.connect(url))
