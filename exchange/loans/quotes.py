"""What pledges are worth: the marks of the perpetual markets, behind their guards.

A round takes exactly what the formula says, so its proofs are made for one quote. That stays valid
for as long as it takes to prove a full round and to have it sequenced.
"""

from typing import Final

from outcry.exchange.floor import Floor
from outcry.exchange.loans.terms import LoanTerms
from outcry.exchange.perpetuals.feature import Perpetuals
from outcry.exchange.perpetuals.guards import ENDED, Guard
from outcry.exchange.perpetuals.oracle import GOOD
from outcry.exchange.types.faults import PricesMoved
from outcry.primitives.notes.deeds import BySlot, Quote, by_slot

QUOTE_AGE_MS_MAX: Final = 10_000  # of block time; a round at an older quote is refused with E135


class Quotes:
    """`recent` has each good quote with the block time at which it held last, the oldest first."""

    def __init__(self, floor: Floor, terms: LoanTerms) -> None:
        self._floor = floor
        self._terms = terms
        self.recent: dict[Quote, int] = {}

    @property
    def prices(self) -> BySlot:
        """The last good ones. What has no market, or none any more, is worth nothing."""
        marks = (0 if guard.state == ENDED else guard.mark for guard in self._guards())
        pledges = self._terms.pledges
        return by_slot([one.price(mark) for one, mark in zip(pledges, marks, strict=True)])

    @property
    def good(self) -> list[bool]:
        """For each pledge, whether its price can be acted on now."""
        return [guard.state in (GOOD, ENDED) for guard in self._guards()]

    @property
    def now(self) -> Quote | None:
        """That of the last block, if it was good and somebody had a debt."""
        newest = next(reversed(self.recent), None)
        return newest if newest and self.recent[newest] == self._floor.time_ms else None

    def note(self, index: int) -> None:
        """Remember the quote of this block if it is good, and forget those that are too old."""
        time_ms = self._floor.time_ms
        recent = {one: at for one, at in self.recent.items() if time_ms - at <= QUOTE_AGE_MS_MAX}
        if all(self.good):
            quote = Quote(self.prices, index)
            recent.pop(quote, None)
            recent[quote] = time_ms
        self.recent = recent

    def check_recent(self, quote: Quote) -> None:
        """Errors: `PricesMoved`."""
        if quote not in self.recent:
            raise PricesMoved(
                f"these were not the prices of the last {QUOTE_AGE_MS_MAX // 1_000} s; "
                f"{PricesMoved.advice}"
            )

    def _guards(self) -> list[Guard]:
        perpetuals = self._floor.the(Perpetuals)
        guards = {
            contract.terms.market.symbol: perpetuals.find(number).guard
            for number, contract in perpetuals.house.contracts.items()
        }
        return [guards.get(pledge.market) or Guard(ENDED) for pledge in self._terms.pledges]
