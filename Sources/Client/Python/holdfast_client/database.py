"""Fencing for a SQL database."""

import contextlib
import inspect
import re
from collections.abc import Awaitable, Callable
from typing import Any, NamedTuple

from ._holds import Hold
from ._threads import run_blocking
from .errors import LockLost

_NAME = re.compile(r"[\w ./:@-]+", re.ASCII)
#: Turns the result of a driver's method into its value.
_Done = Callable[[Any], Awaitable[Any]]


class _Result(NamedTuple):
    #: The values that the query has read.
    tokens: list[int]
    #: The rows that the driver counts for the last change; -1 if that is not known.
    changed: int


def fence_transaction(connection: Any, name: str, hold: Hold | int, *, table: str = "fences") -> None:
    """Call it first in each DB-API transaction. It raises the stored token, or rolls back and raises LockLost.

        CREATE TABLE fences (name varchar(200) PRIMARY KEY, token bigint NOT NULL);
        INSERT INTO fences VALUES ('report', 0);

        with holdfast.lock("report") as lock:
            fence_transaction(connection, "report", lock)
            ...                                          # read and write
            connection.commit()

    The lock on the row makes the next holder wait for the end of this transaction. In PostgreSQL a transaction that is
    then idle for ten seconds is ended, so that a paused holder does not block the next one.

    A shared lock or a semaphore raises ValueError, because its holders have different tokens at the same time.
    """
    run_blocking(_fence(connection, name, hold, table, _plain))


async def fence_transaction_async(connection: Any, name: str, hold: Hold | int, *, table: str = "fences") -> None:
    """`fence_transaction` for a connection of asyncpg, or one with cursors like those of psycopg and aiosqlite.

    async with connection.transaction():
        await fence_transaction_async(connection, "report", lock)
        ...                                          # read and write
    """
    await _fence(connection, name, hold, table, _awaited)


async def _plain(result: Any) -> Any:
    if inspect.isawaitable(result):
        getattr(result, "close", bool)()
        raise TypeError("the connection is one for asyncio: use fence_transaction_async")
    return result


async def _awaited(result: Any) -> Any:
    """Drivers differ in which of their methods are coroutines."""
    return await result if inspect.isawaitable(result) else result


async def _fence(connection: Any, name: str, hold: Hold | int, table: str, done: _Done) -> None:
    token = hold.token if isinstance(hold, Hold) else int(hold)
    # Drivers differ in their placeholders, so only values that need no escaping go into the statements.
    if not _NAME.fullmatch(name) or not re.fullmatch(r"\w+(\.\w+)?", table, re.ASCII):
        raise ValueError("use letters, digits and _ ./:@- in the name, and a plain name for the table")
    if token <= 0:
        raise ValueError("a session has no fencing token: pass a lock, a leadership or a partition")
    if isinstance(hold, Hold) and hold._is_shared:
        raise ValueError(f"the {hold.name} has several holders, whose tokens differ: take it as an exclusive lock")
    changes = [f"UPDATE {table} SET token = {token} WHERE name = '{name}' AND token <= {token}"]
    query = f"SELECT token FROM {table} WHERE name = '{name}'"
    stored, changed = await _execute(connection, changes, query, done)
    if _is_outside_transaction(_driver_of(connection)):
        raise ValueError(
            "the connection commits each statement, so the fence protects nothing: begin a transaction first"
        )
    # In MySQL the query can read an old snapshot of a row that the UPDATE has left as it was. Only there can the two
    # results disagree like this, so no database without FOR UPDATE gets the second query.
    if len(stored) == 1 and (stored[0] < token or (stored[0] == token and changed == 0)):
        stored, _ = await _execute(connection, [], f"{query} FOR UPDATE", done)
    if stored == [token]:
        return
    # Django and psycopg forbid it inside a block, which rolls back at the exception. asyncpg has only such blocks.
    with contextlib.suppress(Exception):
        await done(connection.rollback())
    if len(stored) != 1:
        raise LookupError(f"table {table} needs one row for {name}: INSERT INTO {table} VALUES ('{name}', 0)")
    raise LockLost(f"token {token} is stale: {name} has been used with token {stored[0]}", code="STALE_TOKEN")


def _driver_of(connection: Any) -> Any:
    """Django and SQLAlchemy wrap the driver's connection."""
    return getattr(connection, "driver_connection", None) or getattr(connection, "connection", None) or connection


def _is_of(connection: Any, *packages: str) -> bool:
    return any(kind.__module__.startswith(packages) for kind in type(connection).__mro__)


async def _execute(connection: Any, changes: list[str], query: str, done: _Done) -> _Result:
    # The cursors of asyncpg are not those of DB-API.
    cursor = None if _is_of(connection, "asyncpg") else await done(connection.cursor())
    # Django has the driver's connection only after its first cursor.
    if _is_of(_driver_of(connection), "psycopg", "pg8000", "asyncpg"):
        changes = ["SET LOCAL idle_in_transaction_session_timeout = '10s'", *changes]
    if cursor is None:
        await done(connection.execute("; ".join(changes)))
        return _Result(_tokens(await done(connection.fetch(query))), -1)
    try:
        for statement in changes:
            await done(cursor.execute(statement))
        changed = getattr(cursor, "rowcount", -1)
        await done(cursor.execute(query))
        return _Result(_tokens(await done(cursor.fetchall())), changed)
    finally:
        await done(cursor.close())


def _tokens(rows: Any) -> list[int]:
    return [row["token"] if isinstance(row, dict) else row[0] for row in rows]


def _is_outside_transaction(driver: Any) -> bool:
    """DB-API has no way to ask. Where a driver does not tell, a connection that commits by itself counts as outside."""
    if _is_of(driver, "asyncpg"):
        return not driver.is_in_transaction()
    if isinstance(inside := getattr(driver, "in_transaction", None), bool):
        return not inside
    if isinstance(status := getattr(getattr(driver, "info", None), "transaction_status", None), int):
        return status == 0
    if isinstance(status := getattr(driver, "server_status", None), int):
        return not status & 1
    return getattr(driver, "autocommit", None) is True or bool(getattr(driver, "get_autocommit", bool)())
