"""An estimate of the stake with which an outsider gets more than a third of the power."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from outcry.consensus.participation.power import (
    POWER_TOTAL,
    RAMP_SIXTHS,
    STAKE_FLOOR_PERCENT,
    cap_of,
    median_stake,
    raw_power,
)
from outcry.consensus.participation.records import SCORE_ONE
from outcry.consensus.participation.rules import Rules


class Takeover(NamedTuple):
    """A `stake` in units, to be divided equally among so many `validators`."""

    stake: int
    validators: int


def cheapest_third(rules: Rules, members: Sequence[tuple[int, int]]) -> Takeover:
    """The least stake for more than a third of the power, given each member's (stake, score).

    It assumes that the outsider works perfectly, and that the median stays as it is.
    """
    return min(_takeovers(rules, sorted(members, reverse=True)))


def _takeovers(rules: Rules, members: Sequence[tuple[int, int]]) -> Iterator[Takeover]:
    """The least stake for each number of validators that suffices; the largest member is first."""
    median = max(rules.stake_min, median_stake([stake for stake, _ in members]))
    least = max(rules.stake_min, -(-STAKE_FLOOR_PERCENT * median // 100))

    def weight(stake: int, score: int = SCORE_ONE) -> int:
        return raw_power(stake, median, score, RAMP_SIXTHS[-1])

    for count in range(1, rules.members_max + 1):
        staying = members[: rules.members_max - count]
        to_displace = [stake + 1 for stake, _ in members[len(staying) :]]
        others = sum(weight(*member) for member in staying)
        each = max(least, others // (2 * count * weight(1)) + 1, *to_displace)
        fits_cap = 3 * count * cap_of(len(staying) + count) > POWER_TOTAL
        if fits_cap and 2 * count * weight(each) > others:
            yield Takeover(count * each, count)
