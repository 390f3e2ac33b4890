"""Bidding for featured places."""

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.service_prices import ServicePrices
from outcry.features.marketplace.client.sending import ShopSender
from outcry.features.marketplace.types.featured import BidForPlacement, CancelPlacementBid


def bid_cost(bid: Amount | None, table: ServicePrices) -> int:
    """A bid in millionths of a dollar; None is the lowest. Errors: `AmountOffGrid`."""
    return table.featured_min if bid is None else amounts.units(bid, Token("USD", 6))


class FeaturingMethods(ShopSender):
    """The methods of `trader.marketplace` that promote a listing."""

    async def feature(
        self, listing: int, bid: Amount | None = None, *, fee_max: int | None = None
    ) -> Submission:
        """Bid to have a listing featured for a week.

        `bid` is in dollars, and defaults to the minimum price, but at most to that of the genesis.
        If a slot is available, you get it immediately. `fee_max` works as in `trader.pricing`.
        """
        cost = bid_cost(bid, self._client.pricing.table)
        if bid is None and fee_max is None:  # only the node tells of a higher minimum
            cost = min(cost, self._client.genesis.exchange.prices.featured_min)
        bound = await self._client.pricing.fee_max(cost) if fee_max is None else fee_max
        return await self._send(BidForPlacement(listing, cost, bound))

    async def cancel_bid(self, listing: int) -> Submission:
        """Cancel a bid that is still waiting for a featured slot."""
        return await self._send(CancelPlacementBid(listing))
