"""Dead and late leaders cost little, and honest ones are not taken for them."""

import pytest

from outcry.consensus import Kind, Observed, SeedDealt, Timing, decode_block
from outcry.consensus.participation import Witness
from outcry.consensus.participation.score import quality
from outcry.devnet.lab.simulation.agreement_node import NETWORK
from outcry.devnet.lab.simulation.latency import TimedWorld, distances
from outcry.node.agreement.pace import PAUSE_MS_MAX
from outcry.primitives.signer import SignerAway
from tests.sizes import sized

LAST = 3
RATE = 50
QUICK_TIMEOUT_MS = Timing().round_timeout_ms // 6


def warm(count=4, **options):
    """A network in one region that has measured its rounds."""
    world = TimedWorld(distances("region", count), **options)
    world.trade(700, RATE)
    return world


def waits_ms(world, ms, rate=RATE):
    orders = world.trade(ms, rate)
    world.settle()
    return [order.final_ms for order in orders]


def failed_rounds(world):
    return world.replica(0).statistics().rounds.timed_out


def signed_timeouts(world):
    return sum(world.replica(index).statistics().timeouts for index in world.voters())


def blocks(world):
    return [decode_block(wire, NETWORK) for wire in world.node(0).history().wires]


def duties(world, place):
    """What the newest epoch's blocks show of a validator."""
    witness = Witness.first(world.fleet.genesis.committee)
    for block in blocks(world):
        witness.see(block)
    return witness.close().duties[witness.in_force.at(place).operator]


def delay(world, ms, is_delayed):
    """Hold back the messages for whose sender, receiver and kind `is_delayed` is true."""
    send = world._send
    world._send = lambda *sent: world.later(ms * is_delayed(*sent[:3]), lambda: send(*sent))


def move_away(world, index, ms):
    world.delay(index, ms)
    for row in world.distances_ms:
        row[index] += ms


@pytest.mark.parametrize("is_occupied", [False, True])
def test_a_dead_leader_stalls_orders_for_one_quick_timeout(is_occupied):
    world = warm()
    for index in world.voters():
        world.replica(index).slow_down(0, is_occupied=is_occupied)
    world.crash(LAST)
    assert QUICK_TIMEOUT_MS <= max(waits_ms(world, 600)) < QUICK_TIMEOUT_MS + 150


@pytest.mark.long
def test_a_leader_that_proposes_just_before_the_full_timeout_is_passed_over():
    world = warm(7)
    world.trade(2_000, 5)
    delay(world, 1_300, lambda sender, _, kind: (sender, kind) == (LAST, Kind.PROPOSAL))
    assert max(waits_ms(world, 10_000, 5)) < QUICK_TIMEOUT_MS + 150
    assert world.replica(0).statistics().passed_over == (LAST,)


@pytest.mark.long
def test_a_dead_leader_gets_no_further_turn_in_any_epoch():
    world = warm(epoch_ms=2_500)
    world.crash(LAST)
    world.trade(6_500, sized(10, RATE))
    assert world.replica(0).committee.epoch == 3
    assert failed_rounds(world) == 1


@pytest.mark.long
@pytest.mark.parametrize("rate", sized([2], [2, RATE]))
def test_a_distant_voter_keeps_its_turns_and_its_pay(rate):
    world = TimedWorld(distances("region", 5))
    move_away(world, LAST, 190)
    world.trade(10_000, rate)
    assert signed_timeouts(world) == 0
    assert duties(world, LAST)["propose"].hits >= len(blocks(world)) // 5
    assert quality(duties(world, LAST)) > 0.95 * quality(duties(world, 0))


@pytest.mark.long
@pytest.mark.parametrize("stalled", [(0, 1, 2, 3), (1, 2, 3)])
def test_validators_that_were_held_up_blame_no_leader(stalled):
    for offset_ms in range(1, 50, sized(25, 4)):
        world = warm()
        world.trade(offset_ms, RATE)
        for index in stalled:
            world.pause(index, world.now_ms() + 800 + 20 * index)
        world.order()
        world.settle()
        assert failed_rounds(world) == 0


@pytest.mark.long
@pytest.mark.parametrize("rate", sized([3], [3, RATE]))
def test_a_leader_with_the_longest_pause_is_in_time(rate):
    world = warm()
    world.replica(LAST).slow_down(PAUSE_MS_MAX)
    waits_ms(world, 4_000, rate)
    assert signed_timeouts(world) == 0


@pytest.mark.long
def test_idle_rounds_rests_and_ends_of_epochs_cause_no_timeout():
    world = warm(epoch_ms=25_000)
    world.node(1).post(SeedDealt(1, b"a reason that only this validator has"))
    for _ in range(4):
        world.run_for(11_000)
        world.order()
    assert world.replica(0).is_resting
    world.settle()
    assert (world.replica(0).committee.epoch, signed_timeouts(world)) == (2, 0)


@pytest.mark.long
def test_news_that_a_liar_keeps_from_a_leader_is_not_held_against_it():
    world = warm()
    world.settle()
    leader = world.replica(0).statistics().leader
    liar = (leader + 1) % 4
    delay(world, 1_000, lambda sender, to, _: (sender, to) == (liar, leader))
    world.node(liar).post(Observed(b"invented"))
    world._want_step(world.processes[liar], world.now_ms())
    world.run_for(1_000)
    assert signed_timeouts(world) == 0


@pytest.mark.long
def test_the_limit_follows_if_all_proposals_become_slow():
    world = warm()
    delay(world, 400, lambda _sender, _to, kind: kind == Kind.PROPOSAL)
    waits_ms(world, 16_000, sized(5, 20))
    assert failed_rounds(world) == 1


@pytest.mark.long
def test_a_signer_that_is_away_is_not_asked_for_a_timeout_again_and_again(monkeypatch):
    asked = []

    def refuse(*words):
        asked.append(words)
        raise SignerAway("the signer", "it restarts")

    world = warm()
    world.crash(LAST)
    with monkeypatch.context() as patch:
        patch.setattr("outcry.consensus.replica.replica.sign_timeout", refuse)
        world.trade(1_000, RATE)
    world.settle()
    assert (len(asked), failed_rounds(world)) == (3, 1)
