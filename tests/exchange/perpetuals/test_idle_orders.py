"""Orders that cannot trade decide nothing, and what is free adds no work to an update."""

import sys

import pytest

from outcry.exchange import EntryKind
from outcry.exchange.snapshots import take
from outcry.exchange.types import actions as asked
from outcry.exchange.types.actions import Lifetime, Side
from outcry.exchange.types.events import Closed, Filled, ParentEnded
from outcry.features.perpetuals.rules import backstops, departures, feature, liquidations
from outcry.features.perpetuals.types.actions import Backstop, RemoveMargin
from outcry.features.perpetuals.types.events import Liquidating
from tests.exchange.perpetual_world import (
    BTC,
    ETH,
    LARGE_FUND,
    USD,
    USD_TOKEN,
    PerpetualWorld,
    of,
    reduce,
)
from tests.exchange.perpetuals.test_band import privately, with_traders
from tests.exchange.perpetuals.test_orders import buy, reasons, sell
from tests.exchange.world import codes, restored

POST_ONLY = Lifetime.POST_ONLY


def insured_traders(*dollars):
    return with_traders(*dollars, insurance=LARGE_FUND)


def without_margin(world, order):
    """Let an order rest whose account has given its margin to a friend; that account."""
    owner, friend = world.trader(3_000 * USD), world.trader(9_000 * USD)
    world.must(owner, order)
    for trade in (sell(315_000, 9_000, market=ETH), buy(285_000, 9_000, market=ETH)):
        assert codes(privately(world, friend, trade, owner)) == []
    return owner


def sample(world):
    """The premium of BTC, as the next price update samples it."""
    funding = world.perpetuals.find(BTC).funding
    funding.minute_ms, before = 12_000, funding.premiums
    world.tick()
    return funding.premiums - before


# ---- orders that cannot trade --------------------------------------------------------------------


@pytest.mark.parametrize(("order", "way"), [(buy, 1), (sell, -1)])
def test_an_order_without_margin_makes_no_premium(order, way):
    world, maker = insured_traders(9_000)
    world.must(maker, order(600_000 + way * 3_000, 834))
    owner = without_margin(world, order(600_000 + way * 12_000, 834))
    assert sample(world) == way * 5_000
    assert [len(world.exchange.open_orders(one.address)) for one in (owner, maker)] == [0, 1]


def test_a_closing_order_that_would_leave_a_debt_makes_no_premium():
    world, alice, bob = insured_traders(9_000, 900)
    world.trade(alice, bob, 900, 600_000)
    world.must(bob, reduce(Side.BUY, 624_000))
    assert sample(world) == 0


def test_orders_that_wait_for_an_auction_make_no_premium():
    world, alice = insured_traders(90_000)
    world.tick(ms=70_000)
    world.must(alice, buy(700_000, 834))
    for _ in range(9):
        world.tick()
    assert (sample(world), world.market().state) == (0, "good")


def test_an_order_that_cannot_trade_does_not_set_the_price_of_an_auction():
    world, alice, bob, carol = insured_traders(90_000, 900, 9_000)
    world.trade(alice, bob, 900, 600_000)
    world.tick(ms=10_000)
    world.must(bob, reduce(Side.BUY, 624_000))
    world.must(carol, buy(624_000, 900))
    world.must(alice, sell(600_000, 900), sell(624_000, 900))
    found = {event.price for event in of(world.set_price(600_000), Filled)}
    assert found == {612_000}


def test_a_preview_counts_no_order_without_margin():
    world, maker, alice = insured_traders(9_000, 9_000)
    world.must(maker, buy(600_000, 834))
    without_margin(world, buy(612_000, 834))
    order = sell(0, 834, lifetime=Lifetime.IOC)
    assert world.perpetuals.preview(alice.address, order).price == 600_000


def test_a_post_only_order_ends_what_it_crosses_if_that_cannot_trade():
    world, maker = insured_traders(9_000)
    without_margin(world, buy(612_000, 834))
    assert reasons(world.must(maker, sell(601_000, 500, lifetime=POST_ONLY))) == ["margin"]
    assert world.exchange.book(BTC).asks == [(601_000, 500)]


def test_a_post_only_order_never_trades_with_what_is_behind():
    world, maker, alice = insured_traders(9_000, 9_000)
    world.must(alice, buy(602_000, 1))
    without_margin(world, buy(612_000, 834))
    order = sell(601_000, 500, lifetime=POST_ONLY)
    assert reasons(world.must(maker, order)) == ["margin", "unfilled"]
    assert (codes(world.act(maker, order)), world.size(maker)) == (["E205"], 0)


def test_an_all_or_none_order_outlasts_orders_that_cannot_fill_it():
    world, alice, bob, carol = insured_traders(9_000, 9_000, 9_000)
    world.trade(alice, bob, 50, 600_000)
    world.must(carol, asked.AllOrNone(buy(601_000, 100, lifetime=Lifetime.FOK)))
    results = [world.act(alice, *[reduce(Side.SELL, 601_000)] * 2), world.tick()]
    results.append(world.must(bob, sell(601_000, 50)))
    assert reasons(results, ParentEnded) == ["filled"]


def test_backstop_offers_that_take_nothing_hide_no_others(monkeypatch):
    for module in (backstops, feature):
        monkeypatch.setattr(module, "LOOKS_PER_BLOCK_MAX", 10)
    world, alice, bob, picky, carol = insured_traders(900, 9_000, 100, 9_000)
    world.trade(alice, bob, 1_000, 600_000)
    world.must(picky, *[Backstop(buy(580_000, 1))] * 10)
    world.must(carol, Backstop(buy(595_000, 1_000)))
    world.set_price(595_000)
    assert world.size(carol) == 185


# ---- the work of a price update ------------------------------------------------------------------


def calls_in_updates(world):
    """How many functions are called in four of them, while the mark of ETH falls and rises."""
    count, world.exchange.audit = 0, lambda: None

    def hear(*_):
        nonlocal count
        count += 1

    def apply(block, apply=world.exchange.apply):
        before = sys.getprofile()
        sys.setprofile(hear)
        try:
            return apply(block)
        finally:
            sys.setprofile(before)

    world.tick()
    world.exchange.apply = apply
    for price in (299_700, 300_000) * 2:
        world.set_price(price, ETH)
    del world.exchange.apply
    return count


def test_idle_orders_on_all_their_margin_add_no_work_to_an_update(monkeypatch):
    monkeypatch.setattr(liquidations, "REVIEWED_ORDERS_PER_UPDATE_MAX", 100)
    world, counts = PerpetualWorld(), []
    for _ in range(2):
        for trader in [world.trader(10 * USD) for _ in range(6)]:
            world.must(trader, *[buy(1, 1, market=ETH)] * 50, RemoveMargin(USD_TOKEN, 0))
        counts.append(calls_in_updates(world))
    assert counts[1] <= 1.05 * counts[0]


def test_orders_without_margin_end_in_turns_and_those_with_margin_stay(monkeypatch):
    monkeypatch.setattr(liquidations, "REVIEWED_ORDERS_PER_UPDATE_MAX", 40)
    world, maker, *others = insured_traders(9_000, *[10] * 5)
    world.must(maker, buy(299_000, 1_000, market=ETH), sell(302_000, 1_000, market=ETH))
    for trader in others:
        world.must(trader, buy(1, 100, market=ETH), RemoveMargin(USD_TOKEN, 0))
    ended = [of(world.set_price(301_000, ETH), Closed) for _ in range(4)]
    assert [len(events) for events in ended] == [1, 2, 2, 0]
    assert len(world.exchange.open_orders(maker.address)) == 2


def test_a_weak_account_loses_its_opening_orders_at_once(monkeypatch):
    monkeypatch.setattr(liquidations, "REVIEWED_ORDERS_PER_UPDATE_MAX", 0)
    world, alice, bob = insured_traders(900, 9_000)
    world.trade(alice, bob, 1_000, 600_000)
    world.must(alice, buy(299_000, 1, market=ETH))
    assert reasons(world.set_price(595_000)) == ["margin"]


@pytest.mark.parametrize(("lots", "offers"), [(33, 1), (34, 3)])
def test_dust_is_not_offered_again_with_every_update(lots, offers):
    world, bob = insured_traders(9_000)
    alice = world.trader(lots * 35_000)
    world.trade(alice, bob, lots, 300_000, ETH)
    results = [result for _ in range(3) for result in world.set_price(298_000, ETH)]
    assert len(of(results, Liquidating)) == offers


def test_accounts_that_leave_take_turns_which_a_snapshot_keeps(monkeypatch):
    """The youngest asks first. Their turns without a bid leave the order 2, 3, 0, 1, 4."""
    monkeypatch.setattr(departures, "DEPARTURES_PER_UPDATE_MAX", 2)
    world, bob, *leaving = insured_traders(9_000, *[100] * 5)
    for trader in leaving:
        world.trade(trader, bob, 1, 600_000)
    for trader in reversed(leaving):
        world.tick(report=[world.chain.add(trader.address, USD_TOKEN, 0, EntryKind.CLOSE)])
    twin, first = restored(world.exchange), len(world.blocks)
    world.tick()
    assert take(restored(world.exchange)) == take(world.exchange)
    world.must(bob, buy(600_000, 5))
    sizes = [[world.size(one) for one in leaving] for _ in range(3) if world.tick()]
    assert sizes == [[1, 1, 0, 0, 1], [0, 0, 0, 0, 1], [0] * 5]
    assert [twin.apply(block).root for block in world.blocks[first:]][-1] == world.exchange.root
