"""Validators whose agreement has a process of its own."""

import shutil

import psutil
import pytest
import trio

from outcry.client import Trader, Wallet
from tests.devnet.nodes import events, status
from tests.waiting import recorded_block, wait_until

pytestmark = [pytest.mark.cluster, pytest.mark.usefixtures("two_processes")]
WAIT_S = 120


async def trade_while_one_does_not_execute(cluster):
    """One of two is no quorum: the order needs the other's report, vote and share."""
    wallet = Wallet.from_hex(cluster.state.traders[0].evm_secret)
    stopped = psutil.Process(cluster.node("v1").pid)
    async with Trader.connect(cluster.node("v0").api, wallet, evm=cluster.state.evm) as trader:
        await trader.wait_credited(await trader.deposit("XOM", "100"))
        await trader.confirm(await trader.authorize())
        # Its agreement learns of the account from its execution.
        await trio.to_thread.run_sync(assert_catches_up, cluster, "v1")
        stopped.suspend()
        await trader.confirm(await trader.sell("XOM-USD", "10", "2"), deadline_s=WAIT_S)
        assert stopped.status() == psutil.STATUS_STOPPED
    stopped.resume()


def assert_catches_up(cluster, name):
    height = cluster.height("v0") + 1
    roots = {recorded_block(cluster.node(one).api, height)["root"] for one in (name, "v0")}
    assert len(roots) == 1


def test_votes_go_on_without_execution_and_a_node_ends_with_its_agreement(outcry_clusters):
    cluster = outcry_clusters(validators=2, traders=1, insurance_usd=0, epoch_ms=10_000)
    trio.run(trade_while_one_does_not_execute, cluster)
    assert_catches_up(cluster, "v1")

    wait_until(lambda: trio.run(status, cluster, "v0")["epoch"] > 2)
    assert_catches_up(cluster, "v1")
    cluster.kill_child("v1", 0)
    assert cluster.stopped() == ["v1"]
    assert "error E882" in cluster.log("v1").read_text()

    # It comes back by a snapshot, which it fetches through the other process.
    data = cluster.layout.node("v1") / "data"
    shutil.rmtree(data / "snapshots", ignore_errors=True)
    for file in data.glob("index.db*"):
        file.rename(file.with_name(f"old.{file.name}"))
    cluster.start_node("v1")
    assert [event for event in events(cluster, "v1") if event["event"] == "joined"]
    assert_catches_up(cluster, "v1")
