"""Who follows the chain by few certificates finds the same batches, and is not misled."""

from dataclasses import replace

import pytest

from outcry.consensus import Committee, LightChain
from outcry.consensus.block import decode_block
from outcry.consensus.faults import BadCertificate, BadChain, BadHandover, BadVoteSignature
from outcry.consensus.light import _PROVING
from tests.consensus.sets import SetWorld
from tests.consensus.test_sets import growing
from tests.consensus.world import NETWORK, World

EPOCH_MS = 3_000


pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def world():
    """Six epochs in which validators come and go, and orders in all of them."""
    world = SetWorld(6, growing, seed=5, epoch_ms=EPOCH_MS)
    while min(world.epochs()) < 6:
        world.submit(b"order %d" % int(world.now))
        world.run_for(250)
    return world


@pytest.fixture(scope="module")
def blocks(world):
    return [decode_block(wire, NETWORK) for wire in world.members[1].stored]


def from_genesis(world):
    return LightChain(world.genesis.committee, world.genesis.cid)


@pytest.mark.parametrize("size", [1, 7, 10_000])
def test_batches_are_those_of_the_validators_however_blocks_come(world, blocks, size):
    chain, commits = from_genesis(world), []
    for first in range(0, len(blocks), size):
        commits += chain.take(blocks[first : first + size])
    assert len(commits) >= len(blocks) - 2 * _PROVING
    assert [item.block.height for item in commits] == list(range(1, len(commits) + 1))
    assert [item.batch for item in commits] == world.members[1].batches[: len(commits)]
    assert any(item.batch for item in commits)


def test_without_a_staked_set_the_same_validators_stay():
    world = World(4, seed=9, epoch_ms=EPOCH_MS)
    world.run_for(3 * EPOCH_MS)
    blocks = [decode_block(wire, NETWORK) for wire in world.members[0].stored]
    chain = from_genesis(world)
    assert len(chain.take(blocks)) >= len(blocks) - 2 * _PROVING
    assert chain.committee.epoch == blocks[-1].epoch > 2


def test_nothing_is_final_without_two_blocks_on_top(world, blocks):
    chain = from_genesis(world)
    assert chain.take(blocks[:_PROVING]) == []


def test_a_block_is_missing(world, blocks):
    with pytest.raises(BadChain):
        from_genesis(world).take([*blocks[:5], *blocks[6:]])


def test_another_networks_blocks_do_not_follow_the_genesis(world, blocks):
    with pytest.raises(BadChain):
        LightChain(world.genesis.committee, blocks[0].cid).take(blocks)


def test_a_certificate_of_others_proves_nothing(world, blocks):
    others = Committee(NETWORK, 1, world.genesis.committee.validators[::-1])
    with pytest.raises(BadVoteSignature):
        LightChain(others, world.genesis.cid).take(blocks[:20])


def test_a_certificate_needs_a_quorum(world, blocks):
    qc = blocks[2].qc
    few = type(qc)(qc.epoch, qc.round, qc.block, qc.signatures[:1])
    with pytest.raises(BadCertificate):
        from_genesis(world).take([*blocks[:2], replace(blocks[2], qc=few)])


def test_an_epoch_does_not_end_without_the_proof_of_it(world, blocks):
    number = next(i for i, block in enumerate(blocks) if block.handover is not None)
    later = next(block for block in blocks[number + 1 :] if block.handover is not None)
    with pytest.raises(BadChain):
        from_genesis(world).take([*blocks[:number], replace(blocks[number], handover=None)])
    stolen = replace(blocks[number], handover=later.handover)
    with pytest.raises(BadHandover):
        from_genesis(world).take([*blocks[:number], stolen])
