"""What holds for parent orders whatever they, their owners and everybody else do."""

from collections import Counter
from contextlib import ExitStack
from itertools import cycle
from random import Random
from unittest.mock import patch

import pytest
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from outcry.exchange.orders import all_or_none, triggers, twaps
from outcry.exchange.orders import percentage_of_volume as participation
from outcry.exchange.types import actions
from outcry.exchange.types.events import ChildPlaced, Event, Filled, ParentEnded, ParentStarted
from outcry.exchange.types.genesis import PPM
from tests.exchange.orders.test_trigger_invariants import MARKET, Flow, random_flow
from tests.exchange.world import Trader, World, buy, sell

BOUNDS = [
    (triggers, "TRIGGERED_ORDERS_PER_BLOCK_MAX"),
    (twaps, "SLICES_PER_BLOCK_MAX"),
    (participation, "CHILD_ORDERS_PER_BLOCK_MAX"),
    (all_or_none, "TRIES_PER_BLOCK_MAX"),
]
_FOLLOWING = actions.Participate(buy(5, 4, lifetime=actions.Lifetime.IOC), 500_000, 60_000)
TWO_FOLLOWERS: Flow = [[(0, [sell(5, 9)]), (1, [_FOLLOWING]), (2, [_FOLLOWING, buy(5, 4)])]]
"""The second owner's order follows the third one's trade; the third one's has nothing to follow."""


def flow_with_parents(seed: int) -> Flow:
    """A random flow in which every third order is a parent, of some kind."""
    dice = Random(seed)

    def grown(action: actions.Action) -> actions.Action:
        if type(action) is not actions.Place or not action.price or dice.random() < 0.6:
            return action
        order, span_ms = replace(action, size=dice.randint(2, 9)), 1_000 * dice.randint(1, 4)
        kind = dice.randrange(3)
        if kind == 0:
            return actions.AllOrNone(replace(order, lifetime=actions.Lifetime.FOK))
        order = replace(order, lifetime=actions.Lifetime.IOC)
        if kind == 1:
            return actions.Twap(order, 2, span_ms)
        far = order.price + 3 if order.side is actions.Side.BUY else max(order.price - 3, 1)
        return actions.Participate(
            replace(order, price=far), dice.choice([300_000, 500_000]), 60_000
        )

    return [[(who, list(map(grown, asked))) for who, asked in block] for block in random_flow(seed)]


seeds = st.integers(0, 2**64 - 1)


def play_slowly(world: World, people: list[Trader], flow: Flow) -> list[Event]:
    """As `play`, with a second between blocks, and two blocks of silence at the end.

    The people take turns: an order follows only the trades between two others.
    """
    events: list[Event] = []
    turns = cycle(people)
    for block in [*flow, [], []]:
        said = [next(turns).envelope(*asked) for _, asked in block]
        events += world.run(*said, time_ms=world.exchange.time_ms + 1_000).events
    return events


def difference(flow: Flow, most: int = 1_000) -> str:
    """What a parent did that none may, if a block does no more than `most`; empty if none did."""
    world, people = World(markets=[MARKET], funded=False), [Trader(n) for n in (1, 2, 3)]
    world.endow(*people)
    with ExitStack() as stack:
        for module, name in BOUNDS:
            stack.enter_context(patch.object(module, name, most))
        events = play_slowly(world, people, flow)
    asked = {e.order: e.action for e in events if isinstance(e, ParentStarted)}
    parent_of = {e.child: e.order for e in events if isinstance(e, ChildPlaced)}
    ended = {e.order: e.reason for e in events if isinstance(e, ParentEnded)}
    traded, followed, owners = Counter[int](), Counter[int](), {}
    for event in events:
        if isinstance(event, ParentStarted):
            owners[event.order] = event.account
        elif isinstance(event, Filled):
            traded.update({parent_of.get(event.maker, 0): event.size})
            traded.update({parent_of.get(event.taker, 0): event.size})
            if not isinstance(asked.get(parent_of.get(event.taker, 0)), actions.Participate):
                parties = event.maker_account, event.taker_account
                followed.update({n: event.size for n, one in owners.items() if one not in parties})
    for number, action in asked.items():
        lots, size = traded[number], action.order.size
        if lots > size or (ended.get(number) == "filled" and lots < size):
            return f"order {number} of {size} lots has traded {lots}"
        others = followed[number]
        if isinstance(action, actions.Participate) and lots > others * action.rate_ppm // PPM:
            return f"order {number} has traded {lots} lots of a volume of {others}"
    accounts = [one.address for one in people]
    waiting = {view.order for one in accounts for view in world.exchange.account(one).parent_orders}
    open_ = {view.order for one in accounts for view in world.exchange.open_orders(one)}
    if waiting != set(asked) - set(ended):
        return f"orders {waiting} go on, and {set(ended)} have ended"
    left = {child for child in open_ & set(parent_of) if parent_of[child] not in waiting}
    return f"orders {left} are left of parents that have ended" if left else ""


@given(seeds, st.sampled_from([1, 2, 1_000]))
@pytest.mark.long
def test_no_parent_trades_too_much_and_nothing_is_left_of_one_that_ended(seed, most):
    assert difference(flow_with_parents(seed), most) == ""


def test_orders_that_follow_the_volume_do_not_follow_each_other():
    assert difference(TWO_FOLLOWERS) == ""


@given(st.integers(1, 10_000), st.integers(2, 30), st.integers(1_000, 5_000), seeds)
@pytest.mark.long
def test_slices_come_to_exactly_the_size_when_there_are_offers_for_all(size, slices, gap, seed):
    dice, world = Random(seed), World()
    world.run(world.bob.envelope(buy(2, size)))
    span_ms = gap * (slices - 1)
    begin_ms = world.exchange.time_ms + 10
    asked = actions.Twap(sell(1, size, lifetime=actions.Lifetime.IOC), slices, span_ms)
    events = list(world.run(world.alice.envelope(asked)).events)
    while world.exchange.time_ms < begin_ms + span_ms:
        events += world.run(time_ms=world.exchange.time_ms + dice.randint(1, gap)).events
    assert sum(event.size for event in events if isinstance(event, Filled)) == size
    even = -(-size // slices)
    assert max(event.size for event in events if isinstance(event, Filled)) <= even
