"""The order of envelopes follows from archives alone, and no more of them is read than it takes."""

from collections import deque

import pytest

from outcry.devnet.lab.simulation.full.fleet import TRADERS
from outcry.node.audit.faults import CheckFailed
from outcry.node.audit.ordering import BLOCKS_AT_ONCE, Chain, heights_in
from outcry.storage import export_heights
from tests.devnet.lab.simulation.test_full_node import Cluster

EPOCH_MS = 700
ORDERS = 80


pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def cluster():
    """Several epochs of orders."""
    made = Cluster(signatures="ed25519", epoch_ms=EPOCH_MS)
    made.fund()
    for number in range(TRADERS, ORDERS):
        made.trade(number, number + 1, to=number % 4)
        made.run_for(50)
    made.run_until(lambda: made.executed() == ORDERS and min(made.heights()) > 3 * BLOCKS_AT_ONCE)
    return made


@pytest.fixture(scope="module")
def genesis(cluster):
    return cluster.fleet.full_genesis.network


@pytest.fixture(scope="module")
def batches(cluster):
    return cluster.nodes[0].history().batches


@pytest.fixture
def archive(cluster, tmp_path):
    """A maker of files with some heights, all unless told."""

    def make(first=1, last=None):
        path = tmp_path / f"{first}.car"
        export_heights(cluster.nodes[0].stored, path, first, last or cluster.nodes[0].height)
        return path

    return make


def read(genesis, *archives, **asked):
    chain = Chain(genesis, **asked)
    for path in archives:
        deque(chain.read(path), maxlen=0)
    return chain


def test_every_block_that_was_asked_for_has_the_order_in_which_it_was_executed(
    cluster, archive, batches, genesis
):
    assert cluster.nodes[0].replica.statistics().epoch > 2
    heights = [place for place, batch in enumerate(batches[:-2], 1) if batch]
    chain = read(genesis, archive(), heights=heights)
    found = [[item.id for item in chain.sequence(height)] for height in heights]
    assert found == [["0x" + name.hex() for name in batches[height - 1]] for height in heights]


def test_reading_ends_where_what_was_asked_for_is_final(archive, batches, genesis):
    path = archive()
    early = Chain(genesis, heights=[3])
    assert list(early.read(path)) == [early.height]
    assert 3 <= early.height < BLOCKS_AT_ONCE < len(batches) - BLOCKS_AT_ONCE
    assert early.is_complete
    name = next(name for batch in batches for name in batch)
    assert read(genesis, path, names=[name]).height < len(batches) - BLOCKS_AT_ONCE


def test_what_is_not_asked_for_is_forgotten_with_its_epoch(archive, batches, genesis):
    chain = read(genesis, archive(), names=[b"\x11" * 32])
    assert not chain.is_complete
    assert len(chain.sequence(chain.height)) == len(batches[chain.height - 1])
    with pytest.raises(CheckFailed):
        chain.sequence(1)


def test_two_envelopes_are_compared_over_the_epochs_between_them(archive, batches, genesis):
    names = [name for batch in batches[:-2] for name in batch]
    for first, second in [(names[0], names[-1]), (names[20], names[21])]:
        found = read(genesis, archive(), names=[second, first]).compare(second, first)
        assert found.first.id == "0x" + first.hex()
        assert found.second.id == "0x" + second.hex()
        assert len(found.sightings) >= 3, "a quorum has reported them"
    found = read(genesis, archive(), names=[names[0], names[-1]]).compare(names[0], names[-1])
    pairs = [pair for pair in found.sightings.values() if None not in pair]
    assert pairs
    assert all(one < other for one, other in pairs), "links are counted anew in every epoch"


def test_who_looks_for_what_is_nowhere_is_told_how_to_go_on(archive, batches, genesis):
    known, unknown = next(name for batch in batches for name in batch), b"\x11" * 32
    chain = read(genesis, archive(), names=[known, unknown])
    with pytest.raises(CheckFailed, match=r": it may still be waiting, .*--receipt FILE") as told:
        chain.compare(known, unknown)
    assert unknown.hex() in told.value.sentence


def test_archives_follow_on_each_other_and_may_overlap(archive, batches, genesis):
    parts = [archive(1, 50), archive(40, 90), archive(91)]
    assert [heights_in(path, genesis.network_id())[0] for path in parts] == [1, 40, 91]
    assert heights_in(parts[1], genesis.network_id()) == (40, 90)
    assert read(genesis, *parts, names=[b"\x11" * 32]).height >= len(batches) - 2
    with pytest.raises(CheckFailed, match="does not follow"):
        read(genesis, parts[0], parts[2], names=[b"\x11" * 32])


def test_the_newest_blocks_are_not_final_yet(archive, genesis):
    chain = read(genesis, archive(1, 10), heights=[10])
    with pytest.raises(CheckFailed, match="two more blocks"):
        chain.sequence(10)
