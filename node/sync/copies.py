"""Reads blocks and batches by height from a copy of the chain that no node serves.

A copy is a folder of segments, on a disk or behind a URL, or a batch with all that it links to,
behind an IPFS gateway. Everything is checked against its CID here. Whether those CIDs belong to the
chain is decided by the certificates, as it is for the answers of peers.

A remote copy has a folder of `hints`, with which a restarted node continues where it was.

Nodes can have different CIDs for one batch, so a batch's CID has to be the one that the copied
archive shows. Links are first followed back to the genesis, and `archive_cannot_catch_up` means
nothing meanwhile. `source_failed` is normal at the end of a copy.
"""

import io
import os
import re
from contextlib import suppress
from pathlib import Path
from typing import Final, Literal, Protocol
from zlib import crc32

import httpx
import structlog
import trio

from outcry.node.execution.batch import BATCH_BYTES_MAX, NotABatch, decode_batch
from outcry.primitives.ipfs.cid import (
    CID_BYTES,
    DAG_CBOR,
    codec_of,
    from_text,
    is_cid,
    matches,
    to_text,
)
from outcry.storage import ArchiveReader
from outcry.storage.faults import ArchiveInvalid, SourceUnusable

FILE_BYTES_MAX: Final = 256 << 20  # of a segment; the rest is not read
HELD_SEGMENTS_MAX: Final = 2  # in memory: blocks are read ahead of their batches
WALK_HEIGHTS: Final = 250  # the links of so many batches are saved together
_LINKS_BYTES: Final = 2 * CID_BYTES + 4  # of one height: its block, its batch, and a checksum

log = structlog.get_logger(__name__)

Part = Literal["block", "batch"]
_Segment = dict[int, dict[Part, bytes]]


class Copy(Protocol):
    """A copy of the chain. Only one task may use it at a time."""

    async def read(self, height: int, part: Part) -> bytes:
        """Return the block or the batch of a height. Errors: `RemoteFault`, OSError."""


def open_copy(place: str | Path, hints: Path, http: httpx.AsyncClient, network: bytes) -> Copy:
    """Return the copy at a URL or in a local folder."""
    if isinstance(place, str):
        gateway, _, name = place.rpartition("/ipfs/")
        with suppress(ValueError):
            if codec_of(root := from_text(name)) == DAG_CBOR:
                return LinkedBatches(gateway, root, hints, http, network)
    return SegmentFolder(place, hints, http, network)


class SegmentFolder:
    """CAR files that are named after their first heights, so each tells the name of the next.

    A URL cannot be listed. Its hints are empty files with the names that were found there.
    """

    def __init__(
        self, place: str | Path, hints: Path, http: httpx.AsyncClient, network: bytes
    ) -> None:
        self._place = place
        self._hints = hints
        self._http = http
        self._network = network
        self._held: list[_Segment] = []

    async def read(self, height: int, part: Part) -> bytes:
        for segment in self._held:
            if height in segment:
                return segment[height][part]
        if any(height - 1 in segment for segment in self._held):
            first = height
        else:
            first = await trio.to_thread.run_sync(self._nearest_start, height)
        while height not in (segment := await self._load(first)):
            first += len(segment)
        return segment[height][part]

    def _nearest_start(self, height: int) -> int:
        folder = self._place if isinstance(self._place, Path) else self._hints
        names = (path.stem for path in folder.glob("*.car"))
        starts = [int(name) for name in names if re.fullmatch(r"\d{12}", name)]
        if isinstance(self._place, Path):
            _check_folder(folder, starts, height)
        return max((start for start in starts if start <= height), default=1)

    async def _load(self, first: int) -> _Segment:
        name = f"{first:012}.car"
        if isinstance(self._place, Path):
            async with await trio.open_file(self._place / name, "rb") as file:
                data = await file.read(FILE_BYTES_MAX)
        else:
            data = await _download(self._http, f"{self._place}/{name}", FILE_BYTES_MAX)
        segment = await trio.to_thread.run_sync(self._parse, data, first)
        if not segment:
            raise SourceUnusable(f"{name} does not have height {first} of this network")
        if isinstance(self._place, str):
            await trio.Path(self._hints).mkdir(parents=True, exist_ok=True)
            await trio.Path(self._hints, name).touch()
        self._held = [segment, *self._held][:HELD_SEGMENTS_MAX]
        log.info("segment_fetched", source=str(self._place), first=first, heights=len(segment))
        return segment

    def _parse(self, data: bytes, first: int) -> _Segment:
        """Return the consecutive heights from `first` on, as far as the file is intact."""
        blocks: dict[bytes, bytes] = {}
        try:
            blocks.update(iter(ArchiveReader(io.BytesIO(data))))
        except ArchiveInvalid as fault:
            log.warning("source_damaged", source=str(self._place), first=first, why=fault.sentence)
        segment: _Segment = {}
        for wire in (wire for cid, wire in blocks.items() if codec_of(cid) == DAG_CBOR):
            with suppress(NotABatch):
                batch = decode_batch(wire, self._network)
                if batch.height == first + len(segment) and batch.block in blocks:
                    segment[batch.height] = {"block": blocks[batch.block], "batch": wire}
        return segment


class LinkedBatches:
    """The batch `root` and all before it, fetched by CID from an IPFS gateway.

    Links lead backwards, but blocks are executed forwards. So the links are followed once, and the
    hints are a file with the CIDs of each height, the newest first.
    """

    def __init__(
        self, gateway: str, root: bytes, hints: Path, http: httpx.AsyncClient, network: bytes
    ) -> None:
        self._gateway = gateway
        self._root = root
        self._path = hints / "links"
        self._http = http
        self._network = network
        self._newest: int | None = None

    async def read(self, height: int, part: Part) -> bytes:
        if self._newest is None:
            self._newest = decode_batch(await self._get(self._root), self._network).height
        if height > self._newest:
            raise SourceUnusable(f"it ends at height {self._newest}")
        depth = self._newest - height
        while True:
            count, block, batch = await trio.to_thread.run_sync(self._saved, depth + 1)
            if count > depth:
                return await self._get(block if part == "block" else batch)
            await self._walk(batch, max(0, count - 1), depth)

    async def _walk(self, cid: bytes, start: int, depth: int) -> None:
        """Follow and save some links towards `depth`, from the batch at the depth `start`."""
        links = bytearray()
        for reached in range(start, min(depth, start + WALK_HEIGHTS) + 1):
            batch = decode_batch(await self._get(cid), self._network)
            if batch.height + reached != self._newest or not is_cid(batch.block):
                raise SourceUnusable(f"its batches do not form a chain at height {batch.height}")
            links += _with_checksum(batch.block + cid)
            cid = batch.previous or cid
        await trio.to_thread.run_sync(self._save, start, bytes(links))
        log.info("following_links", source=self._gateway, height=batch.height)

    def _saved(self, wanted: int) -> tuple[int, bytes, bytes]:
        """Return how many of `wanted` heights are saved, and the block and batch of the last.

        Damaged ones count as missing, so the file needs no flush.
        """
        with suppress(FileNotFoundError), self._path.open("rb") as file:
            for count in range(min(wanted, file.seek(0, os.SEEK_END) // _LINKS_BYTES), 0, -1):
                file.seek((count - 1) * _LINKS_BYTES)
                saved = file.read(_LINKS_BYTES)
                block, batch = saved[:CID_BYTES], saved[CID_BYTES : 2 * CID_BYTES]
                if saved == _with_checksum(block + batch):
                    return count, block, batch
        return 0, b"", self._root

    def _save(self, start: int, links: bytes) -> None:
        self._path.parent.mkdir(parents=True, exist_ok=True)
        self._path.touch()
        with self._path.open("r+b") as file:
            file.seek(start * _LINKS_BYTES)
            file.write(links)

    async def _get(self, cid: bytes) -> bytes:
        url = f"{self._gateway}/ipfs/{to_text(cid)}?format=raw"
        if not matches(cid, data := await _download(self._http, url, BATCH_BYTES_MAX)):
            raise SourceUnusable(f"its answer for {to_text(cid)} does not match that CID")
        return data


def _with_checksum(data: bytes) -> bytes:
    return data + crc32(data).to_bytes(4)


def _check_folder(folder: Path, starts: list[int], height: int) -> None:
    """Raise `SourceUnusable` unless one of a folder's segments begins at `height` or before."""
    if not folder.is_dir():
        raise SourceUnusable(f"{folder} is not a folder")
    if not os.access(folder, os.R_OK):
        raise SourceUnusable(f"the node's user may not read {folder}")
    if not starts:
        raise SourceUnusable(
            f"{folder} has no segments, which are the files in an archive's data/index.db-segments"
        )
    if min(starts) > height:
        raise SourceUnusable(
            f"{folder} begins at height {min(starts)}, but height {height} is needed"
        )


async def _download(http: httpx.AsyncClient, url: str, bytes_max: int) -> bytes:
    """Return the body at `url`, cut off after about `bytes_max`. Errors: `SourceUnusable`."""
    await trio.lowlevel.checkpoint_if_cancelled()  # a node that stops has closed `http`
    body = io.BytesIO()
    try:
        async with http.stream("GET", url, headers={"Accept-Encoding": "identity"}) as response:
            if response.status_code != httpx.codes.OK:
                raise SourceUnusable(f"{url} answers with status {response.status_code}")
            async for data in response.aiter_raw():
                body.write(data)
                if body.tell() > bytes_max:
                    break
    except (httpx.HTTPError, httpx.InvalidURL, UnicodeError) as error:
        raise SourceUnusable(f"{type(error).__name__} at {url}") from None
    return body.getvalue()
