"""Steps of a joint restart among replicas in one process, and forged ones."""

from dataclasses import replace as changed

from msgspec.structs import replace

from outcry.consensus import (
    RESTART_DOMAIN,
    ChainArrived,
    FetchChain,
    Kind,
    Replica,
    RestartPlan,
    Voice,
    decode_block,
)
from outcry.consensus.block import make_block
from outcry.consensus.certificate import (
    QuorumCertificate,
    Vote,
    VoteSignature,
    genesis_certificate,
    sign_vote,
)
from outcry.consensus.report import decode_link
from outcry.consensus.restart import RestartSignature
from outcry.primitives import codec
from tests.consensus.test_restored import back_up, restore
from tests.consensus.world import NETWORK

EPOCH_MS = 3_000
ORDER_MS = 400
ALL = range(4)


def stop_all(world):
    world._queue.clear()
    for member in world.members:
        member.replica = member.wake = None


def fetch(world):
    """Nodes ask each other for blocks when none has come for a while."""
    for _ in range(2):
        for member in world.alive():
            others = [other.index for other in world.alive() if other is not member]
            world._carry_out(member, [FetchChain(peer, member.replica.height) for peer in others])
        world.run_for(100)
    world.run_for(2_000)


def trade(world, ms):
    for passed_ms in range(0, ms, ORDER_MS):
        world.submit(b"order %d" % world.now)
        world.run_for(min(ORDER_MS, ms - passed_ms))


def restored(world, pauses_ms=(700,) * 4, lost_ms=3 * EPOCH_MS):
    """Copy each validator at another moment, go on, put all copies back, and let them fetch."""
    copies = []
    for index, pause_ms in enumerate(pauses_ms):
        trade(world, pause_ms)
        copies.append(back_up(world, index))
    trade(world, ORDER_MS)
    world.run_for(lost_ms)
    stop_all(world)
    world.run_for(10_000)  # the operators restore
    for index, copied in enumerate(copies):
        restore(world, index, copied)
    for index in range(len(copies)):
        world.start(index, Voice.ASKING)
    world.run_for(100)
    fetch(world)
    return world


def plan_of(world, index, rollup_height=0):
    member = world.members[index]

    def recovered():
        copy = changed(member, replica=Replica(world.genesis, None, member.envelopes.__contains__))
        for wire in member.stored[world._begin(copy) :]:
            copy.replica.replay(wire)
        return copy.replica

    at_hand = member.envelopes.__contains__
    return RestartPlan(recovered, member.journal, at_hand, world.genesis.epoch_ms, rollup_height)


def keep(world, index, result):
    restart, entries = result
    for entry in entries:
        world.members[index].journal.setdefault(entry.kind, {})[entry.key] = entry.value
    return restart


def proposal(world, indexes=ALL):
    """The CID and height of the highest block in the plans of these validators, and an epoch."""
    plans = [plan_of(world, index) for index in indexes]
    best = max((plan.best for plan in plans), key=lambda point: point.height)
    return best.cid, best.height, max(plan.first_epoch(best, world.now) for plan in plans)


def sign(world, index, proposed):
    return keep(world, index, plan_of(world, index).sign(world.keys[index], *proposed, world.now))


def restart_jointly(world, signers=ALL, proposed=None):
    """Stop all, sign and begin on `signers`, and start these; the certificate."""
    stop_all(world)
    proposed = proposed or proposal(world, signers)
    signed = [sign(world, index, proposed) for index in signers]
    for index in signers:
        found = keep(world, index, plan_of(world, index).begin(signed))
    for index in signers:
        world.start(index, Voice.ASKING)
    return found


def goes_on(world, restart, epochs=2):
    name = world.submit(b"after the restart")
    world.run_until(lambda: all(name in sequence for sequence in world.sequences()))
    world.run_until(lambda: min(epochs_of(world)) >= restart.begins + epochs)
    world.assert_agreement()
    assert decode_block(world.alive()[0].stored[restart.height], NETWORK).parent == restart.end


def epochs_of(world):
    return [member.replica.committee.epoch for member in world.alive()]


def blocks_of(world, index=0):
    return [decode_block(wire, NETWORK) for wire in world.members[index].stored]


def slots_signed_twice(world):
    """(epoch, kind, signer, number) with two contents, among all that was ever sent."""
    said, twice = {}, set()
    for sender, kind, payload in set(world.signed):
        if kind == Kind.VOTE:
            vote = codec.decode(Vote, payload, bytes_max=512)
            slot, content = (vote.epoch, kind, sender, vote.round), vote.block
        elif kind == Kind.LINK:
            link = decode_link(payload)
            slot, content = (link.epoch, kind, sender, link.sequence), payload
        else:
            continue
        if said.setdefault(slot, content) != content:
            twice.add(slot)
    return twice


def forged(world, restart, signers):
    """The restart with the signatures of these validators, whatever their journals say."""
    keys = sorted((world.keys[index] for index in signers), key=lambda key: key.public)
    signed = [
        RestartSignature(key.public, key.sign_as(RESTART_DOMAIN, NETWORK, restart.body()))
        for key in keys
    ]
    return replace(restart, signatures=signed)


def first_block(world, restart, voters=ALL, **contents):
    """The chain's answer with a first block after the restart, for which `voters` have voted."""
    start = genesis_certificate(restart.begins, restart.end)
    fields = {"round_": 1, "height": restart.height + 1, "author": 0, "time_ms": 0, "tc": None}
    fields |= {"link_wires": [], "checkpoint": None, "handover": codec.encode(restart)}
    block = make_block(world.keys[0], NETWORK, qc=start, **fields, **contents)
    votes = [sign_vote(world.keys[i], NETWORK, restart.begins, 1, block.cid, i) for i in voters]
    signatures = [VoteSignature(vote.voter, vote.signature) for vote in votes]
    return ChainArrived((block.wire,), QuorumCertificate(restart.begins, 1, block.cid, signatures))
