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
