"""Loans while BTC has no good price and ETH has one."""

from dataclasses import replace as with_

import pytest

from outcry.features.loans.lib.proposals import propose
from outcry.features.loans.rules.deals import CALM_MS
from outcry.features.loans.rules.quotes import CEILING_MS
from outcry.features.loans.types.errors import LendersWait, PricesMoved
from outcry.features.notes.types.errors import ProofWrong
from outcry.features.perpetuals.rules.oracle import MARK_TICKS_MAX
from outcry.primitives.notes.entries import Round, Sold
from outcry.primitives.notes.operations import NO_COLLATERAL, Quote
from tests.exchange.loan_world import COIN, LoanWorld, lent
from tests.exchange.perpetual_world import BTC, BTC_TOKEN, ETH, ETH_TOKEN, FIRST, USD
from tests.exchange.world import NETWORK, restored

DUST = 0.0001  # of a BTC: 6 dollars


def fallen(*bitcoin, price=240_000):
    """Debts of 2,000 dollars on one ETH each, and so much BTC; BTC has lost its price."""
    world = lent()
    for amount in bitcoin:
        world.borrower(2_000, ETH=1, **{"BTC": amount} if amount else {})
    world.lose_price(BTC)
    world.set_price(price, ETH)
    return world


def everybody(world):
    watcher = world.watcher()
    return watcher.with_paths(watcher.positions.by_nullifier)


def refusal(world, proposal):
    return world.refusal(world.proved(proposal), world.validators[0])


def calm_down(world):
    for _ in range(CALM_MS // 1_000):
        world.tick()


@pytest.mark.long
def test_a_position_without_the_token_loses_what_is_due_and_that_is_sold():
    world = fallen(0)
    world.bidder(ETH_TOKEN, 5_000, 0)
    world.liquidate()
    assert world.people[1].position.pledges[1] == pytest.approx(0.125 * COIN, abs=2)
    world.sell_out()
    assert world.lenders.cash // USD == 100_000


def test_a_token_that_never_had_a_good_price_has_the_highest_ceiling():
    world = LoanWorld(opened=False)
    del world.prices[BTC]
    while world.market(ETH).state != "good":
        world.tick()
    assert world.loans.quotes.ceilings == {0: world.loans.terms.assets[0].price(MARK_TICKS_MAX)}


@pytest.mark.long
def test_dust_of_the_token_shields_no_position_and_keeps_no_sale_open():
    world = fallen(DUST / 10, 0)
    world.bidder(ETH_TOKEN, 5_000, 0)
    world.liquidate()
    world.sell_out()
    assert [len(held.positions) for held in world.entries(Round)] == [2]
    assert (world.lenders.cash // USD, world.loans.sale.left[0] > 0) == (100_000, True)
    world.bidder(BTC_TOKEN, 10, 0)
    world.set_price(FIRST[BTC], BTC)
    world.tick(ms=2_000)
    assert (world.loans.sale.left, world.entries(Sold)[-1].claim) == ([0, 0], 0)
    assert world.lenders.reserve > 0


@pytest.mark.long
def test_a_sale_waits_for_more_than_a_negligible_rest():
    world = fallen(5 * DUST)
    world.bidder(ETH_TOKEN, 5_000, 0)
    world.liquidate()
    world.tick(ms=2_000)
    assert (world.loans.sale.left[1], world.loans.sale.is_on) == (0, True)


@pytest.mark.long
def test_a_position_loses_no_more_than_is_due_even_if_the_token_has_doubled():
    world = fallen(5 * DUST)
    world.liquidate()
    world.set_price(2 * FIRST[BTC], BTC)
    bitcoin, ether, *_ = world.entries(Round)[0].taken
    assert (bitcoin * 120_000 + ether * 2_400) / COIN == pytest.approx(2_100, abs=0.01)


@pytest.mark.long
def test_no_round_counts_the_token_below_its_ceiling():
    world = fallen(10 * DUST)
    assert world.weak() == []
    last = Quote(world.loans.quotes.prices, world.lenders.index)
    proposal = propose(everybody(world), last, NETWORK, world.validators[0].address)
    assert refusal(world, proposal) == PricesMoved.code


@pytest.mark.long
def test_no_owner_keeps_pledges_that_a_ceiling_overstates_at_the_lenders_cost():
    world = fallen(50 * DUST, price=160_000)
    assert world.weak() == []
    world.exchange = restored(world.exchange)
    assert refusal(world, world.proposal(everybody(world))) == PricesMoved.code


@pytest.mark.long
def test_a_position_with_much_of_the_token_is_liquidated_alone_once_it_loses_all():
    world = fallen(50 * DUST, 50 * DUST, price=149_000)
    assert refusal(world, world.proposal()) == PricesMoved.code
    for position in world.weak():
        world.must(world.validators[0], world.proved(world.proposal([position])))
    assert [one.position.pledges for one in world.people[1:]] == [NO_COLLATERAL] * 2


def test_a_ceiling_follows_a_jump_upwards_and_doubles_each_day():
    world = lent()
    price = world.loans.terms.assets[0].price
    for reported, ceiling in (400_000, 1_200_000), (900_000, 1_800_000):
        world.prices[BTC] = reported
        world.tick()
        assert world.loans.quotes.ceilings == {0: price(ceiling)}
    for days, ceiling in (1, 3_600_000), (1, 7_200_000), (10**5, MARK_TICKS_MAX):
        world.tick(ms=days * CEILING_MS)
        assert world.loans.quotes.ceilings[0] == price(ceiling)


def test_a_time_without_blocks_is_no_rest_if_there_are_debts():
    world = lent()
    world.borrower(2_000, ETH=1)
    world.tick(ms=10_000)
    assert (world.market(ETH).reason, world.loans.quotes.now) == ("outage", None)


def test_no_round_is_held_without_any_good_price():
    world = fallen(0)
    world.lose_price(ETH)
    assert world.loans.quotes.now is None


@pytest.mark.long
def test_owners_borrow_and_take_out_against_the_other_token_on_the_first_day():
    world = lent()
    alice = world.borrower(ETH=1, BTC=1)
    world.lose_price(BTC)
    alice.borrow(2_000)
    alice.pledge(BTC=-0.5, ETH=-0.01)
    assert world.refusal(alice.borrowing(100)) == ProofWrong.code
    stale = with_(world.basis(), is_good=True)
    assert world.refusal(alice.borrowing(100, stale)) == PricesMoved.code
    world.tick(ms=CEILING_MS)
    world.set_price(FIRST[ETH], ETH)
    first_day = with_(world.basis(), backing=[False, True])
    assert world.refusal(alice.borrowing(1, first_day)) == PricesMoved.code


@pytest.mark.long
def test_lenders_wait_only_if_positions_can_hold_more_than_a_negligible_amount():
    world = fallen(0, price=FIRST[ETH])
    lender, holder = world.people[0], world.person(BTC=DUST / 2)
    calm_down(world)
    world.carry(lender.redeeming(USD))
    holder.shield(BTC=DUST / 2)
    assert world.refusal(lender.redeeming(USD)) == LendersWait.code
