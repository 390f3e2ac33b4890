"""Orders that wait for a price, as a real server shows them, and as the SDK asks for them."""

import re
from ast import PyCF_ALLOW_TOP_LEVEL_AWAIT
from contextlib import asynccontextmanager
from pathlib import Path

import httpx
import pytest
import trio

from outcry.client import Trader as RemoteTrader
from outcry.client import Wallet
from outcry.exchange.types.actions import CancelAll, Conditional, Lifetime, Side, Trigger
from tests.node.api.api_client import connected
from tests.node.api.api_world import MARKET, Trader, buy, sell
from tests.node.api.test_api_stream import serving

PAGE = Path(__file__).parents[4] / "docs" / "trading" / "orders.md"
DEADLINE_S = 60.0


@pytest.fixture
async def world(tmp_path):
    """Bob offers to buy at 100, 99 and 98."""
    async with serving(tmp_path) as world:
        world.alice, world.bob = Trader(1), Trader(2)
        await world.fund(world.alice, world.bob)
        await world.do(world.bob, buy(100, 5), buy(99, 5), buy(98, 5))
        yield world


def stop(price: int, size: int = 2, **order) -> Conditional:
    return Conditional(sell(90, size, **order), Trigger.FALLS, price, 0, "")


async def test_an_account_hears_what_becomes_of_them(world):
    async with connected(world) as client:
        first = await world.do(world.alice, stop(99, client_id="stop"))
        told = (await client.subscribe("account", account=world.alice.hex))["data"]
        expected = {
            "envelope": f"0x{first.hex()}",
            "order": told["waiting_orders"][0]["order"],
            "market": MARKET,
            "when": "falls",
            "trigger": 99,
            "trail": 0,
            "side": "sell",
            "price": 90,
            "size": 2,
            "lifetime": "gtc",
            "client_id": "stop",
            "other": "",
            "reduce_only": False,
            "entry": 0,
            "time_ms": 0,
        }
        assert told["waiting_orders"] == [expected]
        assert told["orders"] == []
        await world.do(world.alice, stop(98))
        (armed,) = (await client.hear())["data"]["events"]
        assert (armed["type"], armed["waiting"]["trigger"]) == ("armed", 98)
        assert armed["waiting"]["time_ms"] == world.node.exchange.time_ms
        await world.do(world.alice, sell(99, 6, lifetime=Lifetime.IOC))
        events = (await client.hear())["data"]["events"]
        last = [event["type"] for event in events[-4:]]
        assert last == ["triggered", "placed", "filled", "closed"]
        assert events[-4]["order"] == expected["order"]
        await world.do(world.alice, CancelAll(None))
        (disarmed,) = (await client.hear())["data"]["events"]
        assert (disarmed["type"], disarmed["reason"]) == ("disarmed", "cancelled")


@asynccontextmanager
async def alice_on(world):
    """Her program, connected; blocks are made for what it sends."""
    wallet = Wallet(bytes([1]) * 32, bytes([101]) * 32)
    async with (
        RemoteTrader.connect(http(world), wallet, sealed=False) as trader,
        trio.open_nursery() as nursery,
    ):
        nursery.start_soon(world.make_blocks)
        with trio.fail_after(DEADLINE_S):
            yield trader
        nursery.cancel_scope.cancel()


def http(world) -> str:
    return world.url.replace("ws://", "http://").removesuffix("/v1/stream")


async def test_the_sdk_places_lists_and_cancels_them(world):
    async with alice_on(world) as trader:

        async def done(sent):
            trader.check_actions(await trader.wait_executed(sent.id))
            return sent.id

        grid = trader.grid(MARKET)
        order = trader.order(MARKET, Side.SELL, grid.size_text(2), client_id="stop")
        low, step = grid.price_text(99), grid.price_text(3)
        name = await done(await trader.place_when(order, Trigger.FALLS, low, trail=step))
        (waiting,) = await trader.waiting_orders()
        assert (waiting.envelope, waiting.trigger, waiting.trail) == (f"0x{name.hex()}", 99, 3)
        assert await trader.orders(closed=True) == []
        await done(await trader.cancel(MARKET, "stop"))
        assert await trader.waiting_orders() == []
        name = await done(await trader.place_when(order, Trigger.FALLS, low))
        await done(await trader.sell(MARKET, grid.size_text(6), low, lifetime=Lifetime.IOC))
        (placed,) = await trader.placed_by(name)
        assert (placed.client_id, placed.status, placed.filled) == ("stop", "filled", 2)


async def test_the_bracket_in_the_documentation_is_placed_whole(world):
    await world.do(world.bob, sell(105, 5))
    (program,) = re.findall(r"```python\n(sent.+?take_profit.+?)```", PAGE.read_text(), re.DOTALL)
    async with alice_on(world) as trader:
        grid = trader.grid(MARKET)
        above, below = grid.price_text(110), grid.price_text(99)
        given = {"trader": trader, "market": MARKET, "size": grid.size_text(2)}
        given |= {"price": grid.price_text(105), "above": above, "below": below}
        code = compile(program, str(PAGE), "exec", PyCF_ALLOW_TOP_LEVEL_AWAIT)
        await eval(code, given)  # noqa: S307  # the page is ours
        trader.check_actions(await trader.wait_executed(given["sent"].id))
        (profit,) = await trader.orders()
        (stop,) = await trader.waiting_orders()
        assert (profit.price, stop.trigger, stop.other) == (110, 99, profit.client_id)


async def test_the_scale_in_the_documentation_is_placed_and_cancelled_whole(world):
    (program,) = re.findall(r"```python\n(ladder.+?)```", PAGE.read_text(), re.DOTALL)
    async with alice_on(world) as trader:
        grid = trader.grid(MARKET)
        given = {"trader": trader, "market": MARKET, "Side": Side}
        given |= {"first": grid.price_text(90), "last": grid.price_text(80)}
        program = program.replace('"5"', repr(grid.size_text(40)))
        code = compile(program, str(PAGE), "exec", PyCF_ALLOW_TOP_LEVEL_AWAIT)
        await eval(code, given)  # noqa: S307  # the page is ours
        trader.check_actions(await trader.wait_executed(given["sent"].id))
        placed = [(order.price, order.size) for order in await trader.orders()]
        assert placed == [(80, 15), (83, 12), (87, 8), (90, 5)]
        sent = await trader.cancel_scaled(MARKET, "ladder")
        trader.check_actions(await trader.wait_executed(sent.id))
        assert await trader.orders() == []


async def test_exits_are_shown_while_they_wait_for_their_entry(world):
    async with alice_on(world) as trader:
        grid = trader.grid(MARKET)
        prices = {"take_profit": grid.price_text(110), "stop_loss": grid.price_text(80)}
        order = grid.size_text(2), grid.price_text(90)
        sent = await trader.buy(MARKET, *order, client_id="mine", **prices)
        trader.check_actions(await trader.wait_executed(sent.id))
        (entry,) = await trader.orders()
        profit, stop = await trader.waiting_orders()
        assert (profit.when, profit.trigger, profit.client_id) == ("filled", 0, "mine-profit")
        assert (stop.when, stop.trigger, stop.other) == ("falls", 80, "mine-profit")
        assert profit.entry == stop.entry == entry.order


async def test_why_one_was_refused_when_its_turn_came_is_told_with_its_envelope(world):
    asked = await world.do(world.alice, stop(99, size=10**9))
    async with httpx.AsyncClient(base_url=http(world), trust_env=False) as client:
        path = f"/v1/envelopes/0x{asked.hex()}"
        assert (await client.get(path)).json()["rejections"] == []
        await world.do(world.alice, sell(99, 6, lifetime=Lifetime.IOC))
        told = (await client.get(path)).json()
        assert (told["state"], told["rejections"]) == ("executed", [[0, "E105"]])


async def test_one_that_was_refused_when_its_turn_came_is_listed_with_the_code(world):
    await world.do(world.alice, stop(99, size=10**9, client_id="stop"))
    async with alice_on(world) as trader:
        (waiting,) = await trader.waiting_orders()
        await world.do(world.bob, sell(99, 6, lifetime=Lifetime.IOC), sell(99, 1))
        await world.do(world.alice, buy(99, 1))
        assert await trader.orders() == []
        ended = [order for order in await trader.orders(closed=True) if order.status == "refused"]
        assert [(order.order, order.size, order.filled, order.code) for order in ended] == [
            (waiting.order, 10**9, 0, "E105")
        ]


async def test_the_route_for_orders_takes_them(world):
    async with httpx.AsyncClient(base_url=http(world), trust_env=False) as client:
        path = f"/v1/accounts/{Trader(3).hex}/waiting-orders"
        assert (await client.get(path)).json() == {"orders": []}
        wire = world.alice.sign(world.network, stop(98))
        answer = await client.post("/v1/orders", json={"envelope": f"0x{wire.hex()}"})
        assert answer.status_code == 200, answer.text
