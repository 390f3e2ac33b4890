"""How IPFS cuts a file into blocks: chunks, with a balanced tree of links above.

    cutter = Cutter()
    for piece in pieces:
        store.put_many(list(cutter.add(piece)))
    blocks = list(cutter.finish())
    root, _ = blocks[-1]

Which CID a file gets depends on how it is cut, so a `Profile` states that. Memory holds one chunk,
and the links of one unfinished node for each level of the tree, whatever the file's size.
(UnixFS specification; IPIP-499 for the profiles.)
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from outcry.primitives.ipfs import dagpb, protobuf
from outcry.primitives.ipfs.cid import DAG_PB, RAW, cid_of
from outcry.primitives.ipfs.dagpb import Node, NodeLink

TYPE, DATA, SIZE, PART_SIZE = 1, 2, 3, 4  # fields of a UnixFS message
FILE_TYPE: Final = 2


@dataclass(frozen=True, slots=True)
class Profile:
    """A file's chunking profile: the same bytes under the same profile have the same CID.

    In `version` 1 the chunks themselves are the leaves, and links are CIDv1. In version 0, the
    older one, each chunk is wrapped into a node, and links are CIDv0.
    """

    version: int
    chunk_bytes: int
    width: int  # links in a node, at most


UNIXFS_V1: Final = Profile(version=1, chunk_bytes=262_144, width=174)
"""The profile of Outcry, and of `ipfs add --cid-version=1` in js-ipfs."""
UNIXFS_V0: Final = Profile(version=0, chunk_bytes=262_144, width=174)
"""unixfs-v0-2015: what `ipfs add` of Kubo 0.22 does by itself."""
UNIXFS_V1_2025: Final = Profile(version=1, chunk_bytes=1_048_576, width=1_024)
"""unixfs-v1-2025: what Helia 5 does by itself."""


@dataclass(frozen=True, slots=True)
class _Branch:
    """A finished part of the tree: how much of the file it holds, and how much all its blocks."""

    cid: bytes
    file_bytes: int
    block_bytes: int


class Cutter:
    """A chunker: it takes a file piece by piece, and gives each block after those it links to.

    The tree grows from left to right. What `add` and `finish` give must be taken to its end.
    """

    def __init__(self, profile: Profile = UNIXFS_V1) -> None:
        self._profile = profile
        self._rest = bytearray()
        self._levels: list[list[_Branch]] = []
        self.size = 0  # bytes of the file so far

    def add(self, piece: bytes) -> Iterator[tuple[bytes, bytes]]:
        """The blocks (cid, data) that the next `piece` of the file completes."""
        self.size += len(piece)
        self._rest += piece
        chunk_bytes = self._profile.chunk_bytes
        while len(self._rest) > chunk_bytes:  # the last chunk stays for `finish`
            chunk = bytes(self._rest[:chunk_bytes])
            del self._rest[:chunk_bytes]
            yield from self._add_leaf(chunk)

    def finish(self) -> Iterator[tuple[bytes, bytes]]:
        """The blocks that the end of the file completes; the last one is the root."""
        yield from self._add_leaf(bytes(self._rest))  # an empty file is one empty chunk
        level = 0
        while level < len(self._levels) - 1 or len(self._levels[level]) > 1:
            yield from self._close(level)
            level += 1

    def _add_leaf(self, chunk: bytes) -> Iterator[tuple[bytes, bytes]]:
        cid, data = _leaf(chunk, self._profile)
        yield cid, data
        yield from self._add(_Branch(cid, len(chunk), len(data)), 0)

    def _add(self, branch: _Branch, level: int) -> Iterator[tuple[bytes, bytes]]:
        """Put a branch to the right of the others; the nodes that were finished for it."""
        if level == len(self._levels):
            self._levels.append([])
        if len(self._levels[level]) == self._profile.width:
            yield from self._close(level)
        self._levels[level].append(branch)

    def _close(self, level: int) -> Iterator[tuple[bytes, bytes]]:
        below, self._levels[level] = self._levels[level], []
        links = [
            NodeLink(_written(branch.cid, self._profile), "", branch.block_bytes)
            for branch in below
        ]
        size = sum(branch.file_bytes for branch in below)
        message = _file_message(b"", size, [branch.file_bytes for branch in below])
        data = dagpb.encode(Node(tuple(links), message))
        cid = cid_of(data, DAG_PB)
        yield cid, data
        total = len(data) + sum(branch.block_bytes for branch in below)
        yield from self._add(_Branch(cid, size, total), level + 1)


def _leaf(chunk: bytes, profile: Profile) -> tuple[bytes, bytes]:
    if profile.version == 1:
        return cid_of(chunk, RAW), chunk
    data = dagpb.encode(Node((), _file_message(chunk, len(chunk), [])))
    return cid_of(data, DAG_PB), data


def _written(cid: bytes, profile: Profile) -> bytes:
    """A CID as links of the profile hold it."""
    return cid if profile.version == 1 else cid[2:]


def _file_message(content: bytes, size: int, part_sizes: list[int]) -> bytes:
    return (
        protobuf.write_number(TYPE, FILE_TYPE)
        + (protobuf.write_bytes(DATA, content) if content else b"")
        + protobuf.write_number(SIZE, size)
        + b"".join(protobuf.write_number(PART_SIZE, part) for part in part_sizes)
    )
