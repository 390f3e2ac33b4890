"""What happens to margin and in perpetual markets, as the rows of their history.

The entries of an account in the margin's token, less their fees, add up to its cash, but for
funding that no event has settled yet.
"""

from collections.abc import Iterable
from typing import Final

from outcry.exchange import Event
from outcry.exchange.types.actions import Side
from outcry.features.perpetuals.types.events import (
    CollateralSold,
    DebtCancelled,
    Funded,
    FundingSettled,
    LossShared,
    MarginMoved,
    PositionChanged,
)
from outcry.storage import MARGIN_TOKEN, InstalmentRow, LiquidationRow, MarginEntryRow

ENTERED: Final = frozenset(
    {MarginMoved, PositionChanged, FundingSettled, CollateralSold, DebtCancelled, LossShared}
)
"""The kinds of events that change a margin."""

_DELEVERAGED: Final = {"liquidation": False, "deleveraging": True}  # by the cause of a change

_Change = tuple[bytes, str, int | None, int, int]
"""The account, kind, market, token and units of an entry without a trade."""


def entry_rows(events: Iterable[Event], height: int, time_ms: int) -> list[MarginEntryRow]:
    """What a block has changed in margins, in order."""
    rows: list[MarginEntryRow] = []
    for event in events:
        if isinstance(event, PositionChanged):
            what = event.account, event.cause, event.market, MARGIN_TOKEN, event.realised
            rows.append(MarginEntryRow(height, time_ms, *what, event.lots, event.price, event.fee))
        elif type(event) in ENTERED:
            rows += [MarginEntryRow(height, time_ms, *item) for item in _changes(event) if item[-1]]
    return rows


def _changes(event: Event) -> list[_Change]:
    match event:
        case MarginMoved():
            return [(event.account, "margin", None, event.token, event.units)]
        case FundingSettled():
            return [(event.account, "funding", event.market, MARGIN_TOKEN, event.units)]
        case CollateralSold():
            return [
                (event.account, "collateral", None, event.token, -event.units),
                (event.account, "collateral", None, MARGIN_TOKEN, event.proceeds),
            ]
        case DebtCancelled():
            return [(event.account, "debt", event.market, MARGIN_TOKEN, event.units)]
        case LossShared():
            kind = "profit share" if event.reason == "profit" else "socialised"
            return [(event.account, kind, event.market, MARGIN_TOKEN, -event.units)]
    return []


def instalment_rows(events: Iterable[Funded], height: int, time_ms: int) -> list[InstalmentRow]:
    """The funding of a block."""
    return [
        InstalmentRow(height, time_ms, event.market, event.rate_ppm, event.mark) for event in events
    ]


def liquidation_rows(events: Iterable[Event], height: int, time_ms: int) -> list[LiquidationRow]:
    """The lots that accounts have lost in a block for lack of margin, in order."""
    return [
        LiquidationRow(
            height=height,
            time_ms=time_ms,
            market=event.market,
            account=event.account,
            side=int(Side.BUY if event.lots > 0 else Side.SELL),
            size=abs(event.lots),
            price=event.price,
            deleveraged=int(_DELEVERAGED[event.cause]),
        )
        for event in events
        if isinstance(event, PositionChanged) and event.cause in _DELEVERAGED
    ]
