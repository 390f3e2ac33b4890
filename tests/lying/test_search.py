"""No lie costs a user more than it has agreed to."""

import os
import shlex

import pytest

from tests.lying.rehearsal import play_honestly
from tests.lying.scenario import DONE
from tests.lying.scenarios import SCENARIOS
from tests.lying.search import Result, Search
from tests.sizes import sized

SEED = int(os.environ.get("OUTCRY_TEST_SEED", "0"))
QUICK = ["pay", "buy (later market)", "buy (from the thief)", "outcry account transfer (by name)"]


def findings(results: list[Result], only: str = "") -> list[str]:
    return [
        f"python -m tests.lying --seed {SEED} --first {one.number} --calls 1{only}  # {finding}"
        for one in results
        for finding in one.findings
    ]


def test_a_few_calls_cost_no_more_than_was_meant():
    with Search() as search:
        chosen = [one for one in SCENARIOS if one.title in QUICK]
        results = list(search.run(chosen, SEED, range(24)))
    assert findings(results, f" --only {shlex.join(QUICK)}") == []
    assert any(one.executed and one.lies for one in results)


@pytest.mark.long
def test_a_sample_of_all_calls_costs_no_more_than_was_meant():
    with Search() as search:
        results = list(search.run(SCENARIOS, SEED, range(sized(300, 10_000))))
    assert findings(results) == []
    assert sum(one.executed and bool(one.lies) for one in results) > len(results) / 4


@pytest.mark.long
def test_each_scenario_works_through_an_honest_node():
    results = []
    with Search() as search:
        for scenario in sorted(SCENARIOS, key=lambda one: one.world_kind):
            if scenario.intent is None:  # whatever it does here is what it means
                play_honestly(scenario, search.world_for(scenario))
            else:
                results.append(search.play(scenario, None))
    assert [(one.scenario.title, one.findings) for one in results if one.findings] == []
    failed = [one for one in results if one.ending.word != DONE and not one.scenario.may_fail]
    assert [(one.scenario.title, one.ending) for one in failed] == []
