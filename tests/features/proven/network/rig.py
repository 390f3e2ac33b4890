"""Trades in the proven market of a devnet."""

from tests.devnet.scenarios import WAIT_S

MARKET = "XOM-USD"


async def trade_finally(buyer, seller):
    """Trade 5 XOM at 1 USD, and wait for the proof."""
    await seller.confirm(await seller.proven.sell(MARKET, 5, 1))
    await buyer.confirm(order := await buyer.proven.buy(MARKET, 5, 1))
    await buyer.proven.wait(order, "final", deadline_s=WAIT_S)
