"""A node's market data, streams and valuations see the pools."""

import httpx
import pytest

from outcry.features.amm.types.events import Converted
from tests.features.amm.traders import MARKET, USD, convert, provide
from tests.node.api.api_promise import LIQUIDITY_PATHS, breaches


def test_each_answer_has_the_shape_that_the_document_declares(outcry_node, connect):
    trader = connect()
    provide(trader)
    trader.confirm(trader.liquidity.set_cover(MARKET, 100))
    trader.confirm(trader.liquidity.fund_reward(MARKET, "USD", 100, 1))
    outcry_node.advance(1)
    with httpx.Client(base_url=outcry_node.url, trust_env=False) as client:
        document = client.get("/v1/openapi.json").json()
        for path in LIQUIDITY_PATHS:
            url = path.format(symbol=MARKET, address=trader.wallet.address)
            answer = client.get(url, params={"markets": "0,1"} if "depths" in url else {}).json()
            [declared] = document["paths"][path]["get"]["responses"]["200"]["content"].values()
            assert all(answer.values())
            assert not [*breaches(declared["schema"], answer, document["components"]["schemas"])]


def test_trades_with_a_pool_are_in_results_candles_and_statistics(connect):
    trader = connect()
    provide(trader)
    [placed] = trader.order_result(trader.buy(MARKET, 500)).placed
    trades, [candle] = trader.trades(MARKET), trader.candles(MARKET)
    [day] = trader.market_statistics(MARKET)
    assert {trade.maker_order for trade in trades} == {0}
    assert sum(fill.size for fill in placed.fills) == placed.order.filled == candle.volume == 50_000
    assert day.bid[0] < day.last == candle.close == trades[0].price <= day.ask[0]
    assert len(trader.account_fills(trader.address)) == len(trades)


@pytest.mark.exhaustive
@pytest.mark.parametrize("group", [None, "0.001"])
def test_the_book_s_stream_follows_each_change_of_liquidity(connect, group):
    trader = connect()
    with trader.stream("book", market=MARKET, **({"group": 10} if group else {})) as updates:
        next(updates)
        for change in (
            lambda: provide(trader),
            lambda: convert(trader, 100, "USD", "XOM"),
            lambda: trader.confirm(trader.liquidity.remove(1)),
        ):
            change()
            update, book = next(updates), trader.book(MARKET, group=group)
            assert not update.is_snapshot  # a wrong checksum would bring a snapshot
            assert (update.book.bids, update.book.asks) == (book.bids, book.asks)


@pytest.mark.long
def test_streams_tell_a_conversion_and_its_trades(connect):
    trader = connect()
    provide(trader)
    with (
        trader.stream("account", account=trader.wallet.address) as updates,
        trader.tape(MARKET, after=0) as trades,
    ):
        next(updates)
        convert(trader, 100, "XOM", "USD")
        assert next(trades).maker_order == 0
        assert [one.given for one in next(updates).events_of(Converted)] == [10**10]


@pytest.mark.long
def test_an_owner_s_value_stays_while_money_goes_through_pools(outcry_node, connect):
    trader, other = connect(XOM=10_000, USD=20_000), connect()
    provide(other)
    convert(other, 1, "USD", "XOM")
    for change in (
        lambda: provide(trader),
        lambda: trader.confirm(trader.liquidity.set_cover(MARKET, 5_000)),
        lambda: trader.confirm(trader.liquidity.remove(2)),
        lambda: provide(trader),
    ):
        outcry_node.advance(86_400, step=86_400)
        change()
    url = f"{outcry_node.url}/v1/owners/{trader.wallet.address}/value"
    values = [point["value"] for point in httpx.get(url, trust_env=False).json()["points"]]
    assert values[-5:] == pytest.approx([30_030 * USD] * 5, rel=0.001)
