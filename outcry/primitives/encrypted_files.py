"""Encrypted files, which only holders of the key can read.

    key, sealed = seal_file(parts)          # put `sealed` on a node; share its CID and the key
    parts = open_file(key, sealed)

The file is cut into chunks. The nonce of each is its number and whether it is the last one, so
nobody can exchange, repeat or leave out a chunk, nor cut off the end (the STREAM construction of
Hoang, Reyhanitabar, Rogaway and Vizar). Neither direction holds more than a chunk. Nodes see how
long the file is.
"""

from collections.abc import Iterable, Iterator
from secrets import token_bytes
from typing import Final

from nacl.bindings import (
    crypto_aead_xchacha20poly1305_ietf_ABYTES,
    crypto_aead_xchacha20poly1305_ietf_decrypt,
    crypto_aead_xchacha20poly1305_ietf_encrypt,
)
from nacl.exceptions import CryptoError

KEY_BYTES: Final = 32
CHUNK_BYTES: Final = 65_536  # the last chunk is shorter, perhaps empty
_TAG_BYTES: Final = crypto_aead_xchacha20poly1305_ietf_ABYTES


def seal_file(parts: Iterable[bytes]) -> tuple[bytes, Iterator[bytes]]:
    """A fresh key, and the encrypted file; `parts` may be of any length."""
    key = token_bytes(KEY_BYTES)
    return key, _seal(key, parts)


def open_file(key: bytes, sealed: Iterable[bytes]) -> Iterator[bytes]:
    """The file again; `sealed` may come in parts of any length.

    Errors: ValueError, perhaps after some chunks: then keep nothing of them.
    """
    for number, chunk in enumerate(_cut(sealed, CHUNK_BYTES + _TAG_BYTES)):
        nonce = _nonce(number, is_last=len(chunk) < CHUNK_BYTES + _TAG_BYTES)
        if len(chunk) < _TAG_BYTES:
            raise ValueError("the end of the file is missing")
        try:
            yield crypto_aead_xchacha20poly1305_ietf_decrypt(chunk, None, nonce, key)
        except CryptoError:
            raise ValueError("the file was changed, or this is not its key") from None


def _seal(key: bytes, parts: Iterable[bytes]) -> Iterator[bytes]:
    for number, chunk in enumerate(_cut(parts, CHUNK_BYTES)):
        nonce = _nonce(number, is_last=len(chunk) < CHUNK_BYTES)
        yield crypto_aead_xchacha20poly1305_ietf_encrypt(chunk, None, nonce, key)


def _nonce(number: int, *, is_last: bool) -> bytes:
    return number.to_bytes(23, "big") + bytes([is_last])


def _cut(parts: Iterable[bytes], size: int) -> Iterator[bytes]:
    """Chunks of `size` bytes, and then what is left, even if that is nothing."""
    held = bytearray()
    for part in parts:
        held += part
        while len(held) >= size:
            yield bytes(held[:size])
            del held[:size]
    yield bytes(held)
