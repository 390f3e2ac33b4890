from contextlib import AsyncExitStack, aclosing

import pytest

from outcry.client import Trader
from outcry.devnet.creation import STAKE_MIN_UNITS
from outcry.features.crosschain.client import watch
from outcry.features.crosschain.client.chains.settings import open_chain
from outcry.features.crosschain.types.actions import SetSolverBond
from outcry.testing import local_node
from tests.features.crosschain.trader.scene import Side


@pytest.fixture(scope="module")
def node():
    """A node whose clock stands still."""
    with local_node() as running:
        yield running


@pytest.fixture
async def side_of(node, solana, monkeypatch):
    """Connects a wallet. The machine's clock is the node's, and earlier quotes have expired."""
    monkeypatch.setattr(watch, "machine_ms", lambda: node.time_ms)
    node.advance(600, step=600)
    async with AsyncExitStack() as stack:

        async def connect(wallet):
            client = await stack.enter_async_context(Trader.connect(node.url, wallet))
            chain = await stack.enter_async_context(aclosing(open_chain(solana.settings, wallet)))
            return Side(node, solana, client, chain)

        yield connect


@pytest.fixture
async def user(node, side_of):
    """A trader with 1,000 USD, who has authorized no key."""
    return await side_of(node.wallet(USD=1_000))


async def bonded(node, side_of):
    """A solver with 1,000 USD."""
    side = await side_of(node.wallet(XOM=3_000, USD=1_000))
    await side.client.confirm(await side.client.authorize())
    await side.send(SetSolverBond(2 * STAKE_MIN_UNITS))
    return side


@pytest.fixture
async def maker(node, side_of):
    return await bonded(node, side_of)


@pytest.fixture
async def rival(node, side_of):
    return await bonded(node, side_of)
