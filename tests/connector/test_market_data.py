"""The public side of Binance's APIs, against a node in this process."""

import json
import random

import pytest

from outcry.client import Viewer
from outcry.connector.market_data import klines
from tests.connector.bot import Refused

SPOT, FUTURES = ("XOM-USD", "/api/v3", "/stream/ws"), ("XOM-PERP", "/fapi/v1", "/fstream/ws")
both = pytest.mark.parametrize(("market", "api", "ws"), [SPOT, FUTURES], ids=["spot", "futures"])
pytestmark = pytest.mark.long
MINUTE_MS = 60_000
UPGRADE = {
    "Connection": "Upgrade",
    "Upgrade": "websocket",
    "Sec-WebSocket-Version": "13",
    "Sec-WebSocket-Key": 22 * "A" + "==",
}


async def trade(maker, taker, market, size, price):
    await maker.confirm(await maker.sell(market, size, price))
    await taker.confirm(await taker.buy(market, size))


def numbers(row, *keys):
    return [float(row[key]) for key in keys]


@both
async def test_any_snapshot_and_the_later_events_give_the_book(bot, maker, market, api, ws):
    """Orders come and go faster than events, so snapshots show levels that no event ends with."""
    snapshots, events = [await bot.get(f"{api}/depth", symbol="XOMUSD")], []
    async with bot.socket(f"{ws}/xomusd@depth@500ms") as socket:
        await maker.confirm(await maker.buy(market, 1, "0.96"))
        events.append(await socket.receive_json())
        for turn in range(6):
            await maker.confirm(await maker.cancel_all())
            await maker.confirm(await maker.buy(market, random.randint(1, 9), f"0.99{turn}"))
            snapshots.append(await bot.get(f"{api}/depth", symbol="XOMUSD"))
        while events[-1]["u"] < snapshots[-1]["lastUpdateId"]:
            events.append(await socket.receive_json())

    for snapshot in snapshots:
        bids, update_id = dict(snapshot["bids"]), snapshot["lastUpdateId"]
        for event in (one for one in events if one["u"] > update_id):
            assert event["U"] <= update_id + (api == "/api/v3")
            bids, update_id = bids | dict(event["b"]), event["u"]
        assert [[*level] for level in bids.items() if float(level[1])] == snapshots[-1]["bids"]
    assert [one.get("pu", one["U"] - 1) for one in events[1:]] == [one["u"] for one in events[:-1]]


@both
async def test_the_best_levels_have_all_decimal_places(bot, maker, market, api, ws):
    await maker.confirm(await maker.buy(market, 3, "0.99"))
    listed = {one["symbol"]: one for one in (await bot.get(f"{api}/exchangeInfo"))["symbols"]}
    price = "0.99".ljust(len(listed["XOMUSD"]["filters"][0]["tickSize"]), "0")
    best = await bot.get(f"{api}/ticker/bookTicker", symbol="XOMUSD")
    assert (best["bidPrice"], numbers(best, "bidQty", "askQty")) == (price, [3, 0])
    async with bot.socket(f"{ws}/xomusd@bookTicker") as socket:
        assert (await socket.receive_json())["b"] == price
    async with bot.socket(f"{ws}/xomusd@depth5") as socket:
        top = await socket.receive_json()
        assert top["bids" if api == "/api/v3" else "b"] == [[price, best["bidQty"]]]


async def test_trades_are_selected_by_id_and_by_time(outcry_node, bot, maker, owner):
    for size in (1, 2, 3):
        await trade(maker, owner, "XOM-USD", size, 1)
        outcry_node.advance(1)

    async def ids(**query):
        return [one["a"] for one in await bot.get("/api/v3/aggTrades", symbol="XOMUSD", **query)]

    second, third = await bot.get("/api/v3/trades", symbol="XOMUSD", limit=2)
    assert (second["id"], third["quoteQty"], third["isBuyerMaker"]) == (2, "3", False)
    assert await ids(fromId=0, limit=2) == await ids(startTime=1, limit=2) == [1, 2]
    assert await ids(fromId=3) == [3]
    assert await ids(fromId=2**62) == await ids(startTime=2**62) == await ids(endTime=0) == []
    assert await ids(startTime=second["time"], endTime=second["time"]) == [2]
    assert await ids(fromId=1, startTime=second["time"]) == [2, 3]
    assert await ids(fromId=3, startTime=second["time"]) == [3]
    microseconds = 1_000 * second["time"]
    assert await ids(startTime=microseconds, endTime=microseconds + 999) == [2]
    assert await ids(startTime=microseconds + 1) == [3]


async def test_markets_are_selected_by_their_permissions(bot):
    async def count(permissions):
        return len((await bot.get("/api/v3/exchangeInfo", permissions=permissions))["symbols"])

    assert await count(None) == await count("SPOT") == await count('["MARGIN","SPOT"]') > 0
    assert await count("MARGIN") == await count("NO_SPOT") == await count('["MARGIN"]') == 0


async def test_times_in_microseconds_and_unknown_options_of_a_socket_are_refused(bot):
    async def code(path, **headers):
        return (await bot.http.get(bot.url + path, headers=headers)).json().get("code")

    assert await code("/api/v3/time", **{"X-MBX-TIME-UNIT": "millisecond"}) is None
    assert await code("/api/v3/time", **{"X-MBX-TIME-UNIT": "MICROSECOND"}) == -1130
    for query, refusal in ("timeUnit=microsecond", -1130), ("responseFormat=sbe", -1103):
        for path in "/stream/ws/xomusd@trade", "/ws-api/v3":
            assert await code(f"{path}?{query}", **UPGRADE) == refusal
    async with bot.socket("/ws-api/v3?timeUnit=MILLISECOND&returnRateLimits=false") as socket:
        await socket.send_json({"id": 1, "method": "ping"})
        assert (await socket.receive_json())["status"] == 200


@both
@pytest.mark.usefixtures("outcry_node")
async def test_a_ticker_sums_up_the_day(bot, maker, owner, market, api, ws):
    await trade(maker, owner, market, 10, 1)
    await trade(maker, owner, market, 30, "1.02")
    day = await bot.get(f"{api}/ticker/24hr", symbol="XOMUSD")
    assert numbers(day, "openPrice", "lastPrice", "weightedAvgPrice") == [1, 1.02, 1.015]
    assert numbers(day, "priceChangePercent", "lastQty", "quoteVolume") == [2, 30, 40.6]
    assert numbers(day, "firstId", "lastId", "count") == [1, 2, 2]
    assert (await bot.get(f"{api}/ticker/price", symbol="XOMUSD"))["price"] == day["lastPrice"]
    async with bot.socket(f"{ws}/!miniTicker@arr") as socket:
        events = {one["s"]: one for one in await socket.receive_json()}
    assert numbers(events["XOMUSD"], "c", "v") == [1.02, 40]


@pytest.mark.usefixtures("outcry_node")
async def test_a_ticker_leaves_out_a_trade_made_while_it_is_read(bot, maker, owner, monkeypatch):
    read = Viewer.market_statistics

    async def read_and_trade(viewer, market):
        statistics = await read(viewer, market)
        await trade(maker, owner, market, 30, "1.02")
        return statistics

    await trade(maker, owner, "XOM-USD", 10, 1)
    monkeypatch.setattr(Viewer, "market_statistics", read_and_trade)
    day = await bot.get("/api/v3/ticker/24hr", symbol="XOMUSD")
    assert numbers(day, "lastPrice", "lastQty", "firstId", "lastId", "count") == [1, 10, 1, 1, 1]


async def test_each_candle_closes_once_even_without_trades(outcry_node, bot, maker, owner):
    await trade(maker, owner, "XOM-USD", 5, "1.01")
    async with bot.socket("/stream/ws/xomusd@kline_1m") as socket:
        seen = [(await socket.receive_json())["k"]]
        outcry_node.advance(120, step=30)
        while seen[-1]["t"] < seen[0]["t"] + 2 * MINUTE_MS:
            seen.append((await socket.receive_json())["k"])
    assert [numbers(one, "c", "v") for one in seen if one["x"]] == [[1.01, 5], [1.01, 0]]


async def test_candles_go_on_over_two_pages(outcry_node, bot, maker, owner, monkeypatch):
    await trade(maker, owner, "XOM-USD", 5, 1)
    outcry_node.advance(300, step=60)
    query = {"symbol": "XOMUSD", "interval": "1m"}
    whole = await bot.get("/api/v3/klines", **query)
    assert [row[0] - whole[0][0] for row in whole] == [*range(0, 6 * MINUTE_MS, MINUTE_MS)]
    assert await bot.get("/api/v3/klines", **query, startTime=2**62) == []
    monkeypatch.setattr(klines, "ROWS_ITEMS_MAX", 3)
    query["limit"] = 5
    assert await bot.get("/api/v3/klines", **query) == whole[1:]
    assert await bot.get("/api/v3/klines", **query, startTime=0) == whole[:5]
    assert await bot.get("/api/v3/klines", **query, startTime=0, endTime=whole[2][0]) == whole[:3]


async def test_futures_have_marks_and_open_interest(outcry_node, bot, maker, owner):
    await trade(maker, owner, "BTC-PERP", "0.01", 60_000)
    outcry_node.set_price("BTC", 60_100)
    interest = await bot.get("/fapi/v1/openInterest", symbol="BTCUSD")
    marks = await bot.get("/fapi/v1/markPriceKlines", symbol="BTCUSD", interval="1m")
    indexes = await bot.get("/fapi/v1/indexPriceKlines", pair="BTCUSD", interval="1m")
    async with bot.socket("/fstream/ws/btcusd@markPrice@1s") as socket:
        event = await socket.receive_json()
    assert float(interest["openInterest"]) == 0.01
    assert (marks[-1][4], indexes[-1][4]) == (event["p"], event["i"])
    assert float(event["i"]) == 60_100


async def test_each_minute_pays_a_sixtieth_of_the_announced_rate(outcry_node, bot, owner):
    outcry_node.advance(3_600 - outcry_node.time_ms / 1_000 % 3_600, step=3_600)
    outcry_node.advance(200, step=5)  # the market reopens; it pays nothing while it is halted
    announced = await bot.get("/fapi/v1/premiumIndex", symbol="BTCUSD")
    outcry_node.advance(3_600, step=3_600)
    due = announced["nextFundingTime"]
    [paid] = await bot.get("/fapi/v1/fundingRate", symbol="BTCUSD", startTime=due, endTime=due)
    minutes = sum(one.rate_ppm > 0 for one in await owner.perpetuals.funding("BTC-PERP"))
    assert announced["lastFundingRate"] == "0.0000125"
    assert float(paid["fundingRate"]) == pytest.approx(0.0000125 * minutes / 60, rel=1e-4)


async def test_requests_that_cannot_be_served_get_binances_codes(bot):
    for path, query, code in [
        ("klines", {"interval": "1M"}, -1120),
        ("klines", {"interval": "1d", "timeZone": "8"}, -1130),
        ("klines", {"interval": "1m", "limit": 1_501}, -1130),
        ("depth", {"symbol": "NOSUCH"}, -1121),
        ("ticker/24hr", {"symbols": json.dumps(["XOMUSD"])}, -1128),
        ("ticker/price", {"symbol": None, "symbols": "[]"}, -1130),
        ("exchangeInfo", {"symbol": None, "permissions": "NOT_SPOT!"}, -1130),
        ("exchangeInfo", {"permissions": "SPOT"}, -1128),
        ("depth", {"symbolStatus": "HALT"}, -1103),
        ("avgPrice", {}, -1020),
    ]:
        with pytest.raises(Refused) as refusal:
            await bot.get(f"/api/v3/{path}", **{"symbol": "XOMUSD"} | query)
        assert refusal.value.code == code
