"""The term sheet of a fund. A ticket names only its number, not the tokens that it pays."""

from typing import TYPE_CHECKING

from outcry.client.queries.term_sheets import TermSheet, number_in

if TYPE_CHECKING:
    from outcry.client.viewer import Viewer
    from outcry.features.funds.types.responses import FundView


def fund_sheet(viewer: "Viewer", fund: "FundView") -> TermSheet:
    """A fund's tokens and range."""
    base, quote = (viewer.known_tokens[one].symbol for one in (fund.base_token, fund.quote_token))
    figures = {"tokens": f"{base} and {quote}", "pool ticks": f"{fund.lower} to {fund.upper}"}
    return TermSheet(f"fund:{fund.fund}", figures)


async def _read(viewer: "Viewer", key: str) -> TermSheet:
    return fund_sheet(viewer, await viewer.funds.get(number_in("fund", key)))


READERS = {"fund": _read}
