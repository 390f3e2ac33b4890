"""The benchmark of proven states' proofs, with pieces of one slot."""

import pytest


@pytest.mark.full
def test_every_row_has_a_figure_and_a_reference():
    from benchmarks.states.proving import measure

    rows = measure(size=1, runs=1)
    assert [row.ratio > 0 for row in rows] == [True] * 6
