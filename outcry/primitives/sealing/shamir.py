"""Shamir's secret sharing of a 16-byte key, over the integers modulo 2**128 - 159.

    shares = deal(key, context, allocation)          # by place, 16 bytes a share
    combine({0: shares[0], 3: shares[3]}, allocation) == key

The polynomial is derived from the key, so a holder of the key has every share: that is how an
opened envelope is shown to have been sealed rightly. Fewer shares than the threshold say nothing
about the key to anyone who cannot try 2**128 keys.

Source: Shamir, How to share a secret, 1979.
"""

from collections.abc import Mapping
from functools import lru_cache
from hashlib import shake_256
from math import prod

from outcry.primitives.sealing.allocation import Allocation

PRIME = 2**128 - 159  # the largest below 2**128
SHARE_BYTES = 16
KEY_BYTES = 16
COEFFICIENT_BYTES = 32  # reduced modulo a prime half as long: uniform but for 2**-128
_WEIGHTS_CACHED_ITEMS_MAX = 1_024  # one per set of points seen; older ones are recomputed


def deal(key: bytes, context: bytes, allocation: Allocation) -> tuple[bytes, ...]:
    """The shares of every place, one after the other, `b""` where a place holds none.

    `key` is 16 bytes below `PRIME`, `context` 32 bytes. Share x is f(x) for the polynomial with
    f(0) = key whose other coefficients, the highest first, are SHAKE-256 of context and key.
    """
    stream = polynomial(key, context, allocation.threshold)
    coefficients = [
        int.from_bytes(stream[start : start + COEFFICIENT_BYTES], "big") % PRIME
        for start in range(0, len(stream), COEFFICIENT_BYTES)
    ]
    return tuple(
        b"".join([_evaluate(coefficients, point) for point in points])
        for points in allocation.points
    )


def polynomial(key: bytes, context: bytes, threshold: int) -> bytes:
    """The coefficients of `deal`, the highest first, 32 bytes each and not yet reduced."""
    stream = shake_256(b"outcry/seal/polynomial/1" + context + key)
    return stream.digest(COEFFICIENT_BYTES * (threshold - 1)) + key.rjust(COEFFICIENT_BYTES, b"\0")


def combine(shares: Mapping[int, bytes], allocation: Allocation) -> bytes:
    """The 16-byte f(0) through the first shares of `shares`, by place, that reach the threshold.

    Errors: ValueError when they do not reach it.
    """
    points = [point for place in shares for point in allocation.points[place]]
    if len(points) < allocation.threshold:
        raise ValueError(f"{len(points)} shares of the {allocation.threshold} that are needed")
    values = b"".join(shares.values())
    weights = lagrange_weights(tuple(points[: allocation.threshold]))
    total = sum(
        weight * int.from_bytes(values[start : start + SHARE_BYTES], "big")
        for weight, start in zip(weights, range(0, len(values), SHARE_BYTES), strict=False)
    )
    return (total % PRIME).to_bytes(KEY_BYTES, "big")


def _evaluate(coefficients: list[int], point: int) -> bytes:
    value = 0
    for coefficient in coefficients:
        value = value * point + coefficient  # reduced once, at the end: points are small
    return (value % PRIME).to_bytes(SHARE_BYTES, "big")


@lru_cache(_WEIGHTS_CACHED_ITEMS_MAX)
def lagrange_weights(points: tuple[int, ...]) -> tuple[int, ...]:
    """The weights with which f(0) is the sum of weight times value over these points."""
    return tuple(
        prod(other for other in points if other != point)
        * pow(prod(other - point for other in points if other != point), -1, PRIME)
        % PRIME
        for point in points
    )
