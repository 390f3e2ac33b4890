"""A node's part in listings: their bonds among an account's holdings."""

from collections.abc import Iterator

from outcry.exchange import Exchange
from outcry.features.listings.rules import Listings
from outcry.node.risk.holdings import Holding, HoldingSource


class ListingHoldings(HoldingSource):
    """The bonds of the markets that an account has opened."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        if (listings := exchange.context.get(Listings)) is None:
            return
        for (opener, token), units in listings.bonds().items():
            if opener.address == address:
                locked = "until the markets close"
                yield Holding("bond", "opened markets", token, units, locked, is_reserved=True)
