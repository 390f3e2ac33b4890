"""Converts exactly between an amount of whole tokens and its smallest units.

    format_units(12_500_000, decimals=6)    # "12.5"
    parse_units("12.5", decimals=6)         # 12_500_000

Nothing here rounds, whatever the precision of the thread's decimal context.
"""

from contextlib import suppress
from decimal import MAX_EMAX, MAX_PREC, MIN_EMIN, Context, Decimal
from typing import Annotated, Final

import msgspec

from outcry.primitives.codec import AMOUNT_MAX, Malformed
from outcry.primitives.text.wording import quoted

COIN_DECIMALS: Final = 18  # of an EVM chain's coin, whose smallest unit is the wei
UINT256_MAX: Final = 2**256 - 1

AmountSetting = Annotated[
    str | int, msgspec.Meta(description='an amount of whole tokens, such as "0.01" or 5')
]
"""An amount as operators write it in a file."""

_EXACT: Final = Context(prec=MAX_PREC, Emin=MIN_EMIN, Emax=MAX_EMAX)


def to_tokens(units: int | Decimal, decimals: int) -> Decimal:
    """Return the number of whole tokens in `units`, with all of the token's decimal places."""
    return Decimal(units).scaleb(-decimals, _EXACT)


def format_units(units: int | Decimal, decimals: int) -> str:
    """Write `units` as whole tokens, without an exponent and without trailing zeros."""
    return f"{to_tokens(units, decimals).normalize(_EXACT):f}"


def parse_units(amount: str | int | Decimal, decimals: int, units_max: int = AMOUNT_MAX) -> int:
    """Return the units in an amount of whole tokens. This is the inverse of `format_units`.

    Raises `Malformed` unless the result is a whole number between 0 and `units_max`.
    """
    with suppress(ArithmeticError, ValueError):
        units = Decimal(amount).scaleb(decimals, _EXACT)
        if units.is_finite() and units > units_max:
            most = format_units(units_max, decimals)
            raise Malformed(f"the amount {quoted(str(amount))} is too large; give at most {most}")
        if 0 <= units <= units_max and units == units.to_integral_value():
            return int(units)
    example = "12.5" if decimals else "12"
    advice = "write a point, and no comma" if "," in str(amount) else f"write one such as {example}"
    raise Malformed(
        f"{quoted(str(amount))} is not an amount with at most {decimals} decimals; {advice}"
    )
