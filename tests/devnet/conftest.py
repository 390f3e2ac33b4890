"""Real clusters for tests: processes on loopback, stopped whatever happens."""

from contextlib import ExitStack, asynccontextmanager

import pytest

from outcry.client import Trader, Wallet
from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from outcry.devnet.wiring import PROCESSES_VARIABLE

SHARED = "outcry_cluster"


def pytest_collection_modifyitems(items):
    """Who shares a cluster comes first, one after the other."""
    items.sort(key=lambda item: SHARED not in item.fixturenames)


@pytest.hookimpl(trylast=True)
def pytest_runtest_teardown(item, nextitem):
    """Six idle nodes take half a processor: they end with the last test that needs them."""
    if SHARED in item.funcargs and (nextitem is None or SHARED not in nextitem.fixturenames):
        item.funcargs[SHARED].down()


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
    """Five validators, a gateway and a chain, shared by the tests that leave them whole."""
    with new_cluster(tmp_path_factory) as cluster:
        cluster.up(Plan(validators=5, gateways=1, traders=6, has_outside_pools=True))
        yield cluster


@pytest.fixture
def two_processes(monkeypatch):
    """Validators of new clusters run as an operator's do, however few cores this machine has."""
    monkeypatch.setenv(PROCESSES_VARIABLE, "2")


def new_cluster(tmp_path_factory):
    """A space, because paths with spaces must work."""
    return Cluster(tmp_path_factory.mktemp("cluster") / "the state")


@pytest.fixture
def funded(outcry_cluster):
    """`async with funded(0, node="v1") as trader`: an account with deposits and a key."""

    @asynccontextmanager
    async def connect(number, node="v0", deposits=(("XOM", "100"), ("USD", "1000"))):
        state = outcry_cluster.state
        wallet = Wallet.from_hex(state.traders[number].evm_secret)
        api = outcry_cluster.node(node).api
        async with Trader.connect(api, wallet, evm=state.evm) as trader:
            for token, amount in deposits:
                receipt = await trader.deposit(token, amount)
                await trader.wait_credited(receipt)
            authorized = await trader.authorize()
            await trader.wait_executed(authorized.id)
            yield trader

    return connect
