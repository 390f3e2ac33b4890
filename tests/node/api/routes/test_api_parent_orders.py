"""Orders that others trade for, as a real server shows them, and as the SDK asks for them."""

import re
from ast import PyCF_ALLOW_TOP_LEVEL_AWAIT
from pathlib import Path

import pytest

from outcry.client import AmountOffGrid, Side
from outcry.client.faults import NoPrice
from outcry.exchange.types.actions import Lifetime
from tests.node.api.api_client import connected
from tests.node.api.api_world import MARKET, Trader, buy
from tests.node.api.routes.test_api_orders import done, trading
from tests.node.api.test_api_stream import serving

PAGE = Path(__file__).parents[4] / "docs" / "trading" / "orders.md"


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path) as world:
        world.alice, world.bob = Trader(1), Trader(2)
        await world.fund(world.alice, world.bob)
        yield world


async def test_an_account_hears_what_becomes_of_a_parent_and_its_children(world):
    async with connected(world) as stream, trading(world) as trader:
        assert (await stream.subscribe("account", account=world.alice.hex))["data"][
            "parent_orders"
        ] == []
        grid = trader.grid(MARKET)
        price = grid.price("100")
        order = trader.order(MARKET, Side.SELL, grid.size_text(7), "100", client_id="whole")
        await done(trader, await trader.batch([trader.all_or_none(order)]))
        (begun,) = (await stream.hear())["data"]["events"]
        (parent,) = await trader.parent_orders()
        assert (parent.kind, parent.price, parent.size) == ("all-or-none", price, 7)
        assert (begun["type"], begun["parent"]["order"]) == ("parent_started", parent.order)
        await world.do(world.bob, buy(price, 7))
        events = (await stream.hear())["data"]["events"]
        assert [event["type"] for event in events] == [
            *("placed", "filled", "closed", "child_placed", "parent_ended"),
        ]
        assert (events[-1]["order"], events[-1]["reason"]) == (parent.order, "filled")


async def test_an_iceberg_says_how_much_it_shows(world):
    async with connected(world) as stream, trading(world) as trader:
        await stream.subscribe("account", account=world.alice.hex)
        grid = trader.grid(MARKET)
        order = trader.order(MARKET, Side.SELL, grid.size_text(7), "100")
        await done(trader, await trader.batch([trader.iceberg(order, grid.size_text(4))]))
        events = (await stream.hear())["data"]["events"]
        assert [event["type"] for event in events] == ["placed", "displayed"]
        (view,) = await trader.orders()
        assert (view.size, view.visible, events[1]["visible"]) == (7, 4, 4)
        assert (await trader.book(MARKET)).asks == [(grid.price("100"), 4)]


async def test_the_sdk_asks_for_each_kind_lists_them_and_cancels_them(world):
    async with trading(world) as trader:
        grid = trader.grid(MARKET)
        order = trader.order(MARKET, Side.SELL, grid.size_text(50), "100")
        asked = [
            trader.twap(order, 600),
            trader.participate(order, "12.5", 3_600),
            trader.all_or_none(order),
        ]
        assert [action.order.lifetime for action in asked] == [
            Lifetime.IOC,
            Lifetime.IOC,
            Lifetime.FOK,
        ]
        await done(trader, await trader.batch(asked))
        found = await trader.parent_orders()
        assert [(view.kind, view.slices, view.rate_ppm) for view in found] == [
            ("twap", 61, 0),
            ("participation", 0, 125_000),
            ("all-or-none", 0, 0),
        ]
        assert found[1].until_ms - found[0].until_ms == 3_000_000
        await done(trader, await trader.cancel(MARKET, found[0].order))
        await done(trader, await trader.cancel_all())
        assert (await trader.parent_orders(), await trader.orders()) == ([], [])


async def test_the_program_in_the_documentation_runs(world):
    (program,) = re.findall(r"```python\n(order = .+?)```", PAGE.read_text(), re.DOTALL)
    async with trading(world) as trader:
        grid = trader.grid(MARKET)
        given = {"trader": trader, "market": MARKET, "Side": Side, "price": grid.price_text(100)}
        given["size"] = grid.size_text(50)
        code = compile(program, str(PAGE), "exec", PyCF_ALLOW_TOP_LEVEL_AWAIT)
        await eval(code, given)  # noqa: S307  # the page is ours
        await done(trader, given["sent"])
        assert [view.kind for view in await trader.parent_orders()] == ["twap", "all-or-none"]


async def test_a_trailing_stop_begins_at_todays_price(world):
    async with trading(world) as trader:
        with pytest.raises(NoPrice, match=MARKET):
            await trader.trail(MARKET, Side.SELL, "0.01", "3%")
        grid = trader.grid(MARKET)
        await world.do(world.bob, buy(1_000, 5))
        asked = []
        trader._limits.confirm = asked.append  # no price is signed here
        await done(trader, await trader.trail(MARKET, Side.SELL, grid.size_text(3), "3%"))
        (stop,) = await trader.waiting_orders()
        assert (stop.trigger, stop.trail, stop.reduce_only) == (970, 30, True)
        assert [one.terms for one in asked] == ["begin with a trigger at 970 USD"]


async def test_a_profit_and_a_stop_end_each_other(world):
    async with trading(world) as trader:
        grid = trader.grid(MARKET)
        prices = grid.price_text(1_100), grid.price_text(900)
        pair = trader.one_cancels_other(MARKET, Side.SELL, grid.size_text(5), *prices)
        await done(trader, await trader.batch(pair))
        (stop,), (profit,) = await trader.waiting_orders(), await trader.orders()
        assert (stop.trigger, stop.other, profit.price) == (900, profit.client_id, 1_100)
        await world.do(world.bob, buy(1_100, 5))
        assert await trader.waiting_orders() == []


@pytest.mark.parametrize("percent", ["0.00001", "51", 0.1])
async def test_a_part_of_the_volume_is_exact_and_at_most_half(world, percent):
    async with trading(world) as trader:
        order = trader.order(MARKET, Side.SELL, "1", "100")
        with pytest.raises(AmountOffGrid, match="percentage"):
            trader.participate(order, percent)
