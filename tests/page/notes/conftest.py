"""A node in this process with a fund, and a private wallet that Python and the page share."""

import pytest

from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.testing import local_node
from tests.features.funds.local_fund import open_fund


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with local_node(tmp_path_factory.mktemp("network"), vault=True, realtime=True) as made:
        open_fund(made)
        yield made


@pytest.fixture(scope="module")
def cluster(node):
    return Cluster(node.log.parents[2])


@pytest.fixture
def ann(node):
    """A trader of the SDK with notes of three tokens."""
    with Trader.connect(node.url, node.wallet(USD=20_000, XOM=2_000, BTC=2)) as trader:
        trader.confirm(trader.authorize())
        for token, amount in (("USD", 10_000), ("XOM", 1_000), ("BTC", 1)):
            trader.confirm(trader.shield(token, amount))
        yield trader
