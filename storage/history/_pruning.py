"""Removing old history from the index, as work for `storage._steps`.

What stays at any age: open orders, what ended lately although it began long ago, the last trade of
each market, candles, keys, rooms, rollup blocks, withdrawals, chat and marks. Declared tables say
themselves which of their rows stay.
"""

from collections.abc import Iterable, Iterator
from typing import Any, Final

import apsw

from outcry.storage._steps import Freed
from outcry.storage.blockstore import release_block
from outcry.storage.candles import DAY_MS
from outcry.storage.tables import Table

ACCOUNT_DAYS_KEPT: Final = 400  # of balances and flows before that: risk measures take a year
_PAGE_ROWS: Final = 256  # scanned between two reads


def prune(connection: apsw.Connection, below: int, tables: Iterable[Table[Any]]) -> Iterator[Freed]:
    """Remove what was over before height `below`. Nothing newer is touched."""
    yield from _prune_transactions(connection, below)
    yield from _prune_orders(connection, below)
    yield from _prune_trades(connection, below)
    for table in tables:
        if table.retention != "forever":
            yield from _prune_declared(connection, table, below)
    yield from _prune_days(connection, below)
    yield from _prune_heights(connection, below)


def _prune_transactions(connection: apsw.Connection, below: int) -> Iterator[Freed]:
    select = """SELECT height, position, source, ended FROM transactions
        WHERE (height, position) > (?, ?) AND height < ? ORDER BY height, position LIMIT ?"""
    place = (-1, -1)
    while page := _rows(connection, select, *place, below, _PAGE_ROWS):
        place = page[-1][:2]
        for *_, source, ended in page:
            if 0 < ended < below:
                yield _delete(connection, "rejections WHERE source = ?", source)
                yield _delete(connection, "transactions WHERE source = ?", source)
        yield Freed()
    yield from _delete_first(connection, "repeated", "height, position", below)


def _prune_orders(connection: apsw.Connection, below: int) -> Iterator[Freed]:
    """Positions ascend with heights: the first order that is young ends the search."""
    select = """SELECT market, id, position, height, ended FROM orders
        WHERE position > ? ORDER BY position LIMIT ?"""
    position = 0
    while page := _rows(connection, select, position, _PAGE_ROWS):
        for market, order, position, height, ended in page:
            if height >= below:
                return
            if 0 < ended < below:
                details = "order_details WHERE market = ? AND id = ?"
                yield (
                    _delete(connection, "orders WHERE position = ?", position)
                    + _delete(connection, details, market, order)
                )
        yield Freed()


def _prune_trades(connection: apsw.Connection, below: int) -> Iterator[Freed]:
    market = -1
    while True:
        market = connection.execute(
            "SELECT min(market) FROM trades WHERE market > ?", (market,)
        ).get
        if market is None:
            break
        newest = connection.execute(
            "SELECT max(number) FROM trades WHERE market = ?", (market,)
        ).get
        yield from _delete_trades(connection, market, newest, below)
    select = "SELECT position, height FROM private_trades ORDER BY position LIMIT ?"
    while page := _rows(connection, select, _PAGE_ROWS):
        for position, height in page:
            if height >= below:
                return
            yield (
                _delete(connection, "private_trades WHERE position = ?", position)
                + _delete(connection, "private_fees WHERE position = ?", position)
            )


def _delete_trades(
    connection: apsw.Connection, market: int, newest: int, below: int
) -> Iterator[Freed]:
    """The old ones of a market before its newest."""
    select = """SELECT number, height FROM trades
        WHERE market = ? AND number < ? ORDER BY number LIMIT ?"""
    while page := _rows(connection, select, market, newest, _PAGE_ROWS):
        for number, height in page:
            if height >= below:
                return
            yield _delete(connection, "trades WHERE market = ? AND number = ?", market, number)


def _prune_declared(connection: apsw.Connection, table: Table[Any], below: int) -> Iterator[Freed]:
    """Delete old rows that are final. Positions ascend with heights, so old rows come first."""
    select = (
        f"SELECT position, height FROM {table.name} WHERE position > ? ORDER BY position LIMIT ?"
    )
    delete = f"""DELETE FROM {table.name} WHERE position BETWEEN :first AND :last
        AND height < :below AND ({table.final_if or "true"})"""
    last = 0
    while page := _rows(connection, select, last, _PAGE_ROWS):
        if all(height >= below for _, height in page):
            return
        first, last = page[0][0], page[-1][0]
        connection.execute(delete, {"first": first, "last": last, "below": below})
        yield Freed(rows=connection.changes())


def _prune_days(connection: apsw.Connection, below: int) -> Iterator[Freed]:
    begun_ms = connection.execute(
        "SELECT time_ms FROM heights WHERE height >= ? ORDER BY height LIMIT 1", (below,)
    ).get
    first_ms = (begun_ms or 0) - ACCOUNT_DAYS_KEPT * DAY_MS
    for table in ("opening_balances", "flows"):
        yield from _delete_first(connection, table, "day_ms, account, token", first_ms)


def _prune_heights(connection: apsw.Connection, below: int) -> Iterator[Freed]:
    select = """SELECT height, block, batch FROM heights
        WHERE height > ? AND height < ? ORDER BY height LIMIT ?"""
    height = -1
    while page := _rows(connection, select, height, below, _PAGE_ROWS):
        for height, block, batch in page:
            yield (
                _delete(connection, "heights WHERE height = ?", height)
                + release_block(connection, block)
                + release_block(connection, batch)
            )


def _delete_first(connection: apsw.Connection, table: str, key: str, below: int) -> Iterator[Freed]:
    """The rows whose key begins with less than `below`, page by page."""
    old = f"SELECT {key} FROM {table} WHERE {key.split(',')[0]} < ? ORDER BY {key} LIMIT ?"
    while True:
        freed = _delete(connection, f"{table} WHERE ({key}) IN ({old})", below, _PAGE_ROWS)
        if not freed.rows:
            return
        yield freed


def _rows(connection: apsw.Connection, sql: str, *values: int) -> list[Any]:
    return connection.execute(sql, values).fetchall()


def _delete(connection: apsw.Connection, where: str, *values: int | bytes) -> Freed:
    connection.execute(f"DELETE FROM {where}", values)
    return Freed(rows=connection.changes())
