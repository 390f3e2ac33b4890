"""The messages of the stream's channel `account`: a view of each event of an account."""

from collections.abc import Mapping
from typing import Annotated, Final, get_args

import msgspec

from outcry.answers.accounts import AccountView, BalanceView
from outcry.answers.chat import RoomView
from outcry.answers.orders import OfferView, OpenOrderView, ParentOrderView, WaitingOrderView
from outcry.answers.texts import ALWAYS, Cid, Hex20, Hex32, Number, Side
from outcry.features.notes.types.event_views import PoolEventView
from outcry.features.perpetuals.types.event_views import MarginEventView
from outcry.features.staking.types.event_views import StakeEventView


class PlacedView(msgspec.Struct, frozen=True, tag_field="type", tag="placed"):
    """The exchange has accepted an order. Its fills follow, or it stays in the book.

    `placed_for` is the stop, exit or parent order for which it was placed, or 0.
    """

    envelope: Hex32
    order: Number
    market: str
    side: Side
    price: Number
    size: Number
    lifetime: str
    client_id: str
    placed_for: Number = 0


class FilledView(msgspec.Struct, frozen=True, tag_field="type", tag="filled"):
    """A trade of one of the account's orders, with the `side` and `fee` of the account.

    `filled` is the order's total in lots, with this trade and those of orders that it replaced.
    """

    market: str
    trade: Number
    price: Number
    size: Number
    order: Number
    role: str
    side: Side
    fee: Number
    client_id: str = ""
    filled: Number = 0


class ClosedView(msgspec.Struct, frozen=True, tag_field="type", tag="closed"):
    """An order has ended.

    `reason`: filled, cancelled, unfilled, replaced, expired, self (it would have traded with the
    same account), band (it would have traded too far from the last prices), steps (it has
    crossed too many bounds of a liquidity pool). In a perpetual market also margin (the account
    could not afford it), position (it was reduce-only, and the position is gone), liquidation
    (cancelled by one), withdrawn (that of a liquidation was taken back), cap (the open interest
    would have exceeded its cap).
    """

    order: Number
    market: str
    remaining: Number
    reason: str
    client_id: str = ""
    filled: Number = 0


class ResizedView(msgspec.Struct, frozen=True, tag_field="type", tag="resized"):
    """An order was made smaller and kept its place. `size` includes what is filled."""

    envelope: Hex32
    order: Number
    market: str
    size: Number
    client_id: str = ""


class ReplacedView(msgspec.Struct, frozen=True, tag_field="type", tag="replaced"):
    """Order `by` has replaced `order`, of which `filled` lots were filled."""

    envelope: Hex32
    order: Number
    by: Number
    market: str
    filled: Number
    client_id: str = ""


class TimedView(msgspec.Struct, frozen=True, tag_field="type", tag="timed"):
    """An order ends at block time `until_ms`."""

    order: Number
    market: str
    until_ms: Number


class DisplayedView(msgspec.Struct, frozen=True, tag_field="type", tag="displayed"):
    """An order in the book shows at most `visible` lots at a time."""

    order: Number
    market: str
    visible: Number


class SwitchSetView(msgspec.Struct, frozen=True, tag_field="type", tag="switch_set"):
    """All orders of the account are cancelled at block time `at_ms`, unless the account postpones
    it. 0 stands for never."""

    envelope: Hex32
    at_ms: Number


class SwitchWorkedView(msgspec.Struct, frozen=True, tag_field="type", tag="switch_worked"):
    """The account did not postpone the time at which its orders are cancelled, so they are."""


class FencedView(msgspec.Struct, frozen=True, tag_field="type", tag="fenced"):
    """Other envelopes that `key` signed with a nonce below `nonce` are not executed any more."""

    envelope: Hex32
    key: Hex32
    nonce: Number


class RejectedView(msgspec.Struct, frozen=True, tag_field="type", tag="rejected"):
    """Action number `position` of an envelope was refused. `code` and `message` say why, and
    `next` what to do. If the `whole` envelope was refused, none of its actions was carried out, and
    `position` is 0 unless one of them was the reason."""

    envelope: Hex32
    position: Number
    code: str
    client_id: str
    message: Annotated[str, ALWAYS] = ""
    next: Annotated[str, ALWAYS] = ""
    whole: Annotated[bool, ALWAYS] = False


class DepositedView(msgspec.Struct, frozen=True, tag_field="type", tag="deposited"):
    """A deposit has arrived."""

    deposit: Number
    token: Number
    units: Number


class WithdrawnView(msgspec.Struct, frozen=True, tag_field="type", tag="withdrawn"):
    """A withdrawal was taken from the account's balance. `recipient` can claim it on the chain."""

    envelope: Hex32
    token: Number
    units: Number
    recipient: Hex20


class TransferredView(msgspec.Struct, frozen=True, tag_field="type", tag="transferred"):
    """Account `sender` has sent units of a token to `recipient`. Both accounts get this event."""

    envelope: Hex32
    sender: Hex20
    recipient: Hex20
    token: Number
    units: Number


class AccountClosedView(msgspec.Struct, frozen=True, tag_field="type", tag="account_closed"):
    """The account was closed. It has no orders, no balance and no keys of its own any more."""

    envelope: Hex32


class AuthorizedView(msgspec.Struct, frozen=True, tag_field="type", tag="authorized"):
    """A key was authorized, changed or revoked. The main account gets this event too."""

    envelope: Hex32
    key: Hex32
    scope: Number
    expires_ms: Number
    subaccount: Number
    broker: Hex20 | None


class CommittedView(msgspec.Struct, frozen=True, tag_field="type", tag="committed"):
    """A committed order takes part in the next auction.

    `bonds` are the units of the market's quote and base token that are reserved for it.
    """

    envelope: Hex32
    position: Number
    market: str
    hash: Hex32
    bonds: tuple[Number, Number]


class RevealedView(msgspec.Struct, frozen=True, tag_field="type", tag="revealed"):
    """The order to which `envelope` committed was revealed and is in the book. Its bonds are free
    again."""

    envelope: Hex32
    position: Number
    market: str


class ForfeitedView(msgspec.Struct, frozen=True, tag_field="type", tag="forfeited"):
    """The account lost a bond. `reason`: hidden (the order was not revealed in time), refused (the
    book did not accept the order), void (a sealed envelope had no actions), proof (it carried a
    wrong one)."""

    envelope: Hex32
    position: Number
    token: Number
    units: Number
    reason: str


class ArmedView(msgspec.Struct, frozen=True, tag_field="type", tag="armed"):
    """A conditional order waits for its price or its entry. Nothing is reserved for it."""

    waiting: WaitingOrderView
    placed_for: Number = 0


class TriggeredView(msgspec.Struct, frozen=True, tag_field="type", tag="triggered"):
    """Trade number `trade` of the market triggered a conditional order, or was the last one of the
    entry for which an exit waited. It is 0 if the mark of a perpetual market did.

    The next event says that it was placed, under another number, or rejected.
    """

    order: Number
    market: str
    trade: Number
    client_id: str = ""


class DisarmedView(msgspec.Struct, frozen=True, tag_field="type", tag="disarmed"):
    """A conditional order or an exit will not be placed. `reason`: cancelled, replaced, other (the
    order paired with it was filled or triggered), unfilled (its entry has ended without a
    trade). In a perpetual market also those of `closed`; a backstop offer ends like this, too."""

    order: Number
    market: str
    reason: str
    client_id: str = ""


class OfferedView(msgspec.Struct, frozen=True, tag_field="type", tag="offered"):
    """The account makes a private offer, or gets one."""

    offer: OfferView


class OfferTakenView(msgspec.Struct, frozen=True, tag_field="type", tag="offer_taken"):
    """A private trade between the account and `other`, with the `side` and `fee` of the account. It
    is not part of the market's data."""

    envelope: Hex32
    offer: Number
    market: str
    price: Number
    size: Number
    side: Side
    fee: Number
    other: Hex20


class OfferEndedView(msgspec.Struct, frozen=True, tag_field="type", tag="offer_ended"):
    """An offer cannot be accepted any more. `reason`: taken, cancelled, expired."""

    offer: Number
    market: str
    remaining: Number
    reason: str


class ParentStartedView(msgspec.Struct, frozen=True, tag_field="type", tag="parent_started"):
    """A parent order has begun: other orders are placed for it. Units are reserved only for
    those."""

    parent: ParentOrderView
    placed_for: Number = 0


class ChildPlacedView(msgspec.Struct, frozen=True, tag_field="type", tag="child_placed"):
    """Order `child`, which was placed just before, trades for parent order `order`."""

    order: Number
    child: Number
    market: str


class ParentEndedView(msgspec.Struct, frozen=True, tag_field="type", tag="parent_ended"):
    """A parent order has ended. `reason`: filled, cancelled, over (its time has ended), refused (an
    order for it was: see `rejected`), self (it would have traded with the same account)."""

    order: Number
    market: str
    reason: str
    client_id: str = ""


class TierChangedView(msgspec.Struct, frozen=True, tag_field="type", tag="tier_changed"):
    """From the next block on, the account pays the fees of this tier; 0 stands for none."""

    tier: Number


class FeeSharedView(msgspec.Struct, frozen=True, tag_field="type", tag="fee_shared"):
    """The account got a part of this block's fees.

    `reason`: rebate (for its orders that others took), referral (for accounts that it referred),
    referred (for its own fees, as a referred account).
    """

    token: Number
    units: Number
    reason: str


class ReferredView(msgspec.Struct, frozen=True, tag_field="type", tag="referred"):
    """`referrer` has referred `account`. Both accounts get this event."""

    envelope: Hex32
    account: Hex20
    referrer: Hex20


class LeasedView(msgspec.Struct, frozen=True, tag_field="type", tag="leased"):
    """Validators store a file until the epoch `last` ends. The account paid `units` for it."""

    envelope: Hex32
    cid: Cid
    size: Number
    last: Number
    units: Number


class LeaseEndedView(msgspec.Struct, frozen=True, tag_field="type", tag="lease_ended"):
    """The lease of a file has ended. Validators do not store it for the account any more."""

    cid: Cid


class NamedView(msgspec.Struct, frozen=True, tag_field="type", tag="named"):
    """The owner has the name `name`, or none if it is empty.

    Nobody else can take the former name `left` before block time `until_ms`; these are empty and 0
    if there was none.
    """

    envelope: Hex32
    name: str
    left: str
    until_ms: Number


class RoomSetView(msgspec.Struct, frozen=True, tag_field="type", tag="room_set"):
    """The account has opened or changed a room."""

    envelope: Hex32
    room: RoomView


class RoomClosedView(msgspec.Struct, frozen=True, tag_field="type", tag="room_closed"):
    """A room of the account was closed. Its bond is free again."""

    envelope: Hex32
    room: str


class OtherView(msgspec.Struct, frozen=True, tag_field="type", tag="other"):
    """An event that a later version of the protocol has added: its `name`, such as "market_opened",
    and its `fields`. `record` is the event in the canonical encoding.

    An event of another type that moves a later token also has this form, with its type as `name`
    and no `record`."""

    envelope: Hex32
    name: str
    fields: dict[str, Number | str | bool]
    record: str = ""


EventView = (
    PlacedView
    | FilledView
    | ClosedView
    | RejectedView
    | DepositedView
    | WithdrawnView
    | TransferredView
    | AccountClosedView
    | AuthorizedView
    | CommittedView
    | RevealedView
    | ForfeitedView
    | ResizedView
    | ReplacedView
    | TimedView
    | DisplayedView
    | SwitchSetView
    | SwitchWorkedView
    | FencedView
    | ArmedView
    | TriggeredView
    | DisarmedView
    | OfferedView
    | OfferTakenView
    | OfferEndedView
    | ParentStartedView
    | ChildPlacedView
    | ParentEndedView
    | TierChangedView
    | FeeSharedView
    | ReferredView
    | LeasedView
    | LeaseEndedView
    | NamedView
    | RoomSetView
    | RoomClosedView
    | OtherView
    | StakeEventView
    | MarginEventView
    | PoolEventView
)

EVENT_KINDS: Final[Mapping[str, type[EventView]]] = {
    str(kind.__struct_config__.tag): kind for kind in get_args(EventView)
}
"""By their `type`."""


class AccountSnapshot(msgspec.Struct, frozen=True):
    """The account with its open, conditional and parent orders and its offers. `account` is null
    before the first deposit."""

    account: AccountView | None
    orders: list[OpenOrderView]
    waiting_orders: list[WaitingOrderView]
    parent_orders: list[ParentOrderView]
    offers: list[OfferView]


class AccountUpdate(msgspec.Struct, frozen=True):
    """The changes of one block for the account, in order, and its balances afterwards."""

    balances: list[BalanceView]
    events: list[EventView]
    later_balances: list[BalanceView] = []
    time_ms: Number = 0
