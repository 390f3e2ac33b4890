"""Refuses purchases so small that the fee would take most of them.

Fees are whole units of the token that is bought, and version 1 of the protocol rounds them up: for
one unit of a token without decimals, the fee is one unit. The command line refuses such an order.
"""

from typing import TYPE_CHECKING

import typer

from outcry.client import text, units
from outcry.exchange.types.actions import Place, Side
from outcry.exchange.types.genesis import PPM, least_lot_units

if TYPE_CHECKING:
    from outcry.client import Trader

FEE_PART = 10  # a fee above a tenth of a purchase, and above twice the rate: refused


async def check_purchase(trader: "Trader", market: str, order: Place) -> None:
    """Raise BadParameter (exit code 2) if the fee would take too much of a small purchase."""
    grid, rate = trader.grid(market), trader.rates(market)[0]
    ppm = max(rate.maker_ppm, rate.taker_ppm)
    bought = units(grid.size_text(order.size), grid.base)
    fee = -(-bought * ppm // PPM)
    if order.side is not Side.BUY or fee * FEE_PART <= bought or fee * PPM <= 2 * bought * ppm:
        return
    protocol = (await trader.status()).protocol
    if protocol is not None and protocol.version > 1:
        return
    paid, least = (text(count, grid.base) for count in (fee, least_lot_units(ppm)))
    raise typer.BadParameter(
        f"the fee on {grid.size_text(order.size)} {grid.base.symbol} would be {paid}, because "
        "version 1 of the protocol rounds fees up (outcry status shows the network's version); "
        f"buy {least} or more at once"
    )
