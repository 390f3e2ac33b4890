"""Files come whole from whoever has them, and what leads to too much ends in time."""

from types import SimpleNamespace

import httpx
import pytest
import trio
import trio.lowlevel

from outcry.node.api.server import serve_api
from outcry.node.faults import NotFound
from outcry.node.files import downloads
from outcry.node.files import uploads as files
from outcry.node.files.downloads import FETCHED_BLOCKS, FETCHED_BYTES_MAX, Downloads
from outcry.primitives.ipfs import dagpb, protobuf
from outcry.primitives.ipfs.cid import DAG_PB, RAW, cid_of, to_text
from outcry.primitives.ipfs.dagpb import Node, NodeLink
from outcry.primitives.ipfs.unixfs import UNIXFS_V1, Cutter
from outcry.storage import FileInvalid
from tests.node.api.api_world import open_world

WAIT_S = 60


class Peers:
    """Stands for the network: what each peer has, and all that was asked."""

    def __init__(self, **blocks):
        self.blocks = blocks
        self.asked = []

    def peers(self):
        return [SimpleNamespace(peer_id=name, connected=True) for name in self.blocks]

    async def request_blocks(self, peer, cids, *, deadline_ms):
        assert deadline_ms
        self.asked.append((peer, cids))
        await trio.lowlevel.checkpoint()
        return {cid: self.blocks[peer][cid] for cid in cids if cid in self.blocks[peer]}


def cut(content):
    """A file's root, and its blocks."""
    cutter = Cutter(UNIXFS_V1)
    blocks = [*cutter.add(content), *cutter.finish()]
    return blocks[-1][0], dict(blocks)


def node(links, sizes):
    """The root of a file that says what it is told to."""
    message = protobuf.write_number(1, 2) + protobuf.write_number(3, sum(sizes))
    message += b"".join(protobuf.write_number(4, size) for size in sizes)
    data = dagpb.encode(Node(tuple(NodeLink(cid, "", 0) for cid in links), message))
    return cid_of(data, DAG_PB), data


async def read(here, network, root):
    """The whole file, as a node gives it that has the blocks `here`."""
    with trio.fail_after(WAIT_S):
        download = await Downloads(here, network).open(root)
        content = b"".join([piece async for piece in download.pieces()])
    assert len(content) == download.size
    return content


CONTENT = b"".join(b"%7d" % number for number in range(700_000))  # 19 chunks and a node


async def test_what_is_here_is_asked_of_nobody():
    root, blocks = cut(CONTENT)
    network = Peers(one=blocks)
    assert await read(blocks, network, root) == CONTENT
    assert network.asked == []


async def test_what_is_not_here_comes_from_those_who_have_it():
    root, blocks = cut(CONTENT)
    names = sorted(blocks)
    some = {cid: blocks[cid] for cid in names[: len(names) // 2]}
    others = {cid: blocks[cid] for cid in names[len(names) // 2 :]}
    network = Peers(nobody={}, one=some, two=others)
    here = {names[3]: blocks[names[3]]}
    assert await read(here, network, root) == CONTENT
    assert max(len(cids) for _, cids in network.asked) <= FETCHED_BLOCKS


async def test_who_brought_blocks_is_asked_first_for_more():
    root, blocks = cut(CONTENT)
    network = Peers(**{f"n{number}": {} for number in range(6)}, holder=blocks)
    assert await read({}, network, root) == CONTENT
    asked = [peer for peer, _ in network.asked]
    assert len(asked) - asked.count("holder") <= 6


async def test_a_chunk_that_repeats_comes_once():
    root, blocks = cut(bytes(40 * 262_144))
    network = Peers(one=blocks)
    assert await read({}, network, root) == bytes(40 * 262_144)
    assert [len(cids) for _, cids in network.asked] == [1, 1]


async def test_a_file_that_nobody_has_is_not_found(monkeypatch):
    monkeypatch.setattr(downloads, "PATIENCE_MS", 300)
    root, blocks = cut(CONTENT)
    for has in ({}, {root: blocks[root]}):
        with pytest.raises(NotFound, match="neither"):
            await read({}, Peers(one=has), root)


@pytest.mark.usefixtures("no_stalls")
async def test_a_file_that_breaks_off_is_not_taken_for_a_whole_one(tmp_path, monkeypatch):
    monkeypatch.setattr(downloads, "PATIENCE_MS", 300)
    root, blocks = cut(CONTENT)
    del blocks[cid_of(CONTENT[-262_144 * 2 - len(CONTENT) % 262_144 :][:262_144], RAW)]
    async with open_world(tmp_path) as world, trio.open_nursery() as nursery:
        world.node.downloads = Downloads(world.node.index.blocks, Peers(one=blocks))
        url = await nursery.start(serve_api, world.node, "127.0.0.1", 0)
        async with httpx.AsyncClient(base_url=url, trust_env=False) as client:
            with pytest.raises(httpx.RemoteProtocolError):
                await client.get(f"/v1/files/{to_text(root)}")
            assert (await client.get("/v1/health")).status_code == 200
        nursery.cancel_scope.cancel()


async def test_a_file_that_says_that_it_is_huge_is_not_fetched():
    leaf = cid_of(b"a", RAW)
    root, data = node([leaf], [FETCHED_BYTES_MAX + 1])
    network = Peers(one={root: data, leaf: b"a"})
    with pytest.raises(NotFound, match="more than it fetches from peers"):
        await read({}, network, root)
    assert len(network.asked) == 1


async def test_a_file_that_lies_about_its_size_ends():
    leaf = cid_of(b"abc", RAW)
    root, data = node([leaf, leaf], [3, 9])
    with pytest.raises(FileInvalid):
        await read({}, Peers(one={root: data, leaf: b"abc"}), root)


async def test_the_larger_the_parts_the_fewer_wait_for_who_reads_slowly():
    parts = [bytes([number]) * 700_000 for number in range(8)]
    blocks = {cid_of(part, RAW): part for part in parts}
    root, data = node(list(blocks), [len(part) for part in parts])
    network = Peers(one={**blocks, root: data})
    assert await read({}, network, root) == b"".join(parts)
    assert [len(cids) for _, cids in network.asked] == [1] * 9


@pytest.mark.long
async def test_millions_of_bytes_that_come_one_by_one_take_too_long(monkeypatch):
    """Levels of a thousand links each, with a kibibyte at the end of every path."""
    monkeypatch.setattr(files, "START_S", 0.2)
    monkeypatch.setattr(files, "BYTES_PER_SECOND_MIN", 10**12)
    first = bytes(1_024)
    blocks, below, size = {}, cid_of(first, RAW), len(first)
    blocks[below] = first
    for level in range(2):
        others = []
        for number in range(12):  # so that no two windows ask for the same
            leaf = b"%d,%d" % (level, number) + first
            others.append((cid_of(leaf, RAW), len(leaf)))
            blocks[others[-1][0]] = leaf
        links = [(below, size), *others] * 300
        below, data = node([cid for cid, _ in links], [size for _, size in links])
        blocks[below], size = data, sum(size for _, size in links)
    network = Peers(one=blocks)
    with pytest.raises(NotFound, match="too slowly"):
        await read({}, network, below)


async def test_a_file_that_no_peer_has_comes_from_a_keeper(autojump_clock):  # noqa: ARG001
    root, blocks = cut(b"kept far away")
    network, elsewhere = Peers(near={}), {"/dns4/far": blocks}
    network.visit = lambda peer, address: network.blocks.update({peer: elsewhere[address]})
    source = Downloads({}, network)
    source.keepers_of = {root: {"near": "/dns4/near", "far": "/dns4/far"}}.get
    assert await (await source.open(root)).read() == b"kept far away"
