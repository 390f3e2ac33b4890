"""Uploads files to a node, and verifies downloaded ones.

A file's CID is computed here, before it is sent and after it came. So no node can keep another file
than was meant, or pass one off as what was asked for.
"""

from collections.abc import AsyncIterator, Awaitable, Callable
from functools import partial
from pathlib import Path
from typing import BinaryIO, Final, TypeVar

import trio

from outcry.answers.files import FileView
from outcry.client.faults import (
    ClientFault,
    FileUnproven,
    NodeMisbehaved,
    NodeUnreachable,
    RefusedByNode,
)
from outcry.client.logs import get_logger
from outcry.client.transport.http import Nodes, bounded
from outcry.primitives.ipfs.cid import RAW, cid_of, codec_of, from_text
from outcry.primitives.ipfs.pieces import PieceTree
from outcry.primitives.ipfs.unixfs import UNIXFS_V0, UNIXFS_V1, UNIXFS_V1_2025, Cutter, Profile
from outcry.primitives.runtime.durable import replacing

log = get_logger(__name__)

PIECE_BYTES: Final = 1_048_576  # read, hashed or written at a time
FILE_BYTES_MAX: Final = 10_000_000_000  # a node that sends more is not listened to
CHUNK_BYTES_MAX: Final = 8_388_608  # a longer file is none of a single chunk
_PROFILES: Final = (UNIXFS_V1, UNIXFS_V0, UNIXFS_V1_2025)
_MEDIA: Final = "application/octet-stream"
_NOT_HERE: Final = 404  # another node may know who has it
_SERVER_ERRORS: Final = 500

Progress = Callable[[int, int], None]
"""Hears how many bytes of how many are done."""
Sign = Callable[[bytes, int], bytes]
"""Signs the request to keep the file with this CID and this size."""
Locate = Callable[[str], Awaitable[str]]
"""Gives the URL of a file at an endpoint, if that is not the usual one."""
T = TypeVar("T")


def no_progress(_done: int, _total: int) -> None:
    """Ignores the progress."""


async def put(nodes: Nodes, path: Path, sign: Sign, progress: Progress) -> FileView:
    """Send a file to the first node that keeps it.

    Errors: OSError where it cannot be read; `RefusedByNode`, `NodeUnreachable`, `NodeMisbehaved`.
    """
    with path.open("rb") as file:
        cid, size = await trio.to_thread.run_sync(identify, file, UNIXFS_V1)

        async def pieces() -> AsyncIterator[bytes]:
            file.seek(0)
            while piece := await trio.to_thread.run_sync(file.read, PIECE_BYTES):
                yield piece
                progress(file.tell(), size)

        async def ask(endpoint: str) -> FileView:
            request = nodes.stream(
                "POST",
                endpoint + "/v1/files",
                parameters={"request": "0x" + sign(cid, size).hex()},
                headers={"Content-Type": _MEDIA, "Content-Length": str(size)},
                content=pieces(),
            )
            async with request as response:
                return (await bounded(response, endpoint)).read(FileView)

        return await _first(nodes, ask)


async def get(
    nodes: Nodes, cid: str, path: Path, progress: Progress, locate: Locate | None = None
) -> int:
    """Write the file that `cid` names to `path` once all of it is here; its size.

    Errors: ValueError for the text of no CID; OSError where it cannot be written; `RefusedByNode`,
    `NodeUnreachable`, `NodeMisbehaved`, `FileUnproven`.
    """
    root = from_text(cid)
    partial = path.with_name(f".{path.name}.part")

    async def ask(endpoint: str) -> int:
        url = await locate(endpoint) if locate else f"{endpoint}/v1/files/{cid}"
        with partial.open("w+b") as file:
            request = nodes.stream("GET", url, headers={"Accept-Encoding": "identity"})
            async with request as response:
                total = int(response.headers.get("Content-Length", "0"))
                progress(0, total)
                async for piece in response.aiter_raw(PIECE_BYTES):
                    await trio.to_thread.run_sync(file.write, piece)
                    progress(file.tell(), total)
                    if file.tell() > FILE_BYTES_MAX:
                        raise NodeMisbehaved(endpoint, f"more than {FILE_BYTES_MAX} bytes")
            if not await trio.to_thread.run_sync(_is_named, file, root):
                raise FileUnproven(endpoint, cid)
            return file.tell()

    try:
        size = await _first(nodes, ask)
        partial.replace(path)
    finally:
        partial.unlink(missing_ok=True)
    return size


def decrypt(path: Path, key: bytes) -> int:
    """Replace an encrypted file by what is in it, or remove it; its size then. Blocks.

    Errors: `Unreadable`, OSError.
    """
    # They load the libraries of private rooms.
    from outcry.chat.faults import Unreadable
    from outcry.chat.private import open_file

    try:
        with replacing(path) as target, path.open("rb") as sealed:  # Windows replaces no open file
            target.writelines(open_file(key, iter(partial(sealed.read, PIECE_BYTES), b"")))
            return target.tell()
    except Unreadable:
        path.unlink()
        raise


def measure(path: Path) -> tuple[bytes, int, bytes]:
    """CID and size of a file, and the root of the tree over its pieces. Blocks. Errors: OSError."""
    tree = PieceTree()
    with path.open("rb") as file:
        cid, size = identify(file, UNIXFS_V1, tree.add)
    return cid, size, tree.finish()


async def _first(nodes: Nodes, ask: Callable[[str], Awaitable[T]]) -> T:
    """The answer of the first endpoint that can give it; otherwise the error of the last one."""
    problem: ClientFault | None = None
    for endpoint in list(nodes.endpoints):
        try:
            return await ask(endpoint)
        except RefusedByNode as fault:
            if fault.status < _SERVER_ERRORS and fault.status != _NOT_HERE:
                raise
            problem = fault
        except (NodeUnreachable, NodeMisbehaved, FileUnproven) as fault:
            problem = fault
        log.debug("file_refused", endpoint=endpoint, code=problem.code, reason=problem.sentence)
    assert problem is not None, "there is always an endpoint"
    raise problem


def identify(
    file: BinaryIO, profile: Profile, hear: Callable[[bytes], None] = lambda _: None
) -> tuple[bytes, int]:
    """The CID of a file under a profile, and its size; `hear` gets its bytes. Blocks."""
    file.seek(0)
    cutter = Cutter(profile)
    while piece := file.read(PIECE_BYTES):
        hear(piece)
        for _ in cutter.add(piece):
            pass
    *_, (root, _) = cutter.finish()
    return root, cutter.size


def profile_of(file: BinaryIO, root: bytes) -> Profile | None:
    """The profile under which a file has the CID `root`, if there is one. Blocks."""
    return next((one for one in _PROFILES if identify(file, one)[0] == root), None)


def _is_named(file: BinaryIO, root: bytes) -> bool:
    """Whether `root` is the CID of a file, however it was cut; at its end afterwards."""
    if profile_of(file, root):
        return True
    if codec_of(root) != RAW or file.tell() > CHUNK_BYTES_MAX:
        return False
    file.seek(0)
    return cid_of(file.read(), RAW) == root
