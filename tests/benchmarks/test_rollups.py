"""The benchmark of rollup blocks measures both kinds, on a real vault."""

import pytest

from benchmarks.aged.rollups import measure
from outcry.exchange.money import light_rollups


@pytest.mark.long
def test_light_blocks_take_less_gas_than_full_ones(monkeypatch):
    monkeypatch.setattr(light_rollups, "FULL_INTERVAL_MS_MAX", 150_000)
    gas, full, light = measure(holders=1_000, full_blocks=1)
    assert 0.2 < gas.ratio < 0.9
    assert (len(full.samples), len(light.samples)) == (1, 2)
