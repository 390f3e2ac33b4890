"""Everything under a root is found once, whatever the codec, and nothing endless is followed."""

import pytest

from outcry.primitives.ipfs import dagcbor, dagpb
from outcry.primitives.ipfs.cid import DAG_CBOR, DAG_PB, RAW, cid_of
from outcry.primitives.ipfs.dagcbor import Link
from outcry.primitives.ipfs.dagpb import Node, NodeLink
from outcry.storage.faults import BlockMissing, DagInvalid
from outcry.storage.ipfs import dag
from outcry.storage.ipfs.dag import links, walk


class Blocks(dict):
    """Blocks by CID, and how each is made."""

    def raw(self, data: bytes) -> bytes:
        return self._keep(data, RAW)

    def cbor(self, value: object) -> bytes:
        return self._keep(dagcbor.encode(value), DAG_CBOR)

    def node(self, *hashes: bytes) -> bytes:
        node = Node(tuple(NodeLink(hash_, "", 0) for hash_ in hashes), None)
        return self._keep(dagpb.encode(node), DAG_PB)

    def _keep(self, data: bytes, codec: int) -> bytes:
        cid = cid_of(data, codec)
        self[cid] = data
        return cid


@pytest.fixture
def blocks() -> Blocks:
    return Blocks()


def test_a_walk_goes_depth_first_through_every_codec(blocks):
    a, b, c = (blocks.raw(name) for name in (b"a", b"b", b"c"))
    file = blocks.node(a, b)
    inner = blocks.cbor({"more": [Link(c)], "name": "x"})
    root = blocks.cbor([Link(file), {"inner": Link(inner)}])
    found = list(walk(root, blocks.get))
    assert [cid for cid, _ in found] == [root, file, a, b, inner, c]
    assert dict(found) == blocks


def test_a_block_that_is_linked_often_comes_once(blocks):
    a = blocks.raw(b"a")
    child = blocks.node(a, a)
    root = blocks.node(child, a, child)
    assert [cid for cid, _ in walk(root, blocks.get)] == [root, child, a]


def test_a_link_of_version_0_leads_to_the_block_of_version_1(blocks):
    leaf = blocks.node()
    root = blocks.node(leaf[2:])
    assert [cid for cid, _ in walk(root, blocks.get)] == [root, leaf]


def test_floats_of_others_do_not_hide_links(blocks):
    a = blocks.raw(b"a")
    data = b"\x82\xfb\x3f\xf8" + bytes(6) + dagcbor.encode(Link(a))
    assert links(cid_of(data), data) == [a]


def test_a_missing_block_is_named(blocks):
    absent = cid_of(b"absent", RAW)
    with pytest.raises(BlockMissing) as caught:
        list(walk(blocks.node(absent), blocks.get))
    assert caught.value.cid == absent


def test_a_long_chain_needs_no_stack(blocks):
    tip = blocks.raw(b"genesis")
    for height in range(5_000):
        tip = blocks.cbor([height, Link(tip)])
    assert sum(1 for _ in walk(tip, blocks.get)) == 5_001


@pytest.mark.parametrize(
    "cid",
    [
        bytes.fromhex("01711b20") + bytes(32),  # Keccak-256
        bytes.fromhex("01a9021220") + bytes(32),  # DAG-JSON
        bytes.fromhex("0155000461626364"),  # the data itself
    ],
)
def test_links_to_what_cannot_be_kept_here_are_refused(blocks, cid):
    root = blocks.node(cid)
    with pytest.raises(DagInvalid, match="a codec or hash that nodes do not store"):
        list(walk(root, blocks.get))


def test_bytes_that_are_not_of_their_codec_are_refused():
    for codec in (DAG_CBOR, DAG_PB):
        with pytest.raises(DagInvalid):
            links(cid_of(b"\xff", codec), b"\xff")


def test_more_blocks_than_a_walk_follows_are_refused(blocks, monkeypatch):
    monkeypatch.setattr(dag, "WALK_BLOCKS_MAX", 10)
    with pytest.raises(DagInvalid, match="more than 10"):
        list(walk(blocks.node(*[blocks.raw(b"a")] * 11), blocks.get))
    assert (
        len(list(walk(blocks.node(*(blocks.raw(bytes([n])) for n in range(9))), blocks.get))) == 10
    )
