"""Reading the index: every query has a row limit and a deadline, and never blocks the writer.

Lists come newest first unless said otherwise. A cursor `before` is the number, position or
height of the last row of the page before; None starts at the newest.
"""

from collections.abc import Sequence
from typing import Any, Final

from outcry.storage._chain import TERMS_MARK
from outcry.storage._chat_queries import ChatQueries
from outcry.storage._reading import INTEGER_MAX, cursor, integer, rows_at_most
from outcry.storage._reading import QUERY_MS_MAX as QUERY_MS_MAX
from outcry.storage._reading import QUERY_ROWS_MAX as QUERY_ROWS_MAX
from outcry.storage.rows import BlockRow, RollupRow, WithdrawalRow

_ROLLUP_COLUMNS: Final = (
    "number, height, root, balance_root, withdrawal_root, entries, accumulator, data_hash, "
    "signers, absent, signature, tx, "
    f"coalesce((SELECT value FROM marks WHERE name = '{TERMS_MARK}' || number), x'')"
)
_WITHDRAWAL_COLUMNS: Final = "rollup, leaf, account, token, units, fee"
_LEAVES_PAGE: Final = "(rollup, leaf) < (?, ?) ORDER BY rollup DESC, leaf DESC LIMIT ?"

Place = tuple[int, int]  # of a withdrawal: its rollup block and its leaf


def _with_mask(row: RollupRow) -> RollupRow:
    """Restore the bit of the 64th signer, which is stored as the sign of `absent`."""
    return row._replace(absent=row.absent % 2**64)


def _leaves_page(limit: int, before: Place | None) -> tuple[int, int, int]:
    """The values of `_LEAVES_PAGE`."""
    rollup, leaf = before or (INTEGER_MAX, INTEGER_MAX)
    return integer(rollup), integer(leaf), rows_at_most(limit)


class Queries(ChatQueries):
    """The reading half of `index.db`."""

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

    def rollup(self, number: int) -> RollupRow | None:
        """A rollup block, or None."""
        row = self._one(
            RollupRow, f"SELECT {_ROLLUP_COLUMNS} FROM rollups WHERE number = ?", integer(number)
        )
        return None if row is None else _with_mask(row)

    def rollups(self, limit: int, before: int | None = None) -> list[RollupRow]:
        """Rollup blocks with numbers below `before`."""
        rows = self._many(
            RollupRow,
            f"SELECT {_ROLLUP_COLUMNS} FROM rollups WHERE number < ? ORDER BY number DESC LIMIT ?",
            cursor(before),
            rows_at_most(limit),
        )
        return list(map(_with_mask, rows))

    def unsettled_rollups(self, limit: int, after: int) -> list[RollupRow]:
        """The next ones with numbers above `after` that the chain may still lack; they ascend."""
        rows = self._many(
            RollupRow,
            f"""SELECT {_ROLLUP_COLUMNS} FROM unsettled CROSS JOIN rollups USING(number)
            WHERE number > ? ORDER BY number LIMIT ?""",
            integer(after),
            rows_at_most(limit),
        )
        return list(map(_with_mask, rows))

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
