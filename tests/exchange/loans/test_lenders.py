"""Shares, interest and the reserve."""

import dataclasses

import pytest
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from outcry.exchange.types.genesis import MINUTE_MS
from outcry.features.loans.rules.deals import CALM_MS
from outcry.features.loans.rules.lenders import INDEX_UNITS_MAX, YEAR_MINUTES, Lenders
from outcry.features.loans.types.actions import Bid
from outcry.features.loans.types.errors import (
    DeedMalformed,
    LendersShort,
    LendersWait,
    NoLoans,
    PricesMoved,
)
from outcry.features.notes.lib.planning import Intent, Withdrawal
from outcry.features.notes.lib.records import Kind
from outcry.features.notes.types.errors import DayLimitReached, PoolShort
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.notes.cover import ONE, up
from outcry.primitives.notes.operations import Conversion
from tests.exchange.loan_world import FEE, SHARES, LoanWorld, lent
from tests.exchange.perpetual_world import ETH, ETH_TOKEN, USD, USD_TOKEN
from tests.exchange.pool_world import STRANGER, PoolWorld
from tests.exchange.world import codes, restored


def test_the_first_dollar_buys_shares_for_nobody():
    world = LoanWorld()
    lender = world.person(USD=2_000)
    assert world.refusal(lender.lending(1)) == DeedMalformed.code
    lender.lend(1_000)
    assert (lender.has(SHARES), world.lenders.supply) == (999 * USD, 1_000 * USD)
    world.carry(lender.redeeming())
    assert lender.has(USD_TOKEN) == 1_999 * USD - 2 * FEE
    assert [moved.kind for moved in lender.wallet.history[1:]] == [Kind.LENT, Kind.REDEEMED]
    world.count_with_secrets()


def test_shares_keep_the_origin_of_their_money():
    (lender,) = (world := lent()).people
    world.carry(lender.redeeming())
    assert {note.origin for note in lender.wallet.notes()} == {lender.trader.address}


@pytest.mark.parametrize(
    ("lent_percent", "rate_ppm"),
    [(0, 20_000), (10, 30_000), (80, 100_000), (90, 550_000), (100, 1_000_000)],
)
def test_the_rate_follows_how_much_is_lent_out(lent_percent, rate_ppm):
    assert Lenders(cash=100 - lent_percent, owed=lent_percent).rate_ppm == rate_ppm


def test_a_tenth_of_the_interest_is_the_reserves():
    lenders = Lenders(cash=500_000 * USD, owed=500_000 * USD, shares=1_000_000 * USD)
    lenders.accrue(YEAR_MINUTES * MINUTE_MS)
    assert lenders.debts == pytest.approx(535_000 * USD, abs=USD // 100)
    assert lenders.units_for(lenders.reserve) == pytest.approx(3_500 * USD, abs=USD // 100)


def test_interest_begins_with_the_first_debt_and_goes_to_the_lenders():
    world = lent(4_000)
    world.tick(ms=3 * MINUTE_MS)
    assert world.lenders.index == ONE
    world.set_price(300_000, ETH)
    borrower = world.borrower(2_000, ETH=1)
    world.tick(ms=YEAR_MINUTES * MINUTE_MS)
    world.set_price(300_000, ETH)
    borrower.shield(USD=200)
    borrower.borrow(-2_000)
    world.tick(ms=CALM_MS)
    world.carry(world.people[0].redeeming())
    assert world.people[0].has(USD_TOKEN) == pytest.approx((7_999 + 126) * USD, abs=USD // 10)


def test_the_index_stops_where_a_limit_is_still_an_amount():
    lenders = Lenders(index=INDEX_UNITS_MAX - 1, owed=1, shares=USD)
    lenders.accrue(100 * YEAR_MINUTES * MINUTE_MS)
    assert lenders.index == INDEX_UNITS_MAX


@pytest.mark.long
def test_interest_ends_where_a_snapshot_could_not_hold_the_claim():
    world = lent(50_001)
    world.borrower(50_000, ETH=100)
    for _ in range(29):
        world.tick(ms=YEAR_MINUTES * MINUTE_MS)
    world.set_price(300_000, ETH)
    world.liquidate()
    assert AMOUNT_MAX // 2 < restored(world.exchange).loans.lenders.value <= AMOUNT_MAX


def test_no_loan_makes_all_debts_more_than_an_amount():
    world = lent()
    alice = world.borrower(ETH=1)
    world.lenders.claim = AMOUNT_MAX - 100 * USD
    alice.borrow(100)
    assert world.refusal(alice.borrowing(1)) == LendersShort.code
    alice.borrow(-50)


@given(st.integers(0, 10**15), st.integers(USD, 10**15), st.integers(1, 10**15))
def test_nobody_gains_by_buying_and_redeeming(cash, shares, units):
    lenders = Lenders(cash=cash + 1, shares=shares)
    if bought := lenders.shares_for(units, USD):
        lenders.buy(units, bought)
        assert lenders.units_for(bought) <= units
        assert lenders.supply <= AMOUNT_MAX


def test_only_money_that_is_not_lent_out_is_redeemed():
    world = lent(3_000)
    world.borrower(2_000, ETH=1)
    assert world.refusal(world.people[0].redeeming(1_001 * USD)) == LendersShort.code
    world.carry(world.people[0].redeeming(1_000 * USD))
    assert world.lenders.cash == 0


@pytest.mark.long
def test_nobody_lends_or_redeems_while_a_sale_runs_or_debts_have_no_price():
    (lender,) = (world := lent()).people
    world.borrower(2_000, ETH=1)
    world.fall_silent()
    assert world.refusal(lender.redeeming(USD)) == LendersWait.code
    world.set_price(200_000, ETH)
    for _ in range(CALM_MS // 1_000):
        world.tick(ms=1_000)
    assert not world.loans.deals.are_lenders_waiting
    world.liquidate()
    assert world.refusal(lender.redeeming(USD)) == LendersWait.code
    assert world.refusal(lender.lending(10)) == LendersWait.code


@pytest.mark.long
def test_no_lender_leaves_between_a_crash_and_its_round_or_between_two_sales():
    (lender,) = (world := lent()).people
    world.borrower(2_000, ETH=1)
    world.bidder(ETH_TOKEN, 5_000, 0)
    world.fall_silent()
    world.set_price(100_000, ETH)
    assert world.refusal(lender.redeeming(USD)) == LendersWait.code
    world.liquidate()
    world.sell_out()
    for _ in range(CALM_MS // 1_000 - 1):
        world.tick(ms=1_000)
    assert world.loans.deals.are_lenders_waiting
    world.tick(ms=1_000)
    world.carry(lender.redeeming(USD))


def test_lenders_give_only_shares_for_money_and_money_for_shares():
    world = lent()
    person = world.person(ETH=1, USD=10)
    for token, into in (ETH_TOKEN, SHARES), (USD_TOKEN, ETH_TOKEN), (USD_TOKEN, USD_TOKEN):
        deal = person.action(Intent(token, USD, Conversion(into), token))
        assert world.refusal(deal) == DeedMalformed.code


def test_a_forger_redeems_no_more_shares_than_notes_hold():
    (lender,) = (world := lent()).people
    deal = replace(lender.redeeming(), out=world.lenders.shares + 1)
    assert world.refusal(deal) == PoolShort.code


def test_lending_and_borrowing_make_no_room_in_the_daily_limit():
    world = lent(2_000, day_units=0)
    borrower = world.borrower(ETH=1)
    world.tick(ms=3 * 86_400_000)
    world.set_price(300_000, ETH)
    room = world.notes.view().may_leave[USD_TOKEN]
    borrower.borrow(2_000)
    assert world.notes.view().may_leave[USD_TOKEN] == room == pytest.approx(1_000 * USD, abs=FEE)
    too_much = borrower.action(Withdrawal(USD_TOKEN, room + 1, STRANGER))
    assert world.refusal(too_much) == DayLimitReached.code
    world.carry(borrower.action(Withdrawal(USD_TOKEN, room, STRANGER)))


def test_the_count_of_margins_leaves_out_what_the_pool_holds():
    funds = lent().perpetuals.funds()
    assert funds.margins + funds.pots == funds.held


def test_a_network_without_a_dollar_has_no_loans():
    world = PoolWorld()
    assert codes(world.run(world.alice.envelope(Bid(0, 0, 0)))) == [NoLoans.code]


def test_a_loan_between_two_full_minutes_is_not_free():
    world = lent(1_000)
    borrower = world.borrower(1_000, ETH=1)
    borrower.shield(USD=10)
    assert world.lenders.index == ONE
    without_interest = dataclasses.replace(world.basis(), later=ONE)
    assert codes(world.act(world.carrier, borrower.borrowing(-500, without_interest))) == [
        PricesMoved.code
    ]


def test_the_least_margin_of_a_wallet_covers_the_last_minute_even_if_another_begins():
    world = lent(1_000)
    borrower = world.borrower(1_000, ETH=1)
    unrounded = dataclasses.replace(world.basis(), later=ONE + up(2 * ONE, YEAR_MINUTES))
    repayment = borrower.borrowing(-500, unrounded)
    world.run(time_ms=world.exchange.time_ms + MINUTE_MS)
    assert world.lenders.index == ONE + up(ONE, YEAR_MINUTES)  # the highest rate
    world.carry(repayment)
