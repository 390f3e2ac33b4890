"""Graphs of blocks: what a block links to, and everything that a root leads to.

    for cid, data in walk(root, index.blocks.get):
        ...

Links are followed through DAG-CBOR and DAG-PB; raw blocks have none.
"""

from collections.abc import Callable, Iterable, Iterator
from typing import Final

from outcry.primitives.codec import Oversized
from outcry.primitives.ipfs import dagcbor, dagpb
from outcry.primitives.ipfs.cid import DAG_CBOR, RAW, codec_of, is_cid
from outcry.primitives.ipfs.dagcbor import NotDagCbor
from outcry.primitives.ipfs.dagpb import NotDagPb
from outcry.storage.blockstore import BLOCK_BYTES_MAX, Blockstore
from outcry.storage.faults import BlockMissing, DagInvalid

WALK_BLOCKS_MAX: Final = 1_000_000  # more under one root: DagInvalid; about 150 MB of memory
_PUT_BYTES: Final = 4_194_304  # of a stream are put together


def links(cid: bytes, data: bytes) -> list[bytes]:
    """The CIDs that a block links to, in order; a CID may occur twice.

    Errors: `DagInvalid` when the bytes are not of the codec that the CID names, or link to a block
        that could not be kept here, because its codec or hash is another.
    """
    codec = codec_of(cid)
    if codec == RAW:
        return []
    try:
        if codec == DAG_CBOR:
            value = dagcbor.decode_foreign(data, bytes_max=BLOCK_BYTES_MAX)
            found = dagcbor.links(value)
        else:
            found = [link.cid for link in dagpb.decode(data).links]
    except (NotDagCbor, NotDagPb, Oversized) as fault:
        raise DagInvalid(cid, fault.sentence) from None
    if not all(map(is_cid, found)):
        raise DagInvalid(cid, "it links to a block with a codec or hash that nodes do not store")
    return found


def walk(root: bytes, get: Callable[[bytes], bytes | None]) -> Iterator[tuple[bytes, bytes]]:
    """Every (cid, data) that `root` leads to, itself first, then depth first, each once.

    `get` is asked for a block just before it is yielded; the caller may stop at any.
    Errors: `BlockMissing` when `get` returns None, `DagInvalid`, and those of `get`.
    """
    seen: set[bytes] = set()
    waiting = [root]
    while waiting:
        cid = waiting.pop()
        if cid in seen:
            continue
        data = get(cid)
        if data is None:
            raise BlockMissing(cid)
        yield cid, data
        seen.add(cid)
        waiting += [child for child in reversed(links(cid, data)) if child not in seen]
        if len(seen) + len(waiting) > WALK_BLOCKS_MAX:
            raise DagInvalid(root, f"it leads to more than {WALK_BLOCKS_MAX} blocks")


def put_all(store: Blockstore, blocks: Iterable[tuple[bytes, bytes]]) -> bytes:
    """Keep a stream of (cid, data), in its order and durably; the CID of the last one.

    Errors: those of `Blockstore.put`; what came before stays. ValueError for no blocks at all.
    """
    waiting: list[tuple[bytes, bytes]] = []
    size = 0
    last = b""
    for last, data in blocks:
        waiting.append((last, data))
        size += len(data)
        if size >= _PUT_BYTES:
            store.put_many(waiting)
            waiting, size = [], 0
    if not last:
        raise ValueError("no blocks")
    store.put_many(waiting)
    return last
