"""Candles, statistics and merged books, as a real server tells them."""

from datetime import UTC, datetime
from typing import get_args

import httpx
import pytest

from outcry.answers.markets import Interval
from outcry.client import Viewer
from outcry.primitives.text.intervals import interval_start
from outcry.storage import INTERVALS_MS
from tests.node.api.api_client import connected
from tests.node.api.api_world import CALL, MARKET, Trader, buy, sell
from tests.node.api.test_api_stream import serving

TICK_UNITS = 100
NOTHING = {
    "last": None,
    "open": None,
    "high": None,
    "low": None,
    "change_ppm": None,
    "volume": 0,
    "quote_volume": 0,
    "trades": 0,
    "bid": None,
    "ask": None,
}


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path) as world:
        world.alice, world.bob = Trader(1), Trader(2)
        await world.fund(world.alice, world.bob)
        url = world.url.replace("ws://", "http://").removesuffix("/v1/stream")
        async with httpx.AsyncClient(base_url=url, trust_env=False) as client:
            world.client = client
            yield world


async def read(world, path):
    answer = await world.client.get(path)
    assert answer.status_code == 200, answer.text
    return answer.json()


def test_every_interval_that_is_kept_can_be_asked_for():
    assert get_args(Interval) == tuple(INTERVALS_MS)


async def test_a_trade_is_in_the_candle_of_every_interval(world):
    await world.do(world.alice, sell(200, 5))
    await world.do(world.bob, buy(200, 3))
    for interval, length in INTERVALS_MS.items():
        path = f"/v1/markets/{MARKET}/candles?interval={interval}"
        (candle,) = (await read(world, path))["candles"]
        assert candle["start_ms"] == interval_start(world.node.exchange.time_ms, length)
        assert (candle["volume"], candle["quote_volume"]) == (3, 3 * 200 * TICK_UNITS)


async def test_statistics_are_of_the_last_day(world):
    await world.do(world.alice, buy(90, 5), sell(200, 5), sell(250, 5))
    await world.do(world.bob, buy(250, 7))
    await world.do(world.bob, sell(90, 1))
    now_ms = world.node.exchange.time_ms
    expected = {
        "market": MARKET,
        "from_ms": (now_ms // 60_000 - 1_439) * 60_000,
        "last": 90,
        "open": 200,
        "high": 250,
        "low": 90,
        "change_ppm": -550_000,
        "volume": 8,
        "quote_volume": (5 * 200 + 2 * 250 + 90) * TICK_UNITS,
        "trades": 3,
        "bid": [90, 4],
        "ask": [250, 3],
    }
    assert await read(world, f"/v1/markets/{MARKET}/statistics") == expected
    found = (await read(world, "/v1/markets/statistics"))["statistics"]
    assert found[0] == expected
    assert [item["market"] for item in found] == [MARKET, "ETH-USD", CALL]
    assert {name: found[1][name] for name in NOTHING} == NOTHING


async def test_statistics_of_a_quiet_day_keep_the_last_price(world, monkeypatch):
    await world.do(world.alice, sell(200, 5))
    await world.do(world.bob, buy(200, 5))
    monkeypatch.setattr("tests.node.api.api_world.BLOCK_MS", 2 * 86_400_000)
    await world.block()
    found = await read(world, f"/v1/markets/{MARKET}/statistics")
    assert {name: found[name] for name in NOTHING} == NOTHING | {"last": 200}


async def test_statistics_are_followed(world):
    async with connected(world) as client:
        told = await client.subscribe("statistics", market=MARKET)
        assert {name: told["data"][name] for name in NOTHING} == NOTHING
        await world.do(world.alice, sell(200, 5))
        await world.do(world.bob, buy(200, 2))
        while not (told := await client.hear())["data"]["trades"]:
            pass
        assert (told["data"]["last"], told["data"]["volume"]) == (200, 2)
        assert told["data"] == await read(world, f"/v1/markets/{MARKET}/statistics")


async def test_a_book_is_merged_into_steps(world):
    await world.do(world.alice, buy(99, 1), buy(95, 2), buy(94, 4), sell(100, 8), sell(101, 16))
    whole = await read(world, f"/v1/markets/{MARKET}/book")
    merged = await read(world, f"/v1/markets/{MARKET}/book?group=5")
    assert (merged["bids"], merged["asks"]) == ([[95, 3], [90, 4]], [[100, 8], [105, 16]])
    assert (whole["group"], merged["group"], merged["partial"]) == (1, 5, False)
    assert merged["checksum"] == whole["checksum"]


async def test_the_last_candle_of_a_quiet_market_is_shown(world):
    await world.do(world.alice, sell(200, 5))
    await world.do(world.bob, buy(200, 3))
    traded_ms = world.node.exchange.time_ms
    later = f"to={traded_ms + 90 * 86_400_000}"
    (candle,) = (await read(world, f"/v1/markets/{MARKET}/candles?limit=1&{later}"))["candles"]
    assert candle["start_ms"] == traded_ms // 60_000 * 60_000


async def test_the_sdk_takes_times_in_every_form(world):
    await world.do(world.alice, sell(200, 5))
    await world.do(world.bob, buy(200, 3))
    now = datetime.fromtimestamp(world.node.exchange.time_ms / 1_000, UTC)
    async with Viewer.connect(str(world.client.base_url)) as viewer:
        for begin in now.date().isoformat(), now.replace(second=0, microsecond=0):
            (candle,) = await viewer.candles(MARKET, start_ms=begin, end_ms=now)
            assert candle.volume == 3
        with pytest.raises(ValueError, match="no time zone"):
            await viewer.candles(MARKET, start_ms=now.replace(tzinfo=None))


async def test_a_time_is_understood_in_every_form_or_refused_with_the_reason(world):
    await world.do(world.alice, sell(200, 5))
    await world.do(world.bob, buy(200, 3))
    hour = datetime.fromtimestamp(world.node.exchange.time_ms // 3_600_000 * 3_600, UTC)
    begin = int(hour.timestamp())
    path = f"/v1/markets/{MARKET}/candles?interval=1h&from="
    for form in (begin, begin * 10**3, begin * 10**6, begin * 10**9, f"{hour:%Y-%m-%dT%H:%M}Z"):
        (candle,) = (await read(world, f"{path}{form}"))["candles"]
        assert candle["start_ms"] == begin * 1_000
    for form in (86_400, "yesterday"):
        answer = await world.client.get(f"{path}{form}")
        assert answer.status_code == 400
        assert "write 2026-01-05T10:00:00Z" in answer.text
