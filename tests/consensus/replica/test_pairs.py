"""Blocks come in pairs, so envelopes wait less, and keep their interval on average."""

from itertools import pairwise

import pytest

from outcry.consensus import Kind, Observed, Received, Timing, decode_block
from outcry.consensus.late import LATE_ROUNDS_MAX
from outcry.consensus.participation.duties import REPORT_BLOCKS_MAX
from outcry.consensus.replica.pairs import Pairs
from outcry.consensus.timing import BLOCK_INTERVAL_MS
from tests.consensus.test_sending import Watched, executed_everywhere, slowed, trade
from tests.consensus.world import NETWORK
from tests.sizes import sized


def network(delay_ms=(2, 3), **words):
    world = Watched(4, delay_ms=delay_ms, **words)
    world.run_for(100)
    return world


def proposed_ms(world):
    return [time_ms for time_ms, *_ in world.said_since(0, Kind.PROPOSAL)]


def blocks(world):
    return [decode_block(wire, NETWORK) for wire in world.members[0].stored]


def execute(world, ms):
    name = world.submit(b"at %d" % world.now)
    world.run_until(lambda: executed_everywhere(world, [name]), ms=ms)


def test_a_late_report_of_a_lone_order_needs_no_third_block():
    world = network()
    execute(world, 100)
    world.run_for(200)
    assert sum(len(link.items) for link in blocks(world)[0].links) == 3, "the fourth link was late"
    assert len(proposed_ms(world)) == 2


@pytest.mark.parametrize("idle_blocks", [0, 1])
def test_lone_orders_wait_for_no_timer_in_odd_and_even_rounds(idle_blocks):
    world = network()
    world.run_for(idle_blocks * world.timing.idle_interval_ms)
    for _ in range(2):
        execute(world, 20)
        world.run_for(2 * BLOCK_INTERVAL_MS)


def test_both_blocks_get_a_vote_if_the_second_overtakes_the_first():
    world = network(schedule=lambda round_: round_ % 3)
    late = 3
    world.drop = lambda _a, to, _kind: to == late
    world.submit(b"seen by all")
    world.run_for(40)
    for _, sender, kind, wire in reversed(world.said_since(0, Kind.PROPOSAL)):
        world._later(0, late, Received(kind, wire, sender))
    world.run_for(1)
    assert world.members[late].replica.statistics().votes == 2


def test_an_observation_is_news_without_envelopes():
    world = network()
    world._later(0, 0, Observed(b"a deposit"))
    world.run_until(lambda: world.height() == 1, ms=50)


def test_under_load_an_envelope_waits_for_one_gap_at_most():
    world = network()
    trade(world, 100, every_ms=5)
    names = trade(world, 200, every_ms=5)
    links = world.said_since(world.now - 200, Kind.LINK)
    assert len(links) <= 4 * 200 // (2 * BLOCK_INTERVAL_MS), "one of each validator for a pair"
    assert executed_everywhere(world, names[: -(2 * BLOCK_INTERVAL_MS + 20) // 5])


@pytest.mark.parametrize("delay_ms", sized([(0, 1), (0, 25)], [(0, 1), (1, 8), (8, 13), (0, 25)]))
@pytest.mark.exhaustive
def test_any_number_of_blocks_keeps_the_interval_but_for_one_pair(delay_ms):
    world = network(delay_ms=delay_ms)
    trade(world, 600)
    times = proposed_ms(world)
    assert len(times) > LATE_ROUNDS_MAX
    for first, first_ms in enumerate(times):
        for count, last_ms in enumerate(times[first:]):
            assert last_ms - first_ms >= (count - 2) * BLOCK_INTERVAL_MS


def test_a_longer_interval_keeps_all_blocks_apart():
    world = network(timing=Timing(block_interval_ms=40))
    trade(world, 200)
    assert min(b - a for a, b in pairwise(proposed_ms(world))) >= 40


@pytest.mark.parametrize(("round_ms", "has_gap"), [(10, True), (30, False)])
def test_slow_rounds_leave_no_gap(round_ms, has_gap):
    pairs = Pairs(2 * BLOCK_INTERVAL_MS)
    pairs.enter(1, 1_000, 0)
    pairs.enter(2, 1_000 + round_ms, 0)
    assert pairs.has_gap == has_gap


def test_occupied_validators_keep_pairs_though_rounds_are_slow():
    def share_in_second_blocks(is_occupied):
        world = network(delay_ms=(14, 16))
        for member in world.members:
            member.replica.slow_down(0, is_occupied=is_occupied)
        trade(world, 1_000)
        sizes = list(map(len, world.members[0].batches))
        second = [size for block, size in zip(blocks(world), sizes, strict=True) if block.round % 2]
        return sum(second) / sum(sizes)

    assert share_in_second_blocks(True) < 0.7 * share_in_second_blocks(False)


def test_occupied_validators_link_once_for_each_pair_though_its_block_is_slow():
    world = network(delay_ms=(14, 16))
    for member in world.members:
        member.replica.slow_down(0, is_occupied=True)
    trade(world, 400)
    began_ms = world.now
    names = trade(world, 1_000)
    pairs = len(world.said_since(began_ms, Kind.PROPOSAL)) // 2
    assert len(world.said_since(began_ms, Kind.LINK)) <= 4 * (pairs + 2)
    world.run_until(lambda: executed_everywhere(world, names), ms=500)


@pytest.mark.long
@pytest.mark.parametrize(
    "pauses_ms", sized([(0, 30, 200, 200)], [(0, 0, 0, 0), (0, 0, 0, 200), (0, 30, 200, 200)])
)
@pytest.mark.parametrize("has_news", [True, False])
def test_no_validator_misses_a_duty_whatever_its_pause(pauses_ms, has_news):
    """No certificate overtakes its block here: that would cost a vote."""
    world = slowed(network(delay_ms=(4, 7)), pauses_ms)
    world.members[3].reports_later = not has_news
    names = trade(world, 2_000)
    world.run_until(lambda: executed_everywhere(world, names), ms=1_000)
    chain = blocks(world)
    assert len(chain) > REPORT_BLOCKS_MAX
    for end in range(REPORT_BLOCKS_MAX, len(chain)):
        window = chain[end - REPORT_BLOCKS_MAX : end]
        assert {link.author for block in window for link in block.links} == {0, 1, 2, 3}
    rounds = world.members[0].replica.statistics().rounds
    assert (rounds.timed_out, set(rounds.missed_votes.values())) == (0, {0})
