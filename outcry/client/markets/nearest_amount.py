"""Finds the amount that a refusal for too much or too little can name instead."""

from collections.abc import Callable
from typing import Final

from outcry.primitives.codec import AMOUNT_MAX

DOUBLINGS_MAX: Final = 64  # and as many halvings; an amount that is further away is not found
DIGITS: Final = 4  # significant ones of a result


def nearest_amount(
    refused: int, works: Callable[[int], object], units_max: int = AMOUNT_MAX
) -> int | None:
    """A round amount near a refused one for which `works` was true; None if none is found."""
    steps = range(1, DOUBLINGS_MAX + 1)
    probes = (_rounded(one) for step in steps for one in (refused >> step, refused << step))
    good = next((one for one in probes if 0 < one <= units_max and works(one)), None)
    if good is None:
        return None
    while min(good, refused) < (middle := _rounded((good + refused) // 2)):
        good, refused = (middle, refused) if works(middle) else (good, middle)
    return good


def _rounded(units: int) -> int:
    step: int = 10 ** max(0, len(str(units)) - DIGITS)
    return units - units % step
