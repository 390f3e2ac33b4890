"""Pools beside the other rules: work that nobody pays for."""

from random import Random

import pytest

from outcry.exchange.types.actions import Iceberg, Lifetime, SelfTrade, Side, Together, Transfer
from outcry.exchange.work.meter import ENVELOPE_STEPS_MAX
from outcry.features.amm.types.actions import Convert, FlashLoan, RemoveLiquidity
from outcry.primitives.liquidity.curve import Curve
from outcry.primitives.liquidity.lots import FINE_LEVELS_MAX
from tests.all_features.atomicity import check_atomicity
from tests.exchange.world import codes, place
from tests.features.amm.rules.world import (
    DEPOSIT,
    FUNDS,
    HALTING,
    LOT,
    PRICE,
    USD,
    A,
    LiquidityWorld,
    add,
    fills,
    take,
)
from tests.sizes import sized


@pytest.fixture
def world():
    """With one wide position in each pool, in which a step moves the price by 2.6%."""
    made = LiquidityWorld(pool_fees_ppm=[100] * 3)
    made.do(made.alice, *(add(-800_000, 800_000, market=market) for market in range(3)))
    return made


@pytest.fixture
def walked(monkeypatch):
    """The steps of each walk from now on, whether the rules count them or not."""
    walk, steps = Curve.walk, []

    def counting(curve, start, *terms):
        found = walk(curve, start, *terms)
        steps.append(found.end.steps - start.steps)
        return found

    monkeypatch.setattr(Curve, "walk", counting)
    return steps


@pytest.mark.parametrize(("token", "is_exact_output"), [(USD, False), (A, True)])
def test_a_small_conversion_walks_no_further_than_its_money(world, walked, token, is_exact_output):
    hopeless = Convert(token, [0], 10 * LOT, 20 * LOT, is_exact_output)
    assert world.refusals(world.bob, hopeless) == {"E680"}
    assert max(walked) <= 1


def test_a_huge_purchase_walks_no_further_than_its_money(world, walked):
    world.do(world.bob, Transfer(USD, 10 * PRICE, 1))
    result = world.do(world.bob, take(Side.BUY, 2**40), subaccount=1)
    assert sum(lots for _, lots, _ in fills(result)) == 9
    assert max(walked) <= 1


def test_steps_count_even_if_the_money_does_not_reach_them(world, walked):
    """At the first price the money would buy all that the pool has."""
    world.do(world.bob, Transfer(USD, 2 * DEPOSIT, 1))
    before = world.exchange.engine.meter.used
    world.do(world.bob, take(Side.BUY, DEPOSIT // LOT), subaccount=1)
    assert world.exchange.engine.meter.used - before >= max(walked)


def test_a_refused_envelope_of_conversions_has_a_limited_number_of_steps(world, walked):
    result = world.send(world.bob, *[Convert(USD, [0], 10 * LOT, FUNDS, False)] * 64)
    assert set(codes(result)) == {"E680", "E670"}
    assert sum(walked) <= ENVELOPE_STEPS_MAX


@pytest.mark.parametrize("side", Side)
def test_a_deep_view_of_the_book_shows_the_far_lots_of_the_pool_in_few_levels(world, side):
    """Anybody can ask a node for it, and each level costs as much as a swap."""
    book = world.pool.book
    levels = (book.asks if side is Side.BUY else book.bids).depth(1_000)
    assert FINE_LEVELS_MAX < len(levels) < 2 * FINE_LEVELS_MAX
    result = world.do(world.bob, take(side, 2**40 // PRICE, levels[-3][0]))
    assert sum(lots for _, lots, _ in fills(result)) == sum(lots for _, lots in levels[:-2])


def any_action(rng, market):
    """One that a group can hold, with amounts around what its sender has."""
    units, token = rng.randint(1, 60 * LOT), rng.randrange(3)
    price = rng.choice((0, rng.randint(PRICE - 300, PRICE + 300)))
    terms = {"lifetime": Lifetime.FOK, "self_trade": rng.choice(list(SelfTrade))}
    order = take(rng.choice(list(Side)), 1 + units // LOT, price, market=market, **terms)
    amounts = rng.choice(((units, 1, False), (FUNDS, units, True)))
    conversion = Convert(token, rng.sample(range(3), rng.randint(1, 3)), *amounts)
    others = add(base=units, quote=units, market=market), RemoveLiquidity(rng.randint(1, 40))
    return rng.choice((order, order, order, conversion, conversion, *others))


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(sized(2, 100)))
def test_a_group_that_passes_its_trial_can_repay_its_loans(seed):
    """Its orders meet icebergs, their sender's own orders, range orders and the band."""
    rng, world = Random(seed), LiquidityWorld(HALTING)
    bob, passed = world.bob, 0
    world.do(world.alice, *(add(base=500 * LOT, market=market) for market in range(3)))
    loans = [FlashLoan(token, FUNDS) for token in range(3)]
    for _ in range(40):
        market, side = rng.randrange(3), rng.choice(list(Side))
        price, lower = PRICE + rng.randint(-200, 200), 60 * rng.randint(-4, 4)
        resting = place(side, price, 9, market=market, lifetime=Lifetime.POST_ONLY)
        ranged = add(lower, lower + 60, 5 * LOT, 5 * LOT, market, is_range_order=True)
        world.send(bob, Transfer(rng.randrange(3), 30 * LOT, 1))
        maker, number = rng.choice(((bob, 0), (bob, 1), (world.carol, 0)))
        world.send(maker, rng.choice((resting, Iceberg(resting, 2))), ranged, subaccount=number)
        actions = [any_action(rng, one) for one in rng.sample(range(3), rng.randint(1, 3))]
        result = world.send(bob, Together(), *loans, *actions, subaccount=1)
        check_atomicity(world.exchange, world.blocks[-1], result)
        passed += not codes(result)
    assert passed
