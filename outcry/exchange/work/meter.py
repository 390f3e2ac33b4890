"""The work meter, which counts what executing a block costs.

    before = meter.work
    meter.begin_action(action.weight)        # or TooManySteps
    meter.add(len(positions) * POSITION_WORK)
    cost = meter.work - before

Each event is one unit, so a loop that emits events needs no other counting. Any other loop adds
the size of the state that it covers, and never what it has really done: a node that was restored
from a snapshot has other caches, and has to count the same.

Some work counts for the block's budget, but for nobody's allowance: hashing the account of a maker
with many keys or tokens, finding the stop orders that a price has reached, and adding a new token
to all accounts. A resting order pays for the trade that completes it, so tiny orders cannot
overdraw a taker.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from outcry.exchange.types.faults import TooManySteps

if TYPE_CHECKING:
    from outcry.exchange.types.events import Event

ENVELOPE_STEPS_MAX: Final = 128  # then its later actions that reach a pool are refused with E670
ENVELOPE_UNITS_MAX: Final = 10_000  # then all its later actions are refused with E670
ORDER_EVENTS_MAX: Final = 10_000  # of one incoming order; then the rest of it is cancelled
STEP_WORK: Final = 2  # of one step in a pool
LOOKS_PER_UNIT: Final = 8  # items that a loop only reads, such as the makers that a plan visits
TURN_WORK: Final = 20  # a triggered or child order with more work uses several of a block's turns


class WorkMeter:
    """Counts units of work, among them the steps that are `used` in pools, and limits envelopes.

    Only differences of the counts mean anything, so it is no part of the state. It always counts,
    but limits more than steps only while the exchange's allowances run: then it `is_enforced`.
    `has_refused` says whether the last envelope has run into its limit of work. `prepaid`
    counts the units that are paid for in another way, and charged to no allowance.
    """

    def __init__(self, events: list[Event]) -> None:
        self.used = 0
        self.prepaid = 0
        self.is_enforced = False
        self.has_refused = False
        self._events = events
        self._units = 0
        self._last_step = 0
        self._last_unit = 0

    @property
    def work(self) -> int:
        """All units so far."""
        return self._units + STEP_WORK * self.used + len(self._events)

    def add(self, units: int) -> None:
        """Count work that emits no event."""
        self._units += units

    def add_prepaid(self, units: int) -> None:
        """Count work for the budget of the block, but for nobody's allowance."""
        self._units += units
        self.prepaid += units

    def look(self, items: int) -> None:
        """Count a loop that only reads its items, rounded down."""
        self._units += items // LOOKS_PER_UNIT

    # ---- envelopes ----------------------------------------------------------------------------

    def limit(self, work_max: int = ENVELOPE_UNITS_MAX) -> None:
        """Begin an envelope, whose actions may begin until it has done `work_max` units."""
        self._last_step = self.used + ENVELOPE_STEPS_MAX
        self._last_unit = self.work + min(work_max, ENVELOPE_UNITS_MAX)
        self.has_refused = False

    def lift(self) -> int:
        """Refuse nothing from now on; the limit so far, for `resume`."""
        end, self._last_step = self._last_step, 0
        return end

    def resume(self, end: int) -> None:
        """Put a limit back in force."""
        self._last_step = end

    def begin_action(self, weight: int) -> None:
        """Count the weight of an envelope's next action. Errors: `TooManySteps`."""
        if self.is_enforced and self._last_step and self.work >= self._last_unit:
            self.has_refused = True
            raise TooManySteps("earlier actions have used all the work that the envelope may do")
        self._units += weight

    def check(self) -> None:
        """Check that one more action may reach a pool. Errors: `TooManySteps`."""
        if 0 < self._last_step <= self.used:
            raise TooManySteps(f"the envelope has used its {ENVELOPE_STEPS_MAX} steps in pools")

    # ---- scheduled orders ---------------------------------------------------------------------

    def turns_since(self, work: int) -> int:
        """The whole turns that were used since the meter read `work`."""
        return (self.work - work) // TURN_WORK if self.is_enforced else 0

    def turns(self, count: int) -> Iterator[int]:
        """Count up to `count` turns of a loop, or fewer if their work has used up that many."""
        before = self.work
        for turn in range(count):
            if self.turns_since(before) >= count:
                return
            yield turn
