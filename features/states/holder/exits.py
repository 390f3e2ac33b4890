"""Takes money out of a proven state without its operator.

    for step in StateExit(holder, owner).steps():
        print(step.text)

Each step finds its work on the chain, so a run can be killed and repeated.
"""

from collections.abc import Iterator
from functools import cached_property
from pathlib import Path
from typing import Final, Literal, NamedTuple

from outcry.features.states.holder.account import StateOwner
from outcry.features.states.holder.faults import StateAccountMissing
from outcry.features.states.lib.keys import load_key
from outcry.features.states.lib.statements import EXIT, ExitClaim
from outcry.features.states.settlement.connection import StateCall
from outcry.features.states.types.slots import Slot, Target
from outcry.primitives.text.wording import duration_text
from outcry.privacy.groth16.prover import Prover
from outcry.settlement.faults import TransactionReverted

STRANGER_GAS_MAX: Final = 3_000_000  # of a payment in a run for all; more: it is left out

_Kind = Literal[
    "claimed", "reverted", "closed", "forced", "exited", "refunded", "failed", "waiting"
]


class ExitStep(NamedTuple):
    """Something done, failed, or waited for: `until_s` on the chain, if there is a deadline."""

    kind: _Kind
    text: str
    until_s: int | None = None


class StateExit:
    """The exit of one `owner`, or with None of all. The `sender` pays the gas."""

    def __init__(self, sender: StateOwner, owner: bytes | None, key: Path | None = None) -> None:
        self._sender, self._owner, self._key_file = sender, owner, key
        self._state, self._chain = sender.state, sender.state.chain

    def steps(self) -> Iterator[ExitStep]:
        """Do all that is possible now. Unless a step has failed or waits, nothing is left.

        Errors: `ChainFault`, and those of `StateFolder.exit_key`.
        """
        self._history = self._sender.sync()
        if self._owner is not None and self._owner not in self._history.owners:
            raise StateAccountMissing("the owner has no account here; check --state and --wallet")
        if self._has_money():
            yield from self._enforce_deadlines()
        yield from self._claim()
        if self._history.is_closed and not self._history.pending:
            yield from self._refund()
            yield from self._exit()
        elif self._has_money():
            if not self._history.is_closed and self._owner == self._sender.wallet.address:
                yield from self._force()
            yield self._waiting()

    def claims(self) -> Iterator[ExitStep]:
        """Only claim the final payouts. Errors: `ChainFault`."""
        self._history = self._sender.sync()
        return self._claim()

    def _enforce_deadlines(self) -> Iterator[ExitStep]:
        """Close first: otherwise the operator could commit again after the revert."""
        state, now_s, sender = self._state, self._history.head.time_s, self._sender.wallet.address
        if (entry := self._first_due()) and now_s > entry[0]:
            what = f"the state, because inbox entry {entry[1]} is overdue"
            yield self._send("closed", what, state.close_overdue(entry[1]))
        if self._history.pending and now_s > self._proof_due():
            what = f"the overdue block {self._history.final + 1} and all later ones"
            yield self._send("reverted", what, state.revert_blocks())
        if self._chain.owed(sender):
            yield self._send("claimed", "your share of the bond", self._chain.pay_owed(sender))
        self._history = self._sender.sync()

    def _claim(self) -> Iterator[ExitStep]:
        for slot, call in self._sender.unclaimed(self._is_paid_by):
            account = slot.account if slot.target == Target.OWN else None
            yield self._send("claimed", self._text(account, slot.buys, slot.got), call)

    def _force(self) -> Iterator[ExitStep]:
        deposited = {(slot.account, slot.buys) for slot in self._deposits().values()}
        for account, token in sorted(deposited.union(self._balances())):
            if not self._sender.forced_until(account, token):
                name = self._sender.tokens.name(token)
                what = f"the withdrawal of all {name} of account {account}"
                yield self._send("forced", what, self._state.force_withdrawal(account, token))
        self._history = self._sender.sync()

    def _refund(self) -> Iterator[ExitStep]:
        for index, slot in self._deposits().items():
            if self._state.entry(index):
                what = self._text(slot.account, slot.buys, slot.got)
                yield self._send("refunded", what, self._state.refund(index))

    def _exit(self) -> Iterator[ExitStep]:
        ledger = self._history.ledger
        for account, token in self._balances():
            if not self._state.has_exited(account, token):
                claim = ExitClaim.of(ledger, account, token)
                proof = self._prover.prove(EXIT, claim, ledger)
                call = self._state.exit(account, token, claim.units, proof)
                yield self._send("exited", self._text(account, token, claim.units), call)

    def _waiting(self) -> ExitStep:
        history, waits = self._history, []
        if history.pending:
            waits.append((self._proof_due(), f"block {history.final + 1} is proved or overdue"))
        if entry := self._first_due():
            waits.append(
                (entry[0], "the operator has served the inbox, or the state can be closed")
            )
        if not waits:
            return ExitStep("waiting", "nothing is overdue, and only owners can force withdrawals")
        until_s, what = min(waits)
        left = duration_text(1_000 * max(1, until_s + 1 - history.head.time_s))
        return ExitStep("waiting", f"wait up to about {left}, until {what}", until_s + 1)

    def _send(self, kind: _Kind, what: str, call: StateCall) -> ExitStep:
        try:
            if self._owner is None:
                call = call._replace(gas=self._chain.gas_of(call))
                if call.gas > STRANGER_GAS_MAX:
                    return ExitStep("failed", f"not {kind}: {what}: it takes {call.gas:,} gas")
            self._chain.send(call)
        except TransactionReverted as fault:
            return ExitStep("failed", f"not {kind}: {what}: {fault.sentence}")
        return ExitStep(kind, f"{kind} {what}")

    @cached_property
    def _prover(self) -> Prover:
        key, sender = self._chain.plan.keys.exit, self._sender
        return Prover(load_key(key, sender.folder.exit_key(key, sender.operator, self._key_file)))

    def _is_own(self, account: int) -> bool:
        return self._owner is None or self._history.owners[account : account + 1] == [self._owner]

    def _is_paid_by(self, slot: Slot) -> bool:
        is_owners = slot.target == Target.OWN and self._is_own(slot.account)
        return slot.got > 0 and (is_owners or self._owner is None)

    def _has_money(self) -> bool:
        pending = (slot for logged in self._history.pending for slot, _ in logged.block.slots())
        return bool(self._balances() or self._deposits()) or any(map(self._is_paid_by, pending))

    def _balances(self) -> list[tuple[int, int]]:
        """Account and token of each final balance."""
        return [
            (number, token)
            for number, account in sorted(self._history.ledger.accounts.items())
            for token, units in sorted(account.balances.leaves.items())
            if units and self._is_own(number)
        ]

    def _deposits(self) -> dict[int, Slot]:
        entries = self._sender.waiting_entries()
        return {at: slot for at, slot in entries.items() if self._is_paid_by(slot)}

    def _first_due(self) -> tuple[int, int] | None:
        """Deadline and index of the entry that can close the state first."""
        entries = {} if self._history.is_closed else self._sender.waiting_entries()
        return min(((slot.number, at) for at, slot in entries.items()), default=None)

    def _proof_due(self) -> int:
        return self._state.block(self._history.final + 1).deadline_s

    def _text(self, account: int | None, token: int, units: int) -> str:
        receiver = "the burner" if account is None else f"the owner of account {account}"
        return f"{self._sender.tokens.text(token, units)} for {receiver}"
