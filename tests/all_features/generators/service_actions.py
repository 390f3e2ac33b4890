"""Generators for paid services and featured places."""

from outcry.exchange.types.actions import Action
from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.marketplace.rules.featured import Placements
from outcry.features.marketplace.types.featured import BidForPlacement, CancelPlacementBid
from outcry.features.pricing.types.actions import BuyDownloads, BuyLease, BuySubscription
from outcry.primitives.codec import AMOUNT_MAX
from tests.all_features.actions import generates
from tests.all_features.generators.shop_actions import any_listing
from tests.all_features.scenario import XOM
from tests.all_features.values import Draw
from tests.features.marketplace.rules.world import file


def _bound(draw: Draw) -> int:
    return draw.one(AMOUNT_MAX, AMOUNT_MAX, draw.units(XOM))


@generates(BuySubscription, "shop", 0.4)
def _subscribe(draw: Draw) -> Action:
    return BuySubscription(draw.one("premium_chat", "group_video"), draw.one(1, 24), _bound(draw))


@generates(BuyLease, "shop", 0.6)
def _lease(draw: Draw) -> Action:
    leased = file(draw.one("a", "b"), draw.one(100, 100, 2**30))
    return BuyLease(leased, draw.one(1, 720), _bound(draw))


@generates(BuyDownloads, "shop", 0.4)
def _buy_downloads(draw: Draw) -> Action:
    return BuyDownloads(draw.address(), draw.one(1, 1_000), _bound(draw))


@generates(BidForPlacement, "shop")
def _bid(draw: Draw) -> Action:
    listing = any_listing(draw)
    draw.account = draw.exchange.accounts.known(listing.seller)
    return BidForPlacement(listing.number, draw.one(50, 77, 500) * DOLLAR, _bound(draw))


@generates(CancelPlacementBid, "shop", 0.5)
def _cancel_bid(draw: Draw) -> Action:
    found = draw.exchange.context.get(Placements)
    if found is None or not found.bids:
        return _bid(draw) if draw.chance(0.8) else CancelPlacementBid(1)
    bid = draw.one(*found.bids.values())
    draw.account = draw.exchange.accounts.known(bid.seller)
    return CancelPlacementBid(bid.listing)
