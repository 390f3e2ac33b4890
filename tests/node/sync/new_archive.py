"""A new archive in this process, which has no EVM chain."""

import trio

from outcry.node.config import Config, EvmSection, NodeSection, P2pSection, StorageSection
from outcry.node.keys import create_keys
from outcry.node.opening import open_node
from tests.waiting import until

UNCERTAIN_HEIGHTS = 3  # at the end of a copy: only later blocks prove that they are final


def archive_config(folder, sources=(), genesis="genesis.json", peers=()):
    return Config(
        NodeSection("archive", role="gateway", genesis=str(genesis), api_workers=0),
        EvmSection([]),
        P2pSection(listen="127.0.0.1:0", bootstrap=list(peers)),
        storage=StorageSection(keep="all", sources=list(map(str, sources))),
        directory=str(folder),
    )


async def catch_up(config, height):
    """Run the archive until it has recorded `height`, and return that row."""
    async with open_node(config, create_keys()) as node, trio.open_nursery() as nursery:
        await nursery.start(node.run)
        while (row := node.index.block(height)) is None:
            before = node.index.newest()
            await until(
                lambda before=before: node.index.block(height) or node.index.newest() != before
            )
        assert node.index.oldest().height == 1
        nursery.cancel_scope.cancel()
    return row
