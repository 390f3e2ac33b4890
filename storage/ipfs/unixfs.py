"""Files in a block store, as IPFS keeps them; `primitives.ipfs.unixfs` has how they are cut.

    with path.open("rb") as file:
        root = import_file(file, store)
    for piece in read_file(root, store.get):
        out.write(piece)

Memory holds a few chunks, whatever the file's size.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import islice
from typing import BinaryIO, Final

from outcry.primitives.ipfs import dagpb, protobuf, unixfs
from outcry.primitives.ipfs.cid import DAG_PB, RAW, codec_of, is_cid
from outcry.primitives.ipfs.dagpb import NotDagPb
from outcry.storage.blockstore import Blockstore
from outcry.storage.faults import BlockMissing, FileInvalid
from outcry.storage.ipfs.dag import WALK_BLOCKS_MAX, put_all

FILE_BYTES_MAX: Final = 1 << 37  # a larger file: FileInvalid; as chunks, `dag.walk` follows it
FILE_BLOCKS_MAX: Final = WALK_BLOCKS_MAX  # more to read for one file: FileInvalid
FILE_DEPTH_MAX: Final = 16  # more levels of links: FileInvalid
LEAF_BYTES_MAX: Final = 1 << 21  # a larger block, which Bitswap cannot carry: FileInvalid
PART_BYTES_MIN: Final = 1_024  # on average, in a node with many parts; smaller: FileInvalid
MANY_PARTS: Final = 64  # what counts as many parts

OTHER_FIELDS_MAX: Final = 16  # of a node, beside the sizes of its parts: further ones are not read

WHOLE_FILE: Final = range(FILE_BYTES_MAX)

_RAW_TYPE: Final = 0  # of a leaf that some importers write


def import_file(
    file: BinaryIO, store: Blockstore, profile: unixfs.Profile = unixfs.UNIXFS_V1
) -> bytes:
    """Cut what is left of `file` into blocks and keep them; the CID of the root.

    A block is durable before any that links to it, so the root comes last: what a crash leaves
    behind is never a node without all that lies below.
    Errors: `FileInvalid` when the file is too large; those of the file and the store.
    """
    return put_all(store, _blocks(file, profile))


def read_file(root: bytes, get: Callable[[bytes], bytes | None]) -> Iterator[bytes]:
    """The bytes of a file in order, in pieces of a block at most.

    `get` verifies what it returns, as `Blockstore.get` does. Only at the end is it known that the
    file is whole.
    Errors: `BlockMissing`, `FileInvalid`, and those of `get`.
    """
    reader = FileReader(root)
    while following := reader.following(1):
        data = get(following[0])
        if data is None:
            raise BlockMissing(following[0])
        if piece := reader.take(data):
            yield piece


class FileReader:
    """Reads a file whose blocks may come from anywhere: it says which, and takes one by one.

    size: bytes of the file, as its root says; None before that was taken. As far as the blocks have
        come it is compared with theirs.
    """

    def __init__(self, root: bytes, span: range = WHOLE_FILE) -> None:
        """It reads from the start of `span` to the end of the block in which that ends."""
        self.size: int | None = None
        self._root = root
        self._span = span
        # CID, size, depth and offset; the next one last.
        self._waiting: list[tuple[bytes, int | None, int, int]] = [(root, None, 0, 0)]
        self._blocks = 0

    def following(self, count: int, bytes_max: int = FILE_BYTES_MAX) -> list[bytes]:
        """At most `count` blocks that follow, in order; none at the end of the file.

        What lies below them comes between them, once they were taken. All but the first are said to
        lead to `bytes_max` together at most.
        """
        found: list[bytes] = []
        left = bytes_max
        for cid, size, _, _ in self._waiting[: -count - 1 : -1]:
            left -= size or 0
            if found and left < 0:
                break
            found.append(cid)
        return found

    def take(self, data: bytes) -> bytes:
        """The bytes of the file in the first block that follows, whose verified bytes are `data`.

        Errors: `FileInvalid`.
        """
        self._blocks += 1
        if self._blocks > FILE_BLOCKS_MAX:
            raise FileInvalid(self._root, f"more than {FILE_BLOCKS_MAX} blocks")
        cid, stated, depth, offset = self._waiting.pop()
        part = _read_part(cid, data)
        if stated not in (None, part.size):
            raise FileInvalid(cid, f"it holds {part.size} bytes, not {stated} as stated above it")
        if part.size > FILE_BYTES_MAX or depth > FILE_DEPTH_MAX:
            raise FileInvalid(cid, f"more than {FILE_BYTES_MAX} bytes, or {FILE_DEPTH_MAX} levels")
        if self.size is None:
            self.size = part.size
        end = offset + part.size
        for below, size in reversed(part.below):
            if end - size < self._span.stop and end > self._span.start:
                self._waiting.append((below, size, depth + 1, end - size))
            end -= size
        return part.content[max(0, self._span.start - offset) :]


def _blocks(file: BinaryIO, profile: unixfs.Profile) -> Iterator[tuple[bytes, bytes]]:
    """All blocks of a file, each after those that it links to."""
    cutter = unixfs.Cutter(profile)
    while piece := file.read(profile.chunk_bytes):
        if cutter.size + len(piece) > FILE_BYTES_MAX:
            raise FileInvalid(None, f"more than {FILE_BYTES_MAX} bytes")
        yield from cutter.add(piece)
    yield from cutter.finish()


@dataclass(frozen=True, slots=True)
class _Part:
    """What one block says: its own content comes before that of the blocks below."""

    content: bytes
    below: list[tuple[bytes, int]]  # CID, and size of the file's part there
    size: int


def _read_part(cid: bytes, data: bytes) -> _Part:
    """Decode one block of a UnixFS file.

    Errors: `FileInvalid`.
    """
    if codec_of(cid) == RAW:
        if len(data) > LEAF_BYTES_MAX:
            raise FileInvalid(cid, f"a part of more than {LEAF_BYTES_MAX} bytes")
        return _Part(data, [], len(data))
    if codec_of(cid) != DAG_PB:
        raise FileInvalid(cid, "it is data, not a file")
    try:
        node = dagpb.decode(data)
        # What there is but sizes of parts: type, content, size, and what some add about the file.
        fields = list(islice(protobuf.read(node.data or b""), len(node.links) + OTHER_FIELDS_MAX))
    except (NotDagPb, ValueError) as error:
        raise FileInvalid(cid, str(error)) from None
    values = dict(fields)
    if values.get(unixfs.TYPE) not in (_RAW_TYPE, unixfs.FILE_TYPE):
        raise FileInvalid(cid, "it is a directory, or something else that is not a file")
    sizes = [size for field, size in fields if field == unixfs.PART_SIZE and isinstance(size, int)]
    content = values.get(unixfs.DATA, b"")
    if not isinstance(content, bytes) or len(sizes) != len(node.links) or 0 in sizes:
        raise FileInvalid(cid, "its sizes do not fit its links")
    below = [link.cid for link in node.links]
    if not all(map(is_cid, below)):
        raise FileInvalid(cid, "a part has a codec or hash that nodes do not store")
    size = len(content) + sum(sizes)
    if len(sizes) > MANY_PARTS and size < len(sizes) * PART_BYTES_MIN:
        raise FileInvalid(cid, f"{len(sizes)} parts for {size} bytes")
    if values.get(unixfs.SIZE, size) != size:
        raise FileInvalid(cid, "its parts are not as large as it says")
    return _Part(content, list(zip(below, sizes, strict=True)), size)
