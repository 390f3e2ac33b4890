"""Readers of an index see whole blocks, wait for nobody, and are stopped in time."""

import threading

import apsw
import pytest

from outcry.storage import QUERY_ROWS_MAX as ROWS_MAX
from outcry.storage import _database as database
from outcry.storage._database import ReaderPool
from outcry.storage.faults import IndexDamaged, QueriesBusy, QueryTooSlow


@pytest.mark.long
def test_readers_see_whole_blocks_while_one_thread_writes(index, record_of):
    index.record_block(record_of(0))
    done = threading.Event()
    wrong = []
    seen = [threading.Event() for _ in range(40)]

    def read() -> None:
        while not done.is_set():
            newest = index.newest()
            rows = index.transactions_at(newest.height, ROWS_MAX)
            seen[newest.height].set()
            if len(rows) != 20:
                wrong.append((newest, rows))

    readers = [threading.Thread(target=read) for _ in range(3)]
    for reader in readers:
        reader.start()
    try:
        for height in range(1, len(seen)):
            index.record_block(record_of(height))
            assert seen[height].wait(60)
    finally:
        done.set()
        for reader in readers:
            reader.join()
    assert wrong == []


def test_a_read_does_not_wait_for_a_transaction_that_is_open(tmp_path, index, record_of):
    index.record_block(record_of(0))
    writer = apsw.Connection(str(tmp_path / "index.db"))
    writer.execute("BEGIN IMMEDIATE; DELETE FROM heights; DELETE FROM blocks")
    assert index.newest() == record_of(0).block
    assert index.blocks.get(record_of(0).block.block)
    writer.execute("ROLLBACK")
    writer.close()


@pytest.mark.usefixtures("index")
def test_a_query_is_stopped_at_its_deadline(tmp_path):
    pool = ReaderPool(tmp_path / "index.db", IndexDamaged, readers=1, query_ms_max=30)
    endless = "WITH RECURSIVE n(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n) SELECT max(x) FROM n"
    with pytest.raises(QueryTooSlow), pool.reading() as connection:
        connection.execute(endless).fetchall()
    with pool.reading() as connection:
        assert connection.execute("SELECT 1").get == 1
    pool.close()


@pytest.mark.usefixtures("index")
def test_a_reader_that_never_comes_free_is_not_waited_for(tmp_path, monkeypatch):
    monkeypatch.setattr(database, "READER_WAIT_MS_MAX", 20)
    pool = ReaderPool(tmp_path / "index.db", IndexDamaged, readers=1, query_ms_max=1_000)
    with pool.reading(), pytest.raises(QueriesBusy), pool.reading():
        pass
    pool.close()
