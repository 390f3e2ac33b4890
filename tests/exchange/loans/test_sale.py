"""The auctions of what rounds have taken, and who gets their money."""

import pytest

from outcry.exchange import EntryKind
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.loans.types.actions import Bid
from outcry.features.loans.types.errors import BidRefused
from outcry.features.loans.types.events import FinderRewarded, PledgesBought
from outcry.primitives.notes.entries import Purchase, Sold
from tests.exchange.loan_world import COIN, lent
from tests.exchange.perpetual_world import BTC_TOKEN, ETH, ETH_TOKEN, USD, USD_TOKEN, WALLET, of
from tests.exchange.world import codes


def seized(price=240_000, debts=(2_000,)):
    """Each of these debts had one ETH, and was taken by a validator of its own."""
    world = lent()
    for debt in debts:
        world.borrower(debt, ETH=1)
    world.set_price(price, ETH)
    for number, position in enumerate(world.weak()):
        world.must(world.validators[number], world.proved(world.proposal([position], number)))
    return world


def sold(world):
    world.sell_out()
    (entry,) = world.entries(Sold)
    return entry


def test_the_smallest_discounts_are_filled_first_and_all_pay_the_lowest_price():
    world = seized()
    late, keen = world.bidder(ETH_TOKEN, 5_000, 3), world.bidder(ETH_TOKEN, 1_188, 1)
    world.bidder(ETH_TOKEN, 5_000, 4)
    bought = of(world.sell_out(), PledgesBought)
    assert [(one.account, one.units) for one in bought] == [
        (keen.address, pytest.approx(COIN // 2, abs=1)),
        (late.address, pytest.approx(0.375 * COIN, abs=2)),
    ]
    assert [one.paid / USD / (one.units / COIN) for one in bought] == [pytest.approx(2_328)] * 2
    assert world.balance(keen, USD_TOKEN) == (WALLET - bought[0].paid, 0)
    assert world.balance(late, USD_TOKEN)[1] == 5_000 * USD - bought[1].paid
    assert [one.units for one in world.entries(Purchase)] == [one.units for one in bought]


def test_what_is_left_is_offered_one_percent_lower_every_two_seconds():
    world = seized()
    world.bidder(ETH_TOKEN, 5_000, 12)
    assert len(world.sell_out()) == 4


def test_each_token_has_an_auction_of_its_own_and_the_sale_waits_for_all():
    world = lent()
    world.borrower(4_000, ETH=1, BTC=0.05)
    world.bidder(ETH_TOKEN, 5_000, 1)
    world.set_price(190_000, ETH)
    world.liquidate()
    world.tick(ms=2_000)
    assert (world.loans.sale.left[1], world.loans.sale.is_on) == (0, True)
    world.bidder(BTC_TOKEN, 5_000, 1)
    assert sold(world).proceeds == pytest.approx(4_200 * 0.99 * USD, abs=USD // 100)


def test_nothing_is_sold_without_a_good_price():
    world = seized()
    world.fall_silent()
    world.bidder(ETH_TOKEN, 5_000, 0)
    assert of([world.tick(said=[], ms=2_000) for _ in range(2)], PledgesBought) == []


@pytest.mark.long
def test_lenders_come_first_then_the_finders_in_their_order():
    world = seized(debts=(2_000, 2_000))
    world.bidder(ETH_TOKEN, 10_000, 2)
    rewards = of(world.sell_out(), FinderRewarded)
    assert [one.account for one in rewards] == [one.address for one in world.validators[:2]]
    assert [one.units for one in rewards] == [100 * USD, pytest.approx(16 * USD, abs=1_000)]
    assert (world.lenders.cash, world.lenders.reserve) == (100_000 * USD, 0)


def test_what_finders_leave_is_the_reserves():
    world = seized()
    world.set_price(260_000, ETH)
    world.bidder(ETH_TOKEN, 10_000, 0)
    assert sold(world).rewards == 100 * USD
    lenders = world.lenders
    assert lenders.units_for(lenders.reserve) == pytest.approx(175 * USD, abs=1_000)
    assert lenders.units_for(lenders.shares) == pytest.approx(99_999 * USD, abs=2)


@pytest.mark.parametrize(("reserve", "borne"), [(0, 0), (200, 200), (900, 500)])
@pytest.mark.exhaustive
def test_a_loss_is_the_reserves_first_and_then_that_of_all_lenders(reserve, borne):
    world = seized(150_000)
    lenders = world.lenders
    lenders.nobodys, lenders.reserve = 0, reserve * USD
    before, borne = lenders.units_for(lenders.shares), lenders.units_for(borne * USD)
    world.bidder(ETH_TOKEN, 10_000, 0)
    entry = sold(world)
    assert (entry.claim - entry.proceeds, entry.rewards) == (500 * USD, 0)
    assert entry.reserve_loss == pytest.approx(borne if reserve < 500 else 500 * USD, abs=2)
    lost = before - lenders.units_for(lenders.shares)
    assert lost == pytest.approx(500 * USD - entry.reserve_loss, abs=2)


def test_a_bid_is_replaced_ended_and_freed_when_its_account_closes():
    world = lent()
    bidder = world.bidder(ETH_TOKEN, 1_000_000, 1)
    world.must(bidder, Bid(ETH_TOKEN, 0, 400 * USD), Bid(BTC_TOKEN, 0, 100 * USD))
    assert world.balance(bidder, USD_TOKEN)[1] == 500 * USD
    world.must(bidder, Bid(ETH_TOKEN, 0, 0))
    assert world.balance(bidder, USD_TOKEN)[1] == 100 * USD
    world.run(report=[world.chain.add(bidder.address, 0, 0, EntryKind.CLOSE)])
    assert (world.balance(bidder, USD_TOKEN), world.loans.sale.bids) == ((0, 0), [{}, {}])


def test_a_bid_is_for_a_pledge_large_enough_and_paid_for():
    world = lent()
    bids = (
        Bid(USD_TOKEN, 0, 10 * USD),
        Bid(ETH_TOKEN, 0, 10 * USD - 1),
        Bid(ETH_TOKEN, 0, WALLET + 1),
    )
    refusals = codes(world.act(world.trader(), *bids))
    assert refusals == [BidRefused.code, BidRefused.code, InsufficientFunds.code]


def test_rollup_blocks_tell_the_vault_what_lenders_own_in_the_middle_of_a_sale():
    world = seized()
    world.bidder(ETH_TOKEN, 1_200, 0)
    world.tick(ms=2_000)
    world.begin_epoch(*range(5))
    annex, lenders = world.balances.annex, world.lenders
    assert annex.loans.cash == 99_200 * USD
    assert annex.loans.seized == (0, world.loans.sale.left[1], 0, 0)
    assert (annex.loans.prices, annex.loans.index) == (world.quote().prices, lenders.index)
    assert annex.hidden[annex.loans.shares] == annex.loans.supply == lenders.shares
