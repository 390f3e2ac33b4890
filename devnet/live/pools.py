"""The liquidity provider of a live devnet: it lists two more markets, and fills three pools."""

from decimal import Decimal
from typing import NamedTuple

from outcry.client import Trader, plain
from outcry.devnet.cluster import Progress
from outcry.primitives.faults import RemoteFault

PROVIDER = "liquidity provider"
REACHES = (Decimal("1.05"), Decimal("1.25"), Decimal(4))  # of its ranges, as factors of the price
POSITION_TOKENS = 10_000  # what each side of a position is worth, in quote tokens


class Listing(NamedTuple):
    """A market with its steps and its first price."""

    market: str
    price_step: str
    size_step: str
    price: int


LISTINGS = (
    Listing("XOM-USD", "0.0001", "0.01", 1),
    Listing("ETH-USD", "0.1", "0.00001", 3_000),
    Listing("BTC-USD", "1", "0.00001", 60_000),
)


async def fill_pools(provider: Trader, progress: Progress) -> None:
    """Give each of the `LISTINGS` liquidity, unless the provider has some there from before."""
    for listing in LISTINGS if await provider.liquidity.pools() else ():
        try:
            await _fill(provider, listing)
        except RemoteFault as fault:  # such as a market with auctions
            progress(f"{listing.market} gets no liquidity ({fault.code}): {fault.sentence}")


async def _fill(provider: Trader, listing: Listing) -> None:
    market, pools = listing.market, provider.liquidity
    if market not in provider.symbols():
        sent = await provider.listings.open_market(
            market, price_step=listing.price_step, size_step=listing.size_step
        )
        await provider.confirm(sent)
        await provider.markets()
    if await pools.positions(market):
        return
    grid, price = provider.grid(market), Decimal(listing.price)
    deposit = {
        grid.base.symbol: plain(round(POSITION_TOKENS / price, grid.base.decimals)),
        grid.quote.symbol: str(POSITION_TOKENS),
    }
    plans = [
        await pools.plan(market, price / reach, price * reach, deposit, price=price)
        for reach in REACHES
    ]
    await provider.confirm(await provider.batch([plan.deposit for plan in plans]))
