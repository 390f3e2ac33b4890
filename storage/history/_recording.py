"""Writing committed blocks into the index, inside a transaction of the caller.

The blocks of a transaction share their statements; the rows are the same however they are grouped.
"""

from collections.abc import Iterable, Sequence
from typing import Any, Final, TypeAlias

import apsw

from outcry.storage._bulk import execute_rows
from outcry.storage.blockstore import write_blocks
from outcry.storage.candles import UPSERT, candles_of
from outcry.storage.faults import IndexContradiction
from outcry.storage.history._declared import DeclaredTables
from outcry.storage.rows import (
    BlockRow,
    ChainRecord,
    OrderRow,
    PrivateTradeRow,
    TradeRow,
    TransactionRow,
)

_SIZE: Final = OrderRow._fields.index("size")
_POSITION: Final = PrivateTradeRow._fields.index("position")
_Key: TypeAlias = tuple[int, int]  # an order by its market and number
_Fill: TypeAlias = tuple[int, int, int]  # lots, price x size, and units of fee
_State: TypeAlias = tuple[str, int]  # an order's status, and the height at which it ended or 0
_NO_FILL: Final = (0, 0, 0)
_INTEGER_MAX: Final = 2**63 - 1
# OR FAIL saves a statement's undo log, a copy of each page: the whole transaction is undone anyway.
_INSERT_ORDER: Final = """
INSERT OR FAIL INTO orders(id, account, market, side, price, size, filled, status, client_id,
    source, height, ended) {rows}
ON CONFLICT(market, id) DO NOTHING
"""  # an order that waited, and is refused when its turn comes, is there already
_UPDATE_ORDER: Final = """
WITH change(market, id, lots, new_size, new_status, new_ended) AS ({rows})
UPDATE OR FAIL orders SET filled = filled + lots, size = coalesce(new_size, size),
    status = coalesce(new_status, status), ended = coalesce(new_ended, ended)
FROM change WHERE orders.market = change.market AND orders.id = change.id
"""
_ADD_SHARE: Final = """
UPDATE orders SET filled = min(filled + column3, size)
FROM ({rows}) WHERE market = column1 AND id = column2
"""  # bounded, because a row may know less of such an order than the exchange
_PLACED_FOR: Final = """
SELECT market, id, placed_for FROM ({rows}) CROSS JOIN order_details
WHERE market = column1 AND id = column2 AND placed_for != 0
"""
_ADD_DETAILS: Final = f"""
INSERT INTO order_details {{rows}}
ON CONFLICT(market, id) DO UPDATE SET traded = traded + excluded.traded,
    notional = notional + min(excluded.notional, {_INTEGER_MAX} - notional),
    fee = fee + min(excluded.fee, {_INTEGER_MAX} - fee)
"""
_ADD_FLOW: Final = f"""
INSERT INTO flows {{rows}}
ON CONFLICT(day_ms, account, token) DO UPDATE SET
    peak = max(peak, min(net + excluded.peak, {_INTEGER_MAX})),
    net = max(min(net + excluded.net, {_INTEGER_MAX}), -{_INTEGER_MAX}),
    height = excluded.height
"""  # a sum beyond 64 bits is a float here, and no integer column would take it

# The statements for fields of `ChainRecord` whose rows are written as they are.
_WHOLE_ROWS: Final = {
    "trades": "INSERT OR FAIL INTO trades {rows}",
    "statuses": """UPDATE transactions SET status = column2, ended = column3, code = column4
        FROM ({rows}) WHERE source = column1""",
    "rejections": "INSERT OR IGNORE INTO rejections {rows}",
    "keys": "INSERT INTO keys(account, key, time_ms, scope, expires_ms, height) {rows}",
    "rollups": "INSERT INTO rollups {rows}",
    "unsettled": "INSERT INTO unsettled {rows}",
    "withdrawals": "INSERT INTO withdrawals(rollup, leaf, account, token, units, fee) {rows}",
    "given": "INSERT INTO given {rows}",
    "opening_balances": "INSERT INTO opening_balances {rows}",
    "flows": _ADD_FLOW,
    "marks": "INSERT OR REPLACE INTO marks {rows}",
}
_INSERT_ROOM: Final = """
INSERT INTO rooms(room, height, time_ms, since_ms, owner, slow_ms, keep_hours, moderators) {rows}
"""  # a row's last field is known only when reading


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


def write_records(
    connection: apsw.Connection, records: Sequence[ChainRecord], declared: DeclaredTables
) -> None:
    """Insert all rows of blocks that are not recorded yet; their `blocks` are verified."""
    write_blocks(connection, _rows(records, "blocks"))
    execute_rows(
        connection, "INSERT OR FAIL INTO heights {rows}", [record.block for record in records]
    )
    _write_orders(connection, records)
    _write_candles(connection, _rows(records, "trades"))
    _write_transactions(connection, _rows(records, "transactions"))
    _write_private_trades(connection, _rows(records, "private_trades"))
    _write_own_withdrawals(connection, records)
    for field, sql in _WHOLE_ROWS.items():
        if rows := _rows(records, field):
            execute_rows(connection, sql, rows)
    execute_rows(connection, _INSERT_ROOM, [row[:-1] for row in _rows(records, "rooms")])
    declared.write(connection, _rows(records, "feature_rows"))


def _rows(records: Iterable[ChainRecord], field: str) -> list[Any]:
    """The rows that the records have in one field, in order."""
    found: list[Any] = []
    for record in records:
        found += getattr(record, field)
    return found


def _write_own_withdrawals(connection: apsw.Connection, records: Sequence[ChainRecord]) -> None:
    given = {(row.rollup, row.leaf) for row in _rows(records, "given")}
    own = [row[:3] for row in _rows(records, "withdrawals") if (row.rollup, row.leaf) not in given]
    execute_rows(connection, "INSERT INTO own_withdrawals(rollup, leaf, account) {rows}", own)


def _write_candles(connection: apsw.Connection, trades: Sequence[TradeRow]) -> None:
    candles = candles_of(trades).items()
    rows = [(market, interval, *candle) for (market, interval, _), candle in candles]
    execute_rows(connection, UPSERT, rows)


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
    execute_rows(connection, "INSERT OR IGNORE INTO transactions {rows}", rows)
    if connection.total_changes() - before < len(rows):
        execute_rows(
            connection,
            """INSERT INTO repeated SELECT column2, column3, column1 FROM ({rows}) WHERE NOT EXISTS(
                SELECT 1 FROM transactions WHERE source = column1 AND height = column2)""",
            [row[:3] for row in rows],
        )


def _write_orders(connection: apsw.Connection, records: Sequence[ChainRecord]) -> None:
    """Insert and update orders; one that these blocks also filled or closed enters as it ended,
    because a second visit to its row and indexes costs as much as the first."""
    orders, states = _orders(records)
    fills = _fills(records)
    sizes = {(row.market, row.order): row.size for row in _rows(records, "resized")}
    shares = _shares(connection, orders, fills)
    new = []
    changed = {*fills, *sizes, *states}
    for key, row in orders.items():
        if row.status == "waiting":  # it may have a row already
            new.append(_columns(row, row.size, 0, states[key]))
        else:
            lots = fills.get(key, _NO_FILL)[0]
            new.append(_columns(row, sizes.get(key, row.size), lots, states[key]))
            changed.remove(key)
    changes = [
        (*key, fills.get(key, _NO_FILL)[0], sizes.get(key), *states.get(key, (None, None)))
        for key in changed
    ]
    execute_rows(connection, _INSERT_ORDER, new)
    execute_rows(connection, _UPDATE_ORDER, changes)
    execute_rows(connection, _ADD_SHARE, [(*key, fill[0]) for key, fill in shares.items()])
    execute_rows(connection, _ADD_DETAILS, _details(orders.values(), fills, shares))


def _orders(records: Sequence[ChainRecord]) -> tuple[dict[_Key, OrderRow], dict[_Key, _State]]:
    """The first row of each order that came, and the last state of each that came or ended."""
    orders: dict[_Key, OrderRow] = {}
    states: dict[_Key, _State] = {}
    for record in records:
        for row in record.orders:
            key = row.market, row.order
            orders.setdefault(key, row)
            states[key] = row.status, 0
        for market, order, status in record.closed:
            states[market, order] = status, record.block.height
    return orders, states


def _fills(records: Sequence[ChainRecord]) -> dict[_Key, _Fill]:
    """What each order has traded in these blocks."""
    found: dict[_Key, _Fill] = {}
    for trade in _rows(records, "trades"):
        market, size, notional = trade.market, trade.size, trade.price * trade.size
        if trade.maker_order:  # a liquidity pool has no order
            _add(found, (market, trade.maker_order), (size, notional, trade.maker_fee))
        _add(found, (market, trade.taker_order), (size, notional, trade.taker_fee))
    for row in _rows(records, "filled"):
        _add(found, (row.market, row.order), (row.size, row.notional, row.fee))
    return found


def _add(found: dict[_Key, _Fill], key: _Key, fill: _Fill) -> None:
    size, notional, fee = found.get(key, _NO_FILL)
    found[key] = (
        size + fill[0],
        min(notional + fill[1], _INTEGER_MAX),
        min(fee + fill[2], _INTEGER_MAX),
    )


def _shares(
    connection: apsw.Connection, orders: dict[_Key, OrderRow], fills: dict[_Key, _Fill]
) -> dict[_Key, _Fill]:
    """What has been traded for orders outside the book, by those that were placed for them."""
    parents = {key: row.placed_for for key, row in orders.items() if row.placed_for}
    found: dict[_Key, _Fill] = {}
    while fills:
        for market, order, parent in execute_rows(connection, _PLACED_FOR, list(fills)):
            parents[market, order] = parent
        children, fills = fills, {}
        for key in children.keys() & parents.keys():
            _add(fills, (key[0], parents[key]), children[key])
        for key, fill in fills.items():
            _add(found, key, fill)
    return found


def _details(
    orders: Iterable[OrderRow], fills: dict[_Key, _Fill], shares: dict[_Key, _Fill]
) -> list[tuple[object, ...]]:
    """What is kept of orders beside their rows, for the few that have any of it."""
    details = {
        (row.market, row.order): (row.kind, row.trigger, row.placed_for)
        for row in orders
        if row.kind or row.placed_for
    }
    traded = fills | shares  # nobody has both: what waits outside the book does not trade
    return [
        (*key, *details.get(key, ("", 0, 0)), *traded.get(key, _NO_FILL))
        for key in details.keys() | traded.keys()
    ]


def _columns(row: OrderRow, size: int, lots: int, state: _State) -> tuple[object, ...]:
    """The columns of a new order that has traded `lots`."""
    status, ended = state
    filled = row.filled + lots
    return *row[:_SIZE], size, filled, status, row.client_id, row.source, row.height, ended
