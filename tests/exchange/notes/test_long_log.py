"""The pool uses its whole tree, and a node has the log on disk."""

import ctypes
import errno
import os
from functools import partial
from io import BytesIO

import pytest
from msgspec.structs import astuple

from outcry.exchange import snapshots
from outcry.exchange.snapshots import take
from outcry.exchange.types.faults import SnapshotUnreadable
from outcry.features.notes.rules import feature
from outcry.features.notes.types.errors import NoteSpent, RootUnknown, TreeFull
from outcry.node.execution.rehearsal import is_failure_of_block
from outcry.node.forking import fork_child
from outcry.node.sync.snapshots.maker import write_in_child
from outcry.primitives import sections
from outcry.primitives.attachments import attach, detach
from outcry.storage import file_buffer
from outcry.storage.faults import DiskFull
from tests.exchange.pool_world import filled
from tests.exchange.world import NETWORK, codes, restored


def with_payment():
    world = filled()
    world.carry(world.spend())
    return world


@pytest.fixture
def on_disk(tmp_path, monkeypatch):
    """A world with a payment that writes every change to its files at once."""
    monkeypatch.setattr(file_buffer, "CHANGED_PAGES_MAX", 0)
    world, new_buffer = with_payment(), partial(file_buffer.FileBuffer, tmp_path)
    attached, records = detach(BytesIO(take(world.exchange)), new_buffer)
    context = world.exchange.context
    origin = context.genesis, NETWORK, context.validators, context.vault
    world.exchange = snapshots.restored(sections.read(records), *origin, attached, new_buffer)
    return world


def test_the_tree_takes_leaves_up_to_its_size(monkeypatch):
    monkeypatch.setattr(feature, "USABLE_LEAVES_MAX", 4)
    world = filled()
    assert codes(world.carry(world.spend(), world.spend())) == [TreeFull.code]
    assert world.notes.log.leaves == 4


def test_disk_and_memory_give_the_same_state(on_disk):
    in_memory = with_payment()
    for world in (on_disk, in_memory):
        for _ in range(4):
            assert codes(world.carry(*(world.spend() for _ in range(10)))) == []
        world.cut()
    on_disk.notes.audit()
    assert take(on_disk.exchange) == take(in_memory.exchange)


def test_a_snapshot_has_nullifiers_and_former_roots_outside_its_records():
    world = with_payment()
    world.carry(used := world.spend())
    assert used.nullifiers[0] not in sections.encode(world.notes.record())
    world.exchange = restored(world.exchange, take(world.exchange))
    spends = used, world.spend(root=used.root), world.spend(root=bytes(32))
    assert codes(world.carry(*spends)) == [NoteSpent.code, RootUnknown.code]


def test_a_local_record_of_the_first_format_is_read():
    notes = with_payment().notes
    record, name = notes.local_record(), notes.local_form.name
    terms, log, *rest = astuple(record.notes)
    first = [terms, [[], log.leaves, log.frontier], [], *rest], record.log, record.roots
    section = sections.Section(name, 1, sections.encode(first))
    assert notes.local_form.unpack({name: section}) == record


@pytest.mark.parametrize("name", ["notes.entries", "notes.ends"])
@pytest.mark.parametrize("span", [slice(0), slice(-1), slice(None, None, -1)])
def test_a_snapshot_with_another_attachment_is_refused(name, span):
    exchange = with_payment().exchange
    attached, records = detach(BytesIO(take(exchange)), bytearray)
    with pytest.raises(SnapshotUnreadable):
        restored(exchange, b"".join(attach(attached | {name: attached[name][span]}, records)))


def test_a_snapshot_that_ends_early_is_refused():
    exchange = with_payment().exchange
    with pytest.raises(SnapshotUnreadable, match="within an attachment"):
        restored(exchange, take(exchange)[:100])


def test_a_trial_spends_nothing(on_disk):
    spend = on_disk.spend()
    assert os.waitpid(fork_child(lambda: len(codes(on_disk.carry(spend)))), 0)[1] == 0
    assert codes(on_disk.carry(spend)) == []


def test_a_child_writes_the_log_as_it_was_at_the_fork(on_disk, tmp_path):
    before, pipe = take(on_disk.exchange), tmp_path / "state"
    os.mkfifo(pipe)  # the child waits for its reader
    child = write_in_child(pipe, lambda: [take(on_disk.exchange)])
    on_disk.carry(on_disk.spend())
    assert (pipe.read_bytes(), os.waitpid(child, 0)[1]) == (before, 0)


def test_a_full_disk_stops_the_node_and_pauses_nothing(on_disk, monkeypatch):
    def no_space(*_arguments):
        ctypes.set_errno(errno.ENOSPC)
        return -1

    monkeypatch.setattr(file_buffer._libc(), "pwrite", no_space)
    with pytest.raises(DiskFull) as raised:
        on_disk.carry(on_disk.spend())
    assert not is_failure_of_block(raised.value)
