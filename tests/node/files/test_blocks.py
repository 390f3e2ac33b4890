"""A real Kubo takes the chain of a node that runs."""

import sqlite3
from pathlib import Path

import pytest
import trio

from outcry.node.config import load_config
from outcry.node.files.blocks import reader_of
from outcry.node.genesis.document import save_genesis
from outcry.node.keys import create_keys, save_keys
from outcry.node.opening import open_node
from outcry.primitives.ipfs.cid import cid_of, to_text
from outcry.storage import Index, SnapshotFolder
from outcry.storage.ipfs.dag import walk
from tests.kubo import open_kubo
from tests.node.alone import CONFIG, genesis_of

HEIGHT = 12


@pytest.mark.process
async def test_a_kubo_that_pins_the_newest_block_has_the_whole_chain(tmp_path: Path) -> None:
    keys = create_keys()
    save_keys(tmp_path / "keys.json", keys, "secret", scrypt_n=16)
    (tmp_path / "node.toml").write_text(CONFIG)
    genesis = genesis_of(keys)
    save_genesis(tmp_path / "genesis.json", genesis)
    config = load_config(tmp_path / "node.toml")
    async with (
        open_kubo(tmp_path / "kubo") as kubo,
        open_node(config, keys) as node,
        trio.open_nursery() as nursery,
    ):
        await nursery.start(node.run)
        with trio.fail_after(60):
            while (newest := node.index.newest()) is None or newest.height < HEIGHT:
                await trio.sleep(0.05)
        await kubo.connect(node.p2p.address)
        await kubo.pin(to_text(newest.batch))
        chain = dict(walk(newest.batch, node.index.blocks.get))
        assert len(chain) > newest.height
        assert genesis.block() in chain.values()
        assert node.p2p.statistics().blocks.served >= len(chain)
        nursery.cancel_scope.cancel()


async def test_what_is_damaged_on_disk_is_not_handed_out_and_stops_nothing(tmp_path: Path) -> None:
    cid = cid_of(b"whole")
    index = Index.open(tmp_path / "index.db", b"n" * 32)
    index.blocks.put_many([(cid, b"whole")])
    read = reader_of(index.blocks, SnapshotFolder(tmp_path / "none"))
    assert await read(cid) == b"whole"
    with sqlite3.connect(tmp_path / "index.db") as other:
        other.execute("UPDATE blocks SET data = ?", (b"other",))
    assert await read(cid) is None
    index.close()
