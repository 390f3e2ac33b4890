"""The note of a perpetual market says what its state means, and why."""

import pytest

from outcry.features.perpetuals.rules.terms import terms_of
from outcry.features.perpetuals.rules.views import PerpetualView
from outcry.features.perpetuals.service.price_notes import price_note
from tests.node.api.api_people import make_genesis

TERMS = terms_of(make_genesis([], staked=False).exchange)[0]


def note(state, reason="", reporting_ppm=1_000_000, waiting=0):
    return price_note(
        PerpetualView(3, TERMS, state, reason, 1, 1, reporting_ppm, 0, 0, 0, 0, waiting, 0)
    )


@pytest.mark.parametrize(
    ("state", "reason", "words"),
    [
        ("unsure", "", "too far apart. So the mark stays"),
        ("halted", "no price", "needs a first price. Orders wait for an auction"),
        ("halted", "silence", "no good price for too long"),
        ("halted", "jump", "has jumped"),
        ("halted", "outage", "stood still"),
        ("ended", "", "All positions were closed"),
    ],
)
def test_each_state_has_its_own_reason(state, reason, words):
    assert words in note(state, reason)


def test_a_good_price_needs_no_note():
    assert note("good", waiting=2) == ""


def test_a_halt_says_too_that_reports_are_missing_and_how_many_accounts_wait():
    found = note("halted", "silence", 666_666, 1_200)
    assert "Only 66.6% of the validators' power" in found
    assert found.endswith("1,200 accounts lack margin and wait to be liquidated.")
