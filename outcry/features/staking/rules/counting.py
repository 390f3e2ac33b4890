"""One count of all ballots, which may take several blocks.

A snapshot stores only the count's input and the work that was done. The count is deterministic, so
a restored node repeats that work, and finishes in the same block as all others.
"""

from typing import Final

from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.election.phragmen import Ballot, Steps, count

IDLE_PARTS_MAX: Final = 5  # if more than this part of the weight backs nobody, admission applies


class Poll(Record):
    """The input of a count. Candidates are oldest first; the `admitted` need no further votes."""

    ballots: list[Ballot]
    candidates: list[Bytes20]
    admitted: list[Bytes20]
    sitting: list[Bytes20]
    seats: Unsigned


class Result(Record):
    """The winners of a count with their backing, and the weight of all ballots.

    If it `needs_admission`, too much weight backed no winner, so only admitted candidates stood.
    """

    backing: tuple[tuple[Bytes20, Unsigned], ...] = ()
    weight: Unsigned = 0
    needs_admission: bool = False

    @property
    def idle(self) -> int:
        """The weight of the ballots that back no winner."""
        return self.weight - sum(weight for _, weight in self.backing)


class Count:
    """The count of a `poll`, which has taken so much `work` until now."""

    def __init__(self, poll: Poll) -> None:
        self.poll = poll
        self.work = 0
        self._steps = _steps(poll)

    def advance(self, work: int) -> Result | None:
        """Go on until so much more work is done. Return the result if the count has ended."""
        until = self.work + work
        try:
            while self.work < until:
                self.work += next(self._steps)
        except StopIteration as end:
            result: Result = end.value
            return result
        return None


def _steps(poll: Poll) -> Steps[Result]:
    weight, sitting = sum(ballot.weight for ballot in poll.ballots), set(poll.sitting)
    backing = yield from count(poll.ballots, poll.candidates, sitting, poll.seats)
    needs_admission = IDLE_PARTS_MAX * (weight - sum(backing.values())) > weight
    if needs_admission and backing.keys() - poll.admitted:
        backing = yield from count(poll.ballots, poll.admitted, sitting, poll.seats)
    return Result(tuple(backing.items()), weight, needs_admission)
