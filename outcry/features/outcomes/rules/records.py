"""The stored state of outcome markets. Accounts are given by their index."""

from typing import Self

from outcry.exchange.types.actions import Side
from outcry.features.outcomes.rules.books import OutcomeOrder
from outcry.features.outcomes.rules.markets import OutcomeMarket
from outcry.features.outcomes.types.actions import OutcomeAnswer, SetOutcomeAccess
from outcry.primitives.codec import Bytes20, Record, Unsigned


class OutcomeMarketRecord(Record):
    """A market. Its `positions` are account, Yes, No and their costs, in the order of payouts."""

    number: Unsigned
    feed: Unsigned
    target: int
    opener: Unsigned
    bond: Unsigned
    last_ticks: Unsigned
    volume: Unsigned
    due_ms: Unsigned | None
    positions: list[tuple[Unsigned, Unsigned, Unsigned, Unsigned, Unsigned]]

    @classmethod
    def of(cls, market: OutcomeMarket, due_ms: int | None) -> Self:
        """The record of a market."""
        terms = market.number, market.feed.number, market.target, market.opener.index, market.bond
        positions = [
            (account.index, one.held["yes"], one.held["no"], one.cost["yes"], one.cost["no"])
            for account, one in market.positions.items()
        ]
        return cls(*terms, market.last_ticks, market.volume, due_ms, positions)


class OutcomeOrderRecord(Record):
    """A resting order."""

    number: Unsigned
    account: Unsigned
    outcome: Unsigned
    side: Side
    answer: OutcomeAnswer
    price: Unsigned
    size: Unsigned
    remaining: Unsigned

    @classmethod
    def of(cls, order: OutcomeOrder) -> Self:
        """The record of an order."""
        terms = order.side, order.answer, order.price, order.size, order.remaining
        return cls(order.number, order.account.index, order.market.number, *terms)


class OutcomesRecord(Record):
    """The stored state of `Outcomes`."""

    opened: Unsigned
    placed: Unsigned
    collateral: Unsigned
    stake_cap: Unsigned
    access: SetOutcomeAccess
    markets: list[OutcomeMarketRecord]
    orders: list[OutcomeOrderRecord]
    clocks: list[tuple[Bytes20, Unsigned]]
    votes: list[tuple[Bytes20, SetOutcomeAccess]]
