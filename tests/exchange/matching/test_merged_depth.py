"""Levels merged into larger steps: nothing is lost, and nobody seems better than he is."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.matching.engine import Engine
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.actions import Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.genesis import Market
from outcry.exchange.views import BookView, book_view

FUNDS = 10**15
BEST_ASK = 500
BIDS, ASKS = st.integers(1, BEST_ASK - 1), st.integers(BEST_ASK, 1_000)
Levels = list[tuple[int, int]]
orders = st.lists(
    st.tuples(st.just(Side.BUY), BIDS, st.integers(1, 9))
    | st.tuples(st.just(Side.SELL), ASKS, st.integers(1, 9)),
    max_size=40,
)


def view(placed, depth: int, step: int) -> BookView:
    """The book of an engine that was given these orders."""
    trader = Account(0, bytes(20), 2)
    for wallet in trader.wallets:
        wallet.free = FUNDS
    engine = Engine([Market("A-B", 0, 1, 1, 1, 0, 0)], Account(1, b"f" * 20, 2))
    for side, price, size in placed:
        order = Place(0, side, price, size, Lifetime.GTC, SelfTrade.CANCEL_RESTING, "")
        engine.place(trader, order, bytes(32))
    return book_view(engine.books[0], depth, False, step)


def slowly_merged(placed, side: Side, step: int) -> Levels:
    """Each order at the multiple of `step` that is no better than its price."""
    found: dict[int, int] = {}
    for kind, price, size in placed:
        if kind is side:
            edge = price - price % step if side is Side.BUY else price + -price % step
            found[edge] = found.get(edge, 0) + size
    return sorted(found.items(), reverse=side is Side.BUY)


@given(placed=orders, step=st.integers(1, 700), depth=st.integers(1, 60))
def test_every_step_holds_exactly_the_orders_that_round_to_it(placed, step, depth):
    found = view(placed, depth, step)
    assert found.bids == slowly_merged(placed, Side.BUY, step)[:depth]
    assert found.asks == slowly_merged(placed, Side.SELL, step)[:depth]
    assert not found.partial


@given(placed=orders, step=st.integers(1, 2**40))
def test_merging_preserves_the_quantity_of_each_side(placed, step):
    found = view(placed, len(placed) + 1, step)
    for side, levels in ((Side.BUY, found.bids), (Side.SELL, found.asks)):
        wanted = sum(size for kind, _, size in placed if kind is side)
        assert sum(quantity for _, quantity in levels) == wanted


@pytest.mark.parametrize(
    ("step", "depth", "expected", "partial"),
    [
        (2, 9, [(8, 2), (6, 2)], True),
        (2, 1, [(8, 2)], False),
        (4, 9, [(8, 2), (4, 2)], True),
        (1, 9, [(price, 1) for price in range(9, 0, -1)], False),
    ],
)
def test_a_side_is_merged_as_far_as_its_bound_and_says_so(
    monkeypatch, step, depth, expected, partial
):
    monkeypatch.setattr("outcry.exchange.views.MERGED_LEVELS_MAX", 4)
    found = view([(Side.BUY, price, 1) for price in range(1, 10)], depth, step)
    assert (found.bids, found.partial) == (expected, partial)


def test_a_side_as_deep_as_its_bound_is_whole(monkeypatch):
    monkeypatch.setattr("outcry.exchange.views.MERGED_LEVELS_MAX", 4)
    found = view([(Side.SELL, 500 + price, 1) for price in range(4)], 9, 10)
    assert (found.asks, found.partial) == ([(500, 1), (510, 3)], False)
