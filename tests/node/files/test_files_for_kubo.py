"""A real Kubo gets a file that was put on a node, and the node one that Kubo has."""

import httpx
import pytest
import trio

from outcry.node.api.server import serve_api
from outcry.node.files.blocks import reader_of
from outcry.node.files.downloads import Downloads
from outcry.p2p import NetworkConfig, open_network
from outcry.storage import SnapshotFolder
from tests.kubo import open_kubo
from tests.node.api.api_world import Trader, open_world

BYTES = {"content-type": "application/octet-stream"}
WAIT_S = 60


@pytest.mark.process
async def test_files_go_to_and_come_from_a_kubo(tmp_path):
    alice = Trader(1)
    content = b"".join(b"%7d" % number for number in range(200_000))  # 6 chunks
    (tmp_path / "other").write_bytes(content[::-1])
    async with (
        open_world(tmp_path) as world,
        open_network(NetworkConfig(world.network, b"\x07" * 32)) as network,
        open_kubo(tmp_path / "kubo") as kubo,
        trio.open_nursery() as nursery,
    ):
        network.serve_blocks(reader_of(world.node.index.blocks, SnapshotFolder(tmp_path / "none")))
        world.node.downloads = Downloads(world.node.index.blocks, network)
        await world.fund(alice)
        url = await nursery.start(serve_api, world.node, "127.0.0.1", 0)
        await kubo.connect(network.address)
        async with httpx.AsyncClient(base_url=url, trust_env=False, timeout=WAIT_S) as client:
            request = alice.keep(world.network, content, "numbers")
            put = await client.post(f"/v1/files?request={request}", content=content, headers=BYTES)
            await kubo.download(put.json()["cid"], tmp_path / "got")
            assert (tmp_path / "got").read_bytes() == content

            added = await kubo.add(tmp_path / "other")
            assert (await client.get(f"/v1/files/{added}")).content == content[::-1]
        nursery.cancel_scope.cancel()
