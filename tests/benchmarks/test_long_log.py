"""Real nodes whose pool is long enough to be in files."""

import httpx
import pytest

from benchmarks.long_log.__main__ import start_filling
from outcry.devnet.cluster import Cluster
from outcry.devnet.wiring import PROCESSES_VARIABLE
from outcry.storage import SnapshotFolder
from outcry.storage.file_buffer import page_files
from tests.devnet.test_joining import events
from tests.waiting import WAIT_S, wait_until

NOTES = 6_000


@pytest.mark.cluster
def test_the_log_survives_a_kill_and_damage_and_reaches_a_node_that_joins(tmp_path, monkeypatch):
    monkeypatch.setenv(PROCESSES_VARIABLE, "1")
    with Cluster(tmp_path / "cluster") as cluster:
        start_filling(cluster, NOTES, gateways=1)
        folder = cluster.layout.node("v0") / "data" / "snapshots"

        def get(name, path):
            url = cluster.node(name).api + path
            return httpx.get(url, trust_env=False, timeout=WAIT_S).raise_for_status()

        def count(name, event):
            return [one["event"] for one in events(cluster, name)].count(event)

        wait_until(lambda: (cluster.height("v0") or 0) > 3)
        entries = get("v0", "/v1/pool/entries").content
        cluster.stop_node("v0")
        cluster.start_node("v0")

        # After a kill, the node prefers its files to a newer snapshot.
        height, files = cluster.height("v0"), page_files(folder)
        wait_until(lambda: any(one.manifest.height > height for one in SnapshotFolder(folder)))
        cluster.kill("v0")
        cluster.start_node("v0")
        assert page_files(folder) & files
        assert not count("v0", "snapshot_refused")

        for path in page_files(folder):
            path.write_bytes(bytes(path.stat().st_size))
        with pytest.raises(httpx.HTTPError):
            get("v0", "/v1/pool/entries")
        wait_until(lambda: count("v0", "pages_damaged") and count("v0", "ready") == 4)
        assert get("v0", "/v1/pool/entries").content == entries

        wait_until(lambda: get("v0", "/v1/status").json()["epoch"] > 2)
        cluster.start_node("g0")
        height = cluster.height("v0")
        wait_until(lambda: (cluster.height("g0") or 0) > height)
        assert count("g0", "joined")
        assert get("g0", "/v1/pool").json()["leaves"] == NOTES
        assert get("g0", "/v1/pool/entries").content == entries
