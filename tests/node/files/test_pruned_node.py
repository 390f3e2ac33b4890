"""A real node that has nothing but its snapshot and what came after it goes on."""

import os
import signal
import subprocess
import sys
from pathlib import Path

import httpx
import pytest

from outcry.node.config import load_config
from outcry.storage import Index
from outcry.storage.snapshots import SnapshotFolder
from tests.client.single_node import ROOT, running_network
from tests.waiting import wait_until

DEADLINE_S = 60.0


def status(url):
    try:
        return httpx.get(f"{url}/v1/status", trust_env=False).raise_for_status().json()
    except httpx.HTTPError:
        return {"height": 0, "signing": False}


def heights(folder):
    """Of the snapshots in there."""
    return [item.manifest.height for item in SnapshotFolder(folder)]


@pytest.fixture
def network(tmp_path: Path):
    with running_network(tmp_path, epoch_ms=10_000) as running:
        yield running


@pytest.mark.process
def test_a_node_starts_again_without_the_history_before_its_snapshot(network, tmp_path):
    config = load_config(network.config)
    folder = config.path(config.node.data) / "snapshots"
    wait_until(lambda: min(heights(folder), default=0) > 1)
    before = status(network.url)
    os.kill(before["pid"], signal.SIGKILL)
    wait_until(lambda: not status(network.url)["height"])

    oldest = min(heights(folder))
    index = Index.open(config.index_path, network.bank.genesis.network_id())
    for _ in index.prune(oldest, restartable_at=oldest):
        pass
    assert index.oldest().height == oldest
    index.close()

    with (tmp_path / "again.log").open("wb") as log:
        again = subprocess.Popen(
            [sys.executable, "-m", "outcry.node", str(network.config)],
            cwd=ROOT,
            env={**os.environ, "OUTCRY_PASSPHRASE": "secret"},
            stdout=log,
            stderr=log,
        )
        try:
            wait_until(lambda: status(network.url)["height"] > before["height"] + 10)
            assert status(network.url)["signing"]
        finally:
            again.terminate()
            again.wait(DEADLINE_S)
