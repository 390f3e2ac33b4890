"""The migration that moves an index's chain into segments, and its history into its own file.

It runs in the transaction of the other migrations, and makes the new files durable before that
commits. If it is interrupted, the index is unchanged, and the next attempt writes them anew.
"""

from collections.abc import Sequence
from itertools import islice
from pathlib import Path
from typing import Any, Final

import apsw

from outcry.storage._bulk import execute_rows
from outcry.storage._chain import EARLIER_IDS_TABLE
from outcry.storage._database import SQLITE_SUFFIXES
from outcry.storage.blockstore import release_block
from outcry.storage.changes import follow_heights
from outcry.storage.history._pruning import Horizon, set_horizons
from outcry.storage.history.database import HISTORY_SUFFIX, HistoryDatabase
from outcry.storage.medium import Medium
from outcry.storage.rows import BlockRow, ChainRecord, TransactionRow
from outcry.storage.segments.entries import Entry, RecordCodec
from outcry.storage.segments.files import SEGMENT_TABLES, Segments
from outcry.storage.tables import Table

_PAGE_ROWS: Final = 16_384  # are copied in one transaction of the history
_FLUSHED_BYTES: Final = 4 << 20  # of entries are appended at once

# An order that was open when its node joined has no source, and came long before its height.
_HISTORY_ROWS: Final = {
    "times": "SELECT max(height), time_ms FROM heights GROUP BY time_ms / 1000",
    "orders": """SELECT position, id, account, market, side, price, size, filled, status,
            client_id, source, orders.height, coalesce(kind, ''), coalesce(trigger_price, 0),
            coalesce(placed_for, 0), coalesce(came.time_ms, 0), ended, coalesce(went.time_ms, 0),
            coalesce(traded, 0), coalesce(notional, 0), coalesce(fee, 0)
        FROM orders LEFT JOIN order_details USING(market, id)
        LEFT JOIN heights AS came ON came.height = orders.height AND source != x''
        LEFT JOIN heights AS went ON went.height = nullif(ended, 0) ORDER BY position""",
    "trades": "SELECT NULL, * FROM trades ORDER BY height, market, number",
    "private_trades": "SELECT * FROM private_trades LEFT JOIN private_fees USING(position)",
    "candles": "SELECT * FROM candles",
    "opening_balances": "SELECT * FROM opening_balances",
    "flows": "SELECT * FROM flows",
    "transactions": "SELECT NULL, * FROM transactions ORDER BY height, position",
    "rejections": """SELECT NULL, rejections.*, coalesce(height, 0)
        FROM rejections LEFT JOIN transactions USING(source) ORDER BY height, position, action""",
}
_JOINED_TABLES: Final = ("order_details", "private_fees", "repeated")
_TRANSACTIONS: Final = """SELECT * FROM (SELECT * FROM transactions
    UNION ALL SELECT source, height, position, 'sequenced', '', 0 FROM repeated)"""


def split(
    connection: apsw.Connection, path: Path, tables: Sequence[Table[Any]], medium: Medium
) -> None:
    """Split the index at `path`. Stored tables of features that are not in `tables` stay in it."""
    selects = _HISTORY_ROWS | {
        table.name: f"SELECT {', '.join(table.columns)} FROM {table.name} ORDER BY {table.key}"
        for table in tables
        if connection.table_exists("main", table.name)
    }
    for suffix in SQLITE_SUFFIXES:
        medium.remove(Path(f"{path}{HISTORY_SUFFIX}{suffix}"))
    with HistoryDatabase(path, tables, medium) as history:
        _copy_history(connection, history, selects)
    connection.execute(SEGMENT_TABLES + EARLIER_IDS_TABLE)
    follow_heights(connection)
    _move_chain(connection, Segments(path, medium))
    for table in (*selects, *_JOINED_TABLES):
        connection.execute(f"DROP TABLE IF EXISTS {table}")


def _copy_history(
    source: apsw.Connection, history: HistoryDatabase, selects: dict[str, str]
) -> None:
    for table, select in selects.items():
        rows = source.execute(select)
        while page := list(islice(rows, _PAGE_ROWS)):
            with history.writer.transaction(is_flushed=False) as target:
                execute_rows(target, f"INSERT OR FAIL INTO {table} {{rows}}", page)
            while history.compact():
                pass
    oldest = source.execute("SELECT * FROM heights ORDER BY height LIMIT 1").get
    if oldest is not None:
        select = "SELECT id, height, block FROM heights, network ORDER BY height DESC LIMIT 1"
        with history.writer.transaction() as target:
            target.execute("INSERT INTO progress VALUES(?, ?, ?)", source.execute(select).get)
            set_horizons(target, Horizon.after(BlockRow(*oldest)))


def _move_chain(connection: apsw.Connection, segments: Segments) -> None:
    """Write an entry for each height. Of its rows it gets the transactions, which a start needs."""
    connection.execute(
        f"""INSERT OR IGNORE INTO earlier_ids SELECT height, position, source FROM ({_TRANSACTIONS})
        WHERE height < (SELECT min(height) FROM heights)"""
    )
    codec, entries, size = RecordCodec(), list[Entry](), 0
    for row in map(BlockRow._make, connection.execute("SELECT * FROM heights ORDER BY height")):
        entries.append(codec.encode(_record(connection, row)))
        if len(entries) == 1 and not segments.has_room(connection):
            segments.begin(connection, row.height, entries[0])
        release_block(connection, row.block)
        release_block(connection, row.batch)
        if (size := size + sum(map(len, entries[-1]))) >= _FLUSHED_BYTES:
            segments.append(connection, entries)
            entries, size = [], 0
    if entries:
        segments.append(connection, entries)


def _record(connection: apsw.Connection, row: BlockRow) -> ChainRecord:
    select = "SELECT cid, data FROM blocks WHERE cid IN (?, ?)"
    blocks: list[Any] = connection.execute(select, (row.block, row.batch)).fetchall()
    rows = connection.execute(f"{_TRANSACTIONS} WHERE height = ? ORDER BY position", (row.height,))
    return ChainRecord(row, blocks, transactions=list(map(TransactionRow._make, rows)))
