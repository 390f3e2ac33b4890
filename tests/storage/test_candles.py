"""Candles of every length are those that all trades make, and so is the last day."""

from itertools import count, groupby, pairwise

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.text.intervals import interval_start
from outcry.primitives.text.times import read_time
from outcry.storage import BlockRow, ChainRecord, Index, TradeRow
from outcry.storage.candles import INTERVALS_MS, STORED_MS, last_day
from tests.postgresql import DATABASES, new_history_url, on_both

MINUTE_MS, DAY_MS = INTERVALS_MS["1m"], INTERVALS_MS["1d"]
INTEGER_MAX = 2**63 - 1

# Time since the trade before, price and size. Some spans have no trade, some sums are too large.
Flow = list[tuple[int, int, int]]
FLOW = st.lists(
    st.tuples(
        st.sampled_from([0, 1, 59_999, MINUTE_MS, 17 * MINUTE_MS, 5 * 3_600_000, 2 * DAY_MS])
        | st.integers(0, DAY_MS),
        st.integers(1, 2**40),
        st.integers(1, 2**40) | st.just(2**62),
    ),
    max_size=15,
)


def record(index, trades):
    """Trades of the same time are in one block."""
    newest = index.newest()
    first = 0 if newest is None else newest.height + 1
    blocks = groupby(trades, lambda trade: trade.time_ms)
    for height, (time_ms, together) in enumerate(blocks, first):
        cid = cid_of(str(height).encode())
        block = BlockRow(height, cid, cid, time_ms, bytes(32))
        index.record_block(ChainRecord(block, trades=list(together)))


def trade_row(number, time_ms, price, size, market=0):
    orders = 2 * number, 2 * number + 1
    return TradeRow(market, number, time_ms, 0, price, size, 1, bytes(20), bytes(20), *orders)


def trade_rows(flow: Flow, market):
    time_ms, rows = 0, []
    for number, (pause, price, size) in enumerate(flow, 1):
        time_ms += pause
        rows.append(trade_row(number, time_ms, price, size, market))
    return rows


def summed(trades, start_ms):
    """One candle, the slow way."""
    prices = [trade.price for trade in trades]
    return (
        start_ms,
        prices[0],
        max(prices),
        min(prices),
        prices[-1],
        min(sum(trade.size for trade in trades), INTEGER_MAX),
        min(sum(trade.price * trade.size for trade in trades), INTEGER_MAX),
        len(trades),
    )


def slow_candles(trades, length):
    groups: dict[int, list[TradeRow]] = {}
    for trade in trades:
        groups.setdefault(interval_start(trade.time_ms, length), []).append(trade)
    return [summed(group, start) for start, group in groups.items()]


@pytest.fixture(scope="module", params=DATABASES)
def shared(request, tmp_path_factory):
    """An index for all examples, and a number for the market of each."""
    opened = Index.open(
        tmp_path_factory.mktemp("index") / "i.db", b"n" * 32, history_url=new_history_url(request)
    )
    yield opened, count()
    opened.close()


@given(flow=FLOW, window=st.tuples(st.integers(0, 3 * DAY_MS), st.integers(0, 30 * DAY_MS)))
def test_candles_of_every_length_are_those_of_all_trades(shared, flow, window):
    index, market = shared[0], next(shared[1])
    trades = trade_rows(flow, market)
    record(index, trades)
    for name, length in INTERVALS_MS.items():
        candles = slow_candles(trades, length)
        expected = [candle for candle in candles if window[0] <= candle[0] < window[1]]
        for limit in (1, 3, 100):
            found = index.candles(market, name, *window, limit)
            assert [tuple(candle) for candle in found] == expected[:limit]
    days = slow_candles(trades, DAY_MS)
    first = -(-window[0] // DAY_MS) * DAY_MS
    for length in (1, 100):
        found = index.daily_closes(market, first, length)
        end = first + length * DAY_MS
        assert found == [(day[0], day[4]) for day in days if first <= day[0] < end]
    before = [trade.price for trade in trades if trade.time_ms < first]
    assert index.price_before(market, first) == (before[-1] if before else None)


@given(flow=FLOW, later_ms=st.integers(0, 2 * DAY_MS))
def test_the_last_day_is_that_of_all_trades_to_the_minute(shared, flow, later_ms):
    index, market = shared[0], next(shared[1])
    trades = trade_rows(flow, market)
    record(index, trades)
    now_ms = (trades[-1].time_ms if trades else 0) + later_ms
    first_ms = (now_ms // MINUTE_MS - 1_439) * MINUTE_MS
    counted = [trade for trade in trades if trade.time_ms >= first_ms]
    found = index.last_day(market, now_ms)
    if counted:
        assert tuple(found) == summed(counted, max(0, first_ms))
    else:
        assert found is None


@given(now_ms=st.integers(0, 2**50))
def test_the_last_day_is_read_in_few_rows(now_ms):
    """None is left out, none comes twice, and the day's first minute is the first of them."""
    spans = list(last_day(now_ms))
    assert spans[0].from_ms == max(0, (now_ms // MINUTE_MS - 1_439) * MINUTE_MS)
    assert all(span.to_ms == then.from_ms for span, then in pairwise(spans))
    assert all(span.from_ms % span.interval_ms == 0 for span in spans)
    rows = [(min(span.to_ms, now_ms + 1) - span.from_ms) / span.interval_ms for span in spans]
    assert sum(-(-max(0, count) // 1) for count in rows) <= 14 + 15 + 7


def test_each_stored_length_divides_the_next():
    assert all(longer % length == 0 for length, longer in pairwise(STORED_MS))


@on_both
def test_a_volume_never_becomes_a_float(index):
    record(index, [trade_row(number, 5, 1, 2**62 + 2**61) for number in range(1, 4)])
    (candle,) = index.candles(0, "1m", 0, MINUTE_MS, 10)
    assert (candle.volume, candle.notional) == (INTEGER_MAX, INTEGER_MAX)
    assert isinstance(candle.volume, int)


@on_both
def test_each_market_has_candles_of_its_own(index):
    record(index, [trade_row(1, 5, 7, 1, market=2)])
    assert [candle.open for candle in index.candles(2, "1d", 0, DAY_MS, 1)] == [7]
    assert index.candles(3, "1d", 0, DAY_MS, 1) == []
    assert index.last_day(3, 5) is None


@on_both
def test_the_end_of_time_is_no_fault(index):
    assert index.candles(0, "1d", INTEGER_MAX, INTEGER_MAX, 1_000) == []


@given(FLOW, st.sampled_from(list(INTERVALS_MS)), st.integers(1, 8), st.data())
def test_the_newest_candles_are_found_however_old_they_are(shared, flow, interval, limit, data):
    index, markets = shared
    market = next(markets)
    trades = trade_rows(flow, market)
    record(index, trades)
    last_ms = trades[-1].time_ms if trades else 0
    to_ms = data.draw(st.integers(0, last_ms + 100 * DAY_MS))
    expected = slow_candles(trades, INTERVALS_MS[interval])
    found = index.newest_candles(market, interval, to_ms, limit)
    assert found == [candle for candle in expected if candle[0] < to_ms][-limit:]


def test_a_week_begins_on_monday():
    monday, week = read_time("2026-01-05"), INTERVALS_MS["1w"]
    assert interval_start(monday, week) == interval_start(monday + week - 1, week) == monday


@given(FLOW, st.sampled_from(list(INTERVALS_MS)), st.integers(1, 8), st.data())
def test_gapless_candles_repeat_the_last_close(shared, flow, interval, limit, data):
    index, market, length = shared[0], next(shared[1]), INTERVALS_MS[interval]
    trades = trade_rows([(7 * DAY_MS, 5, 1), *flow], market)
    record(index, trades)
    around = data.draw(st.sampled_from(trades)).time_ms
    times = st.integers(max(0, around - 9 * length), around + 9 * length)
    from_ms, to_ms = data.draw(times), data.draw(times)
    traded, expected = {one[0]: one for one in slow_candles(trades, length)}, []
    for start in range(min(traded), to_ms, length):
        expected.append(traded.get(start) or (start, *[expected[-1][4]] * 4, 0, 0, 0))
    assert index.gapless_candles(market, interval, None, to_ms, limit) == expected[-limit:]
    later = [candle for candle in expected if candle[0] >= from_ms]
    assert index.gapless_candles(market, interval, from_ms, to_ms, limit) == later[:limit]
