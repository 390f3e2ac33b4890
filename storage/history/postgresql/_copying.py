"""Copies a node's SQLite history into an empty database, one page of rows in each transaction.

The table `copying` says how far the copy is. `progress` comes last, so until all rows are there no
node answers from the database or adds to it.

An operator who keeps the SQLite file can return to it by removing the URL, until the node prunes
the blocks that follow it.
"""

from collections.abc import Sequence
from hashlib import sha256
from typing import Any, Final

import apsw
import msgspec

from outcry.storage.history.database import Transaction

PAGE_ROWS: Final = 10_000
COPYING_TABLE: Final = "CREATE TABLE copying(source bytea, name text, reached bytea)"


def fingerprint(source: apsw.Connection) -> bytes | None:
    """Identify a history until it is next indexed or pruned; None if it is empty."""
    tables = "progress", "horizons", "sqlite_sequence"
    rows = [source.execute(f"SELECT * FROM {name} ORDER BY 1").fetchall() for name in tables]
    return sha256(msgspec.msgpack.encode(rows)).digest() if rows[0] else None


def copy_page(source: apsw.Connection, target: Transaction, tables: Sequence[str]) -> None:
    """Copy the next rows of `tables`, and finish the copy if they are the last."""
    names, left = sorted(set(tables) - {"progress"}), PAGE_ROWS
    reached = dict(target.execute("DELETE FROM copying RETURNING name, reached"))
    for name in (name for name in names if name >= min(reached, default="")):
        after = msgspec.msgpack.decode(reached[name]) if name in reached else ()
        keys = _copy_rows(source, target, name, after, left)
        if not (left := left - len(keys)):
            values = fingerprint(source), name, msgspec.msgpack.encode(keys[-1])
            target.execute("INSERT INTO copying VALUES(?, ?, ?)", values)
            return
    for row in source.execute("SELECT name, seq FROM sqlite_sequence WHERE seq > 0").fetchall():
        if row[0] in names:
            target.execute("SELECT setval(pg_get_serial_sequence(?, 'position'), ?)", row)
    _copy_rows(source, target, "progress", (), 1)


def _copy_rows(
    source: apsw.Connection, target: Transaction, table: str, after: Sequence[Any], limit: int
) -> list[Any]:
    """Copy the rows whose primary keys follow `after`, and return their keys."""
    select = "SELECT name FROM pragma_table_info(?) WHERE pk ORDER BY pk"
    columns = [str(name) for (name,) in source.execute(select, (table,))] or ["rowid"]
    key, width = ", ".join(columns), len(columns)
    where = f"({key}) > ({', '.join('?' * width)})" if after else "true"
    select = f"SELECT {key}, * FROM {table} WHERE {where} ORDER BY {key} LIMIT ?"
    rows = source.execute(select, (*after, limit)).fetchall()
    target.execute_rows(f"INSERT INTO {table} {{rows}}", [row[width:] for row in rows])
    return [row[:width] for row in rows]
