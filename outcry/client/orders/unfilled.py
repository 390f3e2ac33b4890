"""What a trader is told if the limit of a market order has left it unfilled, or partly filled."""

from typing import TYPE_CHECKING, Final

from outcry.exchange.types.actions import Place
from outcry.exchange.types.faults import BeyondBand, NoLiquidity

if TYPE_CHECKING:
    from outcry.client.amounts import Grid
    from outcry.client.views import OrderView

CODES: Final = {"unfilled": NoLiquidity.code, "band": BeyondBand.code}
"""For the status of an order that traded nothing, the exchange's code for one without a limit."""


def is_from(grid: "Grid", order: "OrderView", signed: Place) -> bool:
    """Whether an order in the market of `grid` has the market, side and limit that were signed."""
    terms = signed.market, signed.side.name.lower(), signed.price
    return terms == (grid.market, order.side, order.price)


def left_unfilled(grid: "Grid", order: "OrderView") -> tuple[str, str]:
    """What became of a market order with a status in `CODES`, and the next step."""
    bound = f"its limit of {grid.price_text(order.price)} {grid.quote.symbol}"
    if order.status == "band":
        bound = "the market's band"
    more = "nothing more" if order.filled else "nothing"
    done = f"{grid.size_text(order.filled)} {grid.base.symbol}" if order.filled else "nothing"
    rest = "the rest" if order.filled else "again"
    return (
        f"the market order has filled {done}, because {grid.symbol} offers {more} within {bound}",
        f"see the offers with: outcry book {grid.symbol}, and order {rest} at your own price",
    )
