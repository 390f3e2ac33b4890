"""Maps each exchange event to the accounts it concerns and their updates on channel `account`.

    for address, view in notify(event, names): ...

Every kind of event has one entry here or in its feature's `account_events`, also if it concerns no
account: without one the API does not start. An event that changes a balance is sent to its account.
"""

from collections.abc import Iterator, Mapping, Sequence
from enum import IntEnum
from functools import cache
from typing import Final

from msgspec.structs import replace

from outcry.answers import account_events as views
from outcry.answers.accounts import CollectedFeesView
from outcry.exchange import ParentView
from outcry.exchange.orders.brackets import order_of
from outcry.exchange.types import events as happened
from outcry.exchange.types.actions import Lifetime
from outcry.exchange.types.events import Event
from outcry.exchange.views import armed_view
from outcry.features.parts.api import ApiPart
from outcry.node.api.channels.event_table import (
    Entry,
    Names,
    Notifications,
    Notifier,
    complete,
    derived,
    to_account,
    to_nobody,
    to_several,
)
from outcry.node.api.meanings import meaning_of
from outcry.node.api.routes.account_state import broker_text, parent_order, waiting_order
from outcry.node.api.routes.markets import side_text
from outcry.node.api.routes.offers import offer_events
from outcry.node.api.texts import hexed
from outcry.node.execution.fee_shares import FeeShare
from outcry.primitives import codec

_REFUSALS: Final = (happened.Rejected, happened.ActionRejected)


def notify(event: Event, names: Names) -> Notifications:
    """Whom an event concerns, and what it says to them."""
    kind = happened.AccountEvent if isinstance(event, happened.AccountEvent) else type(event)
    return table()[kind](event, names)


def notify_block(
    events: Sequence[Event], refused: Mapping[bytes, bytes], names: Names
) -> Notifications:
    """`notify` for all events of a block. `refused` are the accounts of the envelopes that it
    refused whole, by id: each hears of that once, also where an action is named as the reason."""
    unreported = dict(refused)
    for event in events:
        if unreported and isinstance(event, _REFUSALS) and event.source in unreported:
            yield unreported.pop(event.source), replace(_rejected(event, names), whole=True)
        else:
            yield from notify(event, names)


def notify_fees(share: FeeShare) -> tuple[bytes, views.EventView]:
    """The account that gets a part of a block's fees, and its update."""
    return share.account, CollectedFeesView(share.token, share.units, "fees")


# ---- views that take more than a line ---------------------------------------------------------


def _placed(event: happened.Placed, names: Names) -> views.PlacedView:
    return views.PlacedView(
        envelope=hexed(event.source),
        order=event.order,
        market=names.markets[event.market],
        side=side_text(event.side),
        price=event.price,
        size=event.size,
        lifetime=Lifetime(event.lifetime).name.lower(),
        client_id=event.client_id,
    )


def _fills(event: happened.Filled, names: Names) -> Iterator[tuple[bytes, views.FilledView]]:
    market = names.markets[event.market]
    for role, account, order, side, fee in (
        ("maker", event.maker_account, event.maker, event.side.opposite, event.maker_fee),
        ("taker", event.taker_account, event.taker, event.side, event.taker_fee),
    ):
        yield (
            account,
            views.FilledView(
                market=market,
                trade=event.trade,
                price=event.price,
                size=event.size,
                order=order,
                role=role,
                side=side_text(side),
                fee=fee,
            ),
        )


def _armed(event: happened.Armed, names: Names) -> views.ArmedView:
    waiting = armed_view(event.source, event.order, event.action, event.entry)
    return views.ArmedView(waiting_order(waiting, names.markets[order_of(event.action).market]))


def _parent_started(event: happened.ParentStarted, names: Names) -> views.ParentStartedView:
    parent = ParentView(event.source, event.order, 0, event.until_ms, event.action)
    return views.ParentStartedView(parent_order(parent, names.markets[event.action.order.market]))


def _committed(event: happened.Committed, names: Names) -> views.CommittedView:
    market, name = names.markets[event.market], hexed(event.hash)
    return views.CommittedView(hexed(event.source), event.position, market, name, event.bonds)


def _forfeited(event: happened.Forfeited, names: Names) -> Notifications:
    place = hexed(event.source), event.position
    yield event.account, views.ForfeitedView(*place, event.token, event.units, event.reason)
    yield names.fee_account, CollectedFeesView(event.token, event.units, "bond")


def _transferred(event: happened.Transferred, _: Names) -> Notifications:
    names = hexed(event.account), hexed(event.recipient)
    view = views.TransferredView(hexed(event.source), *names, event.token, event.units)
    return [(event.account, view), (event.recipient, view)]


def _authorized(event: happened.Authorized, _: Names) -> views.AuthorizedView:
    may = hexed(event.key), event.scope, event.expires_ms
    return views.AuthorizedView(
        hexed(event.source), *may, event.subaccount, broker_text(event.broker)
    )


def _referred(event: happened.Referred, _: Names) -> Notifications:
    view = views.ReferredView(hexed(event.source), hexed(event.account), hexed(event.referrer))
    return [(event.account, view), (event.referrer, view)]


def _rejected(event: happened.Rejected | happened.ActionRejected, _: Names) -> views.RejectedView:
    meaning = meaning_of(event.code)
    view = views.RejectedView(hexed(event.source), 0, event.code, "", meaning.message, meaning.next)
    if isinstance(event, happened.Rejected):
        return view
    return replace(view, position=event.position, client_id=event.client_id)


def _as_it_is(event: happened.AccountEvent, names: Names) -> views.OtherView:
    """An event of a kind without a view: its name in small letters, and its fields."""
    values = {name: getattr(event, name) for name in event.__struct_fields__}
    source, _ = values.pop("source"), values.pop("account")
    if "market" in values:
        values["market"] = names.markets[values["market"]]
    fields = {name: _scalar(item) for name, item in values.items() if item is not None}
    return views.OtherView(hexed(source), event.stream_name(), fields, hexed(codec.encode(event)))


def _scalar(value: int | str | bytes | list[int]) -> int | str:
    """A field as a number or a text, because released clients refuse an event with any other."""
    if isinstance(value, IntEnum):
        return value.name.lower()
    if isinstance(value, list):
        return ",".join(map(str, value))
    return hexed(value) if isinstance(value, bytes) else value


# ---- the table --------------------------------------------------------------------------------

_ENTRIES: Final[list[Entry]] = [
    # orders
    to_account(happened.Placed, _placed),
    to_several(happened.Filled, _fills),
    derived(happened.Closed, views.ClosedView),
    derived(happened.Resized, views.ResizedView),
    derived(happened.Replaced, views.ReplacedView),
    derived(happened.Timed, views.TimedView),
    derived(happened.Displayed, views.DisplayedView),
    derived(happened.SwitchSet, views.SwitchSetView),
    derived(happened.SwitchWorked, views.SwitchWorkedView),
    to_account(happened.ActionRejected, _rejected),
    to_nobody(happened.Rejected, "it names no account; `notify_block` knows whose envelope it was"),
    # orders that wait, and those that others trade for
    to_account(happened.Armed, _armed),
    derived(happened.Triggered, views.TriggeredView),
    derived(happened.Disarmed, views.DisarmedView),
    to_nobody(happened.Unplaced, "the rejection before it has said so"),
    to_account(happened.ParentStarted, _parent_started),
    derived(happened.ChildPlaced, views.ChildPlacedView),
    derived(happened.ParentEnded, views.ParentEndedView),
    # hidden orders
    to_account(happened.Committed, _committed),
    derived(happened.Revealed, views.RevealedView),
    to_several(happened.Forfeited, _forfeited),
    # private offers
    to_several(happened.Offered, lambda event, names: offer_events(event, names.markets)),
    to_several(happened.OfferTaken, lambda event, names: offer_events(event, names.markets)),
    to_several(happened.OfferEnded, lambda event, names: offer_events(event, names.markets)),
    # money
    derived(happened.Deposited, views.DepositedView, deposit="index"),
    derived(happened.Withdrawn, views.WithdrawnView),
    to_several(happened.Transferred, _transferred),
    derived(happened.TierChanged, views.TierChangedView),
    derived(happened.FeeShared, views.FeeSharedView),
    to_several(happened.Referred, _referred),
    to_nobody(happened.RollupCut, "`withdrawn` has told each withdrawal in it"),
    # keys and accounts
    to_account(happened.Authorized, _authorized),
    derived(happened.Fenced, views.FencedView),
    derived(happened.AccountClosed, views.AccountClosedView),
    # what later versions of the protocol add
    to_account(happened.AccountEvent, _as_it_is),
    # markets
    to_nobody(happened.Halted, "the book tells it to all who watch the market"),
    to_nobody(happened.Reopened, "the book tells it to all who watch the market"),
]


@cache
def table() -> dict[type, Notifier]:
    """The entries of the core and of all features. Errors: TypeError if a kind of event has
    none."""
    entries = [*_ENTRIES, *ApiPart.gather(lambda part: part.account_events)]
    return complete(entries, Event.__subclasses__())
