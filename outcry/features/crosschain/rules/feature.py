"""The feature that opens locks, carries out their steps, and runs their clock."""

from typing import Final

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.envelope import Authorization, Envelope, SealedEnvelope
from outcry.exchange.money.overdue import OverdueRollups
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.crosschain.rules.locks import CLOSED_KEPT_MS, Locks
from outcry.features.crosschain.types.actions import (
    LockStep,
    OpenLock,
    PublishQuotes,
    SetSolverBond,
    StepLock,
    step_digest,
)
from outcry.features.crosschain.types.errors import (
    LockAboveCap,
    LocksSuspended,
    LockStepRefused,
    LockTermsRefused,
)
from outcry.features.crosschain.types.events import LockOpened
from outcry.features.crosschain.types.locks import SwapLock
from outcry.features.crosschain.types.terms import (
    ACCOUNT_FEE,
    LOCK_FEE,
    LOCK_MICRODOLLARS_MAX,
    REQUEST_MS_MAX,
    LockSide,
    LockTerms,
)
from outcry.features.names.types import NotMainAccount
from outcry.features.pricing.rules import Pricing
from outcry.primitives.evm.eip712 import Domain

CLOCK_STEP_MS_MAX: Final = 60_000  # for one block; a network at rest makes one every 20 s
OPEN_LOCKS_ITEMS_MAX: Final = 16  # of one trader; more: E033
_NEEDED: Final = (Envelope, SealedEnvelope, Authorization)  # to take part in a swap


class Crosschain(StakedFeature):
    """All actions of cross-chain swaps but takes. While it is paused, no turn ends."""

    actions = (SetSolverBond, PublishQuotes, OpenLock, StepLock)
    exits = (SetSolverBond,)
    coupled = (StepLock,)
    needs = ("locks",)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._locks, self._pricing = context.the(Locks), context.the(Pricing)
        self._domain = Domain(context.genesis.chain_id, context.network)

    def begin_block(self) -> None:
        """Advance the clock if both sides could act, and forget old locks."""
        context, locks = self.context, self._locks
        if locks.table.open and not self.is_clock_stopped():
            locks.clock_ms += min(context.time_ms - context.before_ms, CLOCK_STEP_MS_MAX)
        locks.table.forget_expired(context.time_ms)

    def is_clock_stopped(self) -> bool:
        """Whether this feature is paused, or a kind of transaction that a swap needs."""
        pauses = self.context.the(Pauses)
        return self in pauses.features or any(pauses.of(kind.__name__) for kind in _NEEDED)

    def act(self, request: ActionContext) -> None:
        """Carry out one of the `actions`.

        Errors: `NotMainAccount`, and those of the action's handler; then nothing changed.
        """
        if request.account.number:
            raise NotMainAccount("a subaccount cannot swap with other chains; use the main account")
        match action := request.action:
            case SetSolverBond():
                self._set_bond(request, action.bond)
            case PublishQuotes():
                self._locks.solvers.publish(request.account.address, action.sheet, request.source)
            case OpenLock():
                self._open(request, action)
            case StepLock():
                self._step(request, action)

    def _set_bond(self, request: ActionContext, bond: int) -> None:
        """Raise a bond to the least one or more, or lower it as far as no lock binds it.

        Errors: `SolverBondShort`, `InsufficientFunds`.
        """
        solvers, address = self._locks.solvers, request.account.address
        added = bond - solvers.bond(address)
        is_lowered = address in solvers.records and added <= 0
        needed = self._locks.table.bound[address] if is_lowered else solvers.bond_min
        solvers.check_bond(bond, needed)
        self.context.money.check_free(request.account, solvers.token, added, "the bond")
        solvers.set_bond(address, bond, request.source)

    def _open(self, request: ActionContext, action: OpenLock) -> None:
        """Lock the owner's money. A deposit opens the trader's account if there is none.

        Checks: terms, caps, bond, money; then the consent and both proofs of possession.
        Effects: `ServicePaid`, `LockOpened` for both sides.
        Errors: those of `_check_terms` and `Pricing.check`; `SolverBondShort`, `ShareNotProven`.
        """
        context, locks, pricing = self.context, self._locks, self._pricing
        terms, solvers = action.request.terms, locks.solvers
        self._check_terms(terms, request.account.address)
        bond = solvers.bond_for(pricing.value(terms.token, terms.units))
        needed = max(solvers.bond_min, locks.table.bound[terms.solver] + bond)
        solvers.check_bond(solvers.bond(terms.solver), needed)
        owner = context.accounts.known(terms.owner)
        context.money.check_free(owner, terms.token, terms.units, "the lock")
        fee = LOCK_FEE + (0 if context.accounts.get(terms.trader) else ACCOUNT_FEE)
        beside = terms.units if (owner, terms.token) == (request.account, pricing.token) else 0
        pricing.check(request.account, pricing.units(fee), action.fee_max, beside)
        locks.verify(lambda: self._is_proven(action), request.source)

        pricing.pay(request.account, "crosschain", pricing.units(fee), request.source)
        context.touched.add(context.accounts.open(terms.trader))
        locks.reserve(terms.owner, terms.token, terms.units)
        points = {terms.trader: action.request.share.point, terms.solver: action.share.point}
        lock_id, sides = terms.lock_id(context.network), (terms.owner, terms.payer)
        owners, payers = (points[address] for address in sides)
        locks.table.put(SwapLock(lock_id, terms, owners, payers, locks.clock_ms, bond))
        for address in sides:
            fields = lock_id, *sides, terms.token, terms.units
            context.engine.emit(LockOpened(request.source, address, *fields))

    def _check_terms(self, terms: LockTerms, solver: bytes) -> None:
        """Check that a solver can open a lock on these terms now.

        Errors: `UnknownToken`, `LockTermsRefused`, `LockAboveCap`, `LockAboveLimit`,
            `LocksSuspended`.
        """
        context, table, advice = self.context, self._locks.table, LockTermsRefused.advice
        context.check_token(terms.token)
        if context.the(OverdueRollups).is_any_overdue():
            raise LocksSuspended(
                f"no lock opens while a rollup block is overdue; {LocksSuspended.advice}"
            )
        if terms.solver != solver or terms.trader == solver:
            raise LockTermsRefused(f"the terms must name you as the solver only; {advice}")
        if not 0 < terms.expires_ms - context.time_ms <= REQUEST_MS_MAX:
            raise LockTermsRefused(
                f"the terms must expire in the next {REQUEST_MS_MAX // 1_000} s; {advice}"
            )
        if terms.lock_id(context.network) in table.places:
            raise LockTermsRefused(f"these terms have a lock already; {advice}")
        if context.accounts.get(terms.owner) is None or not context.accounts.can_open(terms.payer):
            raise LockTermsRefused(f"the trader has no account; {advice}")
        if self._pricing.value(terms.token, terms.units) > LOCK_MICRODOLLARS_MAX:
            raise LockAboveCap(
                f"a lock can be worth {LOCK_MICRODOLLARS_MAX // DOLLAR} dollars; swap less at once"
            )
        if table.open[terms.trader] >= OPEN_LOCKS_ITEMS_MAX:
            raise LockAboveCap(
                f"a trader can have {OPEN_LOCKS_ITEMS_MAX} open locks; run outcry crosschain resume"
            )
        self._locks.payouts.check(terms, table.leaving[solver, terms.token])

    def _is_proven(self, action: OpenLock) -> bool:
        """Whether each side has its own share. Errors: ValueError if the points cancel."""
        request, share, terms = action.request, action.share, action.request.terms
        return (
            request.is_signed(self._domain, self.context.tokens[terms.token])
            and share.is_proven(self.context.network, terms, terms.solver)
            and share.point != request.share.point
            and bool(terms.curve.add_points(share.point, request.share.point))
        )

    def _step(self, request: ActionContext, action: StepLock) -> None:
        """Confirm, cancel, return or close a lock.

        Checks: both the side's account and its share. A trading key alone must not give money
            away, and a share is public as soon as its take is on its way.
        Effects: `LockChanged`.
        Errors: `UnknownLock`, `LockStepRefused`, `ShareNotProven`.
        """
        locks, step, source = self._locks, action.step, request.source
        lock = locks.table.find(action.lock)
        side = side_for(step, lock, locks.clock_ms)
        if side is None or lock.terms.account(side) != request.account.address:
            raise LockStepRefused(f"you cannot {step} this lock now; {LockStepRefused.advice}")
        signed = lock.point(side), step_digest(self.context.network, lock, step), action.signature
        locks.verify(lambda: lock.terms.curve.verify(*signed), source)
        if step == "return":
            locks.end(replace(lock, status="returned"), source)
        elif step == "close":
            until_ms = self.context.time_ms + CLOSED_KEPT_MS
            locks.change(replace(lock, is_closed=True, kept_until_ms=until_ms), "closed", source)
        else:
            decision = "confirmed" if step == "confirm" else "cancelled"
            locks.change(replace(lock, decision=decision), decision, source)


def side_for(step: LockStep, lock: SwapLock, clock_ms: int) -> LockSide | None:
    """The side that can take a step at this time, if any."""
    if step == "close":
        return None if lock.is_closed else lock.key_holder
    if lock.status != "open":
        return None
    if step == "return":
        return None if lock.decision == "confirmed" else "payer"
    return "owner" if lock.decision == "undecided" and lock.turn(clock_ms).number == 1 else None
