"""Fencing for a SQL database."""

import contextlib
import re
from typing import Any

from ._holds import Hold
from .errors import LockLost

_NAME = re.compile(r"[\w ./:@-]+", re.ASCII)


def fence_transaction(connection: Any, name: str, hold: Hold | int, *, table: str = "fences") -> None:
    """Call it first in each DB-API transaction. It raises the stored token, or rolls back and raises LockLost.

        CREATE TABLE fences (name text PRIMARY KEY, token bigint NOT NULL);
        INSERT INTO fences VALUES ('report', 0);

        with holdfast.lock("report") as lock:
            fence_transaction(connection, "report", lock)
            ...                                          # read and write
            connection.commit()

    The lock on the row makes the next holder wait for the end of this transaction. In PostgreSQL a transaction that is
    then idle for ten seconds is ended, so that a paused holder does not block the next one.

    Shared locks and semaphores cannot be fenced in this way, because their holders have different tokens.
    """
    token = hold.token if isinstance(hold, Hold) else int(hold)
    # Drivers differ in their placeholders, so only values that need no escaping go into the statements.
    if not _NAME.fullmatch(name) or not re.fullmatch(r"\w+(\.\w+)?", table, re.ASCII):
        raise ValueError("use letters, digits and _ ./:@- in the name, and a plain name for the table")
    if token <= 0:
        raise ValueError("a session has no fencing token: pass a lock, a leadership or a partition")
    cursor = connection.cursor()
    try:
        # Django and SQLAlchemy wrap the driver's connection.
        driver = getattr(connection, "driver_connection", None) or getattr(connection, "connection", None) or connection
        if any(kind.__module__.startswith(("psycopg", "pg8000")) for kind in type(driver).__mro__):
            cursor.execute("SET LOCAL idle_in_transaction_session_timeout = '10s'")
        cursor.execute(f"UPDATE {table} SET token = {token} WHERE name = '{name}' AND token <= {token}")
        # MySQL does not count a row that keeps its value, so this reads the result.
        cursor.execute(f"SELECT token FROM {table} WHERE name = '{name}'")
        rows = cursor.fetchall()
    finally:
        cursor.close()
    if _is_outside_transaction(driver):
        raise ValueError(
            "the connection commits each statement, so the fence protects nothing: begin a transaction first"
        )
    stored = [row["token"] if isinstance(row, dict) else row[0] for row in rows]
    if stored == [token]:
        return
    # Django forbids it inside `atomic`, which rolls back at the exception.
    with contextlib.suppress(Exception):
        connection.rollback()
    if len(stored) != 1:
        raise LookupError(f"table {table} needs one row for {name}: INSERT INTO {table} VALUES ('{name}', 0)")
    raise LockLost(f"token {token} is stale: {name} has been used with token {stored[0]}", code="STALE_TOKEN")


def _is_outside_transaction(driver: Any) -> bool:
    """DB-API has no way to ask. Where a driver does not tell, a connection that commits by itself counts as outside."""
    if isinstance(inside := getattr(driver, "in_transaction", None), bool):
        return not inside
    if isinstance(status := getattr(getattr(driver, "info", None), "transaction_status", None), int):
        return status == 0
    if isinstance(status := getattr(driver, "server_status", None), int):
        return not status & 1
    return getattr(driver, "autocommit", None) is True or bool(getattr(driver, "get_autocommit", bool)())
