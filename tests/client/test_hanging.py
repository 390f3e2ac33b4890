"""A node that hangs takes connections and says nothing: whoever knows another one asks that."""

from contextlib import asynccontextmanager
from functools import partial

import pytest
import trio

from outcry.client import Trader, Viewer, Wallet
from outcry.client.orders import outcomes
from outcry.client.transport import http, websocket
from tests.client.test_stream import frame

SOON_S = 0.2
DEADLINE_S = 8.0  # a tenth of what follows if nobody notices


@pytest.fixture(autouse=True)
def impatient(monkeypatch):
    monkeypatch.setattr(http, "PATIENCE_S", (SOON_S, 1.0, 1.0))
    monkeypatch.setattr(http, "ATTEMPT_TIMEOUT_S", 10 * DEADLINE_S)
    monkeypatch.setattr(websocket, "HEARTBEAT_S", SOON_S)
    monkeypatch.setattr(websocket, "HEARTBEAT_ALONE_S", 10 * DEADLINE_S)


class Relay:
    """Hands on what comes to a node, until it hangs: then nothing goes through any more."""

    def __init__(self, url):
        self._port = int(url.rpartition(":")[2])
        self._flows = trio.Event()
        self._flows.set()
        self.url = ""
        self.hung_with = trio.Event()  # something came while it hung

    def hang(self):
        self._flows = trio.Event()

    def go_on(self):
        self._flows.set()

    async def serve(self, client):
        async with (
            await trio.open_tcp_stream("127.0.0.1", self._port) as node,
            client,
            trio.open_nursery() as nursery,
        ):
            nursery.start_soon(self._hand_on, client, node, nursery.cancel_scope)
            nursery.start_soon(self._hand_on, node, client, nursery.cancel_scope)

    async def _hand_on(self, source, target, scope):
        try:
            async for data in source:
                if not self._flows.is_set():
                    self.hung_with.set()
                await self._flows.wait()
                await target.send_all(data)
        except (trio.BrokenResourceError, trio.ClosedResourceError):
            pass
        scope.cancel()


@asynccontextmanager
async def relayed(node):
    relay = Relay(node.url)
    async with trio.open_nursery() as nursery:
        serve = partial(trio.serve_tcp, relay.serve, 0, host="127.0.0.1")
        (listener,) = await nursery.start(serve)
        relay.url = f"http://127.0.0.1:{listener.socket.getsockname()[1]}"
        yield relay
        nursery.cancel_scope.cancel()


async def test_a_question_goes_to_the_other_node(serve_node):
    first, second = await serve_node(), await serve_node()
    async with relayed(first) as relay, Viewer.connect([relay.url, second.url]) as viewer:
        relay.hang()
        with trio.fail_after(DEADLINE_S):
            await viewer.status()
        assert viewer.endpoints[0] == second.url


async def test_an_order_is_placed_once_though_the_node_goes_on_later(serve_node):
    first, second = await serve_node(), await serve_node()
    second.taken, second.used = first.taken, first.used  # as nodes tell each other
    async with (
        relayed(first) as relay,
        Trader.connect([relay.url, second.url], Wallet.create()) as trader,
    ):
        await trader.cancel_all()
        relay.hang()
        with trio.fail_after(DEADLINE_S):
            await trader.confirm(await trader.buy("BTC-USD", "1", "1"))
        assert relay.hung_with.is_set()
        relay.go_on()
        await trader.cancel_all()
    assert len(first.taken) == 3
    assert len(second.posts) == 2


async def test_an_order_that_only_the_hanging_node_has_is_given_to_the_other(
    serve_node, monkeypatch
):
    monkeypatch.setattr(outcomes, "SPREAD_AFTER_S", SOON_S)
    first, second = await serve_node(), await serve_node()
    async with (
        relayed(first) as relay,
        Trader.connect([relay.url, second.url], Wallet.create()) as trader,
    ):
        sent = await trader.buy("BTC-USD", "1", "1")
        relay.hang()
        with trio.fail_after(DEADLINE_S):
            await trader.confirm(sent)
    assert list(second.taken) == list(first.taken) == [sent.id]


async def test_a_quiet_stream_goes_on_at_the_other_node(serve_node):
    first, second = await serve_node(), await serve_node()
    first.streams = [[frame("snapshot", 4, {}), "wait"]]
    second.streams = [[frame("snapshot", 7, {}), "wait"]]
    async with (
        relayed(first) as relay,
        Viewer.connect([relay.url, second.url]) as viewer,
        viewer.stream("trades", market="BTC-USD") as updates,
    ):
        assert (await anext(updates)).sequence == 4
        relay.hang()
        with trio.fail_after(DEADLINE_S):
            assert (await anext(updates)).sequence == 7


async def test_a_quiet_stream_stays_where_it_is_answered(serve_node):
    node, other = await serve_node(), await serve_node()
    node.streams = [[frame("snapshot", 4, {}), "wait"]]
    async with Viewer.connect([node.url, other.url]) as viewer:
        async with viewer.stream("trades", market="BTC-USD") as updates:
            await anext(updates)
            with trio.move_on_after(5 * SOON_S):
                await anext(updates)
        assert updates.statistics().connections == 1
