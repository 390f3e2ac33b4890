"""Money comes out however long the chain was away."""

import shutil
from contextlib import suppress

import httpx
import pytest
import trio

from outcry.client import Trader, Wallet
from outcry.devnet import processes
from outcry.devnet.membership import rotate_keys
from outcry.settlement import evm_command, wait_ready
from tests.devnet.nodes import get
from tests.devnet.scenarios import funded, until

pytestmark = pytest.mark.cluster
EPOCH_S = 10
PATIENCE_S = 120


async def wait_cut(cluster, name, least):
    """Wait until a node has cut the rollup block `least`; the number of its newest one."""
    with trio.fail_after(PATIENCE_S):
        while True:
            with suppress(httpx.TransportError):  # the node opens again with new keys
                found = (await get(cluster, name, "/v1/rollups?limit=1")).get("rollups")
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


async def withdraw_while_the_chain_is_away(cluster, trader):
    """Epochs pass, the keys change, and the validator is killed before the chain is back."""
    before = await wait_settled(cluster, "v0")
    evm = processes.find(cluster.state.evm_pid, "outcry.settlement.evm")
    evm.suspend()
    try:
        await trader.confirm(await trader.withdraw("USD", "3"))
        await rotate_keys(cluster, "v0")
        rotated = await wait_cut(cluster, "v0", before)
        # Each epoch begins with a rollup block, which the set of the epoch before signs.
        unsettled = await wait_cut(cluster, "v0", rotated + 3)
        await trio.to_thread.run_sync(cluster.kill, "v0")
    finally:
        evm.resume()
    await trio.to_thread.run_sync(cluster.start_node, "v0")
    await wait_settled(cluster, "v0", unsettled)
    assert len(await trader.receive(deadline_s=PATIENCE_S)) == 1


async def trade_after_a_reorganisation(cluster, trader):
    """Rollup blocks stop then: the vault holds another history, and owes what the last one says."""
    chain = Chain(cluster)
    await chain.mark()
    await trader.wait_credited(await trader.deposit("USD", "9"))
    await chain.take_back()
    began = (await trader.status()).epoch
    await until(trader.status, lambda status: status.epoch >= began + 2)
    await trader.confirm(await trader.buy("XOM-USD", "1", "1.05"))
    cut = await wait_cut(cluster, "v0", 1)
    status = await get(cluster, "v0", "/v1/status")
    assert status["signing"]
    assert status["rollup"] < cut


async def test_an_outage_of_the_chain_loses_no_withdrawal_and_a_reorganisation_stops_no_trade(
    outcry_clusters,
):
    cluster = outcry_clusters(validators=1, traders=1, epoch_ms=EPOCH_S * 1_000)
    async with funded(cluster, 0) as trader:
        await withdraw_while_the_chain_is_away(cluster, trader)
        await trade_after_a_reorganisation(cluster, trader)
