"""The arithmetic of voting power, and the founders' first powers.

    powers = water_filled(backing, cap_of(len(backing)))

Powers are integers that add up to `POWER_TOTAL` exactly. All functions are pure, and go by
operator ids where shares are equal: the order in which validators are named does not matter.
"""

from collections.abc import Mapping, Sequence

POWER_TOTAL = 1_000_000
CHANGE_DIVISOR = 12  # a twelfth of the power may change hands in one epoch
STAKE_FLOOR_PERCENT = 85  # of the median: no founder may have less
STAKE_CEILING_PERCENT = 115  # of the median: more gives a founder no power
CAP_OF_FOUR = POWER_TOTAL * 30 // 100
CAP_OF_MORE = POWER_TOTAL * 24 // 100
RAMP_SIXTHS = (3, 4, 5, 6)  # by epochs since the entry: a half, two thirds, five sixths, all
FOUNDERS_SINCE = 0  # members from the beginning: there was nobody to ramp up beside


def median_stake(stakes: Sequence[int]) -> int:
    """The lower median: of an even number the smaller of the two in the middle.

    Errors: ValueError for none.
    """
    if not stakes:
        raise ValueError("the median of no stakes")
    return sorted(stakes)[(len(stakes) - 1) // 2]


def is_large_enough(stake: int, median: int, stake_min: int) -> bool:
    """Whether a founder has the minimum stake, and 0.85 of the median."""
    return stake >= stake_min and 100 * stake >= STAKE_FLOOR_PERCENT * median


def ramp_sixths(since: int, epoch: int) -> int:
    """How many sixths of its power a member has in `epoch` that came in with epoch `since`."""
    if since == FOUNDERS_SINCE:
        return RAMP_SIXTHS[-1]
    if epoch < since:
        raise ValueError(f"a member since {since} has no power in {epoch}")
    return RAMP_SIXTHS[min(epoch - since, len(RAMP_SIXTHS) - 1)]


def cap_of(members: int) -> int:
    """The most power that one of this many members may have, rounded down.

    min(1.5 / n, 0.24) of the total from five members on, 0.30 with four; fewer are a development
    network, and have no cap. Always n times the cap is enough for the total.
    """
    if members < 4:
        return POWER_TOTAL
    if members == 4:
        return CAP_OF_FOUR
    return min(3 * POWER_TOTAL // (2 * members), CAP_OF_MORE)


def water_filled(raw: Mapping[bytes, int], cap: int) -> dict[bytes, int]:
    """Powers in proportion to `raw`, none above `cap`; what is cut off goes to the others.

    They add up to `POWER_TOTAL`, by largest remainders, and nobody has less than 1: for that the
    most powerful give. What obeys all of this comes back unchanged. Errors: ValueError if it
    cannot fit, or a raw power is not positive.
    """
    if cap * len(raw) < POWER_TOTAL or min(raw.values()) <= 0:
        raise ValueError(f"{len(raw)} raw powers do not fill {POWER_TOTAL} under {cap}")
    capped: set[bytes] = set()
    while True:
        rest = POWER_TOTAL - cap * len(capped)
        below = {name: value for name, value in raw.items() if name not in capped}
        weight = sum(below.values())
        over = {name for name, value in below.items() if value * rest > cap * weight}
        if not over:
            break
        capped |= over
    return _none_without(dict.fromkeys(capped, cap) | apportioned(rest, below))


def genesis_powers(stakes: Mapping[bytes, int]) -> dict[bytes, int]:
    """The powers of a network's first validators by their operators' stakes: nobody has a score
    yet. Errors: ValueError for no stakes, or one of 0."""
    ceiling = STAKE_CEILING_PERCENT * median_stake(list(stakes.values()))
    raw = {operator: max(1, min(100 * stake, ceiling)) for operator, stake in stakes.items()}
    return water_filled(raw, cap_of(len(raw)))


def _none_without(powers: dict[bytes, int]) -> dict[bytes, int]:
    """Who would have no power gets 1, from the most powerful."""
    for name in sorted(name for name, power in powers.items() if not power):
        giver = max(powers, key=lambda other: (powers[other], other))
        powers[giver] -= 1
        powers[name] = 1
    return powers


def apportioned(total: int, weights: Mapping[bytes, int]) -> dict[bytes, int]:
    """`total` in proportion to `weights`, exactly: rounded down, the largest remainders get one.

    Each is its exact share rounded up or down; of equal remainders the smaller id is first. All
    weights 0: all get 0, and `total` must be 0 too (ValueError).
    """
    weight = sum(weights.values())
    if not weight:
        if total:
            raise ValueError(f"nobody to give {total} to")
        return dict.fromkeys(weights, 0)
    shares = {name: total * value // weight for name, value in weights.items()}
    left = total - sum(shares.values())
    ranked = sorted(weights, key=lambda name: (-(total * weights[name] % weight), name))
    for name in ranked[:left]:
        shares[name] += 1
    return shares


def moved(base: Mapping[bytes, int], powers: Mapping[bytes, int]) -> int:
    """How much power changes hands between two distributions of the same total."""
    return sum(max(0, power - base.get(name, 0)) for name, power in powers.items())


def stepped(base: Mapping[bytes, int], target: Mapping[bytes, int], limit: int) -> dict[bytes, int]:
    """From `base` towards `target`, both of one total, so far that `limit` changes hands.

    The target itself if that is no further. Each gain and loss is cut in the same proportion, and
    nobody leaves the span between its base and its target, so a cap on both is a cap on it.
    """
    distance = moved(base, target)
    if distance <= limit:
        return dict(target)
    change = {name: power - base.get(name, 0) for name, power in target.items()}
    gains = apportioned(limit, {name: max(0, by) for name, by in change.items()})
    losses = apportioned(limit, {name: max(0, -by) for name, by in change.items()})
    return {name: base.get(name, 0) + gains[name] - losses[name] for name in target}
