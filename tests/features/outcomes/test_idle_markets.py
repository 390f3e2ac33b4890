"""Idle markets cost a block nothing."""

import pytest

from benchmarks.outcomes import blocks
from outcry.exchange import BlockInput
from tests.all_features.work import counting_steps, measured

pytestmark = pytest.mark.long


def test_an_empty_block_takes_no_step_for_an_open_market():
    def steps(markets):
        world = blocks.Betting(markets, 40)
        block = BlockInput(world.exchange.height + 1, world.exchange.time_ms, ())
        with counting_steps():
            return measured(world.carry_out, block)[1]

    assert steps(20) == steps(2) > 0
