"""`outcry devnet participation` as somebody at a terminal meets it."""

import sys

import pytest

from outcry.devnet.lab.participation import short_cast
from outcry.devnet.lab.participation.check import Check


@pytest.mark.long
def test_a_broken_check_ends_with_one_and_says_how_it_happens_again(outcry, monkeypatch):
    broken = Check("money", "no unit is lost", "one is", False, {})
    monkeypatch.setattr("outcry.devnet.lab.participation.run.check_all", lambda *_: [broken])
    monkeypatch.setattr("outcry.devnet.lab.participation.run.full_cast", short_cast)
    done = outcry("devnet", "participation", "--epochs", "2", "--blocks", "16", "--seed", "5")
    assert done.code == 1
    assert "E926" in done.err
    assert "--epochs 2 --blocks 16 --seed 5" in done.err.replace("\n", " ")
    assert "BROKEN  no unit is lost" in done.out


@pytest.mark.parametrize("option", ["--json", "--plot"])
def test_a_target_that_cannot_be_written_is_refused_first(outcry, option):
    done = outcry("devnet", "participation", option, "/")
    assert done.code == 2
    assert "cannot be written" in done.err


def test_without_matplotlib_it_says_what_to_install_before_it_begins(outcry, monkeypatch, tmp_path):
    monkeypatch.setitem(sys.modules, "matplotlib", None)
    done = outcry("devnet", "participation", "--plot", str(tmp_path / "plot.png"))
    assert done.code == 1
    assert "E927" in done.err
    assert 'pip install "matplotlib' in done.err


@pytest.mark.parametrize("words", ["--epochs 1", "--blocks 3", "--seed -1"])
def test_numbers_out_of_bounds_are_wrong_use(outcry, words):
    assert outcry("devnet", "participation", *words.split()).code == 2
