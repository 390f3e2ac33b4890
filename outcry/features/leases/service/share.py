"""Finds the leases that fall to one validator, without drawing all keepers again in each epoch.

Powers change a little with every epoch. A lease's *margin* is the logarithm of the factor by which
they must move, relative to this validator's, before it gains or loses the lease. The *drift* adds
up how far they have moved, and a lease is drawn again only when that has used up its margin.
"""

import math
from collections.abc import Collection, Sequence
from typing import Final

from outcry.consensus import ValidatorSet
from outcry.consensus.participation.keepers import chance_of
from outcry.consensus.participation.records import SCORE_ONE
from outcry.features.leases.rules import LeasedFile

ROUNDING: Final = 1e-6  # a lease that floats miss by a smaller margin is stored all the same

Powers = dict[bytes, int]
"""The powers of a set, by operator."""


class LeaseShare:
    """The share of the validator with the key `consensus`; `operator` is empty outside the sets."""

    def __init__(self, consensus: bytes, copies: int) -> None:
        self.operator = b""
        self._consensus, self._copies = consensus, copies
        self._sets: list[Powers] = []  # the newest last
        self._operators: set[bytes] = set()
        self._drift = 0.0
        self._valid_until: dict[int, float] = {}  # a drift, by the number of the lease

    def follow(self, sets: Sequence[ValidatorSet]) -> list[int]:
        """Take the sets that count now; the leases for which `includes` must be asked again."""
        powers = [{one.operator: one.power for one in found.members} for found in sets]
        own = (one for found in sets for one in found.members if one.consensus == self._consensus)
        operator = next((one.operator for one in own), b"")
        moves = [self._distance(one) for one in powers if one not in self._sets]
        moved = max(*moves, self._distance(powers[-1]), 0.0)
        is_new = operator != self.operator or moved == math.inf
        self.operator, self._sets, self._operators = operator, powers, set().union(*powers)
        if is_new:
            return list(self._valid_until)
        self._drift += moved
        return [number for number, until in self._valid_until.items() if until <= self._drift]

    def includes(self, lease: LeasedFile, decliners: Collection[bytes]) -> bool:
        """Whether any of the sets gives this validator the lease, if it does not decline it."""
        waits = {
            one: -math.log(chance_of(lease.key, one) / SCORE_ONE) or ROUNDING / SCORE_ONE
            for one in self._operators
            if self.operator and (one == self.operator or one not in decliners)
        }
        margins = [self._margin(waits, powers) + ROUNDING for powers in self._sets]
        is_unanimous = min(margins) > 0 or max(margins) <= 0
        self._valid_until[lease.number] = self._drift + (abs(margins[-1]) if is_unanimous else 0)
        return max(margins) > 0

    def forget(self, number: int) -> None:
        """Stop following a lease that has ended."""
        self._valid_until.pop(number, None)

    def _margin(self, waits: dict[bytes, float], powers: Powers) -> float:
        """The margin in one set: above 0 for a keeper. See `consensus.participation.keepers`."""
        own = self.operator
        if own not in powers:
            return -math.inf
        others = [
            waits[one] / power for one, power in powers.items() if one != own and one in waits
        ]
        if len(others) < self._copies:
            return math.inf
        return math.log(sorted(others)[self._copies - 1] * powers[own] / waits[own])

    def _distance(self, powers: Powers) -> float:
        """The most by which a margin can differ between the newest known set and another."""
        if not self._sets or self._sets[-1].keys() != powers.keys():
            return math.inf
        moves = {one: math.log(powers[one] / power) for one, power in self._sets[-1].items()}
        return max(abs(move - moves.get(self.operator, move)) for move in moves.values())
