"""An outcome market, and an account's position in it."""

from dataclasses import dataclass, field

from outcry.exchange.money.accounts import Account
from outcry.features.feeds.types.records import Feed, FeedTerms
from outcry.features.outcomes.types.actions import CONTRACT_TICKS, OutcomeAnswer

Subject = tuple[str, int]
"""A feed or an index. All markets on one subject share a cap on their open interest."""


@dataclass(slots=True)
class OutcomePosition:
    """By answer, the contracts `held`, their `cost` in units, and those `offered` in orders."""

    held: dict[OutcomeAnswer, int] = field(default_factory=lambda: {"yes": 0, "no": 0})
    offered: dict[OutcomeAnswer, int] = field(default_factory=lambda: {"yes": 0, "no": 0})
    cost: dict[OutcomeAnswer, int] = field(default_factory=lambda: {"yes": 0, "no": 0})

    def free(self, answer: OutcomeAnswer) -> int:
        """The contracts that the account can still offer."""
        return self.held[answer] - self.offered[answer]


@dataclass(slots=True, eq=False)
class OutcomeMarket:
    """A market on whether the number of a `feed` is above `target`, or its choice is `target`.

    `interest` counts its Yes contracts, and `volume` all that were traded. `last_ticks` is the
    price of Yes in the last trade, or 0.
    """

    number: int
    feed: Feed
    target: int
    opener: Account
    bond: int
    last_ticks: int = 0
    volume: int = 0
    interest: int = 0
    positions: dict[Account, OutcomePosition] = field(default_factory=dict)

    @property
    def subject(self) -> Subject:
        """The feed or index that somebody would have to corrupt to win here."""
        terms = self.feed.terms
        return (
            ("feed", self.feed.number) if isinstance(terms, FeedTerms) else ("index", terms.index)
        )

    @property
    def yes_ticks(self) -> int:
        """The payout of a Yes contract if the market ended now: one half without a result."""
        terms, value = self.feed.terms, self.feed.value
        if value is None:
            return CONTRACT_TICKS // 2
        is_choice = isinstance(terms, FeedTerms) and terms.choices
        return CONTRACT_TICKS if (value == self.target if is_choice else value > self.target) else 0

    def payout_ticks(self, yes: int, no: int) -> int:
        """The payout of these contracts if the market ended now."""
        return no * CONTRACT_TICKS + (yes - no) * self.yes_ticks


def is_trading(feed: Feed, now_ms: int) -> bool:
    """Whether markets on a feed take orders."""
    return feed.state == "pending" and now_ms < feed.terms.closes_ms
