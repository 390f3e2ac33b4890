"""A node mends its segments with blocks from peers, and computes lost rows itself."""

import shutil
from dataclasses import replace

import pytest

from outcry.node.execution.batch import decode_batch
from outcry.node.execution.executor import Execution
from outcry.node.execution.state import State
from outcry.node.history.rebuilding import rebuild_rows
from outcry.node.sync import repair as repairing
from outcry.node.sync.repair import Repair
from outcry.node.sync.wire import PROTOCOL_BATCHES, BatchesAnswer
from outcry.node.tables import feature_tables
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import ArchiveReader, BlockDamaged, Index, SnapshotFolder
from outcry.storage.faults import RowsLost, SegmentDamaged, SegmentUnrepaired
from outcry.storage.segments.entries import RecordCodec
from tests.node import test_joining
from tests.node.api.api_world import sell
from tests.node.snapshot_world import Wires, serve
from tests.node.test_joining import ALICE
from tests.storage.test_verification import chain, damage

world = test_joining.world
pytestmark = pytest.mark.long


def copy_of(world, first=1):
    """Open a second index with the world's blocks, none of which is indexed yet."""
    known, tables = world.node.index, feature_tables()
    index = Index.open(world.directory / "index.db", world.network, tables=tables)
    for record in map(RecordCodec(tables).decode, known.stored_rows(first, 10**9)):
        blocks = known.blocks.get_many([record.block.block, record.block.batch])
        index.record_block(replace(record, blocks=list(blocks.items())))
    return index


def peers(world, *names):
    wires = Wires()
    for name in names:
        serve(world, wires, name, world.directory / "old", ())
    return wires


def repair_of(world, index, wires):
    folder = SnapshotFolder(world.directory / "old" / "snapshots")
    return Repair(index, wires, folder, world.node.genesis)


def serve_changed_batch(world, wires, height, **changes):
    """Let the peer "a" have only a variant of one batch."""
    known = world.node.index
    batch = decode_batch(known.blocks.get(known.block(height).batch), world.network)

    async def answer(_peer, _question):
        return codec.encode(BatchesAnswer([replace(batch, **changes).encode(world.network)]))

    async def read(_cid):
        return None

    wires.handlers["a"][PROTOCOL_BATCHES] = answer
    wires.readers["a"] = read


async def test_a_missing_file_comes_back_with_its_ids_and_then_its_rows(world, monkeypatch):
    monkeypatch.setattr(repairing, "PAGE_HEIGHTS", 4)
    known = world.node.index
    with copy_of(world) as index:
        repair, path = repair_of(world, index, peers(world, "a")), index.segments.path(1)
        whole = path.read_bytes()
        shutil.rmtree(path.parent)
        await repair.mend_for_start(10)
        assert list(index.verify()) == []
        with ArchiveReader.open(path) as archive:
            assert known.newest().batch in dict(archive)
        assert index.sequenced(1, 100) == known.sequenced(1, 100)
        genesis = world.node.genesis
        assert Execution(State.first(genesis), genesis.domain()).replay(index)

        with pytest.raises(SegmentDamaged):
            index.history.index()
        await repair.mend_known()
        assert index.orders(ALICE.address, limit=9) == known.orders(ALICE.address, limit=9) != []
        assert path.read_bytes() == whole
        assert repair.statistics().damaged == 0


async def test_the_scrub_finds_damage_that_nobody_reads(world):
    with copy_of(world) as index:
        repair, path = repair_of(world, index, peers(world, "a")), index.segments.path(1)
        whole = path.read_bytes()
        path.write_bytes(bytes(4) + whole[4:])
        damage(index, 7, "block", "batch")
        await repair.scrub()
        await repair.mend_known()
        assert path.read_bytes() == whole
        assert repair.statistics().mended == 2


async def test_a_batch_of_a_peer_may_differ_only_in_its_predecessor(world, monkeypatch):
    monkeypatch.setattr(repairing, "START_WAIT_S_MAX", 0)
    wires = peers(world, "a")
    with copy_of(world) as index:
        repair = repair_of(world, index, wires)
        damage(index, 3, "batch")
        with pytest.raises(BlockDamaged):
            index.blocks.get(index.block(3).batch)
        serve_changed_batch(world, wires, 3, root=bytes(32))
        with pytest.raises(SegmentUnrepaired):
            await repair.mend_known()
        with pytest.raises(SegmentUnrepaired):
            await repair.mend_for_start(3)
        serve_changed_batch(world, wires, 3, previous=cid_of(b"another"))
        await repair.mend_known()
        assert list(index.verify()) == []


async def test_rows_are_rebuilt_from_the_newest_snapshot_before_them(world):
    await world.do(ALICE, sell(100_001, 5))
    known, start = world.node.index, world.snapshot.manifest.height
    folder, height = SnapshotFolder(world.directory / "old" / "snapshots"), known.newest().height
    with copy_of(world, first=2) as index:
        damage(index, height, "rows")
        executed = list(rebuild_rows(index, folder, world.node.genesis, height))
        assert executed == list(range(start + 1, height + 1))
        assert index.stored_rows(height, 1) == known.stored_rows(height, 1)
        with pytest.raises(RowsLost):
            list(rebuild_rows(index, folder, world.node.genesis, start))


async def test_a_repair_reads_and_fetches_as_much_at_ten_times_the_age(world, monkeypatch):
    monkeypatch.setattr(repairing, "PAGE_HEIGHTS", 4)

    async def cost(age):
        records, wires, fetched, read = list(chain(age)), peers(world, "a"), [], []

        async def fetch(cid):
            fetched.append(cid)
            return dict(records[9].blocks)[cid]

        wires.readers["a"] = fetch
        with Index.open(world.directory / f"{age}.db", world.network) as index:
            index.record_executed(records)
            damage(index, 10, "block")
            inspect = index.segments.inspect
            index.segments.inspect = lambda at, row: read.append(at) or inspect(at, row)
            await repair_of(world, index, wires).mend_for_start(10)
        return len(fetched), len(read)

    assert await cost(30) == await cost(300) == (1, 20)
