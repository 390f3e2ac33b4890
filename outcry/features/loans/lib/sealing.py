"""The boxes in which watch keys and the secrets of positions travel: sealed boxes of libsodium.

Each holds 32 bytes for one X25519 key, and shows nothing of its sender. Anybody can seal anything,
so what comes out is compared with a public key or a leaf.
"""

from nacl.public import PrivateKey

from outcry.primitives.bn254.field import from_word, is_scalar, to_word
from outcry.primitives.key_boxes import open_box, seal_box
from outcry.primitives.notes.formulas import position_of
from outcry.primitives.notes.operations import NO_COLLATERAL, SEALED_BYTES, Opening

NOTHING_SEALED = bytes(SEALED_BYTES)


def seal(secret: bytes, public: bytes) -> bytes:
    """A box for the holder of a key; `NOTHING_SEALED` if nobody can hold that key."""
    return seal_box(secret, public) or NOTHING_SEALED


def open_key(sealed: bytes, reader: PrivateKey, public: bytes) -> PrivateKey | None:
    """The secret of the key `public`, if a box has it for this reader."""
    secret = open_box(sealed, reader)
    key = None if secret is None else PrivateKey(secret)
    return key if key is not None and bytes(key.public_key) == public else None


def open_position(opening: Opening, key: PrivateKey) -> int | None:
    """The secret z, if the box has it and the leaf is an empty position with it."""
    secret = open_box(opening.sealed, key)
    if secret is None or not is_scalar(secret) or first_leaf(from_word(secret)) != opening.leaf:
        return None
    return from_word(secret)


def first_leaf(secret: int) -> bytes:
    """That of a new position with this z."""
    return to_word(position_of(NO_COLLATERAL, 0, secret, 0))
