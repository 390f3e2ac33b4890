"""The observer finds out the careless, not the careful, and no more than their wallets say."""

from random import Random

import pytest

from outcry.devnet.lab.linking import simulate, survey
from outcry.devnet.lab.linking.people import HABITS, Person
from tests.manual.pages import PAGES

CAREFUL = "a round part, days later"


@pytest.fixture(scope="module")
def rows():
    return {row.habit: row for row in simulate(people=700, seed=1).rows}


def log_of(*habits):
    draw = Random(1)
    steps = [step for habit in habits for step in HABITS[habit](Person(draw))]
    return sorted((step.entry for step in steps), key=lambda entry: entry.time_ms)


@pytest.mark.parametrize("habit", HABITS)
def test_the_observer_achieves_nearly_what_wallets_expect_and_no_more(rows, habit):
    assert rows[habit].expected - 0.2 < rows[habit].found_out <= rows[habit].expected


def test_each_bad_habit_gives_most_away_and_is_warned_of(rows):
    careless = [row for habit, row in rows.items() if habit != CAREFUL]
    assert all(row.found_out > 0.5 and row.warned == 1 for row in careless)


def test_the_careful_hide_among_hundreds_and_are_not_warned(rows):
    assert rows[CAREFUL].found_out < 0.01
    assert (rows[CAREFUL].owners > 200, rows[CAREFUL].warned) == (True, 0)


def test_the_manual_shows_this_run(rows):
    for row in rows.values():
        told = f"| {row.habit} | {row.found_out:.1%} | {row.expected:.1%} | {row.owners} |"
        assert told in PAGES["docs/internals/linking.md"]


def test_a_seed_gives_one_result():
    assert simulate(35, seed=2) == simulate(35, seed=2) != simulate(35, seed=3)


@pytest.mark.parametrize("habit", HABITS)
def test_nobody_takes_out_more_than_came_in(habit):
    draw = Random(habit)
    for _ in range(50):
        shielding, *spendings = (step.entry for step in HABITS[habit](Person(draw)))
        assert all(entry.out >= entry.fee for entry in spendings)
        assert sum(entry.out for entry in spendings) <= shielding.units


def test_a_survey_sorts_withdrawals_by_their_best_clue():
    found = survey(log_of("the same amount", "to the shielding account", "all, through a payee"))
    assert (found.entries, found.withdrawals, found.judged) == (7, 3, 3)
    assert [(row.clue, row.withdrawals, row.singled_out) for row in found.rows] == [
        ("the recipient has shielded", 1, 1),
        ("an equal amount", 2, 2),
    ]


def test_a_survey_of_a_long_log_judges_its_latest_withdrawals(monkeypatch):
    monkeypatch.setattr("outcry.devnet.lab.linking.surveying.JUDGED_WITHDRAWALS_MAX", 2)
    found = survey(log_of(*["the same amount"] * 5))
    assert (found.withdrawals, found.judged, found.rows[0].withdrawals) == (5, 2, 2)
