"""Quotes from the API's views are what the exchange then does, to the unit."""

from operator import attrgetter
from random import Random

import pytest
from msgspec.structs import replace

from outcry.features.amm.client.offers import is_possible
from outcry.features.amm.client.routing import Router, find_routes
from outcry.features.amm.service.views import depth_view
from outcry.features.amm.types.actions import Convert
from outcry.features.amm.types.events import Converted
from tests.exchange.world import buy, sell
from tests.features.amm.client.depths import network
from tests.features.amm.rules.world import FUNDS, HALTING, LiquidityWorld, add, events
from tests.sizes import sized

RATE = attrgetter("taker_ppm")


def busy_world(random):
    world = LiquidityWorld(random.choice([None, HALTING]))
    for market in range(3):
        lowers = [60 * random.randint(-20, 10) for _ in range(random.choice([0, 2, 5]))]
        ranges = [add(at, at + 600, 10**8, 10**8, market) for at in lowers]
        orders = [
            order(10_000 + sign * random.randint(1, 700), random.randint(1, 3_000), market=market)
            for order, sign in [(buy, -1), (sell, 1)] * 6
        ]
        world.do(world.alice, *ranges, *orders)
    return world


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(sized(4, 12)))
def test_a_quote_is_what_the_exchange_does_and_without_one_it_refuses(seed):
    random, filled = Random(seed), 0
    world = busy_world(random)
    markets = dict(enumerate(world.exchange.genesis.markets))
    for _ in range(40):
        books = world.exchange.engine.books
        depths = {it: depth_view(books[it], world.amm.pools.get(it)) for it in markets}
        assert all(map(is_possible, depths.values()))
        give, get = random.sample(range(3), 2)
        route = random.choice(find_routes(markets, give, get))
        router = Router(markets, depths, RATE, give, [route])
        units, is_output = int(10 ** random.uniform(3.5, 8.7)), random.random() < 0.5
        quote = (router.exact_output if is_output else router.exact_input)(units, 0)
        if quote is None:
            amounts = (FUNDS, units) if is_output else (units, 1)
            assert world.refusals(world.bob, Convert(give, [*route], *amounts, is_output))
        else:
            [done] = events(world.do(world.bob, quote.action), Converted)
            assert (done.given, done.got) == (quote.given, quote.got)
            filled += 1
    assert filled > 10


def test_a_depth_with_impossible_prices_is_noticed():
    depth = network(Random(1))[1][0]
    assert not is_possible(replace(depth, asks=[(0, 1)]))
    for change in ({"fee_ppm": 7}, {"root": "0"}, {"tick": 10**9}, {"bounds": [(10**9, "1")]}):
        assert not is_possible(replace(depth, curve=replace(depth.curve, **change)))
