"""The pool is the last maker at every price, for every kind of order."""

from random import Random

import pytest

from outcry.exchange.matching.auctions import clear
from outcry.exchange.types.actions import AllOrNone, Conditional, Lifetime, Pay, Side, Trigger
from outcry.exchange.types.events import Closed, Halted
from outcry.exchange.types.faults import MarketHalted, WouldMatch
from outcry.exchange.types.genesis import FeeRules, FeeTier
from outcry.features.amm.types.actions import RemoveLiquidity
from outcry.primitives.liquidity.lots import Quoter
from tests.exchange.world import buy, codes, place, sell
from tests.features.amm.rules.world import (
    FUNDS,
    HALTING,
    LOT,
    PRICE,
    USD,
    A,
    LiquidityWorld,
    add,
    events,
    fills,
    take,
)
from tests.sizes import sized

BUY, SELL = Side


@pytest.fixture
def world():
    made = LiquidityWorld()
    made.provide()
    return made


def single_lots(world, side):
    """The price of each lot that the pool has for a taker, one swap after the other."""
    quoter = Quoter(world.pool.curve, LOT, 1, side is BUY)
    prices, lot = [], quoter.first
    while lot.ticks:
        prices.append(lot.ticks)
        lot = quoter.swap(lot.walk.end.after(0), 1)
    return prices


def shallow(rng, rules=None):
    world = LiquidityWorld(rules)
    sizes = [rng.randrange(20, 150) * LOT for _ in range(3)]
    world.do(
        world.alice,
        *(add(-60 * rng.randint(1, 20), 60 * rng.randint(1, 20), size, size) for size in sizes),
    )
    return world


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(sized(12, 40)))
def test_the_split_between_book_and_pool_equals_a_slow_search(seed):
    rng = Random(seed)
    for side, sign in ((BUY, 1), (SELL, -1)):
        world = shallow(rng)
        pooled = single_lots(world, side)
        resting = [(rng.choice(pooled) + rng.randint(-1, 1), rng.randint(1, 9)) for _ in range(9)]
        world.do(world.carol, *(place(side.opposite, *order) for order in resting))
        offers = [(sign * price, True) for price in pooled]
        offers += [(sign * price, False) for price, lots in resting for _ in range(lots)]
        best = sorted(offers)[: rng.randint(len(offers) // 2, len(offers))]
        found = fills(world.do(world.bob, take(side, len(best), lifetime=Lifetime.FOK)))
        assert [by_pool for _, lots, by_pool in found for _ in range(lots)] == [
            by_pool for _, by_pool in best
        ]
        saved = sum(key for key, _ in best) - sign * sum(price * lots for price, lots, _ in found)
        assert 0 <= saved < len(best), "several lots are rounded once"
        assert found[-1][0] == abs(best[-1][0])


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(sized(12, 40)))
def test_an_auction_takes_each_lot_of_the_pool_as_an_order(seed):
    rng = Random(seed)
    world = shallow(rng, HALTING)
    world.pool.book.call()
    middle, levels = PRICE + rng.randint(-700, 700), []
    for side, trader in ((BUY, world.bob), (SELL, world.carol)):
        orders = [(middle + rng.randint(-200, 200), rng.randint(1, 60)) for _ in range(5)]
        world.do(trader, *(place(side, *order) for order in orders))
        orders += [(price, 1) for price in single_lots(world, side.opposite)]
        prices = sorted({price for price, _ in orders}, reverse=side is BUY)
        levels.append([(at, sum(lots for price, lots in orders if price == at)) for at in prices])
    wanted = clear(*levels)
    assert world.pool.book.clearing() == wanted
    result = world.wait(2_000)
    assert {price for price, _, _ in fills(result)} == ({wanted.price} if wanted else set())
    assert sum(lots for _, lots, _ in fills(result)) == (wanted.lots if wanted else 0)
    assert {one.reason for one in events(result, Closed)} <= {"filled"}


def test_what_is_left_rests_and_nothing_crosses(world):
    world.do(world.bob, buy(10_100, 10**6))
    book = world.exchange.book(0)
    assert (book.bids[0][0], book.asks[0][0]) == (10_100, 10_101)


@pytest.mark.parametrize("step", [1, 50])
def test_the_depth_is_what_an_order_gets(world, step):
    world.do(world.carol, sell(10_033, 7))
    levels = world.exchange.book(0, 5, step).asks
    found = fills(world.do(world.bob, take(BUY, 10**6, levels[-1][0])))
    assert sum(lots for _, lots, _ in found) == sum(lots for _, lots in levels)


def test_a_change_of_liquidity_changes_the_books_sequence(world):
    before = world.exchange.book(0)
    world.do(world.alice, RemoveLiquidity(1))
    assert world.exchange.book(0).sequence > before.sequence
    assert world.exchange.book(0).asks == [] != before.asks


@pytest.mark.parametrize(
    ("action", "code"),
    [
        (buy(10_040, 1, lifetime=Lifetime.POST_ONLY), WouldMatch.code),
        (take(BUY, 10**6, lifetime=Lifetime.FOK), "E206"),
        (Conditional(take(BUY, 1), Trigger.RISES, 9_000, 0, ""), "E245"),
    ],
)
def test_conditions_of_orders_see_the_pool(world, action, code):
    assert world.refusals(world.bob, action) == {code}


def test_a_purchase_ends_where_the_money_does(world):
    world.do(world.bob, Pay(USD, FUNDS - 10**8, world.carol.address))
    result = world.do(world.bob, take(BUY, 10**6))
    assert 0 <= world.free(world.bob)[USD] < world.exchange.book(0).asks[0][0]
    assert events(result, Closed)[0].reason == "unfilled"


def test_waiting_orders_trade_with_the_pool(world):
    stop = Conditional(take(BUY, 7), Trigger.RISES, 10_200, 0, "")
    world.do(world.carol, stop, AllOrNone(take(SELL, 5, 10_100, lifetime=Lifetime.FOK)))
    world.do(world.bob, take(BUY, 10**6, 10_200))
    assert world.gains(world.carol)[A] == 7 * LOT * 998 // 1_000 - 5 * LOT


def test_the_band_limits_the_pool_and_a_halt_only_lets_providers_leave():
    world = LiquidityWorld(HALTING)
    world.provide()
    world.do(world.bob, take(BUY, 1))
    high = world.pool.book.band[1]
    result = world.do(world.bob, take(BUY, 10**6))
    assert (fills(result)[-1][0], events(result, Closed)[0].reason) == (high, "band")
    assert events(world.do(world.bob, buy(11_000, 10**4)), Halted)
    assert world.refusals(world.alice, add()) == {MarketHalted.code}
    world.do(world.alice, RemoveLiquidity(1))


def test_an_order_and_its_envelope_have_a_limited_number_of_steps(world):
    for first in (0, 40):
        ranges = [(120 * at, 120 * at + 60) for at in range(first, first + 40)]
        world.do(world.carol, *(add(*bounds, 10 * LOT, 0) for bounds in ranges))
    result = world.send(world.bob, buy(10**6, 10**6), take(BUY, 1), buy(1, 1))
    assert events(result, Closed)[0].reason == "steps"
    assert codes(result) == ["E670"]
    assert fills(world.do(world.bob, take(BUY, 1)))


def test_the_pool_gets_no_tier():
    world = LiquidityWorld(fees=FeeRules(USD, [FeeTier(1, 0, 0, 100_000)]))
    world.provide()
    world.do(world.bob, take(BUY, 100))
    assert world.exchange.accounts.known(world.bob.address).tier == 1
    assert world.pool.account.tier == 0
