"""Counts validators' reports by voting power.

tally = QuorumTally([(alice, "valid"), (bob, "missing")], powers)
tally.winner()                                        # backed by more than two thirds
tally.objection(lambda verdict: verdict != "valid")   # backed by at least a third
"""

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Mapping
from typing import Generic, TypeVar

T = TypeVar("T", bound=Hashable)


def is_quorum(power: int, total: int) -> bool:
    """Return whether `power` is more than two thirds of the `total` voting power."""
    return 3 * power > 2 * total


class QuorumTally(Generic[T]):
    """The voting power behind each reported value.

    `reports` has at most one value for each voter. A voter who is not in `powers` has no power.
    """

    def __init__(self, reports: Iterable[tuple[bytes, T]], powers: Mapping[bytes, int]) -> None:
        self._total = sum(powers.values())
        self._support = Counter[T]()
        for voter, value in reports:
            self._support[value] += powers.get(voter, 0)

    def winner(self) -> T | None:
        """Return the value that a quorum reports, or None."""
        for value, power in self._support.items():
            if is_quorum(power, self._total):
                return value
        return None

    def objection(self, objects: Callable[[T], bool]) -> T | None:
        """Return the best supported of the values for which `objects` is true, if together they
        leave no quorum for any other value. In a tie, the one that was reported first wins."""
        against = {value: power for value, power in self._support.items() if objects(value)}
        if is_quorum(self._total - sum(against.values()), self._total):
            return None
        return max(against, key=against.__getitem__, default=None)
