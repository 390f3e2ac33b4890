"""The history follows the segments, and no query misses a recorded block."""

from contextlib import closing
from dataclasses import replace
from pathlib import Path

import apsw
import pytest

from outcry.node.execution.recording import stored_wires
from outcry.storage import ArchiveReader, Index, RejectionRow, TransactionStatus
from outcry.storage.faults import HistoryBehind, HistoryMismatch, StorageUnusable
from outcry.storage.history import recent
from outcry.storage.segments import entries, files


def test_recording_does_not_wait_for_the_history_but_a_query_does(index, record_of):
    index.history.wait_s_max = 0.01
    with index.history.writing():
        index.record_block(record := record_of(1))
        assert index.transaction(record.transactions[0].source) == record.transactions[0]
        assert index.rejections(record.rejections[0].source, 9) == record.rejections
        with pytest.raises(HistoryBehind):
            index.trades(0, 100)
    index.history.wait_s_max = float("inf")
    assert index.trades(0, 100) == record.trades[::-1]


@pytest.mark.parametrize("remembered", [0, 30, 50, 1_000])
def test_outcomes_are_the_same_from_memory_and_from_the_history(
    index, record_of, monkeypatch, remembered
):
    monkeypatch.setattr(recent, "RECENT_ROWS_MAX", remembered)
    first, *others = record_of(1).transactions
    waiting, name = first._replace(status="sequenced", ended=0), first.source
    index.record_block(replace(record_of(1), transactions=[waiting, *others]))
    index.record_block(record_of(2))
    assert index.transaction(name) == waiting
    late, ended = RejectionRow(name, 0, "E105", ""), TransactionStatus(name, "executed", 3)
    index.record_block(replace(record_of(3), statuses=[ended], rejections=[late]))
    assert index.transaction(name) == first._replace(ended=3)
    assert index.rejections(name, 9) == [late, *record_of(1).rejections]
    again = first._replace(height=4, status="rejected", code="E104", ended=4)
    index.record_block(replace(record_of(4), transactions=[again]))
    assert index.transaction(name) == first._replace(ended=3)
    assert index.rejections(name, 9) == [late, *record_of(1).rejections]
    index.record_block(replace(record_of(5), transactions=[waiting._replace(height=5)]))
    refusal = TransactionStatus(name, "rejected", 6, "E104")
    index.record_block(replace(record_of(6), statuses=[refusal]))
    assert index.transaction(name) == first._replace(ended=3)


def test_a_recent_refusal_is_found_while_the_indexer_fails(index, record_of, monkeypatch):
    monkeypatch.setattr(recent, "RECENT_ROWS_MAX", 1)
    refused = record_of(2).transactions[0]._replace(status="rejected", code="E104")
    index.record_block(record_of(1))
    index.record_block(replace(record_of(2), transactions=[refused], rejections=[]))
    index.segments.path(1).unlink()
    assert index.transaction(refused.source) == refused
    assert index.rejections(refused.source, 9) == []


def test_the_indexer_goes_on_after_a_segment_could_not_be_read(index, record_of, tmp_path):
    index.record_block(record_of(1))
    path = index.segments.path(1)
    aside = path.rename(tmp_path / "aside")
    path.mkdir()
    with pytest.raises(StorageUnusable):
        index.history.index()
    path.rmdir()
    aside.rename(path)
    assert index.trades(0, 100) == record_of(1).trades[::-1]


def test_a_repeated_batch_is_found_while_its_oldest_copy_is_pruned(index, record_of, monkeypatch):
    monkeypatch.setattr(files, "SEGMENT_BYTES", 1)
    (cid, batch), second, read = record_of(1).blocks[0], record_of(2), index.segments._read
    blocks = [(cid, batch), second.blocks[1]]
    index.record_block(record_of(1))
    index.record_block(replace(second, block=second.block._replace(batch=cid), blocks=blocks))

    def read_after_pruning(*arguments):
        monkeypatch.undo()
        list(index.prune_blocks(2))
        return read(*arguments)

    monkeypatch.setattr(index.segments, "_read", read_after_pruning)
    assert index.blocks.get(cid) == batch


def test_a_lost_history_is_rebuilt_only_from_complete_segments(tmp_path, network, record_of):
    path = tmp_path / "index.db"
    with Index.open(path, network) as index:
        index.record_executed([record_of(height) for height in (1, 2, 3)])
        trades = index.trades(0, 100)
    Path(f"{path}-history").unlink()
    with Index.open(path, network) as index:
        assert index.trades(0, 100) == trades
        list(index.prune_blocks(2))
    Path(f"{path}-history").unlink()
    with Index.open(path, network) as index, pytest.raises(HistoryMismatch):
        index.trades(0, 100)


def test_segments_are_car_files_that_go_whole_once_indexed(index, record_of, monkeypatch):
    monkeypatch.setattr(files, "SEGMENT_BYTES", 10_000)
    monkeypatch.setattr(entries, "PIECE_BYTES_MAX", 1_000)
    for height in range(1, 7):
        index.record_block(record_of(height))
    with ArchiveReader.open(index.segments.path(3)) as archive:
        assert set(archive) > {*record_of(3).blocks, *record_of(4).blocks}
    list(index.prune_blocks(4))
    assert sorted(index.segments.folder.iterdir()) == [*map(index.segments.path, (3, 5))]
    assert len(index.trades(0, 100)) == 60


def test_the_indexer_goes_on_after_another_program_has_locked_the_history(
    tmp_path, network, record_of, monkeypatch
):
    monkeypatch.setattr("outcry.storage._database.BUSY_MS_MAX", 1)
    with Index.open(tmp_path / "index.db", network) as index:
        index.record_block(record_of(1))
        with closing(apsw.Connection(str(index.history.file.writer.path))) as other:
            other.execute("BEGIN IMMEDIATE")
            with pytest.raises(StorageUnusable):
                index.history.index()
        assert index.trades(0, 100) == record_of(1).trades[::-1]


def test_blocks_that_are_pruned_during_a_read_leave_no_gap(index, record_of, monkeypatch):
    index.record_executed([record_of(height) for height in (1, 2, 3)])
    get = index.blocks.get

    def get_and_prune(cid):
        found = get(cid)
        list(index.prune_blocks(3))
        return found

    monkeypatch.setattr(index.blocks, "get", get_and_prune)
    assert stored_wires(index, 1, 3, batches=False) == [record_of(1).blocks[1][1]]


def test_pruning_reads_no_row_for_each_block_while_it_holds_the_writer(index, record_of):
    index.record_executed([record_of(height) for height in range(1, 41)])
    rows = []
    index._writer._connection.row_trace = lambda _cursor, row: rows.append(row) or row
    assert sum(freed.blocks for freed in index.prune_blocks(40)) == 2 * 39
    assert len(rows) < 10


def test_the_indexer_skips_no_block_that_is_discarded_during_its_step(
    index, record_of, monkeypatch
):
    index.record_executed([record_of(height) for height in (1, 2, 3)])
    read = index.stored_rows

    def read_after_pruning(*arguments):
        list(index.discard_blocks(3))
        return read(*arguments)

    monkeypatch.setattr(index, "stored_rows", read_after_pruning)
    assert index.history.indexer.index() == 0
    with pytest.raises(HistoryMismatch):
        index.history.index()


def test_the_history_is_opened_again_after_an_io_error(tmp_path, network, record_of, monkeypatch):
    def fail():
        raise apsw.IOError("disk I/O error")

    with Index.open(tmp_path / "index.db", network) as index:
        index.record_block(record_of(1))
        monkeypatch.setattr(index.history.current().writer, "_commit", fail)
        index.record_block(record_of(2))
        with pytest.raises(StorageUnusable):
            index.history.index()
        assert index.trades(0, 100) == [*record_of(1).trades, *record_of(2).trades][::-1]
