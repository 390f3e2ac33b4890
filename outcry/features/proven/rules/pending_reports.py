"""What validators have reported, until more than two thirds of the power agree."""

from collections.abc import Collection, Hashable, Iterable, Mapping
from typing import Generic, TypeVar

from outcry.exchange.governance.quorum import QuorumTally
from outcry.primitives.codec import Bytes20, Unsigned

T = TypeVar("T", bound=Hashable)

Votes = list[tuple[Unsigned, Bytes20, T]]


class PendingReports(Generic[T]):
    """The newest report of each operator on numbered subjects. The caller limits the subjects."""

    def __init__(self, votes: Iterable[tuple[int, bytes, T]] = ()) -> None:
        self._votes: dict[int, dict[bytes, T]] = {}
        for vote in votes:
            self.add(*vote)

    def add(self, subject: int, operator: bytes, value: T) -> None:
        """Replace an operator's report."""
        self._votes.setdefault(subject, {})[operator] = value

    def of(self, subject: int, operator: bytes) -> T | None:
        """An operator's report, if it has one."""
        return self._votes.get(subject, {}).get(operator)

    def take(self, subject: int, powers: Mapping[bytes, int]) -> T | None:
        """What a quorum reports, if anything. Then all reports on the subject are forgotten."""
        if subject not in self._votes:
            return None
        value = QuorumTally(self._votes[subject].items(), powers).winner()
        if value is not None:
            self.forget(subject)
        return value

    def forget(self, subject: int) -> None:
        """Drop all reports on a subject."""
        self._votes.pop(subject, None)

    def retain(self, subjects: Collection[int]) -> None:
        """Drop the reports on all other subjects."""
        self._votes = {at: votes for at, votes in self._votes.items() if at in subjects}

    def among(self, operators: Collection[bytes]) -> "PendingReports[T]":
        """The reports of these operators."""
        return PendingReports(vote for vote in self.votes() if vote[1] in operators)

    def votes(self) -> Votes[T]:
        """All reports, each after its subject and operator."""
        return [(at, *vote) for at, votes in self._votes.items() for vote in votes.items()]
