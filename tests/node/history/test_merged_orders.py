"""In histories with all features, the streams, the index and the exchange agree on each order."""

from collections import Counter

import pytest

from outcry.answers.account_events import AccountUpdate, ClosedView, DisarmedView, FilledView
from outcry.node.api.routes.fills import FillReader
from outcry.storage import Span
from tests.all_features import readers
from tests.all_features.history import History, started
from tests.all_features.scenario import scenario_of
from tests.sizes import sized

ROWS = 1_000


def check_events(index, symbols, updates):
    events = [event for one in updates if isinstance(one, AccountUpdate) for event in one.events]
    last = {
        one.order: one for one in events if isinstance(one, FilledView | ClosedView | DisarmedView)
    }
    last.pop(0, None)  # a liquidity pool has no order
    for event in last.values():
        row = index.order(symbols.index(event.market), event.order)
        assert (event.client_id, getattr(event, "filled", row.filled)) == (
            row.client_id,
            row.filled,
        )
    assert last


def check_orders(index, account):
    address = account.address
    live = {order.number for order in account.open_orders(None)} | account.waiting.keys()
    assert {one.current.order for one in index.live_orders(address, limit=ROWS)} == live
    for (market, name), order in account.clients.items():
        assert index.merged_order(address, market, name).current.order == order.number
    for sent, current, _ in index.merged_orders(address, limit=ROWS):
        assert current.status != "triggered"
        if sent.kind != "offer":
            trades = index.order_trades(address, sent.market, ROWS, order=sent.order)
            assert sum(trade.size for trade in trades) == sent.traded


def check_fills(index, symbols, height, address):
    paged, after = [], 0
    while page := FillReader(index, symbols, height, 9, Span(after_height=after)).read(
        [address], None
    ):
        paged, after = paged + page, page[-1].height
    assert Counter(paged) == Counter(FillReader(index, symbols, height, ROWS).read([address], None))
    assert all((fill.realised is not None) == fill.market.endswith("-PERP") for fill in paged)


@pytest.mark.long
@pytest.mark.parametrize("seed", sized([9], [2, 9]))
def test_all_readers_agree_on_each_order(seed, monkeypatch):
    updates = []
    monkeypatch.setattr(readers, "_decode", updates.append)
    with started(History, scenario_of(seed)) as history:
        history.run()
        history._recorder.flush()
        index, exchange = history._recorder.index, history._streams._exchange
        symbols = [market.symbol for market in exchange.markets]
        check_events(index, symbols, updates)
        for account in exchange.accounts.by_index:
            check_orders(index, account)
            check_fills(index, symbols, exchange.height, account.address)
