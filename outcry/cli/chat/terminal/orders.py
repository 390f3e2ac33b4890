"""Orders as a room shows them, read from the user's own node and not from the message."""

from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from outcry.client import Grid, OrderView, Viewer

SHOWN_ITEMS_MAX: Final = 200  # of an account's newest orders are searched


def describe(viewer: "Viewer", order: "OrderView", here: str) -> str:
    """An order in a line. Its market is left out if it is `here`, the market of the room."""
    grid = viewer.grid(order.market)
    size, filled = grid.ordered_text(order.size), grid.size_text(order.filled)
    price = f"at {grid.price_text(order.price)}" if order.price else "at the market"
    where = "" if order.market == here or grid.is_perpetual else f" in {order.market}"
    state = f"{filled} traded" if order.filled else "nothing traded yet"
    ended = "" if order.status == "open" else f", {order.status}"
    what = f"{order.side} {size} {traded(grid)}"
    return f"#{order.order} {what} {price}{where}: {state}{ended}"


def traded(grid: "Grid") -> str:
    """What changes hands in a market: its token, or the perpetual future itself."""
    return grid.symbol if grid.is_perpetual else grid.base.symbol


async def shown_order(viewer: "Viewer", account: bytes, envelope: bytes, here: str) -> str:
    """The orders that an account placed with an envelope.

    Errors: those of `Viewer.account_orders`.
    """
    name = "0x" + envelope.hex()
    orders = await viewer.account_orders(account, closed=True, limit=SHOWN_ITEMS_MAX)
    found = [describe(viewer, order, here) for order in orders if order.envelope == name]
    return ", ".join(found) or f"not among the last {SHOWN_ITEMS_MAX} orders of this account"
