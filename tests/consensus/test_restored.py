"""A validator asks the others what its key has signed, before it signs anything else."""

import copy
import random

import pytest

from outcry.consensus import Kind, Marks, MarksArrived, Voice
from outcry.consensus.evidence import Said, Slot
from outcry.consensus.marks import Mark
from tests.consensus.test_watch import sent_by
from tests.consensus.world import World
from tests.sizes import sized

EPOCH_MS = 12_000


def statistics(world, index=3):
    return world.members[index].replica.statistics()


def contradictions(world):
    """All proofs that anybody has against anybody."""
    return [proof for member in world.alive() for proof in member.replica.evidence]


def back_up(world, index):
    """A copy of a validator's directory, taken while it runs."""
    member = world.members[index]
    return copy.deepcopy((member.journal, member.stored, member.batches, member.envelopes))


def restore(world, index, copied):
    member = world.members[index]
    member.journal, member.stored, member.batches, member.envelopes = copied


@pytest.mark.parametrize("seed", sized([1, 2], range(12)))
@pytest.mark.long
def test_a_restored_backup_never_contradicts_what_was_signed_since(seed):
    chance = random.Random(seed)
    world = World(4, seed=seed, epoch_ms=EPOCH_MS)
    for number in range(200):
        world._later(number * 20, 3, ("envelope", number.to_bytes(32, "big"), b"order"))
    world.run_for(chance.randint(200, 3_000))
    copied = back_up(world, 3)
    world.run_for(chance.choice([0, 1, 5, 20, 100, 1_000]))
    world.crash(3)
    world.run_for(chance.choice([0, 50, 2_000]))
    restore(world, 3, copied)
    world.start(3, Voice.ASKING)
    world.run_until(lambda: not statistics(world).silent, ms=3 * EPOCH_MS)
    world.run_for(2_000)
    assert contradictions(world) == []
    world.assert_agreement()


def test_a_journal_that_lacks_something_waits_for_an_epoch_and_says_what():
    world = World(4, seed=71, epoch_ms=EPOCH_MS)
    world.run_for(1_000)
    copied = back_up(world, 3)
    world.run_for(1_000)
    world.crash(3)
    restore(world, 3, copied)
    world.start(3, Voice.ASKING)
    world.run_for(1_000)
    assert statistics(world).silent
    assert len(world.members[3].lacked) == 1
    world.run_until(lambda: not statistics(world).silent, ms=3 * EPOCH_MS)
    assert statistics(world).epoch >= 2


def test_with_its_own_journal_a_validator_signs_again_at_once():
    world = World(4, seed=72, epoch_ms=EPOCH_MS)
    world.run_for(2_000)
    world.crash(3)
    world.run_for(500)
    before = len(sent_by(world, 3))
    world.start(3, Voice.ASKING)
    assert statistics(world).silent
    world.run_for(300)
    assert not statistics(world).silent
    world.run_for(1_000)
    assert Kind.VOTE in sent_by(world, 3)[before:]
    assert contradictions(world) == []


def test_after_a_power_cut_all_go_on_at_once():
    world = World(5, seed=73, epoch_ms=EPOCH_MS)
    world.run_for(2_000)
    for index in range(5):
        world.crash(index)
    world._queue.clear()
    for member in world.members:
        member.wake = None
    height = max(len(member.stored) for member in world.members)
    for index in range(5):
        world.start(index, Voice.ASKING)
    world.run_until(lambda: len(world.members[0].stored) > height + 2, ms=6_000)
    assert contradictions(world) == []


@pytest.mark.parametrize("seed", range(sized(2, 4)))
@pytest.mark.exhaustive
def test_copies_of_one_instant_let_a_whole_network_go_on(seed):
    world = World(4, seed=seed, epoch_ms=60_000)
    for number in range(100):
        world._later(number * 20, 3, ("envelope", number.to_bytes(32, "big"), b"order"))
    world.run_for(700 + 13 * seed)
    copies = [back_up(world, index) for index in range(4)]
    world.run_for(400)
    for index in range(4):
        world.crash(index)
    world._queue.clear()
    for index, copied in enumerate(copies):
        world.members[index].wake = None
        restore(world, index, copied)
    height = len(copies[0][1])
    for index in range(4):
        world.start(index, Voice.ASKING)
    world.run_until(lambda: world.height() > height + 2, ms=6_000)
    assert [member.lacked for member in world.members] == [[]] * 4
    world.assert_agreement()


def test_too_few_answers_leave_a_validator_silent():
    world = World(4, seed=74, epoch_ms=60_000)
    world.run_for(1_000)
    world.crash(3)
    world.drop = lambda sender, _to, kind: kind == "marks" and sender != 0
    world.start(3, Voice.ASKING)
    world.run_for(3_000)
    assert statistics(world).silent
    world.drop = lambda _sender, _to, _kind: False
    world.run_for(200)
    assert not statistics(world).silent


def test_a_release_that_cannot_tell_counts_as_an_answer():
    world = World(4, seed=75, epoch_ms=60_000)
    world.run_for(1_000)
    world.crash(3)
    world.drop = lambda _sender, _to, kind: kind == "marks"
    world.start(3, Voice.ASKING)
    world._later(1, 3, MarksArrived(((0, None), (1, None)), 1))
    world.run_for(100)
    assert not statistics(world).silent


@pytest.mark.parametrize("fast_ms", [0, -5_000])
def test_after_a_blackout_a_validator_signs_only_above_the_vault(fast_ms):
    world = World(4, seed=77, epoch_ms=60_000)
    world.run_until(lambda: statistics(world).height >= 3)
    height = statistics(world).height
    for index in range(4):
        world.crash(index)
        world.members[index].fast_ms = fast_ms
    for index in range(4):
        world.start(index, Voice.ASKING)
    for anchored_height, is_silent in (None, True), (height + 5, True), (height, False):
        world.anchored_height = anchored_height
        world.run_for(1_000)
        assert [statistics(world, index).silent for index in range(4)] == [is_silent] * 4


@pytest.mark.parametrize("anchored_height", [None, 10**9])
@pytest.mark.parametrize("is_needed", [False, True])
def test_no_vault_silences_a_validator_while_the_others_sign(anchored_height, is_needed):
    world = World(4, seed=79, epoch_ms=60_000)
    world.run_for(1_000)
    world.crash(3)
    if is_needed:
        world.crash(0)
        world.run_for(3_000)
    world.anchored_height = anchored_height
    world.start(3, Voice.ASKING)
    world.run_for(8_000)
    assert not statistics(world).silent


def test_a_validator_finds_its_lost_signatures_in_the_blocks_that_it_fetches():
    world = World(4, seed=80, epoch_ms=60_000)
    world.run_for(500)
    copied = back_up(world, 3)
    world.run_for(1_000)
    world.crash(3)
    restore(world, 3, copied)
    world.drop = lambda _sender, _to, kind: kind == "marks"
    world.start(3, Voice.ASKING)
    world.run_for(3_000)
    assert world.members[3].lacked


def test_a_liar_cannot_silence_a_validator_that_starts():
    world = World(4, seed=76, epoch_ms=60_000)
    world.run_for(1_000)
    world.crash(3)
    world.start(3, Voice.ASKING)
    lie = Mark(Slot.VOTE, 1_000_000, Said(b"b" * 36, b"s" * 64))
    world._later(1, 3, MarksArrived(((0, Marks(1, [lie])),), 1))
    world.run_for(300)
    assert not statistics(world).silent
    assert world.members[3].lacked == []


def test_answers_of_another_epoch_are_not_counted():
    """Places may have other holders, or none, when the answers arrive."""
    world = World(4, seed=78, epoch_ms=60_000)
    world.run_for(500)
    world.crash(3)
    world.drop = lambda _sender, _to, kind: kind == "marks"
    world.start(3, Voice.ASKING)
    world._later(1, 3, MarksArrived(((1, None), (9, None)), 0))
    world.run_for(100)
    assert world.members[3].faults == []
    assert statistics(world).silent


@pytest.mark.parametrize("seed", sized([1], [0, 1, 5]))
@pytest.mark.long
def test_with_a_slow_clock_a_restored_validator_neither_contradicts_nor_accuses_itself(seed):
    world = World(4, seed=seed, epoch_ms=EPOCH_MS)
    world.members[3].fast_ms = -8_000
    for number in range(280):
        world._later(number * 50, 3, ("envelope", number.to_bytes(32, "big"), b"order"))
    world.run_for(EPOCH_MS - 1_000)
    copied = back_up(world, 3)
    world.run_for(3_000)
    world.crash(3)
    world.run_for(20)
    restore(world, 3, copied)
    world.start(3, Voice.ASKING)
    world.run_for(2_000)
    assert statistics(world).epoch == 2
    assert statistics(world).silent
    world.run_until(lambda: not statistics(world).silent, ms=3 * EPOCH_MS)
    world.run_for(1_000)
    assert contradictions(world) == []


def test_a_question_that_is_repeated_costs_no_second_look_at_blocks(monkeypatch):
    """Anybody may ask, some times a second."""
    world = World(4, seed=79)
    world.run_for(10_000)
    replica, key, read = world.members[0].replica, world.keys[3].public, []
    monkeypatch.setattr(replica._marking, "proposed", read.append)
    told = replica.marks_of(key)
    assert len(read) >= replica.height > 10
    read.clear()
    assert replica.marks_of(key) == told
    assert len(read) < 5


def test_stored_blocks_leave_memory_and_their_marks_stay(monkeypatch):
    world = World(4, seed=79)
    world.run_until(lambda: world.height() >= 8)
    world.crash(3)
    world.run_until(lambda: world.height() >= 16)
    world.crash(0)
    world.start(0)  # now it knows of the dead one only from blocks
    monkeypatch.setattr("outcry.consensus.replica.replica.STORED_BLOCKS_MAX", 2)
    world.run_until(lambda: world.height() >= 20)
    replica = world.members[0].replica
    assert len(replica.tail(0)[0]) <= 5
    marks = replica.marks_of(world.keys[3].public).marks
    assert {mark.slot for mark in marks} >= {Slot.PROPOSAL, Slot.REPORT}


def test_a_validator_alone_needs_nobody_else():
    world = World(1, seed=77)
    world.run_for(500)
    world.crash(0)
    world.start(0, Voice.ASKING)
    assert not world.members[0].replica.is_answered
    world.run_for(100)
    assert world.members[0].replica.is_answered
    assert not statistics(world, 0).silent
