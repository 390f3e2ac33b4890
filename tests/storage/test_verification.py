"""Everything that is not as it must be is found, and nothing else is told."""

from contextlib import closing
from dataclasses import replace

import apsw
import pytest

from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import RAW, cid_of
from outcry.primitives.ipfs.dagcbor import Link
from outcry.storage import BlockRow, ChainRecord, ChatRow, Finding, IndexView, TransactionRow
from outcry.storage.faults import IndexDamaged, IndexMismatch, IndexMissing, SchemaMismatch
from outcry.storage.segments import entries


def chain(heights):
    """Blocks that link as those of a node do."""
    before, batch_before = cid_of(b"genesis"), None
    for height in range(1, heights + 1):
        block = dagcbor.encode([height, Link(before)])
        before = cid_of(block)
        batch = dagcbor.encode([height, Link(before), batch_before and Link(batch_before)])
        batch_before = cid_of(batch)
        row = BlockRow(height, before, batch_before, height, bytes(32))
        yield ChainRecord(row, blocks=[(before, block), (batch_before, batch)])


def damage(index, height, *parts):
    """Change a byte in the "rows", the "block" or the "batch" of a height."""
    with closing(apsw.Connection(str(index.path))) as connection:
        [at] = index.segments.locations(connection, height, height)
    path = index.segments.path(at.segment)
    data = bytearray(path.read_bytes())
    for part in parts:
        data[{"rows": at.block_at, "block": at.batch_at, "batch": at.end_at}[part] - 1] ^= 1
    path.write_bytes(data)


@pytest.fixture
def records(index):
    made = list(chain(50))
    for record in made:
        index.record_block(record)
    message = cid_of(b"hello", RAW)
    index.record_chat([ChatRow("room", message, 1, b"")], [(message, b"hello")])
    index.blocks.put(cid_of(b"pinned", RAW), b"pinned")
    index.pins.pin("file", cid_of(b"pinned", RAW))
    return made


@pytest.fixture
def change(tmp_path):
    """Somebody else writes to the file."""

    def run(sql, *values):
        other = apsw.Connection(str(tmp_path / "index.db"))
        other.execute(sql, values)
        other.close()

    return run


@pytest.mark.usefixtures("records")
def test_there_is_nothing_to_find_in_what_is_whole(index):
    heard = []
    assert list(index.verify(heard.append)) == []
    assert heard[-1] == 102


def test_damage_is_found_with_its_height(index, records, change):
    row = records[6].block
    damage(index, 7, "rows", "block", "batch")
    change("UPDATE blocks SET data = x'00' WHERE cid = ?", cid_of(b"pinned", RAW))
    assert list(index.verify()) == [
        Finding("damaged", cid_of(b"pinned", RAW), None),
        Finding("without rows", row.block, 7),
        Finding("damaged", row.block, 7),
        Finding("damaged", row.batch, 7),
    ]
    index.blocks.put_many(records[6].blocks)
    index.mend_ids(row, [])
    assert len(list(index.verify())) == 1


def test_mended_rows_fill_the_place_of_any_larger_ones(monkeypatch):
    monkeypatch.setattr(entries, "PIECE_BYTES_MAX", 300)
    [record], name = chain(1), bytes(32)
    for size in range(700):
        row = TransactionRow(name, 1, 0, "executed", "x" * size, 1)
        lost = entries.RecordCodec().encode(replace(record, transactions=[row])).rows
        rows, end = entries.read_rows(entries.partial_rows(record.block, [name], len(lost)), 0, 1)
        assert (end, rows.is_partial) == (len(lost), True)


@pytest.mark.usefixtures("records")
def test_damage_in_the_file_of_the_history_is_found(tmp_path, index):
    index.history.index()
    index.check_history()
    index.history.close()
    path = tmp_path / "index.db-history"
    path.write_bytes(path.read_bytes()[:-16_384] + bytes(16_384))
    with pytest.raises(IndexDamaged, match="history"):
        index.check_history()


@pytest.mark.usefixtures("records")
def test_what_is_missing_is_found_whoever_names_it(index):
    row = list(chain(51))[-1].block
    index.record_block(ChainRecord(row))
    gone = [row.block, row.batch, cid_of(b"hello", RAW), cid_of(b"pinned", RAW)]
    index.blocks.delete(gone)
    heights = [51, 51, None, None]
    assert list(index.verify()) == [
        Finding("missing", cid, height) for cid, height in zip(gone, heights, strict=True)
    ]


@pytest.mark.usefixtures("records")
def test_a_block_that_does_not_follow_is_found(index):
    other = list(chain(51))[-1]
    foreign = dagcbor.encode([51, Link(cid_of(b"elsewhere"))])
    block = other.block._replace(block=cid_of(foreign))
    index.record_block(
        replace(other, block=block, blocks=[(cid_of(foreign), foreign), other.blocks[1]])
    )
    assert list(index.verify()) == [
        Finding("unlinked", cid_of(foreign), 51),
        Finding("unlinked", other.block.batch, 51),
    ]


@pytest.mark.usefixtures("records")
def test_pruned_history_is_not_missed(index):
    for _ in index.prune(20, restartable_at=40):
        pass
    assert list(index.verify()) == []


@pytest.mark.usefixtures("records")
def test_an_index_can_be_read_while_its_node_writes(tmp_path, index, network):
    with IndexView.open(tmp_path / "index.db", network) as view:
        assert view.statistics().height == 50
        assert list(view.verify()) == []
        index.record_block(list(chain(51))[-1])
        assert view.newest().height == 51
        assert [pin.name for pin in view.pins.all()] == ["file"]


@pytest.mark.usefixtures("index")
def test_only_the_right_index_is_read(tmp_path, network, change):
    with pytest.raises(IndexMissing):
        IndexView.open(tmp_path / "other.db", network)
    with pytest.raises(IndexMismatch):
        IndexView.open(tmp_path / "index.db", bytes(32))
    change("PRAGMA user_version = 99")
    with pytest.raises(SchemaMismatch, match="install that release"):
        IndexView.open(tmp_path / "index.db", network)
    change("PRAGMA application_id = 1")
    with pytest.raises(IndexDamaged):
        IndexView.open(tmp_path / "index.db", network)


def test_a_mirror_hears_of_a_block_that_was_mended(index, record_of):
    index.record_block(record := record_of(1))
    damage(index, 1, "batch")
    list(index.changes.follow("mirror"))
    index.changes.done(index.changes.first(9))
    index.mend_block(*record.blocks[0])
    assert [change.cid for change in index.changes.first(9)] == [record.block.batch]
