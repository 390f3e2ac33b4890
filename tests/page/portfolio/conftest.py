"""A person's network for each file."""

import pytest

from outcry.devnet.cluster import Cluster
from tests.people import person


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with person.network(tmp_path_factory.mktemp("network"), proven=False) as running:
        yield running


@pytest.fixture(scope="module")
def cluster(node):
    return Cluster(node.log.parents[2])
