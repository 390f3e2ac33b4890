"""The seats and powers that follow from a count of ballots (docs/internals/elections.md).

The exchange counts the ballots. The set then moves towards that result under the limit of change,
and on the way nobody gains power beyond its share of the result.
"""

from bisect import bisect_left
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from outcry.consensus.participation.eligibility import Contender, Field, largest
from outcry.consensus.participation.power import (
    CAP_OF_MORE,
    POWER_TOTAL,
    RAMP_SIXTHS,
    apportioned,
    cap_of,
    ramp_sixths,
    water_filled,
)
from outcry.consensus.participation.records import SCORE_ONE
from outcry.primitives.validator_set import ValidatorSet

LIFT_PERCENT_MAX: Final = 110  # of its backing; the cap yields before it gives a voter more
NOT_ELECTED: Final = "the ballots do not elect it"


def by_ballots(field: Field, in_force: ValidatorSet) -> Field:
    """The field in which the winners of the count rank by their backing, and only they may enter.

    A member that has lost keeps its seat until a winner takes it. If no winner waits for that seat,
    the member fails like one whose stake is too small. Without a winner, members keep their powers.
    """
    powers = {member.operator: member.power for member in in_force.members}
    backing = {
        item.candidate.operator: item.candidate.backing
        for item in (*field.stayers, *field.entrants)
        if item.candidate.backing
    }
    if backing:
        shares = capped_shares(backing)
    else:
        present = (item.candidate.operator for item in (*field.stayers, *field.failing))
        kept = {operator: powers[operator] for operator in present}
        shares = water_filled(kept, POWER_TOTAL) if kept else {}

    def ranked(contenders: Sequence[Contender], *, elected: bool) -> list[Contender]:
        """Winners by their shares; losers come after them, by their present powers."""
        chosen = [item for item in contenders if (item.candidate.operator in shares) == elected]
        return largest([_with_rank(item, shares, powers) for item in chosen], len(chosen))

    entrants, losers = ranked(field.entrants, elected=True), ranked(field.stayers, elected=False)
    replaced, surplus = losers[: len(entrants)], losers[len(entrants) :]
    return replace(
        field,
        stayers=(*ranked(field.stayers, elected=True), *replaced),
        failing=(*(_with_rank(one, shares, powers) for one in field.failing), *reversed(surplus)),
        entrants=tuple(sorted(entrants, key=lambda item: item.waits)),
        refusals={**field.refusals, **_not_elected(ranked(field.entrants, elected=False))},
        graces={**field.graces, **_not_elected(losers)},
        shares=shares,
    )


def _with_rank(
    item: Contender, shares: Mapping[bytes, int], powers: Mapping[bytes, int]
) -> Contender:
    operator = item.candidate.operator
    rank = -shares.get(operator, 0), item.entrant, -powers.get(operator, 0), item.rank[-1]
    return replace(item, rank=rank)


def _not_elected(contenders: Sequence[Contender]) -> dict[bytes, str]:
    return {item.candidate.operator: NOT_ELECTED for item in contenders}


def capped_shares(backing: Mapping[bytes, int]) -> dict[bytes, int]:
    """Powers in proportion to `backing`, which is in parts of `SCORE_ONE` of all ballots' weight.

    What exceeds the cap goes to the others, but only as far as `LIFT_PERCENT_MAX` allows. That
    limit refers to all weight, so it does not add to the gain from ballots that back nobody.
    """
    divisor = min(sum(backing.values()), SCORE_ONE * 100 // LIFT_PERCENT_MAX)
    limits = [-(-POWER_TOTAL * parts // divisor) for parts in backing.values()]
    caps = range(max(cap_of(len(backing)), CAP_OF_MORE), POWER_TOTAL + 1)
    lowest = bisect_left(caps, POWER_TOTAL, key=lambda cap: sum(min(cap, one) for one in limits))
    return water_filled(backing, caps[lowest])


def target_powers(
    shares: Mapping[bytes, int], chosen: Sequence[Contender], base: Mapping[bytes, int], epoch: int
) -> dict[bytes, int]:
    """The powers towards which the `chosen` move from their present ones, the `base`.

    What winners cannot take yet, because they wait for a seat or have just entered, stays with the
    members that have more than their share. If it were spread over all, the winners that enter
    first would get many times their backing.
    """
    due = {}
    for item in chosen:
        operator, sixths = item.candidate.operator, ramp_sixths(item.since, epoch)
        due[operator] = shares.get(operator, 0) * sixths // RAMP_SIXTHS[-1]
    if base:
        excess = {name: max(0, base.get(name, 0) - power) for name, power in due.items()}
        kept = apportioned(POWER_TOTAL - sum(due.values()), excess)
        due = {name: power + kept[name] for name, power in due.items()}
    return water_filled({name: max(1, power) for name, power in due.items()}, POWER_TOTAL)
