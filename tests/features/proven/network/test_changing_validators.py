"""Proven blocks become final while validators of two processes join and leave."""

import signal

import pytest
import trio

from outcry.devnet import membership
from tests.devnet.scenarios import until
from tests.devnet.test_joining import events, quiet
from tests.features.proven.network import rig
from tests.features.proven.network.rig import on_chain

pytestmark = pytest.mark.cluster

PROVERS = ["v1", "v2"]


@pytest.fixture
def network(tmp_path):
    settings = "takeover_ms = 3000"
    with rig.proven_cluster(tmp_path, PROVERS, settings, processes=2, epoch_ms=10_000) as network:
        yield network


async def pending_block(network, traders):
    """A committed block, whose provers are stopped."""
    await rig.start_all_provers(network, *traders)
    network.signal_provers(signal.SIGSTOP)
    await rig.trade(*traders)
    (block,) = await on_chain(lambda: network.history().pending)
    return block


async def test_a_node_joins_by_snapshot_amid_pending_blocks_and_signs_for_a_new_set(network):
    cluster = network.cluster
    async with network.traders() as traders:
        alice = traders[0]
        await until(alice.validators, lambda found: found.epoch > 2)
        await pending_block(network, traders)
        before = await alice.status()
        await until(alice.status, lambda found: found.epoch > before.epoch + 1)
        node = await trio.to_thread.run_sync(membership.add_node, cluster)
        (joined,) = (one for one in events(cluster, node.name) if one["event"] == "joined")
        assert joined["height"] > before.height
        assert network.history().pending
        network.signal_provers(signal.SIGCONT)
        await rig.settled(alice)

        await membership.become_validator(cluster, node, quiet)
        await membership.stop_validating(cluster, "v4")
        await rig.trade_finally(*traders)
        await membership.wait_membership(cluster, node.name, member=True)
        await membership.wait_membership(cluster, "v4", member=False)
        await rig.trade_finally(*traders)
    cluster.kill_at_once(["v3", "v4"])  # now no quorum lacks the new one
    async with network.traders(node.name) as traders:
        await rig.trade_finally(*traders)
