"""Reads the numbers of shares that users write."""

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.exchange.types.genesis import Token
from outcry.features.funds.types.errors import SharesNotStandard
from outcry.primitives.notes.cover import largest_standard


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
