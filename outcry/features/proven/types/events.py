"""The events of the proven ledger. None of them changes a balance of the signed one.

`account` owns `state_account`. An `order` goes by its rank, a token by its id in the exchange,
and a `block` by its serial, which unlike its number is not used again after a revert.
"""

from typing import Literal

from outcry.exchange.types.actions import Lifetime, Side
from outcry.exchange.types.events.account_event import AccountEvent
from outcry.features.proven.types.terms import ProvenBlockState, ProvenCondition
from outcry.primitives.codec import Bytes32, Unsigned

ProvenMovement = Literal["deposit", "withdrawal", "forced_withdrawal", "sent", "received", "fence"]


class ProvenPlaced(AccountEvent, tag=260):
    """An order for `lots` at a price of `ticks` was accepted, and holds until `until_s`."""

    state_account: Unsigned
    order: Unsigned
    symbol: str
    side: Side
    ticks: Unsigned
    lots: Unsigned
    lifetime: Lifetime
    until_s: Unsigned


class ProvenFilled(AccountEvent, tag=261):
    """One side of a trade has `sold` units of `sells`, and after its `fee` `got` units of `buys`.

    `trade` numbers the trades of all proven markets from 1. The maker's event comes first.
    """

    state_account: Unsigned
    order: Unsigned
    block: Unsigned
    trade: Unsigned
    symbol: str
    side: Side
    ticks: Unsigned
    lots: Unsigned
    is_maker: bool
    sells: Unsigned
    sold: Unsigned
    buys: Unsigned
    got: Unsigned
    fee: Unsigned


class ProvenClosed(AccountEvent, tag=262):
    """An order has left its book, or never entered it."""

    state_account: Unsigned
    order: Unsigned
    reason: str


class ProvenMoved(AccountEvent, tag=263):
    """`units` have come or gone other than by trading, and the account has paid a `fee` on top.

    `reference` is the index of an inbox entry, or the rank of a payment; `other` the other account
    of a transfer. `token` is None if the terms do not list it.
    """

    state_account: Unsigned
    block: Unsigned
    movement: ProvenMovement
    reference: Unsigned
    token: Unsigned | None
    units: Unsigned
    fee: Unsigned
    other: Unsigned


class ProvenKeySet(AccountEvent, tag=264):
    """An account is new, or has another `key`."""

    state_account: Unsigned
    key: Bytes32


class ProvenVoided(AccountEvent, tag=265):
    """The fills and payments of these `orders` from `first_block` to `last_block` are undone.

    So is what the account has received there. Its inbox entries follow again in a new block.
    """

    state_account: Unsigned
    first_block: Unsigned
    last_block: Unsigned
    orders: list[Unsigned]


class ProvenBlockChanged(AccountEvent, tag=266):
    """A block was cut ("matched"), or has reached a later `state`. `account` is nobody's."""

    block: Unsigned
    number: Unsigned
    state: ProvenBlockState
    slots: Unsigned


class ProvenConditionChanged(AccountEvent, tag=267):
    """The state is in another `condition`. `account` is nobody's."""

    condition: ProvenCondition
