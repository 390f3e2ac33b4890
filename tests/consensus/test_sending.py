"""What validators send, and when: few messages, none too late, also where messages are lost."""

import random

import pytest

from outcry.consensus import Broadcast, Kind, LinkUp, Send, Timing, decode_block
from outcry.consensus.checkpoint import CheckpointVote
from outcry.consensus.replica.pacemaker import GATHER_MS_MAX
from outcry.consensus.report import decode_link
from outcry.consensus.timing import RIDE_MS_MAX
from outcry.primitives import codec
from tests.consensus.test_agreement import contradictions
from tests.consensus.world import NETWORK, World
from tests.sizes import sample, sized

ROUND_MS = 60  # at most, where messages take up to 8 ms and nothing is lost


class Watched(World):
    """Notes who said what, and when."""

    def __init__(self, *args, **words):
        self.said = []
        super().__init__(*args, **words)

    def _carry_out(self, member, effects):
        for effect in effects:
            if isinstance(effect, Broadcast | Send):
                self.said.append((self.now, member.index, effect.kind, effect.payload))
        super()._carry_out(member, effects)

    def said_since(self, time_ms, *kinds):
        return [item for item in self.said if item[0] >= time_ms and item[2] in kinds]


def trade(world, ms, every_ms=10, to=None):
    names = []
    for number in range(ms // every_ms):
        names.append(world.submit(b"%d at %d" % (number, world.now), to))
        world.run_for(every_ms)
    return names


def executed_everywhere(world, names):
    return all(set(names) <= set(sequence) for sequence in world.sequences())


@pytest.mark.long
def test_while_rounds_follow_each_other_reports_go_with_votes_and_proposals():
    world = Watched(5, seed=1, delay_ms=(13, 16))  # rounds are too slow to leave a gap
    trade(world, 200)
    start = world.now
    trade(world, 800)
    moments = {item[:2] for item in world.said_since(start, Kind.VOTE, Kind.PROPOSAL)}
    links = [item[:2] for item in world.said_since(start, Kind.LINK)]
    assert len(links) > 100
    alone = set(links) - moments  # of somebody who got a block only after its certificate
    assert len(alone) < len(links) / 20


def test_the_first_order_after_a_pause_is_reported_at_once():
    world = Watched(5, seed=2)
    world.run_for(3_210)
    start = world.now
    name = world.submit(b"at last")
    world.run_for(8)
    links = world.said_since(start, Kind.LINK)
    reporters = {sender for _, sender, _, wire in links if name in decode_link(wire).items}
    assert reporters == {0, 1, 2, 3, 4}


def first_block_with(world, name):
    for wire in world.members[0].stored:
        block = decode_block(wire, NETWORK)
        if any(name in link.items for link in block.links):
            return block
    raise AssertionError("no block has it")


def test_a_leader_waits_until_a_quorum_has_reported_what_is_new():
    world = World(5, seed=3)
    world.run_for(3_210)
    name = world.submit(b"seen by all")
    world.run_until(lambda: executed_everywhere(world, [name]), ms=3 * ROUND_MS)
    assert sum(name in link.items for link in first_block_with(world, name).links) >= 4


def test_a_leader_does_not_wait_long_for_those_who_report_nothing():
    world = Watched(5, seed=4)
    world.run_for(3_210)
    start = world.now
    world.submit(b"seen by two", to=(0, 3))
    world.run_for(8 + GATHER_MS_MAX + 8 + 1)
    assert world.said_since(start, Kind.PROPOSAL)


def test_what_is_seen_while_a_round_hangs_is_reported_before_its_end():
    world = Watched(5, seed=5)
    trade(world, 200)
    world.drop = lambda _a, _b, kind: kind == Kind.PROPOSAL
    world.run_for(RIDE_MS_MAX)
    start = world.now
    name = world.submit(b"in between")
    world.run_for(8 + RIDE_MS_MAX)
    links = world.said_since(start, Kind.LINK)
    reporters = {sender for _, sender, _, wire in links if name in decode_link(wire).items}
    assert reporters == {0, 1, 2, 3, 4}


# Pace

PAUSE_MS = 200


def slowed(world, pauses_ms):
    for member, pause_ms in zip(world.members, pauses_ms, strict=True):
        member.replica.slow_down(pause_ms)
    return world


@pytest.mark.parametrize("seed", range(sized(1, 4)))
@pytest.mark.exhaustive
def test_validators_with_different_pauses_give_no_round_up(seed):
    dice = random.Random(seed)
    world, names = World(5, seed=seed), []
    for _ in range(10):
        slowed(world, [dice.choice((0, dice.randrange(PAUSE_MS), PAUSE_MS)) for _ in range(5)])
        names += trade(world, 300, every_ms=30)
    world.run_until(lambda: executed_everywhere(world, names), ms=4 * (ROUND_MS + PAUSE_MS))
    world.assert_agreement()
    assert {to.replica.statistics().rounds.timed_out for to in world.members} == {0}


@pytest.mark.long
def test_a_pause_is_shorter_than_the_patience_with_a_leader():
    world = slowed(World(5, seed=13, timing=Timing(round_timeout_ms=PAUSE_MS)), [PAUSE_MS] * 5)
    world.submit(b"before the first round is over")
    trade(world, 1_500, every_ms=30)
    assert {to.replica.statistics().rounds.timed_out for to in world.members} == {0}


# Certificates


@pytest.mark.long
def test_a_leader_that_has_seen_the_votes_is_not_told_what_they_make():
    world = Watched(5, seed=6)
    world.run_for(2_000)
    trade(world, 500)
    world.run_for(2_000)
    trade(world, 200, every_ms=100)
    assert world.said_since(0, Kind.CERTIFICATE) == []


@pytest.mark.parametrize("deaf", sample(range(5), 1))
@pytest.mark.exhaustive
def test_a_leader_that_hears_no_votes_is_told_soon(deaf):
    world = Watched(5, seed=7)
    world.drop = lambda _a, to, kind: to == deaf and kind == Kind.VOTE
    trade(world, 1_200, every_ms=30)
    assert {to.replica.statistics().rounds.timed_out for to in world.members} == {0}
    led = {decode_block(wire, NETWORK).author for wire in world.members[0].stored}
    assert deaf in led
    assert world.height() > 1_200 // ROUND_MS


# Losses


@pytest.mark.parametrize("seed", range(sized(2, 4)))
def test_every_order_is_executed_though_one_message_in_five_is_lost(seed):
    world = World(5, seed=seed)
    dice = random.Random(seed)
    world.drop = lambda _a, _b, kind: isinstance(kind, Kind) and dice.random() < 0.2
    names = trade(world, 1_500, every_ms=50)
    world.run_until(lambda: executed_everywhere(world, names), ms=60_000)
    world.assert_agreement()
    assert contradictions(world) == []


# Durability


class Audited(World):
    """Looks up in its journal whatever a validator says."""

    def __init__(self, *args, **words):
        self.looked = set()
        super().__init__(*args, **words)

    def _carry_out(self, member, effects):
        held = []
        for effect in effects:
            if isinstance(effect, Broadcast | Send) and effect.kind in (
                Kind.LINK,
                Kind.CHECKPOINT,
                Kind.PROPOSAL,
            ):
                super()._carry_out(member, held)
                held = []
                assert self.is_durable(member, effect), effect.kind
                self.looked.add((type(effect), effect.kind))
            held.append(effect)
        super()._carry_out(member, held)

    @staticmethod
    def is_durable(member, effect):
        if effect.kind == Kind.CHECKPOINT:
            vote = codec.decode(CheckpointVote, effect.payload, bytes_max=1_000)
            slots = member.journal.get("checkpoint", {}).items()
            return any(
                int.from_bytes(key[8:], "big") == vote.height and root == vote.root
                for key, root in slots
            )
        kind = "report" if effect.kind == Kind.LINK else "proposal"
        return effect.payload in member.journal.get(kind, {}).values()


def test_whatever_was_signed_is_durable_before_it_leaves():
    world = Audited(5, seed=8)
    for index in range(5):
        trade(world, 100)
        for other in range(5):
            if other != index:
                world._later(0, index, LinkUp(other))
        world.run_for(1)
    assert {(Send, Kind.CHECKPOINT), (Broadcast, Kind.CHECKPOINT), (Broadcast, Kind.LINK)} <= (
        world.looked
    )


def test_a_checkpoint_leaves_soon_also_if_nothing_else_is_said():
    world = Watched(5, seed=9)
    name = world.submit(b"only one")
    world.run_until(lambda: executed_everywhere(world, [name]), ms=1_000)
    height = world.height()
    world.run_for(RIDE_MS_MAX + 8)
    signers = {
        sender
        for _, sender, _, wire in world.said_since(0, Kind.CHECKPOINT)
        if codec.decode(CheckpointVote, wire, bytes_max=1_000).height == height
    }
    assert signers == set(range(5))
