"""What aggregators and charts read from a node that has traded on two days."""

from decimal import Decimal
from types import SimpleNamespace

import httpx
import pytest

from outcry.client import Viewer
from outcry.features.marketdata.service.faults import DayNotRecorded
from outcry.features.marketdata.service.fee_totals import opening_totals
from outcry.features.marketdata.service.tables import TABLES, OpeningFeesRow
from outcry.node.api.application import DOCUMENT
from outcry.node.api.route import JSON
from outcry.primitives.text.intervals import DAY_MS
from outcry.storage import BlockRow, ChainRecord, Index
from outcry.testing import local_node
from tests.features.marketdata.trading import PERPETUAL, SPOT, advance_to_next, trade, traders
from tests.node.api.api_promise import breaches

DAY_S = DAY_MS // 1_000


@pytest.fixture(scope="module")
def api():
    """One trade two days ago, no block yesterday, and three trades today."""
    with (
        local_node() as node,
        traders(node) as (maker, taker),
        httpx.Client(base_url=node.url, trust_env=False, timeout=None) as client,
    ):
        first_s = advance_to_next(node, DAY_MS) // 1_000
        trade(maker, taker, SPOT, "buy", "100", "1")
        node.advance(2 * DAY_S, step=2 * DAY_S)
        node.advance(12)
        trade(maker, taker, SPOT, "buy", "20", "1.02")
        trade(maker, taker, SPOT, "sell", "10", "1.01")
        trade(maker, taker, PERPETUAL, "buy", "0.25", "60000.5")
        for side, price in ("buy", "0.99"), ("buy", "0.98"), ("sell", "1.03"):
            maker.confirm(maker.batch([maker.order(SPOT, side, "15", price)]))
        yield SimpleNamespace(client=client, first_s=first_s, today_s=first_s + 2 * DAY_S)


def read(api, path, **query):
    """Return an answer that has exactly one of the shapes that OpenAPI promises."""
    answer = api.client.get(f"/v1/{path}", params=query).raise_for_status().json()
    schema = DOCUMENT["paths"][f"/v1/{path}"]["get"]["responses"]["200"]["content"][JSON]["schema"]
    shapes, choices = DOCUMENT["components"]["schemas"], schema.get("oneOf", [schema])
    assert sum(not any(breaches(choice, answer, shapes)) for choice in choices) == 1
    return answer


def by(key, rows):
    return {row[key]: row for row in rows}


def values(row, names):
    return " ".join(str(row[name]) for name in names.split())


@pytest.mark.long
def test_each_spot_pair_has_a_ticker_of_the_last_day(api):
    pairs, tickers = (by("ticker_id", read(api, f"coingecko/{it}")) for it in ("pairs", "tickers"))
    assert pairs.keys() == tickers.keys() == by("symbol", read(api, "markets")["markets"]).keys()
    tokens = by("symbol", read(api, "tokens")["tokens"])
    assert pairs[SPOT]["base_address"] == tokens["XOM"]["contract"]
    assert values(tickers[SPOT], "base_volume base_currency target_volume") == "30 XOM 30.5"
    assert values(tickers[SPOT], "last_price bid ask high low") == "1.01 0.99 1.03 1.02 1.01"


def test_a_contract_has_open_interest_index_and_funding(api):
    contracts = by("ticker_id", read(api, "coingecko/contracts"))
    found = contracts[PERPETUAL]
    assert values(found, "base_currency last_price target_volume") == "BTC 60000.5 15000.125"
    assert values(found, "open_interest open_interest_usd index_price") == "0.25 15000 60000"
    assert found["funding_rate"] == "0.0001"
    assert api.today_s < found["next_funding_rate_timestamp"] <= api.today_s + 3_600
    assert values(contracts["ETH-PERP"], "last_price bid base_volume") == "None None 0"


@pytest.mark.parametrize(("depth", "bids"), [(0, 2), (1, 1), (2, 1), (4, 2)])
def test_the_depth_of_a_book_counts_both_sides(api, depth, bids):
    book = read(api, "coingecko/orderbook", ticker_id=SPOT, depth=depth)
    assert book["bids"] == [["0.99", "15"], ["0.98", "15"]][:bids]
    assert book["asks"] == [["1.03", "15"]]


def test_trades_are_selected_by_side_time_and_cursor(api):
    def volumes(**query):
        sides = read(api, "coingecko/historical_trades", ticker_id=SPOT, **query)
        return [[one["target_volume"] for one in sides[side]] for side in ("buy", "sell")]

    assert volumes(limit=0) == [["20.4", "100"], ["10.1"]]
    assert volumes(type="sell") == volumes(after=2) == [[], ["10.1"]]
    assert volumes(start_time=api.today_s, limit=1) == [["20.4"], []]
    assert volumes(end_time=1_000 * api.today_s) == [["100"], []]


def test_days_have_their_own_volumes_and_add_up_to_all_fees(api):
    days = [read(api, "statistics/daily", day=api.first_s + it * DAY_S + 5) for it in range(3)]
    assert days[2] == read(api, "statistics/daily")
    assert [day["complete"] for day in days] == [True, True, False]
    assert [[values(it, "kind quote_volume trades") for it in day["volumes"]] for day in days] == [
        ["spot 100 1"],
        [],
        ["spot 30.5 2", "perpetual 15000.125 1"],
    ]
    assert (by("token", days[0]["fees"])["XOM"]["collected"], days[1]["fees"]) == ("0.2", [])
    tokens = read(api, "tokens")["tokens"]
    for token, total in zip(tokens, read(api, "fees")["collected"], strict=True):
        rows = [row for day in days for row in day["fees"] if row["token"] == token["symbol"]]
        for share in "collected", "validators", "fund", "company":
            assert (
                sum(Decimal(row[share]) for row in rows) * 10 ** token["decimals"] == total[share]
            )


async def test_the_sdk_reads_today_and_an_earlier_day(api):
    async with Viewer.connect(str(api.client.base_url)) as viewer:
        today, first = await viewer.marketdata.daily(), await viewer.marketdata.daily(api.first_s)
    assert (today.complete, first.complete) == (False, True)
    assert [one.quote_volume for one in first.volumes] == ["100"]


def test_a_day_before_the_network_is_empty_and_a_future_one_is_refused(api):
    assert values(read(api, "statistics/daily", day="2020-01-01"), "volumes fees") == "[] []"
    answer = api.client.get("/v1/statistics/daily", params={"day": api.today_s + DAY_S})
    assert (answer.status_code, answer.json()["error"]["code"]) == (404, "E014")
    assert "earlier day" in answer.json()["error"]["next"]


def test_a_day_whose_beginning_the_node_has_missed_is_refused(tmp_path):
    row = OpeningFeesRow(9 * DAY_MS, 9 * DAY_MS - 1, b'{"0":[0,0,0,%d]}' % 2**70)
    with Index.open(tmp_path / "index.db", bytes(32), tables=TABLES) as index:
        block = BlockRow(0, b"block", b"batch", row.time_ms, bytes(32))
        index.record_block(ChainRecord(block).with_rows([row]))
        assert opening_totals(index, 9 * DAY_MS)[0].company == 2**70
        with pytest.raises(DayNotRecorded):
            opening_totals(index, 8 * DAY_MS)


def test_a_chart_finds_a_market_and_draws_it_in_every_resolution(api):
    (match,) = read(api, "udf/search", query="btc/p", type="swap", exchange="", limit=30)
    assert read(api, "udf/search", query="btc/p", type="spot") == []
    symbol, now = read(api, "udf/symbols", symbol=match["full_name"]), read(api, "udf/time")
    assert values(symbol, "ticker minmov pricescale volume_precision") == "BTC-PERP 1 10 3"
    for resolution in read(api, "udf/config")["supported_resolutions"]:
        bars = read(api, "udf/history", symbol=PERPETUAL, resolution=resolution, to=now + 1)
        assert values(bars, "s c v") == "ok [60000.5] [0.25]"


def test_a_chart_is_led_across_a_gap_to_the_first_bar(api):
    def bars(start, end, **more):
        return read(
            api, "udf/history", symbol=SPOT, resolution="D", to=end, **{"from": start}, **more
        )

    today = api.today_s
    assert values(bars(today, today + 1), "t o h l c") == f"[{today}] [1.02] [1.02] [1.01] [1.01]"
    assert bars(today - DAY_S, today) == {"s": "no_data", "nextTime": api.first_s}
    assert bars(today, today + 1, countback=5_000)["t"] == [api.first_s, today]
    assert bars(-DAY_S, api.first_s) == bars(-1, -DAY_S) == {"s": "no_data"}


@pytest.mark.parametrize("symbol", ["NO-PE", "", "NASDAQ:XOM-USD"])
def test_an_unknown_symbol_is_an_error_of_the_protocol(api, symbol):
    error = {"s": "error", "errmsg": "unknown_symbol"}
    assert read(api, "udf/symbols", symbol=symbol) == error
    assert read(api, "udf/history", symbol=symbol, resolution="1", to=1) == error
