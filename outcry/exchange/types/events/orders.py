"""The events of an order's life cycle."""

from outcry.exchange.types.actions import (
    AtMarket,
    Conditional,
    Lifetime,
    ParentAction,
    Place,
    Reduce,
    Side,
)
from outcry.exchange.types.events.base import Event
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class Placed(Event, tag=5, gc=False):
    """An order was accepted by the engine. Its fills follow; what rests is `resting` lots."""

    source: Bytes32
    order: Unsigned
    account: Bytes20
    market: Unsigned
    side: Side
    price: Unsigned
    size: Unsigned
    lifetime: Lifetime
    client_id: str


class Filled(Event, tag=6, gc=False):
    """A trade. `maker` and `taker` are order ids; fees are in units of what each side receives.

    `trade` numbers the trades of a market from 1. `side` is the taker's. In an auction nobody
    takes: the younger order stands as taker, and both pay the maker's fee. If `maker` is 0, the
    market's liquidity pool has traded.
    """

    market: Unsigned
    trade: Unsigned
    price: Unsigned
    size: Unsigned
    side: Side
    maker: Unsigned
    maker_account: Bytes20
    maker_fee: Unsigned
    taker: Unsigned
    taker_account: Bytes20
    taker_fee: Unsigned


class Closed(Event, tag=7, gc=False):
    """An order left the book or never entered it.

    `reason`: filled, cancelled, unfilled, self (it would have met its own account's), replaced,
    expired, band (it would have traded too far from the last trades), steps (it has crossed too
    many bounds of a liquidity pool, or met too many orders). In a perpetual market also:
    margin (the account could not afford it), position (it was to reduce one that has ended),
    liquidation (of its account), withdrawn (it was that of a liquidation).
    """

    order: Unsigned
    account: Bytes20
    market: Unsigned
    remaining: Unsigned
    reason: str


class Resized(Event, tag=24, gc=False):
    """An open order has fewer lots and kept its place; `size` counts what is filled."""

    source: Bytes32
    order: Unsigned
    account: Bytes20
    market: Unsigned
    size: Unsigned


class Replaced(Event, tag=25, gc=False):
    """Order `by` has taken over from `order`, of which `filled` lots were filled."""

    source: Bytes32
    order: Unsigned
    by: Unsigned
    account: Bytes20
    market: Unsigned
    filled: Unsigned


class Timed(Event, tag=26, gc=False):
    """An open order ends by itself when block time reaches `until_ms`."""

    order: Unsigned
    account: Bytes20
    market: Unsigned
    until_ms: Unsigned


class Displayed(Event, tag=78, gc=False):
    """An order that has come to rest shows no more than `visible` lots at a time.

    When these are used up it shows as many again, behind all others at its price.
    """

    order: Unsigned
    account: Bytes20
    market: Unsigned
    visible: Unsigned


class SwitchSet(Event, tag=27, gc=False):
    """An account's orders are cancelled at block time `at_ms` unless it says so again.

    0 stands for never.
    """

    source: Bytes32
    account: Bytes20
    at_ms: Unsigned


class SwitchWorked(Event, tag=28, gc=False):
    """An account's dead man's switch has expired: its orders are cancelled."""

    account: Bytes20


class Committed(Event, tag=21, gc=False):
    """An order takes part in the next auction, and nobody knows it yet.

    `bonds` are the units of the quote and of the base token that are reserved for it.
    `source` and `position` name the commitment in what follows.
    """

    source: Bytes32
    position: Unsigned
    account: Bytes20
    market: Unsigned
    hash: Bytes32
    bonds: tuple[Unsigned, Unsigned]


class Revealed(Event, tag=22, gc=False):
    """The order behind a commitment has just entered the book, and its bonds are free."""

    source: Bytes32
    position: Unsigned
    account: Bytes20
    market: Unsigned


class Armed(Event, tag=34, gc=False):
    """A conditional order waits for its price. `order` is its number until then.

    With an `entry` it is an exit, conditional or not, and waits first until that order is done.
    """

    source: Bytes32
    position: Unsigned
    order: Unsigned
    account: Bytes20
    action: Place | Reduce | Conditional
    entry: Unsigned = 0


class Triggered(Event, tag=35, gc=False):
    """Trade `trade` of the market has triggered a conditional order, which waits no longer; or it
    was the last one of the entry for which an exit waited. With 0 it was a perpetual market's mark.

    It is placed now, under a new number, or refused by an `ActionRejected`.
    """

    order: Unsigned
    account: Bytes20
    market: Unsigned
    trade: Unsigned


class Disarmed(Event, tag=36, gc=False):
    """A conditional order, or an exit, will not be placed.

    reason  cancelled
            replaced   by the next one to be armed
            other      the order that it named, or that named it, was filled or triggered
            unfilled   the entry of an exit has ended, and brought less than a lot
            position   it was to reduce one that has ended
    """

    order: Unsigned
    account: Bytes20
    market: Unsigned
    reason: str


class Unplaced(Event, tag=74, gc=False):
    """An order that waited outside the book under number `order` was refused when its turn came.

    `reason` is the code, as in the `ActionRejected` before it, which answers the envelope.
    """

    source: Bytes32
    order: Unsigned
    account: Bytes20
    action: Place | Reduce | Conditional
    reason: str


class ParentStarted(Event, tag=55, gc=False):
    """An order is traded by its children from now on. `order` is its number.

    It ends when block time reaches `until_ms`, unless that is 0.
    """

    source: Bytes32
    position: Unsigned
    order: Unsigned
    account: Bytes20
    action: ParentAction | AtMarket
    until_ms: Unsigned


class ChildPlaced(Event, tag=56, gc=False):
    """Order `child`, placed just before, trades for the parent `order`."""

    order: Unsigned
    child: Unsigned
    account: Bytes20
    market: Unsigned


class ParentEnded(Event, tag=57, gc=False):
    """A parent order places no more children.

    reason  filled, cancelled
            over      its time is
            refused   a child was; an `ActionRejected` says why
            self      it would have met the account's own
            margin, position    as of an order in a perpetual market
    """

    order: Unsigned
    account: Bytes20
    market: Unsigned
    reason: str
