"""Numbers as the page, the commands and their exports write them."""

import re
from typing import Final

_GROUPED: Final = re.compile(r"[+-]?[1-9]\d{0,2}([ ,\u00a0\u2009\u202f])\d{3}(\1\d{3})*(\.\d*)?")
_DECIMAL_COMMA: Final = re.compile(r"[+-]?\d+,\d+")


def readings(text: str) -> list[str]:
    """What a number can mean, without groups and with a point; any other text as it is.

    "60 318.2" and "0,5" have one reading. "1,500" has two: 1500 and 1.500.
    """
    found = []
    if grouped := _GROUPED.fullmatch(text):
        found.append(text.replace(grouped[1], ""))
    if _DECIMAL_COMMA.fullmatch(text):
        found.append(text.replace(",", "."))
    return found or [text]


def ungrouped(text: str) -> str:
    """The only reading of a number; any other text as it is."""
    first, *others = readings(text)
    return text if others else first


def is_all(amount: object) -> bool:
    """Whether an amount is the word `all`."""
    return str(amount).strip().lower() == "all"
