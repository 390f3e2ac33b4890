"""A network with two later markets, and a node in front of it that can lie."""

from contextlib import ExitStack

import pytest

from outcry.client import Scope
from outcry.client.synchronous import Trader
from outcry.testing import local_node
from tests.lying.proxy import LyingNode, honest


def altering(path, change):
    """The script of a node that lets `change` edit its answers at a path."""

    def script(request):
        if not request.path.endswith(path):
            return None
        reply = request.forward()
        change(found := reply.json())
        return reply.saying(found)

    return script


def altering_markets(**changes):
    """A script that gives markets other fields, as in `XOM_USD2={"id": 5}`."""

    def change(found):
        for market in found["markets"]:
            market.update(changes.get(market["symbol"].replace("-", "_"), {}))

    return altering("/v1/markets", change)


SMALL_LOTS = altering_markets(XOM_USD2={"lot_units": 10**6, "tick_units": 1})


@pytest.fixture(scope="module")
def node():
    with local_node() as node:
        yield node


@pytest.fixture(scope="module")
def opener(node):
    """Who has opened XOM-USD2 and XOM-USD3, with lots of 1 and 0.1 XOM."""
    with Trader.connect(node.url, node.wallet(XOM=10_000, USD=10_000)) as trader:
        trader.confirm(trader.authorize(~Scope(0)))
        for name, lot in ("XOM-USD2", "1"), ("XOM-USD3", "0.1"):
            trader.confirm(trader.listings.open_market(name, price_step="0.01", size_step=lot))
        trader.markets()
        yield trader


@pytest.fixture(scope="module")
def proxy(node, opener):  # noqa: ARG001
    with LyingNode(node) as proxy:
        yield proxy


@pytest.fixture
def liar(proxy):
    proxy.script, proxy.captured = honest, {}
    return proxy


@pytest.fixture
def wallet(node):
    """A new wallet with money, whose key has all scopes."""
    with Trader.connect(node.url, node.wallet(USD=20_000, XOM=5_000)) as trader:
        trader.confirm(trader.authorize(~Scope(0)))
        return trader.wallet


@pytest.fixture
def connect(liar, wallet):
    """Connects the wallet, by default through the node that can lie."""
    with ExitStack() as stack:
        yield lambda url=liar.url, **options: stack.enter_context(
            Trader.connect(url, wallet, **options)
        )
