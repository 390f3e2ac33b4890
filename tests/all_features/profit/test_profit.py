"""The search for profit finds the tricks that pay under version 7, and none under the newest."""

import re
from contextlib import nullcontext
from unittest.mock import patch

import pytest

from outcry.exchange.money.owners import Owners
from outcry.exchange.money.volumes import Volumes
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.pauses import action_pause
from outcry.exchange.protocol import NEWEST
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.work.allowance import Allowance
from outcry.features.amm.rules.safeguards import CoverBaselines, GuardedQuotes
from outcry.features.marketplace.rules.safeguards import ShopSafeguards
from outcry.features.pricing.rules.paid_volumes import PaidVolumes
from tests.all_features.__main__ import main
from tests.all_features.findings import Violation
from tests.all_features.history import started
from tests.all_features.profit import strategies
from tests.all_features.profit.exits import ExitTrial
from tests.all_features.profit.history import ProfitHistory, run_for_profit
from tests.all_features.profit.setting import profit_scenario
from tests.all_features.profit.strategies import STRATEGIES
from tests.all_features.scenario import OWNERS, USD
from tests.all_features.test_checks import changed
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
FINDINGS = {
    strategies.trigger_stops: "profit: .* from the holder",
    strategies.walk_thin_pool: "work: ",
    strategies.claim_cover: "profit: .* from the sponsor",
    strategies.force_halt: "profit: others have ended an order of the maker",
    strategies.judge_own_appeal: "profit: .* from the seller",
    strategies.repeat_refused_exit: "work: ",
    strategies.inflate_volume: "privileges: .* fee tier",
    strategies.inflate_price: "privileges: .* services",
    strategies.store_reviews: "storage: .* keeps",
}


def beginning(seed, version=NEWEST, plant=nullcontext):
    with started(ProfitHistory, profit_scenario(seed, version), plant) as history:
        return history.run(STRATEGY_BLOCKS)


def first_finding(strategy, version, plant=nullcontext, expected=None):
    """The first expected finding that a strategy causes alone, and with the real limits."""
    expected = expected or FINDINGS[strategy]
    for seed in range(STRATEGIES.index(strategy), SEEDS_MAX, len(STRATEGIES)):
        if not profit_scenario(seed, version).has_small_limits:
            outcome = beginning(seed, version, plant)
            is_alone = sum(name.startswith("strategy") for name in outcome.seen) == 1
            if is_alone and outcome.finding and re.search(expected, outcome.finding.line):
                return outcome.finding
    pytest.fail(f"no check has noticed {strategy.__name__}")


@pytest.mark.exhaustive
@pytest.mark.essential
@pytest.mark.parametrize("strategy", FINDINGS)
def test_a_trick_is_found_under_version_7_and_does_not_pay_under_the_newest(strategy):
    finding = beginning(first_finding(strategy, 7).seed).finding
    assert finding is None, finding.line


@pytest.mark.long
@pytest.mark.parametrize(
    ("strategy", "rule"),
    [
        (strategies.claim_cover, CoverBaselines),
        (strategies.trigger_stops, GuardedQuotes),
        (strategies.force_halt, GuardedQuotes),
        (strategies.judge_own_appeal, ShopSafeguards),
        (strategies.store_reviews, ShopSafeguards),
        (strategies.inflate_volume, PaidVolumes),
    ],
)
def test_a_trick_is_found_again_without_the_rule_that_stops_it(strategy, rule):
    assert first_finding(strategy, NEWEST, changed(rule, "is_in", lambda *_: False))


@pytest.mark.long
@pytest.mark.parametrize("seed", sorted({*range(sized(len(STRATEGIES), 200)), *RARE_SEEDS}))
def test_nothing_is_found_under_the_newest_version(seed):
    finding = run_for_profit(seed).finding
    assert finding is None, finding.line


@pytest.mark.long
def test_the_line_of_a_finding_replays_it(capsys):
    line = first_finding(strategies.inflate_volume, 7).line
    assert main(line.partition("#")[0].split()[3:]) == 1
    assert capsys.readouterr().out.startswith(line)


@pytest.mark.long
def test_work_that_the_meter_does_not_charge_is_found():
    plant = changed(Allowance, "charge", lambda *_: None)
    assert first_finding(strategies.walk_thin_pool, NEWEST, plant).check == "work"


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
    with started(ProfitHistory, profit_scenario(1, NEWEST)) as history:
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


@pytest.mark.long
@pytest.mark.parametrize("broken", [(Owners, "serve"), (WithdrawalQueue, "take")])
def test_a_pause_that_closes_the_last_way_out_is_found(new_trial, broken):
    with patch.object(*broken, lambda *_: []), pytest.raises(Violation, match="Withdraw is paused"):
        new_trial().check(action_pause(Withdraw))
