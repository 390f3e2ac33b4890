"""Opens many sealed envelopes of one group together, in C.

The C decides only envelopes whose key gives all commitments and decrypts the payload. All others
go to `primitives.sealing.opening` one by one. So does a lone envelope, which is faster there, and
everything if the library is missing.
"""

from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from typing import Protocol

from outcry.primitives import batching
from outcry.primitives.batching import column
from outcry.primitives.hashing import DIGEST_BYTES
from outcry.primitives.sealing.allocation import Allocation
from outcry.primitives.sealing.faults import BadOpening
from outcry.primitives.sealing.opening import Opening, open_sealed, verify_opening
from outcry.primitives.sealing.sealed import TAG_BYTES, Group, Sealed, cipher_key, unpad
from outcry.primitives.sealing.shamir import (
    COEFFICIENT_BYTES,
    KEY_BYTES,
    PRIME,
    SHARE_BYTES,
    lagrange_weights,
    polynomial,
)

_NO_KEY = PRIME.to_bytes(KEY_BYTES, "big")  # all keys are smaller


class SealedItem(Protocol):
    """A seal that has passed `check_shape`, and the context to which it is bound."""

    @property
    def context(self) -> bytes: ...
    @property
    def sealed(self) -> Sealed: ...


def open_many(
    items: Sequence[SealedItem], group: Group, shares: Sequence[Mapping[int, bytes]]
) -> list[Opening]:
    """`open_sealed` for each item with its shares. Errors: ValueError if they are too few."""
    opened: dict[int, Opening] = {}
    if len(items) > 1 and batching.library() is not None:
        opened = _open_by_keys(items, _combine(shares, group.allocation), group.allocation)
    return [
        opened.get(index) or open_sealed(item.sealed, item.context, group, shares[index])
        for index, item in enumerate(items)
    ]


def verify_openings(
    items: Sequence[SealedItem], group: Group, proofs: Sequence[bytes]
) -> list[Opening | None]:
    """`verify_opening` for each item with its proof; None where the proof shows nothing."""
    opened: dict[int, Opening] = {}
    if len(items) > 1 and batching.library() is not None:
        keys = [proof if len(proof) == KEY_BYTES else _NO_KEY for proof in proofs]
        opened = _open_by_keys(items, keys, group.allocation)
    return [
        opened.get(index) or _verified(item, group, proofs[index])
        for index, item in enumerate(items)
    ]


def _verified(item: SealedItem, group: Group, proof: bytes) -> Opening | None:
    try:
        return verify_opening(item.sealed, item.context, group, proof)
    except BadOpening:
        return None


def _open_by_keys(
    items: Sequence[SealedItem], keys: Sequence[bytes], allocation: Allocation
) -> dict[int, Opening]:
    """The openings by index of those items that were sealed under their key."""
    by_size: dict[int, list[int]] = {}
    for index, commitments in enumerate(_commit(items, keys, allocation)):
        sealed = items[index].sealed
        if commitments == sealed.commitments and keys[index] < _NO_KEY:
            by_size.setdefault(len(sealed.cipher) - TAG_BYTES, []).append(index)
    opened = {}
    for size, indices in by_size.items():
        results = _decrypt([(items[index], keys[index]) for index in indices], size)
        for index, result in zip(indices, results, strict=True):
            if result[0]:
                opened[index] = Opening(unpad(result[1:]), keys[index])
    return opened


def _combine(shares: Sequence[Mapping[int, bytes]], allocation: Allocation) -> list[bytes]:
    """`shamir.combine` for the shares of each item."""
    threshold, size = allocation.threshold, SHARE_BYTES * allocation.threshold

    @cache
    def weights_of(*places: int) -> bytes:
        points = [point for place in places for point in allocation.points[place]]
        return _numbers(lagrange_weights(tuple(points[:threshold])))

    values = column([b"".join(held.values())[:size] for held in shares], size)
    weights = column([weights_of(*held) for held in shares], size)
    return batching.call("batch_combine", len(shares), KEY_BYTES, values, weights, threshold)


def _commit(
    items: Sequence[SealedItem], keys: Sequence[bytes], allocation: Allocation
) -> list[bytes]:
    """The commitments to the shares that `shamir.deal` makes of each key."""
    threshold, contexts = allocation.threshold, [item.context for item in items]
    polynomials = [polynomial(*pair, threshold) for pair in zip(keys, contexts, strict=True)]
    return batching.call(
        "batch_commit",
        len(items),
        DIGEST_BYTES * len(allocation.holders),
        column(polynomials, COEFFICIENT_BYTES * threshold),
        column(contexts, DIGEST_BYTES),
        threshold,
        _numbers(allocation.shares),
        len(allocation.shares),
    )


def _decrypt(keyed: Sequence[tuple[SealedItem, bytes]], padded_bytes: int) -> list[bytes]:
    """For each item and its key: a byte for whether it decrypts, then the padded payload."""
    return batching.call(
        "batch_decrypt",
        len(keyed),
        1 + padded_bytes,
        column([item.sealed.cipher for item, _ in keyed], padded_bytes + TAG_BYTES),
        column([item.context for item, _ in keyed], DIGEST_BYTES),
        column([cipher_key(key, item.context) for item, key in keyed], DIGEST_BYTES),
        padded_bytes,
    )


def _numbers(values: Iterable[int]) -> bytes:
    return b"".join([value.to_bytes(SHARE_BYTES, "big") for value in values])
