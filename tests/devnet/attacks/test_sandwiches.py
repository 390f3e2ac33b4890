"""What a sandwich takes from a trade with a pool, if the attacker wins its race."""

import pytest

from outcry.devnet.lab.attacks import sandwiches as lab
from outcry.exchange.types.actions import Side
from tests.features.amm.rules.world import USD, LiquidityWorld, take


def won(victim_lots=lab.VICTIM_LOTS, slippage_ppm=lab.SLIPPAGE_PPM):
    return lab.takings(lab.largest_front_run(victim_lots, slippage_ppm), victim_lots)


def test_the_exchange_pays_the_attacker_what_the_lab_says():
    world, units = LiquidityWorld(lot=lab.DOLLAR), lab.POOL_LOTS * lab.DOLLAR
    world.provide(-887_220, 887_220, units, units)
    lots = lab.largest_front_run(lab.VICTIM_LOTS, lab.SLIPPAGE_PPM)
    world.run(
        world.carol.envelope(take(Side.BUY, lots)),
        world.bob.envelope(take(Side.BUY, lab.VICTIM_LOTS)),
        world.carol.envelope(take(Side.SELL, lots)),
    )
    profit, loss = won()
    assert sum(world.gains(world.carol)) / lab.DOLLAR == pytest.approx(profit, abs=0.1)
    assert -world.gains(world.bob)[USD] / lab.DOLLAR == pytest.approx(101 * loss, rel=0.001)


def test_without_slippage_there_is_nothing_to_take():
    assert won(slippage_ppm=0) == (0, 0)


def test_around_half_a_percent_of_the_pool_the_fees_exceed_the_takings():
    assert won(lab.POOL_LOTS // 210)[0] < 0 < won(lab.POOL_LOTS // 190)[0]
