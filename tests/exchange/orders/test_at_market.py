"""Stop-losses that meet the band of their market: they go on until they are traded."""

import pytest

from outcry.exchange.matching.halts import FOLLOW_MS
from outcry.exchange.types.actions import (
    AtMarket,
    Bracket,
    CancelAll,
    CancelClient,
    Conditional,
    Lifetime,
    Place,
    Reduce,
    SelfTrade,
    Trigger,
)
from outcry.exchange.types.events import Disarmed, Filled, Halted, ParentEnded
from outcry.exchange.types.genesis import Market
from tests.exchange.matching.test_halts import HALT_MS, fills, open_world, wait
from tests.exchange.test_bounds import steps
from tests.exchange.world import BASE, QUOTE, Trader, World, buy, codes, sell

IOC = Lifetime.IOC


@pytest.fixture
def world() -> World:
    """The last trade was at 100, the band goes from 90 to 110, and Bob offers 80 for anything."""
    world = open_world()
    world.run(world.alice.envelope(sell(100, 1)), world.bob.envelope(buy(100, 1), buy(80, 50)))
    assert world.exchange.book(0).band == (90, 110)
    return world


def stop(size: int, name: str = "", kind: type[Place] = Place, **changes) -> Conditional:
    """Sells at the market when it falls to 95."""
    order = sell(0, size, lifetime=IOC, client_id=name, **changes)
    order = kind(*(getattr(order, field) for field in Place.__struct_fields__))
    return Conditional(order, Trigger.FALLS, 95, 0, "")


def fall(world: World, *bids: Place):
    """Bob makes these bids beside one at 95, which somebody takes."""
    return world.run(world.bob.envelope(buy(95, 1), *bids), world.alice.envelope(sell(95, 1)))


def going_on(world: World) -> list[tuple[str, int]]:
    """(client id, lots left) of what Alice still wants to be rid of."""
    found = world.exchange.account(world.alice.address).parent_orders
    assert {type(item.request) for item in found} <= {AtMarket}
    return [(item.request.order.client_id, item.request.order.size - item.filled) for item in found]


def test_it_waits_where_nobody_offers_a_price_within_the_band(world):
    world.run(world.alice.envelope(stop(5, "stop")))
    result = fall(world)
    assert (fills(result), codes(result)) == ([(95, 1)], [])
    assert going_on(world) == [("stop", 5)]
    assert fills(world.run(world.bob.envelope(buy(91, 3)))) == [(91, 3)]
    assert going_on(world) == [("stop", 2)]
    result = world.run(world.bob.envelope(buy(91, 3)))
    assert fills(result) == [(91, 2)]
    assert [event.reason for event in result.events if isinstance(event, ParentEnded)] == ["filled"]


def test_it_trades_up_to_the_band_at_once_and_follows_it(world):
    world.run(world.alice.envelope(stop(5)))
    assert fills(fall(world, buy(90, 2), buy(85, 9))) == [(95, 1), (90, 2)]
    assert fills(wait(world, FOLLOW_MS // 2)) == []
    assert fills(wait(world, 1)) == [(85, 3)]
    assert going_on(world) == []


def test_it_halts_no_market(world):
    world.run(world.alice.envelope(stop(5)))
    assert not [event for event in fall(world).events if isinstance(event, Halted)]


def test_after_a_halt_it_is_placed_with_the_others(world):
    world.run(world.alice.envelope(stop(5)))
    fall(world)
    world.run(world.alice.envelope(sell(80, 1)))
    assert world.exchange.book(0).reopens_ms
    assert fills(wait(world, HALT_MS)) == []  # the price is two bands away
    assert fills(wait(world, HALT_MS)) == [(80, 1), (80, 5)]


def test_who_was_triggered_first_is_placed_first(world):
    world.run(world.alice.envelope(stop(5, "first"), stop(5, "second")))
    fall(world)
    world.run(world.bob.envelope(buy(92, 6)))
    assert going_on(world) == [("second", 4)]
    world.run(world.alice.envelope(stop(1, "third")), world.bob.envelope(buy(94, 3)))
    assert going_on(world) == [("second", 1), ("third", 1)]


def test_it_is_cancelled_as_any_order(world):
    world.run(world.alice.envelope(stop(5, "one"), stop(5, "two")))
    fall(world)
    assert codes(world.run(world.alice.envelope(CancelClient(0, "one")))) == []
    assert going_on(world) == [("two", 5)]
    world.run(world.alice.envelope(CancelAll(None)), world.bob.envelope(buy(92, 9)))
    assert going_on(world) == []
    assert world.exchange.book(0).bids[0] == (92, 9)


def test_one_that_may_not_meet_its_own_account_ends_when_it_does(world):
    world.run(world.alice.envelope(stop(5, self_trade=SelfTrade.CANCEL_INCOMING)))
    fall(world)
    result = world.run(world.alice.envelope(buy(92, 1)))
    assert [event.reason for event in result.events if isinstance(event, ParentEnded)] == ["self"]


def test_one_that_only_reduces_is_cut_to_what_is_there(world):
    free = world.balance(world.alice, BASE)[0]
    world.run(world.alice.envelope(stop(10**6, kind=Reduce)))
    fall(world)
    assert going_on(world) == [("", free // 10 - 1)]


def test_an_exit_that_comes_late_goes_on_too_and_ends_the_other(world):
    """The market is at the stop already when the entry is done."""
    late = Conditional(sell(0, 5, lifetime=IOC, client_id="stop"), Trigger.FALLS, 94, 0, "")
    profit = Conditional(sell(110, 5), Trigger.RISES, 105, 0, "stop")
    world.run(world.alice.envelope(Bracket(buy(95, 5), [late, profit])))
    result = world.run(world.bob.envelope(sell(94, 6)))
    assert fills(result) == [(95, 5)]
    assert going_on(world) == [("stop", 5)]
    assert [event.reason for event in result.events if isinstance(event, Disarmed)] == ["other"]


def test_the_order_that_ends_with_it_frees_its_money_before(world):
    profit = sell(110, 5, client_id="profit")
    order = sell(0, 5, lifetime=IOC)
    world.run(world.alice.envelope(profit, Conditional(order, Trigger.FALLS, 95, 0, "profit")))
    carol = Trader(3)
    report = [world.chain.add(carol.address, token, 1_000) for token in (BASE, QUOTE)]
    world.run(carol.authorize(), report=report)
    world.run(world.bob.envelope(buy(95, 1)), carol.envelope(sell(95, 1)))
    assert going_on(world) == [("", 5)]
    assert world.balance(world.alice, BASE)[1] == 0


def test_where_there_is_no_band_what_nobody_takes_at_once_is_gone():
    world = World(markets=[Market("BASE-QUOTE", BASE, QUOTE, 10, 2, 0, 0)])
    world.run(world.alice.envelope(stop(5)))
    result = fall(world, buy(94, 2))
    assert [event.size for event in result.events if isinstance(event, Filled)] == [1, 2]
    assert going_on(world) == []


def test_what_goes_on_makes_no_block_longer():
    def trading(stops: int) -> int:
        world = open_world()
        world.run(world.alice.envelope(sell(100, 1)), world.bob.envelope(buy(100, 1)))
        world.run(world.alice.envelope(*[stop(5)] * stops))
        fall(world)
        assert len(going_on(world)) == stops
        return steps(world, buy(80, 1))

    assert trading(stops=50) == trading(stops=2)
