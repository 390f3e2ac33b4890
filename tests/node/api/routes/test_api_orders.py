"""What the SDK does to open orders, on a real server with a real exchange behind it."""

from contextlib import asynccontextmanager

import pytest
import trio

from outcry.client import Lifetime, RefusedByNode, Side, Together, Wallet
from outcry.client import Trader as RemoteTrader
from tests.node.api.api_client import connected
from tests.node.api.api_world import MARKET, Trader, sell
from tests.node.api.test_api_stream import serving

DEADLINE_S = 60.0


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path) as world:
        world.alice, world.bob = Trader(1), Trader(2)
        await world.fund(world.alice, world.bob)
        yield world


@asynccontextmanager
async def trading(world, number=1):
    """The SDK for Alice, or another trader; a block is made for whatever is sent."""
    wallet = Wallet(bytes([number]) * 32, bytes([number + 100]) * 32)
    url = world.url.replace("ws://", "http://").removesuffix("/v1/stream")
    with trio.fail_after(DEADLINE_S):
        async with (
            RemoteTrader.connect(url, wallet, sealed=False) as trader,
            trio.open_nursery() as nursery,
        ):
            nursery.start_soon(world.make_blocks)
            yield trader
            nursery.cancel_scope.cancel()


async def done(trader, sent):
    """Wait for an envelope of which nothing may be refused."""
    trader.check_actions(await trader.wait_executed(sent.id))


def told(orders):
    return [(order.size, order.filled, order.status, order.client_id) for order in orders]


async def test_an_order_ends_by_itself(world):
    async with connected(world) as stream, trading(world) as trader:
        await stream.subscribe("account", account=world.alice.hex)
        await done(trader, await trader.buy(MARKET, "0.001", "100", good_for_s=5))
        (order,) = await trader.orders(MARKET)
        events = (await stream.hear())["data"]["events"]
        assert [event["type"] for event in events] == ["placed", "timed"]
        assert order.until_ms == events[1]["until_ms"]
        while world.node.exchange.time_ms < order.until_ms:
            assert told(await trader.orders(MARKET)) == [(10, 0, "open", "")]
            await world.block()
        assert (await stream.hear())["data"]["events"][0]["reason"] == "expired"
        (ended,) = await trader.orders(MARKET, closed=True)
        assert (ended.status, ended.until_ms) == ("expired", 0)


@pytest.mark.long
async def test_orders_outlive_a_program_by_no_more_than_it_said(world):
    async def cancel_at():
        return (await trader.account(world.alice.address)).cancel_at_ms

    async with trading(world) as trader:
        async with trader.switch(5):
            await done(trader, await trader.buy(MARKET, "0.001", "100"))
            first = await cancel_at()
            while await cancel_at() == first:
                await trio.sleep(0.05)
        while await cancel_at():
            await trio.sleep(0.05)
        assert told(await trader.orders(MARKET)) == [(10, 0, "open", "")]
        with pytest.raises(ZeroDivisionError):
            async with trader.switch(5):
                raise ZeroDivisionError
        async with connected(world) as stream:
            await stream.subscribe("account", account=world.alice.hex)
            while world.node.exchange.time_ms < await cancel_at():
                await world.block()
            events = (await stream.hear())["data"]["events"]
        assert [event["type"] for event in events] == ["switch_worked", "closed"]
        assert await trader.orders(MARKET) == []


async def test_a_fence_lets_nothing_come_back(world):
    late = world.alice.sign(world.network, sell(100, 5))
    async with connected(world) as stream, trading(world) as trader:
        await stream.subscribe("account", account=world.alice.hex)
        await done(trader, await trader.buy(MARKET, "0.001", "100"))
        await stream.hear()
        await done(trader, await trader.fence())
        events = (await stream.hear())["data"]["events"]
        assert [event["type"] for event in events] == ["fenced", "closed"]
        (refused,) = await trader.send_many([late])
        assert refused.code == "E104"
        await done(trader, await trader.buy(MARKET, "0.001", "100"))


async def test_quotes_are_placed_together_or_not_at_all(world):
    async with trading(world) as trader:
        bid, ask = (
            trader.order(MARKET, side, "0.001", price, Lifetime.POST_ONLY)
            for side, price in ((Side.BUY, "100"), (Side.SELL, "99"))
        )
        sent = await trader.batch([Together(), bid, ask])
        with pytest.raises(RefusedByNode) as refused:
            await trader.wait_executed(sent.id)
        assert refused.value.code == "E205"
        assert await trader.orders(MARKET) == []


async def test_an_order_is_replaced_and_goes_on_under_its_client_id(world):
    async with connected(world) as stream, trading(world) as trader:
        await done(trader, await trader.buy(MARKET, "0.001", "100", client_id="mine"))
        await world.do(world.bob, sell(trader.grid(MARKET).price("100"), 4))
        await stream.subscribe("account", account=world.alice.hex)
        await done(trader, await trader.replace(MARKET, "mine", "0.0008", "100"))
        await done(trader, await trader.replace(MARKET, "mine", "0.0009", "101"))
        assert told(await trader.orders(MARKET)) == [(9, 4, "open", "mine")]
        ended = await trader.orders(MARKET, closed=True)
        assert told(ended)[1:] == [(8, 4, "replaced", "mine")]
        (resized,) = (await stream.hear())["data"]["events"]
        assert (resized["type"], resized["size"]) == ("resized", 8)
        events = (await stream.hear())["data"]["events"]
        assert [event["type"] for event in events] == ["placed", "closed", "replaced"]
        assert (events[0]["size"], events[2]["filled"]) == (5, 4)
        assert events[2]["by"] == events[0]["order"]
