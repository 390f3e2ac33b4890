"""Reading the history of the proven ledger, newest first. A query reads only what it returns."""

from typing import Final

from outcry.storage._reading import Reading, cursor, integer, rows_at_most
from outcry.storage.proven import ProvenEntryRow, ProvenOrderRow

# A block has no row until it is cut.
_SELECT: Final = """SELECT own.*, coalesce(state, 'matched')
    FROM {} AS own INDEXED BY {} LEFT JOIN proven_blocks USING(block) WHERE {}"""
_PAGE: Final = " AND owner = ? AND position < ? ORDER BY position DESC LIMIT ?"
# The index and the condition of each selection.
_ORDERS: Final = {
    "all": ("proven_orders_of_owner", "true"),
    "open": ("proven_orders_open", "ended = 0"),
}
_ENTRIES: Final = {
    None: ("proven_entries_of_owner", "true"),
    "fills": ("proven_fills", "lots != 0"),
    "movements": ("proven_movements", "lots = 0"),
    "void": ("proven_entries_void", "voided != 0"),
}


class ProvenQueries(Reading):
    """The queries for orders, fills and movements, each with the state of its block."""

    def proven_orders(
        self, owner: bytes, status: str, limit: int, before: int | None = None
    ) -> list[ProvenOrderRow]:
        """An owner's orders: "open" ones, or "all"."""
        sql = _SELECT.format("proven_orders", *_ORDERS[status]) + _PAGE
        return self._many(ProvenOrderRow, sql, owner, cursor(before), rows_at_most(limit))

    def proven_order(self, account: int, rank: int) -> ProvenOrderRow | None:
        """One order."""
        sql = _SELECT.format("proven_orders", "proven_orders_by_rank", "account = ? AND rank = ?")
        return self._one(ProvenOrderRow, sql, integer(account), integer(rank))

    def proven_fills(self, account: int, rank: int, limit: int) -> list[ProvenEntryRow]:
        """An order's fills."""
        sql = _SELECT.format("proven_entries", "proven_fills_of_order", "lots != 0")
        sql += " AND account = ? AND rank = ? ORDER BY position DESC LIMIT ?"
        return self._many(ProvenEntryRow, sql, integer(account), integer(rank), rows_at_most(limit))

    def proven_entries(
        self, owner: bytes, only: str | None, limit: int, before: int | None = None
    ) -> list[ProvenEntryRow]:
        """An owner's entries: all, or only "fills", "movements" or "void" ones."""
        sql = _SELECT.format("proven_entries", *_ENTRIES[only]) + _PAGE
        return self._many(ProvenEntryRow, sql, owner, cursor(before), rows_at_most(limit))

    def proven_trades(
        self, market: str, limit: int, before: int | None = None
    ) -> list[ProvenEntryRow]:
        """The takers' fills in a market. `before` is the number of a trade."""
        sql = _SELECT.format("proven_entries", "proven_trades", "trade != 0")
        sql += " AND market = ? AND trade < ? ORDER BY trade DESC LIMIT ?"
        return self._many(ProvenEntryRow, sql, market, cursor(before), rows_at_most(limit))
