"""Local snapshots leave the shielded pool's log in its files, and a start does not read it."""

import os
import threading
from dataclasses import replace
from unittest.mock import patch

import pytest

from benchmarks.long_log.filling import fill
from outcry.exchange import BlockInput
from outcry.features.notes.rules import Notes
from outcry.node.execution.rehearsal import is_failure_of_block
from outcry.node.execution.state import write_state
from outcry.node.keys import create_keys
from outcry.node.sync.snapshots.local import LocalSnapshots, files_of, local_folder
from outcry.node.sync.snapshots.starting import newest_state
from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import BlockRow, ChainRecord, Index, SnapshotFolder, file_buffer
from outcry.storage.faults import PagesDamaged
from outcry.storage.file_buffer import page_files
from tests.exchange.pool_world import KEYS
from tests.node.pool_world import pool_genesis


class Storage:
    """A node's state, its index and its snapshots."""

    block_notes = 150

    def __init__(self, genesis, index, folder):
        self.genesis, self.index, self.folder = genesis, index, folder
        self.start()

    def start(self):
        self.state = newest_state(self.folder, self.index, self.genesis)
        self.exchange = self.state.exchange

    def execute(self):
        height = self.exchange.height + 1
        self.exchange.apply(BlockInput(height, height, ()))
        self.state = replace(self.state, batch=cid_of(self.exchange.root))

    def record(self):
        height, root, cid = self.exchange.height, self.exchange.root, self.state.batch
        block = b"%d" % height
        row = BlockRow(height, cid_of(block), cid, height, root)
        self.index.record_block(ChainRecord(row, blocks=[(row.block, block), (cid, root)]))

    async def save(self):
        """Take a local snapshot; its size."""
        folder = local_folder(self.folder)
        await LocalSnapshots(folder, lambda: 1).take_at_stop(self.state)
        return next(iter(folder)).manifest.size

    async def grow(self):
        self.execute()
        self.record()
        return await self.save()

    def content(self):
        """The bytes for a signed snapshot, and those of all indexes and trees."""
        notes = self.exchange.notes
        root = notes.log.hash_nullifiers()
        return write_state(self.state), root, [buffer[:] for buffer in notes.buffers()]


@pytest.fixture
def node(tmp_path, monkeypatch):
    monkeypatch.setattr(file_buffer, "CHANGED_PAGES_MAX", 0)
    genesis = pool_genesis([create_keys()], KEYS, staked=False)
    with Index.open(tmp_path / "index.db", genesis.network_id()) as index:
        monkeypatch.setattr(
            Notes, "resume", lambda pool: fill(pool, pool.log.leaves + made.block_notes)
        )
        made = Storage(genesis, index, SnapshotFolder(tmp_path / "snapshots"))
        yield made


async def test_a_crash_leads_back_to_the_newest_snapshot_that_the_index_has(node):
    await node.grow()
    first = node.content()
    node.execute()
    await node.save()
    second = node.content()
    node.execute()
    for _ in range(2):
        node.start()
        assert page_files(node.folder.directory) == set(files_of(node.state)) != set()
        assert node.content() == first
        node.execute()
        assert node.content() == second


@pytest.mark.long
async def test_ten_times_the_notes_add_no_read_and_only_page_tables(node):
    node.block_notes = 1_200
    libc, sizes, reads = file_buffer._libc(), [], []
    for blocks in (1, 9):
        for _ in range(blocks):
            node.execute()
            node.record()
        sizes.append(await node.save())
        with patch.object(libc, "pread", wraps=libc.pread) as pread:
            node.start()
        reads.append(pread.call_count)
    assert reads[0] == reads[1]
    assert node.exchange.notes.log.leaves == 12_000
    assert sizes[1] < 1.3 * sizes[0]  # the tree has three more levels, each with its last page


async def test_a_thread_makes_the_pages_durable_before_the_snapshot(node, monkeypatch):
    node.execute()
    synced = []

    def fsync(descriptor):
        assert threading.current_thread() is not threading.main_thread()
        synced.append(os.readlink(f"/proc/self/fd/{descriptor}"))

    with monkeypatch.context() as patched:
        patched.setattr(os, "fsync", fsync)
        await node.save()
    assert synced[:-2] == [*map(str, files_of(node.state)), str(node.folder.directory)]


@pytest.mark.parametrize("lose", [os.unlink, lambda path: os.truncate(path, 100)])
@pytest.mark.exhaustive
async def test_a_snapshot_without_one_of_its_files_is_removed_with_the_others(node, lose):
    await node.grow()
    lose(files_of(node.state)[0])
    node.start()
    assert node.exchange.height == 0
    assert list(local_folder(node.folder)) == []
    assert page_files(node.folder.directory) == set(files_of(node.state))


async def test_a_damaged_index_of_nullifiers_pauses_nothing_and_stops_only_one_start(node):
    await node.grow()
    before = node.content()
    (path,) = node.exchange.notes.log.nullifiers.buffers()[0].paths
    path.write_bytes(bytes(path.stat().st_size))
    node.start()
    with pytest.raises(PagesDamaged) as raised:
        node.execute()
    assert not is_failure_of_block(raised.value)
    node.start()
    node.execute()
    assert node.content() == before


async def test_new_files_get_a_snapshot_without_any_work(node):
    node.execute()
    snapshots = LocalSnapshots(local_folder(node.folder), lambda: 0)
    snapshots.take_if_due(lambda: node.state)
    assert await snapshots._maker.finish()
