"""The routes for the documents and files of the bundles that the state names."""

import re
from collections.abc import AsyncIterator
from contextlib import ExitStack
from typing import Final

import trio
from msgspec import Struct
from starlette.responses import Response

from outcry.answers.parameters import GivenCid, GivenNumber
from outcry.answers.queries import Nothing
from outcry.features.marketplace.service.documents import Resolved
from outcry.features.marketplace.service.faults import BundledFileDiffers
from outcry.features.marketplace.service.picture_headers import picture_type
from outcry.features.marketplace.service.references import Reference
from outcry.features.marketplace.service.service import CatalogService, marketplace_of
from outcry.features.marketplace.types.documents import BundledFile
from outcry.features.marketplace.types.terms import PICTURES_ITEMS_MAX
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.route import JSON, Call, Media, Route
from outcry.node.api.routes.files import BYTES_MEDIA
from outcry.node.api.sending import LongAnswer
from outcry.node.api.texts import cid_bytes
from outcry.node.faults import Denied, NotFound
from outcry.primitives.ipfs.cid import to_text
from outcry.primitives.ipfs.unixfs import Cutter

CACHE_S: Final = 86_400  # no longer, so that a proxy follows the deny list
PIECE_BYTES: Final = 262_144  # are read before any is sent; a picture's header must be in the first
SMALL_BYTES_MAX: Final = 65_536  # of a file that stays in memory, such as a thumbnail
SMALL_FILES_MAX: Final = 256
NAME_CHARS_MAX: Final = 80
_ENDINGS: Final = frozenset({"pdf", "txt", "zip", "jpg", "jpeg", "png", "webp", "mp3", "mp4"})
_HEADERS: Final = {
    "cache-control": f"public, max-age={CACHE_S}, immutable",
    "content-security-policy": "default-src 'none'; sandbox",
}


class BundleQuery(Struct, frozen=True, forbid_unknown_fields=True):
    cid: GivenCid


class BundledFileQuery(Struct, frozen=True, forbid_unknown_fields=True):
    cid: GivenCid
    index: GivenNumber


async def read_bundle_document(call: Call[BundleQuery, Nothing]) -> Response:
    """Return the document of a bundle. Errors: those of `_resolve`."""
    _, found = await _resolve(call.node, call.parameters.cid)
    return Response(found.line, media_type=JSON, headers=_HEADERS)


async def read_bundled_file(call: Call[BundledFileQuery, Nothing]) -> Response:
    """Return a picture or an attachment of a bundle.

    A bundle has the document and the files of a listing, a bought revision or a profile. The index
    counts thumbnail, pictures and attachments, from 0, and caches can keep an answer for 24 hours.
    Sealed notes and deliveries come from `GET /v1/files/{cid}`.

    A picture is served only if its header says JPEG, PNG or WebP, no animation, and at most 4,096
    pixels each way. Without premium, a listing shows 12 of them. Others answer E404. Other
    attachments are downloads with names in ASCII, and an unusual ending becomes `.bin`. A file that
    differs from its CID answers E395; for a large one the connection ends early.

    Errors: `BundledFileDiffers`, `TooManyRequests`, `NotReady`, and those of `_resolve`.
    """
    node, index = call.node, call.parameters.index
    with ExitStack() as held:
        held.enter_context(node.service(CatalogService).files.take(call.client))
        uses, found = await _resolve(node, call.parameters.cid)
        files = found.document.files if found.document else []
        pictures_end = len(files) - len(found.listing.attachments)
        free_end = bool(found.listing.thumbnail) + PICTURES_ITEMS_MAX
        if index >= len(files) or (
            free_end <= index < pictures_end and not _is_premium(node, uses)
        ):
            raise NotFound(f"the bundle shows no file {index}; see its document")
        file, start = files[index], len(found.line) + sum(one.size for one in files[:index])
        if start + file.size > uses[0].file.size:
            raise BundledFileDiffers
        content = _Content(node, file)
        await content.open(uses[0].file.cid, start)
        media = picture_type(content.piece)
        if media is None and index < pictures_end:  # an <img> would decode it, whatever its type
            raise NotFound(
                "this is not a picture that a node shows; ask its author for a smaller one"
            )
        name = harmless_name(file.name)
        answer = LongAnswer(content.pieces(), file.size, held.pop_all(), media or BYTES_MEDIA, name)
    answer.headers.update(_HEADERS | ({"content-disposition": "inline"} if media else {}))
    return answer


def harmless_name(name: str) -> str:
    """A stranger's name for a file, in ASCII, and with an ending that no system executes."""
    stem, _, ending = name.rpartition(".")
    if ending.lower() not in _ENDINGS:
        stem, ending = name, "bin"
    stem = re.sub("[^A-Za-z0-9]+", "-", stem)[:NAME_CHARS_MAX].strip("-")
    return f"{stem or 'file'}.{ending.lower()}"


async def _resolve(node: NodeInterface, text: str) -> tuple[list[Reference], Resolved]:
    """The references by which a bundle may be shown, and its document.

    Errors: `BadRequest`, `NoMarketplace`, `CatalogBehind`, `NotFound`, `Denied`.
    """
    cid, _ = cid_bytes(text), marketplace_of(node)
    catalog = await node.service(CatalogService).catalog()
    await catalog.await_bundles([cid])
    uses, found = catalog.public(cid), Resolved()
    if uses:
        use = next((one for one in uses if not node.deny_list.denies_seller(one.author)), uses[0])
        found = (await catalog.documents([use]))[use]
    if found.is_denied:
        raise Denied("this file")
    if found.document is None:
        raise NotFound("this node has no public bundle with this CID; read its listing again")
    return uses, found


def _is_premium(node: NodeInterface, uses: list[Reference]) -> bool:
    listings = filter(None, (marketplace_of(node).listings.by_number.get(u.listing) for u in uses))
    return any(listing.premium_until_ms > node.exchange.time_ms for listing in listings)


class _Content:
    """The bytes of a bundled file, a `piece` at a time. The last comes only if all fit its CID."""

    piece = b""

    def __init__(self, node: NodeInterface, file: BundledFile) -> None:
        self._node, self._file, self._cutter, self._left = node, file, Cutter(), file.size

    async def open(self, bundle: bytes, start: int) -> None:
        """Read the first piece. Errors: `BundledFileDiffers`, those of `Downloads.open`."""
        file, recent = self._file, self._node.service(CatalogService).small_files
        if file.cid in recent and len(recent[file.cid]) == file.size:
            self.piece, self._left = recent.pop(file.cid), 0
        else:
            self._download = await self._node.downloads.open(
                bundle, range(start, start + file.size)
            )
            await self._advance()
        if file.size <= SMALL_BYTES_MAX:
            recent[file.cid] = self.piece
            if len(recent) > SMALL_FILES_MAX:
                recent.popitem(last=False)

    async def pieces(self) -> AsyncIterator[bytes]:
        """All pieces in order. Errors: those of `open`."""
        yield self.piece
        while self._left:
            await self._advance()
            yield self.piece

    async def _advance(self) -> None:
        self.piece = b""
        while len(self.piece) < PIECE_BYTES and (more := await self._download.read()):
            self.piece += more
        self.piece = self.piece[: self._left]
        self._left -= len(self.piece)
        await trio.to_thread.run_sync(self._check)

    def _check(self) -> None:
        list(self._cutter.add(self.piece))
        if not self._left and to_text(list(self._cutter.finish())[-1][0]) != self._file.cid:
            raise BundledFileDiffers


FILE_ROUTES = [
    Route(
        "GET",
        "/v1/shop/bundles/{cid}/document",
        "The document of a listing or a profile",
        read_bundle_document,
        Media(JSON),
        BundleQuery,
    ),
    Route(
        "GET",
        "/v1/shop/bundles/{cid}/files/{index}",
        "A picture or an attachment of a listing or a profile",
        read_bundled_file,
        Media(BYTES_MEDIA),
        BundledFileQuery,
    ),
]
