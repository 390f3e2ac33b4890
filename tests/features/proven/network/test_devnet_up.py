"""`outcry devnet up --proven`, and the option `proven` of a node in a test."""

import os
import signal
import sys
from contextlib import asynccontextmanager

import pytest
import trio

from outcry.cli.devnet.commands import PROVEN_HINT
from outcry.client import Viewer, Wallet
from outcry.devnet.cluster import Cluster
from outcry.devnet.environment import variables
from outcry.devnet.faults import ProvenUnavailable
from outcry.devnet.outside.chain import DevChain
from outcry.devnet.proven.starting import CHAIN_AHEAD_S_MAX, prepare_market
from outcry.testing import local_node
from outcry.testing._node import LocalNodeMisused
from tests.devnet.scenarios import WAIT_S, devnet, says, until
from tests.features.proven.network.rig import MARKET


@pytest.fixture
def cluster(tmp_path):
    yield (cluster := Cluster(tmp_path / "the network"))
    if cluster.layout.exists():
        cluster.down()


@asynccontextmanager
async def trading(cluster):
    """A viewer of one validator with bots, which Ctrl-C stops at the end."""
    async with devnet(cluster, "up", "--proven", "--validators", 1, "--traders", 2) as up:
        await up.says("Press Ctrl-C")
        cluster.refresh()
        async with Viewer.connect(cluster.node("v0").api) as viewer:
            yield viewer
        up.process.send_signal(signal.SIGINT)
        assert "In the proven market the maker's gain" in await up.ends()
    assert not cluster.is_running()


@pytest.mark.cluster
async def test_a_killed_start_is_continued_and_after_a_restart_its_hint_gives_a_final_trade(
    cluster,
):
    async with devnet(cluster, "up", "--proven", "--validators", 1):
        await until(trio.Path(cluster.layout.proven / "Blocks.json").exists)
    await says(cluster, "down")
    async with trading(cluster) as viewer:
        await until(lambda: viewer.proven.trades(MARKET))
    async with trading(cluster) as viewer:
        assert (await viewer.proven.status()).entries == 6, "the bots have not deposited again"
        wallet = Wallet.from_hex(cluster.state.traders[0].evm_secret)
        environment = os.environ | variables(cluster, "alice", wallet)
        for line in PROVEN_HINT.splitlines()[1:]:
            command = [sys.executable, "-m", "outcry.cli.main", *line.split()[1:]]
            with trio.fail_after(WAIT_S):
                await trio.run_process(command, env=environment)
        (fill,) = await viewer.proven.history_of(wallet.account, "fills")
        assert fill.state == "final"


@pytest.mark.long
def test_a_chain_whose_clock_is_far_ahead_gets_no_proven_market(tmp_path):
    with local_node(tmp_path, vault=True) as node, DevChain(node.evm) as chain:
        chain.keep_ahead(2 * CHAIN_AHEAD_S_MAX)
        with pytest.raises(ProvenUnavailable, match="minutes ahead"):
            prepare_market(cluster := Cluster(tmp_path), print)
        assert not cluster.layout.proven.exists()
        with pytest.raises(LocalNodeMisused, match="proven=True"):
            node.wait_for_proofs()


def test_a_node_refuses_a_proven_option_that_is_no_boolean():
    with pytest.raises(LocalNodeMisused, match="proven"), local_node(proven="yes"):
        pass
