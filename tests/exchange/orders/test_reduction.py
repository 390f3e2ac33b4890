"""Reduce-only orders: how far they are cut, when, and what is refused."""

import pytest

from outcry.exchange.types import actions
from outcry.exchange.types.events import Filled, Placed
from tests.exchange.world import BASE, SelfTrade, World, buy, codes

LOTS = 100_000  # what Alice has, in a market of 10 units a lot


def reduce(
    size: int, *, side: actions.Side = actions.Side.SELL, price: int = 1, **more
) -> actions.Reduce:
    lifetime = more.get("lifetime", actions.Lifetime.GTC)
    return actions.Reduce(
        0, side, price, size, lifetime, SelfTrade.CANCEL_RESTING, more.get("name", "")
    )


@pytest.fixture
def world() -> World:
    return World()


def placed(result) -> list[int]:
    return [event.size for event in result.events if isinstance(event, Placed)]


def test_a_sale_is_cut_to_the_whole_lots_that_are_free(world):
    assert placed(world.run(world.alice.envelope(reduce(LOTS + 1)))) == [LOTS]
    assert world.balance(world.alice, BASE) == (0, 1_000_000)


def test_a_smaller_sale_is_left_as_it_is(world):
    assert placed(world.run(world.alice.envelope(reduce(7)))) == [7]


def test_with_less_than_a_lot_it_is_refused(world):
    assert codes(world.run(world.alice.envelope(reduce(LOTS), reduce(1)))) == ["E105"]


@pytest.mark.parametrize(
    "ask",
    [
        lambda order: order,
        lambda order: actions.PlaceUntil(order, 10**9),
        lambda order: actions.Conditional(order, actions.Trigger.FALLS, 1, 0, ""),
    ],
)
def test_a_purchase_is_refused_however_it_is_asked_for(world, ask):
    order = reduce(1, side=actions.Side.BUY)
    assert codes(world.run(world.alice.envelope(ask(order)))) == ["E273"]


def test_it_is_cut_when_it_is_triggered_not_before(world):
    stop = reduce(2 * LOTS, lifetime=actions.Lifetime.IOC, price=0)
    world.run(world.alice.envelope(actions.Conditional(stop, actions.Trigger.FALLS, 5, 0, "")))
    world.run(world.bob.envelope(buy(5, 2), buy(4, 9)))
    result = world.run(world.alice.envelope(reduce(1, price=5)))
    assert placed(result) == [1, LOTS - 1]
    assert [event.size for event in result.events if isinstance(event, Filled)] == [1, 1, 9]


def test_one_that_ends_by_itself_is_cut_too(world):
    result = world.run(world.alice.envelope(actions.PlaceUntil(reduce(2 * LOTS), 10**9)))
    assert placed(result) == [LOTS]


def test_fill_or_kill_means_all_that_is_left_after_the_cut(world):
    world.run(world.bob.envelope(buy(1, LOTS)))
    result = world.run(world.alice.envelope(reduce(2 * LOTS, lifetime=actions.Lifetime.FOK)))
    assert placed(result) == [LOTS]
    assert codes(result) == []


def test_nobody_can_say_beforehand_how_much_that_is(world):
    post_only = reduce(1, lifetime=actions.Lifetime.POST_ONLY)
    assert codes(world.run(world.alice.envelope(actions.Together(), post_only))) == ["E242", "E242"]
