"""A node in its own process, beside an IPFS daemon that is to have all that it has."""

import httpx
import pytest

from outcry.node import load_config
from outcry.primitives.ipfs.cid import to_text
from outcry.storage import Index, IndexView, SnapshotFolder
from tests.client.single_node import running_network
from tests.ipfs import ask, is_pinned, running_ipfs
from tests.storage.test_verification import chain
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


@pytest.mark.extras("kubo")
@pytest.mark.long
def test_kubo_imports_a_segment_and_follows_its_links(tmp_path):
    records = list(chain(3))
    with Index.open(tmp_path / "index.db", bytes(32)) as index:
        index.record_executed(records)
    with running_ipfs("kubo", tmp_path) as url:
        files = {"file": index.segments.path(1).read_bytes()}
        answer = httpx.post(f"{url}/api/v0/dag/import", files=files, timeout=30, trust_env=False)
        assert answer.json()["Root"]["PinErrorMsg"] == ""
        first_block = f"/ipfs/{to_text(records[-1].block.batch)}/2/2/1"
        assert ask(url, "dag/get", arg=first_block).json()[0] == 1
        for cid, data in (block for record in records for block in record.blocks):
            assert ask(url, "block/get", arg=to_text(cid)).content == data
