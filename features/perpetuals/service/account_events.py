"""What channel `account` says of margin and positions.

`symbols` are those of the markets, by id.
"""

from typing import get_args

from outcry.features.perpetuals.service.margin_routes import backstop_view
from outcry.features.perpetuals.types import event_views, events
from outcry.node.api.channels.event_table import (
    Entry,
    to_account,
    to_nobody,
    to_several,
)
from outcry.node.api.routes.markets import side_text
from outcry.node.api.texts import hexed

OwnEvent = (
    events.MarginMoved
    | events.LeverageSet
    | events.PositionChanged
    | events.FundingSettled
    | events.BackstopPlaced
    | events.Liquidating
    | events.DebtCancelled
    | events.InsurancePaid
    | events.LossShared
)
"""Those that concern only the account that they name."""


def own_event(event: OwnEvent, symbols: list[str]) -> event_views.MarginEventView:
    """What an event says to its account."""
    if isinstance(event, events.MarginMoved):
        return event_views.MarginMovedView(hexed(event.source), event.token, event.units)
    if isinstance(event, events.BackstopPlaced):
        asked = event.action.order
        offer = backstop_view(event.source, event.order, asked, asked.size, symbols[asked.market])
        return event_views.BackstopPlacedView(offer)
    market = symbols[event.market]
    view: event_views.MarginEventView
    match event:
        case events.PositionChanged():
            position = event.size, event.cost, event.realised, event.fee
            view = event_views.PositionChangedView(
                market, event.lots, event.price, *position, event.cause
            )
        case events.FundingSettled():
            view = event_views.FundingSettledView(market, event.units)
        case events.LeverageSet():
            view = event_views.LeverageSetView(hexed(event.source), market, event.leverage)
        case events.Liquidating():
            order = event.order, side_text(event.side), event.size, event.price
            view = event_views.LiquidatingView(market, *order, event.equity, event.maintenance)
        case events.DebtCancelled():
            view = event_views.DebtCancelledView(market, event.units)
        case events.InsurancePaid():
            view = event_views.InsurancePaidView(market, event.units)
        case events.LossShared():
            view = event_views.LossSharedView(market, event.units, event.reason)
    return view


def isolated(
    event: events.Isolated, symbols: list[str]
) -> list[tuple[bytes, event_views.IsolatedView]]:
    """The main account and the subaccount are told."""
    accounts = hexed(event.account), hexed(event.subaccount)
    view = event_views.IsolatedView(
        hexed(event.source), *accounts, event.number, symbols[event.market]
    )
    return [(event.account, view), (event.subaccount, view)]


def collateral_sold(
    event: events.CollateralSold, insurance: bytes
) -> list[tuple[bytes, event_views.CollateralSoldView]]:
    """The account is told, and the insurance, whose balances have changed."""
    view = event_views.CollateralSoldView(
        hexed(event.account), event.token, event.units, event.proceeds
    )
    return [(event.account, view), (insurance, view)]


ACCOUNT_EVENTS: list[Entry] = [
    *(
        to_account(kind, lambda event, names: own_event(event, names.markets))
        for kind in get_args(OwnEvent)
    ),
    to_several(events.Isolated, lambda event, names: isolated(event, names.markets)),
    to_several(events.CollateralSold, lambda event, names: collateral_sold(event, names.insurance)),
    to_nobody(events.Funded, "`funding_settled` tells each account its part"),
    to_nobody(events.PriceStateChanged, "channel `perpetual` tells it to all who watch the market"),
]
