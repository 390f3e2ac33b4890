"""A node in its own process, beside an IPFS daemon that is to have all that it has."""

import httpx
import pytest

from outcry.node import load_config
from outcry.storage import IndexView, SnapshotFolder
from tests.client.single_node import running_network
from tests.ipfs import is_pinned, running_ipfs
from tests.waiting import wait_until


@pytest.fixture(params=[pytest.param("kubo", marks=pytest.mark.extras("kubo"))])
def ipfs(request, tmp_path):
    with running_ipfs(request.param, tmp_path) as url:
        yield url


@pytest.mark.process
@pytest.mark.xdist_group("mirrored node")
def test_the_chain_and_its_snapshots_are_in_the_daemon(tmp_path, ipfs):
    settings = f'[storage]\nipfs = "{ipfs}"\n'
    with running_network(tmp_path, epoch_ms=10_000, configured=settings) as network:
        config = load_config(network.config)
        folder = config.path(config.node.data) / "snapshots"

        def has_a_snapshot():
            parts = [(item.root, *item.manifest.links) for item in SnapshotFolder(folder)]
            return any(all(is_pinned(ipfs, cid) for cid in cids) for cids in parts)

        wait_until(has_a_snapshot)
        with IndexView.open(config.index_path, network.bank.genesis.network_id()) as view:
            newest = view.newest()
        wait_until(lambda: is_pinned(ipfs, newest.block) and is_pinned(ipfs, newest.batch))
        metrics = httpx.get(f"{network.url}/metrics", trust_env=False).text
    assert "outcry_mirror_reachable 1.0" in metrics
