"""Checks of how power moves, counted again from the sets alone."""

from collections.abc import Mapping
from fractions import Fraction
from itertools import pairwise

from outcry.consensus.participation import POWER_TOTAL
from outcry.devnet.lab.participation.cast import Calendar
from outcry.devnet.lab.participation.check import Check, too_short
from outcry.devnet.lab.participation.history import EpochRecord, History, Seat

MEMBERS_MAX = 32
CHANGE_PART = 12  # of the power at most one such part changes hands in an epoch


def check_change(history: History, _calendar: Calendar) -> Check:
    """No epoch moves more power than docs/internals/participation.md allows, counted from the sets
    alone."""
    requirement = (
        "no epoch moves more than a twelfth of the power, or one entrant's; exits are exempt"
    )
    moves = [(new.epoch, *_moved(old, new)) for old, new in pairwise(history.epochs)]
    if not moves:
        return too_short("change", requirement, 2)
    over = [epoch for epoch, moved, allowed, slack in moves if moved > allowed + slack]
    epoch, most, allowed, _ = max(moves, key=lambda item: item[1])
    full = sum(10 * moved >= 9 * limit for _, moved, limit, _ in moves)
    seen = (
        f"at most {float(most) / POWER_TOTAL:.2%} (epoch {epoch}, allowed "
        f"{allowed / POWER_TOTAL:.2%}); {full} of {len(moves)} epochs use over nine tenths of "
        f"the limit, {len(over)} exceed it"
    )
    figures = {
        "moved_max": float(most),
        "moved_max_epoch": epoch,
        "allowed_then": allowed,
        "epochs": len(moves),
        "epochs_near_limit": full,
        "epochs_over": over,
    }
    return Check("change", requirement, seen, not over, figures)


def _moved(old: EpochRecord, new: EpochRecord) -> tuple[Fraction, int, int]:
    """(power that changed hands, what was allowed, rounding) between two sets.

    Members of both sets stay, unless they have entered anew. They share the power of the others in
    proportion, under the cap of the new number of members. Any gain beyond that changed hands.
    """
    stay = [who for who, seat in new.seats.items() if _stays(old.seats.get(who), seat)]
    entrants = [who for who in new.seats if who not in stay]
    cap = cap_for(len(new.seats))
    base = _filled({who: old.power(who) for who in stay}, cap)
    if len(entrants) == 1 and cap * len(stay) < POWER_TOTAL:
        base[entrants[0]] = Fraction(POWER_TOTAL - cap * len(stay))
    gains = (new.power(who) - base.get(who, Fraction(0)) for who in new.seats)
    moved = sum((gain for gain in gains if gain > 0), Fraction(0))
    allowed = POWER_TOTAL // CHANGE_PART
    if len(entrants) == 1:
        allowed = max(allowed, new.power(entrants[0]))
    return moved, allowed, len(new.seats)


def _stays(before: Seat | None, now: Seat) -> bool:
    return before is not None and before.since == now.since


def _filled(powers: Mapping[str, int], cap: int) -> dict[str, Fraction]:
    """`powers` in proportion, adding up to the total, none above `cap` while that is possible."""
    held: dict[str, Fraction] = {}
    while True:
        free = {who: power for who, power in powers.items() if who not in held}
        rest, weight = POWER_TOTAL - sum(held.values()), sum(free.values())
        if not free or not weight:
            return held
        scaled = {who: Fraction(rest) * power / weight for who, power in free.items()}
        over = [who for who, power in scaled.items() if power > cap]
        if not over:
            return held | scaled
        held |= dict.fromkeys(over, Fraction(cap))


def cap_for(members: int) -> int:
    """The most power of one member (docs/internals/elections.md): 24%, and 30% among four."""
    if members < 4:
        return POWER_TOTAL
    return POWER_TOTAL * (30 if members == 4 else 24) // 100


def check_caps(history: History, _calendar: Calendar) -> Check:
    """Totals, caps and numbers of every set."""
    requirement = (
        "every set has at most 32 members, the exact total power, and no member above the cap"
    )
    wrong = []
    for record in history.epochs:
        powers = [seat.power for seat in record.seats.values()]
        places = {seat.place for seat in record.seats.values()}
        right = (
            0 < len(powers) <= MEMBERS_MAX
            and sum(powers) == POWER_TOTAL
            and min(powers) >= 1
            and max(powers) <= cap_for(len(powers))
            and len(places) == len(powers)
        )
        if not right:
            wrong.append(record.epoch)
    sizes = [len(record.seats) for record in history.epochs]
    largest = max(record.share(who) for record in history.epochs for who in record.seats)
    seen = (
        f"{len(history.epochs)} sets of {min(sizes)} to {max(sizes)} members, largest share "
        f"{largest:.2%}; {len(wrong)} are wrong"
    )
    figures = {
        "sets": len(sizes),
        "members_min": min(sizes),
        "members_max": max(sizes),
        "share_max": round(largest, 5),
        "wrong": wrong,
    }
    return Check("caps", requirement, seen, not wrong, figures)
