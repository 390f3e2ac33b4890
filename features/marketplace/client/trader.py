"""Sells, buys, arbitrates and reviews for a wallet's main account."""

from outcry.features.marketplace.client.listing import ListingMethods


class MarketplaceTrader(ListingMethods):
    """`trader.marketplace`: selling, buying, disputes and reviews."""
