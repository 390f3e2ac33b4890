"""The benchmark of liquidations compares valid proofs, and finds the weak positions."""

import pytest

from benchmarks.loans import measure

pytestmark = pytest.mark.long


@pytest.mark.long
def test_it_runs():
    assert [row.name for row in measure(positions=300, runs=1)] == [
        "a liquidation's proof of 128 bytes",
        "its check",
        "300 positions at a new price",
    ]
