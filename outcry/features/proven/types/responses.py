"""The API's responses about proven markets.

Prices are in ticks, and sizes in lots. A token goes by its id in the exchange, a `block` by its
serial, and an `order` by its rank: `fence * 2**32 + number`, which can exceed 2**53.
"""

from typing import Annotated, Literal

import msgspec

from outcry.answers.markets import Level
from outcry.answers.texts import Cid, Hex20, Hex32, Number, Side, one_of
from outcry.features.proven.types.events import ProvenMovement
from outcry.features.proven.types.terms import ProvenBlockState, ProvenCondition
from outcry.features.states.types.markets import StateMarket

ProvenOrderState = Literal["open", "closed", ProvenBlockState]
_BlockState = Annotated[str, one_of(ProvenBlockState)]


class ProvenTokenView(msgspec.Struct, frozen=True):
    """A `token` with the `number` that orders sign for it. A payment costs `fee_units`."""

    number: Number
    token: Number
    symbol: str
    decimals: Number
    fee_units: Number


class ProvenMarketView(msgspec.Struct, frozen=True):
    """A proven market, whose tokens have the numbers `base` and `quote` in the state.

    A lot is `lot_units` of the base token, and a tick `tick_units` of the quote token for one lot.
    An order is worth at least `minimum_units` of the quote token.
    """

    symbol: str
    base: Number
    quote: Number
    lot_units: Number
    tick_units: Number
    maker_ppm: Number
    taker_ppm: Number
    minimum_units: Number

    def offered(self) -> StateMarket:
        """The market that computes an order's amounts."""
        return StateMarket(*msgspec.structs.astuple(self))


class ProvenBlockView(msgspec.Struct, frozen=True):
    """A block with the contract's `number` for it, and the time of its first slot."""

    block: Number
    number: Number
    state: _BlockState
    slots: Number
    time_ms: Number


class EarlierStateView(msgspec.Struct, frozen=True):
    """A closed state, whose successor was adopted at `height` and `time_ms`."""

    contract: Hex20
    blocks: Hex20
    state: Number
    height: Number
    time_ms: Number


class ProvenStateView(msgspec.Struct, frozen=True):
    """State number `state` of the contracts `States` at `contract`, and `Blocks` at `blocks`.

    Orders sign its `domain`. A block is cut with `block_slots`, or after `block_s`. `waiting` says
    why markets take no orders, or is empty; they wait if `pending_slots` exceed `backlog_slots`,
    not counting the `proved_slots` that only await the chain's finality.
    `pending` has the oldest 100 of the `pending_blocks`, which follow the `final_blocks`. The
    ledger has consumed so many `entries` of the inbox.

    If it `is_abandoned`, the validators close it. It succeeds the `earlier` states, oldest first.
    """

    chain_id: Number
    contract: Hex20
    blocks: Hex20
    state: Number
    domain: Hex32
    tokens: list[ProvenTokenView]
    markets: list[ProvenMarketView]
    block_s: Number
    block_slots: Number
    backlog_slots: Number
    condition: Annotated[str, one_of(ProvenCondition)]
    waiting: str
    entries: Number
    final_blocks: Number
    pending_blocks: Number
    pending_slots: Number
    pending: list[ProvenBlockView]
    proved_slots: Number = 0
    is_abandoned: bool = False
    earlier: list[EarlierStateView] = []


class ProvenStatus(msgspec.Struct, frozen=True):
    """The state that is `operated` at block time `time_ms`; null if no resolution names one.

    `snapshot` is the CID of this node's snapshot of it, if any. The channel does not give that.
    """

    height: Number
    time_ms: Number
    operated: ProvenStateView | None
    snapshot: Cid | None = None


class ProvenBook(msgspec.Struct, frozen=True):
    """The best levels of a proven market as [price in ticks, size in lots], the best first."""

    market: str
    height: Number
    bids: list[Level]
    asks: list[Level]


class ProvenTradeView(msgspec.Struct, frozen=True):
    """A trade with its taker's `side`. `number` counts the trades of all proven markets."""

    number: Number
    time_ms: Number
    height: Number
    price: Number
    size: Number
    side: Side
    block: Number
    state: _BlockState


class ProvenTrades(msgspec.Struct, frozen=True):
    """Trades, newest first. For older ones, ask again with `before` = the last number."""

    market: str
    trades: list[ProvenTradeView]


class ProvenBalanceView(msgspec.Struct, frozen=True):
    """Units after all that is matched, and in the last `final` block.

    The token has this `number` in the state. `token` is null if the terms do not list it.
    """

    number: Number
    token: Number | None
    free: Number
    reserved: Number
    final: Number


class ProvenAccountView(msgspec.Struct, frozen=True):
    """An account with the hash of its `key`, and the `fence` and `next_number` of its next order.

    `open_orders` are the ranks of those in the books, each of which holds the place `rank % 1024`.
    """

    state_account: Number
    key: Hex32
    fence: Number
    next_number: Number
    open_orders: list[Number]
    balances: list[ProvenBalanceView]


class ProvenAccounts(msgspec.Struct, frozen=True):
    """An owner's accounts, oldest first. Unless `next` is null, ask again with it as `offset`."""

    height: Number
    accounts: list[ProvenAccountView]
    next: Number | None


class ProvenOrderView(msgspec.Struct, frozen=True):
    """An order of `size` lots: some are `remaining` in the book, `filled`, or filled but `void`.

    It is "open" while it is in the book. Then it has left for a `reason`, and has the state of its
    last fill, or is "closed" without any.
    """

    position: Number
    time_ms: Number
    height: Number
    state_account: Number
    order: Number
    market: str
    side: Side
    price: Number
    size: Number
    remaining: Number
    filled: Number
    void: Number
    until_ms: Number
    state: Annotated[str, one_of(ProvenOrderState)]
    reason: str


class ProvenOrders(msgspec.Struct, frozen=True):
    """Orders, newest first. For older ones, ask again with `before` = the last position."""

    orders: list[ProvenOrderView]


class _Entry(msgspec.Struct, frozen=True, tag_field="type"):
    position: Number
    time_ms: Number
    height: Number
    state_account: Number
    block: Number
    state: _BlockState


class ProvenFillView(_Entry, frozen=True, tag="fill"):
    """An order has `sold` units of `sells`, and after its `fee` has `got` units of `buys`."""

    order: Number
    trade: Number
    market: str
    side: Side
    price: Number
    size: Number
    is_maker: bool
    sells: Number
    sold: Number
    buys: Number
    got: Number
    fee: Number


class ProvenMovementView(_Entry, frozen=True, tag="movement"):
    """`units` have come or gone other than by trading, and the account has paid a `fee` on top.

    `reference` is the index of an inbox entry, which comes again if it is void; or the rank of a
    payment. `other` is a transfer's other account. `token` is null if the terms do not list it.
    """

    movement: Annotated[str, one_of(ProvenMovement)]
    reference: Number
    token: Number | None
    units: Number
    fee: Number
    other: Number


class ProvenOrderDetail(ProvenOrderView, frozen=True):
    """An order with its newest 1,000 `fills`, newest first. Its owner's history has all."""

    fills: list[ProvenFillView]


class ProvenHistory(msgspec.Struct, frozen=True):
    """Entries, newest first. For older ones, ask again with `before` = the last position."""

    entries: list[ProvenFillView | ProvenMovementView]
