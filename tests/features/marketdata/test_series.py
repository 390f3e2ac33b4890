"""Gapless candles, candles of mark and index, and hourly funding, from a node to the SDK."""

import msgspec
import pytest

from outcry.answers.markets import GaplessCandlesData
from tests.features.marketdata.trading import SPOT, trade, traders

pytestmark = pytest.mark.long


def test_the_stream_closes_each_candle_once_also_without_trades_or_blocks(outcry_node):
    with (
        traders(outcry_node) as (maker, taker),
        taker.stream("gapless_candles", market=SPOT) as updates,
    ):
        messages = (msgspec.convert(update.data, GaplessCandlesData) for update in updates)
        assert next(messages).current is None
        trade(maker, taker, SPOT, "buy", "10", "1")
        assert next(one for one in messages if one.current).current.trades == 1
        closed = []
        for minutes in 1, 3:
            outcry_node.advance(60 * minutes, step=60 * minutes)
            closed += next(one for one in messages if one.closed).closed
        assert len(closed) == 4
        assert closed == taker.candles(SPOT, gapless=True)[:-1]
