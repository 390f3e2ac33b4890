"""Reading the index: every query has a row limit and a deadline, and never blocks the writer.

Lists come newest first unless said otherwise. A cursor `before` is the number, position or
height of the last row of the page before; None starts at the newest.
"""

from collections.abc import Sequence
from typing import Any, Final

from outcry.storage._reading import INTEGER_MAX, Row, cursor, integer, rows_at_most
from outcry.storage._reading import QUERY_ROWS_MAX as QUERY_ROWS_MAX
from outcry.storage.candles import DAY_MS
from outcry.storage.history._candle_queries import CandleQueries
from outcry.storage.history._table_queries import TableQueries
from outcry.storage.queries._chat_queries import ChatQueries
from outcry.storage.rows import (
    BlockRow,
    FlowRow,
    OpeningBalanceRow,
    OrderRow,
    PrivateTradeRow,
    RejectionRow,
    RollupRow,
    TradeRow,
    TransactionRow,
    WithdrawalRow,
)

QUERY_MS_MAX: Final = 2_000  # a query that takes longer: QueryTooSlow

_ORDER_COLUMNS: Final = (
    "orders.id, account, orders.market, side, price, size, filled, status, client_id, source, "
    "orders.height, position, coalesce(kind, ''), coalesce(trigger_price, 0), "
    "coalesce(placed_for, 0), coalesce(came.time_ms, 0), coalesce(went.time_ms, 0), "
    "coalesce(traded, 0), coalesce(notional, 0), coalesce(fee, 0)"
)
# What was open when a node joined has no source, and came long before.
_ORDERS: Final = """orders
    LEFT JOIN order_details USING(market, id)
    LEFT JOIN heights AS came ON came.height = orders.height AND source != x''
    LEFT JOIN heights AS went ON went.height = nullif(orders.ended, 0)
"""
_WHICH: Final = {
    None: "(coalesce(kind, '') = '' OR status GLOB 'E[0-9]*')",
    "open": "status = 'open'",  # in words, so that the partial index serves it
    "waiting": "status = 'waiting'",
    "history": "status != 'waiting'",
}
_MARKETS_BY_ACCOUNT: Final = (
    ("trades", "maker_account"),
    ("trades", "taker_account"),
    ("private_trades", "owner"),
    ("private_trades", "taker"),
)
_ROLLUP_COLUMNS: Final = (
    "number, height, root, balance_root, withdrawal_root, entries, accumulator, data_hash, "
    "signers, absent, signature, tx"
)
_WITHDRAWAL_COLUMNS: Final = "rollup, leaf, account, token, units, fee"
_LEAVES_PAGE: Final = "(rollup, leaf) < (?, ?) ORDER BY rollup DESC, leaf DESC LIMIT ?"

Place = tuple[int, int]  # of a withdrawal: its rollup block and its leaf


def _leaves_page(limit: int, before: Place | None) -> tuple[int, int, int]:
    """The values of `_LEAVES_PAGE`."""
    rollup, leaf = before or (INTEGER_MAX, INTEGER_MAX)
    return integer(rollup), integer(leaf), rows_at_most(limit)


class Queries(CandleQueries, ChatQueries, TableQueries):
    """The reading half of the index."""

    def block(self, height: int) -> BlockRow | None:
        """The block at `height`, or None."""
        return self._one(BlockRow, "SELECT * FROM heights WHERE height = ?", integer(height))

    def newest(self) -> BlockRow | None:
        """The newest recorded block, or None."""
        return self._one(BlockRow, "SELECT * FROM heights ORDER BY height DESC LIMIT 1")

    def oldest(self) -> BlockRow | None:
        """The oldest recorded block that was not pruned, or None."""
        return self._one(BlockRow, "SELECT * FROM heights ORDER BY height LIMIT 1")

    def block_by_cid(self, cid: bytes) -> BlockRow | None:
        """The recorded block with this CID, or None."""
        return self._one(BlockRow, "SELECT * FROM heights WHERE block = ?", cid)

    def heights(self, first: int, last: int, limit: int) -> list[BlockRow]:
        """Blocks from height `first` to `last`, both included, oldest first."""
        return self._many(
            BlockRow,
            "SELECT * FROM heights WHERE height BETWEEN ? AND ? ORDER BY height LIMIT ?",
            integer(first),
            integer(last),
            rows_at_most(limit),
        )

    def trades(self, market: int, limit: int, before: int | None = None) -> list[TradeRow]:
        """Trades of a market with numbers below `before`."""
        return self._many(
            TradeRow,
            "SELECT * FROM trades WHERE market = ? AND number < ? ORDER BY number DESC LIMIT ?",
            integer(market),
            cursor(before),
            rows_at_most(limit),
        )

    def account_trades(
        self,
        account: bytes,
        market: int,
        limit: int,
        before: int | None = None,
        *,
        height_max: int = INTEGER_MAX,
    ) -> list[TradeRow]:
        """Trades of an account in a market, on either side, with numbers below `before`."""
        # Left to choose, SQLite reads all trades of the market.
        one_side = """SELECT * FROM (SELECT * FROM trades INDEXED BY trades_of_{0}
            WHERE {0}_account = ?1 AND market = ?2
            AND number < ?3 AND height <= ?5 ORDER BY number DESC LIMIT ?4)"""
        return self._many(
            TradeRow,
            f"{one_side.format('maker')} UNION {one_side.format('taker')} "
            "ORDER BY number DESC LIMIT ?4",
            account,
            integer(market),
            cursor(before),
            rows_at_most(limit),
            integer(height_max),
        )

    def traded_markets(self, account: bytes) -> set[int]:
        """The markets in which an account has trades or private trades."""
        markets: set[int] = set()
        for table, column in _MARKETS_BY_ACCOUNT:
            markets |= self._distinct("market", f"{table} WHERE {column} = ?", account)
        return markets

    def private_trades(
        self,
        account: bytes,
        limit: int,
        before: int | None = None,
        *,
        market: int | None = None,
        height_max: int = INTEGER_MAX,
    ) -> list[PrivateTradeRow]:
        """Private trades of an account, on either side, newest first.

        `before` is the `position` of a row.
        """
        columns = (
            "offer, market, time_ms, height, price, size, side, owner, taker, position, owner_fee, "
            "taker_fee"
        )
        in_market = "" if market is None else "AND market = ?4"
        one_side = f"""SELECT * FROM (SELECT {columns} FROM private_trades
            LEFT JOIN private_fees USING(position) WHERE {{0}} = ?1
            {in_market} AND height <= ?5
            AND position < ?2 ORDER BY position DESC LIMIT ?3)"""
        return self._many(
            PrivateTradeRow,
            f"{one_side.format('owner')} UNION {one_side.format('taker')} "
            "ORDER BY position DESC LIMIT ?3",
            account,
            cursor(before),
            rows_at_most(limit),
            market,
            integer(height_max),
        )

    def opening_balances(self, account: bytes, from_ms: int, days: int) -> list[OpeningBalanceRow]:
        """An account's balances at the start of each day in a span, the one at `from_ms` first."""
        return self._daily(OpeningBalanceRow, "opening_balances", account, from_ms, days)

    def flows(self, account: bytes, from_ms: int, days: int) -> list[FlowRow]:
        """An account's inflows and outflows for each day in a span, the one at `from_ms` first."""
        return self._daily(FlowRow, "flows", account, from_ms, days)

    def _daily(
        self, kind: type[Row], table: str, account: bytes, from_ms: int, days: int
    ) -> list[Row]:
        """An account's rows day by day. These tables begin with the day, not with the account: so
        blocks write them in one place, where they would touch a page for each account."""
        return self._many(
            kind,
            f"""WITH RECURSIVE days(start_ms, number) AS (
                VALUES(?1, 1) UNION ALL SELECT start_ms + {DAY_MS}, number + 1 FROM days
                WHERE number < ?2)
            SELECT {table}.* FROM days CROSS JOIN {table} ON day_ms = start_ms AND account = ?3
            ORDER BY start_ms, token""",
            integer(from_ms),
            rows_at_most(days),
            account,
        )

    def order(self, market: int, order: int) -> OrderRow | None:
        """One order, or None."""
        return self._one(
            OrderRow,
            f"SELECT {_ORDER_COLUMNS} FROM {_ORDERS} WHERE orders.market = ? AND orders.id = ?",
            integer(market),
            integer(order),
        )

    def orders(
        self,
        account: bytes,
        market: int | None = None,
        status: str | None = None,
        *,
        limit: int,
        before: int | None = None,
    ) -> list[OrderRow]:
        """Orders of an account, of one market and status or (None) of all.

        None stands for all that came to a book, or were refused there. "history" are these, and
        those that have ended outside it, such as a stop that was cancelled. `before` is the
        `position` of a row.
        """
        conditions = ["account = ?", "position < ?"]
        values: list[Any] = [account, cursor(before)]
        if market is not None:
            # With the plus sign SQLite takes the index of live orders, not the market's history.
            is_live = status in ("open", "waiting")
            conditions.append("+orders.market = ?" if is_live else "orders.market = ?")
            values.append(integer(market))
        if status in _WHICH:
            conditions.append(_WHICH[status])
        else:
            conditions.append("status = ?")
            values.append(status)
        return self._many(
            OrderRow,
            f"SELECT {_ORDER_COLUMNS} FROM {_ORDERS} WHERE {' AND '.join(conditions)} "
            "ORDER BY position DESC LIMIT ?",
            *values,
            rows_at_most(limit),
        )

    def recent_orders(self, account: bytes, ended: int) -> list[OrderRow]:
        """An account's open and waiting orders, and so many of those that `ended` last.

        These are sought among its newest `QUERY_ROWS_MAX`. An exit whose entry is done is left out:
        it goes on as another order.
        """
        return self._many(
            OrderRow,
            f"""WITH newest AS (
                SELECT * FROM orders WHERE account = ?1 ORDER BY position DESC LIMIT ?2
            ), last_ended AS (
                SELECT position FROM newest LEFT JOIN order_details USING(market, id)
                WHERE ended AND NOT (kind IS 'exit' AND status = 'triggered')
                ORDER BY ended DESC, position DESC LIMIT ?3
            ) SELECT {_ORDER_COLUMNS} FROM {_ORDERS} WHERE position IN (
                SELECT position FROM orders WHERE account = ?1 AND status = 'open'
                UNION ALL SELECT position FROM orders WHERE account = ?1 AND status = 'waiting'
                UNION ALL SELECT position FROM last_ended
            ) ORDER BY position DESC""",
            account,
            QUERY_ROWS_MAX,
            rows_at_most(ended),
        )

    def transaction(self, source: bytes) -> TransactionRow | None:
        """What became of a transaction, or None while it is not in a block."""
        return self._one(TransactionRow, "SELECT * FROM transactions WHERE source = ?", source)

    def sequenced(self, first: int, last: int) -> list[tuple[int, bytes]]:
        """(height, id) of all transactions in the blocks from `first` to `last`, in sequence.

        At most `QUERY_ROWS_MAX` heights; who needs more reads page by page.
        """
        integer(first)
        rows_at_most(max(1, integer(last) - first + 1))
        self._queries += 1
        with self._readers.reading() as connection:
            rows: list[Any] = connection.execute(
                """SELECT height, source FROM (
                    SELECT height, position, source FROM transactions
                    UNION ALL SELECT height, position, source FROM repeated)
                WHERE height BETWEEN ? AND ? ORDER BY height, position""",
                (first, last),
            ).fetchall()
        return rows

    def transactions_at(
        self, height: int, limit: int, after: int | None = None
    ) -> list[TransactionRow]:
        """Transactions of the block at `height` after position `after`, in sequence."""
        return self._many(
            TransactionRow,
            """SELECT * FROM transactions WHERE height = ? AND position > ?
            ORDER BY position LIMIT ?""",
            integer(height),
            -1 if after is None else integer(after),
            rows_at_most(limit),
        )

    def rejections(self, source: bytes, limit: int) -> list[RejectionRow]:
        """The refused actions of a transaction, in order."""
        return self._many(
            RejectionRow,
            "SELECT * FROM rejections WHERE source = ? ORDER BY action LIMIT ?",
            source,
            rows_at_most(limit),
        )

    def rollup(self, number: int) -> RollupRow | None:
        """A rollup block, or None."""
        return self._one(
            RollupRow, f"SELECT {_ROLLUP_COLUMNS} FROM rollups WHERE number = ?", integer(number)
        )

    def rollups(self, limit: int, before: int | None = None) -> list[RollupRow]:
        """Rollup blocks with numbers below `before`."""
        return self._many(
            RollupRow,
            f"SELECT {_ROLLUP_COLUMNS} FROM rollups WHERE number < ? ORDER BY number DESC LIMIT ?",
            cursor(before),
            rows_at_most(limit),
        )

    def unsettled_rollups(self, limit: int, after: int) -> list[RollupRow]:
        """The next ones with numbers above `after` that the chain may still lack; they ascend."""
        return self._many(
            RollupRow,
            f"""SELECT {_ROLLUP_COLUMNS} FROM unsettled CROSS JOIN rollups USING(number)
            WHERE number > ? ORDER BY number LIMIT ?""",
            integer(after),
            rows_at_most(limit),
        )

    def rollup_changes(self, number: int) -> bytes | None:
        """The changes of a rollup block as they were recorded; None where they are not kept."""
        with self._readers.reading() as connection:
            changes: bytes | None = connection.execute(
                "SELECT changes FROM unsettled WHERE number = ?", (integer(number),)
            ).get
        return changes

    def rollup_withdrawals(
        self, number: int, limit: int, after: int | None = None
    ) -> list[WithdrawalRow]:
        """The leaves of a rollup block after leaf `after`, in the order of the tree."""
        rows = "withdrawals WHERE rollup = ? AND leaf > ? ORDER BY leaf LIMIT ?"
        first = -1 if after is None else integer(after)
        return self._withdrawals(rows, integer(number), first, rows_at_most(limit))

    def withdrawals(
        self, account: bytes, limit: int, before: Place | None = None
    ) -> list[WithdrawalRow]:
        """Withdrawals to an account; `before` is (rollup, leaf) of a row."""
        rows = f"withdrawals WHERE account = ? AND {_LEAVES_PAGE}"
        return self._withdrawals(rows, account, *_leaves_page(limit, before))

    def own_withdrawals(
        self, account: bytes, limit: int, before: Place | None = None
    ) -> list[WithdrawalRow]:
        """Withdrawals to an account that its owner asked for."""
        rows = "own_withdrawals CROSS JOIN withdrawals USING(account, rollup, leaf)"
        rows += f" WHERE account = ? AND {_LEAVES_PAGE}"
        return self._withdrawals(rows, account, *_leaves_page(limit, before))

    def given_withdrawals(
        self, asker: bytes, limit: int, before: Place | None = None
    ) -> list[WithdrawalRow]:
        """Withdrawals that an owner had paid to others."""
        rows = f"given JOIN withdrawals USING(rollup, leaf) WHERE asker = ? AND {_LEAVES_PAGE}"
        return self._withdrawals(rows, asker, *_leaves_page(limit, before))

    def withdrawals_above(
        self, units: Sequence[int], account: bytes, limit: int, before: Place | None = None
    ) -> list[WithdrawalRow]:
        """Withdrawals to an account of more than `units`, by token.

        If most of its newest withdrawals are smaller, all large ones are read, and no further small
        ones.
        """
        page, window = _leaves_page(limit, before), 2 * limit
        rows = f"withdrawals WHERE account = ? AND {_LEAVES_PAGE}"
        newest = self._withdrawals(rows, account, *page[:2], window)
        large = [row for row in newest if row.token < len(units) and row.units > units[row.token]]
        if len(large) >= limit or len(newest) < window:
            return large[:limit]
        rows = "withdrawals INDEXED BY withdrawals_by_size"
        rows += f" WHERE account = ? AND token = ? AND units > ? AND {_LEAVES_PAGE}"
        found: list[WithdrawalRow] = []
        for token, least in enumerate(units):
            found += self._withdrawals(rows, account, token, min(least, INTEGER_MAX), *page)
        return sorted(found, reverse=True)[:limit]

    def _withdrawals(self, rows: str, *values: Any) -> list[WithdrawalRow]:
        return self._many(WithdrawalRow, f"SELECT {_WITHDRAWAL_COLUMNS} FROM {rows}", *values)

    def mark_between(self, first: str, last: str) -> bytes | None:
        """The value of the last name from `first` to `last`, in alphabetical order."""
        self._queries += 1
        with self._readers.reading() as connection:
            found: bytes | None = connection.execute(
                "SELECT value FROM marks WHERE name BETWEEN ? AND ? ORDER BY name DESC LIMIT 1",
                (first, last),
            ).get
        return found

    def mark(self, name: str) -> bytes | None:
        """The newest value recorded under `name`, or None."""
        with self._readers.reading() as connection:
            value = connection.execute("SELECT value FROM marks WHERE name = ?", (name,)).get
        return None if value is None else bytes(value)
