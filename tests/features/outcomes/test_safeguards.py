"""Outcome markets beside pauses, allowances, groups and the bounds of a block."""

import pytest

from outcry.exchange.admission import are_exits
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.orders import switches
from outcry.exchange.types.actions import CancelAfter, CloseAccount, Together, Transfer
from outcry.exchange.types.block import BlockInput, EntryKind
from outcry.exchange.types.faults import AccountBound, NotTogether
from outcry.exchange.types.pauses import EPOCHS
from outcry.exchange.types.resolutions import Abstain, MotionRefused, Suspend
from outcry.exchange.work.allowances import Allowances
from outcry.features.feeds.types.actions import VoidFeeds
from outcry.features.outcomes.rules.markets import OutcomeMarket
from outcry.features.outcomes.types.actions import CancelOutcome, OpenIndexOutcome, OpenOutcome
from outcry.features.outcomes.types.errors import OutcomeClosed, OutcomeRefused
from outcry.primitives.text.intervals import HOUR_MS
from tests.exchange.world import QUOTE, restored
from tests.features.feeds.world import BTC, DOLLAR, RAIN
from tests.features.outcomes.world import CENT, OutcomeWorld, buy, move, sell


@pytest.fixture
def world():
    return OutcomeWorld()


def pause_feeds_for_an_hour(world):
    assert world.vote(Suspend("feature", "feeds", 1)) == []
    world.run(time_ms=world.exchange.time_ms + HOUR_MS)
    world.exchange = restored(world.exchange)
    world.begin()


def test_a_pause_does_not_use_up_the_time_for_voiding_a_result(world):
    world.bet()
    world.decide(11)
    pause_feeds_for_an_hour(world)
    assert world.vote(VoidFeeds([1])) == []
    world.run()
    assert world.gain(world.alice) == -100 * CENT


def test_voters_can_correct_their_reports_after_a_pause(world):
    world.report(11, 11, 11)
    pause_feeds_for_an_hour(world)
    assert (world.feed().state, world.feeds.chances) == ("pending", 0)
    world.decide(9)
    assert (world.feed().value, world.feed().extensions) == (9, 0)


def test_orders_on_outcomes_count_for_the_bound_on_dead_mans_switches(world, monkeypatch):
    monkeypatch.setattr(switches, "CANCELLED_PER_BLOCK_ITEMS_MAX", 5)
    for trader in world.alice, world.bob:
        world.do(trader, *[buy(1, "yes", 1)] * 5, CancelAfter(5_000))
    for left in 5, 0:
        world.run(time_ms=20_000)
        assert len(world.outcomes.trading.books.orders) == left


def test_sales_and_cancellations_are_exits_but_purchases_are_not():
    assert are_exits([sell(1, "yes", 50), CancelOutcome(1, None)])
    assert not are_exits([buy(1, "yes", 50)])


def test_a_takers_fee_pays_for_the_work_of_the_smallest_makers(world):
    allowance = world.exchange.context.the(Allowances).table.of(world.account(world.bob))
    world.do(world.alice, *[buy(1, "yes", 60)] * 60)
    world.do(world.bob, buy(60, "no", 40))
    assert allowance.spent < 0


def test_a_valuation_prices_no_position_in_a_market_without_a_result(world, monkeypatch):
    world.do(world.opener, OpenOutcome(1, 20, DOLLAR))
    world.bet(outcome=1)
    world.bet(outcome=2)
    monkeypatch.delattr(OutcomeMarket, "yes_ticks")
    valuation = {world.account(world.alice): [0, 0]}
    world.outcomes.add_holdings(valuation)
    assert list(valuation.values()) == [[0, 10 * DOLLAR]]


def test_a_group_with_an_order_on_an_outcome_is_refused_whole(world):
    assert set(world.refusals(world.alice, Together(), buy(1, "yes", 5))) == {NotTogether.code}
    assert world.gain(world.alice) == 0


def test_contracts_of_a_subaccount_outlast_its_closing_through_the_vault(world):
    alice = world.alice
    world.do(alice, Transfer(QUOTE, 7 * DOLLAR, 1))
    world.run(alice.envelope(buy(10, "yes", 60), subaccount=1))
    world.do(world.bob, buy(10, "no", 40))
    assert world.refusals(alice, CloseAccount()) == [AccountBound.code]
    world.run(report=[world.chain.add(alice.address, 0, 0, kind=EntryKind.CLOSE)])
    world.decide(11)
    world.next_stage()
    assert world.account(alice).subaccounts[1].wallets[QUOTE].free == 10 * DOLLAR


def empty_block(world, **fields):
    world.carry_out(BlockInput(world.exchange.height + 1, world.exchange.time_ms, (), **fields))


def test_the_clocks_of_a_third_close_a_market_while_block_time_is_held_back(world):
    empty_block(world, clocks=((0, 2**62), (1, RAIN.closes_ms - 1), (9, 2**62)))
    world.do(world.alice, buy(10, "yes", 60))
    empty_block(world, clocks=((1, RAIN.closes_ms),))
    world.exchange = restored(world.exchange)
    assert world.refusals(world.bob, buy(10, "no", 40)) == [OutcomeClosed.code]


def test_a_corrected_clock_closes_no_market(world):
    empty_block(world, clocks=((0, 2**62),))
    empty_block(world, clocks=((0, world.exchange.time_ms), (1, 2**62)))
    world.bet()
    assert world.contracts(world.alice) == (10, 0)


def test_nobody_can_buy_cheap_halves_while_operators_vote_to_void(world):
    assert world.vote(VoidFeeds([1]), [0]) == []
    world.do(world.alice, buy(10, "yes", 95))
    assert world.vote(VoidFeeds([1]), [1]) == []
    assert world.refusals(world.bob, buy(10, "no", 5)) == [OutcomeClosed.code]


def test_a_vote_to_void_another_feed_does_not_lift_a_halt(world):
    other = world.add_feed(title="Rain in Bonn")
    assert world.vote(VoidFeeds([1]), [0, 1]) == []
    assert world.vote(VoidFeeds([other]), [0]) == [MotionRefused.code]
    assert world.vote(VoidFeeds([1, other]), [0]) == []
    assert world.refusals(world.bob, buy(10, "no", 5)) == [OutcomeClosed.code]


@pytest.mark.parametrize("voters", [(0, 1, 2, 3), (1, 2, 3, 0)], ids=["first", "last"])
def test_a_vote_that_names_a_further_feed_counts_for_the_one_that_all_name(world, voters):
    other = world.add_feed(title="Rain in Bonn")
    for voter in voters:
        assert world.feed().state == "pending"
        assert world.vote(VoidFeeds([1] if voter else [other, 1, 1]), [voter]) == []
    assert (world.feed().reason, world.feed(other).state) == ("resolution", "pending")
    still_open = world.exchange.context.the(Resolutions).votes_for(VoidFeeds)
    assert still_open == [(world.operators[0].address, VoidFeeds([other, 1, 1]))]


def test_a_vote_to_void_one_feed_outlasts_the_resolution_on_another(world):
    other = world.add_feed(title="Rain in Bonn")
    world.begin(powers=[28, 28, 28, 16])
    assert world.vote(VoidFeeds([other]), [3]) == world.vote(VoidFeeds([1]), [0, 1, 2]) == []
    assert world.feed().reason == "resolution"
    still_open = world.exchange.context.the(Resolutions).votes_for(VoidFeeds)
    assert still_open == [(world.operators[3].address, VoidFeeds([other]))]


def test_an_operator_who_abstains_lifts_a_halt_and_can_vote_anew(world):
    other = world.add_feed(title="Rain in Bonn")
    assert world.vote(VoidFeeds([1]), [0, 1]) == world.vote(Abstain(), [0]) == []
    assert world.vote(VoidFeeds([other]), [0]) == []
    world.bet()


def test_a_vote_to_void_need_not_repeat_a_feed_that_has_ended(world):
    assert world.vote(VoidFeeds([1]), [0]) == []
    world.decide(None)
    later = {"closes_ms": 160_000, "at_ms": 170_000, "deadline_ms": 180_000}
    assert world.vote(VoidFeeds([world.add_feed(**later)]), [0]) == []


@pytest.mark.parametrize("operators", [range(2), range(4)], ids=["half", "resolved"])
def test_nobody_can_buy_cheap_halves_once_the_network_may_end_first(world, operators):
    world.do(world.alice, buy(10, "yes", 95))
    assert world.vote(move(0), operators) == []
    assert world.refusals(world.bob, buy(10, "no", 5)) == [OutcomeClosed.code]


def test_a_move_halts_no_market_that_pays_before_the_end(world):
    assert world.vote(move(1)) == []
    assert world.vote(move(0), range(2)) == []  # a later move cannot bring the end forward
    world.bet()


def test_a_pause_of_epochs_does_not_repeat_a_missed_report(world):
    world.decide(11)
    empty_block(world, pauses=(EPOCHS,))
    world.begin()
    assert world.exchange.owed_reports().chances == 0


def test_an_average_takes_no_threshold_that_every_price_is_above(world):
    world.do(world.opener, OpenIndexOutcome(BTC, 50_000, 1, DOLLAR))
    assert world.refusals(world.opener, OpenOutcome(2, 0, DOLLAR)) == [OutcomeRefused.code]
