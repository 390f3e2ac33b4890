"""The register of solvers: their bonds, their records and their quotes."""

from collections.abc import Callable
from typing import Literal

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.transfers import Transfers
from outcry.features.crosschain.types.errors import QuotesRefused, SolverBondShort
from outcry.features.crosschain.types.events import QuotesPublished, SolverBondSet
from outcry.features.crosschain.types.locks import (
    LOCKS_PER_BOND,
    PENALTY_PARTS,
    SolverRecord,
    SwapLock,
)
from outcry.features.crosschain.types.quotes import QUOTE_MS_MAX, QuoteSheet
from outcry.features.pricing.rules import Pricing
from outcry.features.staking.rules.stakes import Staking
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.arithmetic import ceil_div

SwapOutcome = Literal["completed", "cancelled", "missed", "unconfirmed"]


class Solvers:
    """All solvers' `records`, also of retired ones, and the newest `sheets` of active ones.

    A solver is active while its bond is `bond_min`, the least stake of a validator, or more. Each
    lock in the state binds `slot_bond` of it, and an open one also its penalty.
    """

    def __init__(
        self, context: ExchangeContext, reserve: Callable[[bytes, int, int], None]
    ) -> None:
        staking = context.the(Staking)
        self._context, self._pricing, self._reserve = context, context.the(Pricing), reserve
        self.token, self.bond_min = staking.token, max(1, staking.stake_min)
        self.slot_bond = ceil_div(self.bond_min, LOCKS_PER_BOND)
        self.records: dict[bytes, SolverRecord] = {}
        self.sheets: dict[bytes, QuoteSheet] = {}

    def bond(self, address: bytes) -> int:
        """An account's bond; 0 if it is no solver."""
        return self.records[address].bond if address in self.records else 0

    def bond_for(self, value: int) -> int:
        """The units that an open lock binds, by its value in millionths of a dollar."""
        return self.slot_bond + self._pricing.units(value // PENALTY_PARTS)

    def check_bond(self, bond: int, needed: int) -> None:
        """Check that a bond is large enough. Errors: `SolverBondShort`."""
        if bond < needed:
            raise SolverBondShort(
                f"this needs a solver's bond of {needed} units of token {self.token}; "
                f"{SolverBondShort.advice}"
            )

    def set_bond(self, address: bytes, bond: int, source: bytes) -> None:
        """Reserve or free the difference. Effects: `SolverBondSet`."""
        record = self.records.get(address) or SolverRecord(address, self._context.time_ms)
        self._reserve(address, self.token, bond - record.bond)
        self.records[address] = replace(record, bond=bond)
        if bond < self.bond_min:
            self.sheets.pop(address, None)
        self._context.engine.emit(SolverBondSet(source, address, bond))

    def publish(self, address: bytes, sheet: QuoteSheet, source: bytes) -> None:
        """Replace a solver's quotes.

        Effects: `QuotesPublished`.
        Errors: `SolverBondShort`, `QuotesRefused`, `UnknownToken`.
        """
        context = self._context
        self.check_bond(self.bond(address), self.bond_min)
        if sheet.solver != address or sheet.expires_ms > context.time_ms + QUOTE_MS_MAX:
            raise QuotesRefused(
                f"quotes must be your own, and expire within {QUOTE_MS_MAX // 1_000} s; "
                f"{QuotesRefused.advice}"
            )
        for quote in sheet.quotes:
            context.check_token(quote.token)
        self.sheets[address] = sheet
        context.engine.emit(QuotesPublished(source, address, len(sheet.quotes), sheet.expires_ms))

    def count(self, lock: SwapLock, outcome: SwapOutcome) -> None:
        """Add a swap to its solver's record."""
        terms, record = lock.terms, self.records[lock.terms.solver]
        value = self._pricing.value(terms.token, terms.units) if outcome == "completed" else 0
        counted = {outcome: getattr(record, outcome) + 1, "volume": record.volume + value}
        capped = {name: min(number, AMOUNT_MAX) for name, number in counted.items()}
        self.records[terms.solver] = replace(record, **capped)

    def penalize(self, lock: SwapLock, units: int, source: bytes) -> None:
        """Pay the trader from the solver's bond. Effects: `SolverBondSet`, `Transferred`."""
        solver, trader = map(self._context.accounts.known, (lock.terms.solver, lock.terms.trader))
        self.set_bond(solver.address, self.bond(solver.address) - units, source)
        self._context.the(Transfers).move(solver, trader, self.token, units, source)
