"""How many shares of a sealing key each validator holds, by its voting power.

The cost of a seal depends on the powers. These are processor times in ms of single calls of
`allocate`, `seal` with a new ephemeral key, and `open_sealed`, in Python on a 2 GHz Xeon:

powers                                      shares  allocation  sealing  opening
five of 19%, 47 of 0.1%                          5         0.1      0.5      0.1
52 equal ones                                   52         0.8      4.2      0.7
1, 1/2, 1/3 and so on to 1/52                  139         4.5      4.7      2.7
two of 29.05%, two of 16.6%, 60 of 0.145%      374          60       13       18
"""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import accumulate, count, pairwise, starmap

from outcry.primitives.validator_set import LEGACY_VALIDATORS_MAX, VALIDATORS_ITEMS_MAX

SHARES_MAX = 13 * VALIDATORS_ITEMS_MAX // 2  # no set has more: S = 6n, and half a share for each


@dataclass(frozen=True)
class Allocation:
    """A sealing key's shares by place (0 if vacant or of too little power), and their threshold."""

    shares: tuple[int, ...]
    threshold: int

    @cached_property
    def points(self) -> tuple[range, ...]:
        """By place, where its shares lie on the polynomial: 1, 2, 3, ... in order of place."""
        return tuple(starmap(range, pairwise(accumulate(self.shares, initial=1))))

    @cached_property
    def holders(self) -> tuple[int, ...]:
        """The places that hold shares, ascending."""
        return tuple(place for place, held in enumerate(self.shares) if held)

    @cached_property
    def total(self) -> int:
        """The number of all shares."""
        return sum(self.shares)


def allocate(powers: Sequence[int]) -> Allocation:
    """The fewest shares that keep a third of the power out and let five twelfths in.

    `powers` are by place, 0 where vacant; a validator holds floor(power * S / total) shares. S is
    the smallest, then the threshold the largest, with which every coalition below a third of the
    power holds fewer shares than the threshold, and every one above 5/12 at least as many. So much
    is honest of the 2/3 that have to report an envelope, if a quarter lie. With a half instead of
    5/12, execution could stop for good: 22 of 32 equal validators report an envelope that only they
    can open, seven of them keep silent, and 15 are left.

    S = 12n with threshold 4n always does, for n validators: below a third of the power hold less
    than 12n / 3 shares; above 5/12 more than 5n, less what rounding took, under 1 each.

    With more than 32 places, so many shares would not fit into an envelope. There they are rounded
    to the nearest number, which halves each error, so that S = 6n does.

    Errors: ValueError when nobody has power.
    Source: docs/fairness.md, Sealed envelopes.
    """
    total = sum(powers)
    if total <= 0:
        raise ValueError("an allocation needs somebody with power")
    rounding = total // 2 if len(powers) > LEGACY_VALIDATORS_MAX else 0
    for size in count(1):
        shares = tuple((power * size + rounding) // total for power in powers)
        if threshold := _threshold(powers, shares):
            return Allocation(shares, threshold)
    raise AssertionError("unreachable: S = 12n was enough")


def _threshold(powers: Sequence[int], shares: Sequence[int]) -> int:
    """The fewest shares of a coalition above 5/12; 0 if one below a third holds as many."""
    total, issued = sum(powers), sum(shares)
    if _is_plainly_unfit(powers, shares):
        return 0
    least = [0] + [total] * issued  # the least power that holds so many shares, a knapsack
    for power, held in zip(powers, shares, strict=True):
        if held:
            least = list(map(min, least, [total] * held + [other + power for other in least]))
    below_third = max(held for held, power in enumerate(least) if 3 * power < total)
    rest = max(held for held, power in enumerate(least) if 12 * power < 7 * total)
    threshold = issued - rest  # a group above 5/12 faces a rest below 7/12
    return threshold if threshold > below_third else 0


def _is_plainly_unfit(powers: Sequence[int], shares: Sequence[int]) -> bool:
    """Whether greedy coalitions already rule out a threshold, which saves most of the knapsacks."""
    holders = [(power, held) for power, held in zip(powers, shares, strict=True) if held]
    holders.sort(key=lambda holder: holder[0] // holder[1])
    taken = 0
    for twelfths in (4, 7):
        room = twelfths * sum(powers)
        for power, held in holders:
            if 12 * power < room:
                room, taken = room - 12 * power, taken + held
    return taken >= sum(shares)
