"""A solver's checks of a request before it accepts it. The cheapest come first.

A request is free, but an abandoned swap costs fees and gas, and binds bond. So each swap counts
against a daily budget unless it completes. Returning traders, who have completed more swaps than
they have abandoned, share one budget, and new ones another. A flood of new addresses thus shuts out
other new traders only. A refusal has one of these reasons:

terms  another pair or turn length, too little time, or an invalid address
price  no valid quote offers these amounts, or the swap would not pay its costs
funds  the trader lacks the amount
stock  the solver lacks stock, gas, or the stake token for the lock's fee
limit  a setting, or the bond
chain  the checks failed or took too long, the clock is ahead, or settlement fails
"""

from collections.abc import Iterable
from contextlib import suppress
from typing import Final

from outcry.client.faults import InvalidKey, RefusedByNode
from outcry.client.trader import Trader
from outcry.exchange.types.faults import UnknownAccount
from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.crosschain.client.backing import check_backing
from outcry.features.crosschain.client.solver.ledger import AcceptedSwap, SolverLedger
from outcry.features.crosschain.client.solver.quoting import PairState, QuotedPair, Quoter
from outcry.features.crosschain.client.solver.settings import SolverSettings
from outcry.features.crosschain.client.solver.stock import StockCache
from outcry.features.crosschain.client.watch import check_clock
from outcry.features.crosschain.types.locks import LOCKS_PER_BOND, PENALTY_PARTS
from outcry.features.crosschain.types.messages import RefusalReason
from outcry.features.crosschain.types.quotes import QuoteSheet, SolverQuote
from outcry.features.crosschain.types.responses import SolverList
from outcry.features.crosschain.types.terms import ACCOUNT_FEE, LOCK_FEE, LockTerms

ANSWER_MS_MIN: Final = 2_000  # terms that expire sooner are refused
BUDGET_MS: Final = 86_400_000  # for so long an abandoned swap counts against a budget
SLOT_USD: Final = 0.25  # what the bond that it binds counts as, beside its fees and gas
NEW_TRADERS_SHARE: Final = 0.5  # of the bond and of `open_usd_max`; the rest is for returning ones


class RequestDeclined(Exception):
    """A failed check, with the `reason` for the trader and a sentence for the operator."""

    def __init__(self, reason: RefusalReason, sentence: str) -> None:
        super().__init__(sentence)
        self.reason = reason


class RequestChecks:
    """Checks requests against the `sheets` that the solver has published.

    `opened` are the terms of its open locks, also of those that its ledger lacks.
    """

    def __init__(self, trader: Trader, settings: SolverSettings, ledger: SolverLedger) -> None:
        self._trader, self._settings, self._ledger = trader, settings, ledger
        self.sheets: list[QuoteSheet] = []
        self.opened: set[LockTerms] = set()

    async def available(self, pair: QuotedPair, cache: StockCache | None = None) -> PairState:
        """A pair's state, less what the swaps need that were open before or after reading it.

        Errors: `LockUnbacked`; those of `Quoter.read`.
        """
        check_backing(await self._trader.status(), pair.number)
        opened, before = set(self.opened), self._ledger.open_swaps()
        state = await Quoter(self._trader, self._settings).read(pair, cache)
        swaps = before | self._ledger.open_swaps()
        return state.less(opened | {swap.terms for swap in swaps.values()}, opened)

    async def can_pay_fee(self) -> bool:
        """Whether enough of the stake token is free to open a lock for a new account."""
        fee = await self._trader.pricing.fee_max(LOCK_FEE + ACCOUNT_FEE)
        return await self._free(self._trader.address, self._trader.staking.token) >= fee

    async def accept(self, terms: LockTerms, pairs: Iterable[QuotedPair], own: SolverList) -> None:
        """Store a signed request as an open swap; `own` is the solver's record.

        Errors: `RequestDeclined`, `SwapClockAhead`; those of `available`.
        """
        check_clock(own.time_ms)
        if (pair := next((one for one in pairs if one.has(terms)), None)) is None:
            raise RequestDeclined("terms", "this pair is not quoted")
        self._check_terms(terms, pair, own.time_ms)
        is_returning = self._ledger.is_returning(terms.trader)
        self._check_counts(terms, own.time_ms, is_returning=is_returning)
        await self._check_funds(terms, pair)
        dollar_units = await self._trader.pricing.fee_max(DOLLAR)
        if not await self.can_pay_fee():
            raise RequestDeclined("stock", "too little of the stake token is free for the fee")
        state = await self.available(pair)

        # Nothing waits from here on, so no two requests get the same stock or the same limit.
        gain, cost = float(state.gain_usd(terms)), float(state.cost_usd(terms.direction))
        if terms.units > state.capacity(terms.direction):
            raise RequestDeclined("stock", "there is too little stock or gas")
        if gain < state.spent_usd(terms):
            raise RequestDeclined("price", "the market or the gas price has moved since the quote")
        lock_id, value = terms.lock_id(self._trader.network), float(terms.units * state.unit_usd)
        swap = AcceptedSwap(lock_id, terms, value, cost, is_returning, gain - cost)
        self._check_counts(terms, own.time_ms, is_returning=is_returning)
        self._check_value(swap, own, dollar_units)
        self._ledger.accept(swap)

    def _check_terms(self, terms: LockTerms, pair: QuotedPair, now_ms: int) -> None:
        if terms.turn_ms != self._settings.turn_ms:
            raise RequestDeclined("terms", f"its turn_ms is {terms.turn_ms}")
        if terms.expires_ms - now_ms < ANSWER_MS_MIN:
            raise RequestDeclined("terms", "it expires too soon")
        if not _is_address(terms.address, pair):
            raise RequestDeclined("terms", "its address is invalid")
        quotes = [one for sheet in self.sheets if sheet.expires_ms > now_ms for one in sheet.quotes]
        if not any(pair.has(quote) and _is_offered(terms, quote) for quote in quotes):
            raise RequestDeclined("price", "no quote offers its amounts and its gas stipend")

    def _check_counts(self, terms: LockTerms, now_ms: int, *, is_returning: bool) -> None:
        """Limit a trader's open swaps, and those that all traders of its kind can abandon."""
        others = self.opened | {swap.terms for swap in self._ledger.open_swaps().values()}
        if sum(_is_related(terms, other) for other in others) >= self._settings.trader_swaps_max:
            raise RequestDeclined("limit", "its trader or address is at trader_swaps_max")
        costs = self._ledger.unpaid_costs(now_ms - BUDGET_MS, is_returning=is_returning)
        if sum(costs) + SLOT_USD * len(costs) >= self._settings.abandoned_usd_per_day:
            kind = "returning" if is_returning else "new"
            raise RequestDeclined("limit", f"{kind} traders have used abandoned_usd_per_day")

    async def _check_funds(self, terms: LockTerms, pair: QuotedPair) -> None:
        if terms.direction == "deposit":
            is_funded = await pair.chain.balance(terms.address, terms.asset) >= int(terms.payment)
        else:
            is_funded = await self._free(terms.trader, terms.token) >= terms.units
        if not is_funded:
            raise RequestDeclined("funds", "the trader does not have the amount")

    async def _free(self, address: bytes, token: int) -> int:
        try:
            return (await self._trader.account(address)).free(token)
        except RefusedByNode as fault:
            if fault.code != UnknownAccount.code:
                raise
            return 0

    def _check_value(self, swap: AcceptedSwap, own: SolverList, dollar_units: int) -> None:
        """Limit the value of all open swaps, and the bond that they bind."""
        swaps = [swap, *self._ledger.open_swaps().values()]
        share = 1 if swap.is_returning else NEW_TRADERS_SHARE
        if sum(one.value for one in swaps) > share * self._settings.open_usd_max:
            raise RequestDeclined("limit", f"open swaps would exceed {share:.0%} of open_usd_max")
        needed = sum(
            own.bond_min / LOCKS_PER_BOND + one.value * dollar_units / PENALTY_PARTS
            for one in swaps
            if one.terms not in self.opened
        )
        if not any(one.bound + needed <= share * one.bond for one in own.solvers):
            raise RequestDeclined("limit", f"locks would bind over {share:.0%} of the bond")


def _is_address(text: str, pair: QuotedPair) -> bool:
    with suppress(InvalidKey):
        return pair.chain.parse_address(text) == text
    return False


def _is_offered(terms: LockTerms, quote: SolverQuote) -> bool:
    """Whether the terms give the trader no more than a quote for their pair does."""
    if terms.direction != quote.direction or terms.gas != quote.gas:
        return False
    if terms.direction == "deposit":
        return terms.units <= quote.units_for(int(terms.payment))
    return 0 < int(terms.payment) <= quote.payment_for(terms.units)


def _is_related(one: LockTerms, other: LockTerms) -> bool:
    """Whether swaps have one trader or one source. A withdrawal can name anybody's address."""
    are_deposits = one.direction == other.direction == "deposit"
    return one.trader == other.trader or (are_deposits and one.address == other.address)
