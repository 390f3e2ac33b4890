"""What holds for entries and their exits whatever happens around them."""

from random import Random
from unittest.mock import patch

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.orders import triggers
from outcry.exchange.types.actions import (
    Bracket,
    Conditional,
    Lifetime,
    Place,
    SelfTrade,
    Side,
    Trigger,
)
from outcry.exchange.types.events import Armed, Disarmed, Event, Filled, Placed, Replaced, Triggered
from tests.exchange.orders.test_trigger_invariants import MARKET, Flow, play, random_flow
from tests.exchange.world import World

seeds = st.integers(0, 2**64 - 1)


def with_brackets(seed: int) -> Flow:
    """A random flow in which some orders have exits."""
    dice = Random(seed)

    def exits(entry: Place) -> Bracket:
        side = entry.side.opposite
        away = 1 if side is Side.SELL else -1
        price, size = max(1, entry.price + away), dice.randint(1, 5)
        mode, name = dice.choice(list(SelfTrade)), dice.choice(["", "p", "q"])
        profit = Place(0, side, price, size, dice.choice(list(Lifetime)), mode, name)
        when = Trigger.FALLS if side is Side.SELL else Trigger.RISES
        stop = Place(0, side, 0, size, Lifetime.IOC, mode, dice.choice(["", "s"]))
        trigger = max(1, (entry.price or 6) - away * dice.randint(0, 2))
        late = Conditional(stop, when, trigger, dice.randint(0, 1), dice.choice(["", name]))
        return Bracket(entry, [profit, late][dice.randint(0, 1) :])

    return [
        [
            (who, [exits(x) if type(x) is Place and dice.random() < 0.5 else x for x in asked])
            for who, asked in block
        ]
        for block in random_flow(seed)
    ]


def wrong(flow: Flow) -> str:
    """What is wrong with the exits in a flow; empty if nothing is.

    `World.run` counts all money, and looks for every entry, after each block.
    """
    world = World(markets=[MARKET])
    with patch.object(triggers, "TRIGGERED_ORDERS_PER_BLOCK_MAX", 3):
        events = play(world, flow)
    exits = {event.order: event for event in events if isinstance(event, Armed) and event.entry}
    ended = [event.order for event in events if isinstance(event, Disarmed | Triggered)]
    for trader in (world.alice, world.bob):
        ended += [item.order for item in world.exchange.account(trader.address).waiting_orders]
    for number in exits:
        if ended.count(number) != 1:
            return f"exit {number} ended {ended.count(number)} times"
    for at, event in enumerate(events):
        placed = events[at + 1] if isinstance(event, Triggered) else None
        if isinstance(placed, Placed) and event.order in exits:
            lots = brought(events[:at], exits[event.order].entry)
            if placed.size > lots:
                return f"exit {event.order} is for {placed.size} lots, its entry brought {lots}"
    return ""


def brought(events: list[Event], number: int) -> int:
    """The whole lots that an order, and what has replaced it, have bought less fees, or sold."""
    numbers, units, fees = {number}, 0, 0
    for event in events:
        if isinstance(event, Replaced) and event.order in numbers:
            numbers.add(event.by)
    for event in events:
        if isinstance(event, Filled) and numbers & {event.maker, event.taker}:
            is_taker = event.taker in numbers
            units += event.size * MARKET.lot_units
            if (event.side is Side.BUY) == is_taker:
                fees += event.taker_fee if is_taker else event.maker_fee
    return (units - fees) // MARKET.lot_units


@given(seeds)
@pytest.mark.long
def test_exits_trade_no_more_than_their_entry_and_every_one_ends_once(seed):
    assert wrong(with_brackets(seed)) == ""
