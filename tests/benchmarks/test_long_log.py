"""Real nodes whose pool is long enough to be in files."""

import httpx
import pytest

from benchmarks.long_log.__main__ import fill_and_restart, start_filling
from outcry.devnet.cluster import Cluster
from outcry.storage import SnapshotFolder
from outcry.storage.file_buffer import page_files
from tests.devnet.test_joining import events
from tests.waiting import wait_until

NOTES = 6_000


@pytest.mark.cluster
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


@pytest.mark.cluster
def test_a_node_prefers_its_files_to_a_newer_snapshot_until_it_finds_them_damaged(tmp_path):
    with Cluster(tmp_path / "cluster") as cluster:
        start_filling(cluster, NOTES)
        folder = cluster.layout.node("v0") / "data" / "snapshots"

        def count(name):
            return [event["event"] for event in events(cluster, "v0")].count(name)

        def entries():
            url = cluster.node("v0").api + "/v1/pool/entries"
            return httpx.get(url, trust_env=False).raise_for_status().content

        wait_until(lambda: (cluster.height("v0") or 0) > 3)
        cluster.stop_node("v0")
        cluster.start_node("v0")
        height, files, before = cluster.height("v0"), page_files(folder), entries()
        wait_until(lambda: any(one.manifest.height > height for one in SnapshotFolder(folder)))
        cluster.kill("v0")
        cluster.start_node("v0")
        assert page_files(folder) & files

        for path in page_files(folder):
            path.write_bytes(bytes(path.stat().st_size))
        with pytest.raises(httpx.HTTPError):
            entries()
        wait_until(lambda: count("pages_damaged") and count("ready") == 4)
        assert entries() == before
