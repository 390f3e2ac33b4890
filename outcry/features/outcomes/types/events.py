"""The events of outcome markets. Prices are an answer's own, and units are the margin token's.

A `cost` is what the account has paid for the event's contracts, at its average price, without fees.
"""

from typing import Literal

from outcry.exchange.types.actions import Side
from outcry.exchange.types.events import AccountEvent
from outcry.exchange.types.events.base import Posting, PostingContext
from outcry.features.outcomes.types.actions import OutcomeAnswer
from outcry.primitives.codec import Unsigned


class OutcomeOpened(AccountEvent, tag=321):
    """An account has opened a market. It has paid the `fee`, and its `bond` is reserved."""

    outcome: Unsigned
    feed: Unsigned
    target: int
    bond: Unsigned
    fee: Unsigned


class OutcomePlaced(AccountEvent, tag=322):
    """An order was accepted. Its fills follow."""

    outcome: Unsigned
    order: Unsigned
    side: Side
    answer: OutcomeAnswer
    price: Unsigned
    size: Unsigned


class OutcomeFilled(AccountEvent, tag=323):
    """One side of a trade, the maker's first: `size` contracts for `units`, besides the `fee`."""

    outcome: Unsigned
    order: Unsigned
    side: Side
    answer: OutcomeAnswer
    price: Unsigned
    size: Unsigned
    units: Unsigned
    fee: Unsigned
    cost: Unsigned
    is_taker: bool

    def postings(self, context: PostingContext, /) -> list[Posting]:
        units = -self.units if self.side is Side.BUY else self.units
        return [(self.account, context.margin_token, units)]


class OutcomeOrderClosed(AccountEvent, tag=324):
    """An order has ended.

    `reason`: filled, cancelled, unfilled, self (a later order of its account met it), cap (on the
    open interest), steps (it met too many orders), or closed (as its market is).
    """

    outcome: Unsigned
    order: Unsigned
    remaining: Unsigned
    reason: str


class OutcomePaid(AccountEvent, tag=325):
    """Contracts were redeemed: as `pairs` of Yes and No, by the `result`, or because it is void."""

    outcome: Unsigned
    yes: Unsigned
    no: Unsigned
    units: Unsigned
    reason: Literal["pairs", "result", "void"]
    cost: Unsigned

    def postings(self, context: PostingContext, /) -> list[Posting]:
        return [(self.account, context.margin_token, self.units)] if self.units else []


class OutcomeEnded(AccountEvent, tag=326):
    """A market has paid all holders, `yes_ticks` for each Yes, and its opener's bond is free.

    The market leaves the state, so the other fields have what its history needs.
    """

    outcome: Unsigned
    yes_ticks: Unsigned
    bond: Unsigned
    feed: Unsigned
    target: int
    last_ticks: Unsigned
    volume: Unsigned
