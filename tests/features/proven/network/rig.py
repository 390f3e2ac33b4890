"""A cluster with a proven market, whose clocks a test moves together."""

import mmap
import sys
from contextlib import asynccontextmanager, contextmanager, suppress
from pathlib import Path

import psutil
import pytest
import trio

from outcry.client import Trader, Wallet
from outcry.devnet.cluster import Cluster
from outcry.devnet.environment import variables
from outcry.devnet.membership import operator_wallet
from outcry.devnet.outside.chain import DevChain
from outcry.devnet.plan import Plan
from outcry.devnet.proven.opening import deploy_proven, open_proven
from outcry.devnet.traders import running_nodes
from outcry.devnet.wiring import PROCESSES_VARIABLE, Wiring
from outcry.features.proven.types.terms import provers_address
from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.follower import StateFollower
from outcry.features.states.settlement.quorum import QuorumContract
from outcry.features.states.settlement.state import StateContract
from outcry.settlement import dev_key
from tests.devnet.scenarios import WAIT_S, together, until

MARKET = "XOM-USD"
XOM, USD = 0, 1
NAMES = [f"v{number}" for number in range(5)]


class ProvenCluster:
    """`provers` has the name of each validator with a bond, by its address."""

    def __init__(self, cluster, state, provers, ahead_s):
        self.cluster, self.state, self.chain = cluster, state, state.chain
        self.provers = {operator_wallet(cluster, name).account: name for name in provers}
        self.history, self._ahead_s = StateFollower(state).sync, ahead_s
        self.pay = provers_address(bytes.fromhex(cluster.state.network))
        vault = bytes.fromhex(cluster.state.vault[2:])
        self.quorum = QuorumContract.verified(state, vault, self.pay)

    def advance(self, seconds):
        """Move the clocks of the validators and the chain."""
        with DevChain(self.cluster.state.evm) as chain:
            chain.rpc("evm_increaseTime", seconds)
            self._ahead_s[0] += seconds
            chain.rpc("evm_mine")

    def environment(self, number):
        """The variables of a funded account, whose wallet has a file."""
        one = self.cluster.state.traders[number]
        return variables(self.cluster, one.name, Wallet.from_hex(one.evm_secret))

    @asynccontextmanager
    async def traders(self, node="v0"):
        """Alice and Bob."""

        def connect(number):
            found = self.environment(number)
            wallet = Wallet.load(Path(found["OUTCRY_WALLET"]), found["OUTCRY_WALLET_PASSPHRASE"])
            return Trader.connect(self.cluster.node(node).api, wallet, evm=found["OUTCRY_EVM"])

        async with connect(0) as alice, connect(1) as bob:
            yield alice, bob

    def units(self, owner, token):
        """What an address has on the chain."""
        contract, scale = self.state.amount(token, 1)
        return self.chain.balance(contract, owner) // scale

    def signal_provers(self, number):
        """Send a signal to the proving processes of all validators."""
        for node in self.cluster.state.nodes:
            for child in psutil.Process(node.pid).children(recursive=True) if node.pid else ():
                with suppress(psutil.NoSuchProcess):
                    if "outcry.features.states.lib.provers._worker" in child.cmdline():
                        child.send_signal(number)


@contextmanager
def proven_cluster(folder, provers=NAMES, settings="", processes=1, **plan):
    """Five validators; Alice has 100 USD in each ledger, and Bob 100 XOM.

    `advance` reaches only the first process of a validator.
    """
    clock = folder / "ahead"
    clock.write_bytes(bytes(8))
    shifted = [sys.executable, str(Path(__file__).with_name("shifted_node.py")), str(clock)]
    with Cluster(folder / "network") as cluster, clock.open("r+b") as file:
        cluster.prepare(Plan(traders=2, **plan))
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv(PROCESSES_VARIABLE, str(processes))
            cluster.rewire(Wiring(commands=dict.fromkeys(NAMES, shifted)))
        location = deploy_proven(cluster.layout).location
        with StatesChain.connect([cluster.state.evm], location.contract, dev_key(1)) as chain:
            state = StateContract(chain, location.state)
            for name in NAMES:
                with (cluster.layout.node(name) / "config.toml").open("a") as config:
                    config.write(f"[proven]\nprovers = {int(name in provers)}\n{settings}\n")
                if name not in provers:
                    secret = operator_wallet(cluster, name).evm.secret
                    with StatesChain([cluster.state.evm], chain.deployment, secret) as own:
                        own.send(state.withdraw_bond())
            cluster.start_nodes()
            ahead_s = memoryview(mmap.mmap(file.fileno(), 0)).cast("q")
            network = ProvenCluster(cluster, state, provers, ahead_s)
            trio.run(_open, network)
            yield network


async def _open(network):
    async def fund(trader, token):
        await trader.wait_credited(await trader.deposit(token, 100))
        await trader.confirm(await trader.authorize())
        await trader.proven.deposit(token, 100, deadline_s=WAIT_S)

    await open_proven(network.cluster.layout, running_nodes(network.cluster))
    async with network.traders() as (alice, bob):
        await together(fund(alice, "USD"), fund(bob, "XOM"))


async def trade(buyer, seller):
    """Trade 5 XOM at 1 USD in the proven market; the buyer's order."""
    await seller.confirm(await seller.proven.sell(MARKET, 5, 1))
    await buyer.confirm(order := await buyer.proven.buy(MARKET, 5, 1))
    return order


async def trade_finally(buyer, seller):
    await buyer.proven.wait(await trade(buyer, seller), "final", deadline_s=WAIT_S)


async def settled(viewer):
    """Wait until all is final."""
    await until(viewer.proven.status, lambda found: not found.pending_slots)


async def on_chain(find):
    """The first true result of a blocking `find`."""
    return await until(lambda: trio.to_thread.run_sync(find))


async def start_all_provers(network, *traders):
    """Trade until each prover has had a turn: only then does its process run."""
    await settled(traders[0])
    while network.provers.keys() - {one.committer for one in network.history().blocks}:
        await trade_finally(*traders)
