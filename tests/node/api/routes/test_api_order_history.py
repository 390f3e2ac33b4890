"""Nothing that an account asked for disappears: a real server shows it, and the SDK asks for it."""

import pytest

from outcry.exchange.types import actions
from outcry.node.api.channels.account import AccountChannel
from outcry.node.api.topics import Topic
from tests.node.api.api_client import connected
from tests.node.api.api_world import MARKET, Trader, buy, sell
from tests.node.api.routes.test_api_orders import done, trading
from tests.node.api.test_api_stream import serving


@pytest.fixture
async def world(tmp_path):
    """Bob offers to buy at 100, 99 and 98."""
    async with serving(tmp_path) as world:
        world.alice, world.bob = Trader(1), Trader(2)
        await world.fund(world.alice, world.bob)
        await world.do(world.bob, buy(100, 5), buy(99, 5), buy(98, 5))
        yield world


def stop(price, size=2, **order):
    return actions.Conditional(sell(90, size, **order), actions.Trigger.FALLS, price, 0, "")


async def history(world, number=1):
    async with trading(world, number) as trader:
        return await trader.order_history(MARKET)


async def test_a_stop_that_was_cancelled_stays(world):
    await world.do(world.alice, stop(95, client_id="stop"))
    assert await history(world) == []
    await world.do(world.alice, actions.CancelAll(None))
    (ended,) = await history(world)
    assert (ended.kind, ended.status, ended.client_id) == ("conditional", "cancelled", "stop")
    assert (ended.trigger, ended.size, ended.traded) == (95, 2, 0)
    assert 0 < ended.time_ms < ended.ended_ms


async def test_a_stop_that_was_triggered_says_what_came_of_it(world):
    await world.do(world.alice, stop(100, 4))
    await world.do(world.alice, sell(100, 3, lifetime=actions.Lifetime.IOC))
    placed, _, waited = await history(world)
    assert (waited.kind, waited.status, waited.filled) == ("conditional", "triggered", 4)
    assert (placed.kind, placed.status, placed.placed_for) == ("", "filled", waited.order)
    assert waited.traded == placed.traded == 4
    assert waited.quote_volume == placed.quote_volume == (2 * 100 + 2 * 99) * 100
    assert waited.fee == placed.fee > 0


async def test_what_rests_after_a_trigger_adds_to_it_in_later_blocks(world):
    await world.do(
        world.alice, actions.Conditional(sell(100, 4), actions.Trigger.FALLS, 100, 0, "")
    )
    await world.do(world.alice, sell(100, 3, lifetime=actions.Lifetime.IOC))
    await world.do(world.bob, buy(100, 1))
    placed, _, waited = await history(world)
    assert (placed.status, placed.filled, waited.filled, waited.traded) == ("open", 3, 3, 3)


async def test_one_that_was_refused_when_its_turn_came_is_there_once_with_the_reason(world):
    await world.do(world.alice, stop(100, 10**9))
    await world.do(world.alice, sell(100, 3, lifetime=actions.Lifetime.IOC))
    _, refused = await history(world)
    assert (refused.kind, refused.status, refused.code) == ("conditional", "refused", "E105")


async def test_exits_that_were_not_needed_stay(world):
    async with trading(world) as trader:
        prices = {"take_profit": trader.grid(MARKET).price_text(110)}
        prices["stop_loss"] = trader.grid(MARKET).price_text(80)
        order = trader.grid(MARKET).size_text(2), trader.grid(MARKET).price_text(90)
        await done(trader, await trader.buy(MARKET, *order, **prices))
        await done(trader, await trader.cancel_all())
        stop, profit, entry = await trader.order_history()
    assert (profit.kind, profit.trigger) == ("exit", 0)
    assert (stop.kind, stop.trigger) == ("exit", 80)
    assert {order.status for order in (stop, profit)} <= {"unfilled", "cancelled"}
    assert (entry.kind, entry.status) == ("", "cancelled")


async def test_a_parent_has_what_its_children_traded(world):
    order = sell(98, 9, lifetime=actions.Lifetime.IOC)
    await world.do(world.alice, actions.Twap(order, 3, 2_000))
    for _ in range(5):
        await world.block()
    *children, parent = await history(world)
    assert (parent.kind, parent.status, parent.filled) == ("twap", "filled", 9)
    assert {child.placed_for for child in children} == {parent.order}
    assert sum(child.traded for child in children) == parent.traded == 9
    assert sum(child.quote_volume for child in children) == parent.quote_volume
    assert sum(child.fee for child in children) == parent.fee


async def test_a_parent_that_was_cancelled_stays(world):
    await world.do(world.alice, actions.AllOrNone(sell(100, 99, lifetime=actions.Lifetime.FOK)))
    await world.do(world.alice, actions.CancelAll(None))
    (parent,) = await history(world)
    assert (parent.kind, parent.status, parent.filled) == ("all-or-none", "cancelled", 0)


async def test_an_offer_has_what_others_took_of_it(world):
    await world.do(world.alice, actions.Offer(sell(120, 5), world.bob.address, 0))
    async with trading(world) as trader:
        (offer,) = await trader.account_offers(trader.address)
    await world.do(world.bob, actions.Accept(0, offer.offer, 2))
    await world.do(world.alice, actions.CancelAll(None))
    (ended,) = await history(world)
    assert (ended.kind, ended.status, ended.filled) == ("offer", "cancelled", 2)
    assert ended.quote_volume == 2 * 120 * 100


async def test_an_order_that_would_have_met_ones_own_is_said_and_kept(world):
    await world.do(world.alice, sell(110, 2))
    async with connected(world) as stream:
        await stream.subscribe("account", account=world.alice.hex)
        await world.do(world.alice, buy(110, 1))
        told = (await stream.hear())["data"]["events"]
    assert ("closed", "self") in [(event["type"], event.get("reason")) for event in told]
    _, cancelled = await history(world)
    assert (cancelled.status, cancelled.size) == ("self", 2)
    assert cancelled.ended_ms


async def test_older_programs_see_the_orders_that_they_saw(world):
    await world.do(
        world.alice, stop(95), actions.AllOrNone(sell(100, 99, lifetime=actions.Lifetime.FOK))
    )
    await world.do(world.alice, actions.CancelAll(None))
    async with trading(world) as trader:
        assert await trader.orders(closed=True) == []


async def test_the_mean_price_is_that_of_all_trades(world):
    await world.do(world.alice, sell(98, 10, lifetime=actions.Lifetime.IOC))
    async with trading(world) as trader:
        (order,) = await trader.order_history()
        grid = trader.grid(MARKET)
        assert grid.mean_text(order.quote_volume, order.traded) == grid.price_text(99.5)


async def next_events(stream, *fields):
    events = (await stream.hear())["data"]["events"]
    return [tuple(event.get(name) for name in ("type", *fields)) for event in events]


async def test_events_count_fills_from_before_the_subscription_and_a_replacement(world):
    await world.do(world.alice, sell(100, 9, client_id="mine"))
    async with connected(world) as stream:
        await stream.subscribe("account", account=world.alice.hex)
        await world.do(world.bob, buy(100, 1))
        assert await next_events(stream, "client_id", "filled") == [("filled", "mine", 6)]
        change = actions.Replace(
            0, "mine", 99, 9, post_only=False, self_trade=sell(1, 1).self_trade
        )
        await world.do(world.alice, change)
        assert await next_events(stream, "client_id", "filled") == [
            ("placed", "mine", None),
            ("filled", "mine", 9),
            ("closed", "mine", 9),
            ("closed", "mine", 6),
            ("replaced", "mine", 6),
        ]


@pytest.mark.long
async def test_events_link_a_triggered_order_to_its_stop(world):
    await world.do(world.alice, stop(100, client_id="stop"))
    async with connected(world) as stream:
        await stream.subscribe("account", account=world.alice.hex)
        await world.do(world.alice, sell(100, 1))
        *_, triggered, placed, _, _ = await next_events(stream, "client_id", "order", "placed_for")
    assert (triggered, placed) == (("triggered", "stop", 4, None), ("placed", "stop", 6, 4))


async def test_a_fill_in_the_snapshot_counts_once_although_the_feed_is_behind(world):
    channel, topic = AccountChannel(world.node), Topic("account", account=world.alice.hex)
    await world.do(world.alice, sell(101, 9))
    with world.node.feed.subscribe() as feed:
        for _ in range(3):
            await channel.snapshot(topic, print)
            await world.do(world.bob, buy(101, 1))
        changes = [channel.changes(feed.receive_nowait(), [topic]) for _ in range(3)]
        assert [change.data.events[0].filled for (change,) in changes] == [1, 2, 3]
