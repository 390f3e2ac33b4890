"""Prices, subscriptions, paid leases, download credit and budgets. A unit is a cent at first."""

import pytest
from msgspec.structs import replace

from outcry.exchange.types.faults import InsufficientFunds, InvalidGenesis, UnknownRecipient
from outcry.exchange.types.genesis import Budget, FeeRules, StorageRules, check_genesis
from outcry.exchange.types.service_prices import DOLLAR, GB, MONTH_MS, ServicePrices
from outcry.features.leases.types import EndLease, Lease, LeaseDiffers, LeasesFull
from outcry.features.marketplace.types.terms import DAY_MS
from outcry.features.pricing.rules import DownloadCredits, Pricing, downloads
from outcry.features.pricing.rules.reference_prices import HOURS
from outcry.features.pricing.types.actions import BuyDownloads, BuyLease, BuySubscription
from outcry.features.pricing.types.errors import FeeAboveBound, ServiceRefused
from outcry.node.execution.fee_shares import fee_shares, fee_totals
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.text.intervals import HOUR_MS
from tests.exchange.staking.staking_world import FUNDS
from tests.exchange.world import buy, make_genesis, restored, sell
from tests.features.marketplace.rules.world import PRICE, USD, XOM, Shop, file

FUND = FeeRules(fund=b"d" * 20, fund_ppm=100_000)


class Services(Shop):
    def __init__(self, **genesis):
        self._genesis = genesis
        super().__init__()
        self.pricing = self.exchange.context.the(Pricing)

    def make_exchange(self, **changes):
        return super().make_exchange(**changes | self._genesis)

    def trade_for_an_hour(self, ticks, lots=1, market=0):
        self.do(self.first, sell(ticks, lots, market=market))
        self.do(self.second, buy(ticks, lots, market=market))
        self.run(time_ms=self.exchange.time_ms + HOUR_MS)

    def spent(self):
        return FUNDS - self.balance(self.buyer, XOM)[0]


@pytest.fixture
def world():
    return Services()


@pytest.mark.parametrize(("market", "price"), [(0, 2 * DOLLAR), (1, DOLLAR // 2)])
def test_a_service_costs_what_the_reference_price_says(market, price):
    world = Services()
    owners = world.first.address, world.second.address
    world.run(report=[world.chain.add(one, token, 10**8) for one in owners for token in (XOM, USD)])
    for _ in range(HOURS // 2):
        world.trade_for_an_hour(10, 20_000, market)
    assert world.pricing.prices.of(XOM) == DOLLAR
    world.trade_for_an_hour(10, 20_000, market)
    assert restored(world.exchange).context.the(Pricing).prices.of(XOM) == price
    world.do(world.buyer, BuySubscription("group_video", 1, AMOUNT_MAX))
    assert world.spent() == 2_000 * DOLLAR // price


def test_a_wash_trade_moves_no_price_however_long_it_stays_the_last(world):
    world.trade_for_an_hour(400, lots=100)
    world.run(time_ms=world.exchange.time_ms + MONTH_MS)
    assert world.pricing.value(XOM, 100) == DOLLAR


def test_nobody_pays_more_than_the_signed_bound(world):
    assert world.refused(world.buyer, BuySubscription("premium_chat", 1, 499)) == FeeAboveBound.code
    world.do(world.buyer, BuySubscription("premium_chat", 1, 500))


def test_the_genesis_sets_the_prices():
    world = Services(service_prices=ServicePrices(premium_chat=10**12))
    action = BuySubscription("premium_chat", 1, AMOUNT_MAX)
    assert world.refused(world.buyer, action) == InsufficientFunds.code


def test_a_plan_is_extended_up_to_two_years_and_then_ends(world):
    year, who = BuySubscription("premium_chat", 12, AMOUNT_MAX), world.buyer.address
    world.do(world.buyer, year, year)
    end_ms = world.exchange.time_ms + 24 * MONTH_MS
    assert world.refused(world.buyer, replace(year, months=1)) == ServiceRefused.code
    assert world.pricing.subscribed_until_ms(who, "premium_chat") == end_ms
    assert world.pricing.subscribed_until_ms(who, "group_video") is None
    world.run(time_ms=end_ms)
    assert world.pricing.subscribed_until_ms(who, "premium_chat") is None


def test_a_paid_lease_lasts_for_its_days_beside_the_free_space(world):
    half = BuyLease(file("film", GB), 15, 100)
    world.do(world.buyer, half, half, Lease(file("free").cid, 2**30, bytes(32), 9))
    assert world.spent() == 200
    world.exchange = restored(world.exchange)
    for days, are_free in (29, [False, True]), (1, [True]):
        world.begin(after_ms=days * DAY_MS)
        leases = world.exchange.leases.of_owner(world.buyer.address)
        assert [one.is_free for one in leases] == are_free


def test_a_paid_lease_is_not_extended_for_less(world):
    film = file("film", GB)
    world.do(world.buyer, BuyLease(film, 720, AMOUNT_MAX))
    for action, fault in (
        (Lease(film.cid, film.size, film.pieces, 1), LeaseDiffers),
        (BuyLease(file("film", 1), 1, 9), LeaseDiffers),
        (BuyLease(film, 1, 9), ServiceRefused),
    ):
        assert world.refused(world.buyer, action) == fault.code
    world.do(world.buyer, EndLease(film.cid))
    assert not world.exchange.leases.ends_ms


def test_paid_leases_leave_half_of_the_room_to_free_ones():
    world = Services(storage=StorageRules(bytes_max=GB))
    assert world.refused(world.buyer, BuyLease(file("film", GB // 2 + 1), 1, 9)) == LeasesFull.code


def test_downloads_are_paid_to_the_node_alone(world):
    action = BuyDownloads(world.first.address, 500, 500)
    world.do(world.buyer, action, action)
    assert world.gains(XOM)[::2] == (-1_000, 1_000)
    bought = restored(world.exchange).context.the(DownloadCredits)
    assert bought.of(world.buyer.address, world.first.address).size == 1_000 * GB
    assert world.refused(world.first, action) == UnknownRecipient.code


def test_an_owner_has_credit_at_few_nodes(world, monkeypatch):
    monkeypatch.setattr(downloads, "CREDITS_PER_OWNER_ITEMS_MAX", 2)
    nodes = [one.address for one in world.operators[:3]]
    world.do(world.buyer, *(BuyDownloads(nodes[at], 1, 1) for at in (0, 1, 0, 2)))
    bought = world.exchange.context.the(DownloadCredits)
    assert [bought.of(world.buyer.address, one).size for one in nodes] == [2 * GB, 0, GB]


def test_budgets_get_their_parts_of_the_fees():
    parts = ("company", 15), ("company", 5), ("fund", 5), ("fund", 3), ("fund", 2)
    budgets = [
        Budget("a", share, bytes([at]) * 20, percent * 10_000)
        for at, (share, percent) in enumerate(parts, 1)
    ]
    world = Services(fees=FUND, budgets=budgets)
    for _ in range(5):
        world.do(world.buyer, BuySubscription("group_video", 1, AMOUNT_MAX))
        world.exchange = restored(world.exchange)
    got = [world.exchange.account(one.account).balances[XOM][0] for one in budgets]
    assert got == [1_500, 500, 500, 300, 200]


@pytest.mark.parametrize(
    "changes",
    [
        {"budgets": [Budget("a", "fund", b"a" * 20, 60_000)] * 2},
        {"budgets": [Budget("a", "company", FUND.fund, 1)]},
        {"service_prices": ServicePrices(featured_max=1)},
    ],
)
def test_a_genesis_with_impossible_budgets_or_prices_is_refused(changes):
    with pytest.raises(InvalidGenesis):
        check_genesis(make_genesis(fees=FUND, **changes))


def test_a_commission_is_shared_like_other_fees():
    world = Services(fees=FUND)
    world.reach("shipped")
    before, events = fee_totals(world.exchange), world.wait().events
    shares = fee_shares(before, fee_totals(world.exchange), world.exchange, events)
    assert world.pricing.collected["commission", USD] == PRICE // 50
    assert [share.units for share in shares] == [20, 40]
