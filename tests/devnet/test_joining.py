"""A real node comes back from a long absence by a snapshot."""

import pytest

from outcry.node.genesis.document import load_genesis
from outcry.node.tables import feature_tables
from outcry.storage import Index, SnapshotFolder
from tests.devnet.nodes import events
from tests.devnet.scenarios import until
from tests.waiting import recorded_block, wait_until

pytestmark = pytest.mark.cluster
EPOCH_S = 10


async def test_a_running_gateway_takes_a_snapshot_if_its_peer_has_pruned(outcry_clusters):
    def oldest_snapshot():
        return min((one.manifest.height for one in SnapshotFolder(data / "snapshots")), default=0)

    async def has_logged(event):
        return event in [line["event"] for line in events(cluster, "g0")]

    cluster = outcry_clusters(validators=1, gateways=1, traders=0, epoch_ms=EPOCH_S * 1_000)
    data = cluster.layout.node("v0") / "data"
    network = load_genesis(cluster.layout.genesis).network_id()
    wait_until(lambda: cluster.height("g0"))
    cluster.pause("g0")
    left_at = cluster.height("v0")
    wait_until(lambda: oldest_snapshot() > left_at + 5)
    cluster.kill("v0")
    with Index.open(data / "index.db", network, tables=feature_tables()) as index:
        list(index.prune(oldest_snapshot(), restartable_at=oldest_snapshot()))
    cluster.start_node("v0")
    cluster.resume("g0")

    await until(lambda: has_logged("blocks_removed"))
    await until(lambda: has_logged("resynced"))  # after it has asked its peers for a minute
    height = cluster.height("v0") + 3
    assert len({recorded_block(node.api, height)["root"] for node in cluster.state.nodes}) == 1
