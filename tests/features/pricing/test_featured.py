"""The auctions of featured places."""

import pytest

from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.marketplace.rules import featured
from outcry.features.marketplace.types.actions import CloseListing
from outcry.features.marketplace.types.errors import UnknownListing
from outcry.features.marketplace.types.featured import (
    BID_MS,
    PLACES,
    WEEK_MS,
    BidForPlacement,
    CancelPlacementBid,
    PlacementRefused,
)
from outcry.features.pricing.types.errors import FeeAboveBound
from tests.exchange.world import restored
from tests.features.marketplace.rules.world import XOM, Shop


def bid(listing, dollars):
    return BidForPlacement(listing, dollars * DOLLAR, dollars * 100)


class FullCategory(Shop):
    """The seller's listings 1 to 8 have all places; 9 to 11 are the buyer's."""

    def __init__(self):
        super().__init__()
        self.do(self.seller, *[self.offer()] * (PLACES - 1))
        self.do(self.buyer, *[self.offer()] * 3)
        self.do(self.seller, *(bid(number + 1, 90) for number in range(PLACES)))
        self.began_ms, self._before = self.exchange.time_ms, self.balance(self.buyer, XOM)

    @property
    def placements(self):
        return self.exchange.context.the(featured.Placements)

    def paid_and_reserved(self):
        now = self.balance(self.buyer, XOM)
        return sum(self._before) - sum(now), now[1] - self._before[1]


@pytest.fixture
def world():
    return FullCategory()


def test_a_free_place_costs_the_least_price_and_lasts_a_week(world):
    assert {place.units for place in world.placements.places.values()} == {5_000}
    assert (len(world.placements.featured("home")), world.placements.featured("art")) == (8, [])
    assert world.placements.due_ms() == world.began_ms + WEEK_MS
    world.run(time_ms=world.began_ms + WEEK_MS)
    assert not world.placements.places


@pytest.mark.parametrize("moves", [False, True])
def test_the_place_of_a_closed_or_moved_listing_is_sold_at_the_second_price(world, moves):
    world.do(world.buyer, bid(9, 70), bid(10, 200), bid(11, 60))
    world.do(world.seller, world.offer(1, category="art") if moves else CloseListing(1))
    assert 1 not in world.placements.featured(None)
    world.exchange = restored(world.exchange)
    world.run()
    assert world.placements.featured("home")[0] == 10
    assert world.paid_and_reserved() == (7_000, 13_000)


def test_a_featured_listing_can_bid_for_its_next_week(world):
    world.do(world.seller, bid(1, 50))
    world.run(time_ms=world.began_ms + WEEK_MS)
    assert world.placements.featured(None) == [1]


def test_a_bid_that_is_replaced_cancelled_moved_or_too_old_costs_nothing(world):
    world.do(world.buyer, bid(9, 70), bid(9, 60), bid(10, 80), bid(11, 90), CancelPlacementBid(10))
    world.do(world.buyer, world.offer(11, days=80, category="art"))
    world.run()
    assert world.paid_and_reserved() == (0, 6_000)
    world.run(time_ms=world.exchange.time_ms + BID_MS)
    assert world.paid_and_reserved() == (0, 0)


def test_only_a_higher_bid_enters_a_full_queue(world, monkeypatch):
    monkeypatch.setattr(featured, "BIDS_ITEMS_MAX", 2)
    world.do(world.buyer, bid(9, 60), bid(10, 70))
    assert world.refused(world.buyer, bid(11, 60)) == PlacementRefused.code
    world.do(world.buyer, bid(11, 61))
    assert list(world.placements.bids) == [10, 11]


def test_a_wrong_bid_changes_nothing(world):
    world.do(world.buyer, world.offer(11, days=6))
    for action in bid(9, 49), bid(9, 501), bid(11, 50), CancelPlacementBid(9):
        assert world.refused(world.buyer, action) == PlacementRefused.code
    assert world.refused(world.buyer, bid(1, 50)) == UnknownListing.code
    assert world.refused(world.buyer, BidForPlacement(9, 50 * DOLLAR, 1)) == FeeAboveBound.code
