"""No trade is far from the mark, and no order rests that could trade only there."""

import pytest

from outcry.exchange.types import actions as asked
from outcry.exchange.types.actions import Side
from outcry.exchange.types.events import Filled, Offered
from outcry.features.perpetuals.types.actions import Isolate
from tests.exchange.perpetual_world import BTC, USD, of
from tests.exchange.perpetuals.history import BookedWorld
from tests.exchange.perpetuals.test_orders import buy, reasons, sell
from tests.exchange.world import codes, place

EDGES = [(Side.BUY, 630_000, 1), (Side.SELL, 570_000, -1)]


def with_traders(*dollars, insurance=0):
    world = BookedWorld(insurance)
    return world, *(world.trader(each * USD) for each in dollars)


def privately(world, owner, order, taker):
    (made,) = of(world.must(owner, asked.Offer(order, taker.address, 0)), Offered)
    return world.act(taker, asked.Accept(order.market, made.offer, order.size))


@pytest.mark.parametrize(("side", "edge", "way"), EDGES)
@pytest.mark.parametrize(
    "wrap",
    [
        lambda order: [order],
        lambda order: [asked.Together(), order],
        lambda order: [asked.Iceberg(order, 1)],
        lambda order: [asked.PlaceUntil(order, 10**9)],
        lambda order: [Isolate(order, 100 * USD, 10)],
        lambda order: [asked.Replace(BTC, "a", order.price, 2, False, order.self_trade)],
    ],
)
def test_an_order_rests_at_the_edge_of_the_band_and_no_tick_beyond(side, edge, way, wrap):
    world, alice = with_traders(1_000)
    world.must(alice, place(side, 600_000, 1, market=BTC, client_id="a"))
    assert codes(world.act(alice, *wrap(place(side, edge + way, 2, market=BTC))))[0] == "E253"
    world.must(alice, *wrap(place(side, edge, 2, market=BTC)))


@pytest.mark.parametrize(("side", "edge", "way"), EDGES)
def test_an_order_opens_up_to_the_edge_and_its_rest_ends(side, edge, way):
    world, alice, bob = with_traders(1_000, 1_000)
    world.must(bob, *(place(side.opposite, at, 1, market=BTC) for at in (edge, edge + way)))
    assert reasons(world.must(alice, place(side, edge + way, 2, market=BTC))) == ["filled", "band"]
    assert world.size(alice) == way


def test_the_rest_of_an_order_does_not_stay_beyond_the_band():
    world, alice, bob = with_traders(1_000, 1_000)
    world.must(bob, sell(600_000, 1))
    assert reasons(world.must(alice, buy(630_001, 2))) == ["filled", "band"]


@pytest.mark.parametrize(("side", "edge", "way"), EDGES)
@pytest.mark.parametrize("is_owner", [True, False])
def test_neither_side_of_a_private_offer_opens_beyond_the_band(side, edge, way, is_owner):
    world, alice, bob = with_traders(1_000, 1_000)
    side = side if is_owner else side.opposite
    assert codes(privately(world, alice, place(side, edge + way, 1, market=BTC), bob)) == ["E253"]
    assert codes(privately(world, alice, place(side, edge, 1, market=BTC), bob)) == []


@pytest.mark.parametrize(("side", "mark"), [(Side.BUY, 570_000), (Side.SELL, 630_000)])
def test_orders_end_when_the_mark_has_left_them_behind(side, mark):
    world, maker = with_traders(9_000)
    way = 1 if side is Side.BUY else -1
    edge = mark + way * mark // 20
    world.must(maker, *(place(side, at, 1, market=BTC) for at in (edge + way, edge, mark)))
    assert reasons(world.set_price(mark)) == ["band"]
    assert [order.price for order in world.exchange.open_orders(maker.address)] == [edge, mark]


@pytest.mark.parametrize(("ask", "prices"), [(500_000, [525_000]), (590_000, [])])
def test_an_auction_is_within_the_band_of_the_new_mark(ask, prices):
    world, alice, bob = with_traders(9_000, 9_000)
    world.prices[BTC] = 500_000
    world.tick()
    world.must(alice, buy(640_000, 20))
    world.must(bob, sell(ask, 10))
    assert [event.price for event in of(world.set_price(500_000), Filled)] == prices
    assert world.exchange.book(BTC).bids == []
