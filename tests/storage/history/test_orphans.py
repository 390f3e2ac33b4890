"""An `index.db` that is new, or an older copy, overwrites none of the files beside it."""

import pytest

from outcry.storage import Index
from outcry.storage.segments import files
from tests.storage.test_verification import damage


@pytest.fixture
def path(tmp_path, monkeypatch):
    monkeypatch.setattr(files, "SEGMENT_BYTES", 1)  # one for each block
    return tmp_path / "index.db"


@pytest.fixture
def record(path, network, record_of):
    """Opens the index and records these heights; returns its newest height, and all trades."""

    def run(*heights):
        with Index.open(path, network) as index:
            for height in heights:
                index.record_block(record_of(height))
            return index.statistics().height, index.trades(0, 1_000)

    return run


def test_a_new_index_sets_the_files_of_each_earlier_one_aside(path, network, record):
    for number in (1, 2):
        _, trades = record(1, 2)
        moved = path.rename(path.with_name("moved"))
        assert record() == (None, [])
        reunited = moved.rename(path.with_name(f"history-before-reset-{number}") / path.name)
        with Index.open(reunited, network) as index:
            assert index.trades(0, 1_000) == trades
            assert index.blocks.get(index.block(1).block)


def test_an_older_copy_continues_with_the_later_segments(path, record):
    record(1)
    backup, newest = path.read_bytes(), record(2, 3, 4)
    path.write_bytes(backup)
    assert record() == newest
    assert not list(path.parent.glob("history-before-*"))


def test_segments_after_a_gap_are_set_aside_and_no_trade_is_indexed_twice(path, record):
    record(1)
    backup, newest = path.read_bytes(), record(2, 3, 4)
    path.write_bytes(backup)
    next(path.parent.rglob("*03.car")).unlink()
    assert record()[0] == 2
    assert [int(one.stem) for one in path.parent.glob("history-before-reset-1/*")] == [4]
    assert record(3, 4) == newest


def test_an_older_copy_takes_no_block_whose_rows_were_lost(path, network, record):
    record(1)
    backup, newest = path.read_bytes(), record(2, 3)
    with Index.open(path, network) as index:
        damage(index, 3, "rows")
        index.mend_ids(index.block(3), [])
    path.write_bytes(backup)
    assert record()[0] == 2
    assert record(3) == newest
