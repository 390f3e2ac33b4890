"""The tables of docs/internals/participation.md are what the code computes today."""

import importlib.util
from pathlib import Path

import pytest

from outcry.consensus.participation import DUTY_WEIGHTS

ROOT = Path(__file__).resolve().parent.parent.parent.parent


@pytest.fixture(scope="module")
def script():
    path = ROOT / "scripts" / "participation_tables.py"
    spec = importlib.util.spec_from_file_location("_participation_tables", path)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


@pytest.mark.long
def test_the_tables_are_fresh(script):
    text = script.PAGE.read_text()
    assert script.page_with_tables(text) == text, "run: scripts/participation_tables.py"


def test_a_page_without_a_place_for_a_table_is_an_error(script):
    with pytest.raises(ValueError, match="no place for the table takeovers"):
        script.page_with_tables("nothing")


def test_the_page_prints_every_duty(script):
    text = script.PAGE.read_text()
    for name, weight in DUTY_WEIGHTS.items():
        assert f"| {name} | {weight} |" in text
