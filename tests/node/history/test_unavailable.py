"""While a node's history is unavailable, everything else goes on."""

from pathlib import Path
from threading import Event

import httpx
import pytest

from outcry.client import NodeUnreachable, Trader
from outcry.exchange.types.actions import Trigger
from outcry.storage.faults import HistoryBehind, IndexDamaged, StorageUnusable
from outcry.storage.history.indexer import Indexer
from outcry.storage.history.store import History
from outcry.testing import local_node
from tests.sizes import sized
from tests.waiting import WAIT_S

FAULTS = {
    "behind": lambda: HistoryBehind("a test"),
    "away": lambda: StorageUnusable(Path("secret"), "a test"),
    "damaged": lambda: IndexDamaged(Path("secret"), "a test"),
}
MARKET = "XOM-USD"


@pytest.fixture
def node(monkeypatch):
    monkeypatch.setattr("outcry.node.history.service.QUERY_WAIT_S_MAX", WAIT_S)
    with local_node() as running:
        yield running


@pytest.mark.long
@pytest.mark.parametrize("state", sized(["behind"], FAULTS))
async def test_trading_and_streams_go_on_without_the_history(node, state, monkeypatch):
    def fail(*_):
        raise FAULTS[state]()

    async with (
        Trader.connect(node.url, node.wallet(USD=1_000)) as buyer,
        Trader.connect(node.url, node.wallet(XOM=100)) as seller,
        httpx.AsyncClient(base_url=node.url, trust_env=False, timeout=WAIT_S) as http,
        buyer.stream("candles", market=MARKET, interval="1m") as candles,
    ):
        await buyer.authorize(), await seller.authorize()
        await anext(candles)
        with monkeypatch.context() as patch:
            patch.setattr(History, "current", fail)
            patch.setattr(Indexer, "index", fail)
            async with (
                buyer.stream("book", market=MARKET) as book,
                buyer.stream("account", account=f"0x{buyer.address.hex()}") as events,
            ):
                await anext(book), await anext(events)
                await buyer.confirm(await buyer.buy(MARKET, "20", "10"))
                await seller.confirm(await seller.sell(MARKET, "10", "10"))
                await anext(book), await anext(events)
            (order,) = await buyer.orders()
            assert order.size == 2 * order.filled
            await buyer.confirm(await buyer.cancel(MARKET, order.order))
            for path in ("/v1/history", f"/v1/markets/{MARKET}/trades"):
                refused = await http.get(path)
                assert (refused.status_code, refused.json()["error"]["code"]) == (503, "E605")
                assert "secret" not in refused.text
            if state == "behind":  # the SDK gets the same refusal in each state
                with pytest.raises(NodeUnreachable, match=r"^this node's history") as raised:
                    await buyer.trades(MARKET)
                assert raised.value.code == "E605"
            for path in ("/v1/status", "/readyz", "/metrics", "/v1/markets", "/v1/blocks"):
                assert (await http.get(path)).is_success, path
        assert len(await buyer.trades(MARKET)) == 1
        await anext(candles)


@pytest.mark.long
async def test_stops_are_listed_while_the_history_hangs(node, monkeypatch):
    has_ended = Event()

    def hang(*_):
        has_ended.wait()
        raise HistoryBehind("a test")

    async with Trader.connect(node.url, node.wallet(XOM=100)) as trader:
        await trader.authorize()
        order = trader.order(MARKET, "sell", 50, 1)
        await trader.confirm(await trader.place_when(order, Trigger.FALLS, 1))
        monkeypatch.setattr(History, "select", hang)
        try:
            (stop,) = await trader.waiting_orders()
        finally:
            has_ended.set()
        assert (stop.size, stop.time_ms) == (order.size, 0)
