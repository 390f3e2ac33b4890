"""Blocks go first, then orders and outcomes, and fills last."""

import shutil
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
import trio
from structlog.testing import capture_logs

from outcry.node.files import pruning, retention, space
from outcry.node.telemetry.vitals import of_disk
from outcry.storage import DAY_MS, Index, OrderClosed, _steps
from outcry.storage.faults import HistoryBehind, HistoryMismatch
from outcry.storage.history import _runs, store
from outcry.storage.history.postgresql.url import DatabaseUrl
from outcry.storage.history.space import HistoryExtent
from outcry.storage.segments import files
from tests.storage import chain_writer
from tests.waiting import until

pytestmark = pytest.mark.long

HEIGHTS = 100
RESERVE_BYTES = 100_000


def record_of(height):
    """Ten blocks a day, whose orders end at once."""
    record = chain_writer.record_of(height)
    closed = [OrderClosed(0, row.order, "cancelled") for row in record.orders]
    trades = [row._replace(time_ms=0) for row in record.trades]  # candles stay for ever
    block = record.block._replace(time_ms=height * DAY_MS // 10)
    lasting = {"keys": [], "rollups": [], "unsettled": [], "withdrawals": []}
    return replace(record, block=block, closed=closed, trades=trades, **lasting)


def record(index, heights):
    for first in heights[::2]:
        index.record_executed([record_of(first), record_of(first + 1)])
    with index.history.current().writer.reading() as connection:
        connection.wal_checkpoint()


def taken(index):
    paths = [Path(f"{index.path}-history"), *index.segments.folder.iterdir()]
    return sum(path.stat().st_size for path in paths)


def prune(index, keep="auto"):
    """Return the first heights of blocks, orders and fills after a round."""
    list(retention.prune_history(index, keep, index.newest().height - 1))
    return index.oldest().height, *HistoryExtent.read(index.path)[:2]


@pytest.fixture
def index(tmp_path, monkeypatch):
    monkeypatch.setattr(files, "SEGMENT_BYTES", 1)
    monkeypatch.setattr(_runs, "RUN_ROWS", 64)
    monkeypatch.setattr(_runs, "MERGED_RUNS", 2)
    monkeypatch.setattr(retention, "SEQUENCED_HEIGHTS_MAX", 0)
    monkeypatch.setattr(retention, "SLICE_SHARE", 0.05)
    for module in (_steps, store):
        monkeypatch.setattr(module, "STEP_PAUSE_MS", 0)
    with Index.open(tmp_path / "index.db", bytes(32)) as opened:
        record(opened, range(1, HEIGHTS))
        yield opened


@pytest.fixture(autouse=True)
def disk(index, monkeypatch):
    """A disk that has `room` bytes for the segments and the history, beside its reserve."""
    state = SimpleNamespace(room=10**9)

    def usage(_path):
        free = RESERVE_BYTES + state.room - taken(index)
        return SimpleNamespace(total=10 * RESERVE_BYTES, free=free)

    monkeypatch.setattr(space, "_PENDING_BYTES", 0)
    monkeypatch.setattr(shutil, "disk_usage", usage)
    return state


@pytest.mark.parametrize("limit", ["disk", "size"])
def test_less_and_less_space_costs_blocks_then_orders_then_fills(index, disk, limit, monkeypatch):
    while index.history.compact():
        pass
    monkeypatch.setattr(retention, "_GB", 1)
    seen = []
    for room in range(index.statistics().bytes, 0, -50_000):
        if limit == "disk":
            disk.room = room
        blocks, orders, fills = prune(index, "auto" if limit == "disk" else f"{room} GB")
        assert blocks >= orders >= fills
        if blocks < HEIGHTS - 1:
            assert taken(index) <= room
            assert index.statistics().segment_bytes > 0.05 * room or fills > 90
        seen.append((blocks > 1, orders > 1, blocks > 30, orders > 30, fills > 1))
    assert all(list(stages) == sorted(stages, reverse=True) for stages in seen)
    assert {sum(stages) for stages in seen} >= {1, 2, 3, 4, 5}
    assert (blocks, orders, fills) == (HEIGHTS - 1,) * 3


@pytest.mark.parametrize(("keep", "first"), [("9 days", 10), ("80 heights", 21), ("auto", 1)])
def test_a_limit_also_applies_to_rows_whose_blocks_are_gone(index, keep, first):
    list(index.prune_blocks(50))
    assert prune(index, keep) == (50, first, first)
    assert index.trades(0, 1_000)[-1].height == first


def test_a_small_history_is_not_given_up_for_the_reserve(index, monkeypatch):
    usage = SimpleNamespace(total=10**11, free=10**9)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: usage)
    assert prune(index) == (HEIGHTS - 1, 1, 1)


def test_a_history_with_a_url_is_never_pruned(index):
    index.history.url = DatabaseUrl.parse("postgresql://user@never.invalid/history")
    assert prune(index, "10 heights") == (91, 1, 1)


def test_a_lagging_indexer_holds_back_no_block_that_it_has_indexed(index):
    index.record_block(record_of(HEIGHTS + 1))
    index.history.wait_s_max = -1
    assert prune(index, "10 heights") == (92, 92, 92)


@pytest.mark.parametrize("code", ["E604", "E605", "E621"])
@pytest.mark.parametrize("missing", [RESERVE_BYTES // 10, RESERVE_BYTES // 2])
async def test_a_failed_history_holds_back_pruning_unless_the_disk_is_short(
    index, disk, nursery, code, missing
):
    if code == "E604":
        with index.history.database.writer.transaction() as connection:
            connection.execute("UPDATE progress SET network = x'00'")
    path, disk.room = index.path.parent / "copy" / "index.db", taken(index) - missing
    shutil.copytree(index.path.parent, path.parent, ignore=shutil.ignore_patterns("*-shm"))
    if code == "E621":
        await trio.Path(f"{path}-history").write_bytes(b"damaged" * 1_000)
        await trio.Path(f"{path}-history-wal").unlink()
    with Index.open(path, bytes(32)) as failed, capture_logs() as logs:
        failed.history.wait_s_max = -1 if code == "E605" else 60
        service = pruning.Pruning(failed, "auto", lambda: HEIGHTS)
        nursery.start_soon(service.run)
        await until(lambda: len({item["event"] for item in logs}) >= 2)
        nursery.cancel_scope.cancel()
        assert {item["event"] for item in logs} == {"pruning_put_off", "disk_space_low"}
        assert all(code in str(item) for item in logs)
        assert service.statistics().missing_bytes == missing
        assert (failed.oldest().height > 1) == (missing > RESERVE_BYTES // 10)
        assert "outcry_index_history_bytes" in {one.name for one in of_disk(failed, path.parent)}


def fill_without_history(index, disk, heights):
    """Record so many blocks on a full disk, and prune while the indexer does not work."""
    disk.room, index.history.wait_s_max = taken(index), -1
    for first in range(HEIGHTS + 1, HEIGHTS + heights, 10):
        index.record_executed([record_of(height) for height in range(first, first + 10)])
        index.history.height = -1  # as after a restart
        with pytest.raises(HistoryBehind):
            prune(index)
        assert taken(index) <= disk.room + RESERVE_BYTES // 5
    index.history.wait_s_max = float("inf")


def test_a_history_catches_up_if_only_its_indexed_blocks_had_to_go(index, disk):
    fill_without_history(index, disk, 20)
    assert index.oldest().height > 1
    assert {row.height for row in index.trades(0, 300)} == set(range(91, 121))


def test_a_history_that_has_missed_blocks_answers_no_query(index, disk):
    fill_without_history(index, disk, 200)
    with pytest.raises(HistoryMismatch, match=f"ends at height {HEIGHTS}"):
        index.trades(0, 1)


async def test_a_disk_that_fills_between_two_rounds_is_pruned_without_the_history(
    index, nursery, monkeypatch
):
    index.history.height = index.history.wait_s_max = -1
    service = pruning.Pruning(index, "10 heights", lambda: HEIGHTS)
    with capture_logs() as logs:
        nursery.start_soon(service.run)
        await until(lambda: logs)
    usage = SimpleNamespace(total=10 * RESERVE_BYTES, free=RESERVE_BYTES // 2)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: usage)
    await service.check_disk()
    await until(lambda: index.oldest().height > 1)
