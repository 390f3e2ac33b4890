"""A book frees what it has dropped by itself: a node's full garbage collections are very rare."""

import gc

import pytest

from outcry.exchange.matching.book import EMPTY_LEVELS_MAX, Level
from outcry.exchange.types.actions import CancelAll
from outcry.primitives.runtime.collector import quiet_collector
from tests.exchange.world import World, buy, codes, sell


@pytest.mark.parametrize("ending", [CancelAll(None), sell(1, 50)], ids=["cancelled", "filled"])
def test_a_moving_price_leaves_no_levels_behind(ending):
    world = World()
    maker = world.alice
    ender = maker if isinstance(ending, CancelAll) else world.bob
    with quiet_collector():
        gc.collect(0)
        for low in range(1, 800, 50):
            quotes = [buy(low + step, 1) for step in range(50)]
            assert not codes(world.run(maker.envelope(*quotes)))
            assert not codes(world.run(ender.envelope(ending)))
        levels = sum(type(one) is Level for one in gc.get_objects(0))
    assert 0 < levels < 2 * EMPTY_LEVELS_MAX
