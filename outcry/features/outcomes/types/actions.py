"""The actions of outcome markets. A field `outcome` is the number of such a market."""

from typing import Annotated, Final, Literal

import msgspec

from outcry.exchange.types.actions import Action, Lifetime, MarketId, Side
from outcry.exchange.types.resolutions import Motion
from outcry.exchange.types.scopes import Scope
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.feeds.types.records import FeedTime, FeedValue
from outcry.primitives.codec import Unsigned

CONTRACT_TICKS: Final = 100  # a contract pays one whole margin token, and prices are hundredths
ORDER_CONTRACTS_MAX: Final = 1_000_000  # a larger order is refused with E101

OutcomeAnswer = Literal["yes", "no"]


def ticks_of(answer: OutcomeAnswer, yes_ticks: int) -> int:
    """The price of an answer if Yes has this price. It also converts such a price back."""
    return yes_ticks if answer == "yes" else CONTRACT_TICKS - yes_ticks


class OpenOutcome(Action, tag=232):
    """Open a market on whether a feed's number is above `target`, or its choice is `target`.

    `fee_max` is in units of the margin token.
    """

    scope = Scope.TRANSFER
    weight = 30

    feed: Unsigned
    target: FeedValue
    fee_max: Unsigned


class OpenIndexOutcome(Action, tag=233):
    """Open a market on whether the average of an `index` until `at_ms` is above `target` ticks."""

    scope = Scope.TRANSFER
    weight = 30

    index: MarketId
    at_ms: FeedTime
    target: Annotated[int, msgspec.Meta(ge=1, lt=2**31)]
    fee_max: Unsigned


class PlaceOutcome(Action, tag=234):
    """Buy contracts on an answer, or sell some that the account holds, at that answer's `price`."""

    weight = 8

    outcome: Unsigned
    side: Side
    answer: OutcomeAnswer
    price: Annotated[int, msgspec.Meta(ge=1, lt=CONTRACT_TICKS)]
    size: Annotated[int, msgspec.Meta(ge=1, le=ORDER_CONTRACTS_MAX)]
    lifetime: Lifetime

    def adds_risk(self) -> bool:
        return self.side is Side.BUY


class CancelOutcome(Action, tag=235):
    """Cancel one order of the account in an outcome market, or with None all of them there."""

    weight = 3

    outcome: Unsigned
    order: Unsigned | None

    def only_releases(self) -> bool:
        return True


class SetOutcomeAccess(Motion, tag=236):
    """Decide who may open outcome markets and buy contracts. Holders can always sell."""

    kind = "outcome_access"
    weight = 6

    is_on: bool
    requirement: ClaimRequirement | None

    def text(self) -> str:
        if not self.is_on:
            return "switch outcome markets off"
        holders = self.requirement and f"holders of {self.requirement.text()}"
        return f"open outcome markets to {holders or 'everybody'}"
