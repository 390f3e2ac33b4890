"""Opening outcome markets, and trading in them."""

import pytest

from outcry.exchange.types.actions import CancelAll, Lifetime
from outcry.exchange.types.block import EntryKind
from outcry.exchange.types.faults import InsufficientFunds, NotFillable, UnknownOrder, WouldMatch
from outcry.exchange.types.resolutions import Suspend
from outcry.features.credentials.types.errors import ClaimMissing
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.feeds.types.errors import AverageRefused, UnknownFeed
from outcry.features.governance.rules import Governance
from outcry.features.outcomes.rules import feature, trading
from outcry.features.outcomes.rules.caps import source_cap
from outcry.features.outcomes.types import errors
from outcry.features.outcomes.types.actions import (
    CancelOutcome,
    OpenIndexOutcome,
    OpenOutcome,
    SetOutcomeAccess,
)
from outcry.features.outcomes.types.events import OutcomeOrderClosed
from tests.exchange.world import QUOTE
from tests.features.feeds.world import BTC, DOLLAR, MATCH
from tests.features.outcomes.world import CENT, FEE, OutcomeWorld, buy, move, sell


@pytest.fixture
def world():
    return OutcomeWorld()


def closed(result):
    events = [one for one in result.events if isinstance(one, OutcomeOrderClosed)]
    return [(one.remaining, one.reason) for one in events]


def test_buying_no_at_40_is_selling_yes_at_60(world):
    world.do(world.alice, buy(10, "yes", 60))
    world.do(world.bob, buy(4, "no", 39), buy(4, "no", 45))
    assert (world.contracts(world.alice), world.contracts(world.bob)) == ((4, 0), (0, 4))
    assert world.gain(world.bob) == -4 * (39 * CENT + 40 * CENT + FEE)
    assert world.outcomes.collateral.units == 4 * DOLLAR


def test_a_sale_meets_buyers_of_its_answer_and_sellers_of_the_other(world):
    world.bet()
    world.do(world.carol, buy(3, "yes", 80))
    world.do(world.bob, sell(5, "no", 30))
    world.do(world.alice, sell(10, "yes", 70, Lifetime.IOC))
    assert world.gain(world.alice) == (-600 + 3 * 80 + 5 * 70) * CENT - 8 * FEE
    assert world.outcomes.markets.find(1).interest == 5


def test_a_pair_of_yes_and_no_pays_as_soon_as_both_are_free(world):
    world.bet()
    world.do(world.alice, sell(8, "yes", 99), buy(10, "no", 30))
    world.do(world.carol, buy(10, "yes", 70))
    assert world.contracts(world.alice) == (8, 8)
    world.do(world.alice, CancelOutcome(1, None))
    assert (world.contracts(world.alice), world.gain(world.alice)) == ((0, 0), 100 * CENT)


def test_an_account_never_trades_with_itself(world):
    result = world.do(world.alice, buy(5, "yes", 60), buy(5, "no", 40))
    assert (closed(result), world.gain(world.alice)) == ([(5, "self")], -200 * CENT)


def test_refused_actions_change_nothing(world):
    world.add_feed(MATCH)
    world.do(world.bob, buy(5, "no", 40))
    before = world.outcomes.record(), world.feeds.record()
    expected = [
        (buy(1, "yes", 60, outcome=2), errors.UnknownOutcome),
        (buy(1_000_000, "yes", 10), InsufficientFunds),
        (sell(1, "yes", 60), errors.ContractsShort),
        (buy(6, "yes", 60, Lifetime.FOK), NotFillable),
        (buy(1, "yes", 60, Lifetime.POST_ONLY), WouldMatch),
        (CancelOutcome(1, 1), UnknownOrder),
        (OpenOutcome(3, 0, DOLLAR), UnknownFeed),
        (OpenOutcome(1, 10, DOLLAR), errors.OutcomeRefused),
        (OpenOutcome(2, 3, DOLLAR), errors.OutcomeRefused),
        (OpenIndexOutcome(BTC, 20_000, 1, DOLLAR - 1), errors.OutcomeRefused),
        (OpenIndexOutcome(0, 20_000, 1, DOLLAR), AverageRefused),
        (OpenIndexOutcome(BTC, 20_001, 1, DOLLAR), AverageRefused),
        (OpenIndexOutcome(BTC, 10_000, 1, DOLLAR), AverageRefused),
    ]
    refusals = world.refusals(world.alice, *(action for action, _ in expected))
    assert refusals == [fault.code for _, fault in expected]
    assert (world.outcomes.record(), world.feeds.record()) == before


def test_markets_on_one_feed_share_a_cap_that_keeps_no_holder_from_selling():
    world = OutcomeWorld(contracts_max=15)
    world.do(world.opener, OpenOutcome(1, 20, DOLLAR))
    world.bet()
    assert closed(world.bet(outcome=2)) == [(5, "cap")]
    assert world.refusals(world.carol, buy(1, "no", 40, outcome=2)) == [errors.InterestCapped.code]
    world.do(world.bob, sell(10, "no", 50))
    world.do(world.carol, buy(10, "no", 50))
    assert world.contracts(world.carol) == (0, 10)


def test_markets_on_one_index_share_half_the_stake_of_a_third_of_the_power(world):
    world.do(world.opener, *(OpenIndexOutcome(BTC, at, 1, DOLLAR) for at in (20_000, 90_000)))
    world.bet(50, outcome=2)
    world.bet(50, outcome=3)
    assert world.outcomes.collateral.interest == {("index", BTC): 40_000 // 3 // 100 // 2}


def test_limits_bound_markets_positions_and_the_makers_of_an_order(world, monkeypatch):
    monkeypatch.setattr(feature, "MARKETS_ITEMS_MAX", 2)
    monkeypatch.setattr(trading, "POSITIONS_ITEMS_MAX", 1)
    monkeypatch.setattr(trading, "MAKERS_ITEMS_MAX", 2)
    openings = OpenOutcome(1, 20, DOLLAR), OpenOutcome(1, 30, DOLLAR)
    assert world.refusals(world.opener, *openings) == [errors.OutcomeRefused.code]
    world.do(world.alice, *[buy(1, "yes", 60)] * 3)
    assert closed(world.do(world.bob, buy(9, "no", 40)))[-1] == (7, "steps")
    assert world.refusals(world.bob, buy(1, "no", 1, outcome=2)) == [errors.TooManyOutcomes.code]


@pytest.mark.parametrize(
    ("motion", "fault"),
    [
        (SetOutcomeAccess(is_on=False, requirement=None), errors.OutcomesOff),
        (SetOutcomeAccess(is_on=True, requirement=ClaimRequirement(18, [], [])), ClaimMissing),
    ],
)
def test_without_access_holders_can_only_sell(world, motion, fault):
    world.bet()
    assert world.vote(motion) == []
    refusals = world.refusals(world.alice, buy(1, "yes", 5), OpenOutcome(1, 20, DOLLAR))
    assert refusals == [fault.code] * 2
    world.do(world.alice, sell(10, "yes", 50))
    world.do(world.bob, sell(10, "no", 50))
    assert world.outcomes.collateral.units == 0


def test_no_market_opens_that_could_outlast_the_network(world):
    assert world.vote(move()) == []
    assert world.refusals(world.alice, OpenOutcome(1, 20, DOLLAR)) == [errors.OutcomeRefused.code]


def test_orders_give_way_to_their_owners_even_during_a_pause(world):
    world.do(world.alice, buy(5, "yes", 10))
    world.do(world.bob, buy(5, "yes", 10))
    assert world.vote(Suspend("feature", "outcomes", 1)) == []
    world.do(world.alice, CancelAll(None))
    world.run(report=[world.chain.add(world.bob.address, QUOTE, 0, kind=EntryKind.WITHDRAW)])
    assert (world.gain(world.alice), world.balance(world.bob, QUOTE)) == (0, (0, 0))


def test_a_slow_index_carries_fewer_contracts(world):
    context, average = world.exchange.context, world.feeds.average(BTC, 20_000)
    assert source_cap(context, average) == 100_000
    context.the(Governance).declared()["slow_index", "BTC-PERP"].apply(1)
    assert source_cap(context, average) == 1_000
