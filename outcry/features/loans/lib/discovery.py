"""The search for weak positions: since when each is weak, and which a validator proposes now.

    discovery.look(quote, time_ms, rounds, unpriced)   # after each block; without a quote, None
    nullifiers = discovery.batch(rank)

The first in the sequence has the reward, so a validator may race. By default they take turns, which
spares proofs: `rank` 0 has the first batch, rank 1 the second, and a validator that has none waits
before it takes over the first. A position's time counts only while prices let anybody liquidate it.

A round is all or none, so an owner who saves a position just in time spoils it. Lest that shield
the others, the longest weak then make up the first batch, which takes no more until it is done.
"""

from collections.abc import Sequence
from typing import Final

from outcry.features.loans.lib.positions import Positions, health_percent
from outcry.features.loans.types.actions import ROUND_ITEMS_MAX
from outcry.primitives.notes.cover import up
from outcry.primitives.notes.operations import Quote

TURN_MS: Final = 3_000  # for each rank before its own, a validator waits so long for a round
ALONE_MS: Final = 10_000  # a round of one shows its position: that waits so long for company,
ALONE_HEALTH_PERCENT_MIN: Final = 90  # unless it is weaker than this
LATE_MS: Final = 60_000  # weak for so long, a position is counted as late
EXPOSE_MS: Final = 600_000  # and for so long, its secret is published
STEP_MS_MAX: Final = 5_000  # a longer time between two looks counts as this: the node was away


class Discovery:
    """The tracker of weak positions; `quote` is that of the last check, if it had one."""

    def __init__(self, positions: Positions) -> None:
        self._positions = positions
        self._since_ms: dict[bytes, int] = {}  # by nullifier, the largest debts first
        self._closed: list[bytes] = []  # the first batch, if one was spoilt
        self._paused_ms: dict[bytes, int] = {}  # how long those were weak that now lack a price
        self._scanned: Quote | None = None
        self._unpriced: Sequence[int] = ()  # the slots in which that quote has a ceiling
        self._looked_ms = self._clock_ms = self._rounds = 0
        self._due_ms: int | None = None  # since when the next round is, if one is
        self.quote: Quote | None = None

    @property
    def weak(self) -> list[bytes]:
        """The nullifiers of all weak positions, the largest debts first."""
        return list(self._since_ms)

    def look(
        self, quote: Quote | None, time_ms: int, rounds: int, unpriced: Sequence[int] = ()
    ) -> None:
        """Search for weak positions, after the given number of `rounds`.

        Only a new quote makes a position weak, and no change does.
        """
        if quote is not None and self.quote is not None:
            self._clock_ms += min(time_ms - self._looked_ms, STEP_MS_MAX)
        self.quote, self._looked_ms, known = quote, time_ms, self._positions.by_nullifier
        weak = [nullifier for nullifier in self._since_ms if nullifier in known]
        if rounds != self._rounds:
            self._rounds, self._due_ms = rounds, None  # somebody is at work: the turns begin again
        if len(weak) < len(self._since_ms) and not self._closed and self._is_spoilt():
            self._closed = sorted(weak, key=self._since_ms.__getitem__)[:ROUND_ITEMS_MAX]
        if quote is not None and (quote, unpriced) != (self._scanned, self._unpriced):
            self._scanned, self._unpriced = quote, unpriced
            weak = sorted(self._positions.weak(quote, unpriced), key=lambda one: -known[one].debt)
        self._keep_times(weak)
        self._closed = [one for one in self._closed if one in self._since_ms]
        if quote is None or not (len(weak) > 1 or any(map(self._is_urgent, weak))):
            self._due_ms = None
        elif self._due_ms is None:
            self._due_ms = self._clock_ms

    def _keep_times(self, weak: list[bytes]) -> None:
        """A price that comes and goes pauses a position's time, and does not begin it anew."""
        now_ms, known = self._clock_ms, self._positions.by_nullifier
        ages_ms = self._paused_ms | {one: now_ms - since for one, since in self._since_ms.items()}
        self._since_ms = {one: now_ms - ages_ms.pop(one, 0) for one in weak}
        self._paused_ms = {
            one: age_ms
            for one, age_ms in ages_ms.items()
            if one in known and any(known[one].pledges[slot] for slot in self._unpriced)
        }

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
        if self._due_ms is None or self.quote is None:
            return []
        batches = self._batches()
        if rank >= len(batches) and self._clock_ms < self._due_ms + rank * TURN_MS:
            return []
        own = batches[rank if rank < len(batches) else 0]
        return self._positions.round_of(own, self.quote, self._unpriced)

    def _batches(self) -> list[list[bytes]]:
        if not self._closed:
            return batches_of(self.weak)
        others = batches_of([one for one in self._since_ms if one not in self._closed])
        return [self._closed, *(batch for batch in others if len(batch) > 1)]

    def _is_spoilt(self) -> bool:
        """Whether the first batch has lost a position, and still has one that cannot wait."""
        first = self._batches()[0]
        left = [one for one in first if one in self._positions.by_nullifier]
        return len(left) < len(first) and any(map(self._is_urgent, left))

    def _is_urgent(self, nullifier: bytes) -> bool:
        """Whether a position goes into a round even alone."""
        if self.quote is None:
            return False
        health = health_percent(self._positions.by_nullifier[nullifier], self.quote) or 0
        is_old = self._clock_ms - self._since_ms[nullifier] >= ALONE_MS
        return is_old or health < ALONE_HEALTH_PERCENT_MIN


def batches_of(nullifiers: list[bytes]) -> list[list[bytes]]:
    """As few rounds as will do, of even sizes: so none is left alone at the end."""
    size, count = len(nullifiers), up(len(nullifiers), ROUND_ITEMS_MAX)
    return [nullifiers[size * at // count : size * (at + 1) // count] for at in range(count)]
