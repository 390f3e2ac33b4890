"""Each query takes as many of SQLite's steps at one age of the index as at ten times that age."""

from contextlib import closing
from itertools import count
from unittest.mock import patch

import pytest

from outcry import storage
from outcry.storage import DAY_MS, Index, Span
from outcry.storage.history import _order_queries, _runs, queries, recent
from outcry.storage.history._layout import DEFERRED
from outcry.storage.medium import Files
from outcry.storage.queries import Queries
from tests.storage.chain_writer import NETWORK, account, rollup_of, source

AGE = 30  # heights, one a day
EARLY = 5  # heights with the rare rows, which all later rows hide
BUSY, RARE, OTHER = account(1), account(2), account(3)
BUSY_MARKET, RARE_MARKET = 0, 1
PAGE = 3

SPANS = Span(after=1), Span(from_ms=2 * DAY_MS), Span(to_ms=EARLY * DAY_MS)

CASES = [
    *(
        (name, arguments, {"limit": PAGE, "span": span})
        for span in SPANS
        for name, *arguments in [
            ("account_trades", BUSY, BUSY_MARKET),
            ("live_orders", BUSY),
            ("merged_orders", BUSY),
            ("private_trades", BUSY),
            ("trades", BUSY_MARKET),
        ]
    ),
    ("account_trades", (BUSY, BUSY_MARKET, PAGE), {"span": Span(last_height=EARLY)}),
    ("order_trades", (BUSY, BUSY_MARKET, PAGE), {"order": 1}),
    *(
        ("orders", (owner, market, status), {"limit": PAGE})
        for owner in (BUSY, RARE)
        for market in (None, BUSY_MARKET, RARE_MARKET)
        for status in (None, "open", "waiting", "history")
    ),
    *(
        ("private_trades", (owner, PAGE), {"market": market})
        for owner in (BUSY, RARE)
        for market in (None, BUSY_MARKET, RARE_MARKET)
    ),
    *(
        (name, arguments, {})
        for name, *arguments in [
            ("account_trades", BUSY, RARE_MARKET, PAGE),
            ("account_trades", RARE, BUSY_MARKET, PAGE),
            ("block", 2),
            ("block_by_cid", b"block 2"),
            ("candles", BUSY_MARKET, "1d", 0, 2**60, PAGE),
            ("chat", "rare"),
            ("daily_closes", BUSY_MARKET, 0, PAGE),
            ("flows", BUSY, 0, PAGE),
            ("gapless_candles", BUSY_MARKET, "1d", 0, 2**60, PAGE),
            ("gapless_candles", RARE_MARKET, "1m", None, 2**60, PAGE),
            ("given_withdrawals", OTHER, PAGE),
            ("given_withdrawals", OTHER, PAGE, (EARLY, 0)),
            ("heights", 1, 2**60, PAGE),
            ("key_at", BUSY, b"key", DAY_MS),
            ("key_changes", 2**60, PAGE),
            ("last_day", RARE_MARKET, EARLY * DAY_MS),
            ("mark", "mark 2"),
            ("mark_between", "a", "z"),
            ("merged_order", BUSY, BUSY_MARKET, 100),
            ("merged_order", BUSY, BUSY_MARKET, "2"),
            ("newest",),
            ("newest_candles", BUSY_MARKET, "1d", 2**60, PAGE),
            ("oldest",),
            ("opening_balances", BUSY, 0, PAGE),
            ("order", BUSY_MARKET, 100),
            ("own_withdrawals", BUSY, PAGE, (EARLY, 0)),
            ("own_withdrawals", RARE, PAGE),
            ("price_before", BUSY_MARKET, EARLY * DAY_MS),
            ("recent_orders", BUSY, PAGE),
            ("rejections", source(2, 0), PAGE),
            ("role_at", "#room", BUSY, DAY_MS),
            ("rollup", 2),
            ("rollup_changes", 2),
            ("rollup_withdrawals", 2, PAGE),
            ("rollups", PAGE, EARLY),
            ("room_at", "#room", DAY_MS),
            ("room_changes", 2**60, PAGE),
            ("sequenced", 2, 4),
            ("traded_markets", BUSY),
            ("traded_markets", RARE),
            ("trades", RARE_MARKET, PAGE),
            ("transaction", source(2, 0)),
            ("transactions_at", 2, PAGE),
            ("unsettled_rollups", 2 * EARLY, 0),
            ("withdrawals", BUSY, PAGE, (EARLY, 0)),
            ("withdrawals_above", [10], BUSY, PAGE),
            ("withdrawals_above", [10], RARE, PAGE),
        ]
    ),
]
WITHOUT_CASES = {
    "chat_rooms",  # reads the kept messages, whose number is limited, when a node starts
    *("find", "page", "rows_after", "distinct"),  # search the table index that they are given
}


class Counting(Files):
    """Files with one connection each, whose steps can be counted."""

    has_shared_memory = False

    def __init__(self):
        self.steps = count()

    def connect(self, path):
        connection = super().connect(path)
        connection.set_progress_handler(lambda: next(self.steps) < 0, 1)
        return connection


def record_of(height):
    time_ms, name, is_early = height * DAY_MS, source(height, 0), height <= EARLY
    places = [(BUSY, BUSY_MARKET)]
    if is_early:
        places += [(BUSY, RARE_MARKET), (RARE, BUSY_MARKET), (RARE, RARE_MARKET)]
    ids = count(100 * height)
    orders = [
        storage.OrderRow(next(ids), owner, market, 1, 9, 5, 0, status, str(height), name, height)
        for owner, market in places
        for status in (("open", "waiting", "filled") if is_early else ("filled",))
    ]
    return storage.ChainRecord(
        storage.BlockRow(height, b"block %d" % height, b"batch", time_ms, bytes(32)),
        orders=orders,
        closed=[
            storage.OrderClosed(row.market, row.order, "filled")
            for row in orders
            if row.status == "filled"
        ],
        trades=[
            storage.TradeRow(market, next(ids), time_ms, height, 9, 1, 1, owner, OTHER, height, 2)
            for owner, market in places
        ],
        private_trades=[
            storage.PrivateTradeRow(1, market, time_ms, height, 9, 1, 1, owner, OTHER)
            for owner, market in places
        ],
        transactions=[storage.TransactionRow(name, height, 0, "executed", "", height)],
        rejections=[storage.RejectionRow(name, 0, "E205", "")],
        keys=[storage.KeyRow(BUSY, b"key", time_ms, 1, time_ms, height)],
        rooms=[storage.RoomRow("#room", height, time_ms, 0, BUSY, 0, 0, b"")],
        rollups=[rollup_of(height)],
        unsettled=[(height, b"changes")] if is_early else [],
        withdrawals=[
            storage.WithdrawalRow(height, 0, BUSY, 0, 100 - height % 7),
            storage.WithdrawalRow(height, 1, RARE, 0, 100 if is_early else 1),
        ],
        given=[] if height == 1 else [storage.GivenRow(OTHER, height, 1)],
        opening_balances=[storage.OpeningBalanceRow(time_ms, BUSY, 0, 1)],
        flows=[storage.FlowRow(time_ms, BUSY, 0, 1, 1, height)],
        marks=[(f"mark {height}", b"value")],
    )


def grow(index, heights):
    index.record_executed([record_of(height) for height in heights])
    index.record_chat(
        [storage.ChatRow("rare" if at <= EARLY else "busy", b"%d" % at, 1, b"") for at in heights]
    )


def steps_of_cases(index, medium):
    """The steps with one run in each deferred index; each further run adds one seek."""
    found = []
    with index.history.current().writer.transaction() as connection:
        for deferred in DEFERRED:
            rows = connection.execute(f"SELECT count(*) FROM {deferred.table}").get
            with patch.object(_runs, "RUN_ROWS", rows):
                assert _runs.Runs(deferred).extend(connection)
    for name, arguments, options in CASES:
        medium.steps = count()
        assert getattr(index, name)(*arguments, **options), (name, arguments)
        found.append(next(medium.steps))
    return found


def steps_at(age, folder):
    medium = Counting()
    with closing(Index.open(folder / f"{age}.db", NETWORK, medium=medium)) as index:
        grow(index, range(1, age))
        return steps_of_cases(index, medium)


@pytest.mark.long
def test_no_query_takes_more_steps_at_ten_times_the_age(tmp_path, monkeypatch):
    monkeypatch.setattr(_order_queries, "QUERY_ROWS_MAX", AGE // 2)  # for `recent_orders`
    monkeypatch.setattr(recent, "RECENT_ROWS_MAX", 0)
    young, old = steps_at(AGE, tmp_path), steps_at(10 * AGE, tmp_path)
    compared = zip(CASES, young, old, strict=True)
    assert [(case, few, many) for case, few, many in compared if many > 1.1 * few] == []


def test_every_query_has_a_case():
    public = {
        name
        for name in (*dir(Queries), *dir(queries.HistoryQueries), "sequenced")
        if not name.startswith("_")
    }
    assert public - WITHOUT_CASES == {name for name, _, _ in CASES}


@pytest.mark.parametrize("owner", [BUSY, RARE], ids=["large", "mostly small"])
def test_large_withdrawals_are_the_same_from_either_index(index, owner):
    grow(index, range(1, AGE))
    large = [row for row in index.withdrawals(owner, AGE) if row.units > 95]
    for limit in 1, PAGE, AGE:
        assert index.withdrawals_above([95], owner, limit) == large[:limit]
        assert index.withdrawals_above([95], owner, limit, large[0][:2]) == large[1 : limit + 1]
