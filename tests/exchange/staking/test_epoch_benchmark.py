"""The benchmark of epochs runs all of their parts."""

import pytest

from benchmarks.staking.epochs import measure


@pytest.mark.long
def test_the_longest_block_is_the_longest_of_all_kinds():
    *kinds, longest = measure(validators=40, delegators=600, seats=8, epochs=1)
    assert len(kinds) == 3
    assert longest.ours == max(row.ours for row in kinds) > 0
