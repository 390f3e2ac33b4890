"""What an envelope makes the exchange do is bounded by what it asks for, not by what is there."""

import gc
import sys

from outcry.exchange import BlockInput
from outcry.exchange.matching.fillability import FOK_MAKERS_MAX
from outcry.exchange.orders.commitments import commitment
from outcry.exchange.types.actions import CancelAll, Commit, Lifetime, SelfTrade
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.world import NETWORK, World, buy, codes, sell

FOK = Lifetime.FOK
SALT = b"s" * 32


def steps(world: World, *actions) -> int:
    """The lines of Python that run while a block carries out what Bob asks for."""
    count = 0

    def trace(*_):
        nonlocal count
        count += 1
        return trace

    exchange = world.exchange
    item = world.bob.envelope(*actions)
    block = BlockInput(exchange.height + 1, exchange.time_ms + 10, (item,))
    before = sys.gettrace()
    gc.disable()  # hypothesis listens to collections, in Python
    sys.settrace(trace)
    try:
        exchange.apply(block)
    finally:
        sys.settrace(before)
        gc.enable()
    return count


def cancelling(markets: int, orders: int) -> int:
    """The steps of cancelling everywhere while all open orders are in a book that has closed."""
    waits = MarketRules(auction_ms=10_000, reveal_ms=5_000, bond_units=1)
    first = MarketRules(cancels_first=True)
    world = World(
        markets=[
            Market(f"A{number}-B", 0, 1, 10, 2, 0, 0, first if number else waits)
            for number in range(markets)
        ]
    )
    for _ in range(orders // 50):
        world.run(world.bob.envelope(*[buy(1, 1)] * 50))
    hidden = commitment(NETWORK, world.alice.address, buy(1, 1), SALT)
    world.run(world.alice.envelope(Commit(0, hidden, (1, 0))))
    world.run(time_ms=waits.auction_ms)
    assert world.exchange.commitments.closed
    return steps(world, *[CancelAll(None)] * 64)


def test_cancelling_everywhere_costs_no_more_with_more_markets_and_orders_that_stay():
    assert cancelling(markets=64, orders=400) < 1.5 * cancelling(markets=2, orders=50)


def deep(prices: int) -> World:
    """Alice sells a lot at each of so many prices."""
    world = World()
    for first in range(1, prices, 50):
        world.run(world.alice.envelope(*[sell(first + place, 1) for place in range(50)]))
    return world


def refusing(prices: int) -> int:
    """The steps of finding out that a fill-or-kill order cannot be filled."""
    return steps(deep(prices), buy(900, 900, lifetime=FOK))


def test_a_fill_or_kill_order_meets_a_limited_number_of_others():
    world = deep(2 * FOK_MAKERS_MAX)
    orders = [buy(900, size, lifetime=FOK) for size in (FOK_MAKERS_MAX + 1, FOK_MAKERS_MAX)]
    assert codes(world.run(*map(world.bob.envelope, orders))) == ["E206"]
    assert world.exchange.book(0).asks[0] == (FOK_MAKERS_MAX + 1, 1)


def test_refusing_a_fill_or_kill_order_costs_no_more_in_a_deeper_book():
    assert refusing(8 * FOK_MAKERS_MAX) < 1.1 * refusing(2 * FOK_MAKERS_MAX)


def parting(orders: int) -> int:
    """The steps of placing orders that end because they could meet others of their account."""
    world = World(markets=[Market("A-B", 0, 1, 10, 2, 0, 0, MarketRules(auction_ms=3_600_000))])
    for first in range(0, orders, 50):
        world.run(world.bob.envelope(*[sell(900 + first + place, 1) for place in range(50)]))
    crossing = buy(2_000, 1, self_trade=SelfTrade.CANCEL_INCOMING)
    return steps(world, *[crossing] * 64)


def test_parting_from_own_orders_in_an_auction_costs_no_more_with_more_of_them():
    assert parting(900) < 1.1 * parting(50)
