"""Other chains and a node in this process, and both sides of a swap.

A chain has `settings` with two endpoints, `mint(address, asset, units)` and `balance(address,
asset)`. Its blocks are final at once; after `finality_s = math.inf`, only by `finalize()`.
"""

import pytest

from outcry.client import Trader
from outcry.devnet.creation import STAKE_MIN_UNITS
from outcry.features.crosschain.types.actions import SetSolverBond
from outcry.testing import local_node


@pytest.fixture(scope="session")
def shared_base(tmp_path_factory):
    from tests.features.crosschain.dev_evm import dev_evm

    with dev_evm(tmp_path_factory.mktemp("base")) as chain:
        yield chain


@pytest.fixture
def base(shared_base):
    """An EVM chain with ETH and USDC."""
    shared_base.finality_s = 0
    return shared_base


@pytest.fixture
def solana():
    """A new Solana with SOL and USDC."""
    from outcry.devnet.chains.solana import SolanaLedger, local_solana
    from tests.features.crosschain.dev_solana import DevSolana

    with local_solana(SolanaLedger()) as local:
        yield DevSolana(local)


@pytest.fixture(params=["base", "solana"])
def dev_chain(request):
    """Each kind of chain."""
    return request.getfixturevalue(request.param)


@pytest.fixture(scope="module")
def node():
    """A node for one file, whose clock runs; `node.advance` skips a wait."""
    with local_node(realtime=True) as running:
        yield running


@pytest.fixture
async def trader(node):
    """A new account with 1,000 USD and a trading key."""
    async with Trader.connect(node.url, node.wallet(USD=1_000)) as connected:
        await connected.confirm(await connected.authorize())
        yield connected


@pytest.fixture
async def solver(node):
    """A new account with 10,000 USD, a trading key, and twice the least bond."""
    async with Trader.connect(node.url, node.wallet(XOM=3_000, USD=10_000)) as connected:
        await connected.confirm(await connected.authorize())
        await connected.confirm(await connected.batch([SetSolverBond(2 * STAKE_MIN_UNITS)]))
        yield connected
