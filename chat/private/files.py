"""The encrypted files of private groups, which share a file's CID and key as `Attach`."""

from collections.abc import Iterable, Iterator

from outcry.chat.faults import Unreadable
from outcry.primitives import encrypted_files
from outcry.primitives.encrypted_files import CHUNK_BYTES as CHUNK_BYTES
from outcry.primitives.encrypted_files import seal_file as seal_file


def open_file(key: bytes, sealed: Iterable[bytes]) -> Iterator[bytes]:
    """The decrypted file; `sealed` may come in parts of any length.

    Errors: `Unreadable`, perhaps after some chunks: then keep nothing of them.
    """
    try:
        yield from encrypted_files.open_file(key, sealed)
    except ValueError as error:
        raise Unreadable(str(error)) from None
