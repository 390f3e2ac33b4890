"""Shares are bought from notes and redeemed into them, and nobody gains at the holders' cost."""

import pytest
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.actions import Lifetime, Pay, Side
from outcry.exchange.types.faults import MarketHalted
from outcry.features.amm.types import terms as amm_terms
from outcry.features.amm.types.actions import FundReward, RemoveLiquidity
from outcry.features.amm.types.errors import DepositTooSmall
from outcry.features.funds.rules import Funds
from outcry.features.funds.types import errors
from outcry.features.funds.types.actions import OpenFund
from outcry.features.funds.types.assets import FundAssets
from outcry.features.funds.types.terms import ROOT_AGE_MS_MIN, standard_range
from outcry.features.listings.types import CloseMarket, OpenMarket
from outcry.features.notes.types import errors as notes
from outcry.primitives.liquidity.arithmetic import root_at
from outcry.primitives.liquidity.lots import FINE
from outcry.primitives.notes.entries import NO_NOTES, decode_entry
from tests.exchange.pool_world import FEE, WRONG, forge
from tests.exchange.world import BASE, NETWORK, QUOTE, codes, place
from tests.features.amm.rules.world import HALTING, LOT, PRICE, add
from tests.features.funds.rules.world import FACTORY, FUND, SHARES, SHIELDED, THIRD, FundWorld


@pytest.fixture
def world():
    return FundWorld()


def test_a_purchase_puts_change_and_shares_on_the_blank(world):
    world.do(world.bob, world.purchase(spare=7))
    first, second = map(decode_entry, world.notes.entries[-2:])
    assert (first.proceeds, second.proceeds) == ([], [(BASE, 7), (QUOTE, 7), (FUND, SHARES)])
    assert world.fund.position.liquidity == SHARES * FINE


@pytest.mark.parametrize("exponent", [None, -1, -5, -60])
def test_a_redemption_returns_the_cost_but_for_rounding(exponent):
    world, shares = FundWorld(exponent), 10**18 if exponent == -60 else SHARES
    cost, proceeds = world.buy(shares), world.redeem(shares)
    assert {paid - got for paid, got in zip(cost, proceeds, strict=True)} <= {0, 1}
    assert world.fund.position is None


def test_a_standard_range_reaches_from_a_power_of_two_to_its_fourfold():
    assert standard_range(0, 1) == (0, 13_863)
    assert standard_range(-1, 60) == (-6_960, 6_900)
    assert standard_range(None, 200) == (-887_200, 887_200)


def changed(part, **changes):
    return lambda one: replace(one, **{part: replace(getattr(one, part), **changes)})


def test_a_wrong_purchase_changes_nothing(world):
    for fault, spoil in (
        (errors.UnknownFund, lambda one: replace(one, fund=FUND + 1)),
        (errors.SharesNotStandard, lambda one: replace(one, shares=3 * SHARES // 10)),
        (errors.CostAboveBound, lambda one: replace(one, shares=2 * SHARES)),
        (DepositTooSmall, lambda one: replace(one, shares=10)),
        (errors.FundTradeMalformed, lambda one: replace(one, base=one.quote, quote=one.base)),
        (errors.FundTradeMalformed, changed("quote", recipient=b"r" * 20)),
        (errors.FundTradeMalformed, changed("quote", box=NO_NOTES)),
        (notes.NoteSpent, lambda one: changed("quote", nullifiers=one.base.nullifiers)(one)),
        (notes.RootUnknown, changed("quote", root=world.scalar())),
        (notes.PoolFeeWrong, changed("base", fee=FEE - 1)),
        (notes.PoolShort, changed("base", out=SHIELDED + 1)),
        (notes.SpendExpired, changed("quote", last_valid=1)),
    ):
        world.refuses(world.bob, spoil(world.purchase()), fault)


def test_a_wrong_redemption_changes_nothing(world):
    world.buy()
    world.wait(ROOT_AGE_MS_MIN)
    for fault, changes in (
        (errors.SharesNotStandard, {"out": 0}),
        (errors.FundTradeMalformed, {"fee_token": THIRD}),
        (notes.PoolShort, {"out": 2 * SHARES}),
        (notes.PoolFeeWrong, {"out": 5}),
    ):
        world.refuses(world.bob, world.redemption(**changes), fault)


def test_money_cannot_come_back_with_another_origin():
    """Neither by a second blank, nor by a proof that spends nothing and so can claim any origin."""
    world = FundWorld(exponent=-5)
    assert world.fund.assets().cost(SHARES)[BASE] == 0
    for spoil in (changed("base", blank=world.scalar()), changed("base", out=FEE)):
        world.refuses(world.bob, spoil(world.purchase()), errors.FundTradeMalformed)


def test_a_wrong_second_proof_spends_no_note(world):
    before = len(world.notes.entries)
    result = world.ask(world.bob, changed("quote", proof=WRONG)(world.purchase()))
    assert (codes(result), len(world.notes.entries)) == ([notes.ProofWrong.code], before)


def test_a_proof_holds_only_for_its_purchase(world):
    purchase = world.purchase()
    first, _ = purchase.claims(NETWORK, world.bob.address)
    proved = changed("base", proof=forge(first))(purchase)
    world.vote(OpenFund(FUND + 1, 0, None, FACTORY))
    for other in (
        replace(proved, shares=SHARES // 2),
        replace(proved, fund=FUND + 1),
        changed("quote", nullifiers=world.spend().nullifiers)(proved),
    ):
        assert codes(world.ask(world.bob, other)) == [notes.ProofWrong.code]
    world.do(world.bob, proved)


def test_shares_cannot_serve_as_liquidity_for_one_trade(world):
    world.buy()
    redemption = world.redemption()
    world.wait(ROOT_AGE_MS_MIN - 1)
    world.refuses(world.bob, redemption, errors.RootTooYoung)
    world.do(world.bob, world.shield(5), redemption)


def test_a_gift_changes_no_share_and_goes_to_the_network(world):
    world.buy()
    before, network = world.fund.assets(), world.exchange.accounts.fees.wallets[QUOTE]
    world.do(world.alice, Pay(QUOTE, SHIELDED, world.fund.account.address))
    assert world.fund.assets() == before
    free = network.free
    world.begin()
    assert (world.fund.assets(), network.free) == (before, free + SHIELDED)


@pytest.mark.parametrize("lots", [50_000, -50_000])
@pytest.mark.parametrize("pushed", ["purchase", "redemption"])
def test_a_pushed_price_gains_nothing(world, lots, pushed):
    world.buy()
    held, before = sum(world.fund.assets().proceeds(SHARES)), sum(world.free(world.bob))
    paid = world.buy() if pushed == "redemption" else None
    world.trade(lots)
    got = world.redeem() if paid else None
    paid = paid or world.buy()
    world.do(
        world.bob, place(Side.SELL if lots > 0 else Side.BUY, PRICE, 10**6, lifetime=Lifetime.IOC)
    )
    got = got or world.redeem()
    assert sum(world.free(world.bob)) + sum(got) - sum(paid) < before
    assert sum(world.fund.assets().proceeds(SHARES)) > held


@given(st.integers(-9_000, 9_000), st.lists(st.integers(1, 2**62), min_size=5, max_size=5))
def test_no_purchase_and_redemption_together_gain_a_unit(tick, numbers):
    supply, more, base, quote, shares = numbers
    before = FundAssets(root_at(tick), -6_960, 6_900, supply, supply * FINE + more, (base, quote))
    added = before.bought(shares)
    after = before._replace(
        shares=supply + shares,
        liquidity=before.liquidity + added.liquidity,
        idle=(base + added.idle[BASE], quote + added.idle[QUOTE]),
    )
    for token in (BASE, QUOTE):
        assert after.proceeds(shares)[token] <= before.cost(shares)[token]
        assert after.proceeds(supply)[token] >= before.proceeds(supply)[token]


def test_earnings_belong_to_those_who_held_shares_then(world):
    first = world.buy()
    world.trade(10_000)
    world.trade(-10_000)
    second = world.buy()
    assert sum(second) - sum(first) > 250_000  # about half of 0.3% of both trades
    assert 0 <= sum(second) - sum(world.redeem()) <= 4


@pytest.mark.parametrize(("back", "is_reinvested"), [(10_000, True), (5_000, False)])
def test_a_fund_reinvests_only_near_the_mean_price(world, back, is_reinvested):
    world.buy()
    world.wait(DAY_MS)
    world.trade(10_000)
    world.trade(-back)
    worth = sum(world.fund.assets().proceeds(SHARES))
    world.begin()
    assert (world.fund.position.liquidity > SHARES * FINE) == is_reinvested
    assert 0 <= worth - sum(world.fund.assets().proceeds(SHARES)) <= 2


def test_rewards_are_the_holders_unless_they_are_in_a_third_token(world):
    world.buy()
    world.do(world.alice, FundReward(0, QUOTE, 10**6, 1), FundReward(0, THIRD, 10**6, 1))
    world.begin(after_ms=DAY_MS)
    assert world.fund.idle[QUOTE] // FINE == world.exchange.accounts.fees.wallets[THIRD].free > 0


def test_in_a_halt_shares_are_redeemed_and_not_bought():
    world = FundWorld(rules=replace(HALTING, halt_ms=2 * ROOT_AGE_MS_MIN))
    world.buy()
    world.trade(1)
    world.do(world.bob, place(Side.BUY, 2 * PRICE, 50_000))
    world.refuses(world.bob, world.purchase(), MarketHalted)
    assert min(world.redeem()) > 0
    assert world.exchange.engine.books[0].is_calling


def test_an_empty_pool_has_no_price_for_shares(world):
    world.do(world.alice, RemoveLiquidity(1))
    world.refuses(world.bob, world.purchase(), errors.FundUnavailable)


def test_a_fund_is_never_displaced(world, monkeypatch):
    world.buy()
    monkeypatch.setattr(amm_terms, "POSITIONS_MAX", 0)
    world.wait(1)
    assert list(world.fund.position.pool.positions.values()) == [world.fund.position]


def test_shares_are_redeemed_after_their_market_has_closed(world):
    market = len(world.exchange.markets)
    world.do(world.alice, OpenMarket("ABC-USD", THIRD, QUOTE, LOT, 1, 0, 0))
    world.wait(DAY_MS)
    world.wait(DAY_MS)
    world.do(world.alice, add(market=market, price=PRICE), world.shield(SHIELDED, THIRD))
    world.vote(OpenFund(FUND + 1, market, None, FACTORY))
    world.fund = world.exchange.context.the(Funds).find(FUND + 1)
    cost = world.buy(2 * SHARES)
    for _ in range(5):
        world.begin(after_ms=30 * DAY_MS)
    world.do(world.alice, CloseMarket(market))
    world.wait(1)
    world.begin()
    assert world.fund.position is None
    assert 0 <= sum(cost) - sum(world.redeem()) - sum(world.redeem()) <= 4


def test_purchases_count_for_the_daily_limit_and_cannot_use_it_up_in_turns():
    world = FundWorld(day_units=1)
    world.wait(2 * DAY_MS)
    room = world.notes.view().may_leave[QUOTE]
    world.refuses(world.bob, world.purchase(50 * SHARES), notes.DayLimitReached)
    for _ in range(3):
        world.buy(20 * SHARES)
        world.redeem(20 * SHARES)
    assert 0 <= room - world.notes.view().may_leave[QUOTE] <= 3


def test_shares_of_an_earlier_day_cannot_use_up_the_daily_limit_either(world):
    world.buy()
    world.wait(DAY_MS)
    room = world.notes.view().may_leave[QUOTE]
    world.redeem()
    world.buy()
    assert room - world.notes.view().may_leave[QUOTE] <= 2 * FEE + 1


def test_a_late_vote_opens_no_second_fund(world):
    assert set(codes(world.vote(OpenFund(FUND, 0, None, FACTORY)))) == {errors.FundRefused.code}
