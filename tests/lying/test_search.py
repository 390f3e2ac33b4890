"""No lie costs a user more than it has agreed to."""

import os
import shlex

import pytest

from tests.lying.scenario import DONE, Scenario
from tests.lying.scenarios import SCENARIOS
from tests.lying.search import Result, Search
from tests.sizes import sized

SEED = int(os.environ.get("OUTCRY_TEST_SEED", "0"))
TITLED = {one.title: one for one in SCENARIOS}
COMMON = ["pay", "buy (later market)", "buy (from the thief)", "outcry account transfer (by name)"]

# One call for each way in which money moves. Most are commands, because those also run the SDK.
MAIN = [
    "outcry account transfer",
    "outcry withdraw (to another)",
    "outcry account close",
    "outcry fees refer",
    "outcry order place (at market)",
    "outcry order place (twap)",
    "outcry offer accept",
    "outcry margin remove",
    "outcry order place (isolated)",
    "outcry position close",
    "outcry convert (paying)",
    "outcry liquidity add (with a swap)",
    "outcry liquidity remove",
    "outcry outcome buy (at market)",
    "outcry loan bid",
    "outcry fees subscribe",
    "outcry stake delegate",
    "outcry shop buy",
    "outcry shop accept",
    "outcry shop refund",
    "outcry validator rotate-keys",
    # With private notes
    "outcry private shield",
    "outcry private pay",
    "outcry private withdraw",
    "outcry lend add",
    "outcry loan open",
    "outcry loan repay",
    "outcry loan liquidate",
    "outcry fund buy",
    "outcry fund redeem",
    # With outside pools, a proven market or another chain
    "outcry swap start",
    "outcry proven order",
    "outcry withdraw (to Solana)",
    # With a vault
    "outcry wallet deposit",
    "outcry wallet claim",
    "insist",
    "outcry withdraw (everything)",
    "outcry wallet send (from a stealth address)",
    "outcry wallet shield",
]


@pytest.fixture(scope="module")
def search():
    with Search() as opened:
        yield opened


def findings(results: list[Result], scenarios: list[Scenario]) -> list[str]:
    """Each finding, as the command that replays it."""
    titles = shlex.join(one.title for one in scenarios)
    only = "" if scenarios == SCENARIOS else f" --only {titles}"
    return [
        f"python -m tests.lying --seed {SEED} --first {one.number} --calls 1{only}  # {finding}"
        for one in results
        for finding in one.findings
    ]


def test_a_sample_of_calls_costs_no_more_than_was_meant(search):
    scenarios = sized([one for one in SCENARIOS if one.title in COMMON], SCENARIOS)
    results = list(search.run(scenarios, SEED, range(sized(24, 10_000))))
    assert findings(results, scenarios) == []
    assert sum(one.executed and bool(one.lies) for one in results) > sized(0, len(results) / 4)


@pytest.mark.long
@pytest.mark.parametrize(
    "title", sorted(sized(MAIN, TITLED), key=lambda title: TITLED[title].world_kind)
)
def test_a_call_works_through_an_honest_node_and_costs_no_more_through_a_liar(search, title):
    scenario = TITLED[title]
    if scenario.intent is None:  # whatever it does through an honest node is what it means
        search.rehearse(scenario)
    else:
        honest = search.play(scenario, None)
        assert honest.findings == []
        assert honest.ending.word == DONE or scenario.may_fail, honest.ending

    number = SCENARIOS.index(scenario)  # so each scenario meets other lies
    assert findings([search.play(scenario, SEED, number)], [scenario]) == []
