"""The terms of an order before it is sent. No node learns its side, size or price from this."""

from typing import Final, NamedTuple

from outcry.client.faults import ClientFault, LimitNeeded
from outcry.client.prices.limits import lacking, price_needed
from outcry.exchange.types.actions import Lifetime, Side
from outcry.exchange.types.genesis import PPM
from outcry.features.outcomes.types.actions import (
    CONTRACT_TICKS,
    OutcomeAnswer,
    PlaceOutcome,
    ticks_of,
)
from outcry.features.outcomes.types.responses import OutcomeTermsView, OutcomeView

SLIPPAGE_TICKS_MAX: Final = 2  # beyond the best offer; the rest of an order without a price ends
FROM_LAST_TICKS_MAX: Final = 25  # beyond the last trade; likewise


class NoOutcomeOffer(ClientFault, code="E346"):
    """An order on an outcome has no price, and the book has no offer that it could take."""

    advice = "give a price, so that your order rests in the book"


class OutcomeTicket(NamedTuple):
    """An `order` in a `market`, with its amounts in units if all of it is filled."""

    order: PlaceOutcome
    market: OutcomeView
    terms: OutcomeTermsView

    @property
    def payout_units(self) -> int:
        """The payout if the answer is right. If the market is void, it is half of this."""
        return self.order.size * self.terms.contract_units

    @property
    def units(self) -> int:
        """The most that a purchase costs, or the least that a sale brings, before the fee."""
        return self.payout_units * self.order.price // CONTRACT_TICKS

    @property
    def fee_units(self) -> int:
        """The fee if all of the order trades at once. A part that rests pays none."""
        is_maker = self.order.lifetime is Lifetime.POST_ONLY
        return 0 if is_maker else -(-self.payout_units * self.terms.taker_ppm // PPM)


def best_offer(market: OutcomeView, side: Side, answer: OutcomeAnswer) -> int | None:
    """The price at which an order on this answer would begin to trade."""
    yes_ticks = market.ask if (side is Side.BUY) == (answer == "yes") else market.bid
    return None if yes_ticks is None else ticks_of(answer, yes_ticks)


def protected_price(market: OutcomeView, side: Side, answer: OutcomeAnswer) -> int:
    """The limit of an order without a price. Errors: `NoOutcomeOffer`."""
    best = best_offer(market, side, answer)
    if best is None:
        verb = "offers" if side is Side.BUY else "bids for"
        raise NoOutcomeOffer(f"nobody {verb} {answer.title()} in outcome market {market.outcome}")
    last = best if market.last is None else ticks_of(answer, market.last)
    if side is Side.BUY:
        return min(best + SLIPPAGE_TICKS_MAX, last + FROM_LAST_TICKS_MAX, CONTRACT_TICKS - 1)
    return max(best - SLIPPAGE_TICKS_MAX, last - FROM_LAST_TICKS_MAX, 1)


def limit_needed(outcome: int, side: Side, answer: OutcomeAnswer, ticks: int) -> LimitNeeded:
    """Ask for the trader's own price in place of the `protected_price`."""
    price = f"{ticks / CONTRACT_TICKS:.2f}"
    return price_needed(lacking(f"outcome market {outcome}"), side, answer.title(), price)
