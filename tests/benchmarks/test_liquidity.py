"""The benchmark of liquidity pools measures what it says."""

import pytest

from benchmarks.liquidity import FEW, LIMIT_ORDERS, SWAPS, Providers, crossing, measure
from outcry.exchange.types.events import Filled


@pytest.mark.parametrize(
    ("orders", "steps"), [(LIMIT_ORDERS, 0), (SWAPS, 1), (crossing(10), 11), (crossing(90), 91)]
)
def test_each_order_trades_and_crosses_as_many_bounds_as_its_row_says(orders, steps):
    providers = Providers(FEW)
    engine = providers.exchange.engine
    before = engine.meter.used
    providers.trade(orders, 3)
    assert engine.meter.used - before == 6 * steps
    assert {not one.maker for one in engine.drain() if type(one) is Filled} == {steps > 0}


@pytest.mark.long
def test_each_row_has_a_reference():
    assert all(row.ratio == row.ours / row.peer_value for row in measure(3, 2, 1))
