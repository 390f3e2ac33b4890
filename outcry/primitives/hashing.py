"""Domain-separated SHA-256.

Every hash and every signed message starts from a name such as `outcry/vote/1` and the id of
the network, so that bytes made for one purpose never pass for another.
"""

from collections.abc import Iterable
from functools import lru_cache
from hashlib import sha256
from struct import Struct

DIGEST_BYTES = 32
_PREFIXES_ITEMS_MAX = 256  # domains times networks in one process; older ones are recomputed

_encode_length = Struct(">Q").pack  # precedes each part; a function in Python would be slower


def digest(domain: str, network: bytes, *parts: bytes) -> bytes:
    """SHA-256 over the domain, the 32-byte network id and the parts, 32 bytes.

    Each part is preceded by its length, so the boundaries between parts are part of the hash.
    """
    pieces = [_prefix(domain, network)]
    for part in parts:
        pieces += _encode_length(len(part)), part
    return sha256(b"".join(pieces)).digest()


def digest_each(domain: str, network: bytes, parts: Iterable[bytes]) -> list[bytes]:
    """The `digest` of each part on its own, faster than a call for each."""
    prefix = _prefix(domain, network)
    return [sha256(prefix + _encode_length(len(part)) + part).digest() for part in parts]


@lru_cache(_PREFIXES_ITEMS_MAX)
def _prefix(domain: str, network: bytes) -> bytes:
    name = domain.encode()
    if len(network) != DIGEST_BYTES:
        raise ValueError(f"a network id has {DIGEST_BYTES} bytes, not {len(network)}")
    return len(name).to_bytes(1, "big") + name + network
