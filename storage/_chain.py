"""The rows that blocks add to `index.db`: their heights, and what the node's own duties need.

These are few. All others go to the history, by way of the segments.
"""

from collections.abc import Iterable, Iterator, Sequence
from operator import attrgetter
from typing import Any, Final

import apsw

from outcry.storage._bulk import execute_rows
from outcry.storage._steps import Freed
from outcry.storage.blockstore import release_block
from outcry.storage.faults import IndexContradiction
from outcry.storage.rows import BlockRow, ChainRecord, all_rows
from outcry.storage.segments.files import Segments

MIGRATED_MARK: Final = "segments.migrated"  # the height, in digits, up to which entries lack rows
ORIGIN_MARK: Final = "segments.origin"  # the first block of an index that began with segments
_PAGE_HEIGHTS: Final = 256  # are pruned by one statement

# The transactions before the first stored block, which a node knows from its snapshot.
TERMS_MARK: Final = "terms."  # followed by the number of a rollup block
EARLIER_IDS_TABLE: Final = """
CREATE TABLE earlier_ids(
    height INTEGER NOT NULL, position INTEGER NOT NULL, source BLOB NOT NULL,
    PRIMARY KEY(height, position)
) STRICT, WITHOUT ROWID;
"""
# The statements for fields of `ChainRecord` whose rows are written as they are.
_WHOLE_ROWS: Final = {
    "keys": "INSERT INTO keys(account, key, time_ms, scope, expires_ms, height) {rows}",
    "unsettled": "INSERT INTO unsettled {rows}",
    "withdrawals": "INSERT INTO withdrawals(rollup, leaf, account, token, units, fee) {rows}",
    "given": "INSERT INTO given {rows}",
    "marks": "INSERT OR REPLACE INTO marks {rows}",
}
_OTHER_ROWS: Final = attrgetter(*_WHOLE_ROWS, "rollups", "rooms")  # most blocks have none
_INSERT_ROOM: Final = """
INSERT INTO rooms(room, height, time_ms, since_ms, owner, slow_ms, keep_hours, moderators) {rows}
"""  # a row's last field is known only when reading
_INCOMPLETE: Final = """
SELECT block, batch FROM locations JOIN heights USING(height)
WHERE height < ? AND batch_at IN (block_at, end_at)
"""  # their block or batch is in the table of blocks, if anywhere


def unrecorded(connection: apsw.Connection, records: Iterable[ChainRecord]) -> list[ChainRecord]:
    """Those of `records` that were not recorded before.

    Errors: `IndexContradiction` for another block at the height of one, or a gap below it.
    """
    newest = connection.execute("SELECT max(height) FROM heights").get
    found = []
    for record in records:
        if newest is None or record.block.height == newest + 1:
            newest = record.block.height
            found.append(record)
        else:
            _check_recorded(connection, record.block, newest)
    return found


def _check_recorded(connection: apsw.Connection, block: BlockRow, newest: int) -> None:
    row = connection.execute("SELECT * FROM heights WHERE height = ?", (block.height,)).fetchone()
    if row is None:
        raise IndexContradiction(f"a block of height {block.height} next to height {newest}")
    if BlockRow._make(row) != block:
        raise IndexContradiction(f"a second block at height {block.height}")


def write_records(connection: apsw.Connection, records: Sequence[ChainRecord]) -> None:
    """Insert the rows of blocks that are not recorded yet."""
    if connection.execute("SELECT max(height) FROM heights").get is None:
        _write_origin(connection, records[0])
    blocks = [record.block for record in records]
    execute_rows(connection, "INSERT OR FAIL INTO heights {rows}", blocks)
    records = [record for record in records if any(_OTHER_ROWS(record))]
    if not records:
        return
    _write_rollups(connection, records)
    _write_own_withdrawals(connection, records)
    for field, sql in _WHOLE_ROWS.items():
        execute_rows(connection, sql, all_rows(records, field))
    execute_rows(connection, _INSERT_ROOM, [row[:-1] for row in all_rows(records, "rooms")])


def _write_origin(connection: apsw.Connection, first: ChainRecord) -> None:
    connection.execute("INSERT OR IGNORE INTO marks VALUES(?, ?)", (ORIGIN_MARK, first.block.block))
    earlier = [row[:3] for row in first.transactions if row.height < first.block.height]
    execute_rows(connection, "INSERT INTO earlier_ids(source, height, position) {rows}", earlier)


def _write_rollups(connection: apsw.Connection, records: Sequence[ChainRecord]) -> None:
    """The rare terms are marks, so that the table of every release can be read as it is."""
    rows = [row for record in records for row in record.rollups]
    execute_rows(connection, "INSERT INTO rollups {rows}", [row[:-1] for row in rows])
    terms = [(f"{TERMS_MARK}{row.number}", row.terms) for row in rows if row.terms]
    execute_rows(connection, _WHOLE_ROWS["marks"], terms)


def _write_own_withdrawals(connection: apsw.Connection, records: Sequence[ChainRecord]) -> None:
    given = {(row.rollup, row.leaf) for row in all_rows(records, "given")}
    own = [
        row[:3] for row in all_rows(records, "withdrawals") if (row.rollup, row.leaf) not in given
    ]
    execute_rows(connection, "INSERT INTO own_withdrawals(rollup, leaf, account) {rows}", own)


def prune_heights(connection: apsw.Connection, segments: Segments, below: int) -> Iterator[Freed]:
    """Remove the heights before `below`, as work for `storage._steps`.

    No row is read: each would wait for the GIL while blocks wait for this transaction.
    """
    oldest = "SELECT min(height) FROM heights WHERE height < ?"
    while (first := connection.execute(oldest, (below,)).get) is not None:
        end = min(below, first + _PAGE_HEIGHTS)
        rows: list[Any] = connection.execute(_INCOMPLETE, (end,)).fetchall()
        connection.execute("DELETE FROM heights WHERE height < ?", (end,))
        freed = Freed(rows=connection.changes())
        connection.execute("DELETE FROM earlier_ids WHERE height < ?", (end,))
        freed += segments.forget(connection, end)
        yield sum((release_block(connection, cid) for row in rows for cid in row), freed)
