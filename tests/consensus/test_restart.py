"""A joint restart: validators that were restored go on, contradict nothing, and fork nothing."""

import random
from dataclasses import replace as changed

import pytest
from msgspec.structs import replace

from outcry import consensus
from outcry.consensus import faults
from outcry.consensus.certificate import Vote, genesis_certificate, sign_vote
from outcry.consensus.evidence import Slot, contradiction
from outcry.consensus.participation import Witness
from outcry.consensus.restart_plan import SKIPPED_AHEAD_MS_MAX
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.cid import cid_of
from tests.consensus.restarts import (
    ALL,
    EPOCH_MS,
    blocks_of,
    epochs_of,
    fetch,
    first_block,
    forged,
    goes_on,
    keep,
    plan_of,
    proposal,
    restart_jointly,
    restored,
    sign,
    slots_signed_twice,
    stop_all,
    trade,
)
from tests.consensus.sets import SetWorld, member_of
from tests.consensus.test_restored import contradictions
from tests.consensus.world import NETWORK, World
from tests.sizes import sized


@pytest.fixture
def world():
    """Four restored validators that have fetched each other's blocks, and are stopped."""
    world = restored(World(4, seed=1, epoch_ms=EPOCH_MS), (500,) * 4, lost_ms=500)
    stop_all(world)
    return world


@pytest.fixture
def healthy():
    world = World(4, seed=2, epoch_ms=60_000)
    trade(world, 1_000)
    return world


def on_tip(world, index=0):
    """An unsigned restart on a validator's newest final block."""
    tip = blocks_of(world, index)[-1]
    return consensus.Restart(tip.epoch, tip.cid, None, tip.height, tip.epoch + 5, [])


# ---- going on ---------------------------------------------------------------------------------


@pytest.mark.long
def test_copies_of_different_moments_stand_still_until_a_joint_restart():
    world = restored(World(4, seed=3, epoch_ms=EPOCH_MS))
    height = max(len(member.stored) for member in world.members)
    world.run_for(20 * EPOCH_MS)
    assert max(len(member.stored) for member in world.members) == height
    goes_on(world, restart_jointly(world))


def changing(keys, epoch):
    """Powers change with every epoch; validator 4 enters with the second."""
    members = range(4 if epoch == 1 else 5)
    return [member_of(keys, index, 100 + (epoch + index) % 7) for index in members]


@pytest.mark.parametrize("seed", range(sized(1, 4)))
@pytest.mark.long
def test_nothing_signed_in_lost_epochs_is_contradicted_where_it_could_be_slashed(seed):
    chance = random.Random(seed)
    world = SetWorld(5, changing, seed=seed, epoch_ms=EPOCH_MS)
    pauses_ms = [chance.choice([100, 300]) for _ in range(4)]
    restored(world, [chance.choice([1_000, 2_200, 2_600, 4_000]), *pauses_ms], 2 * EPOCH_MS)
    votes = (payload for _, kind, payload in world.signed if kind == consensus.Kind.VOTE)
    lost = max(codec.decode(Vote, vote, bytes_max=512).epoch for vote in votes)
    restart = restart_jointly(world, range(5))
    assert restart.epoch < lost < restart.begins
    goes_on(world, restart)
    assert {slot for slot in slots_signed_twice(world) if slot[0] >= restart.begins} == set()
    assert contradictions(world) == []
    assert not any(block.evidence for block in blocks_of(world))


@pytest.mark.long
def test_evidence_of_the_epochs_before_a_restart_gets_into_no_block(world):
    restart = restart_jointly(world)
    for epoch in (restart.epoch, restart.begins - 1):
        votes = [sign_vote(world.keys[1], NETWORK, epoch, 9, cid_of(x), 1) for x in (b"a", b"b")]
        proof = contradiction(Slot.VOTE, epoch, 9, 1, *(vote.said() for vote in votes)).evidence
        with pytest.raises(faults.WrongEpoch):
            world.members[2].replica.handle(
                first_block(world, restart, evidence=[proof]), world.now
            )


def test_validators_that_all_lost_their_journals_go_on_from_the_highest_stored_block(healthy):
    stop_all(healthy)
    height = min(len(member.stored) for member in healthy.members)
    for member in healthy.members:
        member.journal.clear()
        del member.stored[height - member.index :], member.batches[height - member.index :]
        healthy.start(member.index, consensus.Voice.WATCHING)
    fetch(healthy)
    restart = restart_jointly(healthy)
    assert restart.height == height
    goes_on(healthy, restart, epochs=0)


@pytest.mark.long
def test_a_restart_on_the_last_block_of_an_epoch_reaches_nodes_in_either_epoch():
    world = SetWorld(5, changing, seed=4, epoch_ms=EPOCH_MS)
    world.drop = lambda sender, _to, kind: (
        kind == consensus.Kind.PROPOSAL and epochs_of(world)[sender] > 1
    )
    world.run_until(lambda: epochs_of(world) == [2] * 5)
    world.drop = lambda *_: False
    end, late = world.members[0].replica.height, world.members[3]
    del late.journal["handover"], late.journal["epoch"], late.stored[-1], late.batches[-1]
    restart = restart_jointly(world)
    assert (restart.epoch, restart.height) == (1, end)
    world.start(4, consensus.Voice.ASKING)
    goes_on(world, restart)


def test_a_validator_that_did_not_sign_follows_and_signs_in_a_later_epoch(world):
    restart = restart_jointly(world, signers=[1, 2, 3])
    world.start(0, consensus.Voice.WATCHING)
    goes_on(world, restart, epochs=4)
    assert not world.members[0].replica.statistics().silent
    assert contradictions(world) == []


@pytest.mark.long
def test_a_node_that_begins_with_the_start_of_the_new_epoch_goes_on():
    """As one does that has joined by a snapshot."""
    pauses_ms = (900,) * 4 + (0,)  # the one that does not sign has no later block than the signers
    world = restored(SetWorld(5, changing, seed=8, epoch_ms=EPOCH_MS), pauses_ms, lost_ms=500)
    restart = restart_jointly(world)
    world.start(4, consensus.Voice.WATCHING)
    goes_on(world, restart)
    new = consensus.Replica(world.genesis, None, lambda _: True)
    new.begin_at(world.members[4].journal["epoch"][restart.begins.to_bytes(8, "big")], [])
    assert [found.epoch for found in new.sets] == [restart.epoch, restart.begins]
    new.resume({}, world.now)
    blocks = blocks_of(world)[restart.height :]
    new.handle(
        consensus.ChainArrived(tuple(block.wire for block in blocks[:-1]), blocks[-1].qc), world.now
    )
    assert new.committee.epoch > restart.begins


@pytest.mark.parametrize("from_epoch", [True, False])
@pytest.mark.parametrize("after_ms", sized([30], [0, 30, 600]))
@pytest.mark.exhaustive
def test_all_may_be_killed_right_after_the_restart(world, after_ms, from_epoch):
    restart = restart_jointly(world)
    world.run_for(after_ms)
    stop_all(world)
    for index in ALL:
        world.start(index, consensus.Voice.ASKING, from_epoch)
    goes_on(world, restart, epochs=1)
    assert contradictions(world) == []


@pytest.mark.long
def test_operators_may_begin_with_different_signatures(world):
    proposed = proposal(world)
    signed = [sign(world, index, proposed) for index in ALL]
    for index in ALL:
        restart = keep(
            world, index, plan_of(world, index).begin(signed[:index] + signed[index + 1 :])
        )
        world.start(index, consensus.Voice.ASKING)
    goes_on(world, restart)
    assert [member.faults for member in world.members] == [[]] * 4


@pytest.mark.long
def test_a_node_follows_a_second_restart_on_the_first_block_of_the_first(world):
    first = restart_jointly(world, signers=[1, 2, 3])
    world.run_until(lambda: world.height() > first.height)
    second = restart_jointly(world, signers=[1, 2, 3])
    assert (second.epoch, second.height) == (first.begins, first.height + 1)
    world.start(0, consensus.Voice.WATCHING)
    goes_on(world, second)


@pytest.mark.long
def test_a_reader_and_a_new_node_follow_the_restart_from_the_genesis():
    world = restored(SetWorld(5, changing, seed=5, epoch_ms=EPOCH_MS), (900,) * 5, lost_ms=500)
    restart = restart_jointly(world, range(5))
    goes_on(world, restart)
    blocks = blocks_of(world)
    light = consensus.LightChain(world.genesis.committee, world.genesis.cid)
    final = light.take(blocks)
    assert len(final) > restart.height
    assert [item.batch for item in final] == world.members[0].batches[: len(final)]
    witness = Witness.first(world.genesis.committee)
    for block in blocks:
        witness.see(block)
    assert witness.in_force == light.committee.set
    new = consensus.Replica(world.genesis, None, lambda _: True)
    new.resume({}, world.now)
    new.handle(
        consensus.ChainArrived(tuple(block.wire for block in blocks[:-1]), blocks[-1].qc), world.now
    )
    assert new.height > restart.height
    few = codec.encode(replace(restart, signatures=restart.signatures[:3]))
    with pytest.raises(faults.RestartLacksQuorum):
        consensus.LightChain(world.genesis.committee, world.genesis.cid).take(
            [*blocks[: restart.height], changed(blocks[restart.height], handover=few)]
        )


# ---- a healthy network ------------------------------------------------------------------------


def test_no_node_follows_a_restart_without_a_quorum_that_signed_and_voted(healthy):
    replica, restart = healthy.members[0].replica, on_tip(healthy)
    whole = forged(healthy, restart, ALL)
    start = genesis_certificate(whole.begins, whole.end)
    twice = replace(whole, signatures=[whole.signatures[0]] * 3)
    for fault, chain in (
        (faults.RestartLacksQuorum, first_block(healthy, forged(healthy, restart, [0, 1]))),
        (faults.BadRestart, first_block(healthy, twice)),
        (faults.BadRestart, first_block(healthy, forged(healthy, replace(restart, begins=2), ALL))),
        (faults.BadRestart, first_block(healthy, forged(healthy, replace(restart, epoch=0), ALL))),
        (faults.BadVoteSignature, first_block(healthy, replace(whole, begins=whole.begins + 1))),
        (faults.BadCertificate, first_block(healthy, whole, voters=[0, 1])),
        (faults.BadCertificate, changed(first_block(healthy, whole), high_qc=start)),
        (codec.Malformed, consensus.Received(consensus.Kind.HANDOVER, codec.encode(whole), 1)),
    ):
        with pytest.raises(fault):
            replica.handle(chain, healthy.now)
        assert replica.committee.epoch == 1


def test_the_next_set_has_to_sign_too():
    def moving(keys, epoch):
        return [member_of(keys, i, 100 if epoch == 1 or i < 3 else 200) for i in ALL]

    world = SetWorld(4, moving, seed=6, epoch_ms=EPOCH_MS)
    trade(world, 1_500)
    fetch(world)
    stop_all(world)
    proposed = proposal(world)
    signed = [sign(world, index, proposed) for index in range(3)]
    with pytest.raises(faults.RestartLacksQuorum, match="300 of the 500 units of power in epoch 2"):
        plan_of(world, 0).begin(signed)


@pytest.mark.parametrize("seed", range(6))
def test_no_quorum_signs_below_a_block_that_is_final_anywhere(seed):
    world = World(4, seed=seed, epoch_ms=60_000)
    trade(world, 600)
    world.submit(b"the last order")
    world.run_for(random.Random(seed).randint(20, 120))
    stop_all(world)
    final = max(len(member.stored) for member in world.members)
    willing = [index for index in ALL if plan_of(world, index).best.height < final]
    assert len(willing) <= 1, "with one liar they would be a quorum"
    refusing = next(index for index in ALL if index not in willing)
    below = blocks_of(world, refusing)[final - 2]
    with pytest.raises(faults.RestartBelowOwnBlock):
        sign(world, refusing, (below.cid, below.height, 9))


def test_a_signer_is_silent_until_its_epoch_even_if_no_restart_follows():
    world = World(4, seed=7, epoch_ms=EPOCH_MS)
    trade(world, 500)
    world.crash(3)
    *_, epoch = proposed = proposal(world, [3])
    sign(world, 3, proposed)
    before = len(world.signed)
    world.start(3, consensus.Voice.ASKING)
    world.run_until(lambda: min(epochs_of(world)) > epoch)
    votes = [
        wire for who, kind, wire in world.signed[before:] if (who, kind) == (3, consensus.Kind.VOTE)
    ]
    assert min(codec.decode(Vote, wire, bytes_max=512).epoch for wire in votes) == epoch
    assert [member.faults for member in world.members if member.index < 3] == [[]] * 3
    world.assert_agreement()


@pytest.mark.long
def test_a_restart_is_of_no_use_once_it_was_replaced_or_has_begun(world):
    cid, height, epoch = proposal(world)
    first = [sign(world, index, (cid, height, epoch)) for index in ALL]
    with pytest.raises(faults.RestartEpochUnsafe):
        sign(world, 0, (cid, height, epoch - 1))
    restart = restart_jointly(world, proposed=(cid, height, epoch + 1))
    with pytest.raises(faults.RestartEpochUnsafe):
        plan_of(world, 0).begin(first)
    goes_on(world, restart, epochs=1)
    replica = world.members[0].replica
    before = replica.height, replica.committee.epoch
    replica.handle(first_block(world, restart), world.now)
    assert (replica.height, replica.committee.epoch) == before


# ---- what a validator signs -------------------------------------------------------------------


@pytest.mark.long
def test_a_block_below_the_last_rollup_block_is_refused(world):
    cid, height, epoch = proposal(world)
    signed = [sign(world, index, (cid, height, epoch)) for index in ALL]
    assert plan_of(world, 0, rollup_height=height).begin(signed)
    with pytest.raises(faults.RestartBelowRollup):
        plan_of(world, 0, height + 1).sign(world.keys[0], cid, height, epoch, world.now)
    with pytest.raises(faults.RestartBelowRollup):
        plan_of(world, 0, height + 1).begin(signed)


@pytest.mark.long
def test_a_validator_signs_only_its_own_block_and_an_unused_epoch(world):
    cid, height, epoch = proposal(world)
    far = epoch + SKIPPED_AHEAD_MS_MAX // EPOCH_MS + 1
    for fault, proposed in (
        (faults.RestartBlockUnknown, (cid_of(b"another"), height, epoch)),
        (faults.RestartBlockUnknown, (cid, height + 1, epoch)),
        (faults.RestartEpochUnsafe, (cid, height, epoch - 1)),
        (faults.RestartEpochUnsafe, (cid, height, far)),
    ):
        with pytest.raises(fault):
            sign(world, 0, proposed)
    with pytest.raises(faults.RestartKeyUnknown):
        plan_of(world, 0).sign(SigningKey(b"s" * 32), cid, height, epoch, world.now)


@pytest.mark.long
def test_signing_again_gives_the_same_and_changes_no_journal_entry(world):
    proposed = proposal(world)
    first = sign(world, 0, proposed)
    world.run_for(10 * EPOCH_MS)
    assert plan_of(world, 0).sign(world.keys[0], *proposed, world.now) == (first, [])


@pytest.mark.long
def test_wrong_signatures_of_other_operators_are_refused(world):
    proposed = proposal(world)
    good = [sign(world, index, proposed) for index in range(3)]
    plan, stranger = plan_of(world, 0), SigningKey(b"s" * 32).public
    (item,) = good[2].signatures
    for fault, last in (
        (faults.RestartLacksQuorum, good[1]),
        (faults.BadRestart, replace(good[2], begins=good[2].begins + 1)),
        (faults.BadRestart, replace(good[2], signatures=[replace(item, signature=bytes(64))])),
        (faults.BadRestart, replace(good[2], signatures=[replace(item, key=stranger)])),
    ):
        with pytest.raises(fault):
            plan.begin([*good[:2], last])


def test_blocks_whose_envelopes_nobody_has_are_given_up(healthy):
    """As if each index was copied before its journal, which has dropped what was executed since."""
    stop_all(healthy)
    batches = enumerate(healthy.members[0].batches)
    height = next(number for number, batch in batches if batch and number > 1)
    lost = healthy.members[0].batches[height][0]
    for member in healthy.members:
        del member.stored[1:], member.batches[1:], member.envelopes[lost]
    plan = plan_of(healthy, 0)
    assert plan.best.height == height < plan.certified_height
    goes_on(healthy, restart_jointly(healthy), epochs=0)
