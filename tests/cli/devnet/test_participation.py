"""`outcry devnet participation` as somebody at a terminal meets it."""

import sys

import pytest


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
