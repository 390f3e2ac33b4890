"""Turns at jobs that any one validator can do for all, such as sending a rollup block."""

from collections.abc import Mapping
from typing import TypeVar

from outcry.consensus.committee import lower_median

SMALL_RATIO = 4  # a validator is small if the median by power is more than so many times its own

_Name = TypeVar("_Name")


def in_turn(weights: Mapping[_Name, int], number: int) -> list[_Name]:
    """The validators in the order of their turns at job `number`.

    The turns rotate with the number, but small validators come last. They can be most of the set,
    and each absent one would delay the job. They also earn too little to pay for an equal part.
    """
    median = lower_median((weight, weight) for weight in weights.values())
    large = [name for name, weight in weights.items() if SMALL_RATIO * weight >= median]
    small = [name for name in weights if name not in large]
    first = number % len(large)
    return [*large[first:], *large[:first], *sorted(small, key=lambda name: -weights[name])]
