"""Amounts of tokens as operators write them in files: "0.01", or 5."""

from decimal import Decimal, InvalidOperation
from typing import Annotated

import msgspec

from outcry.primitives.codec import AMOUNT_MAX, Malformed

Amount = Annotated[
    str | int, msgspec.Meta(description='an amount of whole tokens, such as "0.01" or 5')
]


def units(amount: Amount, decimals: int) -> int:
    """Exchange units for whole tokens. Errors: `Malformed`."""
    try:
        value = Decimal(amount).scaleb(decimals)
        if value == int(value) and 0 <= value <= AMOUNT_MAX:
            return int(value)
    except (InvalidOperation, OverflowError, ValueError):
        pass
    advice = "; write a point, and no comma" if "," in str(amount) else ""
    raise Malformed(f"{amount!r} is not an amount with at most {decimals} decimals{advice}")
