"""The prices of collateral: the marks of the perpetual markets, behind their guards.

A round takes exactly what the formula says, so its proofs are made for one quote. That stays valid
for as long as it takes to prove a full round and to have it sequenced.

A proof names a price for every slot, and does not show which tokens its position holds. So a token
without a good price counts at the bound that is safe: in a round at a ceiling, and for a loan as
nothing. For a position without that token neither makes a difference.
"""

from collections.abc import Sequence
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.conservation import DAY_MS
from outcry.features.loans.rules.terms import LoanFeature, LoanTerms, loan_terms
from outcry.features.loans.types.errors import PricesMoved
from outcry.features.perpetuals.rules.feature import UPDATE_MS, Perpetuals
from outcry.features.perpetuals.rules.guards import ENDED, Guard
from outcry.features.perpetuals.rules.oracle import GOOD, MARK_TICKS_MAX
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.notes.cover import ONE
from outcry.primitives.notes.operations import BySlot, Quote, by_slot
from outcry.primitives.sections import Form

QUOTE_AGE_MS_MAX: Final = 10_000  # of block time; a round at an older quote is refused with E135
CEILING_MS: Final = DAY_MS  # a ceiling is twice the last price, and doubles again after so long
NEGLIGIBLE_PARTS: Final = 10_000  # lenders do not wait for 1/N of their value


class CeilingsRecord(Record):
    """The stored state of `Ceilings`."""

    priced_ms: list[Unsigned | None]
    unpriced: list[tuple[Quote, list[Unsigned]]]


class Ceilings(LoanFeature):
    """The bookkeeping behind the ceilings of collateral that has no good price.

    It is not a part of `Loans`, because it follows the prices while loans are paused, too.

    priced_ms  by slot, the block time of the last good price; None if that is not known
    unpriced   for the recent quotes, the slots in which they have a ceiling
    """

    form = Form("separate_prices", 1, CeilingsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        terms = loan_terms(context.genesis)
        assert terms is not None, "see `is_in`"
        self._quotes = Quotes(context, terms)
        self.priced_ms: list[int | None] = [None] * len(terms.assets)
        self.unpriced: dict[Quote, list[int]] = {}

    def begin_block(self) -> None:
        """Note which prices are good; they change only with the first block of a second."""
        context = self.context
        if context.before_ms // UPDATE_MS < context.time_ms // UPDATE_MS:
            slots = zip(self._quotes.good, self.priced_ms, strict=True)
            self.priced_ms = [context.time_ms if is_good else last for is_good, last in slots]

    def doublings(self, slot: int) -> int:
        """How often the last price of a slot is doubled for its ceiling."""
        last, most = self.priced_ms[slot], MARK_TICKS_MAX.bit_length()
        return most if last is None else min(most, 1 + (self.context.time_ms - last) // CEILING_MS)

    def record(self) -> CeilingsRecord:
        return CeilingsRecord(self.priced_ms, list(self.unpriced.items()))

    def restore(self, record: CeilingsRecord) -> None:
        self.priced_ms, self.unpriced = list(record.priced_ms), dict(record.unpriced)


class Quotes:
    """The current and recent prices of collateral.

    `recent` has each quote for rounds with the block time when it held last, oldest first.
    """

    def __init__(self, context: ExchangeContext, terms: LoanTerms) -> None:
        self._context = context
        self._terms = terms
        self.recent: dict[Quote, int] = {}

    @property
    def prices(self) -> BySlot:
        """The last good ones. What has no market, or none any more, is worth nothing."""
        marks = (0 if guard.state == ENDED else guard.mark for guard in self._guards())
        assets = self._terms.assets
        return by_slot([one.price(mark) for one, mark in zip(assets, marks, strict=True)])

    @property
    def good(self) -> list[bool]:
        """For each collateral token, whether its price can be acted on now."""
        return [guard.state in (GOOD, ENDED) for guard in self._guards()]

    @property
    def ceilings(self) -> dict[int, int]:
        """What a round counts in each slot without a good price."""
        found = {}
        for slot, guard in enumerate(self._guards()):
            if guard.state not in (GOOD, ENDED):
                ticks = max(1, guard.mark, guard.index) << self._ceilings.doublings(slot)
                found[slot] = self._terms.assets[slot].price(min(ticks, MARK_TICKS_MAX))
        return found

    @property
    def backing(self) -> list[bool]:
        """For each collateral token, whether it counts for a loan now.

        None does once a ceiling has doubled again: ever less of that token would shield the loan.
        """
        good = self.good
        missing = (slot for slot, is_good in enumerate(good) if not is_good)
        is_lending = all(self._ceilings.doublings(slot) == 1 for slot in missing)
        return [is_good and is_lending for is_good in good]

    def is_negligible(self, units: Sequence[int], value: int) -> bool:
        """Whether lenders who own `value` can ignore that some of these units, by slot, have no
        good price."""
        if not (ceilings := self.ceilings):
            return True
        most = sum(units[slot] * ceiling for slot, ceiling in ceilings.items())
        return most * NEGLIGIBLE_PARTS <= value * ONE

    @property
    def now(self) -> Quote | None:
        """That of the last block, if it had one and somebody had a debt."""
        newest = next(reversed(self.recent), None)
        return newest if newest and self.recent[newest] == self._context.time_ms else None

    def note(self, index: int) -> None:
        """Remember the quote of this block if it has one, and forget those that are too old."""
        time_ms, good, ceilings = self._context.time_ms, self.good, self.ceilings
        recent = {one: at for one, at in self.recent.items() if time_ms - at <= QUOTE_AGE_MS_MAX}
        unpriced = {one: self.unpriced(one) for one in recent}
        if not ceilings or any(good):
            prices = [ceilings.get(slot, price) for slot, price in enumerate(self.prices)]
            quote = Quote(by_slot(prices), index)
            recent.pop(quote, None)
            recent[quote], unpriced[quote] = time_ms, list(ceilings)
        self.recent, self._ceilings.unpriced = recent, unpriced

    def unpriced(self, quote: Quote) -> list[int]:
        """The slots in which a recent quote has a ceiling."""
        return self._ceilings.unpriced.get(quote, [])

    def check_recent(self, quote: Quote) -> None:
        """Raise `PricesMoved` unless the quote is a recent one."""
        if quote not in self.recent:
            raise PricesMoved(
                f"these were not the prices of the last {QUOTE_AGE_MS_MAX // 1_000} s; "
                f"{PricesMoved.advice}"
            )

    @property
    def _ceilings(self) -> Ceilings:
        return self._context.the(Ceilings)

    def _guards(self) -> list[Guard]:
        perpetuals = self._context.the(Perpetuals)
        guards = {
            contract.terms.market.symbol: perpetuals.find(number).guard
            for number, contract in perpetuals.clearing.contracts.items()
        }
        return [guards.get(asset.market) or Guard(ENDED) for asset in self._terms.assets]
