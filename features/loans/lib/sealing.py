"""The boxes in which watch keys and the secrets of positions travel: sealed boxes of libsodium.

Each holds 32 bytes for one X25519 key, and shows nothing of its sender. Anybody can seal anything,
so what comes out is compared with a public key or a leaf.
"""

from contextlib import suppress

from nacl.exceptions import CryptoError
from nacl.public import PrivateKey, PublicKey, SealedBox

from outcry.primitives.bn254.field import from_word, is_scalar, to_word
from outcry.primitives.notes.formulas import position_of
from outcry.primitives.notes.operations import NO_COLLATERAL, SEALED_BYTES, Opening

NOTHING_SEALED = bytes(SEALED_BYTES)


def seal(secret: bytes, public: bytes) -> bytes:
    """A box for the holder of a key; `NOTHING_SEALED` if nobody can hold that key."""
    with suppress(CryptoError):
        return bytes(SealedBox(PublicKey(public)).encrypt(secret))
    return NOTHING_SEALED


def open_key(sealed: bytes, reader: PrivateKey, public: bytes) -> PrivateKey | None:
    """The secret of the key `public`, if a box has it for this reader."""
    secret = _open(sealed, reader)
    key = None if secret is None else PrivateKey(secret)
    return key if key is not None and bytes(key.public_key) == public else None


def open_position(opening: Opening, key: PrivateKey) -> int | None:
    """The secret z, if the box has it and the leaf is an empty position with it."""
    secret = _open(opening.sealed, key)
    if secret is None or not is_scalar(secret) or first_leaf(from_word(secret)) != opening.leaf:
        return None
    return from_word(secret)


def first_leaf(secret: int) -> bytes:
    """That of a new position with this z."""
    return to_word(position_of(NO_COLLATERAL, 0, secret, 0))


def _open(sealed: bytes, reader: PrivateKey) -> bytes | None:
    with suppress(CryptoError):
        return bytes(SealedBox(reader).decrypt(sealed))
    return None
