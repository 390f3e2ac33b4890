"""Validators run a build with two defects: blocks go on, and everybody's money comes out."""

import pytest
import trio

from benchmarks.recovery import FATAL_ACTION, start_defective, wait_paused
from outcry.client import OrderRejected, Trader, Wallet
from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from tests.devnet.nodes import assert_one_history
from tests.devnet.scenarios import together

pytestmark = [pytest.mark.cluster, pytest.mark.usefixtures("two_processes")]
MARKET, WAIT_S = "XOM-USD", 90


@pytest.fixture
def cluster(tmp_path):
    with Cluster(tmp_path / "state") as made:
        start_defective(made, Plan(validators=2, traders=2, epoch_ms=20_000), tmp_path / "build")
        yield made


def connected(cluster, number):
    wallet = Wallet.from_hex(cluster.state.traders[number].evm_secret)
    return Trader.connect(cluster.node(f"v{number}").api, wallet, evm=cluster.state.evm)


async def assert_paused(cluster, *names):
    with trio.fail_after(WAIT_S):
        await wait_paused(cluster, *names)


def recoveries(cluster):
    logs = [cluster.log(node.name).read_text() for node in cluster.state.nodes]
    return {log.count('"block_failed"') for log in logs}


async def bring_in(trader):
    await trader.wait_credited(await trader.deposit("USD", "100"))
    await trader.confirm(await trader.authorize())


async def take_out(trader):
    before = await trader.withdrawals()
    await trader.confirm(await trader.withdraw("USD", "10"), deadline_s=WAIT_S)
    assert len(await trader.receive(before=before, deadline_s=WAIT_S)) == 1


async def test_blocks_go_on_after_a_defect_in_an_action_and_one_in_scheduled_work(cluster):
    async with connected(cluster, 0) as alice, connected(cluster, 1) as bob:
        await together(bring_in(alice), bring_in(bob))
        for trader in (alice, bob):
            sent = await trader.batch([FATAL_ACTION])
            await assert_paused(cluster, "CancelAfter")
            with pytest.raises(OrderRejected) as refused:
                await trader.confirm(sent, deadline_s=WAIT_S)
            assert refused.value.code == "E277"
        assert recoveries(cluster) == {1}

        await alice.buy(MARKET, "1", "0.5", good_for_s=3)
        await assert_paused(cluster, "CancelAfter", "expiries")
        assert recoveries(cluster) == {2}
        assert cluster.dead() == []

        await trio.to_thread.run_sync(cluster.kill, "v1")
        await trio.to_thread.run_sync(cluster.start_node, "v1")
        await alice.confirm(await alice.cancel_all(), deadline_s=WAIT_S)
        await together(take_out(alice), take_out(bob))
    await assert_one_history(cluster)
    assert recoveries(cluster) == {2}
