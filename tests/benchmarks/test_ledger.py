"""The benchmark of final blocks executes, records and tells them as a node does."""

import pytest

from benchmarks import ledger


@pytest.mark.long
def test_a_block_costs_more_with_orders_than_without(monkeypatch):
    monkeypatch.setattr(ledger, "BLOCKS", 4)
    rows = {row.name: row.ours for row in ledger.measure(sizes=[0, 100])}
    for how in ("one by one", "behind"):
        assert rows[f"a block with 100 orders, {how}"] > rows[f"a block with 0 orders, {how}"] > 0
