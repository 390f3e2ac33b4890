"""A node, a second chain and a real solver in this process, and a page that lists that chain."""

import os
import threading
from contextlib import aclosing
from pathlib import Path

import pytest
import trio
from msgspec.structs import replace

from outcry.client import Trader
from outcry.devnet.chains.evm import CHAIN_ID, USDC
from outcry.devnet.cluster import Cluster
from outcry.devnet.creation import STAKE_MIN_UNITS
from outcry.features.crosschain.cli.page_chains import page_chains
from outcry.features.crosschain.client.chains.settings import open_chain
from outcry.features.crosschain.client.solver import Solver, SolverSettings
from outcry.features.crosschain.types.actions import SetSolverBond
from outcry.node.api.page import FOLDER
from outcry.testing import local_node
from tests.features.crosschain.conftest import base as base
from tests.features.crosschain.conftest import shared_base as shared_base
from tests.page.browser import WAIT_MS, served
from tests.page.wallet import BrowserWallet


class TwoChainWallet(BrowserWallet):
    """A wallet that can add the second chain. If it `holds`, payments only get into `held`."""

    def __init__(self, layout):
        super().__init__(layout)
        self.urls, self.holds, self.held = {self.chain_id: self._evm}, False, []

    def _add_chain(self, wanted):
        [self.urls[CHAIN_ID]] = wanted["rpcUrls"]
        self._known.add(int(wanted["chainId"], 16))

    def _switch_chain(self, wanted):
        super()._switch_chain(wanted)
        self._evm, self._evm_chain_id = self.urls[self.chain_id], self.chain_id

    def _send(self, call):
        if not self.holds:
            return super()._send(call)
        self.losing.add("eth_sendTransaction")
        return self.held.append(call)


class RunningSolver(threading.Thread):
    """A solver with its `trader` and its `chain`."""

    def __init__(self, url, wallet, settings):
        super().__init__(target=trio.run, args=[self._serve, url])
        self.wallet, self.chain = wallet, open_chain(settings, wallet)
        self.ready, self.scope = threading.Event(), trio.CancelScope()

    async def _serve(self, url):
        self.token = trio.lowlevel.current_trio_token()
        async with Trader.connect(url, self.wallet) as self.trader, aclosing(self.chain):
            await self.trader.confirm(await self.trader.authorize())
            await self.trader.confirm(await self.trader.batch([SetSolverBond(2 * STAKE_MIN_UNITS)]))
            settings = SolverSettings(prices={"ETH": 3_000})
            solver = Solver(self.trader, [self.chain], settings, report=print)
            await solver.publish()
            self.ready.set()
            with self.scope:
                await solver.run()

    def call(self, function, *arguments):
        return trio.from_thread.run(function, *arguments, trio_token=self.token)


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("network")


@pytest.fixture(scope="module")
def node(folder):
    with local_node(folder, vault=True, realtime=True) as running:
        yield running


@pytest.fixture(scope="module")
def cluster(node, folder):  # noqa: ARG001
    return Cluster(folder)


@pytest.fixture(scope="module")
def solver(node, shared_base):
    wallet = node.wallet(XOM=3_000, USD=10_000, ETH=1)
    shared_base.mint(wallet.address, "", 10**18)
    shared_base.mint(wallet.address, USDC.address, 10**10)
    running = RunningSolver(node.url, wallet, shared_base.settings)
    running.start()
    assert running.ready.wait(WAIT_MS / 1_000)
    yield running
    running.token.run_sync_soon(running.scope.cancel)
    running.join()


@pytest.fixture(scope="module")
def address_of(node, solver):
    """The page lists one endpoint, so it needs the wallet's."""
    [chain] = page_chains([solver.chain.settings])
    chain = replace(chain, endpoints=chain.endpoints[:1])
    build = Path(os.environ.get("OUTCRY_PAGE_FOLDER", FOLDER))
    with served(build, [node.url], [chain]) as url:
        yield lambda _: url


@pytest.fixture
def wallet(cluster, base):
    """A wallet without an account, which has 500 USDC and an ether on the second chain."""
    made = TwoChainWallet(cluster.layout)
    base.mint(made.address, "", 10**18)
    base.mint(made.address, USDC.address, 500 * 10**6)
    return made


@pytest.fixture
def page(node, wallet, sign_in):
    """A page on which that wallet can trade 1,000 USD."""
    node.deposit(wallet.address, USD=1_000)
    opened = sign_in(wallet=wallet)
    wallet.asked()
    return opened
