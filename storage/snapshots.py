"""Snapshots as files: one long value each, in chunks that others fetch by their CIDs.

    folder = SnapshotFolder(directory)
    snapshot = folder.write(height, head, parts)         # or, of what others have:
    snapshot = folder.begin(root, manifest)              # finds what came before an interruption
    for cid in snapshot.missing(): snapshot.put(cid, ...)
    folder.finish(snapshot)

The manifest names the chunks in their order, and is itself named by the snapshot's root:

    ["outcry/snapshot/1", height, head, bytes, [chunk, ...]]

where `head` is whatever the writer says of it, and every chunk but the last has `chunk_bytes`.
The file is a CARv1 with the manifest first, so it can be handed to anybody as it is. Where a chunk
lies in it follows from the manifest.
"""

import io
import os
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, BinaryIO, Final

from outcry.primitives.codec import Oversized
from outcry.primitives.ipfs import dagcbor, varint
from outcry.primitives.ipfs.cid import CID_BYTES, RAW, cid_of, matches
from outcry.primitives.ipfs.dagcbor import Link, NotDagCbor
from outcry.primitives.runtime.durable import sync_directory
from outcry.storage.archive import ArchiveReader, write_archive
from outcry.storage.blockstore import BLOCK_BYTES_MAX
from outcry.storage.faults import ArchiveInvalid, SnapshotMalformed

CHUNK_BYTES: Final = 262_144
CHUNKS_ITEMS_MAX: Final = 131_072  # with more they double in size, so that a manifest fits a block
SNAPSHOTS_KEPT_ITEMS: Final = 2  # older ones are removed: peers may still be reading the last one
_DOMAIN: Final = "outcry/snapshot/1"
_WHOLE, _PART = ".car", ".part"


@dataclass(frozen=True, slots=True)
class Manifest:
    """The manifest of a snapshot; `links` are the CIDs of its chunks."""

    height: int
    head: Any
    size: int
    links: tuple[bytes, ...]

    def encode(self) -> bytes:
        """Its block."""
        links = [Link(cid) for cid in self.links]
        return dagcbor.encode([_DOMAIN, self.height, self.head, self.size, links])


def chunk_bytes(size: int) -> int:
    """The length of the chunks of a value with `size` bytes."""
    return CHUNK_BYTES << (max(size - 1, 0) // (CHUNK_BYTES * CHUNKS_ITEMS_MAX)).bit_length()


def decode_manifest(data: bytes) -> Manifest:
    """Decode a snapshot's manifest.

    Errors: `SnapshotMalformed`.
    """
    try:
        value = dagcbor.decode(data, bytes_max=BLOCK_BYTES_MAX)
    except (NotDagCbor, Oversized) as fault:
        raise SnapshotMalformed(fault.sentence) from None
    match value:
        case [str(domain), int(height), head, int(size), list(links)] if (
            domain == _DOMAIN
            and height >= 0
            and len(links) == -(-size // chunk_bytes(size))
            and all(isinstance(item, Link) and item.cid[1] == RAW for item in links)
        ):
            return Manifest(height, head, size, tuple(item.cid for item in links))
    raise SnapshotMalformed("its manifest is malformed")


class Snapshot:
    """One snapshot's file, whole or on its way. Any thread may read."""

    def __init__(self, path: Path, root: bytes, manifest: Manifest, data: bytes) -> None:
        """`data` is the manifest's block. The file is there already."""
        self.path = path
        self.root = root
        self.manifest = manifest
        self._data = data
        self._places: dict[bytes, tuple[int, int]] = {}  # offset and size of each chunk
        at, left = len(_beginning(root, data)), manifest.size
        for cid in manifest.links:
            size = min(chunk_bytes(manifest.size), left)
            left -= size
            if cid not in self._places:  # a CAR file holds each block once
                at += len(varint.encode(CID_BYTES + size)) + CID_BYTES
                self._places[cid] = (at, size)
                at += size

    def get(self, cid: bytes) -> bytes | None:
        """One of its blocks; None for another one, and for one that is missing or damaged."""
        if cid == self.root:
            return self._data
        place = self._places.get(cid)
        if place is None:
            return None
        at, size = place
        try:
            with self.path.open("rb") as file:
                file.seek(at)
                data = file.read(size)
        except OSError:
            return None  # a newer one has taken its place while peers were reading it
        return data if matches(cid, data) else None

    def size_of(self, cid: bytes) -> int:
        """The bytes of one of its chunks."""
        return self._places[cid][1]

    def missing(self) -> list[bytes]:
        """The chunks that have not come yet; reads all that have."""
        return [cid for cid in self._places if self.get(cid) is None]

    def put(self, cid: bytes, data: bytes) -> None:
        """Take a chunk. Errors: `SnapshotMalformed` for what is none of its own."""
        at, size = self._places.get(cid, (0, -1))
        if len(data) != size or not matches(cid, data):
            raise SnapshotMalformed("a chunk does not belong to it")
        with self.path.open("r+b") as file:
            file.seek(at - CID_BYTES - len(varint.encode(CID_BYTES + size)))
            file.write(varint.encode(CID_BYTES + size) + cid + data)

    def read(self) -> bytes:
        """The whole value. Errors: `SnapshotMalformed` where a chunk is missing or damaged."""
        return self.open().read()

    def open(self) -> BinaryIO:
        """The value as a stream, which raises the errors of `read`."""
        return io.BufferedReader(_Value(self))


class _Value(io.RawIOBase):
    """Reads a snapshot's chunks in order, each verified."""

    def __init__(self, snapshot: Snapshot) -> None:
        self._snapshot = snapshot
        self._links = iter(snapshot.manifest.links)
        self._chunk = io.BytesIO()

    def readable(self) -> bool:
        return True

    def readinto(self, target: Any) -> int:
        while not (size := self._chunk.readinto(target)) and (cid := next(self._links, None)):
            if (chunk := self._snapshot.get(cid)) is None:
                raise SnapshotMalformed(f"{self._snapshot.path.name} is damaged; remove it")
            self._chunk = io.BytesIO(chunk)
        return size


class SnapshotFolder:
    """The newest snapshots of one node. One thread writes at a time."""

    def __init__(self, directory: Path) -> None:
        """Make the directory if there is none."""
        directory.mkdir(parents=True, exist_ok=True)
        self.directory = directory
        found = (_open(path) for path in sorted(directory.glob("*" + _WHOLE)))
        self._whole = [item for item in found if item is not None]

    def __iter__(self) -> Iterator[Snapshot]:
        """The newest first."""
        return reversed(self._whole)

    def get(self, cid: bytes) -> bytes | None:
        """A block of any of them, verified."""
        found = (item.get(cid) for item in tuple(self._whole))
        return next((data for data in found if data is not None), None)

    def write(self, height: int, head: Any, parts: Iterable[bytes | Path]) -> Snapshot:
        """Keep the value that `parts` are together, bytes and contents of files.

        Errors: OSError of the files.
        """
        parts = list(parts)
        size = sum(len(part) if isinstance(part, bytes) else part.stat().st_size for part in parts)
        links = [cid_of(chunk, RAW) for chunk in _chunks(parts, chunk_bytes(size))]
        data = Manifest(height, head, size, tuple(links)).encode()
        snapshot = self.begin(cid_of(data), data)
        known: set[bytes] = set()
        try:
            for cid, chunk in zip(links, _chunks(parts, chunk_bytes(size)), strict=True):
                if cid not in known:
                    snapshot.put(cid, chunk)
                    known.add(cid)
            return self.finish(snapshot)
        except OSError:
            self._forget_parts()  # others need the room more
            raise

    def begin(self, root: bytes, data: bytes) -> Snapshot:
        """One whose chunks are still to come; `data` is the block of its manifest.

        Chunks that came before an interruption are there again, and one that somebody has put into
        the directory is whole.
        Errors: `SnapshotMalformed`.
        """
        if not matches(root, data):
            raise SnapshotMalformed("its manifest is not what its CID names")
        manifest = decode_manifest(data)
        for known in self._whole:
            if known.root == root:
                return known
        path = self.directory / f"{manifest.height:012}{_PART}"
        snapshot = _open(path)
        if snapshot is None or snapshot.root != root:
            self._forget_parts()
            path.write_bytes(_beginning(root, data))
            snapshot = Snapshot(path, root, manifest, data)
        return snapshot

    def _forget_parts(self) -> None:
        for left in self.directory.glob("*" + _PART):
            left.unlink()

    def finish(self, snapshot: Snapshot) -> Snapshot:
        """Keep one that has all its chunks, durably, and remove old ones."""
        path = snapshot.path.with_suffix(_WHOLE)
        with snapshot.path.open("rb") as file:
            os.fsync(file.fileno())
        os.replace(snapshot.path, path)
        sync_directory(self.directory)
        snapshot.path = path
        kept = [item for item in self._whole if item.path != path]
        self._whole = sorted([*kept, snapshot], key=lambda item: item.manifest.height)
        while len(self._whole) > SNAPSHOTS_KEPT_ITEMS:
            self._whole.pop(0).path.unlink(missing_ok=True)
        return snapshot

    def drop(self, snapshot: Snapshot) -> None:
        """Remove one that turned out to be of no use."""
        self._whole = [item for item in self._whole if item is not snapshot]
        snapshot.path.unlink(missing_ok=True)


def _beginning(root: bytes, data: bytes) -> bytes:
    """What a file has before its first chunk."""
    file = io.BytesIO()
    write_archive(file, root, [(root, data)])
    return file.getvalue()


def _open(path: Path) -> Snapshot | None:
    """The snapshot in a file; None where there is none, or not even a manifest."""
    try:
        with ArchiveReader.open(path) as archive:
            root, data = next(iter(archive), (b"", b""))
            if root == archive.root:
                return Snapshot(path, root, decode_manifest(data), data)
    except (OSError, ArchiveInvalid, SnapshotMalformed):
        pass
    return None


def _chunks(parts: Iterable[bytes | Path], length: int) -> Iterator[bytes]:
    """The contents of `parts` in chunks, as if they were one."""
    held = b""
    for part in parts:
        with io.BytesIO(part) if isinstance(part, bytes) else part.open("rb") as file:
            while data := file.read(length - len(held)):
                held += data
                if len(held) == length:
                    yield held
                    held = b""
    if held:
        yield held
