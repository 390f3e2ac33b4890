"""A Merkle tree over a file's pieces, with which its holder can prove any piece.

    tree = PieceTree()
    for data in parts: tree.add(data)              # of any length
    root = tree.finish()                           # 32 bytes, which others remember
    tree.proof(7)                                  # what leads from piece 7 to the root

    is_piece(root, size, 7, piece, proof)

A piece has `PIECE_BYTES`, the last one what is left. The tree is that of `primitives.merkle`. A CID
alone would not do: its blocks have a quarter of a mebibyte, far too much to show all the time.
"""

from collections.abc import Sequence
from hashlib import sha256
from typing import Final

from outcry.primitives.merkle import MerkleTree, verify

PIECE_BYTES: Final = 2_048
_LEAF: Final = b"outcry/piece/1"

Proof = list[list[bytes]]
"""Siblings level by level, as of `MerkleTree.proof`."""


class PieceTree:
    """The tree over the pieces of one file, which is held by nobody."""

    def __init__(self) -> None:
        self._held = bytearray()
        self._leaves: list[bytes] = []
        self._tree = MerkleTree()

    def add(self, data: bytes) -> None:
        """The bytes that follow."""
        self._held += data
        whole = len(self._held) // PIECE_BYTES * PIECE_BYTES
        if whole:
            with memoryview(self._held) as view:
                self._leaves += [
                    _leaf(view[start : start + PIECE_BYTES])
                    for start in range(0, whole, PIECE_BYTES)
                ]
            del self._held[:whole]

    def finish(self) -> bytes:
        """The root, once all bytes are there. A file without bytes has one empty piece."""
        if self._held or not self._leaves:
            self._leaves.append(_leaf(self._held))
            self._held = bytearray()
        return self._tree.update(dict(enumerate(self._leaves)))

    def proof(self, index: int) -> Proof:
        """What shows that piece `index` is one; after `finish`. Errors: `IndexError`."""
        return self._tree.proof(index)


def count_pieces(size: int) -> int:
    """How many pieces a file of `size` bytes has."""
    return max(1, -(-size // PIECE_BYTES))


def is_piece(
    root: bytes, size: int, index: int, piece: bytes, proof: Sequence[list[bytes]]
) -> bool:
    """Whether `piece` is number `index` of the file of `size` bytes whose tree has this `root`."""
    if not 0 <= index < count_pieces(size):
        return False
    length = min(PIECE_BYTES, size - index * PIECE_BYTES)
    return len(piece) == length and verify(root, index, _leaf(piece), proof)


def _leaf(piece: bytes | bytearray | memoryview) -> bytes:
    return sha256(_LEAF + piece).digest()
