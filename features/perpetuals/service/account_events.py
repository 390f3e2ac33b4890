"""What channel `account` says of margin and positions.

`symbols` are those of the markets, by id.
"""

from typing import get_args

from outcry.features.perpetuals.service.margin_routes import backstop_view
from outcry.features.perpetuals.types.event_views import (
    BackstopPlacedView,
    CollateralSoldView,
    DebtCancelledView,
    FundingSettledView,
    InsurancePaidView,
    IsolatedView,
    LeverageSetView,
    LiquidatingView,
    LossSharedView,
    MarginEventView,
    MarginMovedView,
    PositionChangedView,
)
from outcry.features.perpetuals.types.events import (
    BackstopPlaced,
    CollateralSold,
    DebtCancelled,
    Funded,
    FundingSettled,
    InsurancePaid,
    Isolated,
    LeverageSet,
    Liquidating,
    LossShared,
    MarginMoved,
    PositionChanged,
    PriceStateChanged,
)
from outcry.node.api.channels.event_table import (
    Entry,
    to_account,
    to_nobody,
    to_several,
)
from outcry.node.api.routes.markets import side_text
from outcry.node.api.texts import hexed

OwnEvent = (
    MarginMoved
    | LeverageSet
    | PositionChanged
    | FundingSettled
    | BackstopPlaced
    | Liquidating
    | DebtCancelled
    | InsurancePaid
    | LossShared
)
"""Those that concern only the account that they name."""


def own_event(event: OwnEvent, symbols: list[str]) -> MarginEventView:
    """What an event says to its account."""
    if isinstance(event, MarginMoved):
        return MarginMovedView(hexed(event.source), event.token, event.units)
    if isinstance(event, BackstopPlaced):
        asked = event.action.order
        offer = backstop_view(event.source, event.order, asked, asked.size, symbols[asked.market])
        return BackstopPlacedView(offer)
    market = symbols[event.market]
    view: MarginEventView
    match event:
        case PositionChanged():
            position = event.size, event.cost, event.realised, event.fee
            view = PositionChangedView(market, event.lots, event.price, *position, event.cause)
        case FundingSettled():
            view = FundingSettledView(market, event.units)
        case LeverageSet():
            view = LeverageSetView(hexed(event.source), market, event.leverage)
        case Liquidating():
            order = event.order, side_text(event.side), event.size, event.price
            view = LiquidatingView(market, *order, event.equity, event.maintenance)
        case DebtCancelled():
            view = DebtCancelledView(market, event.units)
        case InsurancePaid():
            view = InsurancePaidView(market, event.units)
        case LossShared():
            view = LossSharedView(market, event.units, event.reason)
    return view


def isolated(event: Isolated, symbols: list[str]) -> list[tuple[bytes, IsolatedView]]:
    """The main account and the subaccount are told."""
    accounts = hexed(event.account), hexed(event.subaccount)
    view = IsolatedView(hexed(event.source), *accounts, event.number, symbols[event.market])
    return [(event.account, view), (event.subaccount, view)]


def collateral_sold(
    event: CollateralSold, insurance: bytes
) -> list[tuple[bytes, CollateralSoldView]]:
    """The account is told, and the insurance, whose balances have changed."""
    view = CollateralSoldView(hexed(event.account), event.token, event.units, event.proceeds)
    return [(event.account, view), (insurance, view)]


ACCOUNT_EVENTS: list[Entry] = [
    *(
        to_account(kind, lambda event, names: own_event(event, names.markets))
        for kind in get_args(OwnEvent)
    ),
    to_several(Isolated, lambda event, names: isolated(event, names.markets)),
    to_several(CollateralSold, lambda event, names: collateral_sold(event, names.insurance)),
    to_nobody(Funded, "`funding_settled` tells each account its part"),
    to_nobody(PriceStateChanged, "channel `perpetual` tells it to all who watch the market"),
]
