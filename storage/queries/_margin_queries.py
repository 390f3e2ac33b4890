"""Reading the history of perpetual markets and of margin; all lists come newest first.

A cursor `before` is the `position` of the last row of the page before; None starts at the newest.
"""

from typing import Final

from outcry.storage._reading import Reading, cursor, integer, rows_at_most
from outcry.storage.rows import InstalmentRow, LiquidationRow, MarginEntryRow

_PAGE: Final = "AND position < ? ORDER BY position DESC LIMIT ?"


class MarginQueries(Reading):
    """The queries for changes of margin, and for the funding and liquidations of markets."""

    def margin_entries(
        self, account: bytes, market: int | None, limit: int, before: int | None = None
    ) -> list[MarginEntryRow]:
        """Those of an account in one market, or (None) all of them."""
        select = f"SELECT {', '.join(MarginEntryRow._fields)} FROM margin_entries WHERE account = ?"
        page = cursor(before), rows_at_most(limit)
        if market is None:
            return self._many(MarginEntryRow, f"{select} {_PAGE}", account, *page)
        select += f" AND market = ? {_PAGE}"
        return self._many(MarginEntryRow, select, account, integer(market), *page)

    def position_entries(
        self, account: bytes, market: int, fills: int, height_max: int
    ) -> list[MarginEntryRow]:
        """The entries that changed a position: enough for so many `fills`, which have up to two."""
        return self._many(
            MarginEntryRow,
            f"""SELECT {", ".join(MarginEntryRow._fields)}
            FROM margin_entries INDEXED BY margin_entries_traded
            WHERE account = ? AND market = ? AND size != 0 AND height <= ?
            ORDER BY position DESC LIMIT ?""",
            account,
            integer(market),
            integer(height_max),
            2 * rows_at_most(fills),
        )

    def instalments(
        self, market: int, limit: int, before: int | None = None
    ) -> list[InstalmentRow]:
        """The funding of a market."""
        return self._many(
            InstalmentRow,
            f"SELECT {', '.join(InstalmentRow._fields)} FROM instalments WHERE market = ? {_PAGE}",
            integer(market),
            cursor(before),
            rows_at_most(limit),
        )

    def liquidations(
        self, market: int, limit: int, before: int | None = None
    ) -> list[LiquidationRow]:
        """Those of a market."""
        columns = ", ".join(LiquidationRow._fields)
        return self._many(
            LiquidationRow,
            f"SELECT {columns} FROM liquidations WHERE market = ? {_PAGE}",
            integer(market),
            cursor(before),
            rows_at_most(limit),
        )
