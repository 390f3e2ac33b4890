"""Nodes that start after a network has upgraded: its own again, a new one, and an archive."""

import shutil

import pytest
import trio

from outcry.devnet.cluster import Cluster
from outcry.devnet.membership import add_node
from outcry.devnet.plan import Plan
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from tests.devnet.test_upgrading import assert_one_history, wait_for
from tests.released.stored_network import FIRST_RELEASE, unpack
from tests.waiting import recorded_block, wait_until

pytestmark = pytest.mark.cluster


def predecessor_starts(cluster, name):
    return cluster.log(name).read_text().count('"event": "predecessor_started"')


def wait_current(cluster, name):
    trio.run(wait_for, cluster, name, lambda one: one["protocol"]["version"] == PROTOCOL_VERSION)


def test_only_nodes_that_execute_the_first_blocks_need_the_predecessor(tmp_path):
    with Cluster(unpack(FIRST_RELEASE, tmp_path).folder / "network") as cluster:
        cluster.up(Plan())
        assert '"file": "journal.db"' in cluster.log("v0").read_text(), "it was converted"
        first_block = recorded_block(cluster.node("v0").api, 1)

        cluster.kill("v0")
        cluster.start_node("v0")
        assert predecessor_starts(cluster, "v0") == 1

        log = cluster.log("v1")
        wait_until(lambda: '"snapshot_taken"' in log.read_text().partition('"handed_over"')[2])
        newcomer = add_node(cluster).name
        wait_current(cluster, newcomer)
        assert predecessor_starts(cluster, newcomer) == 0

        cluster.stop_node("v1")
        shutil.rmtree(cluster.layout.node("v1") / "data" / "snapshots")
        cluster.start_node("v1", wait=False)
        wait_current(cluster, "v1")
        assert predecessor_starts(cluster, "v1") == 2

        cluster.state.keep = "all"
        archive = add_node(cluster)
        wait_current(cluster, archive.name)
        assert predecessor_starts(cluster, archive.name) == 1
        assert recorded_block(archive.api, 1) == first_block
        trio.run(assert_one_history, cluster)
