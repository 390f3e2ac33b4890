"""A person's network for each file, and the fixtures that run commands in it."""

import pytest

from outcry.devnet.cluster import Cluster
from tests.cli.conftest import outcry  # noqa: F401
from tests.people import person
from tests.people.commands import run  # noqa: F401


@pytest.fixture(scope="module")
def node(request, tmp_path_factory):
    """A proven ledger is slow to start, so a file asks for one with `HAS_PROVEN_LEDGER`."""
    proven = getattr(request.module, "HAS_PROVEN_LEDGER", False)
    with person.network(tmp_path_factory.mktemp("network"), proven=proven) as running:
        yield running


@pytest.fixture(scope="module")
def cluster(node):
    return Cluster(node.log.parents[2])
