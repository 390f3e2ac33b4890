"""A node that may lie, with traders who know that its chain is for development, or do not."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Any

import pytest

from outcry.client import Scope, Wallet
from outcry.client.prices.signed import SignedPrices
from outcry.client.synchronous import Trader
from outcry.testing import LocalNode, local_node
from tests.cli.conftest import outcry  # noqa: F401
from tests.lying.proxy import LyingNode, honest

MARKET = "XOM-USD"  # its mark is 1
FUNDS = {"USD": 1_000_000, "XOM": 1_000_000}


@dataclass
class Scene:
    """A `maker` at the honest node. Behind the `liar` are a `trader`, to whom the network is a real
    one, and a `developer`, who knows better."""

    node: LocalNode
    liar: LyingNode
    maker: Trader
    trader: Trader
    developer: Trader

    def offer(self, side: str, size: str, price: str, market: str = MARKET) -> None:
        self.maker.confirm(self.maker.batch([self.maker.order(market, side, size, price)]))

    def lie(self, ending: str, change: Callable[[Any], Any]) -> None:
        """Change the answers to requests whose path has this ending."""

        def script(request):
            if not request.path.endswith(ending):
                return None
            reply = request.forward()
            return reply.saying(change(reply.json()))

        self.liar.script = script

    def free(self) -> list[int]:
        return [one.free for one in self.maker.account(self.trader.address).balances]


@pytest.fixture(scope="module")
def shared() -> Iterator[Scene]:
    with ExitStack() as stack:
        node = stack.enter_context(local_node())
        liar = stack.enter_context(LyingNode(node))
        stranger, network = Wallet.create(), node.genesis.network_id()
        node.deposit(stranger.address, **FUNDS)
        pairs = (node, node.wallet(**FUNDS)), (liar, stranger), (liar, node.wallet(**FUNDS))
        traders = [
            stack.enter_context(Trader.connect(at.url, wallet, network=network))
            for at, wallet in pairs
        ]
        for one in traders:
            one.confirm(one.authorize(Scope.TRADE | Scope.TRANSFER))
            one.confirm(one.perpetuals.add_margin("USD", 10_000))
        yield Scene(node, liar, *traders)


@pytest.fixture
def scene(shared: Scene) -> Iterator[Scene]:
    """The shared scene with empty books, an honest node, and no marks that a client has kept."""
    SignedPrices.note_jump()
    yield shared
    shared.liar.script = honest
    for one in shared.maker, shared.trader, shared.developer:
        one.confirm(one.cancel_all())


@pytest.fixture
def unsigned(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the tokens be such as have no perpetual market."""
    monkeypatch.setattr(SignedPrices, "covers", lambda *_: False)


@pytest.fixture
def run(outcry, scene, monkeypatch):  # noqa: F811
    """Run a new trader's command through the liar, and return all that it prints."""
    monkeypatch.setenv("OUTCRY_NODE", scene.liar.url)
    monkeypatch.setenv("OUTCRY_NETWORK", scene.node.genesis.network_id().hex())
    wallet = Wallet.create()
    wallet.save("outcry-wallet.json", "secret", light=True)
    scene.node.deposit(wallet.address, **FUNDS)
    with Trader.connect(scene.node.url, wallet, network=scene.trader.network) as trader:
        trader.confirm(trader.authorize())

    def run_line(line: str, code: int = 0) -> str:
        done = outcry(*line.split())
        assert done.code == code, done.err + done.out
        return done.out + done.err

    return run_line
