"""Writing one committed block into the index, inside a transaction of the caller."""

from collections.abc import Callable, Collection, Sequence
from typing import Any, Final, TypeAlias

import apsw

from outcry.storage.blockstore import write_blocks
from outcry.storage.candles import UPSERT, candles_of
from outcry.storage.faults import IndexContradiction
from outcry.storage.rows import BlockRow, ChainRecord, OrderRow, PrivateTradeRow, TransactionRow

_FILLED: Final = OrderRow._fields.index("filled")
_POSITION: Final = PrivateTradeRow._fields.index("position")
_Key: TypeAlias = tuple[int, int]  # an order by its market and number
_Fill: TypeAlias = tuple[int, int, int]  # lots, price x size, and units of fee
_INTEGER_MAX: Final = 2**63 - 1
_INSERT_ORDER: Final = """
INSERT INTO orders(id, account, market, side, price, size, filled, status, client_id, source,
    height, ended) VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
ON CONFLICT(market, id) DO UPDATE SET status = excluded.status, ended = excluded.ended
"""  # an order that waited, and is refused when its turn comes, is there already
_ADD_DETAILS: Final = f"""
INSERT INTO order_details VALUES(?, ?, ?, ?, ?, ?, ?, ?)
ON CONFLICT(market, id) DO UPDATE SET traded = traded + excluded.traded,
    notional = notional + min(excluded.notional, {_INTEGER_MAX} - notional),
    fee = fee + min(excluded.fee, {_INTEGER_MAX} - fee)
"""
_ADD_FLOW: Final = f"""
INSERT INTO flows VALUES(?, ?, ?, ?, ?, ?)
ON CONFLICT(day_ms, account, token) DO UPDATE SET
    peak = max(peak, min(net + excluded.peak, {_INTEGER_MAX})),
    net = max(min(net + excluded.net, {_INTEGER_MAX}), -{_INTEGER_MAX}),
    height = excluded.height
"""  # a sum beyond 64 bits is a float here, and no integer column would take it


def is_recorded(connection: apsw.Connection, block: BlockRow) -> bool:
    """Whether this very block was recorded before.

    Errors: `IndexContradiction` for another block at its height, or a gap below it.
    """
    newest = connection.execute("SELECT max(height) FROM heights").get
    if newest is None or block.height == newest + 1:
        return False
    row = connection.execute("SELECT * FROM heights WHERE height = ?", (block.height,)).fetchone()
    if row is None:
        raise IndexContradiction(f"a block of height {block.height} next to height {newest}")
    if BlockRow._make(row) != block:
        raise IndexContradiction(f"a second block at height {block.height}")
    return True


def write_record(connection: apsw.Connection, record: ChainRecord) -> None:
    """Insert all rows of a block that is not recorded yet; its blocks are verified."""
    write_blocks(connection, record.blocks)
    connection.execute("INSERT INTO heights VALUES(?, ?, ?, ?, ?)", record.block)
    _write_orders(connection, record)
    many = _many(connection)
    _write_transactions(connection, record.transactions)
    many("UPDATE transactions SET status = ?2, ended = ?3 WHERE source = ?1", record.statuses)
    many("INSERT OR IGNORE INTO rejections VALUES(?, ?, ?, ?)", record.rejections)
    many(
        """INSERT INTO keys(account, key, time_ms, scope, expires_ms, height)
           VALUES(?, ?, ?, ?, ?, ?)""",
        record.keys,
    )
    many(
        """INSERT INTO rooms(room, height, time_ms, since_ms, owner, slow_ms, keep_hours,
               moderators) VALUES(?, ?, ?, ?, ?, ?, ?, ?)""",
        [row[:-1] for row in record.rooms],
    )
    _write_private_trades(connection, record.private_trades)
    many("INSERT INTO rollups VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", record.rollups)
    many("INSERT INTO unsettled VALUES(?, ?)", record.unsettled)
    many(
        "INSERT INTO withdrawals(rollup, leaf, account, token, units, fee) "
        "VALUES(?, ?, ?, ?, ?, ?)",
        record.withdrawals,
    )
    many("INSERT INTO given VALUES(?, ?, ?)", record.given)
    given = {(row.rollup, row.leaf) for row in record.given}
    own = [row[:3] for row in record.withdrawals if (row.rollup, row.leaf) not in given]
    many("INSERT INTO own_withdrawals(rollup, leaf, account) VALUES(?, ?, ?)", own)
    many("INSERT INTO opening_balances VALUES(?, ?, ?, ?)", record.opening_balances)
    many(_ADD_FLOW, record.flows)
    many("INSERT OR REPLACE INTO marks VALUES(?, ?)", record.marks)
    many(
        "INSERT INTO margin_entries VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, NULL)",
        [row[:-1] for row in record.margin_entries],
    )
    many(
        "INSERT INTO instalments VALUES(?, ?, ?, ?, ?, NULL)",
        [row[:-1] for row in record.instalments],
    )
    many(
        "INSERT INTO liquidations VALUES(?, ?, ?, ?, ?, ?, ?, ?, NULL)",
        [row[:-1] for row in record.liquidations],
    )


def _many(connection: apsw.Connection) -> Callable[[str, Collection[Any]], None]:
    """Its `executemany`, which looks at no statement for nothing: most blocks have few kinds."""

    def many(sql: str, rows: Collection[Any]) -> None:
        if rows:
            connection.executemany(sql, rows)

    return many


def _write_private_trades(connection: apsw.Connection, rows: Sequence[PrivateTradeRow]) -> None:
    for row in rows:
        connection.execute(
            """INSERT INTO private_trades(offer, market, time_ms, height, price, size, side, owner,
                   taker) VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?)""",
            row[:_POSITION],
        )
        fees = row.owner_fee, row.taker_fee
        connection.execute("INSERT INTO private_fees VALUES(last_insert_rowid(), ?, ?)", fees)


def _write_transactions(connection: apsw.Connection, rows: Sequence[TransactionRow]) -> None:
    """Insert transactions. One that has a row from long ago keeps it, and its new place is noted.

    A node that restarts has to remember the same places as those that did not.
    """
    before = connection.total_changes()
    connection.executemany("INSERT OR IGNORE INTO transactions VALUES(?, ?, ?, ?, ?, ?)", rows)
    if connection.total_changes() - before < len(rows):
        connection.executemany(
            """INSERT INTO repeated SELECT ?2, ?3, ?1 WHERE NOT EXISTS(
                SELECT 1 FROM transactions WHERE source = ?1 AND height = ?2)""",
            [row[:3] for row in rows],
        )


def _write_orders(connection: apsw.Connection, record: ChainRecord) -> None:
    """Insert orders and trades; an order that the block also filled or closed enters as it ended,
    because a second visit to its row and indexes costs as much as the first."""
    fills = _fills(record)
    shares = _shares(connection, record.orders, fills)
    details = _details(record.orders, fills, shares)
    closed = {(row.market, row.order): row.status for row in record.closed}
    height, many = record.block.height, _many(connection)
    many(_INSERT_ORDER, [_as_it_ended(row, fills, closed) for row in record.orders])
    many("INSERT INTO trades VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", record.trades)
    both = fills.keys() & closed.keys()
    many(
        "UPDATE orders SET filled = filled + ?, status = ?, ended = ? WHERE market = ? AND id = ?",
        [(fills.pop(key)[0], closed.pop(key), height, *key) for key in both],
    )
    many(
        "UPDATE orders SET filled = filled + ? WHERE market = ? AND id = ?",
        [(fill[0], *key) for key, fill in fills.items()],
    )
    many(
        "UPDATE orders SET filled = min(filled + ?, size) WHERE market = ? AND id = ?",
        [(fill[0], *key) for key, fill in shares.items()],
    )  # bounded, because a row may know less of such an order than the exchange
    many(
        "UPDATE orders SET status = ?, ended = ? WHERE market = ? AND id = ?",
        [(status, height, *key) for key, status in closed.items()],
    )
    many("UPDATE orders SET size = ?3 WHERE market = ?1 AND id = ?2", record.resized)
    many(_ADD_DETAILS, details)
    many(
        UPSERT,
        [
            (market, interval, *candle)
            for (market, interval, _), candle in candles_of(record.trades).items()
        ],
    )


def _fills(record: ChainRecord) -> dict[_Key, _Fill]:
    """What each order has traded in a block."""
    found: dict[_Key, _Fill] = {}
    for trade in record.trades:
        market, size, notional = trade.market, trade.size, trade.price * trade.size
        _add(found, (market, trade.maker_order), (size, notional, trade.maker_fee))
        _add(found, (market, trade.taker_order), (size, notional, trade.taker_fee))
    for row in record.filled:
        _add(found, (row.market, row.order), (row.size, row.notional, row.fee))
    return found


def _add(found: dict[_Key, _Fill], key: _Key, fill: _Fill) -> None:
    size, notional, fee = found.get(key, (0, 0, 0))
    found[key] = (
        size + fill[0],
        min(notional + fill[1], _INTEGER_MAX),
        min(fee + fill[2], _INTEGER_MAX),
    )


def _shares(
    connection: apsw.Connection, orders: Sequence[OrderRow], fills: dict[_Key, _Fill]
) -> dict[_Key, _Fill]:
    """What has been traded for orders outside the book, by those that were placed for them."""
    new = {(row.market, row.order): row.placed_for for row in orders}
    found: dict[_Key, _Fill] = {}
    for key, fill in fills.items():
        market, order = key
        while order:
            if (market, order) in new:
                order = new[market, order]
            else:
                select = "SELECT placed_for FROM order_details WHERE market = ? AND id = ?"
                order = connection.execute(select, (market, order)).get or 0
            if order:
                _add(found, (market, order), fill)
    return found


def _details(
    orders: Sequence[OrderRow], fills: dict[_Key, _Fill], shares: dict[_Key, _Fill]
) -> list[tuple[object, ...]]:
    """What is kept of orders beside their rows, for the few that have any of it."""
    details = {
        (row.market, row.order): (row.kind, row.trigger, row.placed_for)
        for row in orders
        if row.kind or row.placed_for
    }
    traded = fills | shares  # nobody has both: what waits outside the book does not trade
    return [
        (*key, *details.get(key, ("", 0, 0)), *traded.get(key, (0, 0, 0)))
        for key in details.keys() | traded.keys()
    ]


def _as_it_ended(
    row: OrderRow, fills: dict[_Key, _Fill], closed: dict[_Key, str]
) -> tuple[object, ...]:
    """The columns of `row` after its block; what it takes of `fills` and `closed` is gone there."""
    key = row.market, row.order
    ended = row.height if key in closed else 0
    filled, status = row.filled + fills.pop(key, (0, 0, 0))[0], closed.pop(key, row.status)
    return *row[:_FILLED], filled, status, row.client_id, row.source, row.height, ended
