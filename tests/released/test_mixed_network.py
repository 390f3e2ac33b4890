"""Nodes of release 0.2.0, run from the repository's history, in one network with today's."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from benchmarks.support.releases import UnknownRevision, check_out
from outcry.devnet.cluster import Cluster
from outcry.devnet.load import LoadPlan, run_load
from outcry.devnet.plan import Plan
from outcry.devnet.wiring import Wiring
from outcry.node.genesis.document import load_genesis
from tests.devnet.test_upgrading import assert_one_history, status
from tests.sizes import sized

pytestmark = [pytest.mark.cluster, pytest.mark.long, pytest.mark.essential]

VERSION = 5
OLD = ("v1", "v3")  # two of four: no quorum and no opening without both releases
LOAD = sized(LoadPlan(20, 3, 2, sealed=True), LoadPlan(200, 60, 50, sealed=True))


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    try:
        release = check_out("f3b2682")
    except UnknownRevision as error:
        pytest.skip(str(error))
    with Cluster(tmp_path / "network") as made:
        made.prepare(Plan(validators=4, traders=0, epoch_ms=20_000, version=VERSION))
        made.rewire(Wiring(commands=dict.fromkeys(OLD, release.prefix)))
        made.start_nodes()
        yield made


async def test_both_releases_execute_the_same_sealed_orders(cluster: Cluster) -> None:
    genesis = load_genesis(cluster.layout.genesis)
    report = await run_load(cluster.state, genesis, LOAD, lambda _: None)
    assert report.lost == 0
    assert report.executed >= report.accepted > report.sent // 2
    await assert_one_history(cluster)
    for node in cluster.state.nodes:
        found = await status(cluster, node.name)
        assert (found["protocol"]["version"], found["accused"]) == (VERSION, [])
        assert (found["protocol"]["newest_known"] == VERSION) == (node.name in OLD)
