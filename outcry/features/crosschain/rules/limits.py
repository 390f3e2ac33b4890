"""The limit on what a solver pays out on other chains: no more than it could withdraw today.

A lock takes no room from other withdrawals, because the exchange cannot see whether anything was
paid for it: two accounts of one person would use up the limit for a few lock fees. The money counts
for everybody when the solver withdraws it.
"""

from collections import Counter

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.outflow import OutflowLimits
from outcry.features.crosschain.types.errors import LockAboveLimit
from outcry.features.crosschain.types.terms import LockTerms
from outcry.primitives.codec import AMOUNT_MAX


class PayoutLimit:
    """Keeps a solver's net withdrawals of a day within the room of their token.

    `taken` has the net units of `day`, by solver and token.
    """

    def __init__(self, context: ExchangeContext) -> None:
        self._context = context
        self.day = 0
        self.taken: Counter[tuple[bytes, int]] = Counter()

    def check(self, terms: LockTerms, open_units: int) -> None:
        """Check a new lock besides the solver's open withdrawals. Errors: `LockAboveLimit`."""
        limit = self._context.the(OutflowLimits).limit(terms.token)
        if limit is None or terms.direction == "deposit":
            return
        used = open_units + self._taken_today()[terms.solver, terms.token]
        most = limit._replace(room=limit.room - used).largest
        if terms.units > most:
            raise LockAboveLimit(
                f"the daily limit on outflow lets this solver pay out only {most} units of token "
                f"{terms.token} now; {LockAboveLimit.advice}"
            )

    def note_taken(self, terms: LockTerms) -> None:
        """Count a lock that its payer has taken. A deposit offsets today's withdrawals."""
        self.taken, self.day = self._taken_today(), self._context.time_ms // DAY_MS
        key = terms.solver, terms.token
        units = -terms.units if terms.direction == "deposit" else terms.units
        self.taken[key] = max(0, min(self.taken[key] + units, AMOUNT_MAX))

    def _taken_today(self) -> Counter[tuple[bytes, int]]:
        return self.taken if self.day == self._context.time_ms // DAY_MS else Counter()
