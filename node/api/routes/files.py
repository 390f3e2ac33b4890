"""Routes about files: what an account keeps here, and reading any file that IPFS names."""

from collections.abc import AsyncIterator
from contextlib import ExitStack
from typing import Final

import msgspec
from starlette.responses import Response

from outcry.answers.files import Files, FileView, Removed
from outcry.answers.parameters import GivenCid, GivenHex, GivenHex20
from outcry.answers.queries import Nothing
from outcry.node.api.route import Call, Media, Route
from outcry.node.api.sending import LongAnswer
from outcry.node.api.texts import cid_bytes, hexed, unhexed
from outcry.node.files.uploads import KeptFile
from outcry.primitives.ipfs.cid import to_text

BYTES_MEDIA: Final = "application/octet-stream"
KEEP_DEADLINE_S: Final = (
    86_400.0  # for the largest files; `node.files.uploads` has one for each size
)


class AccountQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    account: GivenHex20


class FileQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    cid: GivenCid


class KeepQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """`request`: a signed `KeepFile`, its canonical bytes in hex."""

    request: GivenHex


class RemoveQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """`request`: a signed `RemoveFile`, its canonical bytes in hex."""

    cid: GivenCid
    request: GivenHex


def file_view(kept: KeptFile) -> FileView:
    return FileView(to_text(kept.cid), kept.name, kept.size)


async def list_files(call: Call[AccountQuery, Nothing]) -> Files:
    account, files = unhexed(call.parameters.account), call.node.files
    found = await call.services.read(files.of_account, account)
    used = sum(kept.bytes for kept in found)
    return Files(hexed(account), [file_view(kept) for kept in found], used, files.space(account))


async def read_file(call: Call[FileQuery, Nothing]) -> Response:
    """The bytes of a file.

    Errors: `BadRequest`, `NotFound`, `FileInvalid`, `TooManyRequests`, `NotReady`.
    """
    cid = cid_bytes(call.parameters.cid)
    with ExitStack() as held:
        held.enter_context(call.services.files.take(call.client))
        download = await call.node.downloads.open(cid)
        pieces, size = download.pieces(), download.size
        answer = LongAnswer(pieces, size, held.pop_all(), BYTES_MEDIA, to_text(cid))
    answer.headers["cache-control"] = "public, max-age=31536000, immutable"
    return answer


async def keep_file(call: Call[KeepQuery, AsyncIterator[bytes]]) -> FileView:
    """Take a file. Errors: those of `node.files.uploads.Files.keep`."""
    return file_view(await call.node.files.keep(unhexed(call.parameters.request), call.body))


async def remove_file(call: Call[RemoveQuery, Nothing]) -> Removed:
    """Let go of a file. Errors: `BadRequest`, and those of `node.files.uploads.Files.remove`."""
    cid = cid_bytes(call.parameters.cid)
    await call.node.files.remove(unhexed(call.parameters.request), cid)
    return Removed(to_text(cid))


_FILE = "/v1/files/{cid}"
FILE_ROUTES = [
    Route(
        "GET",
        "/v1/files",
        "The files that an account stores on this node",
        list_files,
        Files,
        AccountQuery,
    ),
    Route(
        "POST",
        "/v1/files",
        "Store a file on this node",
        keep_file,
        FileView,
        KeepQuery,
        body=Media(BYTES_MEDIA),
        deadline_s=KEEP_DEADLINE_S,
    ),
    Route(
        "GET",
        _FILE,
        "The bytes of a file, from this node or its peers",
        read_file,
        Media(BYTES_MEDIA),
        FileQuery,
    ),
    Route("DELETE", _FILE, "Remove a file from this node", remove_file, Removed, RemoveQuery),
]
