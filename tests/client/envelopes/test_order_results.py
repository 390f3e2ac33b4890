"""A program learns from one call what became of an order."""

import pytest

from outcry import Lifetime
from outcry.client.faults import NotExecuted
from outcry.client.synchronous import Trader
from outcry.exchange.types.faults import InsufficientFunds
from outcry.testing import local_node


@pytest.fixture(scope="module")
def node():
    with local_node() as running:
        yield running


@pytest.fixture
def trader(node):
    with Trader.connect(node.url, node.wallet(USD=10_000, XOM=1_000)) as connected:
        connected.confirm(connected.authorize())
        yield connected
        for account in connected.all_accounts().values():  # the next test needs empty books
            account.confirm(account.cancel_all())


def test_a_result_has_the_fills_of_its_own_order(trader):
    trader.confirm(trader.transfer("XOM", 500, 1))
    seller = trader.subaccount(1)
    for price in (1, 2, 5):
        seller.confirm(seller.sell("XOM-USD", 100, price))
    trader.confirm(trader.buy("XOM-USD", 100, 1))
    [placed] = trader.order_result(trader.buy("XOM-USD", 150, 5)).placed
    assert (placed.order.status, len(placed.fills)) == ("filled", 2)
    assert placed.average_price == trader.grid("XOM-USD").price(3)
    assert placed.fee == placed.order.fee > 0


def test_a_result_has_only_its_own_waiting_and_parent_orders(trader):
    bracket = trader.buy("XOM-USD", 100, 1, take_profit=2)
    slices = trader.twap(trader.order("XOM-USD", "buy", 1_000, 1), 3_600, 2)
    second, first = trader.order_result(trader.batch([slices])), trader.order_result(bracket)
    assert (len(first.waiting), first.parents, first.placed[0].average_price) == (1, [], None)
    assert (second.waiting, len(second.parents)) == ([], 1)


def test_a_result_names_the_order_that_was_cancelled_for_a_self_trade(trader):
    [resting] = trader.order_result(trader.sell("XOM-USD", 100, 1)).placed
    [cancelled] = trader.order_result(trader.buy("XOM-USD", 100, 1)).cancelled
    assert cancelled.order == resting.order.order


@pytest.mark.parametrize(
    ("lifetime", "status"), [(Lifetime.GTC, "open"), (Lifetime.IOC, "unfilled")]
)
def test_an_isolated_order_is_found_in_its_subaccount(trader, lifetime, status):
    sent = trader.perpetuals.isolate(trader.order("BTC-PERP", "buy", "0.01", 59_000, lifetime), 100)
    trader.confirm(sent)
    [placed] = trader.perpetuals.holder_of_order("BTC-PERP", sent.id).order_result(sent.id).placed
    assert placed.order.status == status


def test_an_order_and_its_fills_are_found_behind_more_than_a_page_of_others(trader):
    trader.confirm(trader.transfer("XOM", 500, 1))
    trader.confirm(trader.subaccount(1).sell("XOM-USD", 500, 1))
    trader.confirm(first := trader.buy("XOM-USD", 7, 1))
    for _ in range(2):
        trader.confirm(trader.batch(60 * [trader.order("XOM-USD", "buy", 1, 1)]))
    [placed] = trader.order_result(first.id).placed
    assert [fill.size for fill in placed.fills] == [placed.order.size]


def test_a_rejected_order_is_not_an_empty_result(trader):
    result = trader.order_result(trader.buy("XOM-USD", 1_000_000, 1))
    assert (result.placed, result.rejections) == ([], [(0, InsufficientFunds.code)])


def test_an_unknown_envelope_is_not_an_empty_result(trader):
    with pytest.raises(NotExecuted):
        trader.order_result(bytes(32), deadline_s=0.05)
