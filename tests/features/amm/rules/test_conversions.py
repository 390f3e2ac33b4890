"""Conversions and groups happen whole or not at all."""

from random import Random

import pytest

from outcry.exchange import BlockInput
from outcry.exchange.types.actions import Lifetime, Pay, Side, Together, Transfer, Withdraw
from outcry.exchange.types.events import Filled
from outcry.exchange.types.faults import InsufficientFunds, UnknownRecipient
from outcry.exchange.types.pauses import ActionPaused, Pause
from outcry.features.amm.types.actions import (
    Convert,
    ConvertAndPay,
    FlashLoan,
    FundReward,
    RemoveLiquidity,
    SetCover,
)
from outcry.features.amm.types.events import Converted
from tests.exchange.world import buy, sell
from tests.features.amm.rules.world import (
    DEPOSIT,
    FUNDS,
    LOT,
    USD,
    A,
    B,
    LiquidityWorld,
    add,
    events,
    take,
)
from tests.sizes import sized

FILL = take(Side.BUY, 10, lifetime=Lifetime.FOK)


@pytest.fixture
def world():
    """A costs 5% more in B than in USD, and Bob's subaccount 1 has next to nothing."""
    made = LiquidityWorld()
    made.do(made.alice, add(), add(market=1), add(market=2, price=10_500))
    made.do(made.carol, sell(10_040, 50), buy(9_960, 50), sell(10_035, 9, market=1))
    made.do(made.bob, Transfer(A, 1, 1))
    return made


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(sized(6, 20)))
def test_a_conversion_misses_its_exact_amount_by_less_than_a_lot(world, seed):
    rng = Random(seed)
    for token, markets in ((USD, [0]), (A, [0]), (A, [0, 1]), (B, [2, 0])):
        units = rng.randrange(5 * LOT, rng.choice([10**5, 10**8]))
        (one,) = events(world.do(world.bob, Convert(token, markets, units, 1, False)), Converted)
        assert 0 <= units - one.given < 1.1 * LOT
        before = world.free(world.bob)
        (one,) = events(world.do(world.bob, Convert(token, markets, FUNDS, units, True)), Converted)
        assert 0 <= one.got - units < 1.1 * LOT
        change = [now - then for now, then in zip(world.free(world.bob), before, strict=True)]
        assert (change[token], change[one.got_token]) == (-one.given, one.got)


def test_the_network_takes_at_most_three_thousandths(world):
    result = world.do(world.bob, Convert(USD, [0, 2, 1], 10**7, 1, False))
    assert sum(one.taker_fee for one in events(result, Filled)) == pytest.approx(30_000, rel=0.05)
    assert sum(one.taker_fee for one in events(world.do(world.bob, FILL), Filled)) == 200


def test_a_payee_gets_the_exact_amount_of_a_token_that_the_payer_lacks(world):
    world.do(world.bob, Transfer(A, 10**6, 1))
    before = world.free(world.alice)[B]
    world.do(
        world.bob, ConvertAndPay(A, [0, 1], 10**6, 123_456, True, world.alice.address), subaccount=1
    )
    assert world.free(world.alice)[B] - before == 123_456


def test_a_flash_loan_pays_for_an_arbitrage(world):
    circle = Convert(USD, [0, 2, 1], 10**7, 1, False)
    world.do(
        world.bob, Together(), FlashLoan(USD, 10**7), circle, Transfer(USD, 10**5, 0), subaccount=1
    )
    assert world.gains(world.bob)[USD] == 10**5


def test_a_group_moves_liquidity_to_another_market(world):
    world.do(world.alice, Pay(USD, world.free(world.alice)[USD], world.bob.address))
    world.do(world.alice, Together(), RemoveLiquidity(1), add(quote=DEPOSIT - 1, market=1))


@pytest.mark.long
@pytest.mark.parametrize(
    ("actions", "code"),
    [
        ([Convert(B, [0], 10**6, 1, False)], "E679"),
        ([Convert(A, [0, 0], 10**6, 1, False)], "E679"),
        ([Convert(A, [0, 1], 10**6, 10**6, False)], "E680"),
        ([Convert(A, [0, 1], 10**6, 10**6, True)], "E680"),
        ([Convert(USD, [0], 10**12, 1, False)], "E206"),
        ([Convert(USD, [0], 9, 1, False)], "E206"),
        ([Convert(USD, [0], 10**6, 1, False)], InsufficientFunds.code),
        ([ConvertAndPay(USD, [0], 10**6, 1, False, bytes(20))], UnknownRecipient.code),
        ([FlashLoan(USD, 1)], "E681"),
        ([Together(), FlashLoan(USD, 2**62), FlashLoan(USD, 2**62)], "E681"),
        ([Together(), FlashLoan(USD, 10**6), FILL], InsufficientFunds.code),
        ([Together(), FlashLoan(USD, 10**6), buy(1, 1)], InsufficientFunds.code),
        ([Together(), FlashLoan(USD, 10**6), Transfer(USD, 1, 0)], InsufficientFunds.code),
        ([Together(), FlashLoan(A, DEPOSIT), add(1_200, 2_400)], InsufficientFunds.code),
        ([Together(), FlashLoan(USD, 10**6), Withdraw(USD, 1, b"r" * 20)], "E242"),
        ([Together(), FlashLoan(USD, 10**6), SetCover(0, 10**6), SetCover(0, 0)], "E242"),
        ([Together(), FlashLoan(USD, 10**6), FundReward(0, USD, 10**6, 1)], "E242"),
        ([Together(), FlashLoan(USD, 10**6), FILL, FILL], "E242"),
        ([Together(), FlashLoan(USD, 10**6), FILL, buy(1, 1)], "E242"),
        ([Together(), FlashLoan(USD, 10**6), buy(10_035, 1)], "E242"),
    ],
)
def test_if_one_part_fails_nothing_happens(world, actions, code):
    assert world.refusals(world.bob, *actions, subaccount=1) == {code}


@pytest.mark.parametrize("paused", ["FlashLoan", "Convert"])
def test_a_group_borrows_nothing_if_one_of_its_actions_is_paused(world, paused):
    now = world.exchange.height + 1, world.exchange.time_ms
    world.carry_out(BlockInput(*now, (), pauses=(Pause("action", paused),)))
    group = Together(), FlashLoan(USD, 10**7), Convert(USD, [0, 2, 1], 10**7, 1, False)
    assert world.refusals(world.bob, *group, subaccount=1) == {ActionPaused.code}
