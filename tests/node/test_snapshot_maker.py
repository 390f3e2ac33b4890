"""Snapshots are written by a child process, from one moment, and signed by who wrote them."""

import os
import subprocess
import sys
import time
from contextlib import ExitStack
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import psutil
import pytest
import trio

from outcry.consensus import Committee, Finalized
from outcry.consensus.faults import BadVoteSignature, WrongEpoch
from outcry.exchange import BlockInput
from outcry.exchange.buffered_feature import BufferedFeature
from outcry.node.execution.state import read_state
from outcry.node.sync.snapshots.contents import load, read_head
from outcry.node.sync.snapshots.maker import write_in_child
from outcry.node.sync.snapshots.service import RECORDS_PER_EPOCH, Snapshots, is_due
from outcry.node.sync.snapshots.signing import Signatures, is_signed
from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import SnapshotFolder
from outcry.storage.file_buffer import DESCRIPTORS
from outcry.storage.view import QUERY_READERS
from tests.node.api.api_world import open_world
from tests.node.snapshot_world import committee, live, start_of

ROOT = cid_of(b"a snapshot")


@pytest.fixture
async def world(tmp_path):
    async with open_world(tmp_path, validators=4) as made:
        made.taken = await live(made, epochs=2)
        yield made


async def made_of(world, folder, state, start, meanwhile=lambda: None):
    """The snapshot that comes of it, None if none does."""
    replica, made = SimpleNamespace(committee=committee(world), epoch_start=start), []

    def sign(_committee, _epoch, root):
        made.extend(snapshot for snapshot in folder if snapshot.root == root)

    maker = Snapshots(folder, world.node.index, None, replica, world.node.genesis, sign)
    commit = Finalized(replace(world.taken.block, handover=start.handover), ())
    async with trio.open_nursery() as nursery:
        nursery.start_soon(maker.run)
        await trio.testing.wait_all_tasks_blocked()
        maker.before(commit, lambda: state)
        assert maker.is_busy
        maker.before(commit, lambda: state)  # while one is under way, another one is left out
        meanwhile()
        with trio.fail_after(60):
            while maker.is_busy:
                await trio.sleep(0.01)
        nursery.cancel_scope.cancel()
    assert len(made) <= 1
    assert list(folder.directory.glob("*.state")) == []
    return made[0] if made else None


async def test_the_state_is_that_of_the_moment_whatever_happens_meanwhile(world, tmp_path):
    state = read_state(world.taken.data, world.node.genesis)
    height, root, start = state.exchange.height, state.exchange.root, start_of(world, world.taken)
    folder = SnapshotFolder(tmp_path / "snapshots")

    def go_on():
        state.exchange.apply(BlockInput(height + 1, world.taken.block.time_ms + 1, ()))

    snapshot = await made_of(world, folder, state, start, go_on)
    assert read_head(snapshot, world.network) == (start, start.block, start.height)
    found, _ = load(snapshot, world.node.genesis)
    assert (found.exchange.height, found.exchange.root) == (height, root)
    assert state.exchange.height == height + 1


@pytest.mark.long
async def test_validators_write_the_same_whatever_proofs_are_in_their_batches(world, tmp_path):
    state, start = read_state(world.taken.data, world.node.genesis), start_of(world, world.taken)
    roots = set()
    for batch in (b"with some shares", b"with others"):
        folder = SnapshotFolder(tmp_path / batch.decode())
        made = await made_of(world, folder, replace(state, batch=cid_of(batch)), start)
        roots.add(made.root)
    assert len(roots) == 1


async def test_what_cannot_be_written_costs_a_snapshot_and_nothing_else(world, tmp_path):
    folder = SnapshotFolder(tmp_path / "snapshots")
    unwritable = replace(read_state(world.taken.data, world.node.genesis), participation="none")
    assert await made_of(world, folder, unwritable, start_of(world, world.taken)) is None
    assert list(folder) == []


async def test_who_keeps_the_index_busy_costs_a_snapshot_and_not_the_node(world, tmp_path):
    state, start = read_state(world.taken.data, world.node.genesis), start_of(world, world.taken)
    folder = SnapshotFolder(tmp_path / "snapshots")
    with ExitStack() as questions:
        for _ in range(QUERY_READERS):
            questions.enter_context(world.node.index._readers.reading())
        assert await made_of(world, folder, state, start) is None


def test_a_child_keeps_none_of_the_files_that_the_node_has_open(tmp_path):
    def open_files():
        return [b"%d " % one for one in set(map(int, os.listdir("/proc/self/fd"))) - DESCRIPTORS]

    with (tmp_path / "open").open("wb"):
        child = write_in_child(tmp_path / "found", open_files)
        assert os.waitpid(child, 0)[1] == 0
    assert set((tmp_path / "found").read_bytes().split()) <= {b"0", b"1", b"2", b"3", b"4"}


@pytest.mark.process
def test_a_child_does_not_outlive_a_node_that_is_killed(tmp_path):
    program = f"""
import time
from pathlib import Path
from outcry.node.sync.snapshots.maker import write_in_child
print(write_in_child(Path({str(tmp_path / "state")!r}), lambda: time.sleep(60)), flush=True)
time.sleep(60)
"""
    with subprocess.Popen([sys.executable, "-c", program], stdout=subprocess.PIPE) as parent:
        child = psutil.Process(int(parent.stdout.readline()))
        assert child.is_running()
        parent.kill()
    deadline = time.monotonic() + 60
    while child.is_running() and child.status() != psutil.STATUS_ZOMBIE:
        assert time.monotonic() < deadline
        time.sleep(0.01)


def test_the_larger_the_state_the_more_epochs_go_by():
    def epochs(records, attached=0, epoch_ms=60_000):
        pool = Mock(BufferedFeature, attachments=lambda: {"log": range(attached)})
        held = SimpleNamespace(accounts=0, open_orders=records, waiting_orders=0)
        state = SimpleNamespace(exchange=SimpleNamespace(features=[pool], statistics=lambda: held))
        state.exchange.changed_epoch_ms = 0
        return [epoch for epoch in range(1, 13) if is_due(state, epoch, epoch_ms)]

    assert epochs(0) == list(range(1, 13))
    assert epochs(0, attached=3 * 10**9) == [4, 8, 12]
    assert epochs(2 * RECORDS_PER_EPOCH) == [3, 6, 9, 12]
    assert epochs(5 * RECORDS_PER_EPOCH, epoch_ms=1_800_000) == [2, 4, 6, 8, 10, 12]
    assert epochs(5 * RECORDS_PER_EPOCH, epoch_ms=86_400_000) == list(range(1, 13))


async def test_further_signatures_in_an_epoch_displace_none_of_a_stored_snapshot(world):
    present, key = committee(world), next(iter(world._keys.values()))
    known = Signatures(world.network, lambda _epoch: present, lambda: {ROOT})
    roots = [ROOT, *(cid_of(b"%d" % hour) for hour in range(30))]
    for root in roots:
        known.sign(key, present.epoch, root)
    assert [root for root in roots if known.under(present.epoch, root)] == [ROOT, *roots[-2:]]


async def test_only_validators_of_the_epoch_sign_and_each_counts_once(world):
    present = committee(world)
    keys = list(world._keys.values())

    def committee_of(epoch) -> Committee:
        if epoch != present.epoch:
            raise WrongEpoch("another one")
        return present

    known = Signatures(world.network, committee_of)
    wires = [Signatures(world.network, committee_of).sign(key, present.epoch, ROOT) for key in keys]
    for _ in range(3):
        known.take(wires[0])
    assert not is_signed(known.under(present.epoch, ROOT) * 3, present)
    with pytest.raises(BadVoteSignature):
        known.take(wires[1][:-1] + bytes([wires[1][-1] ^ 1]))
    for wire in wires[1:3]:
        known.take(wire)
    assert is_signed(known.under(present.epoch, ROOT), present)
    assert known.under(present.epoch, cid_of(b"another")) == []
    with pytest.raises(WrongEpoch):
        known.sign(keys[0], present.epoch + 1, ROOT)
