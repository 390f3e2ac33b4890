"""Withdrawing everything knows every place of the holdings, and is never started by mistake."""

import re
from pathlib import Path

import pytest

from outcry.client.unwinding.planning import planners
from tests.cli.conftest import outcry  # noqa: F401

ROOT = Path(__file__).parents[2]
SOURCES = ("node/risk/holdings.py", "features/*/service/holdings.py", "features/*/service.py")
PRIVATE = {"notes", "lending", "loan"}


def test_every_place_of_the_holdings_has_a_planner():
    sources = " ".join(
        path.read_text() for pattern in SOURCES for path in ROOT.glob(f"outcry/{pattern}")
    )
    places = set(re.findall(r'\bHolding\(\s*"(\w+)"', sources)) | PRIVATE
    assert places == {place for planner in planners() for place in planner.places}


@pytest.mark.parametrize(
    "words", ["100", "USD", "all --to bob", "all --fee 0", "all --no-wait", "all --to-chain base"]
)
def test_only_a_plain_all_withdraws_everything(outcry, words):  # noqa: F811
    done = outcry("withdraw", *words.split())
    assert done.code == 2
    assert "an amount and a token" in done.err
