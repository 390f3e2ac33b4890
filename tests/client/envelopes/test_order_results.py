"""A program learns from one call what became of an order."""

import pytest

from outcry import Lifetime
from outcry.client.synchronous import Trader


@pytest.fixture
def trader(outcry_node):
    with Trader.connect(outcry_node.url, outcry_node.wallet(USD=10_000, XOM=1_000)) as connected:
        connected.confirm(connected.authorize())
        yield connected


def result_of(trader, sent):
    trader.confirm(sent)
    return trader.order_result(sent.id)


def test_a_result_has_the_fills_of_its_own_order(trader):
    trader.confirm(trader.transfer("XOM", 500, 1))
    seller = trader.subaccount(1)
    for price in (1, 2, 5):
        seller.confirm(seller.sell("XOM-USD", 100, price))
    trader.confirm(trader.buy("XOM-USD", 100, 1))
    [placed] = result_of(trader, trader.buy("XOM-USD", 150, 5)).placed
    assert (placed.order.status, len(placed.fills)) == ("filled", 2)
    assert placed.average_price == trader.grid("XOM-USD").price(3)
    assert placed.fee == placed.order.fee > 0


def test_a_result_has_only_its_own_waiting_and_parent_orders(trader):
    bracket = trader.buy("XOM-USD", 100, 1, take_profit=2)
    slices = trader.twap(trader.order("XOM-USD", "buy", 1_000, 1), 3_600, 2)
    second, first = result_of(trader, trader.batch([slices])), result_of(trader, bracket)
    assert (len(first.waiting), first.parents, first.placed[0].average_price) == (1, [], None)
    assert (second.waiting, len(second.parents)) == ([], 1)


def test_a_result_names_the_order_that_was_cancelled_for_a_self_trade(trader):
    [resting] = result_of(trader, trader.sell("XOM-USD", 100, 1)).placed
    [cancelled] = result_of(trader, trader.buy("XOM-USD", 100, 1)).cancelled
    assert cancelled.order == resting.order.order


@pytest.mark.parametrize(
    ("lifetime", "status"), [(Lifetime.GTC, "open"), (Lifetime.IOC, "unfilled")]
)
def test_an_isolated_order_is_found_in_its_subaccount(trader, lifetime, status):
    sent = trader.isolate(trader.order("BTC-PERP", "buy", "0.01", 59_000, lifetime), 100)
    trader.confirm(sent)
    [placed] = trader.perpetuals.holder_of_order("BTC-PERP", sent.id).order_result(sent.id).placed
    assert placed.order.status == status
