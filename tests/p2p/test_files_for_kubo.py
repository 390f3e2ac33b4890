"""A real Kubo fetches files that we have cut, and gets them whole."""

import io

import pytest

from outcry.p2p import open_network
from outcry.primitives.ipfs.cid import read_cid, to_text
from outcry.primitives.ipfs.unixfs import UNIXFS_V0, UNIXFS_V1
from outcry.storage import import_file
from tests.kubo import open_kubo
from tests.storage.file_contents import numbers

PROFILES = {"ours": UNIXFS_V1, "kubo": UNIXFS_V0}


class Blocks(dict[bytes, bytes]):
    def put_many(self, blocks):
        self.update(blocks)


@pytest.mark.parametrize("name", PROFILES)
@pytest.mark.process
async def test_kubo_downloads_a_file_that_we_have_cut(make_config, tmp_path, name):
    blocks = Blocks()
    content = numbers(47_000_000)  # so that the tree has two levels where a node has 174 links
    root = import_file(io.BytesIO(content), blocks, PROFILES[name])

    async def read(cid):
        return blocks.get(read_cid(cid))  # Kubo asks for a CIDv0 where a link is one

    async with open_network(make_config(0, 1)) as network, open_kubo(tmp_path / "kubo") as kubo:
        network.serve_blocks(read)
        await kubo.connect(network.address)
        await kubo.download(to_text(root), tmp_path / "file")
    assert (tmp_path / "file").read_bytes() == content
