"""The cost of an order is measured at each stage, on the functions that a node uses."""

import pytest

from benchmarks.stages import measure


@pytest.mark.long
def test_every_stage_takes_time():
    rows = {row.name.removeprefix("one order, "): row.ours for row in measure(orders=600)}
    order = ["decode", "signature", "box", "shares", "opening", "order", "execute", "record"]
    assert list(rows) == [*order, "answer", "all stages"]
    assert min(rows.values()) > 0
