"""A buffer in a file acts like one in memory, also in a forked child."""

import os
from random import Random

import pytest

from outcry.node.forking import fork_child
from outcry.storage.faults import StorageUnusable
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


def test_its_file_has_no_name_and_ends_with_it(tmp_path):
    buffer = FileBuffer(tmp_path)
    buffer.extend(LONG)
    descriptor = buffer._file
    assert descriptor in DESCRIPTORS
    assert list(tmp_path.iterdir()) == []
    del buffer
    assert descriptor not in DESCRIPTORS


def test_a_missing_folder_is_a_fault_of_storage(tmp_path):
    with pytest.raises(StorageUnusable):
        FileBuffer(tmp_path / "missing").extend(LONG)
