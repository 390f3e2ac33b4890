"""The value of an owner in the past is what the node said at the time."""

import pytest

from outcry.features.perpetuals.types.actions import AddMargin, Isolate, RemoveMargin
from outcry.node.risk import past, worth
from tests.node.api import api_world
from tests.node.api.api_perpetual_world import BTC, DOLLAR, PERP, PRICE, USD, open_perpetual
from tests.node.api.api_world import Trader, buy, sell, withdraw

MINUTE_MS, DAY_MS = 60_000, 86_400_000


@pytest.fixture
async def world(tmp_path, monkeypatch):
    async with open_perpetual(tmp_path) as world:

        async def next_interval(length_ms=MINUTE_MS):
            """Go on to the beginning of the next one: that time, and Alice's value then."""
            now = (await points(world))[-1]
            left_ms = length_ms - now["time_ms"] % length_ms
            monkeypatch.setattr(api_world, "START_MS", api_world.START_MS + left_ms)
            await world.block()
            await world.until("good")
            return now | {"time_ms": now["time_ms"] + left_ms}

        world.next_interval = next_interval
        await spot(world, 100)
        yield world


async def points(world, query="interval=1m"):
    path = f"/v1/owners/{world.alice.hex}/value?reference=USD&{query}"
    return (await world.read(path))["points"]


async def spot(world, price):
    await world.do(world.bob, sell(price, 1_000))
    await world.do(world.alice, buy(price, 1_000))


async def perpetual(world, buyer, seller, price):
    """A trade at the mark: there is one price of positions then."""
    await world.move(price)
    await world.trade(buyer, seller, 20, price)


@pytest.mark.long
async def test_trades_positions_and_moves_of_margin_are_undone(world):
    await world.next_interval(DAY_MS)
    said = [await world.next_interval()]
    await perpetual(world, world.alice, world.bob, PRICE)
    said.append(await world.next_interval())
    await spot(world, 120)
    await world.do(world.alice, AddMargin(USD, 500 * DOLLAR))
    said.append(await world.next_interval())
    await perpetual(world, world.alice, world.bob, PRICE)
    await world.do(world.alice, RemoveMargin(USD, 100 * DOLLAR), sell(120, 300))
    await world.do(world.bob, buy(120, 300))
    said.append(await world.next_interval())
    found = await points(world)
    assert len({point["value"] for point in said}) == len(said)
    assert [point for point in said if point not in found] == []
    assert found[-1]["margin"] == (await world.margin(world.alice))["value"]


@pytest.mark.long
async def test_a_position_counts_at_the_price_of_its_time(world):
    await perpetual(world, world.alice, world.bob, PRICE)
    before = await world.next_interval()
    await world.move(PRICE + 1_000)
    found = await points(world)
    assert before in found
    profit = (await world.margin(world.alice))["positions"][0]["profit"]
    assert found[-1]["margin"] - before["margin"] == profit > 0


async def test_a_day_is_told_at_its_beginning_and_after_its_last_withdrawal(world):
    day = await world.next_interval(DAY_MS)
    hidden = await world.next_interval()
    await world.do(world.alice, withdraw(BTC, 10**6, world.bob.address))
    after = await world.next_interval()
    found = await points(world)
    assert (day in found, after in found) == (True, True)
    assert hidden["time_ms"] not in [point["time_ms"] for point in found]
    assert (await points(world, "interval=1d"))[0] == day


async def test_an_isolated_margin_stays_a_part_of_the_owners_value(world):
    before = (await points(world))[-1]
    await world.do(world.alice, Isolate(buy(PRICE - 5_000, 1, market=PERP), 200 * DOLLAR, 5))
    after = (await points(world))[-1]
    assert (after["value"], after["margin"]) == (before["value"], before["margin"] + 200 * DOLLAR)


async def test_what_lies_behind_too_many_rows_is_left_out(world, monkeypatch):
    said = []
    for price in (101, 102, 103, 104):
        said.append(await world.next_interval())
        await spot(world, price)
    assert (await points(world))[-5:-1] == said
    monkeypatch.setattr(past, "PAGE_ROWS", 1)
    monkeypatch.setattr(worth, "ROWS_READ_MAX", 4)
    found = await points(world)
    assert [point in found for point in said] == [False, False, True, True]
    assert len(found) == 3


async def test_an_owner_without_an_account_is_refused(world):
    assert (await world.refusal(f"/v1/owners/{Trader(7).hex}/value"))[:2] == (404, "E108")
