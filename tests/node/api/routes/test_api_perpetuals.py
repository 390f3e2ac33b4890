"""Perpetual markets and their oracle, as a real server shows them over a real exchange."""

import pytest
import trio

from outcry.exchange.types.actions import Lifetime
from outcry.features.perpetuals.service import oracle_routes
from outcry.node.api import recent
from outcry.node.api.recent import KEPT_S_MIN, PAUSE_TIMES_MIN, Recent
from tests.node.api.api_client import connected
from tests.node.api.api_perpetual_world import (
    DOLLAR,
    PATHS,
    PERP,
    PRICE,
    SYMBOL,
    TICK_UNITS,
    open_perpetual,
)
from tests.node.api.api_world import MARKET, buy, sell

ONE = f"/v1/perpetuals/{SYMBOL}"


@pytest.fixture
async def world(tmp_path):
    async with open_perpetual(tmp_path) as world:
        yield world


def examples(world):
    return {
        path: path.format(symbol=SYMBOL, address=world.alice.hex) + query
        for path, query in PATHS.items()
    }


async def test_every_route_answers_what_the_document_promises(world):
    await world.trade(world.alice, world.bob, 100)
    for path in examples(world).values():
        await world.read(path)


async def test_a_market_tells_its_terms_prices_and_open_interest(world):
    await world.trade(world.alice, world.bob, 100)
    found = await world.read(ONE)
    assert (found["id"], found["asset"], found["lot"], found["quote"]) == (3, "BTC", "0.001", "USD")
    assert (found["mark"], found["index"], found["note"]) == (PRICE, PRICE, "")
    assert (found["open_interest"], found["reporting_ppm"]) == (100, 1_000_000)
    assert found["tiers"][1] == {"from_units": 50_000 * DOLLAR, "initial_ppm": 20_000}
    assert (found["collateral"]["symbol"], found["collateral"]["lot_units"]) == ("BTC", 100_000)
    assert (await world.read("/v1/perpetuals"))["markets"][0] == found


async def test_a_market_without_a_price_says_so(world):
    found = await world.read("/v1/perpetuals/ETH-PERP")
    assert (found["state"], found["mark"], found["index"]) == ("halted", None, None)
    assert found["note"].startswith("The market has not opened yet")
    assert "No validator reports a price" in found["note"]


async def test_other_symbols_are_refused_with_the_list_to_look_at(world):
    step = "choose one of /v1/perpetuals"
    assert await world.refusal(f"/v1/perpetuals/{MARKET}/funding") == (404, "E219", step)
    assert await world.refusal("/v1/perpetuals/DOG-PERP") == (404, "E201", "see /v1/perpetuals")
    async with connected(world) as client:
        told = await client.ask(op="subscribe", channel="liquidations", market=MARKET)
        assert (told["error"]["code"], told["error"]["next"]) == ("E219", step)


async def test_lists_of_all_markets_stay_those_of_spot_markets(world):
    spot = [market.symbol for market in world.node.genesis.exchange.markets]
    assert [item["symbol"] for item in (await world.read("/v1/markets"))["markets"]] == spot
    found = (await world.read("/v1/markets/statistics"))["statistics"]
    assert [item["market"] for item in found] == spot


async def test_market_data_and_chat_know_a_perpetual_market(world):
    await world.trade(world.alice, world.bob, 100)
    await world.do(world.bob, sell(PRICE + 5, 7, market=PERP))
    path, notional = f"/v1/markets/{SYMBOL}", 100 * PRICE * TICK_UNITS
    assert (await world.read(f"{path}/book"))["asks"] == [[PRICE + 5, 7]]
    assert [item["size"] for item in (await world.read(f"{path}/trades"))["trades"]] == [100]
    assert (await world.read(f"{path}/candles"))["candles"][0]["quote_volume"] == notional
    assert (await world.read(f"{path}/statistics"))["quote_volume"] == notional
    assert SYMBOL in [room["name"] for room in (await world.read("/v1/rooms"))["rooms"]]
    [said] = await world.node.say([world.alice.say(world.node.network, "long", SYMBOL)])
    assert isinstance(said, bytes)


async def test_too_few_reports_are_explained_with_who_is_missing(world):
    world.report(PRICE, places=range(3))
    note = (await world.until("stale"))["note"]
    assert note.startswith("Only 60% of the validators' power reports a price")
    assert "liquidations, funding and new risk wait" in note
    found, never, _ = (await world.read("/v1/oracle"))["markets"]
    assert (found["note"], found["reporting_ppm"]) == (note, 600_000)
    assert [(item["validator"], item["verdict"]) for item in found["reports"]] == [
        ("v0", "counts"), ("v1", "counts"), ("v2", "counts"), ("v3", "old"), ("v4", "old"),
    ]  # fmt: skip
    assert [item["age_ms"] > 0 for item in found["reports"]] == [False] * 3 + [True] * 2
    assert {(item["verdict"], item["price"], item["power_ppm"]) for item in never["reports"]} == {
        ("none", None, 200_000)
    }


async def test_clients_share_an_answer_with_many_reports(world, monkeypatch):
    monkeypatch.setattr(oracle_routes, "UNCACHED_REPORTS_ITEMS_MAX", 14)
    monkeypatch.setattr(recent, "KEPT_S_MIN", 3_600)
    first = await world.read("/v1/oracle")
    await world.block()
    assert await world.read("/v1/oracle") == first


async def test_validators_have_their_names_where_nobody_stakes(tmp_path):
    async with open_perpetual(tmp_path, staked=False) as world:
        reports = (await world.read("/v1/oracle"))["markets"][0]["reports"]
        assert [item["validator"] for item in reports] == ["v0", "v1", "v2", "v3", "v4"]


@pytest.mark.long
async def test_instalments_are_listed_in_pages_and_show_in_the_history(world):
    await world.trade(world.alice, world.bob, 100)
    while len(found := (await world.read(f"{ONE}/funding"))["instalments"]) < 2:
        assert world.node.exchange.height < 130
        for _ in range(10):
            await world.block()
    newer, older = found
    assert (newer["time_ms"] - older["time_ms"], newer["mark"]) == (60_000, PRICE)
    assert (await world.read(f"{ONE}/funding?before={newer['number']}"))["instalments"] == [older]
    await world.do(world.bob, buy(PRICE, 100, market=PERP))
    await world.do(world.alice, sell(PRICE, 100, market=PERP, lifetime=Lifetime.IOC))
    paid = [item["units"] for item in await world.entries(world.alice) if item["kind"] == "funding"]
    assert sum(paid) == -2 * 100 * PRICE * TICK_UNITS * newer["rate_ppm"] // (480 * 10**6) < 0


async def test_the_channel_of_a_market_follows_its_mark(world):
    async with connected(world) as client:
        assert (await client.subscribe("perpetual", market=SYMBOL))["data"]["mark"] == PRICE
        await world.move(PRICE + 70)
        assert (await client.hear())["data"]["mark"] == PRICE + 70


async def test_the_insurance_counts_all_margin(world, monkeypatch):
    monkeypatch.setattr(recent, "KEPT_S_MIN", 3_600)
    await world.trade(world.alice, world.bob, 100)
    found = await world.read("/v1/insurance")
    assert found["margins"] + found["pots"] == found["held"] == (100_309 - 12) * DOLLAR
    assert found["units"] == 12 * DOLLAR // 10
    await world.block()
    assert await world.read("/v1/insurance") == found


async def test_a_costly_answer_is_made_again_for_another_height_after_a_second(mock_clock):
    kept = Recent()
    assert kept.get(1, lambda: "first") == kept.get(2, lambda: "soon") == "first"
    mock_clock.jump(KEPT_S_MIN)
    assert kept.get(1, lambda: "same height") == "first"
    assert kept.get(2, lambda: "second") == "second"


async def test_an_answer_that_took_long_is_kept_for_longer(mock_clock):
    kept, begun_s = Recent(), trio.current_time()
    kept.get(1, lambda: mock_clock.jump(2) or "slow")
    mock_clock.jump(PAUSE_TIMES_MIN * (trio.current_time() - begun_s) - 1)
    assert kept.get(2, lambda: "next") == "slow"
    mock_clock.jump(1)
    assert kept.get(2, lambda: "next") == "next"
