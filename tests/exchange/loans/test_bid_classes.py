"""Bids have room by their size and discount, and none displaces another."""

import pytest

from outcry.features.loans.rules import sale
from outcry.features.loans.types.actions import Bid
from outcry.features.loans.types.errors import BidRefused
from tests.exchange.loan_world import lent
from tests.exchange.perpetual_world import ETH, ETH_TOKEN, USD
from tests.exchange.world import codes


@pytest.fixture(autouse=True)
def _two_places(monkeypatch):
    monkeypatch.setattr(sale, "BIDS_ITEMS_MAX", 2)


def standing(world):
    """(dollars, discount in percent) of all bids for ETH, as they are filled."""
    return [(bid.units // USD, bid.discount_ppm // 10_000) for _, bid in world.loans.sale.queue(1)]


def bidding(world, *bids):
    return [world.bidder(ETH_TOKEN, *bid) for bid in bids]


def test_large_bids_at_a_deep_discount_displace_no_better_price():
    world = lent()
    bidding(world, (1_000, 1), (2_000, 10), (2_000, 10))
    assert standing(world) == [(1_000, 1), (2_000, 10), (2_000, 10)]


@pytest.mark.long
def test_small_bids_at_a_better_price_displace_no_large_one():
    world = lent()
    bidding(world, (1_000, 5), (10, 2), (10, 1), (10, 0), (639, 0), (639, 0))
    assert standing(world) == [(10, 0), (639, 0), (639, 0), (10, 1), (10, 2), (1_000, 5)]


def test_a_replaced_bid_keeps_its_room_in_its_class_and_needs_room_in_another():
    world = lent()
    first, _, other = bidding(world, (100, 1), (100, 1), (500, 5))
    world.must(first, Bid(ETH_TOKEN, 15_000, 90 * USD))
    assert codes(world.act(other, Bid(ETH_TOKEN, 10_000, 100 * USD))) == [BidRefused.code]
    assert standing(world) == [(100, 1), (90, 1), (500, 5)]
    world.must(other, Bid(ETH_TOKEN, 0, 100 * USD))
    assert standing(world) == [(100, 0), (100, 1), (90, 1)]


def test_the_rest_of_a_partly_filled_bid_takes_room_in_its_new_class():
    world = lent()
    world.borrower(2_000, ETH=1)
    bidding(world, (2_200, 0), (100, 0.5))
    world.set_price(240_000, ETH)
    world.liquidate()
    world.sell_out()
    assert standing(world) == [(99, 0), (100, 0)]
    assert codes(world.act(world.trader(), Bid(ETH_TOKEN, 0, 100 * USD))) == [BidRefused.code]


def test_bids_that_are_withdrawn_at_once_remove_no_other():
    world = lent()
    _, *others = bidding(world, (100, 1), (80, 0), (80, 0))
    for other in others:
        world.must(other, Bid(ETH_TOKEN, 0, 0))
    assert standing(world) == [(100, 1)]


def test_a_full_class_refuses_only_new_bids_of_its_size_and_discount():
    world = lent()
    first, _ = bidding(world, (80, 3.9), (80, 3.9))
    assert codes(world.act(world.trader(), Bid(ETH_TOKEN, 20_000, 159 * USD))) == [BidRefused.code]
    bidding(world, (80, 1.9), (80, 4), (160, 3))
    world.must(first, Bid(ETH_TOKEN, 20_000, 90 * USD))
    assert standing(world) == [(80, 1), (90, 2), (160, 3), (80, 3), (80, 4)]
