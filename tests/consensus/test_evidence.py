"""Who signs twice is proved guilty in a block, once, and nobody else is."""

from contextlib import suppress

import pytest
from msgspec import structs

from outcry.consensus import Kind, faults
from outcry.consensus.block import decode_block
from outcry.consensus.certificate import (
    TimeoutCertificate,
    TimeoutSignature,
    sign_timeout,
    sign_vote,
)
from outcry.consensus.evidence import Evidence, Said, Slot, check_evidence
from outcry.consensus.replica.collectors import EVIDENCE_ITEMS_MAX, ROUNDS_BEHIND_MAX, EvidencePool
from outcry.consensus.report import sign_link
from outcry.primitives import codec
from tests.consensus.test_bad_messages import give, newest, proposal, quorum
from tests.consensus.world import GENESIS_CID, NETWORK, World

OTHER_CID = GENESIS_CID[:-1] + bytes([GENESIS_CID[-1] ^ 1])


def two_votes(world, signer=1, to=0, ahead=2):
    """Validator `signer` votes for two blocks in one round, and one node sees both."""
    round_ = world.members[to].replica.statistics().round + ahead
    for block in (GENESIS_CID, OTHER_CID):
        vote = sign_vote(world.keys[signer], NETWORK, 1, round_, block, signer)
        try:
            give(world, Kind.VOTE, vote, sender=signer, to=to)
        except faults.Equivocation as fault:
            return fault.evidence
    raise AssertionError("nobody noticed")


@pytest.fixture
def world():
    made = World(5, seed=51)
    made.run_for(2_000)
    return made


def test_a_contradiction_ends_in_a_block_once_and_everybody_knows(world):
    evidence = two_votes(world)
    two_votes(world, ahead=3)
    world.run_for(10_000)
    chain = [decode_block(wire, NETWORK) for wire in world.members[2].stored]
    found = [item for block in chain for item in block.evidence]
    assert found == [evidence]
    assert all(member.replica.statistics().accused == 1 for member in world.members)
    assert all(member.replica.accused == (evidence.signer,) for member in world.members)


def test_a_vote_that_only_a_certificate_shows_is_compared_with_the_one_seen(world):
    """Each of two nodes sees one of the votes; a block's certificate brings them together."""
    _, high_qc = newest(world)
    round_ = high_qc.round + 1
    replica = world.members[0].replica
    block = proposal(world)
    lie = sign_vote(world.keys[1], NETWORK, 1, round_, OTHER_CID, 1)
    give(world, Kind.VOTE, lie, sender=1)
    assert replica.evidence == []
    following = proposal(
        world,
        round_=round_ + 1,
        height=block.height + 1,
        qc=quorum(world, round_, block.cid),
        author=0,
    )
    give(world, Kind.PROPOSAL, block.wire)
    with suppress(faults.ConsensusFault):  # the rest of the block may be wrong
        give(world, Kind.PROPOSAL, following.wire)
    assert [(item.signer, item.number) for item in replica.evidence] == [(1, round_)]


def test_a_vote_that_comes_after_a_certificate_with_another_one_is_compared(world):
    """Shown to one validator only, the first vote reached the others in the certificate."""
    _, high_qc = newest(world)
    round_ = high_qc.round + 1
    give(world, Kind.CERTIFICATE, quorum(world, round_, GENESIS_CID))
    late = sign_vote(world.keys[1], NETWORK, 1, round_, OTHER_CID, 1)
    with pytest.raises(faults.Equivocation):
        give(world, Kind.VOTE, late)
    (evidence,) = world.members[0].replica.evidence
    assert (evidence.signer, evidence.number) == (1, round_)
    check_evidence(evidence, world.committee)


def test_a_late_vote_is_compared_with_a_certificate_that_comes_after_it(world):
    _, high_qc = newest(world)
    round_ = high_qc.round + 1
    give(world, Kind.CERTIFICATE, quorum(world, round_ + 1, GENESIS_CID))
    give(world, Kind.VOTE, sign_vote(world.keys[1], NETWORK, 1, round_, OTHER_CID, 1))
    assert world.members[0].replica.evidence == []
    older = quorum(world, round_, GENESIS_CID)
    give(world, Kind.TIMEOUT, sign_timeout(world.keys[2], NETWORK, round_ + 2, older, None, 2))
    assert [(item.signer, item.number) for item in world.members[0].replica.evidence] == [
        (1, round_)
    ]


def test_a_late_vote_with_a_wrong_signature_proves_nothing(world):
    _, high_qc = newest(world)
    round_ = high_qc.round + 1
    give(world, Kind.CERTIFICATE, quorum(world, round_ + 1, GENESIS_CID))
    late = sign_vote(world.keys[1], NETWORK, 1, round_, OTHER_CID, 1)
    give(world, Kind.VOTE, structs.replace(late, signature=bytes(64)))
    older = quorum(world, round_, GENESIS_CID)
    give(world, Kind.TIMEOUT, sign_timeout(world.keys[2], NETWORK, round_ + 2, older, None, 2))
    assert world.members[0].replica.evidence == []


@pytest.mark.long
def test_old_certificates_do_not_bring_forgotten_votes_back(world):
    """Without a quorum no round goes on, and nothing would be forgotten any more."""
    replica = world.members[0].replica
    world.run_for(30_000)
    chain = [decode_block(wire, NETWORK) for wire in world.members[0].stored]
    for member in world.members[1:3]:
        world.crash(member.index)
    world.run_for(500)
    before = len(replica._state.votes._rounds)
    for old in chain:
        if old.qc.round:
            following = proposal(world, round_=old.qc.round + 1, qc=old.qc, author=3)
            with suppress(faults.ConsensusFault):
                give(world, Kind.PROPOSAL, following.wire, sender=3)
    assert len(chain) > 2 * ROUNDS_BEHIND_MAX
    assert len(replica._state.votes._rounds) <= before + 1


@pytest.mark.parametrize("first", ["direct", "certificate"])
def test_a_timeout_is_compared_with_the_one_in_a_certificate(world, first):
    """Validator 3 names one certificate to us, and a lower one to those who make the proof."""
    _, high_qc = newest(world)
    low_qc = newest(world)[0].qc
    round_ = high_qc.round + 1
    said = dict.fromkeys(range(4), high_qc) | {3: low_qc}
    made = [sign_timeout(world.keys[i], NETWORK, round_, qc, None, i) for i, qc in said.items()]
    signatures = [TimeoutSignature(t.voter, t.high_qc.round, t.signature) for t in made]
    certificate = TimeoutCertificate(1, round_, signatures, high_qc)
    direct = sign_timeout(world.keys[3], NETWORK, round_, high_qc, None, 3)
    if first == "direct":
        give(world, Kind.TIMEOUT, direct, sender=3)
        give(world, Kind.TIMEOUT_CERTIFICATE, certificate)
    else:
        give(world, Kind.TIMEOUT_CERTIFICATE, certificate)
        with pytest.raises(faults.Equivocation):
            give(world, Kind.TIMEOUT, direct, sender=3)
    (evidence,) = world.members[0].replica.evidence
    assert (evidence.slot, evidence.signer, evidence.number) == (Slot.TIMEOUT, 3, round_)
    check_evidence(evidence, world.committee)


def test_evidence_that_proves_nothing_is_refused(world):
    good = two_votes(world)
    committee = world.committee
    check_evidence(good, committee)
    swapped = Evidence(good.slot, good.epoch, good.number, good.signer, good.second, good.first)
    same = Evidence(good.slot, good.epoch, good.number, good.signer, good.first, good.first)
    later = Evidence(good.slot, 2, good.number, good.signer, good.first, good.second)
    for wrong in (swapped, same, later):
        with pytest.raises(faults.BadEvidence):
            check_evidence(wrong, committee)
    for field in ("slot", "number", "signer"):
        values = {"slot": int(Slot.REPORT), "number": good.number + 1, "signer": 2}
        fields = {name: getattr(good, name) for name in good.__struct_fields__}
        with pytest.raises(faults.BadVoteSignature):
            check_evidence(Evidence(**(fields | {field: values[field]})), committee)
    stranger = Evidence(good.slot, 1, good.number, 31, good.first, good.second)
    with pytest.raises(faults.UnknownValidator):
        check_evidence(stranger, committee)


def test_a_block_with_false_or_repeated_evidence_is_refused(world):
    good = two_votes(world)
    forged = Evidence(
        good.slot, good.epoch, good.number, 3, good.first, Said(good.second.content, bytes(64))
    )
    with pytest.raises(faults.BadVoteSignature):
        give(world, Kind.PROPOSAL, proposal(world, evidence=[forged]).wire)
    with pytest.raises(faults.BadBlock):
        give(world, Kind.PROPOSAL, proposal(world, evidence=[good, good]).wire)


@pytest.mark.parametrize("slot", list(Slot))
def test_a_proof_is_small_whatever_it_is_about(slot):
    side = Said(bytes(36), bytes(64))
    evidence = Evidence(int(slot), 2**62, 2**62, 31, side, side)
    assert len(codec.encode(evidence)) < 300


def test_a_link_that_only_a_block_shows_is_compared_with_the_one_seen(world):
    """Each side is told another link; a block brings the two together."""
    state = world.members[0].replica._state
    tip = state.tree.get(newest(world)[1].block).frontier[2]
    seen, shown = (
        sign_link(world.keys[2], NETWORK, 1, 2, tip.sequence + 1, tip.hash, [], time, b"")
        for time in (tip.time_ms, tip.time_ms + 1)
    )
    if not state.links.of(2, tip.sequence + 1, 1):
        give(world, Kind.LINK, seen, sender=2)
    with suppress(faults.ConsensusFault):  # whatever else is wrong with the block
        give(world, Kind.PROPOSAL, proposal(world, link_wires=[codec.encode(shown)]).wire)
    (evidence,) = world.members[0].replica.evidence
    assert (evidence.slot, evidence.signer) == (Slot.REPORT, 2)
    check_evidence(evidence, world.committee)


def test_more_proofs_than_are_kept_push_out_the_oldest():
    pool = EvidencePool()
    said = Said(b"a", bytes(64)), Said(b"b", bytes(64))
    proofs = [Evidence(Slot.VOTE, epoch, 1, 0, *said) for epoch in range(1, EVIDENCE_ITEMS_MAX + 3)]
    for proof in proofs:
        pool.add(proof)
    assert list(pool) == proofs[2:]


def test_a_second_proof_against_a_validator_in_an_epoch_is_not_kept():
    pool = EvidencePool()
    said = Said(b"a", bytes(64)), Said(b"b", bytes(64))
    first, second = (Evidence(Slot.VOTE, 1, number, 0, *said) for number in (1, 2))
    pool.add(first)
    pool.add(second)
    assert list(pool) == [first]
