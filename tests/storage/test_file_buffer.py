"""A buffer in a file acts like one in memory, also in a forked child."""

import os
from random import Random

import pytest

from outcry.node.forking import fork_child
from outcry.storage.faults import PagesDamaged, StorageUnusable
from outcry.storage.file_buffer import CHANGED_PAGES_MAX, DESCRIPTORS, PAGE_BYTES, FileBuffer

LONG = Random(0).randbytes(2 * CHANGED_PAGES_MAX * PAGE_BYTES + 5)


def test_it_holds_what_a_bytearray_holds(tmp_path):
    dice, buffer, model = Random(1), FileBuffer(tmp_path), bytearray()
    for _ in range(1_000):
        data = dice.randbytes(dice.choice([0, 1, 32, PAGE_BYTES, 10_000]))
        at = dice.choice([len(model), dice.randint(0, len(model))])
        buffer[at : at + len(data)] = model[at : at + len(data)] = data
        at = dice.randint(0, len(model) + 10)
        assert buffer[at : at + 5_000] == model[at : at + 5_000]
    assert buffer[:] == model


def test_a_child_changes_only_its_own_copy(tmp_path):
    buffer = FileBuffer(tmp_path)
    buffer.extend(LONG)

    def reverse():
        buffer[:] = buffer[:][::-1]
        return int(buffer[:] != LONG[::-1])

    assert os.waitpid(fork_child(reverse), 0)[1] == 0
    assert buffer[:] == LONG


def test_the_file_of_a_buffer_that_was_never_pinned_ends_with_it(tmp_path):
    buffer = FileBuffer(tmp_path)
    buffer.extend(LONG)
    (descriptor,) = buffer._descriptors
    assert descriptor in DESCRIPTORS
    del buffer
    assert list(tmp_path.iterdir()) == []
    assert descriptor not in DESCRIPTORS


def test_a_missing_folder_is_a_fault_of_storage(tmp_path):
    with pytest.raises(StorageUnusable):
        FileBuffer(tmp_path / "missing").extend(LONG)


def test_pinned_tables_outlast_all_later_writes_in_at_most_four_files(tmp_path):
    dice, buffer, model, kept = Random(2), FileBuffer(tmp_path), bytearray(LONG), {}
    buffer.extend(LONG)
    for height in range(20):
        buffer.pin(height, kept)
        kept[height] = buffer.page_table(), bytes(model)
        for _ in range(60):
            at = dice.randint(0, len(model))
            buffer[at : at + 5_000] = model[at : at + 5_000] = dice.randbytes(5_000)
        for at, (table, content) in kept.items():
            assert FileBuffer.reopen(tmp_path, table, at)[:] == content
        if len(kept) > 2:
            del kept[dice.choice([min(kept), height])]  # the newest snapshot may fail
        if height % 10 == 9:
            at, (table, content) = min(kept.items())
            buffer, model = FileBuffer.reopen(tmp_path, table, at), bytearray(content)
            kept = {at: kept[at]}
        assert buffer[:] == model
        assert len(buffer.paths) <= 4


def test_a_write_that_the_disk_has_lost_is_noticed(tmp_path):
    buffer = FileBuffer(tmp_path)
    buffer.extend(LONG)
    (path,) = buffer.paths
    before = path.read_bytes()
    buffer[:] = LONG[::-1]
    path.write_bytes(before)
    with pytest.raises(PagesDamaged, match="page 0"):
        buffer[:1]


def test_the_parent_learns_of_damage_that_a_child_has_found(tmp_path):
    buffer = FileBuffer(tmp_path)
    buffer.extend(LONG)
    buffer.paths[0].write_bytes(b"")
    assert os.waitpid(fork_child(lambda: len(buffer[:1]) - 1), 0)[1] != 0
    with pytest.raises(PagesDamaged):
        buffer.check_files()
