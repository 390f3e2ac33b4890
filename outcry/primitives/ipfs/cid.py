"""Content identifiers: CIDv1, SHA-256, binary and base32 text (multiformats specification).

Inside Outcry a CID travels as its 36 binary bytes; people see the `b...` text that every IPFS
tool understands. What others wrote may hold the older CIDv0 (34 bytes, `Qm...`): it names a DAG-PB
block, and becomes the CIDv1 of that block wherever it comes in.
"""

import base64
from hashlib import sha256
from typing import Final

import base58

from outcry.primitives.ipfs import varint

DAG_CBOR: Final = 0x71
DAG_PB: Final = 0x70
RAW: Final = 0x55
CID_BYTES: Final = 36
_SHA256_HEADER: Final = bytes([0x12, 0x20])
_VERSION_0_BYTES: Final = 34
_VERSION_0_CHARS: Final = 46
_DIGEST_BYTES_MAX: Final = 64  # longer digests are no CID


def cid_of(data: bytes, codec: int = DAG_CBOR) -> bytes:
    """The CIDv1 of `data` under `codec` (one of DAG_CBOR, DAG_PB, RAW), 36 bytes."""
    return bytes([0x01, codec]) + _SHA256_HEADER + sha256(data).digest()


def is_cid(value: bytes) -> bool:
    """Whether `value` is a binary CIDv1 of a kind that Outcry uses."""
    return (
        len(value) == CID_BYTES
        and value[0] == 0x01
        and value[1] in (DAG_CBOR, DAG_PB, RAW)
        and value[2:4] == _SHA256_HEADER
    )


def codec_of(cid: bytes) -> int:
    """How the block that `cid` names is encoded: DAG_CBOR, DAG_PB or RAW."""
    return cid[1]


def matches(cid: bytes, data: bytes) -> bool:
    """Whether `data` is what `cid` names."""
    return is_cid(cid) and cid[4:] == sha256(data).digest()


def read_cid(value: bytes) -> bytes:
    """A binary CID that others wrote: CIDv0 as CIDv1, every other as it is.

    It may be of a codec or hash that Outcry does not use: `is_cid` tells.
    Errors: ValueError for bytes that are no CID.
    """
    cid, rest = split_cid(value)
    if rest:
        raise ValueError("bytes behind a CID")
    return cid


def split_cid(data: bytes) -> tuple[bytes, bytes]:
    """The CID with which `data` begins, as `read_cid` gives it, and what follows.

    Errors: ValueError when it begins with none.
    """
    if data.startswith(_SHA256_HEADER) and len(data) >= _VERSION_0_BYTES:
        return bytes([0x01, DAG_PB]) + data[:_VERSION_0_BYTES], data[_VERSION_0_BYTES:]
    version, at = varint.decode(data, 0)
    _codec, at = varint.decode(data, at)
    _hash, at = varint.decode(data, at)
    size, at = varint.decode(data, at)
    if version != 1 or size > min(_DIGEST_BYTES_MAX, len(data) - at):
        raise ValueError("not a CID")
    return data[: at + size], data[at + size :]


def to_text(cid: bytes) -> str:
    """The multibase base32 text of a binary CID."""
    return "b" + base64.b32encode(cid).decode().lower().rstrip("=")


def from_text(text: str) -> bytes:
    """The binary CID of its base32 text, or of the `Qm...` text of a CIDv0.

    Errors: ValueError for anything but the text of a CID that Outcry uses.
    """
    if len(text) == _VERSION_0_CHARS and text.startswith("Qm"):
        return read_cid(base58.b58decode(text))
    if not text.startswith("b") or text != text.lower() or "=" in text:
        raise ValueError(f"not a base32 CID: {text[:80]!r}")
    body = text[1:].upper()
    cid = base64.b32decode(body + "=" * (-len(body) % 8))
    if not is_cid(cid) or to_text(cid) != text:
        raise ValueError(f"not a CIDv1 with SHA-256: {text[:80]!r}")
    return cid
