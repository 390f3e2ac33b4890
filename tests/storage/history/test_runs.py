"""Deferred indexes give the answers of a scan, between any two steps of merging and pruning."""

from itertools import count, islice
from pathlib import Path
from random import Random

import pytest

from outcry.devnet.lab.simulation.disk import Disk
from outcry.storage import (
    BlockRow,
    ChainRecord,
    Index,
    OrderClosed,
    OrderRow,
    Span,
    TradeRow,
    _steps,
)
from outcry.storage.faults import StorageUnusable
from outcry.storage.history import _runs, pruning, store
from outcry.storage.segments import files
from tests.sizes import sized
from tests.storage.chain_writer import NETWORK, account

PATH = Path("/index.db")
ACCOUNTS = [account(number) for number in range(3)]


@pytest.fixture(autouse=True)
def tiny(monkeypatch):
    monkeypatch.setattr(_runs, "RUN_ROWS", 3)
    monkeypatch.setattr(_runs, "MERGED_RUNS", 3)
    monkeypatch.setattr(_runs, "STEP_ENTRIES_MAX", 5)
    monkeypatch.setattr(pruning, "_PAGE_ROWS", 4)
    monkeypatch.setattr(files, "SEGMENT_BYTES", 2_000)
    monkeypatch.setattr(_steps, "STEP_MS_MAX", 0)
    monkeypatch.setattr(_steps, "STEP_PAUSE_MS", 0)
    monkeypatch.setattr(store, "STEP_PAUSE_MS", 0)


def records(random):
    numbers, live = count(1), []
    for height in count(1):
        orders = [
            OrderRow(next(numbers), owner, random.randrange(2), 1, 9, 5, 0, "open", "", b"", height)
            for owner in random.choices(ACCOUNTS, k=random.randrange(8))
        ]
        live += orders
        random.shuffle(live)
        ended, live = live[6:], live[:6]
        yield ChainRecord(
            BlockRow(height, b"block %d" % height, b"batch", 1_000 * height, b""),
            orders=orders,
            closed=[OrderClosed(row.market, row.order, "cancelled") for row in ended],
            trades=[
                TradeRow(row.market, row.order, 1, height, 9, 1, 1, row.account, ACCOUNTS[0], 0, 0)
                for row in orders[:2]
            ],
            marks=[("height", b"%d" % height)],
        )


def scan(index, sql, *values):
    with index.history.current().readers.reading() as connection:
        return [value for (value,) in connection.execute(sql, values)]


def assert_like_a_scan(index, random):
    owner, limit = random.choice(ACCOUNTS), random.choice([2, 1_000])
    before = random.choice([2**40, random.randrange(200)])
    for market, status in (None, None), (1, None), (None, "open"), (0, "cancelled"):
        found = index.orders(owner, market, status, limit=limit, before=before)
        select = """SELECT id FROM orders WHERE account = ? AND market = coalesce(?, market)
            AND status = coalesce(?, status) AND position < ? ORDER BY position DESC LIMIT ?"""
        assert [row.order for row in found] == scan(
            index, select, owner, market, status, before, limit
        )
    found = index.orders(owner, limit=limit, span=Span(after=before))
    select = "SELECT id FROM orders WHERE account = ? AND position > ? ORDER BY position LIMIT ?"
    assert [row.order for row in found] == scan(index, select, owner, before, limit)
    own = "FROM trades WHERE ? IN (maker_account, taker_account)"
    select = f"SELECT number {own} AND market = 1 AND number < ? ORDER BY number DESC LIMIT ?"
    found = index.account_trades(owner, 1, limit, before)
    assert [row.number for row in found] == scan(index, select, owner, before, limit)
    assert index.traded_markets(owner) >= set(scan(index, f"SELECT market {own}", owner))


def work(index, random, record):
    """Record a block, and do some steps of everything else."""
    index.record_executed([record])
    index.history.index()
    for _ in range(random.randrange(16)):
        index.history.compact()
    if random.random() < 0.15:
        below = record.block.height - random.randrange(25)
        list(islice(index.prune(below, restartable_at=below), random.randrange(40)))


@pytest.mark.parametrize("seed", range(sized(1, 8)))
@pytest.mark.exhaustive
def test_searches_agree_with_a_scan_and_pruning_leaves_no_entry_behind(seed):
    random, levels = Random(seed), set()
    with Index.open(PATH, NETWORK, medium=Disk(random)) as index:
        for record in islice(records(random), 50):
            work(index, random, record)
            assert_like_a_scan(index, random)
            levels.update(scan(index, "SELECT run_level FROM runs"))
        list(iter(index.history.compact, False))
        list(index.history.prune("short", 51))
        list(iter(index.history.compact, False))
        assert levels >= set(range(_runs.LEVELS))
        for table in "orders", "orders_of_account", "orders_in_market", "live_orders":
            assert scan(index, f"SELECT count(*) FROM {table}") == [6]


@pytest.mark.long
@pytest.mark.parametrize("seed", range(sized(1, 4)))
def test_power_cuts_in_segments_merges_and_pruning_lose_nothing(seed):
    random = Random(seed)
    disk, chain, told = Disk(random), list(islice(records(random), 60)), 0
    while told < len(chain):
        index = Index.open(PATH, NETWORK, medium=disk)
        newest = index.newest().height if index.newest() else 0
        assert told <= newest <= told + 1
        assert int(index.mark("height") or 0) == newest
        assert_complete(index, chain[:newest])
        assert_like_a_scan(index, random)
        told, history = newest, index.history.database
        disk.cut_after(random.randrange(1, random.choice([8, 250])))
        with pytest.raises(StorageUnusable):  # noqa: PT012
            for record in chain[told:]:
                index.record_executed([record])
                told += 1
                work(index, random, record)
            disk.cut()
            index.record_marks([("last", b"")])
        history.writer.abandon()
        index._writer.abandon()
        disk.power_on()
    assert disk.statistics().cuts > 20


def assert_complete(index, chain):
    orders = [row for record in chain for row in record.orders]
    live = {row.order for row in orders} - {row.order for one in chain for row in one.closed}
    assert set(scan(index, "SELECT id FROM orders WHERE status = 'open'")) == live
    first = index.history.horizon("long").height
    trades = [row.number for record in chain for row in record.trades if row.height >= first]
    assert scan(index, "SELECT number FROM trades WHERE height >= ? ORDER BY 1", first) == trades
