"""The newest fills are found without reading the others."""

from dataclasses import replace

from outcry.node.api.routes.fills import FillReader
from outcry.storage import TradeRow
from tests.postgresql import on_both
from tests.storage.history.plans import plan_of

MAKER, TAKER = b"m" * 20, b"t" * 20


@on_both
def test_many_markets_do_not_multiply_the_rows_that_are_read(index, record_of, monkeypatch):
    markets, each, limit = 20, 150, 200
    for height in range(markets):
        record, market = record_of(height), 10 + height * 7 % markets
        terms = record.trades[0].time_ms, height, 100, 1, 1, MAKER, TAKER, 1, 2
        trades = [TradeRow(market, 1 + number, *terms) for number in range(each)]
        index.record_block(replace(record, trades=trades))
    rows, many = [], index._fetch

    def counting(*query):
        rows.extend(found := many(*query))
        return found

    monkeypatch.setattr(index, "_fetch", counting)
    fills = FillReader(index, ["BTC-USD"] * 30, markets, limit).read([MAKER], None)
    newest = [(height, number) for height in (19, 18) for number in range(each, 0, -1)]
    assert [(fill.height, fill.number) for fill in fills] == newest[:limit]
    assert len(rows) < 4 * limit


def test_private_trades_in_one_market_are_found_by_an_index(index):
    plan = str(plan_of(index, lambda: index.private_trades(MAKER, 10, market=1)))
    assert "owner=? AND market=?" in plan
    assert "taker=? AND market=?" in plan
