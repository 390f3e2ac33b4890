"""The search for profit finds no trick that pays, unless the rule that stops it is taken out."""

import re
from contextlib import contextmanager, nullcontext
from unittest.mock import patch

import pytest

from outcry.exchange.money.volumes import Volumes
from outcry.exchange.work.allowance import Allowance
from outcry.features.amm.rules import auctions
from outcry.features.amm.rules.cover import Cover
from outcry.features.amm.rules.quoting import QuoteGuard
from outcry.features.marketplace.rules.arbiters import Arbiters
from outcry.features.marketplace.rules.reviews import Reviews
from outcry.features.pricing.rules import reference_prices
from outcry.features.pricing.rules.reference_prices import ReferencePrices
from tests.all_features.__main__ import main
from tests.all_features.history import started
from tests.all_features.profit import strategies
from tests.all_features.profit.exits import ExitTrial
from tests.all_features.profit.history import ProfitHistory, run_for_profit
from tests.all_features.profit.setting import profit_scenario
from tests.all_features.profit.strategies import STRATEGIES
from tests.all_features.scenario import OWNERS, USD
from tests.all_features.test_checks import changed
from tests.mutants.perpetuals import rewritten
from tests.sizes import sized

STRATEGY_BLOCKS = 45  # in which the first strategy of a history ends
SEEDS_MAX = 25 * len(STRATEGIES)

RARE_SEEDS = [
    34,  # a generator chooses a fund as the sender of a request
    93,  # the count of the proven state's entries falls
    20_069,  # operators resolve on an unusual location for the proven state
    20_078,  # a bond is taken from the margin
    20_357,  # the proven state's inbox has a burst of new keys
]


def without(owner, method):
    return changed(owner, method, lambda *_: None)


@contextmanager
def pools_that_cross_their_books():
    with (
        patch.multiple(QuoteGuard, allows=lambda *_: True, audit=lambda *_: None),
        patch.object(auctions, "firm_key", lambda side: side.best_key),
    ):
        yield


@contextmanager
def any_trade_sets_the_price():
    by_value = ReferencePrices._count, "max(units * reference // scale, vouched)", "value"
    with rewritten(by_value), patch.object(reference_prices, "MOVE_FACTOR", 10**12):
        yield


all_volume_counts = changed(Volumes, "_paid_part", lambda *given: given[-1])

TRICKS = {  # the mistake that lets each pay, and its finding
    strategies.trigger_stops: (pools_that_cross_their_books, "profit: .* from the holder"),
    strategies.walk_thin_pool: (without(Allowance, "charge"), "work: "),
    strategies.claim_cover: (without(Cover, "_wait"), "profit: .* from the sponsor"),
    strategies.force_halt: (pools_that_cross_their_books, "profit: .* an order of the maker"),
    strategies.judge_own_appeal: (without(Arbiters, "_note_raise"), "profit: .* from the seller"),
    strategies.repeat_refused_exit: (without(Allowance, "charge"), "work: "),
    strategies.inflate_volume: (all_volume_counts, "privileges: .* fee tier"),
    strategies.inflate_price: (any_trade_sets_the_price, "privileges: .* services"),
    strategies.store_reviews: (without(Reviews, "_charge"), "storage: .* keeps"),
}


SLOW_TRICKS = strategies.walk_thin_pool, strategies.repeat_refused_exit
QUICK_TRICKS = [one for one in TRICKS if one not in SLOW_TRICKS]


def beginning(seed, plant=nullcontext):
    with started(ProfitHistory, profit_scenario(seed), plant) as history:
        return history.run(STRATEGY_BLOCKS)


def first_finding(strategy, plant, expected):
    """The first expected finding that a strategy causes alone, and with the real limits."""
    for seed in range(STRATEGIES.index(strategy), SEEDS_MAX, len(STRATEGIES)):
        if not profit_scenario(seed).has_small_limits:
            outcome = beginning(seed, plant)
            is_alone = sum(name.startswith("strategy") for name in outcome.seen) == 1
            if is_alone and outcome.finding and re.search(expected, outcome.finding.line):
                return outcome.finding
    pytest.fail(f"no check has noticed {strategy.__name__}")


@pytest.mark.exhaustive
@pytest.mark.parametrize("strategy", sized(QUICK_TRICKS, TRICKS))
def test_a_trick_pays_only_without_the_rule_that_stops_it(strategy):
    finding = beginning(first_finding(strategy, *TRICKS[strategy]).seed).finding
    assert finding is None, finding.line


@pytest.mark.long
@pytest.mark.parametrize("strategy", [one for one in STRATEGIES if one not in TRICKS])
def test_no_other_strategy_pays(strategy):
    outcome = beginning(STRATEGIES.index(strategy))
    assert outcome.finding is None, outcome.finding.line
    assert outcome.seen[f"strategy {strategy.__name__}"]


@pytest.mark.long
@pytest.mark.parametrize("seed", sized(RARE_SEEDS[:1], sorted({*range(200), *RARE_SEEDS})))
def test_nothing_is_found_in_a_whole_history(seed):
    finding = run_for_profit(seed).finding
    assert finding is None, finding.line


@pytest.mark.long
def test_the_line_of_a_finding_replays_it(capsys):
    plant, expected = TRICKS[strategies.inflate_volume]
    line = first_finding(strategies.inflate_volume, plant, expected).line
    with plant():
        assert main(line.partition("#")[0].split()[3:]) == 1
    assert capsys.readouterr().out.startswith(line)


@pytest.mark.long
def test_state_that_grows_without_any_work_is_found():
    def keeps_empty_days(count, volumes, *given):
        count(volumes, *given)
        volumes._days.extend((2**40, {}) for _ in range(2_000))

    finding = beginning(1, plant=changed(Volumes, "count", keeps_empty_days)).finding
    assert "storage: the state has grown" in finding.line


@pytest.fixture
def new_trial():
    """Makes trials for an owner who has dollars, in a state with all honest owners."""
    with started(ProfitHistory, profit_scenario(1)) as history:
        assert history.run(8).finding is None
        known = history.owners.exchange.accounts.known
        owner = next(one for one in OWNERS if known(one).wallets[USD].free)
        yield lambda: ExitTrial(history.owners, owner, USD)


@pytest.mark.long
def test_a_free_balance_leaves_under_every_pause(new_trial):
    pauses = new_trial().pauses()
    assert {"Withdraw", "Envelope", "Request", "inbox", "epochs"} <= {one.name for one in pauses}
    for pause in pauses:
        new_trial().check(pause)
