"""Rewards and cover pay providers out of what sponsors have deposited."""

import pytest

from outcry.exchange.types.actions import CloseAccount, Side
from outcry.features.amm.rules.mean import MeanTick
from outcry.features.amm.types.actions import Collect, FundReward, RemoveLiquidity, SetCover
from outcry.features.amm.types.terms import BASELINE_MS, COVER_MS, DAY_MS, SPONSORS_MAX
from outcry.primitives.text.intervals import HOUR_MS
from tests.exchange.world import restored
from tests.features.amm.rules.world import (
    DEPOSIT,
    FUNDS,
    USD,
    A,
    B,
    LiquidityWorld,
    add,
    paid,
    take,
)

WIDE = -12_000, 12_000


def test_a_reward_flows_to_the_liquidity_in_range_and_the_rest_returns():
    world = LiquidityWorld()
    world.do(world.carol, FundReward(0, B, 8_000, 2))
    world.wait(DAY_MS)
    world.do(world.alice, add(), add(base=3 * DEPOSIT, quote=3 * DEPOSIT), add(60, 120))
    assert paid(world.wait(2 * DAY_MS), "reward_funding") == pytest.approx(4_000, abs=1)
    earned = [paid(world.do(world.alice, Collect(number)), "rewards") for number in (1, 2, 3)]
    assert earned == pytest.approx([1_000, 3_000, 0], abs=1)


def test_the_smallest_reward_reaches_the_largest_liquidity():
    world = LiquidityWorld(pool_fees_ppm=[100] * 3)
    world.provide(-1, 1, FUNDS, FUNDS)
    world.do(world.carol, FundReward(0, B, 1_000, 90))
    for _ in range(9):
        world.wait(10 * DAY_MS)
        world.do(world.bob, take(Side.BUY, 1))
    assert paid(world.do(world.alice, Collect(1)), "rewards") >= 999


def test_only_a_larger_reward_ends_the_smallest_and_its_sponsor_cannot_take_it_back():
    world = LiquidityWorld()
    world.do(world.carol, *(FundReward(0, B, 2_000 + more, 1) for more in range(SPONSORS_MAX)))
    assert world.refusals(world.bob, FundReward(0, A, 2_000, 1)) == {"E674"}
    assert paid(world.do(world.bob, FundReward(0, A, 2_001, 1)), "reward_funding") == -1
    world.do(world.bob, CloseAccount())
    assert len(world.pool.rewards) == SPONSORS_MAX


@pytest.mark.parametrize("is_cover", [False, True])
def test_displacing_a_sponsor_costs_a_part_of_its_deposit(monkeypatch, is_cover):
    def deposit(units):
        return SetCover(0, units) if is_cover else FundReward(0, USD, units, 1)

    for module in "types.terms", "rules.rewards":
        monkeypatch.setattr(f"outcry.features.amm.{module}.SPONSORS_MAX", 1)
    world = LiquidityWorld()
    world.do(world.carol, deposit(2_000))
    assert paid(world.do(world.bob, deposit(10**6), SetCover(0, 0)), "forfeit") == 20
    world.wait(DAY_MS)
    assert (world.gains(world.carol), world.gains(world.bob)) == ([0, 0, 0], [0, -20, 0])


def covered(cover=DEPOSIT):
    world = LiquidityWorld()
    world.do(world.carol, SetCover(0, cover))
    return world, world.provide(*WIDE, wants_cover=True)


@pytest.mark.parametrize("price", [12_000, 30_000])
def test_cover_pays_the_loss_against_holding_up_to_what_was_set_aside(price):
    world, position = covered()
    assert position.cover == DEPOSIT // 10
    world.wait(BASELINE_MS)
    world.do(world.bob, take(Side.BUY, 10**6, price))
    (base, quote), now = position.principal(), 1.0001**world.pool.curve.point.tick
    loss = (DEPOSIT - base) * now + DEPOSIT - quote - position.earned()[1]
    units = paid(world.wait(COVER_MS), "cover")
    assert units == pytest.approx(min(loss, DEPOSIT // 10), rel=1e-4)
    world.do(world.carol, SetCover(0, 0))
    assert world.gains(world.carol) == [0, -units, 0]


@pytest.mark.parametrize(("side", "true_price"), [(Side.BUY, 30_000), (Side.SELL, 3_500)])
def test_no_position_is_paid_for_a_false_first_price(side, true_price):
    world, _ = covered()
    world.do(world.alice, take(side, 10**6, true_price))
    for wait_ms in BASELINE_MS, COVER_MS:
        world.exchange = restored(world.exchange)
        result = world.wait(wait_ms)
    assert paid(result, "cover") == 0


def test_a_false_price_that_nobody_can_trade_at_is_no_baseline():
    world, _ = covered()
    far = 10**11
    world.do(world.alice, take(Side.BUY, 10**6))
    for upper in range(world.bound_at(far), 0, -120)[:65]:
        world.provide(upper - 60, upper, 0, 10**6, price=far)
    world.wait(BASELINE_MS)
    assert (world.amm.cover.baselines, world.pool.hidden_ms > 0) == ({}, True)
    world.exchange = restored(world.exchange)
    assert paid(world.wait(COVER_MS), "cover") == 0


def test_cover_that_is_set_aside_defends_its_sponsors_place(monkeypatch):
    monkeypatch.setattr("outcry.features.amm.types.terms.SPONSORS_MAX", 1)
    world, _ = covered(5_000)
    assert world.refusals(world.bob, SetCover(0, 5_000)) == {"E674"}


def test_a_price_that_is_pushed_at_the_end_brings_no_cover():
    world, _ = covered()
    world.wait(COVER_MS - 1_000)
    world.do(world.bob, take(Side.BUY, 10**6, 30_000))
    assert paid(world.wait(1_000), "cover") == 0


def test_what_is_set_aside_returns_only_when_the_position_ends():
    world, position = covered(5_000)
    world.do(world.carol, SetCover(0, 0))
    assert world.gains(world.carol)[USD] == -position.cover == -5_000
    assert paid(world.do(world.alice, RemoveLiquidity(1)), "cover") == 0
    assert world.gains(world.carol)[USD] == 0


def test_cover_needs_a_sponsor_a_wide_range_and_a_usual_price():
    world, _ = covered()
    assert world.refusals(world.bob, add(*WIDE, market=1, wants_cover=True)) == {"E678"}
    assert world.refusals(world.bob, add(wants_cover=True)) == {"E678"}
    assert world.refusals(world.bob, add(*WIDE, base=40_000, wants_cover=True)) == {"E678"}
    world.wait(HOUR_MS)
    world.do(world.bob, take(Side.BUY, 10**6, 10_200))
    assert world.refusals(world.bob, add(*WIDE, wants_cover=True)) == {"E678"}


def test_the_mean_weighs_the_last_day_by_time():
    mean = MeanTick()
    mean.advance(0, 5)
    mean.advance(-400, 9 * DAY_MS)
    assert [mean.at(400, 9 * DAY_MS + hours * HOUR_MS) for hours in (0, 6, 24)] == [-400, -200, 400]
