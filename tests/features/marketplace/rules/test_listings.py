"""Listings keep their limits and their stock, and end by time, by their seller or by a vote."""

import pytest
from msgspec.structs import replace

from outcry.exchange.types.actions import CloseAccount
from outcry.exchange.types.faults import UnknownToken
from outcry.exchange.types.resolutions import NoVote
from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.leases import rules as leases
from outcry.features.leases.types import EndLease, Lease, LeasesFull, UnknownLease
from outcry.features.marketplace.rules import listings
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types import errors
from outcry.features.marketplace.types.featured import BidForPlacement
from outcry.features.marketplace.types.terms import DAY_MS
from tests.exchange.world import codes
from tests.features.marketplace.rules.world import PRICE, XOM, file, order

MANY = [shop.Variant(number, PRICE, 1) for number in range(33)]


def test_a_listing_beyond_its_limits_is_refused(world, monkeypatch):
    for changes, error in (
        ({"days": 91}, errors.ListingRefused),
        ({"variants": MANY}, errors.ListingRefused),
        ({"variants": MANY[:1] * 2}, errors.ListingRefused),
        ({"variants": [shop.Variant(1, 49, 1)]}, errors.ListingRefused),
        ({"bundle": file("large", 2**24 + 1)}, errors.ListingRefused),
        ({"arbiters": [world.seller.address]}, errors.ListingRefused),
        ({"arbiters": [world.buyer.address]}, errors.ArbiterRefused),
        ({"token": 9}, UnknownToken),
    ):
        assert world.refused(world.seller, world.offer(**changes)) == error.code
    monkeypatch.setattr(listings, "SELLER_LISTINGS_ITEMS_MAX", 1)
    assert world.refused(world.seller, world.offer()) == errors.MarketplaceFull.code


def test_only_the_seller_changes_a_listing(world):
    for action in world.offer(1), shop.CloseListing(1):
        assert world.refused(world.buyer, action) == errors.UnknownListing.code


def test_premium_is_paid_for_a_year_and_not_again_for_each_revision(world):
    def cost(days):
        before = world.gains(XOM)[1]
        world.do(world.seller, world.offer(1, days, is_premium=True, variants=MANY))
        return before - world.gains(XOM)[1]

    assert [cost(30), cost(300)] == pytest.approx([1_000, 0], abs=1)
    world.run(time_ms=73 * DAY_MS)
    assert cost(365) == pytest.approx(200, abs=1)


def test_a_revision_cannot_bring_back_what_was_sold_meanwhile(world):
    revision = world.offer(1)
    world.reach("paid")
    assert world.refused(world.seller, revision) == errors.ListingChanged.code


@pytest.mark.parametrize(("stage", "stock"), [("accepted", [1, 3]), ("shipped", [1, 0])])
def test_a_refund_before_shipping_finds_its_variant_in_a_later_revision(world, stage, stock):
    world.reach(stage, quantity=3)
    world.do(world.seller, world.offer(1, variants=[MANY[0], shop.Variant(7, PRICE, 0)]))
    world.do(world.seller, shop.RefundPurchase(1, 3 * PRICE))
    assert world.listing().stock == stock


def test_an_expired_listing_frees_its_bond_and_its_files(world):
    assert world.balance(world.seller, XOM)[1] == 1
    world.run(time_ms=world.shop.due_ms())
    assert world.exchange.time_ms // DAY_MS == 90
    assert (world.balance(world.seller, XOM)[1], len(world.exchange.leases)) == (0, 0)


def test_a_bid_for_a_featured_place_returns_when_its_listing_has_no_week_left(world):
    world.do(world.seller, world.offer(1, days=8))
    bid = BidForPlacement(1, 50 * DOLLAR, 5_000)
    world.do(world.seller, bid, bid)
    paid = world.gains(XOM)
    world.run(time_ms=world.exchange.time_ms + 7 * DAY_MS)
    assert (world.gains(XOM), world.balance(world.seller, XOM)[1]) == (paid, 1)


def test_closing_the_account_ends_its_listings_and_profile(world):
    world.do(world.seller, shop.SetProfile(file("me")), shop.SetArbiter(100, 0, ["en"]))
    assert world.balance(world.seller, XOM)[1] == 102
    world.do(world.seller, shop.RetireArbiter())
    world.unbond()
    world.do(world.seller, CloseAccount())
    assert (world.balance(world.seller, XOM), len(world.exchange.leases)) == ((0, 0), 0)


def test_a_third_of_the_power_delists_even_a_listing_that_its_seller_has_closed(world):
    world.reach("accepted")
    world.reach("shipped")
    world.do(world.seller, shop.CloseListing(1))
    before = world.gains(XOM)[1]
    assert world.refused(world.buyer, shop.Delist(1)) == NoVote.code
    world.do(world.operators[0], shop.Delist(1), shop.Delist(1))
    assert world.listing().state == "closed"
    hurried = world.seller.envelope(shop.ShipPurchase(1, None, 0))
    result = world.run(world.operators[1].envelope(shop.Delist(1)), hurried)
    assert codes(result) == [errors.StepRefused.code]
    world.run()
    assert [world.purchase(number).state for number in (1, 2)] == ["refunded", "shipped"]
    world.wait(2)
    assert (world.gains(XOM)[1], world.shop.listings.by_number) == (before - 1, {})


def test_listings_have_room_beside_other_leases_and_a_full_store_stops_no_purchase(
    world, monkeypatch
):
    monkeypatch.setattr(leases, "LEASES_ITEMS_MAX", 2)
    world.do(world.seller, world.offer(bundle=file("second")))
    assert world.refused(world.seller, EndLease(file("lamp").cid)) == UnknownLease.code
    world.do(world.buyer, Lease(file("own").cid, 100, bytes(32), 5))
    world.exchange.leases.rules = replace(world.exchange.leases.rules, bytes_max=250)
    assert world.refused(world.seller, world.offer(bundle=file("third", 2**16))) == LeasesFull.code
    world.do(world.buyer, order(world.listing()))
