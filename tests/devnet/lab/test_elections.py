"""A short simulation of elections among a hundred validators, and its command."""

import json

import pytest
from typer.testing import CliRunner

from outcry.cli.devnet.commands import app
from outcry.consensus.participation import Tally
from outcry.devnet.faults import ParticipationFailed
from outcry.devnet.lab.elections import Settings, simulate
from outcry.devnet.lab.elections.chain import STAKE, Chain, keys_of
from outcry.devnet.lab.elections.population import Profile
from outcry.devnet.lab.elections.report import CHEATS
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.types.actions import Join
from outcry.features.staking.types.ballots import SetBallot
from outcry.primitives.text.intervals import HOUR_MS

SMALL = ["--elections", "100", "--seats", "16", "--days", "3"]


def command(*arguments):
    return CliRunner().invoke(app, ["simulate", *map(str, arguments)])


@pytest.fixture(scope="module")
def report():
    return simulate(Settings(validators=100, seats=16, days=30, epoch_hours=24, seed=1))


def test_all_checks_hold_while_voters_enter_and_are_jailed(report):
    assert [check.name for check in report.checks if not check.passed] == []
    assert max(epoch.voters for epoch in report.epochs) == 16
    assert any(epoch.jailed for epoch in report.epochs)
    assert any(epoch.power[Profile.CARTEL] for epoch in report.epochs)


def test_pay_follows_the_checks_that_were_passed(report):
    rows = {row.profile: row for row in report.rows}
    full = rows[Profile.WHOLE].yield_yearly
    assert 0.3 * full < rows[Profile.LAZY].yield_yearly < 0.7 * full
    assert rows[Profile.NO_BALLOT].yield_yearly > 0.9 * full
    assert [(rows[one].answers, rows[one].pay) for one in CHEATS] == [(60, 0)] * 3


@pytest.mark.long
def test_the_command_prints_draws_and_writes_the_same_for_one_seed(tmp_path):
    first, second, plot = tmp_path / "1.json", tmp_path / "2.json", tmp_path / "year.png"
    assert "4 of 4 checks hold" in command(*SMALL, "--json", first, "--plot", plot).stdout
    assert command(*SMALL, "--json", second).exit_code == 0
    assert first.read_text() == second.read_text()
    assert len(json.loads(first.read_text())["epochs"]) == 3
    assert plot.read_bytes().startswith(b"\x89PNG")


@pytest.mark.long
@pytest.mark.parametrize(("method", "ignored"), [("block_digest", 0), ("answer", 1)])
def test_cheats_would_earn_if_answers_ignored_the_history_or_the_operator(
    monkeypatch, method, ignored
):
    real = getattr(Checks, method)

    def weakened(self, *given):
        return real(self, *(b"" if at == ignored else one for at, one in enumerate(given)))

    monkeypatch.setattr(Checks, method, weakened)
    error = command(*SMALL).exception
    assert isinstance(error, ParticipationFailed)
    assert "first cheating" in str(error)


@pytest.mark.parametrize("wrong", [["--elections", 99], ["--days", 3], [*SMALL, "--explain", 1]])
def test_wrong_use_is_refused(wrong):
    assert command(*wrong).exit_code == 2


def test_seats_come_to_rest_although_each_count_takes_effect_an_epoch_late(monkeypatch):
    monkeypatch.setattr("outcry.features.staking.rules.elections.COUNT_UNITS_MAX", 50)
    *founders, spare = everybody = [number.to_bytes(20) for number in range(1, 10)]
    chain, seated = Chain(founders, len(founders), 48 * HOUR_MS), []
    chain.fund(dict.fromkeys(everybody, STAKE))
    chain.send(spare, Join(keys_of(spare), STAKE))
    for epoch in range(12):
        chain.run_block()
        for operator in everybody:  # one founder loses a single count
            chain.send(operator, SetBallot(everybody[1:] if epoch == 2 else everybody))
        chain.begin_epoch({one.operator: Tally(99, 99) for one in chain.in_force.members})
        seated.append(chain.in_force.member(spare) is not None)
    assert seated[-6:] == [True] * 6
