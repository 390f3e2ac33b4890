"""An order with its margin, leverage and exits is carried out whole, or not at all."""

import pytest

from outcry.exchange.types.actions import Bracket, CancelAll, Conditional, Lifetime, Side, Trigger
from outcry.features.perpetuals.types.actions import IsolateBracket, Leveraged
from outcry.features.perpetuals.types.events import LeverageSet, MarginMoved
from tests.exchange.perpetual_world import BTC, USD, USD_TOKEN, WALLET, reduce
from tests.exchange.perpetuals.history import BookedWorld
from tests.exchange.world import buy, codes, sell


@pytest.fixture
def world():
    """Bob quotes 1,000 lots on both sides of the mark."""
    made = BookedWorld(5_000 * USD)
    made.alice, made.bob = made.trader(100 * USD), made.trader(100_000 * USD)
    made.must(made.bob, sell(600_000, 1_000, market=BTC), buy(590_000, 1_000, market=BTC))
    return made


def bid(lots, price=600_000, **changes):
    return buy(price, lots, market=BTC, client_id="mine", **changes)


def stop(price):
    return Conditional(reduce(Side.SELL), Trigger.FALLS, price, 0, "")


def test_margin_and_leverage_come_before_the_order_that_needs_both(world):
    result = world.act(world.alice, Leveraged(Bracket(bid(150), [stop(597_000)]), 100 * USD, 75))
    assert [type(event) for event in result.events[:2]] == [MarginMoved, LeverageSet]
    assert world.size(world.alice) == 150
    world.set_price(597_000)
    assert world.size(world.alice) == 0


def test_whichever_part_is_refused_nothing_changes(world):
    world.must(world.alice, bid(20))
    before = world.margin(world.alice), world.balance(world.alice, USD_TOKEN)
    result = world.act(
        world.alice,
        Leveraged(bid(1), WALLET + 1, 75),
        Leveraged(reduce(Side.SELL), USD, 1),
        Leveraged(bid(900), USD, 75),
        Leveraged(bid(1, lifetime=Lifetime.POST_ONLY), USD, 75),
        Leveraged(Bracket(bid(1), [stop(610_000)]), USD, 75),
    )
    assert [event.client_id for event in result.events] == ["mine", "", "mine", "mine", "mine"]
    assert len(codes(result)) == 5
    assert (world.margin(world.alice), world.balance(world.alice, USD_TOKEN)) == before


def test_the_exits_of_an_isolated_order_wait_for_it_and_send_its_money_home(world):
    world.must(world.alice, IsolateBracket(bid(10, 599_000), 100 * USD, 10, [stop(595_000)]))
    world.must(world.bob, sell(599_000, 10, market=BTC))
    assert world.size(world.alice, subaccount=16) == 10
    world.set_price(595_000)
    assert world.margin(world.alice, 16).isolated is None


def test_cancelling_an_isolated_order_with_exits_returns_its_margin(world):
    world.must(world.alice, IsolateBracket(bid(10, 599_000), 100 * USD, 10, [stop(595_000)]))
    world.must(world.alice, CancelAll(None), subaccount=16)
    assert world.balance(world.alice, USD_TOKEN) == (WALLET, 0)


def test_a_refused_exit_opens_no_subaccount(world):
    result = world.act(world.alice, IsolateBracket(bid(10), 100 * USD, 10, [stop(610_000)]))
    assert len(codes(result)) == len(result.events) == 1
    assert len(world.exchange.accounts_of(world.alice.address)) == 1
