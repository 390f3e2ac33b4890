"""Splits whole units in proportion to weights."""

from collections.abc import Mapping
from typing import TypeVar

K = TypeVar("K")


def spread(amount: int, weights: Mapping[K, int]) -> dict[K, int]:
    """Parts of `amount` in proportion, none more than its weight, and none that is 0.

    Units that do not divide go to the first, one each. No unit is lost unless the weights together
    are less than the amount.
    """
    total = sum(weights.values())
    amount = min(amount, total)
    if not amount:
        return {}
    parts = {who: amount * weight // total for who, weight in weights.items()}
    left = amount - sum(parts.values())
    for who, weight in weights.items():
        if left and parts[who] < weight:
            parts[who] += 1
            left -= 1
    return {who: part for who, part in parts.items() if part}
