"""Sequential Phragmén, and the balancing of ballots over its winners.

    backing = yield from count(ballots, candidates, sitting, seats)

A count is a generator that yields the work of each step, so its caller can spread it over blocks.
One unit of work is about one look at a choice of a ballot. All arithmetic is in integers.

Source: Brill, Freeman, Janson and Lackner, "Phragmén's voting methods and justified
representation" (2017); docs/internals/elections.md.

Sitting winners need an advantage, and not only the ties: attesters reach a perfect score more
easily than voters. It goes by the last count and not by the seats, which follow an epoch later in a
large network; otherwise even and odd epochs would each keep their own winners.
"""

from collections import defaultdict
from collections.abc import Collection, Generator, Sequence
from typing import Final, TypeAlias, TypeVar

from outcry.primitives.codec import Bytes20, Record, Unsigned

SEAT_LOAD: Final = 10**36  # what the backers of one seat carry together
INCUMBENT_PERCENT: Final = 90  # of its load counts, or every change of a score would move a seat
BALANCING_PASSES: Final = 3
BALANCING_WORK: Final = 4  # for each choice of a ballot, in each pass

T = TypeVar("T")
Steps: TypeAlias = Generator[int, None, T]


class Ballot(Record):
    """A positive weight, and the distinct operators that it approves."""

    weight: Unsigned
    choices: tuple[Bytes20, ...]


def count(
    ballots: Sequence[Ballot], candidates: Sequence[bytes], sitting: Collection[bytes], seats: int
) -> Steps[dict[bytes, int]]:
    """Return the winners, each with the weight that backs it. The earlier candidate wins a tie."""
    winners = yield from seat_prices(ballots, candidates, sitting, seats)
    return (yield from balance(ballots, list(winners)))


def finished(steps: Steps[T]) -> T:
    """Take all steps at once, and return their result."""
    try:
        while True:
            next(steps)
    except StopIteration as end:
        result: T = end.value
        return result


def seat_prices(
    ballots: Sequence[Ballot], candidates: Sequence[bytes], sitting: Collection[bytes], seats: int
) -> Steps[dict[bytes, int]]:
    """Give each seat to the candidate whose backers then carry the least load for their weight.

    Return the winners in order, each with the weight that a newcomer must exceed to precede it.
    """
    backers = defaultdict[bytes, list[int]](list)
    approval = defaultdict[bytes, int](int)
    for number, ballot in enumerate(ballots):
        for choice in ballot.choices:
            backers[choice].append(number)
            approval[choice] += ballot.weight
        yield 2 * len(ballot.choices)
    percents = {
        one: INCUMBENT_PERCENT if one in sitting else 100 for one in candidates if one in approval
    }
    carried, loads = dict.fromkeys(approval, SEAT_LOAD), [0] * len(ballots)
    winners: dict[bytes, int] = {}
    while percents and len(winners) < seats:
        winner = min(percents, key=lambda one: percents[one] * carried[one] // approval[one])
        load = carried[winner] // approval[winner]
        discounted = percents.pop(winner) * carried[winner]
        winners[winner] = 100 * SEAT_LOAD * approval[winner] // discounted
        yield 2 * len(percents)
        for number in backers[winner]:
            ballot = ballots[number]
            added, loads[number] = (load - loads[number]) * ballot.weight, load
            for choice in ballot.choices:
                carried[choice] += added
            yield len(ballot.choices)
    return winners


def balance(ballots: Sequence[Ballot], winners: Sequence[bytes]) -> Steps[dict[bytes, int]]:
    """Spread each ballot's weight over the winners that it approves, the least backed first."""
    backing = dict.fromkeys(winners, 0)
    given: dict[int, list[int]] = {}
    for _ in range(BALANCING_PASSES):
        for number, ballot in enumerate(ballots):
            if elected := [choice for choice in ballot.choices if choice in backing]:
                for winner, part in zip(elected, given.get(number, ()), strict=False):
                    backing[winner] -= part
                given[number] = _level([backing[winner] for winner in elected], ballot.weight)
                for winner, part in zip(elected, given[number], strict=True):
                    backing[winner] += part
            yield BALANCING_WORK * (len(ballot.choices) + 1)
    return backing


def _level(backings: Sequence[int], weight: int) -> list[int]:
    """The parts of `weight` that raise the lowest backings to one level; they add up to it."""
    lowest, total = sorted(backings), weight + sum(backings)
    while total < lowest[-1] * len(lowest):
        total -= lowest.pop()
    level, rest = divmod(total, len(lowest))
    parts = [level - backing if backing < level else 0 for backing in backings]
    parts[backings.index(lowest[0])] += rest
    return parts
