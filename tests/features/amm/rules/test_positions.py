"""Positions open and end, and no history takes a unit out of a pool."""

from random import Random

import pytest

from outcry.exchange import EntryKind
from outcry.exchange.types.actions import CancelAll, CloseAccount, Pay, Side, Transfer
from outcry.exchange.types.events import Withdrawn
from outcry.exchange.types.faults import InsufficientFunds, InvalidGenesis, WouldMatch
from outcry.exchange.types.genesis import MarketRules
from outcry.features.amm.types import terms
from outcry.features.amm.types.actions import Collect, RemoveLiquidity
from outcry.features.amm.types.events import LiquidityRemoved
from outcry.primitives.liquidity.arithmetic import root_at
from outcry.primitives.liquidity.curve import SPACINGS, Curve
from tests.exchange.world import buy
from tests.features.amm.rules.world import (
    DEPOSIT,
    FUNDS,
    LOT,
    PRICE,
    USD,
    A,
    LiquidityWorld,
    add,
    events,
    paid,
    take,
)
from tests.sizes import sized

BUY, SELL = Side
SHAPES = [(1, 1, 5_000), (10**6, 1, 10_000), (1_000, 1_000, 100), (10**12, 1, 50)]


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(sized(8, 32)))
def test_no_history_of_adds_swaps_and_removals_takes_a_unit_out(seed):
    """Each block's audit also finds that the pool covers all positions."""
    rng, (lot, tick, price) = Random(seed), SHAPES[seed % 4]
    world = LiquidityWorld(None, lot, tick, 0, pool_fees_ppm=[rng.choice(list(SPACINGS))] * 3)
    positions, middle = world.amm.positions.by_number, world.bound_at(price)
    world.do(
        world.carol,
        Pay(A, 99, world.pool.account.address),
        Pay(USD, 99, world.pool.account.address),
    )
    for _ in range(12):
        lots = rng.choice([30, 3_000, 10**5])
        lower = middle + world.pool.curve.spacing * rng.randint(-9, 2)
        bounds = lower, lower + world.pool.curve.spacing * rng.randint(1, 20)
        world.send(
            world.alice,
            add(*bounds, lots * lot, lots * price * tick, price=0 if positions else price),
            *(take(rng.choice(list(Side)), rng.randint(1, lots)) for _ in range(3)),
            rng.choice([Collect, RemoveLiquidity])(rng.choice([0, *positions])),
        )
        world.wait(rng.choice([terms.YOUNG_MS, 7 * 3_600_000]))
    world.do(world.alice, CancelAll(None), *map(RemoveLiquidity, positions))
    assert world.pool.book.trades
    assert all(-60 < units <= 0 for units in world.gains(world.alice))


def test_liquidity_follows_the_price_to_each_side_of_a_bound():
    for tick in (-60, 60):
        for offset in (-1, 0, 1):
            curve = Curve(3_000)
            curve.change(-60, 60, 10**20)
            curve.change(-600, 600, 10**18)
            curve.commit(curve.walk(curve.point, tick > 0, 10**30, root_at(tick) + offset))
            assert curve.point.liquidity == 10**18 + 10**20 * (offset * tick < 0)
            curve.commit(curve.walk(curve.point, tick < 0, 10**30, root_at(1)))
            assert curve.point.liquidity == 10**18 + 10**20


def test_the_largest_amounts_are_paid_for():
    world = LiquidityWorld()
    position = world.provide(240_000, 240_060, FUNDS, 0)
    assert position.deposit == (FUNDS, 0)
    world.do(world.alice, RemoveLiquidity(1))
    assert world.gains(world.alice)[A] in (-1, 0)


def test_liquidity_that_is_split_gets_no_more_than_the_pool_has():
    world = LiquidityWorld()
    world.do(world.alice, *[add(base=5_000, quote=5_000)] * 30)
    world.do(world.bob, take(BUY, 7))
    result = world.do(world.alice, *map(RemoveLiquidity, range(1, 31)))
    assert 0 <= 80_000 - sum(one.base for one in events(result, LiquidityRemoved)) < 30


def test_no_round_trip_gains():
    world = LiquidityWorld(lot=100, taker_ppm=0, pool_fees_ppm=[100] * 3)
    world.provide(price=100)
    for lots in (1, 2, 3, 999):
        before = world.free(world.bob)
        world.do(world.bob, take(BUY, lots), take(SELL, lots))
        assert world.free(world.bob) < before


def test_liquidity_for_one_trade_earns_nothing():
    world = LiquidityWorld()
    world.provide()
    world.do(world.bob, take(BUY, 1_000))
    assert world.refusals(world.alice, Collect(1)) == {"E677"}
    result = world.do(world.alice, RemoveLiquidity(1))
    assert paid(result, "fees") == 0 < paid(result, "forfeit")


def test_providers_in_range_collect_the_fee_once():
    world = LiquidityWorld()
    world.do(world.alice, add(), add(600, 1_200))
    world.do(world.bob, take(SELL, 1_000))
    world.wait(terms.YOUNG_MS)
    assert paid(world.do(world.alice, Collect(1)), "fees") == pytest.approx(3 * LOT, abs=2)
    assert paid(world.do(world.alice, Collect(1), Collect(2)), "fees") == 0


def test_a_gift_to_the_pools_changes_no_position():
    world = LiquidityWorld()
    world.provide(base=1_000, quote=1_000)
    world.do(world.alice, Pay(USD, DEPOSIT, world.pool.account.address))
    world.do(world.bob, add(), RemoveLiquidity(2))
    assert all(-1 <= units <= 0 for units in world.gains(world.bob))


def test_nobody_deposits_at_a_pushed_price():
    world = LiquidityWorld()
    world.provide()
    world.do(world.bob, take(BUY, 50_000))
    assert world.refusals(world.carol, add(price=PRICE)) == {"E673"}
    world.do(world.bob, add(), take(SELL, 10**6, 9_970), RemoveLiquidity(2))
    assert sum(world.gains(world.bob)) < 0


def test_less_than_a_lot_cannot_spoil_a_pool():
    world = LiquidityWorld()
    world.do(world.bob, add(-60_000, 60_000, 1_000, 1_000, price=PRICE // 2))
    world.provide(price=PRICE)
    assert world.pool.curve.point.tick == 0


@pytest.mark.parametrize(("side", "bounds"), [(BUY, (60, 120)), (SELL, (-120, -60))])
def test_a_range_order_ends_with_its_last_whole_lot(side, bounds):
    """No other liquidity is there, so the price never passes its far bound."""
    world = LiquidityWorld()
    world.provide(*bounds, 105_000, 105_000, is_range_order=True)
    assert events(world.do(world.bob, take(side, 9)), LiquidityRemoved) == []
    assert events(world.do(world.bob, take(side, 9)), LiquidityRemoved)[0].reason == "filled"
    assert bounds[0] <= world.pool.curve.point.tick < bounds[1]


@pytest.mark.parametrize(
    ("action", "code"),
    [
        (add(60, 60), "E672"),
        (add(-1, 60), "E672"),
        (add(is_range_order=True), "E672"),
        (add(base=400, quote=400), "E674"),
        (add(60, 120, LOT, 0, is_range_order=True), "E674"),
        (add(base=2 * FUNDS, quote=2 * FUNDS), InsufficientFunds.code),
        (add(price=9_000), WouldMatch.code),
        (RemoveLiquidity(1), "E676"),
    ],
)
def test_a_refused_action_changes_nothing(action, code):
    world = LiquidityWorld()
    world.do(world.bob, buy(9_900, 1), add(market=1))
    assert world.refusals(world.alice, action) == {code}


def test_only_continuous_markets_have_pools_and_only_with_known_fees():
    world = LiquidityWorld(MarketRules(auction_ms=1_000))
    assert world.refusals(world.alice, add()) == {"E671"}
    with pytest.raises(InvalidGenesis, match="pool_fees_ppm"):
        LiquidityWorld(pool_fees_ppm=[7] * 3)


def test_subaccounts_share_their_owners_limit(monkeypatch):
    monkeypatch.setattr(terms, "OWNER_POSITIONS_MAX", 1)
    world = LiquidityWorld()
    world.do(world.alice, add(), Transfer(A, DEPOSIT, 1))
    assert world.refusals(world.alice, add(60, 120), subaccount=1) == {"E675"}


def test_a_deposit_that_was_bought_back_displaces_nobody(monkeypatch):
    monkeypatch.setattr(terms, "POSITIONS_MAX", 1)
    world = LiquidityWorld()
    world.provide()
    cheap = add(-90_000, -89_940, 100 * DEPOSIT, 0, market=1, price=1)
    world.do(world.bob, cheap, take(BUY, 10**7, market=1))
    (ended,) = events(world.wait(1), LiquidityRemoved)
    assert (ended.account, ended.reason) == (world.bob.address, "displaced")


def test_closing_an_account_ends_the_positions_of_its_subaccounts_too():
    world = LiquidityWorld()
    world.do(world.alice, add(), Transfer(A, DEPOSIT, 1))
    world.do(world.alice, add(60, 120), subaccount=1)
    withdrawn = events(world.do(world.alice, CloseAccount()), Withdrawn)
    assert [FUNDS - one.units <= 2 for one in withdrawn] == [True] * 3


def test_a_withdrawal_through_the_vault_ends_as_many_positions_as_it_needs():
    world = LiquidityWorld()
    world.do(world.alice, add(), add(), add(-120, -60))
    units = world.free(world.alice)[A] + 1
    world.chain.add(world.alice.address, A, units, EntryKind.WITHDRAW)
    assert events(world.run(report=world.chain.entries), Withdrawn)[0].units == units
    assert list(world.amm.positions.by_number) == [1, 3]


def test_a_rollup_block_revalues_only_the_ranges_that_the_price_has_met():
    world = LiquidityWorld()
    world.provide()
    world.do(world.carol, add(600, 1_200))
    assert world.wait(terms.DAY_MS).rollup
    world.do(world.bob, take(BUY, 100))
    assert {one.address for one in world.amm.custody.revalued()} == {
        world.alice.address,
        world.pool.account.address,
    }
