"""The margin and position events of channel `account`.

`symbols` are those of the markets, by id.
"""

from outcry.features.perpetuals.service.margin_routes import backstop_view
from outcry.features.perpetuals.types import event_views, events
from outcry.node.api.channels.event_table import (
    Entry,
    Names,
    derived,
    to_account,
    to_nobody,
    to_several,
)
from outcry.node.api.texts import hexed


def backstop_placed(event: events.BackstopPlaced, names: Names) -> event_views.BackstopPlacedView:
    """The new offer, with its whole size left."""
    order = event.action.order
    offer = backstop_view(event.source, event.order, order, order.size, names.markets[order.market])
    return event_views.BackstopPlacedView(offer)


def isolated(
    event: events.Isolated, symbols: list[str]
) -> list[tuple[bytes, event_views.IsolatedView]]:
    """Notify the main account and the subaccount."""
    accounts = hexed(event.account), hexed(event.subaccount)
    view = event_views.IsolatedView(
        hexed(event.source), *accounts, event.number, symbols[event.market]
    )
    return [(event.account, view), (event.subaccount, view)]


def collateral_sold(
    event: events.CollateralSold, insurance: bytes
) -> list[tuple[bytes, event_views.CollateralSoldView]]:
    """Notify the account, and the insurance, whose balances have changed."""
    view = event_views.CollateralSoldView(
        hexed(event.account), event.token, event.units, event.proceeds
    )
    return [(event.account, view), (insurance, view)]


ACCOUNT_EVENTS: list[Entry] = [
    derived(events.MarginMoved, event_views.MarginMovedView),
    derived(events.LeverageSet, event_views.LeverageSetView),
    derived(events.PositionChanged, event_views.PositionChangedView),
    derived(events.FundingSettled, event_views.FundingSettledView),
    derived(events.Liquidating, event_views.LiquidatingView),
    derived(events.DebtCancelled, event_views.DebtCancelledView),
    derived(events.InsurancePaid, event_views.InsurancePaidView),
    derived(events.LossShared, event_views.LossSharedView),
    to_account(events.BackstopPlaced, backstop_placed),
    to_several(events.Isolated, lambda event, names: isolated(event, names.markets)),
    to_several(events.CollateralSold, lambda event, names: collateral_sold(event, names.insurance)),
    to_nobody(events.Funded, "`funding_settled` tells each account its part"),
    to_nobody(events.PriceStateChanged, "channel `perpetual` tells it to all who watch the market"),
]
