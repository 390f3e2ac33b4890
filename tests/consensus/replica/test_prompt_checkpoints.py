"""A checkpoint follows each block with envelopes, and costs no block."""

from collections import Counter

import pytest

from outcry.consensus.checkpoint_schedule import CheckpointSchedule
from outcry.devnet.lab.simulation.latency import TimedWorld, distances
from tests.sizes import sized

PROMPT_MS = 250
CHECKPOINTS_PER_SECOND_MAX = 8


def network():
    return TimedWorld(distances("region", 4))


def signed_heights(world, index=0):
    slots = world.node(index)._disk.journal.get("checkpoint", {})
    return sorted(int.from_bytes(slot[8:]) for slot in slots)


def test_a_lone_order_has_a_checkpoint_without_a_further_block():
    world = network()
    order = world.order()
    world.settle()
    assert order.signed_ms - order.final_ms < 50
    assert signed_heights(world) == [order.height] == [world.replica(0).height]


def test_the_last_block_of_a_burst_is_signed_by_all():
    world = network()
    first, *_, last = world.trade(120, 100)
    world.settle()
    assert last.signed_ms - last.final_ms < PROMPT_MS
    assert [signed_heights(world, index) for index in range(4)] == [[first.height, last.height]] * 4


@pytest.mark.long
@pytest.mark.parametrize("rate", sized([1, 20], [1, 5, 20, 200]))
def test_checkpoints_are_prompt_and_few_at_any_rate(rate):
    world = network()
    orders = world.trade(6_000, rate)
    world.settle()
    assert max(order.signed_ms - order.final_ms for order in orders) <= PROMPT_MS
    assert len(signed_heights(world)) <= 6 * CHECKPOINTS_PER_SECOND_MAX


@pytest.mark.long
@pytest.mark.parametrize("pause_ms", sized([10], [0, 10]))
def test_under_load_one_block_is_signed_between_two_regular_ones(pause_ms):
    world = network()
    for index in range(4):
        world.replica(index).slow_down(pause_ms)
    world.trade(2_000, 200)
    _, *later = signed_heights(world)
    assert set(Counter(height // 10 for height in later if height % 10).values()) == {1}


@pytest.mark.long
def test_prompt_checkpoints_do_not_delay_a_rest(monkeypatch):
    def resting_height():
        world = network()
        world.trade(120, 100)
        world.run_for(12_000)
        assert world.replica(0).is_resting
        return world.replica(0).height

    height = resting_height()
    monkeypatch.setattr(CheckpointSchedule, "see", lambda *_: None)  # only regular ones remain
    assert resting_height() == height


def test_a_node_that_starts_anywhere_chooses_alike_from_the_next_regular_checkpoint():
    def chosen(first):
        schedule = CheckpointSchedule(10)
        for height in range(first, 30):
            schedule.see(height, 55 * height, 1)
            if schedule.wants_checkpoint(height) and height > 10:
                yield height

    assert {tuple(chosen(first)) for first in range(1, 11)} == {(13, 16, 20, 23, 26)}
