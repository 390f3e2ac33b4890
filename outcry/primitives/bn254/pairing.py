"""The pairing of BN254, on points as the EVM writes them.

    product_is_one([(p, q), (G1.negate(r), s)])       # e(p, q) = e(r, s)

Every point of G1's curve is in G1. G2's curve has others, too, with which a pairing means nothing.
"""

from collections.abc import Iterable
from typing import Final

from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.field import SCALAR_BYTES

G1_BYTES: Final = 2 * SCALAR_BYTES
G2_BYTES: Final = 4 * SCALAR_BYTES


def product_is_one(pairs: Iterable[tuple[bytes, bytes]]) -> bool:
    """Whether the pairings of these points of G1 and G2 multiply to one, as those of none do.

    Errors: ValueError for what is no point of its group.
    """
    pairs = list(pairs)
    if any((len(first), len(second)) != (G1_BYTES, G2_BYTES) for first, second in pairs):
        raise ValueError(f"the points of a pair have {G1_BYTES} and {G2_BYTES} bytes")
    verdict = kernel.call("pairing_check", b"".join(map(b"".join, pairs)), len(pairs))
    if verdict < 0:
        raise ValueError("a point of a pair is not in its group")
    return bool(verdict)


def in_g2(points: bytes) -> bool:
    """Whether these are points of the group G2, one after the other. Infinity is one."""
    count, rest = divmod(len(points), G2_BYTES)
    return not rest and bool(kernel.call("g2_all_in_group", points, count))
