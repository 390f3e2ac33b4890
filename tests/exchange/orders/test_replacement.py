"""Another price and size for an open order: whole, or not at all."""

import pytest

from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.orders.commitments import commitment
from outcry.exchange.types import actions
from outcry.exchange.types.events import Closed, Filled, Placed, Replaced, Resized
from outcry.exchange.types.genesis import REVEAL_MS_MIN, Market, MarketRules
from tests.exchange.world import BASE, NETWORK, QUOTE, Trader, World, buy, codes, sell

SALT = b"s" * 32


@pytest.fixture
def world() -> World:
    return World()


def to(price: int, size: int, order: int | str = "x", **changes) -> actions.Replace:
    given = {"post_only": False, "self_trade": actions.SelfTrade.CANCEL_RESTING, "market": 0}
    return actions.Replace(order=order, price=price, size=size, **(given | changes))


def held(world: World, trader: Trader) -> list[tuple[int, int, int, int, str]]:
    return [
        (view.order, view.price, view.size, view.remaining, view.client_id)
        for view in world.exchange.open_orders(trader.address)
    ]


def makers(result) -> list[int]:
    return [event.maker for event in result.events if isinstance(event, Filled)]


def test_a_smaller_order_keeps_its_place_and_its_number(world):
    alice, bob = world.alice, world.bob
    world.run(alice.envelope(sell(100, 5, client_id="x")), bob.envelope(sell(100, 5)))
    result = world.run(alice.envelope(to(100, 3)))
    assert [(type(event), event.size) for event in result.events] == [(Resized, 3)]
    assert world.balance(alice, BASE) == (1_000_000 - 30, 30)
    assert makers(world.run(bob.envelope(buy(100, 3, lifetime=actions.Lifetime.IOC)))) == [1]


@pytest.mark.parametrize(("price", "size"), [(100, 6), (99, 5), (101, 1)])
def test_any_other_order_takes_its_turn_anew_under_the_same_client_id(world, price, size):
    alice, bob = world.alice, world.bob
    world.run(alice.envelope(sell(100, 5, client_id="x")), bob.envelope(sell(price, 1)))
    events = world.run(alice.envelope(to(price, size))).events
    assert [type(event) for event in events] == [Placed, Closed, Replaced]
    assert (events[1].order, events[1].reason) == (1, "replaced")
    assert (events[2].order, events[2].by, events[2].filled) == (1, 3, 0)
    assert held(world, alice) == [(3, price, size, size, "x")]
    assert world.exchange.book(0).asks[0] == (price, size + 1)


def test_an_order_that_a_new_price_fills_at_once_trades(world):
    world.run(world.alice.envelope(sell(100, 5, client_id="x")), world.bob.envelope(buy(90, 5)))
    assert makers(world.run(world.alice.envelope(to(90, 5)))) == [2]
    assert held(world, world.alice) == []


def test_a_fill_that_overtakes_replacements_makes_nobody_trade_more_than_he_asked_for(world):
    alice, bob = world.alice, world.bob
    world.run(alice.envelope(sell(100, 10, client_id="x")))
    world.run(bob.envelope(buy(100, 4)), alice.envelope(to(101, 10), to(102, 8), to(102, 7)))
    assert held(world, alice) == [(4, 102, 7, 3, "x")]
    last = world.run(alice.envelope(to(90, 4))).events
    assert [(event.order, event.remaining, event.reason) for event in last] == [(4, 3, "cancelled")]


REFUSED: list[tuple[actions.Action, str]] = [
    (to(101, 5, post_only=True), "E205"),
    (to(50_000, 11), "E105"),
    (to(actions.PRICE_TICKS_MAX, 2**40), "E207"),
    (to(100, 5, "y"), "E203"),
    (to(100, 5, 2), "E203"),
    (to(100, 5, market=7), "E201"),
]


@pytest.mark.parametrize(("asked", "code"), REFUSED)
def test_what_cannot_be_placed_leaves_the_old_order_as_it_was(world, asked, code):
    alice, bob = world.alice, world.bob
    mine, others = buy(100, 5, client_id="x"), buy(100, 5)
    world.run(alice.envelope(mine), bob.envelope(others, sell(101, 1)))
    before = world.exchange.account(alice.address).balances, world.exchange.book(0)
    refused = world.run(alice.envelope(asked))
    assert (codes(refused), len(refused.events)) == ([code], 1)
    assert (world.exchange.account(alice.address).balances, world.exchange.book(0)) == before
    assert makers(world.run(bob.envelope(sell(100, 5)))) == [1]
    assert codes(world.run(alice.envelope(buy(1, 1, client_id="x")))) == []


def test_a_refusal_names_the_order_by_its_client_id(world):
    (refused,) = world.run(world.alice.envelope(to(1, 1, "gone"), to(1, 1, 7))).events[:1]
    assert refused.client_id == "gone"


def test_the_funds_of_the_old_order_pay_for_the_new_one(world):
    alice = world.alice
    world.run(alice.envelope(buy(50_000, 10, client_id="x")))
    assert world.balance(alice, QUOTE) == (0, 1_000_000)
    assert codes(world.run(alice.envelope(to(100_000, 5)))) == []
    assert codes(world.run(alice.envelope(to(100_001, 5)))) == ["E105"]
    assert world.balance(alice, QUOTE) == (0, 1_000_000)


def test_who_has_as_many_orders_as_he_may_can_still_replace_one(world):
    alice = world.alice
    for _ in range(OPEN_ORDERS_PER_ACCOUNT_MAX // 50):
        world.run(alice.envelope(*[buy(1, 1)] * 50))
    assert codes(world.run(alice.envelope(buy(1, 1), to(2, 1, 7)))) == ["E208"]
    assert world.exchange.account(alice.address).open_orders == OPEN_ORDERS_PER_ACCOUNT_MAX


# ---- the rules of a market --------------------------------------------------------------------


def test_in_an_auction_a_replaced_order_stays_as_long_as_the_old_one_would():
    rules = MarketRules(auction_ms=1_000)
    world = World(markets=[Market("CALL", BASE, QUOTE, 10, 2, 0, 0, rules)])
    alice, bob = world.alice, world.bob
    passing = buy(100, 5, client_id="x", lifetime=actions.Lifetime.IOC)
    world.run(alice.envelope(passing), bob.envelope(sell(101, 2)))
    result = world.run(alice.envelope(to(101, 5)))
    assert [type(event) for event in result.events] == [Placed, Closed, Replaced]
    ended = world.run(time_ms=1_000).events
    assert [(e.order, e.reason) for e in ended if isinstance(e, Closed)][-1] == (3, "unfilled")
    assert [event.size for event in ended if isinstance(event, Filled)] == [2]


def test_once_a_book_has_closed_no_order_is_replaced_before_the_auction():
    rules = MarketRules(auction_ms=10_000, reveal_ms=REVEAL_MS_MIN, bond_units=1)
    world = World(markets=[Market("CALL", BASE, QUOTE, 10, 2, 0, 0, rules)])
    alice, bob, hidden = world.alice, world.bob, buy(100, 3)
    name = commitment(NETWORK, bob.address, hidden, SALT)
    world.run(
        alice.envelope(sell(100, 5, client_id="x")), bob.envelope(actions.Commit(0, name, (50, 50)))
    )
    world.run(time_ms=10_000)
    asked = alice.envelope(to(200, 5))
    assert world.run(asked).waiting == {asked.id}
    result = world.run(bob.envelope(actions.Reveal(hidden, SALT)))
    assert makers(result) == [1]
    assert held(world, alice) == [(3, 200, 5, 2, "x")]


def test_where_cancels_come_first_a_replacement_keeps_its_place():
    """It is whole or not at all; who has to be gone first cancels and places in one envelope."""
    rules = MarketRules(cancels_first=True)
    world = World(markets=[Market("FIRST", BASE, QUOTE, 10, 2, 0, 0, rules)])
    alice, bob = world.alice, world.bob
    world.run(alice.envelope(sell(100, 1, client_id="x"), sell(100, 1)))
    take = bob.envelope(buy(100, 2, lifetime=actions.Lifetime.IOC))
    assert makers(world.run(take, alice.envelope(to(101, 2), actions.Cancel(0, 2)))) == [1]
    assert codes(world.run(alice.envelope(to(101, 1)))) == ["E203"]
