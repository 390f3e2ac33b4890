"""Real clusters for tests: processes on loopback, stopped whatever happens."""

from contextlib import ExitStack

import pytest

from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from outcry.devnet.wiring import PROCESSES_VARIABLE
from tests.devnet.patience import ENDLESS_EPOCH_MS

SHARED = ("outcry_cluster", "small_cluster")
ON_SMALL_CLUSTER = [pytest.mark.cluster, pytest.mark.xdist_group("clusters 2")]
"""The marks of a test that uses `small_cluster`, so that only one worker starts it."""


def pytest_collection_modifyitems(items):
    """Tests that share a cluster come first, one after the other."""
    items.sort(key=lambda item: [name not in item.fixturenames for name in SHARED])


@pytest.hookimpl(trylast=True)
def pytest_runtest_teardown(item, nextitem):
    """Idle nodes take processor time, so they end with the last test that needs them."""
    for name in SHARED:
        if name in item.funcargs and (nextitem is None or name not in nextitem.fixturenames):
            item.funcargs[name].down()


@pytest.fixture
def outcry_clusters(tmp_path_factory):
    """A function that starts a cluster: `cluster = outcry_clusters(validators=5)`."""
    with ExitStack() as started:

        def start(**plan):
            cluster = started.enter_context(new_cluster(tmp_path_factory))
            cluster.up(Plan(**plan))
            return cluster

        yield start


@pytest.fixture(scope="session")
def outcry_cluster(tmp_path_factory):
    """Four validators and a gateway, shared by tests of agreement that leave them whole."""
    with new_cluster(tmp_path_factory) as cluster:
        cluster.up(Plan(validators=4, gateways=1, traders=2, epoch_ms=ENDLESS_EPOCH_MS))
        yield cluster


@pytest.fixture(scope="session")
def small_cluster(tmp_path_factory):
    """A validator, a gateway and outside pools, shared by tests that only need real processes."""
    with new_cluster(tmp_path_factory) as cluster:
        cluster.up(Plan(validators=1, gateways=1, traders=4, has_outside_pools=True))
        yield cluster


@pytest.fixture
def two_processes(monkeypatch):
    """Validators of new clusters run as an operator's do, however few cores this machine has."""
    monkeypatch.setenv(PROCESSES_VARIABLE, "2")


def new_cluster(tmp_path_factory):
    """A space, because paths with spaces must work."""
    return Cluster(tmp_path_factory.mktemp("cluster") / "the state")
