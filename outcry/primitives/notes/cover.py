"""The arithmetic of debts and of the collateral that must cover them.

Prices and the index are in 2^-32.

    worth(collateral, prices) >= debt * borrowing_limit(index)      # after a loan, or a removal
    worth(collateral, prices) <  debt * liquidation_limit(index)    # the position is weak

A debt is counted in shares. The index says how many units of the lent token one of them is.
"""

from collections.abc import Iterable, Sequence
from typing import Final

from outcry.primitives.notes.operations import Quote

ONE: Final = 1 << 32
BORROWING_PERCENT: Final = 70  # of its collateral, that a debt may be after a loan
LIQUIDATION_PERCENT: Final = 80  # with more, it is liquidated
PENALTY_PERCENT: Final = 5  # of the debt, that a liquidation takes on top
STANDARD_DIGITS: Final = (5, 2, 1)


def up(dividend: int, divisor: int) -> int:
    """The quotient, rounded up."""
    return -(-dividend // divisor)


def worth(collateral: Sequence[int], prices: Sequence[int]) -> int:
    """Of these units, in 2^-32 units of the lent token."""
    return sum(units * price for units, price in zip(collateral, prices, strict=True))


def debt_units(debt: int, index: int) -> int:
    """Convert shares to units, rounded down: a loan is never more, a repayment never less."""
    return debt * index // ONE


def borrowing_limit(index: int) -> int:
    """What collateral must be worth for each share after a loan; rounded up."""
    return up(index * 100, BORROWING_PERCENT)


def liquidation_limit(index: int) -> int:
    """What they must be worth for each share to stay; rounded down."""
    return index * 100 // LIQUIDATION_PERCENT


def seizure_factor(index: int) -> int:
    """What a liquidation takes for each share; rounded up."""
    return up(index * (100 + PENALTY_PERCENT), 100)


def is_minor(taken: Sequence[int], debt: int, quote: Quote, unpriced: Iterable[int]) -> bool:
    """Whether what is taken in the `unpriced` slots is worth no more than the penalty on a debt."""
    counted = sum(taken[slot] * quote.prices[slot] for slot in unpriced)
    return counted * 100 <= debt * quote.index * PENALTY_PERCENT


def takes_all(taken: Sequence[int], debt: int, quote: Quote) -> bool:
    """Whether a liquidation that takes so much from one position falls short, so none is left."""
    return worth(taken, quote.prices) < debt * seizure_factor(quote.index)


def largest_standard(debt: int, dollar: int) -> int:
    """The most of the given shares that is 1, 2 or 5 times a power of ten dollars; 0 if none is.

    Debts change only by such numbers: an unusual one would connect a loan with its repayment.
    """
    power = 10 ** (len(str(debt // dollar)) - 1) * dollar
    return next((digit * power for digit in STANDARD_DIGITS if digit * power <= debt), 0)
