"""The network of 0.1.0 goes through all versions. Then it gets a new node."""

import pytest
import trio

from outcry.devnet.cluster import Cluster
from outcry.devnet.membership import add_node
from outcry.devnet.plan import Plan
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from tests.devnet.nodes import assert_one_history, wait_for
from tests.released.checks import check_goes_on
from tests.released.stored_network import FIRST_RELEASE, unpack
from tests.released.upgrading import upgrade
from tests.waiting import wait_until

pytestmark = pytest.mark.cluster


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
        upgrade(cluster)
        yield cluster


def test_it_answers_as_stored_and_its_people_trade_and_withdraw(stored):
    check_goes_on(stored)


def test_it_has_got_the_outside_pools(stored):
    assert stored.layout.routing.exists()


def test_a_new_node_joins_without_the_predecessor(cluster):
    assert '"file": "journal.db"' in cluster.log("v0").read_text(), "it was converted"

    log = cluster.log("v1")
    wait_until(lambda: '"snapshot_taken"' in log.read_text().partition('"handed_over"')[2])
    newcomer = add_node(cluster).name
    wait_current(cluster, newcomer)
    assert predecessor_starts(cluster, newcomer) == 0
    trio.run(assert_one_history, cluster)
