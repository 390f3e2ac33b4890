"""Real validators whose only connections are those to their gateways."""

import json

import httpx
import pytest

from outcry.devnet.cluster import Cluster
from outcry.devnet.load import LoadPlan, run_load
from outcry.devnet.plan import Plan
from outcry.node.config import load_config
from outcry.node.genesis.document import load_genesis
from tests.waiting import WAIT_S, wait_until

pytestmark = [pytest.mark.cluster, pytest.mark.long]


@pytest.fixture
def cluster(tmp_path):
    """Two validators, so both have to vote; each is behind a gateway of its own."""
    with Cluster(tmp_path / "network") as made:
        made.prepare(Plan(validators=2, gateways=2, traders=0))
        for name, setting, peer in (
            ("v0", "sentries", "g0"),
            ("v1", "sentries", "g1"),
            ("g0", "bootstrap", "g1"),
            ("g1", "bootstrap", "g0"),
        ):
            path = made.layout.node(name) / "config.toml"
            usual = f"bootstrap = {json.dumps(load_config(path).p2p.bootstrap)}"
            changed = f'{setting} = ["{made.node(peer).p2p}"]'
            path.write_text(path.read_text().replace(usual, changed))
        made.start_nodes()
        yield made


async def test_validators_trade_through_their_sentries_and_name_a_missing_link(cluster):
    def get(path):
        return httpx.get(cluster.node("v0").api + path, trust_env=False, timeout=WAIT_S)

    genesis, plan = load_genesis(cluster.layout.genesis), LoadPlan(20, 3, 2, sealed=True)
    report = await run_load(cluster.state, genesis, plan, lambda _: None)
    assert report.lost == 0
    assert report.executed >= report.accepted > 0
    status, sentry = get("/v1/status").json(), cluster.node("g0").peer_id
    relays = {peer["peer_id"]: peer["relay"] for peer in status["peers"] if peer["connected"]}
    assert relays == {sentry: "", cluster.node("v1").peer_id: sentry}
    assert status["unreachable"] == status["p2p"]["addresses"] == []

    cluster.kill("g1")
    wait_until(lambda: get("/v1/status").json()["unreachable"] == ["v1"])
    assert 'outcry_peer_reachable{validator="v1"} 0' in get("/metrics").text
    height = cluster.height("v0")
    cluster.start_node("g1")
    wait_until(lambda: (cluster.height("v0") or 0) > height + 1)
