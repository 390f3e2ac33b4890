"""Which bid loses its place if there are many, from version 6 on."""

import pytest

from outcry.features.loans.rules import sale
from outcry.features.loans.types.actions import Bid
from outcry.features.loans.types.errors import BidRefused
from tests.exchange.loan_world import lent
from tests.exchange.perpetual_world import ETH, ETH_TOKEN, USD, USD_TOKEN, WALLET
from tests.exchange.world import codes


@pytest.fixture(autouse=True)
def _two_places(monkeypatch):
    monkeypatch.setattr(sale, "BIDS_ITEMS_MAX", 2)
    monkeypatch.setattr(sale, "FIRM_BIDS_ITEMS_MAX", 2)


def standing(world):
    """(dollars, discount in percent) of all bids for ETH, as they are filled."""
    return [(bid.units // USD, bid.discount_ppm // 10_000) for _, bid in world.loans.sale.queue(1)]


def bidding(world, *bids):
    return [world.bidder(ETH_TOKEN, *bid) for bid in bids]


@pytest.mark.parametrize(("version", "first"), [(5, (2_000, 10)), (6, (1_000, 1))])
def test_large_bids_at_a_deep_discount_displace_a_better_price_only_before_version_6(
    version, first
):
    world = lent(version=version)
    bidding(world, (1_000, 1), (2_000, 10), (2_000, 10))
    assert standing(world)[0] == first


def test_small_bids_at_a_better_price_displace_no_large_one():
    world = lent(version=6)
    bidding(world, (1_000, 5), (10, 2), (10, 1), (10, 0), (639, 0), (639, 0))
    assert standing(world) == [(10, 0), (639, 0), (639, 0), (10, 1), (1_000, 5)]


def test_in_a_full_class_the_largest_discount_loses_then_the_smallest_then_the_newest():
    world = lent(version=6)
    worst, *_ = bidding(world, (159, 3), (80, 2), (90, 2), (100, 2))
    for dollars, discount_ppm in (159, 20_001), (90, 20_000):
        bid = Bid(ETH_TOKEN, discount_ppm, dollars * USD)
        assert codes(world.act(world.trader(), bid)) == [BidRefused.code]
    assert standing(world) == [(90, 2), (100, 2)]
    assert world.balance(worst, USD_TOKEN) == (WALLET, 0)


def test_a_replaced_bid_keeps_its_room_in_its_class_and_competes_in_another():
    world = lent(version=6)
    first, _, other = bidding(world, (100, 1), (100, 1), (500, 5))
    world.must(first, Bid(ETH_TOKEN, 40_000, 90 * USD))
    assert codes(world.act(other, Bid(ETH_TOKEN, 50_000, 100 * USD))) == [BidRefused.code]
    world.must(other, Bid(ETH_TOKEN, 0, 100 * USD))
    assert standing(world) == [(100, 0), (100, 1)]


def test_the_rest_of_a_partly_filled_bid_competes_in_its_new_class():
    world = lent()
    world.borrower(2_000, ETH=1)
    bidding(world, (2_200, 0), (100, 5))
    world.version = 6
    bidding(world, (100, 6))
    world.set_price(240_000, ETH)
    world.liquidate()
    world.sell_out()
    assert standing(world) == [(99, 0), (100, 5)]


@pytest.mark.parametrize(("version", "left"), [(7, []), (8, [(100, 1)])])
def test_bids_that_are_withdrawn_at_once_remove_no_other_from_version_8_on(version, left):
    world = lent(version=version)
    _, *others = bidding(world, (100, 1), (80, 0), (80, 0))
    for other in others:
        world.must(other, Bid(ETH_TOKEN, 0, 0))
    assert standing(world) == left


def test_a_full_class_refuses_only_new_bids_of_its_size_and_discount_from_version_8_on():
    world = lent(version=8)
    first, _ = bidding(world, (80, 3.9), (80, 3.9))
    assert codes(world.act(world.trader(), Bid(ETH_TOKEN, 20_000, 159 * USD))) == [BidRefused.code]
    bidding(world, (80, 1.9), (80, 4), (160, 3))
    world.must(first, Bid(ETH_TOKEN, 20_000, 90 * USD))
    assert standing(world) == [(80, 1), (90, 2), (160, 3), (80, 3), (80, 4)]
