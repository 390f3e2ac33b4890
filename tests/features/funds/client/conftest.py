"""A node with a fund for each file, and providers whose proofs cost nothing."""

import json

import pytest

from outcry.client.synchronous import Trader
from outcry.features.funds.client.redeeming import AGEING
from outcry.features.notes.cli.shielded_wallet import StatusLine
from outcry.features.notes.client import cache, keys
from outcry.features.notes.client.progress import SIGNING
from outcry.testing import local_node
from tests.cli.conftest import outcry  # noqa: F401
from tests.client.notes.pool_network import Forger
from tests.client.terms.trusting import accept_any
from tests.features.funds.local_fund import open_fund


@pytest.fixture(scope="module")
def node(request):
    with local_node(realtime=True, vault=getattr(request.module, "VAULT", False)) as running:
        open_fund(running)
        yield running


@pytest.fixture
def skip_minute(node):
    """A progress callback that skips a root's minute, and the second until a checkpoint."""
    waits = {AGEING: 60, SIGNING: 1}
    return lambda stage, *_: stage in waits and node.advance(waits[stage], step=60)


@pytest.fixture
def alice(node, monkeypatch, tmp_path):
    monkeypatch.setattr(cache, "cache_folder", lambda: tmp_path / "cache")
    monkeypatch.setattr(keys, "kept_keys", lambda _: Forger())
    with Trader.connect(
        node.url, node.wallet(XOM=2_000, USD=2_000), approve_terms=accept_any
    ) as trader:
        trader.confirm(trader.authorize())
        yield trader


@pytest.fixture
def notes(alice, skip_minute):
    """Alice's shielded wallet, with 600 of each token."""
    for token in ("XOM", "USD"):
        alice.confirm(alice.notes.shield(token, 600))
    return alice.notes.wallet(alice.wallet, progress=skip_minute)


@pytest.fixture
def run(node, alice, outcry, skip_minute, monkeypatch):  # noqa: F811
    """Run a command with Alice's wallet; returns its JSON, or else all that it printed."""
    monkeypatch.setenv("OUTCRY_NODE", node.url)
    monkeypatch.setattr(StatusLine, "__call__", staticmethod(skip_minute))
    alice.wallet.save("outcry-wallet.json", "secret", light=True)

    def command(words, code=0):
        done = outcry(*words.split())
        assert done.code == code, done.out + done.err
        return json.loads(done.out) if "--json" in words else done.out + done.err

    return command
