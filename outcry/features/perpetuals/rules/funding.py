"""Funding: what longs pay shorts while a market trades above its index, and the other way round.

    premium  every 5 s: by how much the book takes a large sale above the mark, or gives below it
    rate     at each full hour, for the hour that begins: the mean premium, drawn towards the
             interest; for eight hours, and no more than 0.75%
    payment  each minute a 480th of it, on a position's value at the mark

A payment adds to one sum of the contract, and costs nothing per position: values count what is due.
Positions are settled in turns, so that their accounts' histories show it.

With the mean premium P, in which a missing sample counts as 0, the rate is P + clamp(0.01% - P,
±0.05%). Only orders that could trade count for a sample.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice
from typing import Final

from outcry.exchange.matching.book import BookSide, Order
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse, in_order
from outcry.features.perpetuals.rules.margin import Contract, up
from outcry.features.perpetuals.rules.plan import Plan
from outcry.features.perpetuals.rules.requirements import direction, is_beyond_band
from outcry.features.perpetuals.types.events import Funded

RATE_PPM_MAX: Final = 7_500  # for eight hours; a higher one counts as this
INTEREST_PPM: Final = 100  # the rate where the premium is small,
PULL_PPM_MAX: Final = 500  # which is no further from that than this
PREMIUM_PPM_MAX: Final = 75_000  # a higher sample counts as this
IMPACT_DOLLARS: Final = 500  # times the top leverage: the order for whose price a sample asks
IMPACT_ORDERS_MAX: Final = 2_000  # if it would meet more, the side counts as too thin
SETTLED_PER_MINUTE_ITEMS_MAX: Final = (
    1_000  # more positions take turns, but for no more than an hour
)
MINUTES: Final = 60  # of an hour
_SAMPLES: Final = 12  # in a minute, but one a second at most
_SECOND_MS: Final = 1_000


@dataclass(slots=True)
class Funding:
    """The funding of one contract: the `rate` of this hour, and its `premiums` summed so far."""

    minute_ms: int
    rate: int = INTEREST_PPM
    premiums: int = 0

    @property
    def _sample_ms(self) -> int:
        return max(_SECOND_MS, self.minute_ms // _SAMPLES)

    @property
    def _hour_ms(self) -> int:
        return MINUTES * self.minute_ms

    def update(
        self, clearing: Clearinghouse, contract: Contract, before_ms: int, time_ms: int
    ) -> None:
        """Do what has come due between two blocks. Several minutes are one instalment, and without
        a good price there is none: nobody pays for an outage.

        Effects: `Funded`, `FundingSettled`, and those of `premium`.
        """
        if contract.is_good and before_ms // self.minute_ms < time_ms // self.minute_ms:
            pay(clearing, contract, self.rate)
            _settle_some(clearing, contract, time_ms // self.minute_ms)
        if before_ms // self._hour_ms < time_ms // self._hour_ms:
            self.rate, self.premiums = rate_for(self.premiums, self._hour_ms // self._sample_ms), 0
        if contract.is_good and before_ms // self._sample_ms < time_ms // self._sample_ms:
            self.premiums += premium(clearing, contract)

    def until_ms(self, time_ms: int) -> int:
        """The block time at which the rate is set anew."""
        return time_ms - time_ms % self._hour_ms + self._hour_ms

    def next_rate(self, time_ms: int) -> int:
        """What it will be, if the premium stays as it was so far in this hour."""
        return rate_for(self.premiums, time_ms % self._hour_ms // self._sample_ms + 1)


def rate_for(premiums: int, samples: int) -> int:
    """The rate that follows from the sum of this many samples; a missing one counts as 0."""
    mean = abs(premiums) // samples * (1 if premiums > 0 else -1)  # towards 0
    return _within(mean + _within(INTEREST_PPM - mean, PULL_PPM_MAX), RATE_PPM_MAX)


def pay(clearing: Clearinghouse, contract: Contract, rate: int) -> None:
    """One instalment. Effects: `Funded`."""
    contract.funding += rate * contract.lot_worth
    contract.drift += abs(rate) * contract.lot_worth
    clearing.context.engine.emit(Funded(contract.number, rate, contract.mark))


def _settle_some(clearing: Clearinghouse, contract: Contract, minute: int) -> None:
    turns = min(MINUTES, up(len(contract.holders), SETTLED_PER_MINUTE_ITEMS_MAX))
    for margin in in_order(item for item in contract.holders if (item.index - minute) % turns == 0):
        clearing.settle(margin, contract)


def premium(clearing: Clearinghouse, contract: Contract) -> int:
    """One sample, in millionths of the mark.

    Effects: `Closed` for orders that would count and cannot trade.
    """
    terms, book = contract.terms, contract.book
    if book.is_calling:
        return 0  # its orders wait for an auction, and nobody could take them at their limits
    lots = up(IMPACT_DOLLARS * terms.leverage_max * terms.dollar, contract.lot_worth)
    above, below = (
        _tradable_excess(clearing, contract, side, lots) * PPM // (lots * contract.mark)
        for side in (book.bids, book.asks)
    )
    return _within(above - below, PREMIUM_PPM_MAX)


def _tradable_excess(clearing: Clearinghouse, contract: Contract, side: BookSide, lots: int) -> int:
    """`_excess` of the orders that could trade. To judge them takes time, so they are judged only
    if they make a premium; and those that fail end, as if somebody had sent such an order."""
    excess, order_entry = _excess(clearing, contract, side, lots), contract.book.order_entry
    if excess and order_entry is not None:
        plan = Plan(clearing, contract)
        excess = _excess(clearing, contract, side, lots, plan)
        for order, _, reason in plan.steps:
            order_entry.remove(order, reason)
    return excess


def _excess(
    clearing: Clearinghouse, contract: Contract, side: BookSide, lots: int, plan: Plan | None = None
) -> int:
    """By how many ticks in all the first so many lots are better for their taker than the mark; 0
    if they are not, or there are fewer. With a `plan`, only those count that it lets trade."""
    total, way = 0, direction(side.side)
    for order, has in islice(real_lots(clearing, contract, side), IMPACT_ORDERS_MAX):
        price = order.level.price
        better = way * (price - contract.mark)
        if better <= 0 and total <= 0:
            break
        if is_beyond_band(contract, way, price) and clearing.of(order.account).closable(
            contract, way
        ):
            continue  # it would end instead of closing there
        taken = min(has, lots) if plan is None else plan.tradable(order, min(has, lots))
        total, lots = total + taken * better, lots - taken
        if not lots:
            return max(0, total)
    return 0


def tradable_lots(
    clearing: Clearinghouse, contract: Contract, side: BookSide
) -> Iterator[tuple[Order, int]]:
    """`real_lots`, but 0 for orders whose accounts cannot afford them."""
    plan = Plan(clearing, contract)
    for order, lots in real_lots(clearing, contract, side):
        yield order, plan.tradable(order, lots)


def real_lots(
    clearing: Clearinghouse, contract: Contract, side: BookSide
) -> Iterator[tuple[Order, int]]:
    """The orders of a side as they match, each with the lots that it could trade.

    The reduce-only orders of an account share its position. They need no margin: if all of them
    counted, anybody could set a premium or the price of an auction for nothing.
    """
    closable: dict[int, int] = {}
    for order in side.orders():
        margin, lots = clearing.of(order.account), order.remaining
        if order.number in margin.reducing:
            left = closable.get(margin.index, margin.closable(contract, direction(side.side)))
            lots = min(lots, left)
            closable[margin.index] = left - lots
        yield order, lots


def _within(value: int, bound: int) -> int:
    return max(-bound, min(value, bound))
