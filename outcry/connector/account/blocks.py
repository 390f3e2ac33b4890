"""Applies one block of the channel `account` to the mirror."""

from collections import defaultdict, deque
from collections.abc import Sequence
from typing import Any

from outcry.answers import account_events as views
from outcry.answers.account_events import EventView
from outcry.answers.activity import AccountFillView
from outcry.answers.orders import ParentOrderView, WaitingOrderView
from outcry.connector.account.mirror import Mirror
from outcry.connector.account.orders import Order, with_ids
from outcry.features.perpetuals.types.event_views import LiquidatingView, PositionChangedView

_TRADED = ("trade", "liquidation")  # the causes of a position's change that come with a fill


def apply_block(mirror: Mirror, events: Sequence[EventView], height: int, time_ms: int) -> None:
    """Take the steps for a block's events.

    Orders end last, because only later events show whether they go on under another number.
    """
    replacements = {one.by: one for one in events if type(one) is views.ReplacedView}
    expiries = {one.order: one.until_ms for one in events if type(one) is views.TimedView}
    liquidations = {one.order for one in events if type(one) is LiquidatingView}
    fills = _fills(events, height, time_ms)
    endings = {}
    for index, event in enumerate(events):
        match event:
            case _ if index in fills:
                mirror.fill(fills[index])
            case views.PlacedView() if old := replacements.get(event.order):
                mirror.amend(old.order, old.by, event.price, old.filled + event.size, time_ms)
            case views.PlacedView():
                order = _order(event, event.lifetime, time_ms)
                order.until_ms = expiries.get(event.order, 0)
                if event.order in liquidations:
                    order.client_id = f"autoclose-{event.order}"
                mirror.begin(order, event.placed_for)
            case views.ClosedView() | views.DisarmedView() | views.ParentEndedView():
                endings[event.order] = event.reason
            case views.ArmedView(waiting=stop):
                order = _order(stop, stop.lifetime, time_ms)
                order.trigger, order.is_reduce_only = stop.trigger, stop.reduce_only
                order.is_take_profit = (stop.when == "rises") == (stop.side == "sell")
                mirror.begin(order, event.placed_for)
            case views.ParentStartedView():
                order = _order(event.parent, "gtc", time_ms)
                order.is_parent = True
                mirror.begin(order, event.placed_for)
            case views.TriggeredView():
                endings[event.order] = "refused"
            case views.ResizedView():
                mirror.amend(event.order, event.order, None, event.size, time_ms)
    for number, reason in endings.items():
        mirror.end(number, reason, time_ms)


def _order(
    view: views.PlacedView | WaitingOrderView | ParentOrderView, lifetime: str, time_ms: int
) -> Order:
    terms = view.side, view.price, view.size, lifetime
    return Order(view.order, view.market, view.client_id, *terms, time_ms=time_ms)


def _fills(events: Sequence[EventView], height: int, time_ms: int) -> dict[int, AccountFillView]:
    """Return the block's fills as a node's history has them, by the index of their events."""
    changes = defaultdict[str, deque[PositionChangedView]](deque)
    for event in events:
        if type(event) is PositionChangedView and event.cause in _TRADED:
            changes[event.market].append(event)
    found = {}
    for index, event in enumerate(events):
        own: dict[str, Any] = {"number": 0, "order": 0, "role": "taker", "cause": "private"}
        if isinstance(event, views.FilledView | views.OfferTakenView):
            realised = _take_realised(changes[event.market], event.size)
            own.update(side=event.side, size=event.size, realised=realised)
            if isinstance(event, views.FilledView):
                own.update(number=event.trade, order=event.order, role=event.role, cause="trade")
        elif isinstance(event, PositionChangedView) and event.cause not in _TRADED:
            side = "buy" if event.lots > 0 else "sell"
            own.update(side=side, size=abs(event.lots), realised=event.realised, cause=event.cause)
        else:
            continue
        own.update(market=event.market, price=event.price, fee=event.fee)
        found[index] = AccountFillView(time_ms=time_ms, height=height, account="", **own)
    return dict(zip(found, with_ids(found.values()), strict=True))


def _take_realised(changes: deque[PositionChangedView], lots: int) -> int:
    """Return the profit of the next fill, which has two changes if it reverses a position."""
    realised = 0
    while changes and lots > 0:
        change = changes.popleft()
        lots -= abs(change.lots)
        realised += change.realised
    return realised
