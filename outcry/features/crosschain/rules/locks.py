"""The feature that keeps locks and solvers, and carries out takes.

It is apart from `Crosschain`, so that takes go on while that is paused.

A share is a take's only authorization, so any account can send it, also through the vault. A
block's takes come before its other actions, and count even in an envelope that has expired, has a
used nonce or a revoked key. If this feature is paused, no lock changes and no turn ends.

A confirmation asks for no rollup block, which would cost validators far more than the lock's fee.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any, Final

from msgspec.structs import replace

from outcry.exchange.action_kinds import has_kind
from outcry.exchange.context import ExchangeContext
from outcry.exchange.counting import count
from outcry.exchange.envelope import Admitted, Refused
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.custody import Custodian
from outcry.exchange.money.light_rollups import LightRollups
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.faults import AccountBound, ActionFault, StateCorrupt
from outcry.features.crosschain.rules.limits import PayoutLimit
from outcry.features.crosschain.rules.solvers import Solvers, SwapOutcome
from outcry.features.crosschain.rules.table import LockTable
from outcry.features.crosschain.types.actions import TakeLock
from outcry.features.crosschain.types.errors import LockStepRefused, OutOfTurn, ShareNotProven
from outcry.features.crosschain.types.events import LockChanged
from outcry.features.crosschain.types.locks import COUNTER, LockStatus, SolverRecord, SwapLock
from outcry.features.crosschain.types.quotes import QuoteSheet
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form, Section, decode, encode

SHARE_KEPT_MS: Final = 90 * 86_400_000  # after a take; then only nodes' indexes have the lock
CLOSED_KEPT_MS: Final = 3_600_000  # longer than terms are valid, so that none open a second lock


class LocksRecord(Record):
    """The stored state of `Locks`. `day` and `taken` are those of the `PayoutLimit`."""

    clock_ms: Unsigned
    slots: list[SwapLock | None]
    solvers: list[SolverRecord]
    sheets: list[QuoteSheet]
    day: Unsigned
    taken: list[tuple[tuple[Bytes20, Unsigned], Unsigned]]


def _with_payouts(sections: Mapping[str, Section]) -> LocksRecord:
    """Read the first form, which names a past rollup block and keeps the payouts apart."""
    clock_ms, _rollup, *rest = decode(sections["locks"].data, list[Any])
    payouts = decode(sections["lock_limits"].data, list[Any])
    return decode(encode([clock_ms, *rest, *payouts]), LocksRecord)


class Locks(StakedFeature, Custodian):
    """The `table` of locks, the `solvers`, and the `clock_ms` by which turns end.

    Locked money stays reserved in its owner's wallet.
    """

    actions = coupled = (TakeLock,)
    form = Form("locks", 2, LocksRecord, older={1: _with_payouts})

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.table = LockTable(context.network, [])
        self.solvers = Solvers(context, self.reserve)
        self.clock_ms = 0
        self.payouts = PayoutLimit(context)
        self._reserved: Counter[tuple[Account, int]] = Counter()
        self._disproved: set[bytes] = set()  # this block's transactions with a wrong proof
        context.the(Rollups).ask(self)

    # ---- takes --------------------------------------------------------------------------------

    def on_transactions(self, transactions: Sequence[Admitted | Refused]) -> None:
        """Carry out all valid takes, even in envelopes that are rejected: the shares are public."""
        self._disproved.clear()
        for item in transactions if self.table.open else ():
            if isinstance(item, Admitted) and has_kind(item.actions, TakeLock):
                for action in item.actions:
                    if type(action) is TakeLock and self._may_succeed(action, item.id):
                        with suppress(ActionFault):
                            self._take(action, item.id)
        self._disproved.clear()  # so that `act` finds the same errors

    def _may_succeed(self, take: TakeLock, source: bytes) -> bool:
        """Whether a take is worth trying early. Nobody pays for those of a rejected envelope."""
        return (
            source not in self._disproved
            and take.lock in self.table.places
            and self.table.find(take.lock).status == "open"
        )

    def act(self, request: ActionContext) -> None:
        """Carry out a take, unless it has counted already. Errors: those of `_take`."""
        assert isinstance(request.action, TakeLock)
        self._take(request.action, request.source)

    def _take(self, take: TakeLock, source: bytes) -> None:
        """Give a lock to the side whose turn it is, for its share.

        Effects: those of `end`.
        Errors: `UnknownLock`, `LockStepRefused`, `ShareNotProven`, `OutOfTurn`.
        """
        lock = self.table.find(take.lock)
        if lock.share == take.share:
            return
        if lock.status != "open":
            raise LockStepRefused(f"the lock has ended; {LockStepRefused.advice}")
        side = lock.turn(self.clock_ms).side

        def is_in_turn() -> bool:
            point = lock.terms.curve.point(take.share)
            if point != lock.point(side) and point in (lock.owner_point, lock.payer_point):
                raise OutOfTurn(f"it is the {side}'s turn; {OutOfTurn.advice}")
            return point == lock.point(side)

        self.verify(is_in_turn, source)
        status: LockStatus = "taken" if side == "payer" else "taken_back"
        self.end(replace(lock, status=status, share=take.share), source)

    # ---- for all actions ----------------------------------------------------------------------

    def verify(self, holds: Callable[[], bool], source: bytes) -> None:
        """Run a check on a curve, unless one has failed in the same transaction: these are free.

        Errors: `ShareNotProven`, and those of the check.
        """
        if source not in self._disproved:
            self._disproved.add(source)
            with suppress(ValueError):
                if holds():
                    self._disproved.remove(source)
                    return
        raise ShareNotProven(f"a key share or a signature is wrong; {ShareNotProven.advice}")

    def reserve(self, address: bytes, token: int, units: int) -> None:
        """Reserve free units, or below 0 free them."""
        account = self.context.accounts.known(address)
        self.context.money.change(account, token, -units, units)
        count(self._reserved, (account, token), units)

    def change(self, lock: SwapLock, change: str, source: bytes, penalty: int = 0) -> None:
        """Store a lock's new state. Effects: `LockChanged` for both sides."""
        context, is_confirmed = self.context, lock.decision == "confirmed"
        self.table.put(lock)
        if change in ("confirmed", "taken_back" if is_confirmed else "taken"):
            owner, payer = map(context.accounts.known, (lock.terms.owner, lock.terms.payer))
            sides = (payer, owner) if change == "taken_back" else (owner, payer)
            unpublished = context.the(LightRollups).unpublished
            unpublished.add_payment(*sides, lock.terms.token, lock.terms.units)
        for address in lock.terms.owner, lock.terms.payer:
            context.touched.add(context.accounts.known(address))
            fields = lock.id, change, lock.share or b"", penalty
            context.engine.emit(LockChanged(source, address, *fields))

    def end(self, lock: SwapLock, source: bytes) -> None:
        """Pay out a lock by its new status, and count it in the solver's record.

        Effects: `LockChanged`; `Transferred` if it was taken; those of `Solvers.penalize`.
        """
        context, terms, solvers, outcome = self.context, lock.terms, self.solvers, _outcome(lock)
        penalty = lock.bond - solvers.slot_bond if outcome == "missed" else 0
        until_ms = context.time_ms + (SHARE_KEPT_MS if lock.share else CLOSED_KEPT_MS)
        ended = replace(lock, bond=solvers.slot_bond, kept_until_ms=until_ms)
        ended = replace(ended, ended_ms=context.time_ms, penalty=penalty)
        self.change(ended, lock.status, source, penalty)
        self.reserve(terms.owner, terms.token, -terms.units)
        if lock.status == "taken":
            owner, payer = map(context.accounts.known, (terms.owner, terms.payer))
            context.the(Transfers).move(owner, payer, terms.token, terms.units, source)
            self.payouts.note_taken(terms)
        solvers.count(lock, outcome)
        if penalty:
            solvers.penalize(lock, penalty, source)

    # ---- as a custodian -----------------------------------------------------------------------

    def holdings(self, account: Account) -> dict[int, int]:
        """A confirmed lock counts as the payer's."""
        return dict(self.table.shifted.get(account.address, {}))

    def holders(self) -> Iterable[Account]:
        return map(self.context.accounts.known, self.table.shifted)

    def revalued(self) -> Iterable[Account]:
        return ()

    def wants_rollup(self) -> bool:
        """A lock asks for no rollup block: its fee is far less than the gas for one."""
        return False

    def check_unbound(self, account: Account) -> None:
        if self.table.open[account.address] or self.table.bound[account.address]:
            raise AccountBound("the account has cross-chain swaps; see outcry crosschain list")

    def leave(self, account: Account, source: bytes) -> None:
        """Free what no lock binds of a solver's bond. Open locks go on, and pay the account."""
        address = account.address
        if self.solvers.bond(address):
            self.solvers.sheets.pop(address, None)
            self.solvers.set_bond(address, self.table.bound[address], source)

    def give_back(self, account: Account, token: int, units: int, source: bytes) -> None:
        """Only a take frees a lock."""

    def forfeitable(self, _account: Account, _token: int) -> int:
        return 0

    def surrender(self, account: Account, token: int, units: int, source: bytes) -> None:
        """Nothing in a lock is `forfeitable`."""

    # ---- what must hold, and what is kept -----------------------------------------------------

    def bonds(self) -> Counter[tuple[Account, int]]:
        return self._reserved

    def audit(self) -> None:
        """Count locks and bonds again. Errors: `StateCorrupt`."""
        if self._reserved != self._count_reserved():
            raise StateCorrupt("other units are reserved than locks and solvers' bonds need")
        if any(self.solvers.bond(solver) < units for solver, units in self.table.bound.items()):
            raise StateCorrupt("a solver's bond does not cover its locks")

    def _count_reserved(self) -> Counter[tuple[Account, int]]:
        known, reserved = self.context.accounts.known, Counter[tuple[Account, int]]()
        for solver in self.solvers.records.values():
            count(reserved, (known(solver.address), self.solvers.token), solver.bond)
        for lock in self.table.slots:
            if lock is not None and lock.status == "open":
                reserved[known(lock.terms.owner), lock.terms.token] += lock.terms.units
        return reserved

    def counters(self) -> tuple[object, ...]:
        table = self.table
        proven = COUNTER, table.tree.root, self.clock_ms, self.context.time_ms, table.gaps.root
        return (proven,) if self.solvers.records else ()

    def record(self) -> LocksRecord | None:
        records, sheets = list(self.solvers.records.values()), list(self.solvers.sheets.values())
        if not records:
            return None
        slots, taken = list(self.table.slots), list(self.payouts.taken.items())
        return LocksRecord(self.clock_ms, slots, records, sheets, self.payouts.day, taken)

    def restore(self, record: LocksRecord) -> None:
        self.clock_ms = record.clock_ms
        self.payouts.day, self.payouts.taken = record.day, Counter(dict(record.taken))
        self.table = LockTable(self.context.network, record.slots)
        self.solvers.records = {one.address: one for one in record.solvers}
        self.solvers.sheets = {one.solver: one for one in record.sheets}
        self._reserved = self._count_reserved()


def _outcome(lock: SwapLock) -> SwapOutcome:
    """What an ended lock says of its solver."""
    is_confirmed, is_deposit = lock.decision == "confirmed", lock.terms.direction == "deposit"
    if lock.status != "taken":
        return "missed" if is_confirmed and not is_deposit else "cancelled"
    if is_confirmed:
        return "completed"
    return "missed" if is_deposit else "unconfirmed"
