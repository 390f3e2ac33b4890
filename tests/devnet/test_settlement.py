"""Money comes out however long the chain was away."""

import shutil

import httpx
import pytest
import trio

from outcry.client import Trader, Wallet
from outcry.devnet import processes
from outcry.devnet.membership import rotate_keys
from outcry.settlement import evm_command, wait_ready

pytestmark = pytest.mark.cluster

EPOCH_S = 10
PATIENCE_S = 120


async def get(cluster, name, path):
    async with httpx.AsyncClient(trust_env=False, timeout=20) as http:
        return (await http.get(f"{cluster.node(name).api}{path}")).json()


async def wait_cut(cluster, name, least):
    """Wait until a node has cut the rollup block `least`; the number of its newest one."""
    with trio.fail_after(PATIENCE_S):
        while True:
            found = (await get(cluster, name, "/v1/rollups?limit=1"))["rollups"]
            if found and found[0]["number"] >= least:
                return found[0]["number"]
            await trio.sleep(0.2)


async def wait_settled(cluster, name, least=1):
    """As `wait_cut`, and then until the vault has that newest one."""
    newest = await wait_cut(cluster, name, least)
    with trio.fail_after(PATIENCE_S):
        while (await get(cluster, name, "/v1/status"))["rollup"] < newest:
            await trio.sleep(0.2)
    return newest


async def come_and_go(cluster, through):
    """Somebody deposits, and takes everything out again."""
    state = cluster.state
    wallet = Wallet.from_hex(state.traders[0].evm_secret)
    async with Trader.connect(cluster.node(through).api, wallet, evm=state.evm) as trader:
        await trader.wait_credited(await trader.deposit("USD", "7"))
        await trader.wait_executed((await trader.authorize()).id)
        await trader.wait_executed((await trader.withdraw("USD", "7")).id)
        assert len(await trader.receive()) == 1


@pytest.mark.long
async def test_rollups_of_many_epochs_are_settled_when_the_chain_is_back(outcry_clusters):
    cluster = outcry_clusters(validators=4, epoch_ms=EPOCH_S * 1_000)
    before = await wait_settled(cluster, "v0")
    evm = processes.find(cluster.state.evm_pid, "outcry.settlement.evm")
    evm.suspend()
    try:
        await rotate_keys(cluster, "v2")
        rotated = await wait_cut(cluster, "v0", before)
        # Each epoch begins with a rollup block, which the set of the epoch before signs.
        unsettled = await wait_cut(cluster, "v0", rotated + 3)
        for node in cluster.state.nodes:
            await trio.to_thread.run_sync(cluster.kill, node.name)
    finally:
        evm.resume()
    await trio.to_thread.run_sync(cluster.start_nodes)
    await wait_settled(cluster, "v1", unsettled)
    await come_and_go(cluster, "v2")


class Chain:
    """The chain of a cluster, of which blocks can be taken back."""

    def __init__(self, cluster):
        self.state, self.folder = cluster.state, cluster.layout.evm
        self.saved = self.folder.with_name("saved")

    async def mark(self):
        await self._restart(lambda: shutil.copytree(self.folder, self.saved))

    async def take_back(self):
        """All blocks since `mark` are gone."""

        def restore():
            shutil.rmtree(self.folder)
            self.saved.rename(self.folder)

        await self._restart(restore)

    async def _restart(self, meanwhile):
        processes.kill(processes.find(self.state.evm_pid, "outcry.settlement.evm"))
        meanwhile()
        port = int(self.state.evm.rpartition(":")[2])
        command = evm_command("embedded", port, self.folder, self.state.chain_id)
        self.state.evm_pid = processes.start(command, self.folder / "evm.log", {})
        await wait_ready(self.state.evm, PATIENCE_S)


async def test_a_network_trades_on_when_the_chain_takes_back_what_it_has_consumed(outcry_clusters):
    """Rollup blocks stop then: the vault holds another history, and owes what the last one says."""
    cluster = outcry_clusters(validators=4, epoch_ms=EPOCH_S * 1_000)
    await come_and_go(cluster, "v0")
    chain, state = Chain(cluster), cluster.state
    await chain.mark()
    wallet = Wallet.from_hex(state.traders[1].evm_secret)
    async with Trader.connect(cluster.node("v1").api, wallet, evm=state.evm) as trader:
        await trader.wait_credited(await trader.deposit("USD", "9"))
        await trader.wait_executed((await trader.authorize()).id)
        await chain.take_back()
        began = (await get(cluster, "v0", "/v1/status"))["epoch"]
        with trio.fail_after(PATIENCE_S):
            while (await get(cluster, "v0", "/v1/status"))["epoch"] < began + 2:
                await trio.sleep(0.2)
        order = await trader.buy("XOM-USD", "1", "1.05")
        assert (await trader.wait_executed(order.id)).rejections == []
    cut = (await get(cluster, "v0", "/v1/rollups?limit=1"))["rollups"][0]["number"]
    for node in state.nodes:
        status = await get(cluster, node.name, "/v1/status")
        assert status["signing"]
        assert status["rollup"] < cut
