"""A node knows how wrong its clock is, by what the others say in their reports."""

import pytest

from outcry.consensus import ChainArrived, Replica
from outcry.consensus.replica.clocks import SPAN_MS, Clocks
from outcry.primitives.text.intervals import HOUR_MS
from tests.consensus.world import World

NEAR_MS = 50  # links take up to 8 ms in these worlds, and wait for their turn


def ahead_ms(world, index):
    return world.members[index].replica.statistics().clock_ahead_ms


@pytest.mark.parametrize("fast_ms", [HOUR_MS, -HOUR_MS])
def test_a_validator_whose_clock_is_wrong_is_told_by_how_much(fast_ms):
    world = World(4, seed=91)
    world.crash(3)
    world.members[3].fast_ms = fast_ms
    world.start(3)
    world.run_for(5_000)
    assert ahead_ms(world, 3) == pytest.approx(fast_ms, abs=NEAR_MS)
    assert [index for index in range(3) if abs(ahead_ms(world, index)) > NEAR_MS] == []


def test_who_is_no_validator_reads_the_time_in_new_blocks():
    world = World(4, seed=92)
    world.run_for(3_000)
    observer = Replica(world.genesis, None, lambda _: True)
    assert observer.statistics().clock_ahead_ms is None
    tail, qc = world.members[0].replica.tail(len(world.members[0].stored))
    arrived = ChainArrived((*world.members[0].stored, *tail), qc)
    observer.handle(arrived, world.now + HOUR_MS)
    assert observer.statistics().clock_ahead_ms == pytest.approx(HOUR_MS, abs=1_000)


def test_old_blocks_do_not_make_a_clock_look_fast():
    world = World(4, seed=93)
    world.run_for(3_000)
    observer = Replica(world.genesis, None, lambda _: True)
    tail, qc = world.members[0].replica.tail(len(world.members[0].stored))
    arrived = ChainArrived((*world.members[0].stored, *tail), qc, more=True)
    observer.handle(arrived, world.now + HOUR_MS)
    assert observer.statistics().clock_ahead_ms is None


def test_a_message_that_was_late_does_not_count():
    clocks = Clocks()
    clocks.said(1, 0, 9_000)
    clocks.said(1, 9_400, 9_405)
    assert clocks.ahead_ms() == 5


def test_one_wrong_clock_among_the_others_changes_nothing():
    clocks = Clocks()
    for author, time_ms in enumerate((1_000, 1_010, 1_000_000)):
        clocks.said(author, time_ms, 1_020)
    assert clocks.ahead_ms() == 10


def test_a_clock_that_was_set_right_is_known_to_be_after_two_spans():
    clocks = Clocks()
    clocks.said(1, 0, HOUR_MS)
    for number in range(1, 4):
        clocks.said(1, number * SPAN_MS, number * SPAN_MS + 7)
    assert clocks.ahead_ms() == 7
    clocks.said(1, 4 * SPAN_MS, 4 * SPAN_MS + HOUR_MS)
    clocks.said(1, 5 * SPAN_MS, 5 * SPAN_MS + HOUR_MS)
    assert clocks.ahead_ms() == HOUR_MS
