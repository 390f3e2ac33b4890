"""One order by its number or client id, a stop's one identity, periods, and complete events."""

from functools import partial

import pytest

from outcry.client.faults import RefusedByNode
from outcry.client.prices import limits
from outcry.client.synchronous import Trader
from outcry.exchange.types.actions import Trigger
from outcry.testing import local_node
from tests.waiting import WAIT_S

SPOT, PERPETUAL = "XOM-USD", "BTC-PERP"


@pytest.fixture(scope="module")
def node():
    with local_node() as node:
        yield node


@pytest.fixture
def traders(node):
    with (
        Trader.connect(node.url, node.wallet(USD=20_000, XOM=1_000)) as alice,
        Trader.connect(node.url, node.wallet(USD=20_000, XOM=1_000)) as bob,
    ):
        for trader in alice, bob:
            trader.confirm(trader.authorize())
        yield alice, bob
        for trader in alice, bob:
            trader.confirm(trader.cancel_all())


def refusal(call, *arguments, **options):
    with pytest.raises(RefusedByNode) as refused:
        call(*arguments, **options)
    return refused.value.code


@pytest.mark.long
def test_a_client_id_names_the_newest_order_of_this_account_and_market(traders, monkeypatch):
    alice, bob = traders
    name = "a/b;c&%"
    alice.confirm(alice.sell(SPOT, 10, 1, client_id=name))
    first = alice.cancel_order(SPOT, name)
    bob.confirm(bob.buy(SPOT, 5, 1))
    monkeypatch.setattr(limits, "_lacks_limit", lambda _: False)  # as other programs can send it
    alice.confirm(alice.sell(SPOT, 10, client_id=name))
    second = alice.find_order(SPOT, name)
    assert (first.status, first.type, first.lifetime) == ("cancelled", "limit", "gtc")
    assert (second.status, second.type, second.lifetime) == ("unfilled", "market", "ioc")
    assert alice.find_order(SPOT, first.order) == first
    for wanted in name, first.order:
        assert refusal(bob.find_order, SPOT, wanted) == "E007"
        assert refusal(alice.find_order, PERPETUAL, wanted) == "E007"
    assert refusal(alice.find_order, SPOT, "") == "E401"


@pytest.mark.long
def test_a_triggered_stop_is_read_and_cancelled_by_its_own_number(node, traders, monkeypatch):
    monkeypatch.setattr("outcry.node.api.routes.orders.TIMES_DEADLINE_S", WAIT_S)
    alice, bob = traders
    alice.confirm(alice.place_when(alice.order(SPOT, "sell", 50, 1), Trigger.FALLS, 1))
    (waiting,) = alice.waiting_orders()
    (stop,) = alice.account_orders(alice.address, merged=True)
    assert (stop.order, stop.status, stop.type) == (waiting.order, "waiting", "stop-loss")
    assert stop.time_ms == waiting.time_ms > stop.triggered_ms == 0

    node.advance(1)
    bob.confirm(bob.buy(SPOT, 20, 1))
    alice.confirm(alice.sell(SPOT, 10))
    bob.confirm(bob.buy(SPOT, 10, 1))
    found = alice.find_order(SPOT, stop.order)
    assert (found.order, found.status, found.ended_ms) == (stop.order, "open", 0)
    assert found.triggered_ms > found.time_ms
    assert alice.account_orders(alice.address, merged=True) == [found]
    fills = alice.account_trades(alice.address, SPOT, order=stop.order)
    assert [fill.role for fill in fills] == ["maker", "taker"]
    assert {(fill.origin, fill.order) for fill in fills} == {(stop.order, found.current)}
    assert bob.account_trades(bob.address, SPOT, order=stop.order) == []

    ended = alice.cancel_order(SPOT, stop.order)
    assert (ended.status, ended.filled) == ("cancelled", alice.grid(SPOT).size(20))
    assert alice.account_orders(alice.address, closed=True, merged=True)[1:] == [ended]
    assert refusal(alice.cancel_order, SPOT, stop.order) == "E203"


@pytest.mark.long
def test_the_stop_of_a_short_position_has_its_fills_and_their_loss(node, traders):
    alice, bob = traders
    node.advance(5)
    for trader in traders:
        trader.confirm(trader.perpetuals.add_margin("USD", 9_000))
    bob.confirm(bob.buy(PERPETUAL, "0.1", 60_000))
    opened = alice.confirm(alice.sell(PERPETUAL, "0.1", client_id="short", stop_loss=60_200))
    stop = alice.find_order(PERPETUAL, "short-stop")
    assert (stop.kind, stop.status, stop.triggered_ms) == ("exit", "waiting", 0)
    node.set_price("BTC", 60_300)
    assert alice.find_order(PERPETUAL, stop.order).status == "open"  # nobody sells yet
    bob.confirm(bob.sell(PERPETUAL, "0.1", 60_300))
    node.advance(1)
    ended = alice.find_order(PERPETUAL, "short-stop")
    assert (ended.order, ended.status, ended.filled) == (stop.order, "filled", stop.size)
    (fill,) = alice.account_fills(alice.address, after=opened.height)
    assert (fill.origin, fill.realised) == (stop.order, -30 * 10**6)
    history = partial(alice.perpetuals.account_margin_history, alice.address)
    assert history(start_ms=fill.time_ms)[::-1] + history(end_ms=fill.time_ms) == history()


@pytest.mark.long
def test_a_time_divides_each_list(node, traders):
    alice, bob = traders
    for _ in range(3):
        node.advance(1)
        alice.confirm(alice.sell(SPOT, 10, 1))
        bob.confirm(bob.buy(SPOT, 10, 1))
    for read, cursor in (
        (partial(alice.trades, SPOT), "number"),
        (partial(alice.account_trades, alice.address, SPOT), "number"),
        (partial(alice.account_fills, alice.address), "height"),
        (alice.order_history, "position"),
    ):
        last, middle, *earlier = read()
        assert read(start_ms=middle.time_ms) == [middle, last]
        assert read(end_ms=middle.time_ms) == earlier
        assert read(after=getattr(earlier[0], cursor), limit=1) == [middle]
        assert read(after=2**63 - 1) == []
        assert refusal(read, start_ms=last.time_ms, end_ms=middle.time_ms) == "E401"
