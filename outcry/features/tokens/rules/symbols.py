"""The rule that keeps a new symbol from posing as another."""

from collections.abc import Iterable
from typing import Final

from outcry.features.tokens.types.errors import SymbolTaken
from outcry.primitives.notes.operations import SHARES_SYMBOL

_RESERVED: Final = ("PERP", "ALL", SHARES_SYMBOL.upper())
_CONFUSABLES: Final = str.maketrans("01L2568", "OIIZSGB")


def check_symbol(symbol: str, taken: Iterable[str]) -> None:
    """Check that a symbol looks like no other, and like no amount. Errors: `SymbolTaken`."""
    if symbol.isdecimal():
        raise SymbolTaken(f"{symbol} reads as an amount; choose a symbol with a letter")
    for other in (*taken, *_RESERVED):
        if symbol == other:
            raise SymbolTaken(f"the symbol {symbol} is in use; choose another")
        if _poses_as(symbol, other) or _poses_as(other, symbol):
            raise SymbolTaken(f"{symbol} could be mistaken for {other}; choose another symbol")


def comparison_work(symbol: str, others: int) -> int:
    """The units of work for checking a symbol against a number of others."""
    digits = len(symbol) - len(symbol.rstrip("0123456789"))
    return others * (3 + digits) // 2


def _poses_as(symbol: str, other: str) -> bool:
    """Whether it looks like `other`, alone or before a number: XOM-USD2 is a market for USD."""
    ends = range(len(symbol.rstrip("0123456789")), len(symbol) + 1)
    return any(_skeleton(symbol[:end]) == _skeleton(other) for end in ends)


def _skeleton(symbol: str) -> str:
    return symbol.translate(_CONFUSABLES).replace("W", "VV")
