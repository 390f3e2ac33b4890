"""No caller gets a size or an amount below its minimum past the core."""

import pytest

from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import Replace, SelfTrade
from outcry.exchange.types.events import Forfeited, Placed
from outcry.exchange.types.faults import InvalidOrder, StateCorrupt
from tests.exchange.negative_child import before_the_halt, before_the_theft
from tests.exchange.world import QUOTE, World, buy, codes

SOURCE = bytes(32)


def test_a_stop_between_two_children_makes_none_negative():
    world = World()
    result = world.run(before_the_halt(world))
    assert codes(result) == []
    assert [event.size for event in result.events if type(event) is Placed] == [2, 1, 200, 1]


def test_a_trader_who_only_offers_is_never_made_to_buy():
    world, envelope = before_the_theft()
    world.run(envelope)
    assert world.balance(world.bob, QUOTE) == (1_000_000 + 4_000 - 4, 0)  # he has sold his lot


@pytest.mark.parametrize("order", [buy(100, 0), buy(100, -5), buy(-100, 5)])
def test_the_engine_refuses_an_order_that_no_envelope_could_carry(order):
    exchange = (world := World()).exchange
    before = take(exchange)
    with pytest.raises(InvalidOrder):
        exchange.engine.place(exchange.accounts.known(world.alice.address), order, SOURCE)
    assert take(exchange) == before


def test_an_order_is_replaced_out_of_its_own_reservation():
    world = World()
    world.run(world.alice.envelope(buy(100, 4_000, client_id="all")))
    moved = Replace(0, "all", 101, 4_000, False, SelfTrade.CANCEL_RESTING)
    assert codes(world.run(world.alice.envelope(moved))) == []


MOVES = {
    "reserve": lambda engine, one, _: engine.money.reserve(one, QUOTE, -1),
    "release": lambda engine, one, _: engine.money.release(one, QUOTE, -1),
    "pay": lambda engine, one, two: engine.money.pay(one, two, QUOTE, -1),
    "take": lambda engine, one, _: engine.money.take(one, QUOTE, -1),
    "give": lambda engine, one, _: engine.money.give(one, QUOTE, -1),
    "negative fee": lambda engine, one, _: engine.pay(one, QUOTE, 5, -1),
    "fee above the amount": lambda engine, one, _: engine.pay(one, QUOTE, 5, 6),
    "forfeit": lambda engine, one, _: engine.forfeit(
        one, Forfeited(SOURCE, 0, one.address, QUOTE, -1, "hidden")
    ),
}


@pytest.mark.parametrize("move", MOVES)
def test_the_money_functions_move_nothing_negative(move):
    exchange = (world := World()).exchange
    world.run(world.alice.envelope(buy(100, 1)))
    before = take(exchange)
    accounts = [exchange.accounts.known(one.address) for one in (world.alice, world.bob)]
    with pytest.raises(StateCorrupt):
        MOVES[move](exchange.engine, *accounts)
    assert take(exchange) == before
