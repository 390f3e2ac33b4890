"""Blocks as a CARv1 file: a range of the chain, or all that a root leads to; read back strictly.

    export_heights(index, path, first, last)
    export_dag(store.get, path, root)
    with ArchiveReader.open(path) as archive:
        blocks = dict(archive)  # cid -> bytes; archive.root is the newest block
    root = import_archive(path, store)

A file is a length and a DAG-CBOR header {"roots": [root], "version": 1}, then for every block a
length, its CID and its bytes; lengths are unsigned LEB128. (IPLD CARv1 specification.) Read
back are only files with one root, minimal lengths, CIDs that name their bytes, no block twice
and the root among them: anything else is an `ArchiveInvalid` with the offset. A CIDv0 is read as
its CIDv1.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import BinaryIO, Final, Self

from outcry.primitives.codec import Oversized
from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import CID_BYTES, is_cid, matches, split_cid
from outcry.primitives.ipfs.dagcbor import Link, NotDagCbor
from outcry.primitives.runtime.closing import Closing
from outcry.primitives.runtime.durable import replacing
from outcry.storage.blockstore import BLOCK_BYTES_MAX, Blockstore
from outcry.storage.faults import ArchiveInvalid, BlockMissing, QueryInvalid
from outcry.storage.ipfs.dag import WALK_BLOCKS_MAX, put_all, walk
from outcry.storage.queries import QUERY_ROWS_MAX
from outcry.storage.segments import entries
from outcry.storage.view import IndexView

ARCHIVE_HEIGHTS_MAX: Final = 100_000  # more in one export: QueryInvalid
ARCHIVE_BLOCKS_MAX: Final = WALK_BLOCKS_MAX  # more in one file: ArchiveInvalid
HEADER_BYTES_MAX: Final = 256  # a longer header: ArchiveInvalid
LENGTH_BYTES_MAX: Final = 4  # a longer length: ArchiveInvalid
_SECTION_BYTES_MAX: Final = CID_BYTES + BLOCK_BYTES_MAX


@dataclass(frozen=True, slots=True)
class ArchiveSummary:
    """What an export wrote; `root` is the CID of its newest block."""

    root: bytes
    first: int
    last: int
    blocks: int
    bytes: int


def export_heights(index: IndexView, path: Path, first: int, last: int) -> ArchiveSummary:
    """Write the blocks and batches of heights `first` to `last` to `path`, oldest first.

    The file appears whole or not at all.
    Errors: `QueryInvalid` when a height is not recorded or the range too long, `BlockMissing`,
        `BlockDamaged`, OSError of the file.
    """
    newest = index.block(last)
    if newest is None or index.block(first) is None or first > last:
        raise QueryInvalid(
            f"this node does not have all heights from {first} to {last}; ask another node"
        )
    if last - first >= ARCHIVE_HEIGHTS_MAX:
        raise QueryInvalid(f"too many heights; ask for at most {ARCHIVE_HEIGHTS_MAX}")
    count, size = _export(path, newest.block, _chain_blocks(index, first, last))
    return ArchiveSummary(newest.block, first, last, count, size)


def export_dag(get: Callable[[bytes], bytes | None], path: Path, root: bytes) -> tuple[int, int]:
    """Write everything that `root` leads to to `path`, the root first; how many blocks and bytes.

    The file appears whole or not at all.
    Errors: those of `storage.ipfs.dag.walk`, OSError of the file.
    """
    return _export(path, root, walk(root, get))


def import_archive(path: Path, store: Blockstore) -> bytes:
    """Keep every block of the archive at `path`; the CID of its root, which is stored last.

    A range of the chain links to what is not in it: whether all that the root leads to is there,
    only a `storage.ipfs.dag.walk` tells.
    Errors: `ArchiveInvalid`, OSError of the file, and those of the store; then what came before
        the fault stays, without the root.
    """
    with ArchiveReader.open(path) as archive:
        return put_all(store, _root_last(archive))


def write_archive(
    file: BinaryIO, root: bytes, blocks: Iterable[tuple[bytes, bytes]]
) -> tuple[int, int]:
    """Write (cid, bytes) pairs as a CARv1 file; returns how many blocks and bytes."""
    size = file.write(entries.header(root))
    count = 0
    for cid, data in blocks:
        size += file.write(entries.section(cid, data))
        count += 1
    return count, size


def _export(path: Path, root: bytes, blocks: Iterable[tuple[bytes, bytes]]) -> tuple[int, int]:
    """`write_archive` to a file that takes its name when it is whole and durable."""
    with replacing(path, mode=0o666) as file:
        return write_archive(file, root, blocks)


def _root_last(archive: "ArchiveReader") -> Iterator[tuple[bytes, bytes]]:
    held = b""
    for cid, data in archive:
        if cid == archive.root:
            held = data
        else:
            yield cid, data
    yield archive.root, held


class ArchiveReader(Closing):
    """Yields (cid, bytes) of a CARv1 file once, in its order, every block verified."""

    def __init__(self, file: BinaryIO) -> None:
        """Read the header.

        Errors: `ArchiveInvalid`.
        """
        self._file = file
        self._offset = 0
        self.root = self._read_header()

    @classmethod
    def open(cls, path: Path) -> Self:
        """A reader of the file at `path`; close it, or use it in a `with`."""
        file = path.open("rb")
        try:
            return cls(file)
        except BaseException:
            file.close()
            raise

    def __iter__(self) -> Iterator[tuple[bytes, bytes]]:
        seen: set[bytes] = set()
        while (section := self._section(1, _SECTION_BYTES_MAX)) is not None:
            cid, data = self._split(section)
            if not matches(cid, data):
                raise ArchiveInvalid(
                    self._offset, "the bytes of a block are not those that its CID names"
                )
            if cid in seen:
                raise ArchiveInvalid(self._offset, "a block occurs twice")
            if len(seen) == ARCHIVE_BLOCKS_MAX:
                raise ArchiveInvalid(self._offset, f"more than {ARCHIVE_BLOCKS_MAX} blocks")
            seen.add(cid)
            yield cid, data
        if self.root not in seen:
            raise ArchiveInvalid(self._offset, "the root is not among the blocks")

    def close(self) -> None:
        """Close the file."""
        self._file.close()

    def _read_header(self) -> bytes:
        try:
            data = self._section(1, HEADER_BYTES_MAX)
            header = dagcbor.decode_foreign(data or b"", bytes_max=HEADER_BYTES_MAX)
        except (ArchiveInvalid, NotDagCbor, Oversized):
            raise ArchiveInvalid(0, "this is not a CAR file, or its header is damaged") from None
        roots = header.get("roots") if isinstance(header, dict) else None
        if (
            not isinstance(roots, list)
            or len(roots) != 1
            or not isinstance(roots[0], Link)
            or set(header) != {"roots", "version"}
            or type(header["version"]) is not int  # True equals 1, but is no version
            or header["version"] != 1
        ):
            raise ArchiveInvalid(0, "the header does not describe a CARv1 file with one root")
        return roots[0].cid

    def _section(self, size_min: int, size_max: int) -> bytes | None:
        """The next section, or None at the end of the file."""
        size = self._read_length()
        if size is None:
            return None
        if not size_min <= size <= size_max:
            raise ArchiveInvalid(self._offset, f"a section of {size} bytes")
        return self._read(size)

    def _split(self, section: bytes) -> tuple[bytes, bytes]:
        """The CID and the bytes of a section."""
        try:
            cid, data = split_cid(section)
        except ValueError:
            raise ArchiveInvalid(self._offset, "a block has no CID") from None
        if not is_cid(cid):
            raise ArchiveInvalid(
                self._offset, "a block has a codec or hash that nodes do not store"
            )
        return cid, data

    def _read_length(self) -> int | None:
        value = 0
        for position in range(LENGTH_BYTES_MAX):
            data = self._file.read(1)
            if not data and position == 0:
                return None
            if not data:
                raise ArchiveInvalid(self._offset, "the file ends inside a length")
            self._offset += 1
            value |= (data[0] & 0x7F) << (7 * position)
            if data[0] < 0x80:
                if data[0] == 0 and position > 0:
                    raise ArchiveInvalid(
                        self._offset, "a length is written in a longer form than needed"
                    )
                return value
        raise ArchiveInvalid(self._offset, f"a length of more than {LENGTH_BYTES_MAX} bytes")

    def _read(self, size: int) -> bytes:
        data = self._file.read(size)
        if len(data) != size:
            raise ArchiveInvalid(self._offset, f"the file ends {size - len(data)} bytes early")
        self._offset += size
        return data


def _chain_blocks(index: IndexView, first: int, last: int) -> Iterator[tuple[bytes, bytes]]:
    """Blocks and batches of a range, each CID once (empty batches are all the same)."""
    written: set[bytes] = set()
    while first <= last:
        rows = index.heights(first, last, QUERY_ROWS_MAX)
        if not rows:
            raise QueryInvalid(f"this node has no block of height {first}; ask another node")
        for row in rows:
            if row.height != first:
                raise QueryInvalid(
                    f"this node has removed the block of height {first}; ask for later ones, or "
                    "another node"
                )
            first += 1
            for cid in (row.batch, row.block):
                if cid in written:
                    continue
                data = index.blocks.get(cid)
                if data is None:
                    raise BlockMissing(cid)
                written.add(cid)
                yield cid, data
