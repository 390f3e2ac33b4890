"""The benchmark of the page measures a real browser on a real market that moves."""

import os
import struct

import pytest

from benchmarks.page import measure, take_screenshots
from benchmarks.support.page_history import traded_network
from benchmarks.support.page_scene import MARKET, open_scene
from outcry.client.synchronous import Viewer
from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from tests.page.browser import NO_CHROMIUM, chromium, open_browser


@pytest.mark.cluster
@pytest.mark.skipif(not chromium() and not os.environ.get("CI"), reason=NO_CHROMIUM)
@pytest.mark.long
def test_every_target_is_measured_and_both_screens_are_pictured(tmp_path):
    with Cluster(tmp_path / "net") as cluster, open_browser() as browser:
        cluster.up(Plan(validators=1, traders=1))
        with open_scene(cluster) as scene:
            scene.take_position()
            rows = measure(browser, scene, seconds=3, turns=1)
            take_screenshots(browser, scene, tmp_path)
    assert [row.name.removeprefix("page: ") for row in rows if row.peer == "aim"] == [
        "first view, gzipped",
        "first paint",
        "updates of the book",
        "frame time, p99",
        "main thread",
        "main thread, processor time",
        "memory after garbage collection, most",
        "click to open order",
    ]
    assert {"a blank page", "the Python SDK"} <= {row.peer for row in rows}
    assert all(row.ours > 0 and row.peer_value > 0 for row in rows)
    assert rows[0].ours < rows[0].peer_value, "the first view has outgrown its aim"
    sizes = {
        path.name: struct.unpack(">II", path.read_bytes()[16:24]) for path in tmp_path.glob("*.png")
    }
    assert sizes == {"page-desktop.png": (2880, 1800), "page-phone.png": (780, 1688)}


@pytest.mark.long
def test_the_pictured_market_has_a_past():
    with traded_network(minutes=2) as cluster, Viewer.connect(cluster.state.nodes[0].api) as viewer:
        assert len(viewer.candles(MARKET)) >= 2
