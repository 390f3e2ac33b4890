"""libp2p ids of Ed25519 keys, as text.

    text = peer_id_of(public)              # "12D3KooW..."
    public = public_key_in(text)           # None when it is no such id, or not written canonically

An id of that kind holds the whole key: base58 of an identity multihash over the protobuf
`PublicKey { Type: Ed25519, Data: 32 bytes }` (libp2p specification, peer ids).
"""

import base58

PUBLIC_BYTES = 32
_PREFIX = bytes.fromhex("002408011220")  # identity, 36 bytes; field 1: Ed25519; field 2: 32 bytes
_TEXT_CHARS_MAX = 64  # longer texts are no such id


def peer_id_of(public: bytes) -> str:
    """The id of a 32-byte Ed25519 public key. Errors: ValueError for another length."""
    if len(public) != PUBLIC_BYTES:
        raise ValueError(f"an Ed25519 key has {PUBLIC_BYTES} bytes, not {len(public)}")
    return base58.b58encode(_PREFIX + public).decode("ascii")


def public_key_in(text: str) -> bytes | None:
    """The 32-byte key in an id; None when `text` is not the canonical id of an Ed25519 key."""
    if len(text) > _TEXT_CHARS_MAX or not text.isascii():
        return None
    try:
        data = base58.b58decode(text)
    except ValueError:
        return None
    if len(data) != len(_PREFIX) + PUBLIC_BYTES or not data.startswith(_PREFIX):
        return None
    public = data[len(_PREFIX) :]
    return public if peer_id_of(public) == text else None
