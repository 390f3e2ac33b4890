"""A node in this process, and a private wallet that Python and the page share."""

import pytest

from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.testing import local_node


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with local_node(tmp_path_factory.mktemp("network"), vault=True, realtime=True) as made:
        yield made


@pytest.fixture(scope="module")
def cluster(node):
    return Cluster(node.log.parents[2])


@pytest.fixture
def ann(node):
    """A trader of the SDK with a note of 10,000 USD."""
    with Trader.connect(node.url, node.wallet(USD=20_000)) as trader:
        trader.confirm(trader.authorize())
        trader.confirm(trader.shield("USD", 10_000))
        yield trader
