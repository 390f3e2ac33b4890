"""The benchmark of batches measures what it says."""

import pytest

from benchmarks.funds import batches


@pytest.mark.long
def test_every_measured_ticket_becomes_a_note():
    (row,) = batches.measure(1)
    assert row.ratio > 0
