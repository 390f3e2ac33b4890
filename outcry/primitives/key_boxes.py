"""Sealed boxes of libsodium. Each holds 32 bytes for one X25519 key, and hides its sender."""

from contextlib import suppress
from typing import Final

from nacl.exceptions import CryptoError
from nacl.public import PrivateKey, PublicKey, SealedBox

BOX_BYTES: Final = 80


def seal_box(secret: bytes, public: bytes) -> bytes | None:
    """A box for the holder of a key; None if nobody can hold that key."""
    with suppress(CryptoError):
        return bytes(SealedBox(PublicKey(public)).encrypt(secret))
    return None


def open_box(box: bytes, reader: PrivateKey) -> bytes | None:
    """The 32 bytes in a box; None if it has none for this reader."""
    with suppress(CryptoError):
        return bytes(SealedBox(reader).decrypt(box)) if len(box) == BOX_BYTES else None
    return None
