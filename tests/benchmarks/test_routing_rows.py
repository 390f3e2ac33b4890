"""The router's benchmark runs without its peers."""

import pytest

from benchmarks.routing import measure


@pytest.mark.long
def test_each_row_has_its_samples():
    assert [len(row.samples) for row in measure(1, 2, has_peers=False)] == [2, 2, 2, 1]
