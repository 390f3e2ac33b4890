"""An estimate of the stake with which an outsider gets more than a third of the power."""

from bisect import bisect_left
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from outcry.consensus.participation.power import POWER_TOTAL, apportioned
from outcry.consensus.participation.records import SCORE_ONE
from outcry.consensus.participation.rules import Rules
from outcry.consensus.participation.seats import capped_shares
from outcry.primitives.election.phragmen import Ballot, balance, finished, seat_prices

CAPPED_SEATS = 4  # beside one voter, so many bring the lowest cap; more help only by displacing
SEARCH_STEPS = 10_000  # the estimate is exact to this part of the voters' backing


class Takeover(NamedTuple):
    """A `stake` in units, to be divided equally among so many `validators`."""

    stake: int
    validators: int


def cheapest_third(
    rules: Rules,
    ballots: Sequence[Ballot],
    candidates: Sequence[bytes],
    sitting: Collection[bytes],
    seats: int,
) -> Takeover:
    """The least stake for more than a third of the power, if the others' ballots stay as they are.

    Nobody else approves the outsider, so the others win in the same order, and it takes the seats
    of the last ones. Ballots that approve only those then back nobody. It assumes that the outsider
    works perfectly and is admitted, and that the remaining backings keep their proportions.
    """
    prices = finished(seat_prices(ballots, candidates, sitting, seats))
    winners, weight = list(prices), sum(ballot.weight for ballot in ballots)
    backing = finished(balance(ballots, winners))
    order = {winner: number for number, winner in enumerate(winners)}
    by_first_winner = Counter[int]()
    for ballot in ballots:
        first = min((order[one] for one in ballot.choices if one in order), default=seats)
        by_first_winner[first] += ballot.weight
    found: list[Takeover] = []
    for count in range(1, seats + 1):
        left, least = seats - count, rules.stake_min
        if left < len(winners):
            least = max(least, min(prices[one] for one in winners[: left + 1]) + 1)
        may_be_cheaper = left < len(winners) and found and count * least < min(found).stake
        if count > CAPPED_SEATS and not may_be_cheaper:
            continue
        backed = sum(by_first_winner[number] for number in range(left))
        others = apportioned(backed, {one: max(1, backing[one]) for one in winners[:left]})
        found.append(Takeover(count * max(least, _each_for_a_third(others, weight, count)), count))
    cheapest = min(found).stake + weight // SEARCH_STEPS
    return next(one for one in found if one.stake <= cheapest)  # with the fewest validators


def _each_for_a_third(others: Mapping[bytes, int], weight: int, count: int) -> int:
    """The backing that each of `count` voters needs beside the `others`, of ballots of `weight`."""
    names = [bytes([number]) for number in range(count)]

    def each(step: int) -> int:
        return sum(others.values()) * step // (SEARCH_STEPS * count) + 1

    def suffices(step: int) -> bool:
        backing, total = {**others, **dict.fromkeys(names, each(step))}, weight + count * each(step)
        parts = {name: max(1, SCORE_ONE * part // total) for name, part in backing.items()}
        shares = capped_shares(parts)
        return 3 * sum(shares[name] for name in names) > POWER_TOTAL

    return each(bisect_left(range(SEARCH_STEPS), True, key=suffices))
