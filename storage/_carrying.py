"""Copies what no snapshot contains from one index into another, as work for `storage._steps`."""

from collections.abc import Iterator
from typing import Any, Final

import apsw

from outcry.storage._holds import LOOSE
from outcry.storage._steps import Freed
from outcry.storage.blockstore import write_blocks

CARRIED_MARKS: Final = "carried/"  # marks whose names begin with this are copied, too

_HELD: Final = "holds WHERE pin IN (SELECT id FROM pins WHERE name IS NOT NULL)"
_ROWS: Final = {
    "pins": "pins WHERE name IS NOT NULL",
    "holds": _HELD,
    "chat": "chat",
}
_BLOCKS: Final = f"""
SELECT cid, data FROM blocks WHERE cid IN (SELECT cid FROM {_HELD} UNION SELECT cid FROM chat)
"""


def carry_over(source: apsw.Connection, target: apsw.Connection) -> Iterator[Freed]:
    """Replace the pins and chat messages of `target` with those of `source`, and add marks."""
    target.execute("DELETE FROM pins WHERE id != ?", (LOOSE,))
    target.execute("DELETE FROM holds; DELETE FROM chat")
    row: Any
    for table, rows in _ROWS.items():
        yield from _copy(source, rows, target, table)
    for row in source.execute("SELECT * FROM marks WHERE name GLOB ?", (f"{CARRIED_MARKS}*",)):
        target.execute("INSERT OR REPLACE INTO marks VALUES(?, ?)", row)
        yield Freed()
    for row in source.execute(_BLOCKS):
        write_blocks(target, [row])
        yield Freed()


def carry_candles(source: apsw.Connection, target: apsw.Connection) -> Iterator[Freed]:
    """Replace the candles of the history `target` with those of `source`."""
    target.execute("DELETE FROM candles")
    yield from _copy(source, "candles", target, "candles")


def _copy(
    source: apsw.Connection, rows: str, target: apsw.Connection, table: str
) -> Iterator[Freed]:
    for row in source.execute(f"SELECT * FROM {rows}"):
        target.execute(f"INSERT INTO {table} VALUES({', '.join('?' * len(row))})", row)
        yield Freed()
