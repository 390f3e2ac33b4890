"""The interface through which a feature takes over the orders of a book that trades on margin."""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from outcry.exchange.matching.book import Order
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.types.actions import Place, Side


class MarginedOrders(Protocol):
    """Checks and matches orders that change positions, and neither reserve nor deliver tokens.

    If a method raises an `ActionFault`, it has changed nothing.
    """

    @property
    def mark(self) -> int:
        """The price that triggers conditional orders; 0 before there is one."""

    def place(self, account: Account, action: Place, source: bytes) -> None:
        """Accept an order, match it, and let the remainder rest or close."""

    def replace(self, old: Order, new: Place, source: bytes) -> None:
        """Replace an open order by its `successor`."""

    def remove(self, order: Order, reason: str) -> None:
        """Close a resting order."""

    def trade_privately(self, offer: Place, owner: Account, taker: Account) -> tuple[int, int]:
        """Execute an offer outside the book, and return the fees of both accounts."""

    def cut(self, account: Account, action: Place) -> Place:
        """The order, limited to the size of the position if it is reduce-only."""

    def successor(self, old: Order, new: Place) -> Place:
        """The order `new`, made reduce-only if `old` is."""

    def closable(self, account: Account, side: Side) -> int:
        """The lots of its position that an account can close on this side."""

    def is_open_to(self, account: Account, side: Side, lots: int) -> bool:
        """Whether the prices allow such an order now."""

    def lacks_makers(self, account: Account, action: Place) -> bool:
        """Whether a fill-or-kill order would be refused because of the orders that it meets."""

    def is_own(self, order: Order) -> bool:
        """Whether the account has placed the order, and not a liquidation."""

    def check_own(self, order: Order) -> None:
        """Refuse to change an order that a liquidation has placed."""

    def check_resting(
        self, account: Account, action: Place, leaving: Collection[int], coming: Sequence[Place]
    ) -> None:
        """Check that an order could rest, without the orders `leaving` and with those `coming`."""
