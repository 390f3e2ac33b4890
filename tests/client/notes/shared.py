"""Fixtures for all tests of purses."""

from collections.abc import AsyncIterator, Iterator

import pytest

from outcry.client import Viewer
from outcry.features.notes.client import cache, keys
from tests.client.notes.pool_network import Forger, PoolNetwork, pool_network


@pytest.fixture(scope="module", name="shared_pool")
def _shared_pool(tmp_path_factory: pytest.TempPathFactory) -> Iterator[PoolNetwork]:
    with pool_network(tmp_path_factory.mktemp("pool")) as network:
        yield network


@pytest.fixture(name="net")
def _net(shared_pool, monkeypatch, tmp_path) -> PoolNetwork:
    """Honest nodes, a cache that is empty, and proofs that cost nothing."""
    monkeypatch.setattr(cache, "cache_folder", lambda: tmp_path / "cache")
    monkeypatch.setattr(keys, "kept_keys", lambda _: Forger())
    shared_pool.be_honest()
    return shared_pool


@pytest.fixture(name="viewer")
async def _viewer(net) -> AsyncIterator[Viewer]:
    async with Viewer.connect(net.urls) as connected:
        yield connected


@pytest.fixture(name="payee")
def _payee(net, viewer):
    return viewer.notes.wallet(net.newcomer())


async def held(purse) -> int:
    return sum(balance.units for balance in await purse.balances())
