"""The emergency exit of a wallet's positions and shares from the vault, for `outcry exit`."""

import sys
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any, Final

import typer

from outcry.cli.exits.holdings import REPEAT, ExitRequest, Outcomes, PoolHoldings
from outcry.cli.exits.vault import UNSENT, amount_text, money_text, open_pool, pay
from outcry.cli.output import progress, say
from outcry.features.notes.cli.exits import PROOFS_MAX, NoteHoldings
from outcry.features.notes.client.faults import NoSuchPosition
from outcry.features.notes.lib.positions import OwnPosition
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Chain, Payment, TransactionReverted
from outcry.settlement.faults import DebtUncovered
from outcry.settlement.loan_exit import LENT, LoanExit, Locked

ALL: Final = "all"


@dataclass
class LockedPosition:
    """A position that had something `locked` when the command began. `outcomes` are those of the
    payments that were sent for it; it `is_repaid` if they have paid its debt."""

    own: OwnPosition
    locked: Locked
    outcomes: Outcomes | None = None
    is_repaid: bool = False

    @property
    def name(self) -> str:
        """As `outcry loan list` counts it."""
        return f"position {self.own.number}"

    @property
    def is_owing(self) -> bool:
        """Whether a debt still keeps its collateral locked."""
        return self.locked.due > 0 and not self.is_repaid


class LoanHoldings(PoolHoldings):
    """A wallet's loan holdings in an emergency exit: its `positions`, and what it has lent.

    Errors of all methods: those of the chain.
    """

    name = LENT
    command = "outcry lend redeem, or outcry loan take-out"

    def __init__(self, request: ExitRequest, notes: NoteHoldings, loans: LoanExit) -> None:
        super().__init__(request)
        exits, note_exit, recipient = request.exits, notes.leaving, request.recipient
        self._exits, self._leaving, self._loans = exits, note_exit, loans
        self._notes, self._recipient, self._repay = notes, recipient, request.repay
        self._lenders = list(dict.fromkeys([recipient, note_exit.account]))
        self._lent = exits.deployment.tokens[loans.terms.token]
        self._collected: list[tuple[Payment, dict[str, Any]]] = []
        found = (LockedPosition(own, self._locked(own)) for own in note_exit.positions)
        self.positions = [one for one in found if any(one.locked.left)]
        coming = sum(one.units for one in note_exit.owed() if one.token == loans.terms.shares)
        self._shares = coming + sum(map(loans.shares_of, self._lenders))
        self._waiting = self._collections(coming)

    # ---- sending ------------------------------------------------------------------------------

    def take_out(self) -> None:
        """Collect, and then unlock: a position with a debt only if the user wants to repay it.

        Errors: `DebtUncovered`, after all that can be done; those of `find_keys`.
        """
        if self.positions and (refusal := open_pool(self._loans.way, self._request.send)):
            for one in self.positions:
                one.outcomes = dict.fromkeys(self._unproven(one), refusal)
        elif self._loans.way.pool.is_open():
            self._collect()
            self._unlock_all()

    def _collect(self) -> None:
        """Have the lenders' part paid, for the shares that have left their notes."""
        self._waiting = self._collections()
        if self._waiting:
            self._collected += self._request.pay(self.name, self._waiting).items()
            self._waiting = []

    def _unlock_all(self) -> None:
        missing, proofs = 0, 0
        for one in self.positions:
            if proofs == PROOFS_MAX or (one.is_owing and not self._is_wanted(one, self._repay)):
                continue
            one.locked = self._locked(one.own)  # it may have been settled while the user thought
            if one.is_owing and self._exits.held(self._loans.terms.token) < one.locked.due:
                missing += one.locked.due
                continue
            proofs += 1
            one.outcomes = self._request.send(partial(self._unlock, one, self._proven(one)))
            one.is_repaid = one.is_owing and any(outcome["tx"] for outcome in one.outcomes.values())
        if self._shares and any(one.is_repaid for one in self.positions):
            self._collect()
        if missing:
            held = self._exits.held(self._loans.terms.token)
            address = checksum_address(self._leaving.account)
            raise DebtUncovered(self._money(missing), self._money(held), address)

    def offered(self, _ppm: int, /) -> list[Payment]:
        """What anybody may send without paying a debt."""
        free = [one for one in self.positions if not one.is_owing][:PROOFS_MAX]
        unpaid = [*self._collections(), *(item for one in free for item in self._proven(one))]
        if unpaid:
            say("collateral and a lender's later parts earn nothing: their sender needs --unpaid")
        for one in self.positions:
            if one.is_owing:
                say(f"{one.name} has a debt, and is not offered: see outcry exit --dry-run")
        return unpaid

    async def _unlock(
        self, one: LockedPosition, payments: Sequence[Payment], chain: Chain
    ) -> Outcomes:
        """The first payment that the vault accepts pays the debt."""
        due, outcomes = one.locked.due, Outcomes()
        if due and not self._lent.is_coin:
            try:
                await self._approve(chain, due)
            except TransactionReverted as fault:
                return {payment: UNSENT | {"refused": fault.sentence} for payment in payments}
        wei = due * self._lent.scale if self._lent.is_coin else 0
        for payment in payments:
            outcomes |= await pay(chain, [payment], wei=wei)
            wei = 0 if outcomes[payment]["tx"] else wei
        return outcomes

    async def _approve(self, chain: Chain, units: int) -> None:
        token = self._loans.terms.token
        try:
            await chain.approve(token, units)
        except TransactionReverted:  # some tokens change an approval to nothing else than zero
            await chain.approve(token, 0)
            await chain.approve(token, units)

    def _is_wanted(self, one: LockedPosition, repay: Collection[str]) -> bool:
        if repay:
            pays_off = one.locked.worth >= one.locked.due
            return str(one.own.number) in repay or (ALL in repay and pays_off)
        question = f"{self._bargain(one)}. Pay that from the wallet?"
        return sys.stdin.isatty() and typer.confirm(question, err=True)

    def _proven(self, one: LockedPosition) -> list[Payment]:
        keys = self._notes.keys  # first: loading them shows a progress of its own
        with progress(f"proving {one.name}"):
            proved = self._leaving.prove_position(one.own, keys, self._recipient)
        return self._loans.unlockings(one.name, one.locked, proved, self._recipient)

    def _unproven(self, one: LockedPosition) -> list[Payment]:
        return self._loans.unlockings(one.name, one.locked, None, self._recipient)

    def _locked(self, own: OwnPosition) -> Locked:
        return self._loans.locked(own.now.nullifier, own.now.pledges, own.now.debt)

    def _collections(self, coming: int = 0) -> list[Payment]:
        first, *others = self._lenders
        more = (item for lender in others for item in self._loans.collections(lender))
        return [*self._loans.collections(first, coming), *more]

    # ---- telling ------------------------------------------------------------------------------

    def payments(self) -> list[tuple[Payment, dict[str, Any]]]:
        """All that is owed, each with what was done about it."""
        outcomes = [*self._collected, *((payment, UNSENT) for payment in self._waiting)]
        for one in self.positions:
            outcomes += (one.outcomes or dict.fromkeys(self._unproven(one), UNSENT)).items()
        return outcomes

    def advice(self) -> str:
        if self._request.has_ended and any(one.is_owing for one in self.positions):
            return f"to pay a debt and get its collateral, {REPEAT} with --repay POSITION"
        return super().advice()

    def for_programs(self) -> dict[str, Any]:
        """The wallet's shares, and the debts that it had when the command began."""
        debts = [
            {
                "position": one.own.number,
                "token": self._lent.symbol,
                "debt": amount_text(one.locked.due, self._lent),
                "worth": amount_text(one.locked.worth, self._lent),
                "repaid": one.is_repaid,
            }
            for one in self.positions
            if one.locked.due
        ]
        return {"shares": amount_text(self._shares, self._lent), "debts": debts}

    def for_people(self) -> Iterator[str]:
        """The same in lines, each with the next step."""
        for one in self.positions:
            if one.is_repaid:
                yield f"{one.name}: the wallet has paid its debt of {self._money(one.locked.due)}"
            elif one.is_owing:
                command = f"outcry exit --repay {one.own.number}"
                yield f"{self._bargain(one)}. To pay that after the end: {command}"
        if self._shares:
            again = " with the same --notes-to" * (self._recipient != self._leaving.account)
            yield (
                "lenders get more whenever a debt is paid or settled after the end: repeat this "
                f"command later{again}"
            )

    def _bargain(self, one: LockedPosition) -> str:
        tokens, locked = self._exits.deployment.tokens, one.locked
        slots = zip(self._loans.terms.pledged, locked.left, strict=True)
        collateral = " and ".join(
            money_text(units, tokens[token]) for token, units in slots if units
        )
        worth = "only " * (locked.worth < locked.due) + self._money(locked.worth)
        return (
            f"{one.name} owes {self._money(locked.due)} for {collateral}, worth {worth} "
            "at the last prices"
        )

    def _money(self, units: int) -> str:
        return money_text(units, self._lent)


def find_loans(request: ExitRequest) -> Iterator[PoolHoldings]:
    """The wallet's positions and shares, if anybody has lent.

    Errors: `NoSuchPosition` unless the wallet has all positions that it is to repay.
    """
    notes = next((one for one in request.holdings if isinstance(one, NoteHoldings)), None)
    if notes and (loans := LoanExit.of(notes.leaving.way)):
        yield LoanHoldings(request, notes, loans)
    known = {ALL, *(str(own.number) for own in (notes.leaving.positions if notes else ()))}
    if (unknown := sorted({*request.repay} - known)) and (notes or not request.failures):
        raise NoSuchPosition(
            f"the wallet has no position {unknown[0]}; see outcry exit --dry-run, and name one of "
            "those with --repay"
        )
