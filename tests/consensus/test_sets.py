"""The set of validators changes between epochs by what a quorum of the old set agreed on."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.consensus import Kind, LinkUp, Received, SetComputed, ValidatorSet, decode_validator_set
from outcry.consensus.block import decode_block
from outcry.consensus.certificate import sign_vote
from outcry.consensus.faults import (
    BadBlock,
    BadCertificate,
    BadVoteSignature,
    Equivocation,
    RootMismatch,
    UnknownValidator,
    WrongEpoch,
)
from outcry.consensus.late import Certified, LateVote
from outcry.consensus.set_agreement import SetCollector, check_set_certificate, sign_set
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.validator_set import BadValidatorSet, SetCertificate, SetSignature
from tests.consensus.sets import SetWorld, member_of
from tests.consensus.world import NETWORK, World, committee_of
from tests.sizes import sized

EPOCH_MS = 3_000


def constant(count):
    return lambda keys, _epoch: [member_of(keys, i) for i in range(count)]


def growing(keys, epoch):
    """Four validators; from epoch 3 on six; from epoch 5 on without the first."""
    wanted = range(4) if epoch < 3 else range(6) if epoch < 5 else range(1, 6)
    return [member_of(keys, index, since=epoch if index > 3 else 1) for index in wanted]


def chain_of(world, index=0):
    return [decode_block(wire, NETWORK) for wire in world.members[index].stored]


@pytest.mark.long
def test_two_join_and_one_leaves_and_every_order_is_executed():
    world = SetWorld(6, growing, seed=1, epoch_ms=EPOCH_MS)
    names = []
    while min(world.epochs()) < 6:
        names.append(world.submit(b"order %d" % len(names)))
        world.run_for(400)
    world.run_until(lambda: min(map(len, world.sequences())) == len(names))
    world.assert_agreement()
    assert [m.replica.place for m in world.members] == [None, 1, 2, 3, 4, 5]
    authors = {block.author for block in chain_of(world, 1) if block.epoch >= 5}
    assert authors == {1, 2, 3, 4, 5}
    assert world.members[4].replica.statistics().votes > 0
    assert all(member.faults == [] for member in world.members)


@pytest.mark.long
def test_a_set_comes_in_force_by_the_block_that_carries_it_and_not_before():
    world = SetWorld(6, growing, seed=2, epoch_ms=EPOCH_MS)
    world.run_until(lambda: min(world.epochs()) >= 5)
    chain = chain_of(world, 1)
    carried = {block.epoch: block.change.following() for block in chain if block.change}
    assert sorted(carried) == list(range(1, max(carried) + 1)), "once in every epoch"
    for epoch, found in carried.items():
        assert found.epoch == epoch + 1
        assert found.members == growing(world.keys, epoch + 1)
    assert len([block for block in chain if block.change]) == len(carried)
    assert {b.author for b in chain if b.epoch == 2} <= {0, 1, 2, 3}
    assert 5 in {b.author for b in chain if b.epoch == 3} | {
        b.author for b in chain if b.epoch == 4
    }


@pytest.mark.long
def test_without_a_quorum_for_a_new_set_the_old_one_stays():
    world = SetWorld(6, growing, seed=3, epoch_ms=EPOCH_MS)
    world.computes = lambda index, epoch: index < 2 or epoch != 2
    world.run_until(lambda: min(world.epochs()) >= 4)
    chain = chain_of(world, 1)
    assert not [block for block in chain if block.epoch == 2 and block.change]
    in_third = next(b for b in chain if b.epoch == 3 and b.change)
    assert {b.author for b in chain if b.epoch == 3} <= {0, 1, 2, 3}
    assert len(in_third.change.following().members) == 6
    assert world.members[5].replica.place == 5


@pytest.mark.long
def test_a_restart_in_any_epoch_finds_the_set_in_force():
    world = SetWorld(6, growing, seed=4, epoch_ms=EPOCH_MS)
    for epoch in (2, 3, 4, 5):
        world.run_until(lambda wanted=epoch: min(world.epochs()) >= wanted)
        world.run_for(400)
        for index in (1, 4):
            before = world.members[index].replica.committee.set
            world.crash(index)
            world.start(index)
            assert world.members[index].replica.committee.set == before
            world.compute(world.members[index], before.epoch)
    height = world.height()
    world.run_until(lambda: world.height() > height + 10)
    world.assert_agreement()


@pytest.mark.long
def test_one_that_slept_through_changes_of_the_set_comes_back_to_the_present_one():
    world = SetWorld(6, growing, seed=5, epoch_ms=EPOCH_MS)
    world.run_until(lambda: min(world.epochs()) >= 2)
    world.crash(3)
    world.run_for(4 * EPOCH_MS)
    world.start(3)
    world.run_until(lambda: min(world.epochs()) == max(world.epochs()) >= 5)
    height = world.height()
    world.run_until(lambda: world.height() > height + 10)
    world.assert_agreement()
    assert world.members[3].replica.place == 3


def test_keys_are_rotated_between_epochs():
    def plan(keys, epoch):
        members = [member_of(keys, index) for index in range(4)]
        if epoch >= 3:
            rotated = member_of(keys, 4)
            first = members[0]
            members[0] = type(first)(
                first.operator, 0, rotated.consensus, first.power, first.since, b""
            )
        return members

    world = SetWorld(4, plan, seed=6, epoch_ms=EPOCH_MS)
    world.keys.append(committee_of(5)[0][4])
    world.run_until(lambda: min(world.epochs()) >= 3)
    assert world.members[0].replica.place is None, "the old key has no place any more"
    world.crash(0)
    old, world.keys[0] = world.keys[0], world.keys[4]
    world.members[0].journal = {
        kind: entries
        for kind, entries in world.members[0].journal.items()
        if kind in ("epoch", "handover", "block")
    }
    world.start(0)
    assert world.members[0].replica.place == 0
    height = world.height()
    world.run_until(lambda: world.height() > height + 20)
    world.assert_agreement()
    assert {b.author for b in chain_of(world, 1) if b.epoch >= 3} == {0, 1, 2, 3}
    assert old is not world.keys[0]


def test_a_vote_on_a_set_is_repeated_to_who_comes_back():
    world = SetWorld(4, constant(4), seed=7, epoch_ms=20_000)
    world.drop = lambda _a, _b, kind: kind == Kind.SET_VOTE
    world.run_for(2_000)
    assert not any(block.change for block in chain_of(world))
    world.drop = lambda _a, _b, _kind: False
    for member in world.members:
        for other in world.members:
            if other is not member:
                world._later(1, member.index, LinkUp(other.index))
    world.run_until(lambda: any(block.change for block in chain_of(world)))


def test_who_computes_another_set_than_the_quorum_stops():
    world = SetWorld(4, constant(4), seed=8, epoch_ms=20_000)
    world.computes = lambda index, _epoch: index != 3
    world.run_until(lambda: any(block.change for block in chain_of(world, 3)))
    replica = world.members[3].replica
    other = ValidatorSet(2, [member_of(world.keys, i, power=7) for i in range(4)])
    with pytest.raises(RootMismatch):
        replica.handle(SetComputed(codec.encode(other)), world.now)


def test_two_sets_by_one_validator_are_evidence_against_it():
    world = SetWorld(4, constant(4), seed=9, epoch_ms=20_000)
    world.run_for(1_000)
    replica = world.members[0].replica
    votes = [sign_set(world.keys[2], NETWORK, 1, bytes([n]) * 32, 2) for n in range(2)]
    replica.handle(Received(Kind.SET_VOTE, codec.encode(votes[0]), 2), world.now)
    with pytest.raises(Equivocation):
        replica.handle(Received(Kind.SET_VOTE, codec.encode(votes[1]), 2), world.now)
    world.run_until(lambda: any(block.evidence for block in chain_of(world)))
    proof = next(block.evidence[0] for block in chain_of(world) if block.evidence)
    assert (proof.signer, proof.epoch, proof.number) == (2, 1, 2)


def test_nothing_that_a_reconnected_validator_is_sent_again_is_too_old_for_it():
    world = SetWorld(4, constant(4), seed=1, epoch_ms=700)
    world.run_until(lambda: min(world.epochs()) >= 5)
    world.crash(3)
    world.start(3)
    world.run_for(200)
    assert not [f for m in world.members for f in m.faults if isinstance(f, WrongEpoch)]


# One certificate


def certificate(keys, members=None, epoch=1, following=2, signers=(0, 1, 2)):
    found = ValidatorSet(following, members or [member_of(keys, i) for i in range(4)])
    votes = [sign_set(keys[i], NETWORK, epoch, found.digest(NETWORK), i) for i in signers]
    signatures = [SetSignature(vote.voter, vote.signature) for vote in votes]
    return SetCertificate(epoch, codec.encode(found), signatures)


def test_a_certificate_of_a_set_is_checked():
    keys, committee = committee_of(4)
    good = certificate(keys)
    check_set_certificate(good, committee)
    with pytest.raises(BadCertificate):
        check_set_certificate(certificate(keys, signers=(0, 1)), committee)
    with pytest.raises(BadCertificate):
        check_set_certificate(certificate(keys, signers=(0, 1, 1)), committee)
    with pytest.raises(WrongEpoch):
        check_set_certificate(certificate(keys, epoch=2, following=3), committee)
    with pytest.raises(BadValidatorSet):
        check_set_certificate(certificate(keys, following=3), committee)
    other = ValidatorSet(2, [member_of(keys, i, power=9) for i in range(4)])
    moved = SetCertificate(1, codec.encode(other), good.signatures)
    with pytest.raises(BadVoteSignature):
        check_set_certificate(moved, committee)


@given(st.lists(st.integers(0, 3), min_size=2, max_size=4))
def test_places_and_keys_of_a_set_are_each_held_once(places):
    keys, _ = committee_of(4)
    members = [
        type(member_of(keys, 0))(bytes([n]) * 20, place, keys[place].public, 5, 1, b"")
        for n, place in enumerate(places)
    ]
    wire = codec.encode(ValidatorSet(2, members))
    if places == sorted(set(places)):
        assert decode_validator_set(wire).members == members
    else:
        with pytest.raises(BadValidatorSet):
            decode_validator_set(wire)


def test_only_what_was_computed_here_is_certified():
    keys, committee = committee_of(4)
    collector = SetCollector(committee)
    found = ValidatorSet(2, [member_of(keys, i) for i in range(4)])
    for index in range(3):
        collector.add(sign_set(keys[index], NETWORK, 1, found.digest(NETWORK), index))
    assert collector.certificate is None, "nobody here knows what the digest stands for"
    collector.computed(codec.encode(found))
    collector.complete()
    check_set_certificate(collector.certificate, committee)


def test_a_second_set_in_one_epoch_is_refused():
    world = SetWorld(4, constant(4), seed=10, epoch_ms=20_000)
    world.run_until(lambda: any(block.change for block in chain_of(world)))
    replica = world.members[0].replica
    tip = replica._state.tree.tip
    again = certificate(world.keys)
    block = next(block for block in chain_of(world) if block.change)
    assert tip.following is not None
    forged = type(block)(**{**{f: getattr(block, f) for f in block.__slots__}, "change": again})
    with pytest.raises(BadBlock):
        replica._state.validity.check_on(forged, tip)


# Late votes


@pytest.mark.long
def test_votes_that_come_after_their_certificate_are_carried_by_later_blocks():
    world = World(5, seed=11)
    for number in range(sized(50, 100)):
        world.submit(b"order %d" % number)
        world.run_for(40)
    chain = chain_of(world)
    masks = {}
    for block in chain:
        masks[block.qc.round] = {item.voter for item in block.qc.signatures}
        for vote in block.late:
            assert vote.voter not in masks[vote.round], "the certificate lacks it"
            assert block.round - vote.round <= 10
            masks[vote.round].add(vote.voter)
    settled = [voters for round_, voters in masks.items() if 0 < round_ < chain[-1].round - 10]
    missed = sum(5 - len(voters) for voters in settled)
    assert missed <= len(settled) // 50, "one who hears of a certificate first votes no more"
    assert sum(len(block.late) for block in chain) > len(settled) // 2


def test_a_late_vote_with_a_wrong_signature_goes_into_no_block():
    world = World(5, seed=12)
    world.run_for(1_000)

    def spoil(sender, to, kind, payload):
        if sender == 4 and kind == Kind.VOTE:
            payload = payload[:-1] + bytes([payload[-1] ^ 1])
        plain(sender, to, kind, payload)

    plain, world.send = world.send, spoil
    height = world.height()
    world.run_until(lambda: world.height() > height + 20)
    blocks = [block for block in chain_of(world)[height + 4 :] if block.author != 4]
    assert all(vote.voter != 4 for block in blocks for vote in block.late)
    world.assert_agreement()


@pytest.mark.long
def test_who_shows_its_votes_to_nobody_has_not_voted():
    """As a leader it used to carry its own votes of the last rounds as late ones."""
    world = World(5, seed=13)
    world.drop = lambda a, _b, kind: a == 4 and kind in (Kind.VOTE, Kind.CERTIFICATE)
    for number in range(80):
        world.submit(b"order %d" % number)
        world.run_for(40)
    chain = chain_of(world)
    assert {block.author for block in chain} == {0, 1, 2, 3, 4}
    assert all(vote.voter != 4 for block in chain for vote in block.late)


@pytest.mark.long
def test_a_leader_carries_no_late_vote_of_its_own():
    world = World(5, seed=14)
    for number in range(40):
        world.submit(b"order %d" % number)
        world.run_for(40)
    chain = chain_of(world)
    assert all(vote.voter != block.author for block in chain for vote in block.late)
    below, block = chain[-3], chain[-1]
    parent = world.members[0].replica._state.tree.tip
    slot = Certified(below.round, below.height, below.cid, 0)
    own = LateVote(slot.round, block.author, bytes(64))
    forged = type(block)(**{**{f: getattr(block, f) for f in block.__slots__}, "late": (own,)})
    lacking = replace(parent, certified=(slot,))
    with pytest.raises(BadBlock, match="own late vote"):
        world.members[0].replica._state.validity._check_late(forged, lacking)


def test_blocks_that_agree_on_another_set_than_was_computed_here_stop_this_validator():
    world = SetWorld(4, constant(4), seed=8, epoch_ms=20_000)
    world.computes = lambda index, _epoch: index != 3
    replica = world.members[3].replica
    other = ValidatorSet(2, [member_of(world.keys, i, power=7) for i in range(4)])
    replica._state.sets.computed(codec.encode(other))
    with pytest.raises(RootMismatch, match="another set for epoch 2"):
        world.run_until(lambda: any(block.change for block in chain_of(world, 3)))


@pytest.mark.parametrize("place", [1, 3])
def test_a_vote_from_a_place_that_nobody_holds_ends_no_process(place):
    def plan(keys, epoch):
        return [member_of(keys, i) for i in range(4) if epoch < 2 or i != place]

    world = SetWorld(4, plan, seed=15, epoch_ms=EPOCH_MS)
    world.run_until(lambda: min(world.epochs()) >= 2)
    world.run_for(300)
    for member in world.members:
        if member.replica.place is not None:
            height = member.replica.statistics().high_qc_round
            for round_ in (height, height + 1):
                block = chain_tip_of(world)
                vote = sign_vote(world.keys[place], NETWORK, 2, round_, block, place)
                event = Received(Kind.VOTE, codec.encode(vote), place)
                with pytest.raises(UnknownValidator):
                    member.replica.handle(event, world.now)
    height = world.height()
    world.run_until(lambda: world.height() > height + 10)
    world.assert_agreement()


def chain_tip_of(world):
    return chain_of(world)[-1].cid


@pytest.mark.long
def test_two_votes_that_both_come_late_are_evidence_too():
    world = World(5, seed=16)
    for number in range(20):
        world.submit(b"order %d" % number)
        world.run_for(40)
    replica = world.members[0].replica
    height = world.height()
    round_ = replica.statistics().high_qc_round
    voters = {item.voter for item in replica._state.safety.high_qc.signatures}
    (slow,) = set(range(5)) - voters
    replica._state.votes._late.clear()
    replica._state.votes._rounds[round_].pop(slow, None)
    votes = [
        sign_vote(world.keys[slow], NETWORK, 1, round_, block, slow) for block in some_blocks()
    ]
    replica.handle(Received(Kind.VOTE, codec.encode(votes[0]), slow), world.now)
    with pytest.raises(Equivocation):
        replica.handle(Received(Kind.VOTE, codec.encode(votes[1]), slow), world.now)
    world.run_until(lambda: any(block.evidence for block in chain_of(world)[height:]))


def some_blocks():
    return [cid_of(b"one"), cid_of(b"another")]
