"""Reads the numbers of shares that users write."""

from fractions import Fraction
from typing import Final

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.exchange.types.genesis import PPM, Token
from outcry.features.funds.types.errors import SharesNotStandard
from outcry.primitives.notes.cover import largest_standard

PART_DIGITS: Final = 2  # significant ones of a percentage in shares: each further one costs fees


def read_shares(amount: Amount) -> int:
    """Read a whole number of shares. Errors: `AmountOffGrid`."""
    return amounts.units(amount, Token("shares", 0))


def read_standard(amount: Amount) -> int:
    """Read a standard size. Errors: `AmountOffGrid`, `SharesNotStandard`."""
    shares = read_shares(amount)
    if shares != (below := largest_standard(shares, 1)):
        above = largest_standard(3 * below, 1)
        raise SharesNotStandard(
            f"{shares} shares is not a standard size; choose {below} or {above}"
        )
    return shares


def read_part(amount: Amount) -> int | Fraction | None:
    """Read shares, a percentage as a fraction, or "all" as None. Errors: `AmountOffGrid`."""
    written = str(amount).strip().lower()
    if written.endswith("%"):
        part = Fraction(amounts.ppm(written, PPM), PPM)
        return part if part < 1 else None
    return None if written == "all" else read_shares(amount)


def part_of(held: int, part: Fraction) -> int:
    """A round number of shares that is at most a part of those held, but at least one."""
    shares = max(1, int(held * part))
    step: int = 10 ** max(0, len(str(shares)) - PART_DIGITS)
    return shares - shares % step
