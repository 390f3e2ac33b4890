"""Real nodes whose pool is long enough to be in files."""

import httpx
import pytest

from benchmarks.long_log.__main__ import fill_and_restart, start_filling
from outcry.devnet.cluster import Cluster
from tests.devnet.test_joining import events
from tests.waiting import wait_until

NOTES = 6_000


@pytest.mark.cluster
@pytest.mark.full
def test_the_log_survives_a_kill_and_reaches_a_node_that_joins(tmp_path):
    with Cluster(tmp_path / "cluster") as cluster:
        start_filling(cluster, NOTES, gateways=1)
        fill_and_restart(cluster, NOTES)

        def get(name, path):
            return httpx.get(cluster.node(name).api + path, trust_env=False).raise_for_status()

        wait_until(lambda: get("v0", "/v1/status").json()["epoch"] > 2)
        cluster.start_node("g0")
        height = cluster.height("v0")
        wait_until(lambda: (cluster.height("g0") or 0) > height)
        assert "joined" in [event["event"] for event in events(cluster, "g0")]
        assert "snapshot_refused" not in cluster.log("v0").read_text()
        assert get("g0", "/v1/pool").json()["leaves"] == NOTES
        assert get("g0", "/v1/pool/entries").content == get("v0", "/v1/pool/entries").content
