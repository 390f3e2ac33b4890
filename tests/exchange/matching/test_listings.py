"""Markets that people open: what that takes, who can close them, and that all bonds come back."""

import pytest
from msgspec import structs

from outcry.exchange import BlockInput, EntryKind
from outcry.exchange.types import actions
from outcry.exchange.types.events import Closed, Filled
from outcry.exchange.types.genesis import MarketRules, Token
from outcry.features.listings import rules
from outcry.features.listings.types import (
    CloseMarket,
    MarketBondFreed,
    MarketClosed,
    MarketOpened,
    OpenMarket,
)
from tests.exchange.staking.staking_world import FUNDS, STAKE_MIN, StakingWorld
from tests.exchange.world import ALL, BASE, QUOTE, codes, make_genesis, place, restored, sell

THIRD = 2
TOKENS = [Token("BASE", 6), Token("QUOTE", 6), Token("THIRD", 3)]
LISTED = OpenMarket("BASE-THIRD", BASE, THIRD, 1_000, 2, 1_000, 2_000)
NEW = 2  # the number that it gets
IDLE_EPOCHS = 2


class Listed(StakingWorld):
    """Three tokens, and markets between two of them."""

    def make_exchange(self, **changes):
        self.tokens = TOKENS
        return super().make_exchange(tokens=TOKENS, **changes)


@pytest.fixture
def world():
    world = Listed()
    for trader in world.outsiders:
        world.chain.add(trader.address, THIRD, FUNDS)
    entries = world.chain.entries
    world.run(*(trader.authorize(ALL) for trader in world.outsiders), report=entries)
    return world


@pytest.fixture
def alice(world):
    return world.outsiders[0]


@pytest.fixture
def bob(world):
    return world.outsiders[1]


def order(side, price, size, **changes):
    return place(side, price, size, market=NEW, **changes)


def idle(world, epochs=IDLE_EPOCHS + 1):
    for _ in range(epochs):
        world.begin()


def test_people_trade_in_a_market_that_somebody_has_opened(world, alice, bob):
    (told,) = world.ask(alice, LISTED).events
    assert told == MarketOpened(told.source, alice.address, NEW, STAKE_MIN)
    assert world.balance(alice, BASE) == (FUNDS - STAKE_MIN, STAKE_MIN)
    assert world.exchange.markets[NEW].symbol == "BASE-THIRD"
    world.ask(alice, order(actions.Side.SELL, 50, 7))
    fills = [
        event
        for event in world.ask(bob, order(actions.Side.BUY, 50, 7)).events
        if type(event) is Filled
    ]
    assert [(fill.market, fill.size) for fill in fills] == [(NEW, 7)]
    assert world.balance(bob, THIRD) == (FUNDS - 7 * 50 * 2, 0)


def test_every_kind_of_order_works_there(world, alice, bob):
    world.ask(alice, LISTED)
    for trader, side, price in ((bob, actions.Side.BUY, 40), (alice, actions.Side.SELL, 60)):
        world.ask(trader, order(side, price, 100))
    asked = [
        actions.PlaceUntil(order(actions.Side.BUY, 41, 1), world.exchange.time_ms + 60_000),
        actions.Conditional(order(actions.Side.BUY, 70, 1), actions.Trigger.RISES, 65, 0, ""),
        actions.Twap(order(actions.Side.BUY, 60, 10, lifetime=actions.Lifetime.IOC), 2, 1_000),
    ]
    assert codes(world.ask(bob, *asked)) == []
    for _ in range(8):  # a copy is made of a snapshot on the way
        world.run()
    view = world.exchange.account(bob.address)
    assert view is not None
    assert world.exchange.engine.books[NEW].trades == 1


@pytest.mark.parametrize(
    ("wrong", "says"),
    [
        ({"quote": BASE}, "two different tokens"),
        ({"quote": 3}, "two different tokens"),
        ({"symbol": "BASE-QUOTE"}, "this market is called BASE-THIRD"),
        ({"symbol": "BASE-THIRDS"}, "this market is called BASE-THIRD"),
        ({"symbol": "BASE-QUOTE", "quote": QUOTE}, "take another number"),
        ({"lot_units": 10**6 + 1}, "a lot cannot be more than a whole BASE"),
        ({"lot_units": 999}, "take a size step of 0.001 or more"),
        ({"tick_units": 10**3 + 1}, "a tick cannot be more than a whole THIRD"),
        ({"maker_ppm": 1_001}, "makers pay 0% to 0.1% in this network, not 0.1001%"),
        ({"taker_ppm": 2_001}, "takers pay 0% to 0.2% in this network"),
    ],
)
def test_a_market_has_to_fit_the_network(world, alice, wrong, says):
    asked = structs.replace(LISTED, **wrong)
    before = world.exchange.account(alice.address).balances
    assert codes(world.ask(alice, asked)) == ["E287"]
    assert world.exchange.account(alice.address).balances == before
    with pytest.raises(rules.MarketRefused, match=says):
        world.exchange.context.the(rules.Listings)._check(asked)


def test_the_bond_has_to_be_there(world, alice):
    world.ask(alice, sell(1_000, (FUNDS - STAKE_MIN + 10) // 10))
    assert codes(world.ask(alice, LISTED)) == ["E105"]


def test_nobody_closes_a_market_in_which_people_trade(world, alice, bob):
    world.ask(alice, LISTED)
    assert codes(world.ask(alice, CloseMarket(NEW), CloseMarket(0), CloseMarket(3))) == [
        "E288",
        "E288",
        "E201",
    ]
    idle(world)
    world.ask(alice, order(actions.Side.SELL, 50, 2))
    world.ask(bob, order(actions.Side.BUY, 50, 1))
    assert codes(world.ask(alice, CloseMarket(NEW))) == ["E288"]
    idle(world, IDLE_EPOCHS)
    assert codes(world.ask(alice, CloseMarket(NEW))) == ["E288"]
    world.begin()
    assert codes(world.ask(alice, CloseMarket(NEW))) == []


def test_anybody_closes_a_market_that_nobody_uses_and_everybody_gets_his_money(world, alice, bob):
    world.ask(alice, LISTED)
    waiting = actions.Conditional(order(actions.Side.BUY, 70, 1), actions.Trigger.RISES, 65, 0, "")
    parent = actions.Twap(order(actions.Side.BUY, 60, 10, lifetime=actions.Lifetime.IOC), 2, 60_000)
    world.ask(bob, order(actions.Side.BUY, 40, 5), waiting, parent)
    idle(world)
    (told,) = world.ask(bob, CloseMarket(NEW)).events
    assert told == MarketClosed(told.source, alice.address, NEW, STAKE_MIN)
    assert world.balance(alice, BASE) == (FUNDS, 0)
    assert codes(world.ask(alice, order(actions.Side.SELL, 50, 2))) == ["E201"]
    assert world.balance(bob, THIRD) == (FUNDS, 0)
    assert world.exchange.account(bob.address).open_orders == 0
    assert not world.exchange.is_open(NEW)
    assert codes(world.ask(bob, LISTED)) == ["E287"]  # old orders name the closed one
    assert codes(world.ask(bob, structs.replace(LISTED, symbol="BASE-THIRD2"))) == []
    assert [world.exchange.is_open(number) for number in (NEW, NEW + 1)] == [False, True]


def test_many_orders_leave_a_closed_market_in_several_blocks(world, alice, monkeypatch):
    monkeypatch.setattr(rules, "CANCELLED_PER_BLOCK_ITEMS_MAX", 2)
    world.ask(alice, LISTED)
    for trader in world.outsiders[1:]:
        world.ask(trader, *(order(actions.Side.BUY, 40 + place, 1) for place in range(3)))
    idle(world)
    world.ask(alice, CloseMarket(NEW))
    left = []
    for _ in range(4):
        gone = [event for event in world.run().events if type(event) is Closed]
        left.append(len(gone))
    assert left == [3, 3, 3, 0]


def test_the_bond_of_who_leaves_is_free_as_late_as_a_stake_and_the_market_stays(world, alice, bob):
    world.ask(alice, LISTED)
    world.run(report=[world.chain.add(alice.address, 0, 0, EntryKind.CLOSE)])
    idle(world, IDLE_EPOCHS)
    assert world.balance(alice, BASE) == (0, STAKE_MIN)
    (freed,) = [event for event in world.begin().events if isinstance(event, MarketBondFreed)]
    assert (freed.account, freed.market, freed.bond) == (alice.address, NEW, STAKE_MIN)
    assert world.balance(alice, BASE) == (STAKE_MIN, 0)
    assert world.exchange.is_open(NEW)
    (told,) = world.ask(bob, CloseMarket(NEW)).events
    assert told == MarketClosed(told.source, bob.address, NEW, 0)


def test_one_bond_cannot_open_one_market_after_the_other(world, alice):
    """Whoever closes an account has all at home at once, but for bonds."""
    world.ask(alice, actions.Transfer(BASE, STAKE_MIN, 1))
    asked = alice.envelope(LISTED, actions.CloseAccount(), subaccount=1)
    assert codes(world.run(asked)) == ["E284"]
    world.ask(alice, LISTED, actions.CloseAccount())
    assert world.balance(alice, BASE) == (0, STAKE_MIN)


def test_nodes_that_began_with_a_snapshot_end_orders_in_the_same_sequence(world, alice, bob):
    """However long ago, and in which order, people came to wait in the market."""

    def waiting(price):
        return actions.Conditional(
            order(actions.Side.BUY, 70, 1), actions.Trigger.RISES, price, 0, ""
        )

    world.ask(alice, LISTED)
    (armed,) = world.ask(alice, waiting(65)).events
    world.ask(bob, waiting(66))
    world.ask(alice, waiting(67), actions.Cancel(NEW, armed.order))
    idle(world)
    world.ask(bob, CloseMarket(NEW))
    twin = restored(world.exchange)
    block = BlockInput(twin.height + 1, twin.time_ms, ())
    assert twin.apply(block).root == world.exchange.apply(block).root


def test_a_snapshot_knows_them(world, alice, bob):
    world.ask(alice, LISTED)
    world.ask(bob, order(actions.Side.BUY, 40, 5))
    idle(world)
    world.ask(bob, CloseMarket(NEW), structs.replace(LISTED, symbol="BASE-THIRD2"))
    twin = restored(world.exchange)
    assert twin.markets == world.exchange.markets
    assert not twin.is_open(NEW)
    world.run()
    world.run()


def test_it_trades_by_the_rules_of_a_market_without_regular_auctions():
    halting = MarketRules(band_ppm=50_000, halt_ms=5_000, cancels_first=True)
    markets = [structs.replace(item, rules=halting) for item in make_genesis().markets]
    markets[0] = structs.replace(markets[0], rules=MarketRules(auction_ms=1_000))
    world = Listed.__new__(Listed)
    original = Listed.make_exchange
    world.make_exchange = lambda **changes: original(world, markets=markets, **changes)
    world.__init__()
    alice = world.outsiders[0]
    world.run(alice.authorize(ALL))
    assert codes(world.ask(alice, LISTED)) == []
    assert world.exchange.markets[NEW].rules == halting
    assert world.exchange.context.cancels_first == {1, NEW}
    for _ in range(10):
        world.run()
