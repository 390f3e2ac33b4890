"""Seeds that failed once, and a search for others."""

import json
from pathlib import Path

import pytest

from outcry.devnet.lab.simulation import KINDS, World, generate, run_seed
from outcry.devnet.lab.simulation.outcome import Outcome
from tests.devnet.lab.simulation.time_to_search import new_seeds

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
def test_a_search_finds_no_seed_that_fails(nodes: str) -> None:
    outcomes = [run_seed(seed, nodes) for seed in new_seeds(1, LONG_FIRST_SEED)]
    assert sentences([outcome for outcome in outcomes if outcome.violation is not None]) == []
    assert sum(outcome.messages for outcome in outcomes) > 100 * len(outcomes)
