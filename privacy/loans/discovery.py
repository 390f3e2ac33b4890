"""Which positions are weak, since when, and which of them a validator proposes now.

    discovery.look(quote, time_ms)           # after each block; without a good price, None
    nullifiers = discovery.batch(rank)

The first in the sequence has the reward, so a validator may race. By default they take turns, which
spares proofs: `rank` 0 has the first batch, rank 1 the second, and whoever has none waits before it
takes over the first. Time counts only while prices are good, since nobody can liquidate otherwise.
"""

from typing import Final

from outcry.exchange.types.loans import ROUND_ITEMS_MAX
from outcry.primitives.notes.cover import up
from outcry.primitives.notes.deeds import Quote
from outcry.privacy.loans.positions import Positions, health_percent

TURN_MS: Final = 3_000  # for each rank before its own, a validator waits so long for a round
ALONE_MS: Final = 10_000  # a round of one shows its position: that waits so long for company,
ALONE_HEALTH_PERCENT_MIN: Final = 90  # unless it is weaker than this
LATE_MS: Final = 60_000  # weak for so long, a position is counted as late
EXPOSE_MS: Final = 600_000  # and for so long, its secret is published
STEP_MS_MAX: Final = 5_000  # a longer time between two looks counts as this: the node was away


class Discovery:
    """`quote` is the good one of the last look, if any."""

    def __init__(self, positions: Positions) -> None:
        self._positions = positions
        self._since_ms: dict[bytes, int] = {}  # by nullifier, the largest debts first
        self._scanned: Quote | None = None
        self._looked_ms = self._clock_ms = 0
        self._due_ms: int | None = None  # since when the next round is, if one is
        self.quote: Quote | None = None

    @property
    def weak(self) -> list[bytes]:
        """The nullifiers of all weak positions, the largest debts first."""
        return list(self._since_ms)

    def look(self, quote: Quote | None, time_ms: int) -> None:
        """Only a new quote can make a position weak: no change may leave it so."""
        if quote is not None and self.quote is not None:
            self._clock_ms += min(time_ms - self._looked_ms, STEP_MS_MAX)
        self.quote, self._looked_ms, known = quote, time_ms, self._positions.by_nullifier
        weak = [nullifier for nullifier in self._since_ms if nullifier in known]
        if len(weak) < len(self._since_ms):
            self._due_ms = None  # somebody is at work: the turns begin again
        if quote is not None and quote != self._scanned:
            self._scanned = quote
            weak = sorted(self._positions.weak(quote), key=lambda one: -known[one].debt)
        self._since_ms = {one: self._since_ms.get(one, self._clock_ms) for one in weak}
        if quote is None or not self._is_due(quote):
            self._due_ms = None
        elif self._due_ms is None:
            self._due_ms = self._clock_ms

    def weak_for(self, duration_ms: int) -> list[bytes]:
        """The nullifiers of those that have been weak for so long."""
        return [
            one for one, since in self._since_ms.items() if self._clock_ms - since >= duration_ms
        ]

    def found_ms(self, nullifiers: list[bytes]) -> int:
        """The block time since which all of these are weak, had prices been good throughout."""
        return self._looked_ms - self._clock_ms + max(self._since_ms[one] for one in nullifiers)

    def batch(self, rank: int) -> list[bytes]:
        """What the validator with this rank proposes now; may be nothing."""
        if self._due_ms is None:
            return []
        batches = batches_of(self.weak)
        if rank < len(batches):
            return batches[rank]
        return batches[0] if self._clock_ms >= self._due_ms + rank * TURN_MS else []

    def _is_due(self, quote: Quote) -> bool:
        if len(self._since_ms) != 1 or self.weak_for(ALONE_MS):
            return bool(self._since_ms)
        health = health_percent(self._positions.by_nullifier[self.weak[0]], quote) or 0
        return health < ALONE_HEALTH_PERCENT_MIN


def batches_of(nullifiers: list[bytes]) -> list[list[bytes]]:
    """As few rounds as will do, of even sizes: so none is left alone at the end."""
    size, count = len(nullifiers), up(len(nullifiers), ROUND_ITEMS_MAX)
    return [nullifiers[size * at // count : size * (at + 1) // count] for at in range(count)]
