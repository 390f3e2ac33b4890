"""A run of the attack lab: what it shows, that it repeats itself, and that each check can fail."""

import pytest

from outcry.devnet.faults import AttackersLame
from outcry.devnet.lab.attacks import attack
from outcry.devnet.lab.attacks.envelopes import Vault
from outcry.devnet.lab.attacks.pairs import PairCount
from outcry.devnet.lab.attacks.report import (
    check_bad_boxes,
    check_blind,
    check_circles,
    check_pairs,
    require_attackers,
)
from outcry.devnet.lab.attacks.run import TRIALS_MIN
from outcry.devnet.lab.attacks.trials import Counts

pytestmark = pytest.mark.long

TRIALS = 1_500


@pytest.fixture(scope="module")
def report():
    return attack(trials=TRIALS, seed=3)


@pytest.fixture(scope="module")
def shares(report):
    """By attack and rule, 0 to 1; None where it cannot be tried."""
    return {
        row.attack: {rule: cell and cell.share for rule, cell in row.cells.items()}
        for row in report.rows
    }


# ---- what a run shows -------------------------------------------------------------------------


def test_a_sandwich_in_a_pool_pays_a_reader_of_open_orders_and_no_reader_of_sealed_ones(report):
    reads, waits, guesses, knows = (one.profit for one in report.sandwiches)
    assert guesses < waits == 0 < min(reads, knows)


@pytest.mark.parametrize("goal", ["front-run", "back-run", "sandwich", "copy"])
def test_where_orders_can_be_read_their_readers_win(shares, goal):
    assert min(shares[goal][rule] for rule in ("FIFO", "median", "Themis")) > 0.2


def test_nobody_gains_by_what_a_sealed_order_says(report, shares):
    contents = [row.attack for row in report.rows if row.goes_by == "contents"]
    assert len(contents) == 8
    assert {shares[name][rule] for name in contents for rule in ("seals", "Outcry")} == {0.0}
    assert report.rows[0].cells["Outcry"].tried == TRIALS
    assert next(figure for figure in report.figures if figure.name == "contents").holds


def test_seals_do_not_keep_a_leader_from_racing_blindly(shares):
    blind = shares["... and choose as leader"]
    assert blind["seals"] == blind["FIFO"] > 0.3


def test_each_further_means_serves_the_attacker(shares):
    names = ["front-run blindly: race", "... and reorder reports", "... and choose as leader"]
    won = [shares[name]["Outcry"] for name in names]
    assert won == sorted(won)
    assert won[0] < won[-1]


def test_what_all_honest_validators_saw_is_kept(report):
    held = {figure.name: figure.holds for figure in report.figures}
    assert held["pairs"]
    assert report.pairs["read"].across > 5 * TRIALS


def test_faster_links_win_more_races(report):
    first, last = report.speeds[0], report.speeds[-1]
    assert first.leader < last.leader
    assert first.median < last.median
    assert first.reports < last.reports


def test_a_run_has_bounds():
    for given in ({"trials": TRIALS_MIN - 1}, {"validators": 4}):
        with pytest.raises(ValueError, match="out of bounds"):
            attack(**given)


# ---- and each check can fail ------------------------------------------------------------------


def test_a_run_without_attackers_is_not_believed():
    with pytest.raises(AttackersLame):
        require_attackers(Counts())


def test_seals_that_one_colluder_can_open_are_noticed(monkeypatch):
    monkeypatch.setattr(Vault, "reads", lambda _self, colluders: colluders > 0)
    found = attack(trials=TRIALS_MIN)
    assert found.rows[0].cells["Outcry"].won > 0
    assert not found.figures[0].holds
    assert not found.passed


def counted(won, *, leader=40):
    """Of a hundred blind front-runs `won`, and `leader` against a FIFO leader."""
    counts = Counts()
    counts.add("front-run", "links", "leader", leader, 100)
    counts.add("front-run", "links", "reports", won, 100)
    counts.add("against most", "links", "reports", 0, 100)
    return counts


def test_blind_races_may_win_a_fifth_and_half_of_the_leaders():
    assert check_blind(counted(20)).holds
    assert not check_blind(counted(21, leader=90)).holds
    assert not check_blind(counted(18, leader=35)).holds


def test_a_pair_reversed_across_components_is_noticed():
    counts = Counts(pairs={"read": PairCount(10, 1), "boxes": PairCount(10, 0)})
    assert not check_pairs(counts).holds
    assert check_bad_boxes(counts).holds
    counts = Counts(pairs={"read": PairCount(10, 0), "boxes": PairCount(10, 1)})
    assert check_pairs(counts).holds
    assert not check_bad_boxes(counts).holds


def test_circles_are_counted_with_and_without_traps():
    assert not check_circles(Counts(pairs={"read": PairCount(10)})).holds
    found = check_circles(Counts(pairs={"read": PairCount(10), "traps": PairCount(6, 0, 4, 1)}))
    assert found.holds
    assert "1 of 4 inside components) with traps" in found.seen
