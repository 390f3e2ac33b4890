"""The network of 0.1.0 goes through all versions. Then it gets more nodes, and a proven market."""

import shutil

import pytest
import trio

from outcry.devnet.cluster import Cluster
from outcry.devnet.membership import add_node
from outcry.devnet.plan import Plan
from outcry.devnet.proven.opening import deploy_proven, open_proven
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from tests.devnet.test_upgrading import WAIT_S, assert_one_history, wait_for
from tests.released.checks import check_goes_on, connected
from tests.released.stored_network import FIRST_RELEASE, unpack
from tests.released.upgrading import upgrade
from tests.waiting import recorded_block, wait_until

pytestmark = [pytest.mark.cluster, pytest.mark.essential]


def predecessor_starts(cluster, name):
    return cluster.log(name).read_text().count("predecessor_started")


def wait_current(cluster, name):
    trio.run(wait_for, cluster, name, lambda one: one["protocol"]["version"] == PROTOCOL_VERSION)


@pytest.fixture(scope="module")
def stored(tmp_path_factory):
    return unpack(FIRST_RELEASE, tmp_path_factory.mktemp("stored"))


@pytest.fixture(scope="module", autouse=True)
def cluster(stored):
    with Cluster(stored.layout.root) as cluster:
        cluster.prepare(Plan(has_outside_pools=True))
        deploy_proven(cluster.layout)
        upgrade(cluster)
        yield cluster


def test_it_answers_as_stored_and_its_people_trade_and_withdraw(stored):
    check_goes_on(stored)


def test_it_has_got_the_outside_pools(stored):
    assert stored.layout.routing.exists()


def test_only_nodes_that_execute_the_first_blocks_need_the_predecessor(cluster):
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


async def test_a_proven_market_opens_beside_the_first_vault_and_takes_a_deposit(stored):
    await open_proven(stored.layout, [stored.api])
    async with connected(stored, "alice") as alice:
        await alice.proven.deposit("USD", 5, deadline_s=WAIT_S)
