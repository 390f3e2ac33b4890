"""The invariants of `tests.exchange.loans.history` hold whatever people and prices do."""

from collections import Counter

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.exchange.loans.history import play
from tests.sizes import sized


@settings(max_examples=sized(1, 50))
@given(st.integers(0, 2**64 - 1))
@pytest.mark.long
def test_money_is_conserved_and_only_weak_positions_lose_what_is_due(seed):
    play(seed)


@pytest.mark.long
def test_nothing_is_rare_in_these_histories():
    done = sum((play(seed).done for seed in sized([2], range(3))), Counter())
    kinds = "lend", "redeem", "pledge", "take out", "borrow", "repay", "round", "sale", "loss"
    assert set(done) == set(kinds)
