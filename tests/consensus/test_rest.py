"""An idle network rests, and wakes for whatever needs a block."""

import pytest

from outcry.consensus import BlocksWanted, Kind, Priced, Timing, Voice, decode_block
from outcry.consensus.participation.judgement import IDLE_CHANCES_MIN
from outcry.consensus.replica.rest import Wake
from outcry.consensus.timing import REST_MS_MAX
from outcry.exchange.due import NEVER, NOW
from outcry.node.execution.executor import CHECKPOINT_HEIGHTS
from outcry.primitives import codec
from outcry.primitives.prices import Price, PriceReport
from tests.consensus.world import NETWORK, START_MS, World

TIMING = Timing(awake_rounds=3)
PRICES = codec.encode(PriceReport([Price(market=1, ticks=9, spread_ppm=0, sources=3)]))


def rests(world):
    return all(member.replica.is_resting for member in world.alive())


def resting(due_ms=(NEVER,) * 4, **options):
    """Four validators that have rested for five seconds, if nothing is due."""
    world = World(4, timing=TIMING, **options)
    for member, own_ms in zip(world.members, due_ms, strict=True):
        member.due_ms = own_ms
    world.run_for(7_000)
    return world


def blocks(world, above=0):
    return [decode_block(wire, NETWORK) for wire in world.alive()[0].stored[above:]]


def said(world, kind):
    return sum(one == kind for _, one, _ in world.signed)


def order(world):
    """The block that gives a new envelope its place."""
    name = world.submit(b"order")
    world.run_until(lambda: all(name in sequence for sequence in world.sequences()))
    return blocks(world)[world.alive()[0].batches.index((name,))]


def test_a_heartbeat_is_two_blocks_and_one_link_of_each_validator():
    world = resting()
    world.run_for(REST_MS_MAX)
    height = world.height()
    world.run_for(2 * REST_MS_MAX)
    assert [len(block.links) for block in blocks(world, height)] == [0, 4, 0, 4]
    assert world.now - blocks(world)[-1].time_ms < REST_MS_MAX
    assert rests(world)
    assert not said(world, Kind.TIMEOUT)


def test_an_earlier_protocol_has_no_rest_and_no_message_about_it():
    world = resting([None] * 4)
    assert world.height() > 10
    world.crash(world.members[0].replica.statistics().leader)
    world.run_for(2_000)
    assert not said(world, Kind.WAKE)


def test_the_first_order_is_as_quick_as_without_a_rest_and_has_the_present_time():
    rested, awake = resting(delay_ms=(5, 5)), resting([None] * 4, delay_ms=(5, 5))
    sent_ms = rested.now
    assert order(rested).time_ms >= sent_ms
    order(awake)
    assert rested.now <= awake.now


def test_the_first_block_waits_for_the_prices_of_a_quorum():
    world = resting()
    leader, height = world.members[0].replica.statistics().leader, world.height()
    others = [index for index in range(4) if index != leader]
    for index in others:
        world.post(index, Priced(PRICES, NEVER))
    world.submit(b"order", to=[leader, *others[1:]])
    world.run_until(lambda: world.height() > height + 1)
    assert sum(link.answer == PRICES for link in blocks(world, height + 1)[0].links) == 3


def test_what_falls_due_is_final_at_once():
    world = resting([START_MS + 8_000] * 4)
    assert rests(world)
    world.run_for(1_100)
    assert blocks(world)[-1].time_ms >= START_MS + 8_000


def test_an_epoch_ends_in_time():
    world = resting(epoch_ms=8_000)
    assert rests(world)
    world.run_for(1_100)
    assert {member.replica.committee.epoch for member in world.members} == {2}


def test_a_leader_that_died_in_a_rest_costs_one_round():
    world = resting()
    before = world.members[0].replica.statistics()
    world.crash(before.leader)
    assert order(world).round == before.round + 1


def test_a_validator_that_does_not_rest_gets_blocks_without_a_timeout():
    world = resting([NOW, NEVER, NEVER, NEVER])
    assert world.height() > 8
    assert not said(world, Kind.TIMEOUT)


def test_waking_all_but_the_leader_costs_it_no_turn_and_lasts_two_rounds():
    world = resting()
    before = world.members[0].replica.statistics()
    liar, *others = (index for index in range(4) if index != before.leader)
    world.drop = lambda sender, to, kind: (sender, to, kind) == (liar, before.leader, Kind.WAKE)
    for index in others:
        world.send(liar, index, Kind.WAKE, codec.encode(Wake(before.epoch, 2**60)))
    world.run_for(5_000)
    assert world.height() == before.height + 2
    assert not said(world, Kind.TIMEOUT)


def test_a_timeout_wakes_validators_that_have_missed_the_notice():
    world = resting()
    height, leader = world.height(), world.members[0].replica.statistics().leader
    world.drop = lambda _sender, _to, kind: kind == Kind.WAKE
    world.post((leader + 1) % 4, BlocksWanted())
    world.run_until(lambda: world.height() > height, ms=2_000)


def test_blocks_come_at_the_idle_pace_if_one_validator_wants_them():
    world = resting()
    height = world.height()
    world.post(0, BlocksWanted())
    world.run_for(TIMING.awake_rounds * (TIMING.idle_interval_ms + 40))
    assert world.height() == height + TIMING.awake_rounds + 1
    assert rests(world)


@pytest.mark.parametrize("indexes", [[2], [0, 1, 2, 3]], ids=str)
def test_validators_that_restart_in_a_rest_vote_and_rest_again(indexes):
    world = resting()
    for index in indexes:
        world.crash(index)
    for index in indexes:
        world.start(index, Voice.ASKING)
    world.run_until(lambda: rests(world), ms=10_000)
    assert world.members[2].replica.statistics().votes


def test_a_rest_begins_after_a_checkpoint_and_enough_votes_for_a_judgement():
    assert Timing().awake_rounds > max(CHECKPOINT_HEIGHTS + 4, IDLE_CHANCES_MIN)
