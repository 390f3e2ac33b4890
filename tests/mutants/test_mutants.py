"""Planted bugs are caught, and nothing else is taken for one."""

from dataclasses import replace

import pytest

from outcry.devnet.lab.simulation import NAMES
from outcry.devnet.lab.simulation.byzantine import DIRECTED_HABITS, HABITS
from outcry.devnet.lab.simulation.twins import twins_checks
from tests.mutants import (
    bounds,
    fees,
    invariants,
    keeping,
    leases,
    liquidity,
    loans,
    markets,
    naming,
    notes,
    owners,
    perpetuals,
    recording,
    settling,
    treasury,
    versions,
)
from tests.mutants.__main__ import main
from tests.mutants.consensus import attesters, changing, sealing
from tests.mutants.consensus.society import Society
from tests.mutants.engines import Directed, Seeded, Twins, scenario
from tests.mutants.orders import brackets, commitments, halts, open_orders, parents, triggers
from tests.mutants.registry import Mutant, all_mutants, judge, patched, read_places
from tests.mutants.treasury import Treasury
from tests.sizes import sample, sized

OTHER_CHECKS = {"fees", "catches-up", "contradiction", "set-certificate"} | {
    "all-placed",
    "bound",
    "fair-order",
    "held-briefly",
    "joined",
    "one-verdict",
    "opens",
    "proven",
    "safe-to-send",
    "sealed",
    "seeds-unknown",
    "ties-unknown",
}
INVARIANTS = "".join(
    str(module.__doc__)
    for module in (
        twins_checks,
        invariants,
        changing,
        sealing,
        treasury,
        markets,
        commitments,
        bounds,
        open_orders,
        owners,
        triggers,
        brackets,
        halts,
        keeping,
        leases,
        naming,
        parents,
        fees,
        recording,
        settling,
        versions,
        perpetuals,
        notes,
        loans,
        liquidity,
        attesters,
    )
)
MUTANTS = {mutant.name: mutant for mutant in all_mutants()}
# Their scenarios take milliseconds. Those of the other groups simulate networks or long histories.
CHEAP_GROUPS = (
    "consensus.attesters",
    "consensus.elections",
    "consensus.fairness",
    "consensus.participation",
    "consensus.sealing",
    "consensus.stepping",
    "leases",
    "liquidity",
    "markets",
    "naming",
    "notes",
    "orders.joining",
    "orders.open_orders",
    "owners",
    "proofs",
    "settling",
    "stakes",
    "versions",
)
CHEAP = [mutant.name for mutant in all_mutants(CHEAP_GROUPS)]
EXPENSIVE = sorted(MUTANTS.keys() - CHEAP)


class Noisy(Directed):
    """Its calm run is the faulty one."""

    def calm(self):
        return self.run()


def harmless(**changes) -> Mutant:
    """A mutant that changes nothing."""
    return replace(
        Mutant("nothing", "", "own", lambda: patched(), Directed(scenario()), "agreement"),
        **changes,
    )


@pytest.mark.long
@pytest.mark.parametrize("name", [*CHEAP, *sample(EXPENSIVE, 6)])
def test_a_mutant_is_caught_by_its_check(name):
    assert judge(MUTANTS[name]).problem == ""


@pytest.mark.long
def test_what_changes_nothing_escapes():
    assert judge(harmless(engine=MUTANTS[CHEAP[0]].engine)).problem == "escapes"


@pytest.mark.long
def test_another_check_than_the_named_one_does_not_count():
    mutant = MUTANTS[CHEAP[0]]
    wrong = replace(mutant, check="agreement")
    assert f"is caught by {mutant.check}, not by agreement" in judge(wrong).problem


@pytest.mark.long
def test_a_mutant_that_fails_without_faults_does_not_count():
    both = MUTANTS["block-time-of-the-newest-clock"]
    noisy = replace(both, engine=Noisy(both.engine.script, both.engine.steps))
    assert "fails without faults" in judge(noisy).problem


@pytest.mark.long
def test_a_scenario_that_fails_by_itself_does_not_count():
    dead = Directed(scenario(dead=(1, 2)))
    assert "fails without the mutant" in judge(harmless(engine=dead)).problem


@pytest.mark.long
def test_the_code_is_whole_again_afterwards():
    for mutant in MUTANTS.values():
        with mutant.plant():
            pass
    assert Twins(4).run() is None
    assert Seeded(3).run() is None


def test_every_mutant_says_what_it_is_and_where_it_is_from():
    for mutant in MUTANTS.values():
        assert mutant.name == mutant.name.lower()
        assert mutant.mistake.endswith(".")
        assert mutant.source
        known = mutant.check in NAMES or mutant.check in OTHER_CHECKS
        assert known or f"\n{mutant.check} " in INVARIANTS, mutant.check
    assert read_places().keys() <= MUTANTS.keys()


@pytest.mark.parametrize("seed", range(sized(2, 20)))
@pytest.mark.exhaustive
def test_the_invariants_of_an_epoch_hold_in_any_society(seed):
    assert Society(seed).run() is None
    assert Society(seed, founders=5).run() is None
    assert Treasury(seed).run() is None


def test_seeds_draw_no_directed_habit():
    assert not set(HABITS) & set(DIRECTED_HABITS)


@pytest.mark.parametrize("check", ["block-time", "evidence-once", "handover-proof", "lock-named"])
def test_checks_written_for_mutants_have_one(check):
    assert any(mutant.check == check for mutant in MUTANTS.values())


def test_the_command_names_them_and_refuses_others(monkeypatch, capsys):
    monkeypatch.setattr("sys.argv", ["mutants", "--list"])
    assert main() == 0
    listed = capsys.readouterr().out
    assert all(name in listed for name in MUTANTS)
    monkeypatch.setattr("sys.argv", ["mutants", "--only", "no-such"])
    assert main() == 2


def test_the_command_writes_its_verdicts(monkeypatch, tmp_path):
    path = tmp_path / "verdicts.json"
    arguments = ["mutants", "--only", "fee-rounded-per-fill", "--json", str(path)]
    monkeypatch.setattr("sys.argv", arguments)
    assert main() == 0
    assert b'"caught": 1' in path.read_bytes()
