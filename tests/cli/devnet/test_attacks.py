"""`outcry devnet attacks` as somebody at a terminal meets it."""

import json
import sys
from dataclasses import replace

import pytest

from outcry.devnet.lab.attacks import Figure, attack

WORDS = ["devnet", "attacks", "--trials", "500"]


@pytest.fixture(scope="module")
def report():
    return attack(trials=500, seed=1)


@pytest.fixture
def found(report, monkeypatch):
    """Let the command find these figures instead of what it would."""

    def find(*figures):
        passed = all(figure.holds for figure in figures)
        made = replace(report, figures=figures, passed=passed)
        monkeypatch.setattr("outcry.devnet.lab.attacks.attack", lambda **_given: made)

    return find


@pytest.mark.long
def test_it_prints_a_table_and_writes_what_it_saw(outcry, found, tmp_path):
    found(Figure("pairs", "none is reversed", "0 of 9", True))
    done = outcry(*WORDS, "--json", "found.json")
    written = json.loads((tmp_path / "found.json").read_bytes())
    assert (done.code, written["passed"]) == (0, True), done.err
    assert written["rows"][0]["cells"]["Outcry"] == {"won": 0, "tried": 500, "play": "read"}
    [aim] = written["aims"]
    assert f"not reached, an aim and no promise: {aim['asked']}" in done.out
    assert "sandwich blindly" in done.out
    assert "All 1 checks hold." in done.out


@pytest.mark.long
def test_a_missed_figure_ends_with_one_and_says_how_it_happens_again(outcry, found):
    found(Figure("pairs", "none is reversed", "1 of 9", False))
    done = outcry(*WORDS, "--seed", "7")
    assert done.code == 1
    assert "E929" in done.err
    assert "--validators 5 --trials 500 --seed 7" in done.err.replace("\n", " ")
    assert "MISSED  none is reversed" in done.out


@pytest.mark.parametrize("option", ["--json", "--plot"])
def test_a_target_that_cannot_be_written_is_refused_first(outcry, option):
    done = outcry(*WORDS, option, "/")
    assert done.code == 2
    assert "cannot be written" in done.err


def test_without_matplotlib_it_says_what_to_install_before_it_begins(outcry, monkeypatch, tmp_path):
    monkeypatch.setitem(sys.modules, "matplotlib", None)
    done = outcry(*WORDS, "--plot", str(tmp_path / "plot.png"))
    assert done.code == 1
    assert "E927" in done.err


@pytest.mark.parametrize("words", ["--validators 4", "--trials 3", "--seed -1"])
def test_numbers_out_of_bounds_are_wrong_use(outcry, words):
    assert outcry("devnet", "attacks", *words.split()).code == 2
