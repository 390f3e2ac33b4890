"""The result of checking one invariant of a participation history."""

from collections.abc import Mapping
from dataclasses import dataclass

Figures = Mapping[str, object]
"""Numbers and lists of numbers by name."""


@dataclass(frozen=True, slots=True)
class Check:
    """The result of checking one invariant: in words, what was seen, and its figures.

    `passed` is None where the run was too short to show it.
    """

    name: str
    asked: str
    seen: str
    passed: bool | None
    figures: Figures


def too_short(name: str, requirement: str, epoch: int) -> Check:
    """A check that the run did not reach; epoch 0: its cast cannot show it."""
    seen = f"not reached: needs epoch {epoch}" if epoch else "not in this cast"
    return Check(name, requirement, seen, None, {"needs_epoch": epoch})
