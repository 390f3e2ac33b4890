"""Old history goes; what is open, newest, or proves something stays."""

from dataclasses import replace

import pytest

from outcry import storage
from outcry.storage.history.space import HistorySpace
from outcry.storage.segments import files
from tests.storage.crashes import every_crash

HEIGHTS = 12


@pytest.fixture
def filled(index, record_of):
    for height in range(1, HEIGHTS):
        index.record_block(record_of(height))
    return index


def prune(index: storage.Index, below: int, restartable_at: int = HEIGHTS - 1) -> storage.Freed:
    return sum(index.prune(below, restartable_at=restartable_at), storage.Freed())


def test_what_was_over_before_a_height_is_gone(filled, record_of):
    freed = prune(filled, 9)
    assert freed.blocks == 2 * 8
    assert freed.bytes == sum(len(data) for h in range(1, 9) for _, data in record_of(h).blocks)
    assert filled.oldest() == record_of(9).block
    assert filled.statistics().oldest == 9
    old, young = record_of(8), record_of(9)
    assert filled.transaction(old.transactions[0].source) is None
    assert filled.rejections(old.rejections[0].source, 10) == []
    assert filled.transaction(young.transactions[0].source) == young.transactions[0]
    assert filled.rejections(young.rejections[0].source, 10) == young.rejections
    assert filled.sequenced(0, 8) == []
    assert [row.height for row in filled.trades(0, 100)] == [11] * 10 + [10] * 10 + [9] * 10
    assert not any(map(filled.blocks.has, (cid for cid, _ in old.blocks)))
    assert all(map(filled.blocks.has, (cid for cid, _ in young.blocks)))


def test_open_orders_stay_with_what_is_left_of_them(filled, record_of):
    prune(filled, 9)
    rested = record_of(3).orders
    assert filled.order(0, rested[0].order).status == "open"
    assert filled.order(0, rested[1].order) is None
    assert len(filled.orders(rested[0].account, status="open", limit=100)) == HEIGHTS - 1


def test_an_order_that_ended_lately_stays_although_it_is_old(filled, record_of):
    order = record_of(3).orders[0].order
    closed = [*record_of(12).closed, storage.OrderClosed(0, order, "cancelled")]
    filled.record_block(replace(record_of(12), closed=closed))
    filled.record_block(record_of(13))
    prune(filled, 12, 13)
    assert filled.order(0, order).status == "cancelled"
    prune(filled, 13, 13)
    assert filled.order(0, order) is None


def test_a_transaction_stays_until_its_last_action_was_carried_out(index, record_of):
    first, *others = record_of(1).transactions
    waiting = first._replace(status="sequenced", ended=0)
    index.record_block(replace(record_of(1), transactions=[waiting, *others]))
    for height in range(2, 5):
        index.record_block(record_of(height))
    prune(index, 4)
    assert index.transactions_at(1, 100) == [waiting]
    done = storage.TransactionStatus(waiting.source, "executed", 5)
    index.record_block(replace(record_of(5), statuses=[done]))
    prune(index, 5)
    assert index.transaction(waiting.source).ended == 5
    prune(index, 6)
    assert index.transaction(waiting.source) is None


def test_the_last_trade_of_each_market_stays(index, record_of):
    first = record_of(0)
    other = first.trades[0]._replace(market=7, number=1)
    orders = [*first.orders, *(row._replace(market=7) for row in first.orders[:2])]
    index.record_block(replace(first, trades=[*first.trades, other], orders=orders))
    for height in range(1, 4):
        index.record_block(record_of(height))
    prune(index, 3)
    assert index.trades(7, 100) == [other]
    assert len(index.trades(0, 100)) == 10


def test_nothing_from_the_restartable_height_on_is_touched(filled, record_of):
    assert prune(filled, 11, restartable_at=4).blocks == 6
    assert filled.oldest() == record_of(4).block
    assert prune(filled, 11, restartable_at=0) == storage.Freed()
    assert prune(filled, -5, restartable_at=-5) == storage.Freed()


def test_money_keys_rooms_candles_and_proofs_stay(index, record_of):
    room = storage.RoomRow("#lounge", 0, 5, 5, b"a" * 20, 0, 0, b"")
    index.record_block(replace(record_of(0), rooms=[room], marks=[("set/0", b"proof")]))
    for height in range(1, HEIGHTS):
        index.record_block(record_of(height))
    candles = index.candles(0, "1m", 0, 2**60, 1_000)
    prune(index, 11)
    assert index.candles(0, "1m", 0, 2**60, 1_000) == candles
    assert index.rollup(0) == record_of(0).rollups[0]
    assert index.rollup_withdrawals(0, 10) == record_of(0).withdrawals
    key = record_of(0).keys[0]
    assert index.key_at(key.account, key.key, key.time_ms) == key
    assert index.room_at("#lounge", 5) == room
    assert index.mark("set/0") == b"proof"


def test_a_pinned_block_of_the_chain_outlives_its_height(filled, record_of):
    batch = record_of(1).block.batch
    filled.pins.pin("evidence", batch)
    prune(filled, 11)
    assert filled.blocks.has(batch)
    filled.pins.unpin("evidence")
    assert sum(filled.pins.collect(), storage.Freed()).blocks == 1


def test_balances_and_flows_go_after_more_than_a_year(index, record_of):
    account = bytes(20)
    days = [0, 100, 500]
    for height, day in enumerate(days):
        record, day_ms = record_of(height), day * storage.DAY_MS
        index.record_block(
            replace(
                record,
                block=record.block._replace(time_ms=day_ms),
                opening_balances=[storage.OpeningBalanceRow(day_ms, account, 0, day)],
                flows=[storage.FlowRow(day_ms, account, 0, 1, 1, height)],
                private_trades=[
                    storage.PrivateTradeRow(1, 0, day_ms, height, 1, 1, 1, account, account)
                ],
            )
        )
    prune(index, 2)
    assert [row.units for row in index.opening_balances(account, 0, 600)] == [100, 500]
    assert [row.height for row in index.flows(account, 0, 600)] == [1, 2]
    assert [row.height for row in index.private_trades(account, 10)] == [2]


@pytest.mark.long
def test_a_node_may_die_at_any_point_of_it(tmp_path, network, record_of, monkeypatch):
    monkeypatch.setattr(storage._steps, "STEP_MS_MAX", 0)
    path = tmp_path / "index.db"
    index = storage.Index.open(path, network)
    for height in range(4):
        index.record_block(record_of(height))
    index.close()
    left = set()

    def work() -> None:
        opened = storage.Index.open(path, network)
        prune(opened, 3, 3)
        opened.close()

    def check() -> None:
        opened = storage.Index.open(path, network)
        opened.check()
        left.add(opened.statistics().oldest)
        assert opened.transaction(record_of(3).transactions[0].source) is not None
        opened.close()

    assert every_crash(work, 400, check) > 5
    check()
    assert left >= {0, 3}


@pytest.mark.parametrize(("below", "time_ms"), [(2, 1_501), (3, 1_501), (4, 1_501), (5, 900_001)])
def test_a_horizon_begins_within_a_second_after_the_last_removed_block(
    index, record_of, below, time_ms
):
    for height, time in enumerate([1_000, 1_500, 1_500, 900_000, 990_000], 1):
        record = record_of(height)
        index.record_block(replace(record, block=record.block._replace(time_ms=time)))
    list(index.history.prune("long", below))
    assert index.history.horizon("long") == (below, time_ms)
    assert index.history.horizon("short") == (0, 0)


@pytest.mark.long
def test_the_files_do_not_grow_when_as_much_goes_as_comes(index, record_of, monkeypatch):
    def passing(height):
        """A block of which nothing has to stay."""
        record = record_of(height)
        closed = [storage.OrderClosed(0, row.order, "cancelled") for row in record.orders]
        return replace(record, closed=closed, keys=[], rollups=[], withdrawals=[])

    def size():
        index.history.current()
        list(HistorySpace(index.history).compact())
        list(HistorySpace(index.history).release())
        return index.statistics().bytes

    monkeypatch.setattr(files, "SEGMENT_BYTES", 50_000)
    for height in range(60):
        index.record_block(passing(height))
    full = size()
    for height in range(60, 300):
        index.record_block(passing(height))
        if height % 10 == 0:
            prune(index, height - 40, height)
    assert size() < 1.2 * full
