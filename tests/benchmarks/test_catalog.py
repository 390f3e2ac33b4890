"""The benchmark of searches finds as many listings as its peer."""

import pytest
import trio

from benchmarks.shop.catalog import SEARCHES, measure

pytestmark = pytest.mark.long


async def test_it_runs():
    with trio.fail_after(60):
        assert len(await measure(listings=300, repetitions=1)) == 2 + len(SEARCHES)
