"""The largest messages of 64 voters fit their limits, and old sets keep their smaller ones."""

from dataclasses import replace as with_fields

import pytest
from msgspec.structs import replace

from outcry.consensus import Kind, block, certificate, checkpoint, epoch_start, position, report
from outcry.consensus.evidence import EVIDENCE_BYTES_MAX
from outcry.consensus.faults import BadBlock, BadRestart
from outcry.consensus.handover import decode_handover, make_handover
from outcry.consensus.late import LATE_VOTES_ITEMS_MAX, LateVote
from outcry.consensus.participation.remembered import CertifiedRecord, ReportsRecord
from outcry.consensus.replica.replica import TIMEOUT_BYTES_MAX
from outcry.consensus.restart import Restart, RestartSignature, check_restart, restart_in
from outcry.consensus.sequencer import BATCH_ITEMS_MAX
from outcry.exchange.admission import check_actions
from outcry.exchange.envelope import ENVELOPE_BYTES_MAX, SealedEnvelope
from outcry.exchange.types.faults import InvalidGenesis
from outcry.exchange.types.genesis import NO_VAULT, check_genesis, seats_max
from outcry.features.loans.lib.sealing import NOTHING_SEALED
from outcry.features.loans.types.actions import HandKey
from outcry.node.execution.batch import BATCH_BYTES_MAX, Batch, decode_batch
from outcry.node.settlement.signers import SIGNERS_BYTES_MAX, Signers
from outcry.node.signing.messages import WHOLE_BYTES_MAX
from outcry.node.sync import wire
from outcry.node.sync.snapshots import service as snapshots
from outcry.node.sync.snapshots.signing import SnapshotSignature
from outcry.node.validators.beacon import deal_seed
from outcry.node.validators.remembered import ShownRecord
from outcry.p2p._blocks import OWN_BLOCK_BYTES_MAX
from outcry.primitives import codec, validator_set
from outcry.primitives.codec import AMOUNT_MAX as BIG
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.sealing import Allocation, seal
from outcry.primitives.sealing.allocation import SHARES_MAX
from outcry.primitives.sealing.sealed import PLAIN_BYTES_MAX
from outcry.primitives.sealing.shamir import SHARE_BYTES
from outcry.primitives.validator_set import Member, SetCertificate, SetSignature, ValidatorSet
from outcry.settlement.deploying.preparation import GUARDED_SIGNERS_MAX, SIGNERS_MAX
from outcry.storage import blockstore
from tests.consensus.test_bad_messages import give, proposal
from tests.consensus.world import GENESIS_CID as CID
from tests.consensus.world import NETWORK, SET_SEED, World
from tests.exchange.staking.staking_world import make_staking
from tests.exchange.world import make_genesis
from tests.primitives.sealing.world import make_group

PLACES, EVERYBODY = range(64), 2**64 - 1
HASH, SIGNATURE = bytes(32), bytes(64)
QC = certificate.QuorumCertificate(
    BIG, BIG, CID, [certificate.VoteSignature(place, SIGNATURE) for place in PLACES]
)
TC = certificate.TimeoutCertificate(
    BIG, BIG, [certificate.TimeoutSignature(place, BIG, SIGNATURE) for place in PLACES], QC
)
NODE = bytes(validator_set.NODE_BYTES_MAX)
MEMBERS = [Member(bytes([at]) * 20, at, bytes([at]) * 32, 2**48, BIG, NODE) for at in PLACES]
SET = ValidatorSet(BIG, MEMBERS, SET_SEED, BIG)


def fits(value, bytes_max, shape=None):
    return codec.decode(shape or type(value), codec.encode(value), bytes_max=bytes_max) == value


def block_with(**fields):
    usual = {"round_": BIG, "height": BIG, "author": 63, "time_ms": BIG, "qc": QC, "tc": TC}
    empty = {"link_wires": [], "checkpoint": None, "end": CID}
    return block.make_block(SigningKey(HASH), NETWORK, **(usual | empty | fields))


def late_votes(count):
    return [LateVote(BIG - count + number, 0, SIGNATURE) for number in range(count)]


def restart_by(count):
    signatures = [RestartSignature(bytes([number]) * 32, SIGNATURE) for number in range(count)]
    return Restart(1, CID, None, BIG, BIG, signatures)


def test_the_largest_block_leaves_room_for_all_links_and_evidence():
    signatures = [checkpoint.CheckpointSignature(place, SIGNATURE) for place in PLACES]
    full = block_with(
        late=late_votes(LATE_VOTES_ITEMS_MAX),
        checkpoint=checkpoint.CheckpointCertificate(BIG, BIG, HASH, signatures),
        change=SetCertificate(
            BIG, codec.encode(SET), [SetSignature(at, SIGNATURE) for at in PLACES]
        ),
        handover=bytes(block.HANDOVER_BYTES_MAX),
        seed=bytes(block.SEED_BYTES_MAX),
    )
    links = block.BLOCK_LINKS_BYTES_MAX + 5 * block.BLOCK_LINKS_ITEMS_MAX  # with their lengths
    evidence = block.BLOCK_EVIDENCE_ITEMS_MAX * EVIDENCE_BYTES_MAX
    assert len(full.wire) + links + evidence < block.BLOCK_BYTES_MAX


def test_the_largest_timeout_and_link_reach_peers_and_a_remote_signer():
    timeout = certificate.Timeout(BIG, BIG, QC, TC, 63, SIGNATURE)
    assert fits(timeout, min(TIMEOUT_BYTES_MAX, WHOLE_BYTES_MAX))
    items, observation = [HASH] * report.REPORT_ITEMS_MAX, bytes(report.OBSERVATION_BYTES_MAX)
    rest = list(range(len(items))), EVERYBODY, EVERYBODY, bytes(report.ANSWER_BYTES_MAX)
    link = report.ReportLink(BIG, 63, BIG, HASH, items, BIG, observation, SIGNATURE, *rest)
    assert fits(link, min(report.LINK_BYTES_MAX, WHOLE_BYTES_MAX))


def test_the_largest_records_between_two_epochs_fit():
    handover = make_handover(block_with(), QC)
    assert decode_handover(handover).qc == QC
    assert restart_in(codec.encode(restart_by(128))) == restart_by(128)
    lists = [epoch_start.Accused(BIG, 63)] * 128, [epoch_start.Turns(BIG, BIG)] * 64
    sets = [codec.encode(SET)] * 2
    start = epoch_start.EpochStart(BIG, CID, BIG, BIG, BIG, handover, BIG, *lists, sets)
    assert epoch_start.decode_epoch_start(codec.encode(start)).validator_sets() == (SET, SET)


def test_all_voters_can_sign_snapshots_and_rollup_blocks():
    offer = snapshots.Offer(BIG, CID, [SnapshotSignature(BIG, CID, at, SIGNATURE) for at in PLACES])
    assert fits([offer] * snapshots.OFFERS_ITEMS_MAX, snapshots.OFFERS_BYTES_MAX, snapshots.Offers)
    assert fits([(bytes(48), BIG)] * 64, SIGNERS_BYTES_MAX, Signers)


def test_seeds_and_envelopes_have_room_for_the_most_shares():
    group = with_fields(make_group([1] * 64), allocation=Allocation((6, 7) * 32, 2))
    assert group.allocation.total == SHARES_MAX
    assert len(deal_seed(NETWORK, group, 63)) <= block.SEED_BYTES_MAX
    sealed = seal(bytes(PLAIN_BYTES_MAX), HASH, group)
    envelope = SealedEnvelope(NETWORK, bytes(20), HASH, BIG, BIG, BIG, sealed, SIGNATURE)
    assert fits(envelope, ENVELOPE_BYTES_MAX)


def test_a_batch_of_void_envelopes_with_the_most_shares_can_be_stored_and_sent():
    proof = bytes(len(PLACES) + SHARE_BYTES * SHARES_MAX)
    envelopes, proofs = (bytes(ENVELOPE_BYTES_MAX),) * BATCH_ITEMS_MAX, (proof,) * BATCH_ITEMS_MAX
    data = Batch(BIG, CID, CID, HASH, envelopes, proofs, ((HASH, proof),) * 64).encode(NETWORK)
    assert len(decode_batch(data, NETWORK).proofs) == BATCH_ITEMS_MAX
    assert min(blockstore.BLOCK_BYTES_MAX, OWN_BLOCK_BYTES_MAX) >= BATCH_BYTES_MAX
    answer = wire.BatchesAnswer([bytes(BATCH_BYTES_MAX)])
    assert fits(answer, wire.RESPONSE_BYTES_MAX)
    bundle = wire.Bundle(wire.ChainAnswer([bytes(wire.CHAIN_BYTES_MAX)], QC, more=True), answer)
    assert fits(wire.BundleAnswer(BIG, has_room=True, bundle=bundle), wire.BUNDLE_BYTES_MAX)


def test_one_voter_can_release_all_shares_of_a_full_batch():
    shares = [bytes(SHARE_BYTES * SHARES_MAX)] * wire.SHARES_ITEMS_MAX
    assert fits(wire.Shares(BIG, shares), wire.SHARES_BYTES_MAX)
    others = [wire.SharesGiven(place, [b""] * len(shares)) for place in range(63)]
    assert fits([*others, wire.SharesGiven(63, shares)], wire.RESPONSE_BYTES_MAX, wire.AllShares)


@pytest.mark.parametrize(
    "record",
    [
        CertifiedRecord(1, EVERYBODY),
        ReportsRecord(1, [], [EVERYBODY]),
        ShownRecord(1, EVERYBODY, EVERYBODY),
        position.PendingEnvelope(HASH, 1, [], EVERYBODY, True),
        position.QueuedCircle(1, [HASH], [EVERYBODY], []),
        position.CommittedTip(
            CID, 1, 1, [], 0, [], EVERYBODY, [], [], [(1, 1, CID, EVERYBODY)], None
        ),
    ],
)
def test_stored_masks_hold_the_64th_place(record):
    assert fits(record, 200)


def test_a_watch_key_can_be_handed_to_64_voters():
    wire = codec.encode(HandKey(HASH, NOTHING_SEALED, [(bytes(20), NOTHING_SEALED)] * 64))
    action = codec.decode(HandKey, wire, bytes_max=ENVELOPE_BYTES_MAX)
    check_actions([action])
    assert len(action.boxes) == 64


def test_a_set_that_no_ballots_elected_has_no_33rd_place():
    found = ValidatorSet(1, [MEMBERS[32]], validator_set.RESPONSIVE_MARK.ljust(32))
    with pytest.raises(validator_set.BadValidatorSet, match="32 places"):
        validator_set.decode_validator_set(codec.encode(found))


def test_a_committee_that_no_ballots_elected_keeps_its_smaller_limits():
    world = World(4, mark=b"")
    world.run_for(2_000)
    with pytest.raises(BadBlock, match="at most 4096 bytes"):
        give(world, Kind.PROPOSAL, proposal(world, seed=bytes(4_097)).wire)
    with pytest.raises(BadBlock, match="too many late votes"):
        give(world, Kind.PROPOSAL, proposal(world, late=late_votes(65)).wire)
    for mask in ({"gave": 2**32}, {"withheld": 2**32}):
        link = report.sign_link(world.keys[1], NETWORK, 1, 1, 500, HASH, [], 0, b"", **mask)
        with pytest.raises(codec.Malformed, match="32 places"):
            give(world, Kind.LINK, link)
        with pytest.raises(codec.Malformed, match="32 places"):
            give(world, Kind.PROPOSAL, proposal(world, link_wires=[codec.encode(link)]).wire)
    with pytest.raises(BadRestart, match="more signers"):
        check_restart(restart_by(65), CID, BIG, [world.committee] * 2)


def test_the_third_vault_takes_all_64_seats():
    genesis = make_genesis(vault_version=3, powers=[1] * 64)
    assert seats_max(genesis) == GUARDED_SIGNERS_MAX
    check_genesis(genesis)


@pytest.mark.parametrize("version", [1, 2])
def test_an_earlier_vault_limits_seats_and_founders(version):
    genesis = make_genesis(vault_version=version)
    assert seats_max(genesis) == SIGNERS_MAX
    with pytest.raises(InvalidGenesis, match="too few for 33 seats"):
        check_genesis(replace(genesis, staking=make_staking(seats=33)))
    with pytest.raises(InvalidGenesis, match="too few for 33 founders"):
        check_genesis(replace(genesis, powers=[1] * 33))


def test_only_a_development_chain_has_64_seats_without_a_vault():
    genesis = make_genesis(vault_version=NO_VAULT, chain_id=31_337, powers=[1] * 64)
    check_genesis(genesis)
    with pytest.raises(InvalidGenesis, match="needs a vault"):
        check_genesis(replace(genesis, chain_id=1))
