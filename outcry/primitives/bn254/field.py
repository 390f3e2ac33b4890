"""The two fields of BN254. Nothing here needs the kernel."""

from collections.abc import Iterable
from typing import Final

PRIME: Final = 21888242871839275222246405745257275088696311157297823662689037894645226208583
"""Coordinates of points are below it."""

ORDER: Final = 21888242871839275222246405745257275088548364400416034343698204186575808495617
"""Of both groups: scalars, wires and hashes are below it."""

SCALAR_BYTES: Final = 32


def to_word(scalar: int) -> bytes:
    """A scalar as it is sent and stored: 32 bytes, the highest first."""
    return scalar.to_bytes(SCALAR_BYTES, "big")


def from_word(word: bytes) -> int:
    """The number in these bytes, which may be too large for a scalar; see `is_scalar`."""
    return int.from_bytes(word, "big")


def is_scalar(word: bytes) -> bool:
    """Whether these bytes are the one way to write a scalar."""
    return len(word) == SCALAR_BYTES and from_word(word) < ORDER


def pack_scalars(scalars: Iterable[int]) -> bytes:
    """An array as the kernel computes with it: 32 bytes each, the lowest first."""
    return b"".join([scalar.to_bytes(SCALAR_BYTES, "little") for scalar in scalars])


def unpack_scalars(packed: bytes) -> list[int]:
    """What `pack_scalars` was given. Errors: ValueError."""
    if len(packed) % SCALAR_BYTES:
        raise ValueError(f"{len(packed)} bytes do not form an array of scalars")
    starts = range(0, len(packed), SCALAR_BYTES)
    return [int.from_bytes(packed[start : start + SCALAR_BYTES], "little") for start in starts]
