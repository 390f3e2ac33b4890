"""Copies an index back into the single file that releases up to 0.3.0 use."""

from contextlib import closing
from pathlib import Path
from typing import Any

import apsw

from outcry.storage.blockstore import write_blocks
from outcry.storage.history.database import HISTORY_SUFFIX
from outcry.storage.medium import FILES
from outcry.storage.segments.files import Segments

_LEFT_ALONE = {"opened_by", "pin_totals", "repeated"}
_SOURCES = {
    "marks": "split.marks WHERE name NOT LIKE 'segments.%'",
    "totals": "split.totals WHERE name NOT LIKE 'segment%'",
    "order_details": "history.orders WHERE kind != '' OR placed_for OR traded",
    "private_fees": "history.private_trades WHERE owner_fee IS NOT NULL",
    "transactions": """(
        SELECT source, height, place AS position, status, code, ended FROM history.transactions)""",
}


def copy_into_single_file(index: Path, single: Path) -> None:
    """Replace the rows of `single`, which such a release has made, with those of `index`.

    The history of `index` must be up to date, and have no transaction twice.
    """
    with closing(apsw.Connection(str(single))) as target:
        paths = str(index), f"{index}{HISTORY_SUFFIX}"
        target.execute("ATTACH ? AS split; ATTACH ? AS history", paths)
        with target:
            _copy_tables(target)
            _copy_chain(index, target)


def _copy_tables(target: apsw.Connection) -> None:
    select = "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite%'"
    for table in sorted({str(name) for (name,) in target.execute(select)} - _LEFT_ALONE):
        database = "split" if target.table_exists("split", table) else "history"
        source = _SOURCES.get(table, f"{database}.{table}")
        columns = ", ".join(row[1] for row in target.execute(f"PRAGMA main.table_info({table})"))
        target.execute(f"DELETE FROM main.{table}")
        target.execute(f"INSERT INTO main.{table} SELECT {columns} FROM {source}")


def _copy_chain(index: Path, target: apsw.Connection) -> None:
    segments = Segments(index, FILES)
    cids: Any
    for cids in target.execute("SELECT block, batch FROM heights ORDER BY height"):
        write_blocks(target, [(cid, data) for cid in cids if (data := segments.get(target, cid))])
