"""What becomes of orders that are traded part by part while their market is halted."""

import pytest

from outcry.exchange.types.actions import AllOrNone, Lifetime, Twap
from outcry.exchange.types.events import ChildPlaced, Filled, ParentEnded
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.matching.test_halts import HALT_MS, open_world
from tests.exchange.world import World, buy, codes, sell

OPENING_MS = 5_000


@pytest.fixture
def world() -> World:
    """A market that opens with an auction, five seconds after the first block."""
    return World(
        markets=[Market("BASE-QUOTE", 0, 1, 10, 2, 0, 0, MarketRules(opening_ms=OPENING_MS))]
    )


def trades(result) -> list[tuple[int, int]]:
    return [(event.size, event.price) for event in result.events if isinstance(event, Filled)]


def wait(world: World, ms: int):
    return world.run(time_ms=world.exchange.time_ms + ms)


def test_the_time_of_slices_begins_when_the_market_has_opened(world):
    twap = Twap(buy(100, 12, lifetime=Lifetime.IOC), 4, 9_000)
    begun = world.run(world.alice.envelope(twap), world.bob.envelope(sell(100, 20)))
    waiting = world.run(time_ms=OPENING_MS + 9)
    assert codes(begun) == codes(waiting) == []
    assert not [event for event in begun.events + waiting.events if isinstance(event, ChildPlaced)]
    assert [trades(wait(world, ms)) for ms in (1, 2_999, 1, 3_000, 3_000)] == [
        [(3, 100)],
        [],
        [(3, 100)],
        [(3, 100)],
        [(3, 100)],
    ]


def test_a_halt_gives_slices_the_time_back():
    world = open_world()
    world.run(world.alice.envelope(sell(100, 1)), world.bob.envelope(buy(100, 1)))
    twap = Twap(buy(109, 4, lifetime=Lifetime.IOC), 2, HALT_MS)
    ends_ms = world.exchange.time_ms + 10 + HALT_MS
    world.run(world.alice.envelope(twap), world.bob.envelope(sell(95, 9)))
    assert ends(world) == [ends_ms]
    wait(world, HALT_MS // 2)
    world.run(world.bob.envelope(buy(89, 1)), world.alice.envelope(sell(89, 1)))
    assert world.exchange.book(0).reopens_ms > ends_ms
    assert trades(wait(world, HALT_MS)) == [(1, 89)]
    assert ends(world) == [ends_ms + HALT_MS]
    assert trades(wait(world, HALT_MS // 2)) == [(2, 95)]
    assert ends(world) == []


def ends(world: World) -> list[int]:
    """When Alice's orders end by themselves."""
    return [view.until_ms for view in world.exchange.account(world.alice.address).parent_orders]


def test_all_or_none_waits_for_the_opening_even_if_nothing_else_changes(world):
    whole = AllOrNone(buy(100, 6, lifetime=Lifetime.FOK))
    begun = world.run(world.bob.envelope(sell(100, 6)), world.alice.envelope(whole))
    assert trades(begun) == trades(wait(world, 1)) == []
    opened = wait(world, OPENING_MS)
    assert trades(opened) == [(6, 100)]
    assert [event.reason for event in opened.events if isinstance(event, ParentEnded)] == ["filled"]
