"""The seats and powers that follow from a count of ballots (docs/internals/elections.md).

The exchange counts the ballots. The set then moves towards that result under the limit of change,
and on the way power passes from members that have more than their share to those that have less.
"""

from bisect import bisect_left
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from outcry.consensus.participation.eligibility import Contender, Field, largest
from outcry.consensus.participation.power import (
    CAP_OF_MORE,
    CHANGE_DIVISOR,
    POWER_TOTAL,
    RAMP_SIXTHS,
    apportioned,
    cap_of,
    ramp_sixths,
    stepped,
    water_filled,
)
from outcry.consensus.participation.records import SCORE_ONE

LIFT_PERCENT_MAX: Final = 110  # of its backing; the cap yields before it gives a voter more
ENTRANT_POWER_MAX: Final = CAP_OF_MORE  # in its first epoch; the rest of its share follows
SURPLUS_POWER_MAX: Final = POWER_TOTAL // 3  # a loser with more hands it over before its seat ends
NEGLIGIBLE_POWER_MAX: Final = POWER_TOTAL // 1_000  # the same, while winners wait for seats
NOT_ELECTED: Final = "the ballots do not elect it"


def by_ballots(field: Field, old: Mapping[bytes, int]) -> Field:
    """The field in which only the winners of the count may enter, and losers make room for them.

    A member that has lost keeps its seat until a winner takes it. If no winner waits for that seat,
    the member fails like one whose stake is too small. Without a winner, the `old` powers remain.
    """
    powers = water_filled(old, POWER_TOTAL) if old else {}
    eligible = [item.candidate for item in (*field.stayers, *field.entrants)]
    backing = {item.operator: item.backing for item in eligible if item.backing}
    shares = capped_shares(backing) if backing else powers

    def ranked(contenders: Sequence[Contender], *, elected: bool) -> list[Contender]:
        chosen = [item for item in contenders if (item.candidate.operator in shares) == elected]
        return largest([_with_rank(item, shares, powers) for item in chosen], len(chosen))

    entrants, losers = ranked(field.entrants, elected=True), ranked(field.stayers, elected=False)
    power_max = NEGLIGIBLE_POWER_MAX if entrants else SURPLUS_POWER_MAX
    small = [item for item in reversed(losers) if powers[item.candidate.operator] <= power_max]
    surplus = small[: max(0, len(losers) - len(entrants))]
    remaining = [item for item in losers if item not in surplus]
    return replace(
        field,
        stayers=(*ranked(field.stayers, elected=True), *remaining),
        failing=(*(_with_rank(item, shares, powers) for item in field.failing), *surplus),
        entrants=tuple(entrants),
        refusals={**field.refusals, **_not_elected(ranked(field.entrants, elected=False))},
        graces={**field.graces, **_not_elected(losers)},
        shares=shares,
    )


def _with_rank(
    item: Contender, shares: Mapping[bytes, int], powers: Mapping[bytes, int]
) -> Contender:
    """Rank winners first, then losers that exceed the limit of change, and otherwise by the draw.

    If an owner could choose the order, by sizes or by timing, its new validators would enter first
    and its old ones go last, and one stake would count twice.
    """
    operator, draw = item.candidate.operator, item.rank[-1]
    if operator in shares:
        return replace(item, rank=(0, item.entrant, 0, draw))
    steps = powers.get(operator, 0) * CHANGE_DIVISOR // POWER_TOTAL
    return replace(item, rank=(1, item.entrant, -steps, draw))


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
    shares: Mapping[bytes, int], chosen: Sequence[Contender], kept: Mapping[bytes, int], epoch: int
) -> dict[bytes, int]:
    """The powers towards which the `chosen` move; `kept` are the present ones of those that stay.

    What winners cannot take yet, because they wait for a seat or have just entered, stays where it
    is. If its holder goes, it shortens the ramps, and only the rest is spread over those that stay.
    Otherwise the winners that are seated first would get many times their backing.
    """
    full, due = {}, {}
    for item in chosen:
        name = item.candidate.operator
        share = shares.get(name, 0)
        ramped = share * ramp_sixths(item.since, epoch) // RAMP_SIXTHS[-1]
        full[name] = min(share, ENTRANT_POWER_MAX) if item.entrant and kept else share
        due[name] = min(full[name], max(ramped, kept.get(name, 0)))
    due = _filled(_filled(due, kept), full)
    holders = {name: max(1, due[name]) for name in kept or due}
    rest = apportioned(POWER_TOTAL - sum(due.values()), holders)
    return water_filled({name: max(1, due[name] + rest.get(name, 0)) for name in due}, POWER_TOTAL)


def handed_over(
    kept: Mapping[bytes, int], target: Mapping[bytes, int], limit: int
) -> dict[bytes, int]:
    """Move `limit` of the power towards `target`, beginning with all that is not `kept`."""
    base = _filled({name: kept.get(name, 0) for name in target}, target)
    return stepped(base, target, limit - (POWER_TOTAL - sum(kept.values())))


def _filled(powers: Mapping[bytes, int], ceilings: Mapping[bytes, int]) -> dict[bytes, int]:
    """Give what `powers` lack of the total to those below their `ceilings`, as far as it fits."""
    room = {name: max(0, ceilings.get(name, 0) - power) for name, power in powers.items()}
    added = apportioned(min(POWER_TOTAL - sum(powers.values()), sum(room.values())), room)
    return {name: power + added[name] for name, power in powers.items()}
