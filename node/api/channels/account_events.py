"""Which accounts each event of the exchange concerns, and what channel `account` says to them.

    for address, view in tell(event, names): ...

Every kind of event has one entry in the table at the end, also where no account is told anything:
without it the module does not load. An event that changes a balance is told to its account.
"""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final, Protocol, TypeVar, get_args

from msgspec.structs import replace

from outcry.answers.account_events import (
    AccountClosedView,
    ArmedView,
    AuthorizedView,
    ChildPlacedView,
    ClosedView,
    CommittedView,
    DepositedView,
    DisarmedView,
    DisplayedView,
    EventView,
    FeeSharedView,
    FencedView,
    FilledView,
    ForfeitedView,
    LeasedView,
    LeaseEndedView,
    NamedView,
    OtherView,
    ParentEndedView,
    ParentStartedView,
    PlacedView,
    ReferredView,
    RejectedView,
    ReplacedView,
    ResizedView,
    RevealedView,
    SwitchSetView,
    SwitchWorkedView,
    TierChangedView,
    TimedView,
    TransferredView,
    TriggeredView,
    WithdrawnView,
)
from outcry.exchange import Exchange, ParentView
from outcry.exchange.orders.brackets import order_of
from outcry.exchange.types import events as happened
from outcry.exchange.types.actions import Lifetime
from outcry.exchange.types.events import Event
from outcry.exchange.types.events.leases import Leased, LeaseEnded
from outcry.exchange.types.events.names import Named
from outcry.exchange.types.events.rooms import RoomClosed, RoomSet
from outcry.exchange.views import armed_view
from outcry.features.notes.types.event_views import ProofCarriedView, ShieldedView, UnshieldedView
from outcry.features.notes.types.events import Carried, Shielded, Unshielded
from outcry.features.perpetuals.rules.terms import insurance_address
from outcry.features.perpetuals.service.account_events import (
    OwnEvent,
    collateral_sold,
    isolated,
    own_event,
)
from outcry.features.perpetuals.types.events import (
    CollateralSold,
    Funded,
    Isolated,
    PriceStateChanged,
)
from outcry.features.rooms.service import room_event
from outcry.features.staking.types.event_views import (
    CollectedFeesView,
    JailedView,
    JoinedView,
    KeysRotatedView,
    LeavingView,
    ReleaseAskedView,
    ReleasedView,
    RewardedView,
    SlashedView,
    StakeChangedView,
)
from outcry.features.staking.types.events import (
    EpochClosed,
    Jailed,
    Joined,
    KeysRotated,
    LeaveAnnounced,
    Released,
    Rewarded,
    Slashed,
    StakeChanged,
    Unjailed,
)
from outcry.node.api.meanings import meaning_of
from outcry.node.api.routes.account_state import broker_text, parent_order, waiting_order
from outcry.node.api.routes.markets import side_text
from outcry.node.api.routes.offers import offer_events
from outcry.node.api.texts import hexed
from outcry.node.execution.fee_shares import FeeShare
from outcry.primitives.ipfs.cid import to_text

_WORD: Final = re.compile("(?<=[a-z])(?=[A-Z])")  # where the next one begins
_REFUSALS: Final = (happened.Rejected, happened.ActionRejected)

Told = Iterable[tuple[bytes, EventView]]
"""Accounts, and what each is told."""


@dataclass(frozen=True)
class Names:
    """What views need beside an event: the markets' symbols by id, the account that gets lost
    bonds, and that of the insurance."""

    markets: list[str]
    fee_account: bytes
    insurance: bytes

    @classmethod
    def of(cls, exchange: Exchange) -> "Names":
        symbols = [market.symbol for market in exchange.markets]
        return cls(symbols, exchange.genesis.fee_account, insurance_address(exchange.network))


Telling = Callable[[Any, Names], Told]


def tell(event: Event, names: Names) -> Told:
    """Whom an event concerns, and what it says to them."""
    kind = happened.AccountEvent if isinstance(event, happened.AccountEvent) else type(event)
    return _TABLE[kind](event, names)


def tell_block(events: Sequence[Event], refused: Mapping[bytes, bytes], names: Names) -> Told:
    """`tell` for all events of a block. `refused` are the accounts of the envelopes that it refused
    whole, by id: each hears of that once, also where an action is named as the reason."""
    untold = dict(refused)
    for event in events:
        if untold and isinstance(event, _REFUSALS) and event.source in untold:
            yield untold.pop(event.source), replace(_rejected(event, names), whole=True)
        else:
            yield from tell(event, names)


def tell_fees(share: FeeShare) -> tuple[bytes, EventView]:
    """The account that gets a part of a block's fees, and what it is told."""
    return share.account, CollectedFeesView(share.token, share.units, "fees")


# ---- how an entry is made ---------------------------------------------------------------------


class _OfAccount(Protocol):
    @property
    def account(self) -> bytes: ...


class _OfOperator(Protocol):
    @property
    def operator(self) -> bytes: ...


E = TypeVar("E")
A = TypeVar("A", bound=_OfAccount)
V = TypeVar("V", bound=_OfOperator)
Entry = tuple[type, Telling]


def _account(kind: type[A], view: Callable[[A, Names], EventView]) -> Entry:
    """The account that the event names is told."""
    return kind, lambda event, names: [(event.account, view(event, names))]


def _operator(kind: type[V], view: Callable[[V], EventView]) -> Entry:
    """The validator's operator is told."""
    return kind, lambda event, _: [(event.operator, view(event))]


def _several(kind: type[E], told: Callable[[E, Names], Told]) -> Entry:
    return kind, told


def _nobody(kind: type, _why: str) -> Entry:
    """No account is told anything."""
    return kind, lambda _event, _names: ()


# ---- views that take more than a line ---------------------------------------------------------


def _placed(event: happened.Placed, names: Names) -> PlacedView:
    return PlacedView(
        envelope=hexed(event.source),
        order=event.order,
        market=names.markets[event.market],
        side=side_text(event.side),
        price=event.price,
        size=event.size,
        lifetime=Lifetime(event.lifetime).name.lower(),
        client_id=event.client_id,
    )


def _fills(event: happened.Filled, names: Names) -> Iterator[tuple[bytes, FilledView]]:
    market = names.markets[event.market]
    for role, account, order, side, fee in (
        ("maker", event.maker_account, event.maker, event.side.opposite, event.maker_fee),
        ("taker", event.taker_account, event.taker, event.side, event.taker_fee),
    ):
        yield (
            account,
            FilledView(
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


def _armed(event: happened.Armed, names: Names) -> ArmedView:
    waiting = armed_view(event.source, event.order, event.action, event.entry)
    return ArmedView(waiting_order(waiting, names.markets[order_of(event.action).market]))


def _parent_started(event: happened.ParentStarted, names: Names) -> ParentStartedView:
    parent = ParentView(event.source, event.order, 0, event.until_ms, event.action)
    return ParentStartedView(parent_order(parent, names.markets[event.action.order.market]))


def _committed(event: happened.Committed, names: Names) -> CommittedView:
    market, name = names.markets[event.market], hexed(event.hash)
    return CommittedView(hexed(event.source), event.position, market, name, event.bonds)


def _forfeited(event: happened.Forfeited, names: Names) -> Told:
    place = hexed(event.source), event.position
    yield event.account, ForfeitedView(*place, event.token, event.units, event.reason)
    yield names.fee_account, CollectedFeesView(event.token, event.units, "bond")


def _transferred(event: happened.Transferred, _: Names) -> Told:
    names = hexed(event.account), hexed(event.recipient)
    view = TransferredView(hexed(event.source), *names, event.token, event.units)
    return [(event.account, view), (event.recipient, view)]


def _authorized(event: happened.Authorized, _: Names) -> AuthorizedView:
    may = hexed(event.key), event.scope, event.expires_ms
    return AuthorizedView(hexed(event.source), *may, event.subaccount, broker_text(event.broker))


def _referred(event: happened.Referred, _: Names) -> Told:
    view = ReferredView(hexed(event.source), hexed(event.account), hexed(event.referrer))
    return [(event.account, view), (event.referrer, view)]


def _leased(event: Leased, _: Names) -> LeasedView:
    cid = to_text(event.cid)
    return LeasedView(hexed(event.source), cid, event.size, event.last, event.units)


def _withdrawn(event: happened.Withdrawn, _: Names) -> WithdrawnView:
    recipient = hexed(event.recipient)
    return WithdrawnView(hexed(event.source), event.token, event.units, recipient)


def _shielded(event: Shielded, _: Names) -> ShieldedView:
    place = hexed(event.source), event.position
    return ShieldedView(*place, event.token, event.units, event.fee, event.entry)


def _out_of_pool(event: Carried | Unshielded, _: Names) -> EventView:
    view = ProofCarriedView if isinstance(event, Carried) else UnshieldedView
    return view(hexed(event.source), event.position, event.token, event.units, event.entry)


def _named(event: Named, _: Names) -> NamedView:
    return NamedView(hexed(event.source), event.name, event.left, event.until_ms)


def _rejected(event: happened.Rejected | happened.ActionRejected, _: Names) -> RejectedView:
    told = meaning_of(event.code)
    view = RejectedView(hexed(event.source), 0, event.code, "", told.message, told.next)
    if isinstance(event, happened.Rejected):
        return view
    return replace(view, position=event.position, client_id=event.client_id)


def _as_it_is(event: happened.AccountEvent, names: Names) -> OtherView:
    """An event of a kind without a view: its name in small letters, and its fields."""
    told = {name: getattr(event, name) for name in event.__struct_fields__}
    source, _ = told.pop("source"), told.pop("account")
    if "market" in told:
        told["market"] = names.markets[told["market"]]
    fields = {name: hexed(item) if type(item) is bytes else item for name, item in told.items()}
    return OtherView(hexed(source), _WORD.sub("_", type(event).__name__).lower(), fields)


# ---- the table --------------------------------------------------------------------------------

_ENTRIES: Final[list[Entry]] = [
    # orders
    _account(happened.Placed, _placed),
    _several(happened.Filled, _fills),
    _account(
        happened.Closed,
        lambda event, names: ClosedView(
            event.order, names.markets[event.market], event.remaining, event.reason
        ),
    ),
    _account(
        happened.Resized,
        lambda event, names: ResizedView(
            hexed(event.source), event.order, names.markets[event.market], event.size
        ),
    ),
    _account(
        happened.Replaced,
        lambda event, names: ReplacedView(
            hexed(event.source), event.order, event.by, names.markets[event.market], event.filled
        ),
    ),
    _account(
        happened.Timed,
        lambda event, names: TimedView(event.order, names.markets[event.market], event.until_ms),
    ),
    _account(
        happened.Displayed,
        lambda event, names: DisplayedView(event.order, names.markets[event.market], event.visible),
    ),
    _account(happened.SwitchSet, lambda event, _: SwitchSetView(hexed(event.source), event.at_ms)),
    _account(happened.SwitchWorked, lambda *_: SwitchWorkedView()),
    _account(happened.ActionRejected, _rejected),
    _nobody(happened.Rejected, "it names no account; `tell_block` knows whose envelope it was"),
    # orders that wait, and those that others trade for
    _account(happened.Armed, _armed),
    _account(
        happened.Triggered,
        lambda event, names: TriggeredView(event.order, names.markets[event.market], event.trade),
    ),
    _account(
        happened.Disarmed,
        lambda event, names: DisarmedView(event.order, names.markets[event.market], event.reason),
    ),
    _nobody(happened.Unplaced, "the rejection before it has said so"),
    _account(happened.ParentStarted, _parent_started),
    _account(
        happened.ChildPlaced,
        lambda event, names: ChildPlacedView(event.order, event.child, names.markets[event.market]),
    ),
    _account(
        happened.ParentEnded,
        lambda event, names: ParentEndedView(
            event.order, names.markets[event.market], event.reason
        ),
    ),
    # hidden orders
    _account(happened.Committed, _committed),
    _account(
        happened.Revealed,
        lambda event, names: RevealedView(
            hexed(event.source), event.position, names.markets[event.market]
        ),
    ),
    _several(happened.Forfeited, _forfeited),
    # private offers
    _several(happened.Offered, lambda event, names: offer_events(event, names.markets)),
    _several(happened.OfferTaken, lambda event, names: offer_events(event, names.markets)),
    _several(happened.OfferEnded, lambda event, names: offer_events(event, names.markets)),
    # money
    _account(
        happened.Deposited,
        lambda event, _: DepositedView(event.index, event.token, event.units),
    ),
    _account(happened.Withdrawn, _withdrawn),
    _several(happened.Transferred, _transferred),
    _account(happened.TierChanged, lambda event, _: TierChangedView(event.tier)),
    _account(
        happened.FeeShared,
        lambda event, _: FeeSharedView(event.token, event.units, event.reason),
    ),
    _several(happened.Referred, _referred),
    _nobody(happened.RollupCut, "`withdrawn` has told each withdrawal in it"),
    # private notes
    _account(Shielded, _shielded),
    _account(Carried, _out_of_pool),
    _account(Unshielded, _out_of_pool),
    # keys, accounts and names
    _account(happened.Authorized, _authorized),
    _account(
        happened.Fenced,
        lambda event, _: FencedView(hexed(event.source), hexed(event.key), event.nonce),
    ),
    _account(happened.AccountClosed, lambda event, _: AccountClosedView(hexed(event.source))),
    _account(Named, _named),
    # rooms and files
    _account(RoomSet, lambda event, _: room_event(event)),
    _account(RoomClosed, lambda event, _: room_event(event)),
    _account(Leased, _leased),
    _account(LeaseEnded, lambda event, _: LeaseEndedView(to_text(event.cid))),
    # stakes
    _operator(
        Joined,
        lambda event: JoinedView(hexed(event.source), event.node.name, event.stake),
    ),
    _operator(
        StakeChanged,
        lambda event: StakeChangedView(event.units, event.change, event.reason),
    ),
    _operator(Slashed, lambda event: SlashedView(event.units, event.slash_ppm)),
    _operator(Rewarded, lambda event: RewardedView(event.token, event.units, event.source)),
    _operator(Jailed, lambda event: JailedView(event.epoch)),
    _operator(Unjailed, lambda event: ReleaseAskedView(hexed(event.source))),
    _operator(Released, lambda event: ReleasedView(event.epoch)),
    _operator(LeaveAnnounced, lambda event: LeavingView(event.reason)),
    _operator(
        KeysRotated,
        lambda event: KeysRotatedView(hexed(event.source), hexed(event.consensus)),
    ),
    _nobody(EpochClosed, "`rewarded` has told each operator its part"),
    # margin and positions
    *(
        _account(kind, lambda event, names: own_event(event, names.markets))
        for kind in get_args(OwnEvent)
    ),
    _several(Isolated, lambda event, names: isolated(event, names.markets)),
    _several(CollateralSold, lambda event, names: collateral_sold(event, names.insurance)),
    _nobody(Funded, "`funding_settled` tells each account its part"),
    _nobody(PriceStateChanged, "channel `perpetual` tells it to all who watch the market"),
    # what later versions of the protocol add
    _account(happened.AccountEvent, _as_it_is),
    # markets
    _nobody(happened.Halted, "the book tells it to all who watch the market"),
    _nobody(happened.Reopened, "the book tells it to all who watch the market"),
]


def complete(entries: list[Entry], kinds: Iterable[type]) -> dict[type, Telling]:
    """The entries by kind of event.

    Errors: `TypeError` unless there is exactly one for each kind.
    """
    given = Counter(kind for kind, _ in entries)
    if wrong := [kind.__name__ for kind in {*kinds, *given} if given[kind] != 1]:
        raise TypeError(f"say once whom each event concerns: {', '.join(sorted(wrong))}")
    return dict(entries)


_TABLE: Final = complete(_ENTRIES, Event.__subclasses__())
