"""What a block adds to the write-ahead log, and limits that hold for any page size."""

from contextlib import closing
from pathlib import Path

import pytest

from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import BlockRow, ChainRecord, Writer
from outcry.storage.faults import IndexDamaged


def empty_block(height):
    block, batch = cid_of(b"block %d" % height), cid_of(b"batch %d" % height)
    return ChainRecord(BlockRow(height, block, batch, height, bytes(32)))


@pytest.mark.parametrize("age", [100, 1_000])
def test_a_block_adds_a_few_small_pages_to_the_log_at_any_age(index, age):
    index.record_executed([empty_block(height) for height in range(1, age)])
    log = Path(f"{index.path}-wal")
    before = log.stat().st_size
    for height in range(age, age + 20):
        index.record_executed([empty_block(height)])
    assert 0 < (log.stat().st_size - before) / 20 < 10_000


@pytest.mark.parametrize(("created", "opened"), [(1_024, 4_096), (4_096, 1_024)])
def test_a_file_keeps_its_page_size_and_its_limit_in_bytes(tmp_path, created, opened):
    for size in created, opened:
        writer = Writer(tmp_path / "i.db", IndexDamaged, 1 << 20, alone=True, page_bytes=size)
        with closing(writer), writer.reading() as connection:
            assert connection.pragma("page_size") == created
            assert connection.pragma("max_page_count") * created == 1 << 20
