"""The rows of the proven ledger, and how they are written. A `block` is a proven block's serial."""

from collections import Counter
from collections.abc import Sequence
from typing import Final, NamedTuple

import apsw

from outcry.storage._bulk import execute_rows


class ProvenOrderRow(NamedTuple):
    """An order that has `traded` lots, `void` ones included; the last of them in `block`.

    Once it has left its book, it has a `reason` and the height at which it `ended`. Its `position`
    and its block's `state` are known only when reading.
    """

    height: int
    time_ms: int
    owner: bytes
    account: int
    rank: int
    market: str
    side: int
    price: int
    size: int
    until_s: int
    traded: int = 0
    block: int = 0
    void: int = 0
    reason: str = ""
    ended: int = 0
    position: int = 0
    state: str = ""


class ProvenEntryRow(NamedTuple):
    """The encoded `event` of a movement, or of a fill of `lots` of the order with this `rank`.

    Only the taker's fill has a `market` and a `trade`. `voided` is the height at which its block
    became void, or 0. See `ProvenOrderRow` for the last two fields.
    """

    height: int
    time_ms: int
    owner: bytes
    account: int
    block: int
    event: bytes
    rank: int = 0
    lots: int = 0
    market: str = ""
    trade: int = 0
    voided: int = 0
    position: int = 0
    state: str = ""


class ProvenOrderEnd(NamedTuple):
    """An order has left its book."""

    account: int
    rank: int
    reason: str
    height: int


class ProvenBlockRow(NamedTuple):
    """A block has had this `state` since `height`."""

    block: int
    state: str
    height: int


_ADD_FILLS: Final = """
UPDATE OR FAIL proven_orders SET traded = traded + column3, block = column4
FROM ({rows}) WHERE account = column1 AND rank = column2
"""
_END_ORDERS: Final = """
UPDATE OR FAIL proven_orders SET reason = column3, ended = column4
FROM ({rows}) WHERE account = column1 AND rank = column2
"""
_VOID_BLOCK: Final = """
UPDATE proven_entries SET voided = :height WHERE block = :block;
UPDATE proven_orders SET void = void + fills.lots FROM (
    SELECT account, rank, sum(lots) AS lots FROM proven_entries INDEXED BY proven_entries_of_block
    WHERE block = :block GROUP BY account, rank
) AS fills WHERE proven_orders.account = fills.account AND proven_orders.rank = fills.rank
"""


def write_proven(
    connection: apsw.Connection,
    orders: Sequence[ProvenOrderRow],
    entries: Sequence[ProvenEntryRow],
    ends: Sequence[ProvenOrderEnd],
    blocks: Sequence[ProvenBlockRow],
) -> None:
    """Write the rows of consecutive heights, and keep each order's sums."""
    for table, rows in ("proven_orders", orders), ("proven_entries", entries):
        insert = f"INSERT OR FAIL INTO {table} SELECT *, NULL FROM ({{rows}})"
        execute_rows(connection, insert, [row[:-2] for row in rows])
    lots, last = Counter[tuple[int, int]](), {}
    for row in entries:
        if row.lots:
            lots[row.account, row.rank] += row.lots
            last[row.account, row.rank] = row.block
    execute_rows(connection, _ADD_FILLS, [(*order, lots[order], last[order]) for order in lots])
    execute_rows(connection, _END_ORDERS, ends)
    execute_rows(connection, "INSERT OR REPLACE INTO proven_blocks {rows}", blocks)
    for block in blocks:
        if block.state == "void":
            connection.execute(_VOID_BLOCK, block._asdict())
