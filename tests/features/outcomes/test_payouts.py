"""How outcome markets close and pay out, also in the vault."""

import pytest

from outcry.exchange.types.actions import CloseAccount
from outcry.exchange.types.faults import AccountBound
from outcry.exchange.types.resolutions import Suspend
from outcry.features.feeds.types.actions import VoidFeeds
from outcry.features.outcomes.rules import lifecycle
from outcry.features.outcomes.types.actions import OpenIndexOutcome, OpenOutcome
from outcry.features.outcomes.types.errors import OutcomeClosed
from outcry.features.outcomes.types.events import OutcomeOrderClosed, OutcomePaid
from tests.exchange.world import QUOTE, codes, restored
from tests.features.feeds.world import BTC, DOLLAR, FUNDS, MATCH, RAIN
from tests.features.outcomes.world import CENT, FEE, OutcomeWorld, buy, sell


@pytest.fixture
def world():
    return OutcomeWorld()


def published_gain(world):
    """Alice's gain in cents, if the network ended after the next epoch's rollup block."""
    assert world.begin().rollup is not None
    return (world.balances.leaf(world.account(world.alice).index)[1][QUOTE] - FUNDS) / CENT


@pytest.mark.parametrize(("value", "cents"), [(11, 400), (10, -600), (None, -100)])
def test_a_market_pays_by_itself_to_the_unit(world, value, cents):
    world.bet()
    world.decide(value)
    world.next_stage()
    gains = [world.gain(trader) for trader in (world.alice, world.bob, world.opener)]
    assert gains == [cents * CENT, -cents * CENT - 10 * FEE, -DOLLAR]
    assert world.outcomes.record().markets == []


def test_only_the_market_on_the_equal_choice_pays_yes(world):
    feed = world.add_feed(MATCH)
    world.do(world.opener, *(OpenOutcome(feed, choice, DOLLAR) for choice in range(3)))
    world.decide(1, feed)
    assert [one.yes_ticks for one in world.outcomes.markets.by_feed[feed].values()] == [0, 100, 0]


def test_orders_end_at_the_closing_time_of_the_feed(world):
    world.do(world.alice, buy(10, "yes", 60))
    result = world.run(world.bob.envelope(buy(10, "no", 40)), time_ms=RAIN.closes_ms)
    assert (codes(result), world.gain(world.alice)) == ([OutcomeClosed.code], 0)


def test_the_vault_owes_one_half_without_a_result_and_otherwise_the_result(world):
    world.bet()
    assert published_gain(world) == -100
    world.decide(11)
    assert (published_gain(world), world.gain(world.alice)) == (400, -600 * CENT)
    assert world.vote(VoidFeeds([1])) == []
    assert (published_gain(world), world.gain(world.alice)) == (-100, -100 * CENT)


def test_payouts_take_bounded_steps_and_survive_a_restart_after_each(world, monkeypatch):
    monkeypatch.setattr(lifecycle, "STEPS_PER_BLOCK_ITEMS_MAX", 1)
    world.bet()
    world.do(world.alice, sell(3, "yes", 90), buy(1, "yes", 10))
    assert world.vote(VoidFeeds([1])) == []
    steps = []
    while world.outcomes.markets.by_number:
        world.exchange = restored(world.exchange)
        events = world.begin().events
        steps.append(sum(isinstance(one, OutcomePaid | OutcomeOrderClosed) for one in events))
    assert (steps, world.gain(world.alice)) == ([1, 1, 1, 1, 0], -100 * CENT)
    assert world.outcomes.count_positions() == 0


def test_a_result_waits_for_a_paused_market(world):
    world.bet()
    assert world.vote(Suspend("feature", "outcomes", 1)) == []
    world.decide(11)
    world.next_stage()
    world.next_stage()
    world.exchange = restored(world.exchange)
    world.begin()
    assert world.gain(world.alice) == 400 * CENT


def test_an_account_with_contracts_or_a_bond_cannot_be_closed(world):
    world.bet()
    for trader in world.alice, world.opener:
        assert world.refusals(trader, CloseAccount()) == [AccountBound.code]


def test_an_index_counts_by_its_average_over_the_window(world):
    world.do(world.opener, *(OpenIndexOutcome(BTC, 20_000, at, DOLLAR) for at in (50_100, 50_101)))
    for second, ticks in enumerate([90_000, *[50_000] * 9, 51_001, 90_000], 9):
        world.price(ticks, second * 1_000)
        world.price(90_000, second * 1_000 + 500)
    assert [one.yes_ticks for one in world.outcomes.markets.by_feed[2].values()] == [100, 0]


def test_an_average_without_enough_prices_is_extended_up_to_a_bound(world):
    world.do(world.opener, *(OpenIndexOutcome(BTC, at, 1, DOLLAR) for at in (20_000, 50_000)))
    for second in range(16, 22):
        world.price(50_000 if second < 20 else 53_000, second * 1_000)
    world.run(time_ms=300_000)
    assert (world.feed(2).value, world.feed(2).extensions) == (51_000, 1)
    assert world.feed(3).reason == "no quorum"
