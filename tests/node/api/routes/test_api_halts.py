"""A market with a band, as a real server shows it before, during and after a halt."""

import pytest

from outcry.cli.order.parents import parent_row
from outcry.exchange.types.actions import Conditional, Lifetime, Trigger
from outcry.exchange.types.genesis import MarketRules
from outcry.node.api.routes.markets import rule_text
from tests.node.api.api_client import connected
from tests.node.api.api_people import BAND_RULES
from tests.node.api.api_world import buy, sell
from tests.node.api.routes.test_api_auctions import read, world
from tests.node.api.routes.test_api_orders import trading

__all__ = ["world"]  # a fixture

SYMBOL, NUMBER = "ETH-USD", 1


async def test_a_halt_and_its_end_are_told_and_trades_stay_in_the_band(world):
    path = f"/v1/markets/{SYMBOL}/book"
    await world.do(world.alice, sell(100, 1, market=NUMBER))
    assert (await read(world, path))["band"] is None
    await world.do(world.bob, buy(100, 1, market=NUMBER))
    assert (await read(world, path))["band"] == [90, 110]
    async with connected(world) as client:
        assert (await client.subscribe("book", market=SYMBOL))["data"]["reopens_ms"] == 0
        await world.do(world.alice, sell(115, 3, market=NUMBER))
        await client.hear()
        await world.do(world.bob, buy(118, 5, market=NUMBER))
        reopens_ms = world.node.exchange.time_ms + BAND_RULES.halt_ms
        told = (await client.hear())["data"]
        assert (told["reopens_ms"], told["auction"]["price"]) == (reopens_ms, 118)
        book = await read(world, path)
        assert (book["reopens_ms"], book["band"]) == (reopens_ms, None)
        while world.node.exchange.time_ms < reopens_ms:
            await world.block()
        told = (await client.hear())["data"]
        assert (told["reopens_ms"], told["auction"]) == (0, None)
    trades = (await read(world, f"/v1/markets/{SYMBOL}/trades"))["trades"]
    assert [(trade["price"], trade["size"]) for trade in trades] == [(118, 3), (100, 1)]


async def test_a_stop_loss_that_met_the_band_is_shown_while_it_goes_on(world):
    await world.do(world.alice, sell(100, 1, market=NUMBER))
    await world.do(world.bob, buy(100, 1, market=NUMBER))
    order = sell(0, 3, market=NUMBER, lifetime=Lifetime.IOC, client_id="stop")
    await world.do(world.alice, Conditional(order, Trigger.FALLS, 95, 0, ""))
    async with connected(world) as client, trading(world) as trader:
        await client.subscribe("account", account=world.alice.hex)
        await world.do(world.bob, buy(95, 1, market=NUMBER))
        await world.do(world.alice, sell(95, 1, market=NUMBER))
        events = (await client.hear())["data"]["events"]
        assert [event["type"] for event in events][-2:] == ["triggered", "parent_started"]
        (waiting,) = await trader.parent_orders()
        assert (waiting.kind, waiting.price, waiting.client_id) == ("at-market", 0, "stop")
        row = parent_row(trader, waiting)
        assert (row["price"], row["how"]) == ("market", "as the market's band allows")


async def test_markets_say_when_they_halt(world):
    (market,) = [
        item for item in (await read(world, "/v1/markets"))["markets"] if item["symbol"] == SYMBOL
    ]
    assert (market["band_ppm"], market["halt_ms"], market["opening_ms"]) == (100_000, 3_000, 0)
    assert market["rule"] == rule_text(BAND_RULES)


@pytest.mark.parametrize(
    ("rules", "text"),
    [
        (BAND_RULES, "continuous price-time, halts for 3000 ms 10% away from the last trades"),
        (MarketRules(opening_ms=9), "continuous price-time, opens with an auction after 9 ms"),
    ],
)
def test_a_band_and_an_opening_have_their_words(rules, text):
    assert rule_text(rules) == text
