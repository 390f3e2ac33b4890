"""Batches of seeds: those that failed once, and as many others as there is time for.

The seeds of the long batch start where `OUTCRY_LONG_FIRST_SEED` says, so that many machines can
share the work.
"""

import json
import os
from pathlib import Path

import pytest

from outcry.devnet.lab.simulation import KINDS, World, generate, run_range
from outcry.devnet.lab.simulation.outcome import Outcome
from tests.devnet.lab.simulation.time_to_search import seconds_of_a_search

FAILED = json.loads(Path(__file__).with_name("seeds.json").read_text())
LONG_FIRST_SEED = 1_000_000


def sentences(outcomes: list[Outcome]) -> list[str]:
    return [f"seed {o.seed} {o.nodes}: {o.violation}" for o in outcomes]


def test_every_seed_that_ever_failed_passes() -> None:
    """An entry of the list also says which check failed, and why."""
    failed = []
    for entry in FAILED:
        assert {"seed", "nodes", "check", "why"} <= entry.keys()
        assert entry["nodes"] in KINDS
        failed.append(World(generate(entry["seed"], entry["nodes"])).run())
    assert sentences([outcome for outcome in failed if outcome.violation is not None]) == []


@pytest.mark.long
@pytest.mark.parametrize("nodes", KINDS)
def test_as_many_seeds_pass_as_there_is_time_for(nodes: str) -> None:
    first = int(os.environ.get("OUTCRY_LONG_FIRST_SEED", LONG_FIRST_SEED))
    report = run_range(first, first + 10**8, nodes, seconds_max=seconds_of_a_search())
    assert sentences(report.failures) == []
    assert report.passed == report.scenarios > 0
    assert report.messages > 100 * report.scenarios
