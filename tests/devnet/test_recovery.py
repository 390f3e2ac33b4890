"""Five validators run a build with two defects: blocks go on, and everybody's money comes out."""

import shutil

import pytest
import trio

from outcry.client import OrderRejected, Trader, Wallet
from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from outcry.devnet.wiring import Wiring
from outcry.exchange.types.actions import Transfer
from tests.devnet.drills import together
from tests.devnet.newer_release import ROOT, in_package
from tests.devnet.test_upgrading import assert_one_history, status, wait_for

pytestmark = pytest.mark.cluster

MARKET, FATAL_UNITS, WAIT_S = "XOM-USD", 666, 90
DEFECTS = f"""
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.orders.expiry import Expiries


def _act(self, asked, act=Transfers.act):
    act(self, asked)
    if asked.action.units == {FATAL_UNITS}:
        raise KeyError("a defect in an action")


def _begin_block(self, begin=Expiries.begin_block):
    before = len(self)
    begin(self)
    if len(self) < before:
        raise KeyError("a defect in scheduled work")


Transfers.act, Expiries.begin_block = _act, _begin_block
"""


def defective_build(folder):
    """A folder with a package `outcry` that raises after a certain transfer and after an expiry."""
    shutil.copytree(ROOT / "outcry", folder / "outcry")
    with (folder / "outcry" / "node" / "process.py").open("a") as file:
        file.write(DEFECTS)
    return folder


@pytest.fixture
def cluster(tmp_path):
    command = in_package(defective_build(tmp_path / "build"))
    with Cluster(tmp_path / "state") as made:
        made.prepare(Plan(validators=5, traders=2, epoch_ms=20_000))
        made.rewire(Wiring(commands={node.name: command for node in made.state.nodes}))
        made.start_nodes()
        yield made


def connected(cluster, number):
    wallet = Wallet.from_hex(cluster.state.traders[number].evm_secret)
    return Trader.connect(cluster.node(f"v{number}").api, wallet, evm=cluster.state.evm)


async def wait_paused(cluster, *names):
    for node in cluster.state.nodes:
        await wait_for(
            cluster,
            node.name,
            lambda found: found["ready"] and tuple(one["name"] for one in found["paused"]) == names,
        )


def recoveries(cluster):
    logs = [cluster.log(node.name).read_text() for node in cluster.state.nodes]
    return {log.count('"block_failed"') for log in logs}


async def bring_in(trader):
    await trader.wait_credited(await trader.deposit("USD", "100"))
    await trader.confirm(await trader.authorize())


async def take_out(trader):
    await trader.confirm(await trader.withdraw("USD", "10"), deadline_s=WAIT_S)
    assert len(await trader.receive(deadline_s=WAIT_S)) == 1


async def test_blocks_go_on_after_a_defect_in_an_action_and_one_in_scheduled_work(cluster):
    processes = [(await status(cluster, node.name))["pid"] for node in cluster.state.nodes]
    async with connected(cluster, 0) as alice, connected(cluster, 1) as bob:
        await together(bring_in(alice), bring_in(bob))
        for trader in (alice, bob):
            sent = await trader.batch([Transfer(1, FATAL_UNITS, 1)])
            await wait_paused(cluster, "Transfer")
            with pytest.raises(OrderRejected) as refused:
                await trader.confirm(sent, deadline_s=WAIT_S)
            assert refused.value.code == "E277"
        assert recoveries(cluster) == {1}

        await alice.buy(MARKET, "1", "0.5", good_for_s=3)
        await wait_paused(cluster, "Transfer", "expiries")
        assert recoveries(cluster) == {2}
        assert [
            (await status(cluster, one.name))["pid"] for one in cluster.state.nodes
        ] == processes

        await trio.to_thread.run_sync(cluster.kill, "v4")
        await trio.to_thread.run_sync(cluster.start_node, "v4")
        await alice.confirm(await alice.cancel_all(), deadline_s=WAIT_S)
        await together(take_out(alice), take_out(bob))
    await assert_one_history(cluster)
    assert recoveries(cluster) == {2}
