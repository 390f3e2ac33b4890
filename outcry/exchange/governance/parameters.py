"""The declaration of a number that operators can change; see `Feature.parameters`."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from outcry.primitives.codec import AMOUNT_MAX

ParameterUnit = Literal["ppm", "units", "microdollars", "ms", "count"]


@dataclass(frozen=True, slots=True)
class Parameter:
    """A parameter with its `value` in force, which is None if none is set.

    bounds   the least and the greatest value. They never change, and any values within the bounds
             of all parameters fit together, so an accepted proposal can always be applied
    apply    puts a value in force when an epoch begins, and again after a snapshot is restored.
             So it neither moves money nor emits events
    subject  the symbol of its token or market, if each has its own value
    token    the token in whose "units" it is given
    """

    name: str
    meaning: str
    unit: ParameterUnit
    value: int | None
    bounds: tuple[int, int]
    apply: Callable[[int], None]
    subject: str = ""
    token: int | None = None


def around(first: int, factor: int, least: int = 1, most: int = AMOUNT_MAX) -> tuple[int, int]:
    """The bounds of a parameter that stays within a factor of its `first` value."""
    return max(least, first // factor), min(most, first * factor)
