"""The changes that a wallet asks of a position, and what it can ask at a quote.

    basis = Basis.of(quote, is_good)
    intent = basis.move_collateral(own.now, token, slot, units)     # below 0: taken out
    intent = basis.borrow(own.now, token, shares)          # below 0: repaid

A proof takes a moment to arrive. So it counts on prices a little below the quote, and on the index
of two minutes later. All wallets use the same margins, which therefore tell nothing. Both
are then rounded: a loan operation is public, and a node could mark it by the low digits of its
quote.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final, Self

from outcry.features.loans.rules.lenders import YEAR_MINUTES
from outcry.features.notes.lib.planning import Intent
from outcry.primitives.notes import cover
from outcry.primitives.notes.operations import BySlot, Change, Quote, by_slot, masked
from outcry.privacy.statements import Position

PRICE_MARGIN_PARTS: Final = 200  # a price may fall by 1/N until the proof arrives
INDEX_MARGIN_MINUTES: Final = 2  # of the highest interest
PRICE_DIGITS: Final = 4  # that a price is rounded down to
INDEX_STEP: Final = cover.ONE >> 14  # with the margin, within the exchange's slack of 1/10,000
AMOUNT_DIGITS: Final = 3  # that a loan is rounded to: each takes up to three proofs


@dataclass(frozen=True, slots=True)
class Basis:
    """The debt index and the prices for which proofs are made.

    `index` is the present one, `later` an upper bound on it a little later; `prices` include their
    margin.
    """

    index: int
    later: int
    prices: BySlot
    is_good: bool
    backing: Sequence[bool] = ()

    @classmethod
    def of(cls, quote: Quote, is_good: bool, backing: Sequence[bool] = ()) -> Self:
        """For the last good prices; `is_good` says whether all still are. If not, `backing` says
        which slots count for a loan."""
        prices = by_slot([_counted(price) for price in quote.prices])
        later = quote.index + cover.up(quote.index * INDEX_MARGIN_MINUTES, YEAR_MINUTES)
        return cls(quote.index, cover.up(later, INDEX_STEP) * INDEX_STEP, prices, is_good, backing)

    def move_collateral(self, position: Position, token: int, slot: int, units: int) -> Intent:
        """The intent to add units to the collateral in a slot, or to remove them if below 0."""
        change = Change(slot, units > 0, 0, 0, *self._cover(is_relief=units > 0))
        return Intent(token, units, change, token, position.place)

    def borrow(self, position: Position, token: int, shares: int) -> Intent:
        """The debt grows by a standard number of shares, or shrinks if that is below 0."""
        index = self.index // INDEX_STEP * INDEX_STEP if shares > 0 else self.later
        lent = cover.debt_units(shares, index)
        change = Change(None, True, lent, shares, *self._cover(is_relief=shares < 0))
        return Intent(token, -lent, change, token, position.place)

    def spare(self, position: Position, *, is_relief: bool = False) -> int:
        """The worth that a position has beyond what its proof needs, in 2^-32; may be below 0."""
        limit, prices = self._cover(is_relief=is_relief)
        return cover.worth(position.pledges, prices) - position.debt * limit

    def borrowable(self, position: Position) -> int:
        """How many more shares of debt a position can have."""
        return max(0, self.spare(position)) // cover.borrowing_limit(self.later)

    def removable(self, position: Position, slot: int) -> int:
        """How many units can leave the collateral in a slot."""
        spare, (_, prices) = self.spare(position), self._cover(is_relief=False)
        if spare < 0:
            return 0
        held = position.pledges[slot]
        return min(held, spare // prices[slot]) if prices[slot] else held

    def _cover(self, *, is_relief: bool) -> tuple[int, BySlot]:
        """(limit, prices), as `features.loans.rules.deals` wants them."""
        if is_relief:
            return cover.liquidation_limit(self.later), self.prices
        prices = self.prices if self.is_good else masked(self.prices, self.backing)
        return cover.borrowing_limit(self.later), prices


def _counted(price: int) -> int:
    """A price less its margin, rounded down to `PRICE_DIGITS`."""
    lower = price - cover.up(price, PRICE_MARGIN_PARTS)
    step: int = 10 ** max(0, len(str(lower)) - PRICE_DIGITS)
    return lower // step * step


def rounded_shares(units: int, index: int, dollar: int) -> int:
    """The shares of debt that are nearest to some money: whole dollars, with `AMOUNT_DIGITS`."""
    dollars = (2 * units * cover.ONE + index * dollar) // (2 * index * dollar)
    return round(dollars, min(0, AMOUNT_DIGITS - len(str(dollars)))) * dollar


def largest_loan(shares: int, index: int, dollar: int) -> int:
    """The largest round amount of money whose `rounded_shares` are no more than these."""
    dollars = cover.debt_units(shares, index) // dollar
    step: int = 10 ** max(0, len(str(dollars)) - AMOUNT_DIGITS)
    amounts = range(dollars // step * step * dollar, 0, -step * dollar)
    return next((units for units in amounts if rounded_shares(units, index, dollar) <= shares), 0)


def standard_parts(shares: int, dollar: int) -> Iterator[int]:
    """The standard numbers that make up this many whole dollars of shares, the largest first."""
    while part := cover.largest_standard(shares, dollar):
        yield part
        shares -= part
