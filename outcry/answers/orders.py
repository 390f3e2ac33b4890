"""Responses about accounts' orders and trades, and the status of their envelopes."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.node import Refusal
from outcry.answers.texts import ALWAYS, Hex20, Hex32, Hex64, Number, Side, one_of

WhenText = Literal["rises", "falls", "filled"]
ParentKind = Literal["twap", "participation", "all-or-none", "at-market"]
OrderKind = Literal["", "conditional", "exit", ParentKind, "offer", "backstop"]
StopType = Literal["", "stop-loss", "take-profit", "trailing-stop"]
OrderType = Literal["limit", "market", StopType]
RoleText = Literal["maker", "taker"]


class OrderView(msgspec.Struct, frozen=True):
    """An order, and what became of it.

    `status` of an order in a book is open, filled, cancelled, unfilled (the rest could not be
    filled at once), replaced, expired, band (it would have traded too far from the last prices),
    steps (it has crossed too many bounds of a liquidity pool) or self (it would have traded with
    the same account). It is refused, with a `code`, if the order had waited and could not be placed
    when its turn came.

    An order outside the book has a `kind`. Its status is also waiting (until it is triggered or
    placed), taken (an offer), over (its time has ended), other (the order paired with it was filled
    or triggered) or unfilled (its entry did not trade). `trigger` is the price for which it waits,
    and `placed_for` the order outside the book that placed this one; both are 0 for none. An exit
    is triggered by the end of its entry, not by a price, and goes on as the order placed for it.

    `size` and `filled` include what was filled before the order replaced another one. If `until_ms`
    is not 0, the order ends at that block time. It shows `visible` lots at a time, or all if that
    is 0. `time_ms` and `ended_ms` are the block times at which it came and ended, or 0 if that is
    unknown or has not happened. It traded `traded` lots, itself or through orders that were placed
    for it, for `quote_volume` units of the quote token, and paid a `fee` in units of the token that
    it got.

    In a perpetual market the fee is in the quote token. An order can also end there as margin (the
    account could not afford it), position (it was reduce-only, and the position is gone),
    cap (the open interest would have exceeded its cap), liquidation (cancelled by one) or withdrawn
    (that of a liquidation was taken back). A reduce-only `size` of 2^40 stands for the whole
    position.

    A stop of any `type` places a market order if its `price` is 0. `lifetime`, and the `type` of a
    stop, are empty if the node has not recorded them.

    In a *merged* order, `status`, `code` and `ended_ms` are those of the order as which a triggered
    one goes on. That has the number `current`, and was placed at `triggered_ms`. In other lists,
    `current` equals `order`, and `triggered_ms` is 0.
    """

    order: Number
    market: str
    side: Side
    price: Number
    size: Number
    filled: Number
    status: str
    client_id: str
    until_ms: Number
    visible: Number
    envelope: Hex32
    height: Number
    position: Number
    code: str
    kind: Annotated[str, one_of(OrderKind), ALWAYS] = ""
    trigger: Annotated[Number, ALWAYS] = 0
    placed_for: Annotated[Number, ALWAYS] = 0
    time_ms: Annotated[Number, ALWAYS] = 0
    ended_ms: Annotated[Number, ALWAYS] = 0
    traded: Annotated[Number, ALWAYS] = 0
    quote_volume: Annotated[Number, ALWAYS] = 0
    fee: Annotated[Number, ALWAYS] = 0
    lifetime: str = ""
    type: Annotated[str, one_of(OrderType)] = ""
    current: Number = 0
    triggered_ms: Number = 0


class Orders(msgspec.Struct, frozen=True):
    """Orders of an account, newest first. For older ones, ask again with `before` = the last
    position."""

    orders: list[OrderView]


class OpenOrderView(msgspec.Struct, frozen=True):
    """An order in the book, of which `remaining` of `size` lots are not filled.

    It shows `visible` lots at a time, or all if that is 0. If `until_ms` is not 0, the order ends
    at that block time.
    """

    order: Number
    market: str
    side: Side
    price: Number
    size: Number
    remaining: Number
    client_id: str
    until_ms: Number
    visible: Number


class WaitingOrderView(msgspec.Struct, frozen=True):
    """An order that is placed when its market trades at `trigger` or beyond: at or above it if
    `when` is "rises", at or below it if it is "falls".

    If `entry` is not 0, the order begins to wait when the order with that number has ended, for no
    more than that one has traded; with "filled" it is placed at once then, without a trigger. If
    `trail` is above 0, trigger and price follow the market at that distance.

    The order is for `size` lots, or with `reduce_only` for no more than the account has free, at
    `price`, or at the market if that is 0. If this order or the one with client id `other` is
    triggered or filled, the other one ends. `order` is its number while it waits.

    In a perpetual market the mark triggers it, and `reduce_only` cuts it to the position; a `size`
    of 2^40 stands for all of that.

    `time_ms` is when it began to wait. It is 0 in a snapshot, and if the history is slow or away.
    """

    envelope: Hex32
    order: Number
    market: str
    when: Annotated[str, one_of(WhenText)]
    trigger: Number
    trail: Number
    side: Side
    price: Number
    size: Number
    lifetime: str
    client_id: str
    other: str
    reduce_only: bool
    entry: Number
    time_ms: Number = 0


class ParentOrderView(msgspec.Struct, frozen=True):
    """An order that trades through orders placed for it. `filled` of its `size` lots are traded.

    A "twap" has `slices`, and a "participation" trades `rate_ppm` of what others trade; these are 0
    for other kinds. An order that is "at-market" was triggered and goes on until the band of its
    market lets it trade; it has no `price`. If `until_ms` is not 0, the order ends at that block
    time.
    """

    envelope: Hex32
    order: Number
    market: str
    kind: Annotated[str, one_of(ParentKind)]
    side: Side
    price: Number
    size: Number
    filled: Number
    client_id: str
    slices: Number
    rate_ppm: Number
    until_ms: Number


class WaitingOrders(msgspec.Struct, frozen=True):
    """Conditional orders of an account, oldest first."""

    orders: list[WaitingOrderView]


class ParentOrders(msgspec.Struct, frozen=True):
    """Parent orders of an account, oldest first."""

    orders: list[ParentOrderView]


class _WithOrigin(msgspec.Struct, frozen=True, kw_only=True):
    """Makes `origin` keyword-only, so that subclasses can add required fields."""

    origin: Number = 0


class OwnTradeView(_WithOrigin, frozen=True):
    """A trade of the account's `order`, with the `side`, `role` and `fee` of the account.

    The fee is in units of what the account got: the base token if it bought, the quote token if it
    sold. In a perpetual market it is always in the quote token.

    `origin` is the order that the account sent: a stop, an exit or a parent, or else `order`.
    """

    number: Number
    time_ms: Number
    height: Number
    price: Number
    size: Number
    side: Side
    role: Annotated[str, one_of(RoleText)]
    order: Number
    fee: Number


class OwnTrades(msgspec.Struct, frozen=True):
    """An account's trades in one market, newest first."""

    market: str
    trades: list[OwnTradeView]


class OfferView(msgspec.Struct, frozen=True):
    """A private offer: account `owner` offers to trade on this `side`, with account `to` only.

    `left` of its `size` lots are not taken yet. If `until_ms` is not 0, the offer ends at that
    block time.
    """

    envelope: Hex32
    offer: Number
    market: str
    owner: Hex20
    to: Hex20
    side: Side
    price: Number
    size: Number
    left: Number
    client_id: str
    until_ms: Number


class OfferList(msgspec.Struct, frozen=True):
    """Private offers: those that an account makes, then those made to it, each oldest first.

    If `next` is not null, older ones were made to it: ask again with `before` = `next`.
    """

    offers: list[OfferView]
    next: Number | None = None
    later_offers: list[OfferView] = []


class PrivateTradeView(msgspec.Struct, frozen=True):
    """A trade outside the book, between this account and `other`, with the `side` and `fee` of this
    account.

    The fee is in units of what the account got, in a perpetual market of the quote token, or null
    if the trade is from before nodes stored it. `position` is this node's cursor for the next page.
    """

    offer: Number
    market: str
    time_ms: Number
    height: Number
    price: Number
    size: Number
    side: Side
    other: Hex20
    position: Number
    fee: Annotated[Number | None, ALWAYS] = None


class PrivateTrades(msgspec.Struct, frozen=True):
    """Trades of an account outside the book, newest first."""

    trades: list[PrivateTradeView]


class ReceiptView(msgspec.Struct, frozen=True, omit_defaults=True):
    """A signed receipt: the node with the consensus key `node` took `envelope`, at its `height` and
    local time.

    The answer to a single envelope also has `last_valid`, as in `Result`, and repeats in `receipt`
    the other fields alone: programs of the first release take no receipt with more of them.
    """

    envelope: Hex32
    height: Number
    time_ms: Number
    node: Hex32
    signature: Hex64
    last_valid: Number | msgspec.UnsetType = msgspec.UNSET
    receipt: "ReceiptView | msgspec.UnsetType" = msgspec.UNSET


class Result(msgspec.Struct, frozen=True, omit_defaults=True):
    """The result for one envelope: either a receipt or an error.

    With a receipt it is executed up to the height `last_valid`, or never. An authorization has no
    such height.
    """

    receipt: ReceiptView | msgspec.UnsetType = msgspec.UNSET
    error: Refusal | msgspec.UnsetType = msgspec.UNSET
    last_valid: Number | msgspec.UnsetType = msgspec.UNSET


class Results(msgspec.Struct, frozen=True):
    """One result for each envelope, in order."""

    results: list[Result]


class EnvelopeStatus(msgspec.Struct, frozen=True):
    """An envelope's status: accepted, sequenced, executed, committed, final, or rejected.

    It stays sequenced while one of its actions waits for a closed book to open. `code` says why the
    whole envelope was refused, and `rejections` which of its actions were, by position and code.
    `message` and `next` explain the first of these codes, and are empty without one.
    One that is accepted will be executed up to the height `last_valid`, or never. `unfilled` is
    true if an order of a recent envelope has ended at once with lots left.
    """

    id: str
    state: str
    height: int | None
    position: int | None
    code: str
    rejections: list[tuple[int, str]]
    last_valid: Annotated[int | None, ALWAYS] = None
    message: Annotated[str, ALWAYS] = ""
    next: Annotated[str, ALWAYS] = ""
    unfilled: Annotated[bool, ALWAYS] = False
