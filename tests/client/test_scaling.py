"""Scaled orders add up, stand on the grid, and lie between their prices."""

from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.client import AmountOffGrid, Grid
from outcry.client.orders.scaling import scale
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, Side
from outcry.exchange.types.genesis import ExchangeGenesis, Market, Token
from tests.genesis import live_genesis

TOKENS = [Token("A", 2), Token("B", 2)]
EXCHANGE = ExchangeGenesis(1, TOKENS, [Market("A-B", 0, 1, 1, 1, 0, 0)], bytes(20), [1], 1_000)
GRID = Grid(live_genesis("n", 0, EXCHANGE, [], bytes(20), 0, [], 60_000), "A-B")


@given(
    size=st.integers(1, 10_000),
    first=st.integers(1, 500),
    last=st.integers(1, 500),
    orders=st.integers(2, ACTIONS_ITEMS_MAX),
    growth=st.fractions(Fraction(1, 10), 10),
)
def test_the_sizes_add_up_and_the_prices_are_in_order(size, first, last, orders, growth):
    try:
        made = scale(GRID, Side.BUY, size, (first, last), orders, growth, "x")
    except AmountOffGrid:
        return
    assert sum(order.size for order in made) == size
    assert len({order.client_id for order in made}) == len(made) == orders
    prices = [order.price for order in made]
    assert (prices[0], prices[-1]) == (first, last)
    assert len(set(prices)) == orders
    assert prices == sorted(prices, reverse=first > last)


def test_the_last_is_so_many_times_as_large_as_the_first():
    sizes = [order.size for order in scale(GRID, Side.SELL, 90, (10, 12), 3, Fraction(2))]
    assert sizes == [20, 30, 40]


@pytest.mark.parametrize(
    ("size", "prices", "orders"), [(9, (1, 50), 10), (90, (1, 5), 10), (90, (1, 500), 65)]
)
def test_what_has_no_room_is_refused(size, prices, orders):
    with pytest.raises(AmountOffGrid):
        scale(GRID, Side.BUY, size, prices, orders)
