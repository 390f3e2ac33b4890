"""Perpetual markets let the network rest while nobody depends on a mark."""

from outcry.consensus.timing import REST_MS_MAX
from outcry.exchange.due import NOW
from tests.exchange.perpetual_world import BTC, USD, PerpetualWorld
from tests.exchange.world import buy, codes


def may_rest(world):
    return world.exchange.due_ms() > world.exchange.time_ms + REST_MS_MAX


def test_the_first_order_after_a_rest_meets_an_open_market_with_the_new_price():
    world = PerpetualWorld()
    alice = world.trader(1_000 * USD)
    assert may_rest(world)
    world.prices[BTC] = 606_000
    result = world.tick(world.envelope(alice, buy(605_000, 10, market=BTC)), ms=REST_MS_MAX)
    assert (codes(result), world.market().state, world.market().mark) == ([], "good", 606_000)
    assert world.exchange.due_ms() == NOW


def test_a_market_needs_blocks_until_it_has_halted_and_while_it_reopens():
    world = PerpetualWorld()
    for said, state, rests in [([], "stale", False), ([], "halted", True), (None, "halted", False)]:
        world.tick(said=said, ms=REST_MS_MAX)
        assert (world.market().state, may_rest(world)) == (state, rests)
