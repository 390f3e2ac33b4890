"""A node's market data, streams and valuations see the pools."""

import pytest

from tests.features.amm.traders import MARKET, provide


@pytest.mark.long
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
