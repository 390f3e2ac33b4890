"""The lines that features add below balances and markets."""

from typing import Any, NamedTuple


class Remark(NamedTuple):
    """A line of `text` about an account's money that is in `place`, and not among its balances.

    `figures` say the same for programs. If the money is among the balances after all, `reserved`
    has its units by token.
    """

    place: str
    text: str
    figures: dict[str, Any] | None = None
    reserved: dict[int, int] | None = None
    subject: str = ""  # tells the same money apart if several accounts report it


def reserved_in(remarks: list[Remark], token: int) -> int:
    """The reserved units of a token that these remarks explain, and so are in no order."""
    return sum(remark.reserved.get(token, 0) for remark in remarks if remark.reserved)
