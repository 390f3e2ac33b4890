"""The invariants of `tests.exchange.notes.history` hold whatever people do."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from outcry.features.notes.types.errors import DayLimitReached, NoteSpent, ProofWrong
from outcry.primitives.notes.entries import NO_NOTES
from tests.exchange.notes.history import play
from tests.sizes import sized


@settings(max_examples=sized(1, 50))
@given(st.integers(0, 2**64 - 1))
@pytest.mark.long
def test_money_in_notes_is_conserved_limited_and_published(seed):
    play(seed)


@pytest.mark.long
def test_nothing_is_rare_in_these_histories():
    histories = [play(seed) for seed in range(3)]
    refusals = set().union(*(history.refusals for history in histories))
    assert refusals == {DayLimitReached, NoteSpent, ProofWrong}
    assert any(spend.box == NO_NOTES for history in histories for spend in history.carried)
