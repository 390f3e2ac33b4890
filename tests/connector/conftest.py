from contextlib import asynccontextmanager

import pytest

from outcry.client import Trader
from outcry.client.store import wallet_store
from outcry.client.wallet import AUTHORIZED_S
from outcry.connector.account import sender
from outcry.primitives import keystore
from outcry.testing import local_node
from tests.client.terms.trusting import accept_any
from tests.connector.bot import profile_in, running
from tests.waiting import WAIT_S


@pytest.fixture(scope="module")
def shared_node():
    with local_node() as started:
        yield started


@pytest.fixture
def node(request):
    """The file's node. A test that moves the clock, or needs no earlier trades, asks for
    `outcry_node`, and then all its fixtures use that."""
    name = "outcry_node" if "outcry_node" in request.fixturenames else "shared_node"
    return request.getfixturevalue(name)


@asynccontextmanager
async def funded(node):
    async with Trader.connect(
        node.url, node.wallet(USD=200_000, XOM=100_000), approve_terms=accept_any
    ) as trader:
        await trader.confirm(await trader.authorize())
        await trader.confirm(await trader.perpetuals.add_margin("USD", 100_000))
        yield trader
        if await trader.orders() or await trader.waiting_orders():
            await trader.confirm(await trader.cancel_all())


@pytest.fixture
async def maker(node):
    """A trader with 100,000 XOM, 100,000 USD, and as much margin."""
    async with funded(node) as trader:
        yield trader


@pytest.fixture
async def owner(node):
    """The owner of the connector's account, who has as much as the maker."""
    async with funded(node) as trader:
        yield trader


@pytest.fixture
async def profile(owner, tmp_path, monkeypatch):
    """The records of a connector whose key is authorized."""
    monkeypatch.setattr(sender, "ANSWER_S_MAX", WAIT_S)
    monkeypatch.setattr(keystore, "SCRYPT_ROUNDS", 2)
    owner.wallet.store("networks").copy_to(wallet_store(tmp_path / "wallet.json", "networks"))
    owner.wallet.share_networks(tmp_path / "wallet.json")
    found = profile_in(tmp_path, owner.network)
    await found.authorize(owner, AUTHORIZED_S)
    return found


@pytest.fixture
async def bot(node, profile):
    async with running(node.url, profile) as started:
        yield started
