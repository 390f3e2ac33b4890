"""One node with a virtual clock for each file, and a new solver for each test."""

import pytest

from outcry.client import Trader
from outcry.exchange.types.scopes import Scope
from outcry.testing import local_node
from tests.features.crosschain.service.sides import ManualSolver


@pytest.fixture(scope="module")
def node():
    with local_node() as running:
        yield running


@pytest.fixture
async def solver(node):
    wallet = node.wallet(XOM=5_000, USD=1_000)
    async with Trader.connect(node.url, wallet, sealed=False) as client:
        await client.confirm(await client.authorize(Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW))
        solver = ManualSolver(client, lambda: node.time_ms)
        await solver.quote()
        yield solver


@pytest.fixture
def swaps(solver):
    return solver.client.crosschain
