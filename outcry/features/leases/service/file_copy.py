"""Reads a leased file block by block, to check it or to show a piece of it."""

from typing import Final

from outcry.primitives.ipfs.pieces import PIECE_BYTES, PieceTree
from outcry.storage import FileInvalid, FileReader

SPARE_BYTES: Final = 65_536  # more than twice a file's size and this in its blocks: FileInvalid

Blocks = dict[bytes, bytes]


class FileCopy:
    """A file that is read from its first block to its last.

    tree    over its pieces, as far as it was read
    piece   bytes of piece `index`, likewise
    """

    def __init__(self, cid: bytes, index: int = 0) -> None:
        self.reader = FileReader(cid)
        self.tree = PieceTree()
        self.piece = bytearray()
        self._cid = cid
        self._start = index * PIECE_BYTES
        self._offset = self._bytes = 0

    def take(self, blocks: Blocks) -> None:
        """Read on as far as blocks are at hand. Errors: `FileInvalid`."""
        while (following := self.reader.following(1)) and following[0] in blocks:
            data = blocks[following[0]]
            content = self.reader.take(data)
            self.tree.add(content)
            first, last = (max(0, self._start + end - self._offset) for end in (0, PIECE_BYTES))
            self.piece += content[first:last]
            self._offset += len(content)
            self._bytes += len(data)

    def check(self, size: int) -> None:
        """Whether it may be a file of `size` bytes: others could hide any number in its blocks.

        Errors: `FileInvalid`.
        """
        if self.reader.size != size:
            raise FileInvalid(self._cid, f"it has {self.reader.size} bytes, not {size}")
        if self._bytes > 2 * size + SPARE_BYTES:
            raise FileInvalid(self._cid, "its blocks have more than twice its size")
