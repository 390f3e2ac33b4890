"""Takes money out of a proven state without its operator.

    for step in StateExit(holder, owner).steps():
        print(step.text)

Each step finds its work on the chain, so a run can be killed and repeated.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property, partial
from pathlib import Path
from typing import Final, Literal, NamedTuple

from outcry.features.states.holder.account import StateOwner
from outcry.features.states.holder.faults import ExitKeyMissing, StateAccountMissing
from outcry.features.states.holder.payments import ExitPayment, tokens_chosen_by
from outcry.features.states.lib.faults import StateKeyNotStored, StateKeyUnusable
from outcry.features.states.lib.keys import load_key
from outcry.features.states.lib.statements import EXIT, ExitClaim
from outcry.features.states.settlement.connection import StateCall
from outcry.features.states.settlement.deadlines import DeadlineStep, step_to_close, step_to_revert
from outcry.features.states.settlement.history import StateHistory
from outcry.features.states.settlement.quorum import closing_after_stop
from outcry.features.states.types.slots import Slot, Target
from outcry.primitives.text.wording import duration_text
from outcry.privacy.groth16.prover import Prover
from outcry.settlement.exits import by_priority, is_dust
from outcry.settlement.faults import ChainFault, TransactionRefused, TransactionReverted

STRANGER_GAS_MAX: Final = 3_000_000  # of a payment for all, or in a token that was not chosen
UNCHOSEN_ITEMS_MAX: Final = 4  # of such tokens: payments in a run, and forced withdrawals that wait

_Kind = Literal[
    "claimed",
    "announced",
    "reverted",
    "closed",
    "forced",
    "exited",
    "refunded",
    "skipped",
    "deferred",
    "failed",
    "waiting",
]


class ExitStep(NamedTuple):
    """Something done, failed, or waited for: `until_s` on the chain, if there is a deadline.

    A call has its `payment`, if any, and its `tx` or the `fault` with which the chain refused it.
    """

    kind: _Kind
    text: str
    until_s: int | None = None
    payment: ExitPayment | None = None
    tx: bytes | None = None
    fault: ChainFault | None = None


class StateExit:
    """The exit of one `owner`, or with None of all. The `sender` pays the gas.

    If `tokens` are named, only those are taken out, however small or expensive their payments are.
    Unless it `may_force` withdrawals, it leaves the balances in an open state.
    """

    _history: StateHistory  # as of the last reading

    def __init__(
        self,
        sender: StateOwner,
        owner: bytes | None,
        key: Path | None = None,
        tokens: Sequence[str] = (),
        *,
        takes_dust: bool = False,
        may_force: bool = True,
    ) -> None:
        self._sender, self._owner, self._key_file = sender, owner, key
        self._state, self._chain = sender.state, sender.state.chain
        self._token_names, self._takes_dust, self._may_force = tokens, takes_dust, may_force

    def owed(self) -> tuple[list[ExitPayment], list[ExitPayment]]:
        """What a closed state would pay, and what would be skipped. Errors: as `steps`."""
        self._read()
        wanted, skipped = list[ExitPayment](), list[ExitPayment]()
        for one in by_priority([*self._claims(), *self._refunds(), *self._exits()]):
            (wanted if self._is_wanted(one.token, one.units) else skipped).append(one)
        return wanted, skipped

    def can_close(self) -> bool:
        """Whether an inbox entry's grace period is over, so that `steps` closes the state."""
        step = self._closing()
        return step is not None and self._is_due(step) and not step.is_announcement

    def has_pending_money(self) -> bool:
        """Whether a block that was not final at the last reading pays the owner."""
        pending = (slot for logged in self._history.pending for slot, _ in logged.block.slots())
        return any(self._is_wanted(one.buys, one.got) for one in filter(self._is_paid_by, pending))

    def steps(self) -> Iterator[ExitStep]:
        """Do all that is possible now. Unless a step has failed, is deferred or waits, only what
        was skipped is left.

        Errors: `ChainFault`, and those of `StateFolder.exit_key` and `StateTokens.find`.
        """
        self._read()
        if self._has_money():
            yield from self._enforce_deadlines()
        if self._history.is_closed and not self._history.pending:
            yield from self._leave_closed_state()
            return
        is_own = self._owner == self._sender.wallet.address
        may_force = self._may_force and is_own and not self._history.is_closed
        must_wait = self._has_money()
        yield from self._pay([*self._claims(), *(self._withdrawals() if may_force else ())])
        if must_wait:
            self._history = self._sender.sync()
            yield self._waiting()

    def claims(self) -> Iterator[ExitStep]:
        """Only claim the final payouts, however small. Errors: `ChainFault`."""
        self._history = self._sender.sync()
        send = partial(self._send, "claimed", is_capped=self._owner is None)
        return (send(self._text(one), one.call()) for one in self._claims())

    def count_claims(self) -> int:
        """Count the final payouts that `claims` would send. Errors: `ChainFault`."""
        self._history = self._sender.sync()
        return len(list(self._claims()))

    def _read(self) -> None:
        self._history = self._sender.sync()
        self._named = set(map(self._sender.tokens.find, self._token_names))
        if self._owner is not None and self._owner not in self._history.owners:
            raise StateAccountMissing("the owner has no account here; check --state and --wallet")

    def _enforce_deadlines(self) -> Iterator[ExitStep]:
        """Close first: otherwise the operator could commit again after the revert."""
        sender = self._sender.wallet.address
        if not self.can_close() and (call := closing_after_stop(self._state)):
            step = self._attempt("closed", "the state, because its vault has stopped", call)
            self._history = self._sender.sync()
            if step.kind == "failed" or self._history.is_closed:
                yield step
        if (entry := self._first_due()) and (due := self._closing()) and self._is_due(due):
            fact = f"inbox entry {entry[1]} is overdue"
            if due.is_announcement:
                yield self._attempt("announced", f"that {fact}", due.call)
            else:
                yield self._attempt("closed", f"the state, because {fact}", due.call)
        if (due := self._reverting()) and self._is_due(due):
            block = f"block {self._history.final + 1}"
            if due.is_announcement:
                yield self._attempt("announced", f"that {block} is overdue", due.call)
            else:
                yield self._attempt("reverted", f"the overdue {block} and all later ones", due.call)
        if self._chain.owed(sender):
            yield self._attempt("claimed", "your share of the bond", self._chain.pay_owed(sender))
        self._history = self._sender.sync()

    def _leave_closed_state(self) -> Iterator[ExitStep]:
        """Claims and refunds are paid even without the proving key, which balances may need."""
        try:
            yield from self._pay([*self._claims(), *self._refunds(), *self._exits()])
        except (ExitKeyMissing, StateKeyNotStored, StateKeyUnusable):
            yield from self._pay([*self._claims(), *self._refunds()])
            raise

    def _claims(self) -> Iterator[ExitPayment]:
        for slot, call in self._sender.unclaimed(self._is_paid_by):
            account = slot.account if slot.target == Target.OWN else None
            yield ExitPayment("claimed", account, slot.buys, slot.got, partial(StateCall, *call))

    def _withdrawals(self) -> Iterator[ExitPayment]:
        for (account, token), units in self._holdings().items():
            if not self._sender.forced_until(account, token):
                call = partial(self._state.force_withdrawal, account, token)
                yield ExitPayment("forced", account, token, units, call)

    def _refunds(self) -> Iterator[ExitPayment]:
        for index, slot in self._deposits().items():
            if self._state.entry(index):
                call = partial(self._state.refund, index)
                yield ExitPayment("refunded", slot.account, slot.buys, slot.got, call)

    def _exits(self) -> Iterator[ExitPayment]:
        for (account, token), units in self._balances().items():
            if not self._state.has_exited(account, token):
                call = partial(self._proved_exit, account, token)
                yield ExitPayment("exited", account, token, units, call)

    def _proved_exit(self, account: int, token: int) -> StateCall:
        ledger = self._history.ledger
        claim = ExitClaim.of(ledger, account, token)
        if self._chain.deployment.needs_exit_key:
            proof = self._prover.prove(EXIT, claim, ledger)
        else:
            proof = ledger.exit_path(account, token)
        return self._state.exit(account, token, claim.units, proof)

    def _pay(self, payments: Iterable[ExitPayment]) -> Iterator[ExitStep]:
        """Send the payments that are wanted, but only a few in tokens that were not chosen."""
        chosen = self._named or self._chosen_tokens()
        used = Counter(fees=sum(token not in chosen for token in self._forced_tokens()))
        for payment in by_priority(payments, chosen):
            kind, token, what = payment.kind, payment.token, self._text(payment)
            budget = "fees" if kind == "forced" else "gas"
            if not self._is_wanted(token, payment.units):
                reason = "its token was not named" if self._named else "it is dust"
                yield ExitStep("skipped", f"skipped {what}: {reason}")
            elif token in chosen:
                yield self._attempt(kind, what, payment.call())._replace(payment=payment)
            elif used[budget] < UNCHOSEN_ITEMS_MAX or self._owner is None:
                used[budget] += 1
                step = self._attempt(kind, what, payment.call(), is_capped=budget == "gas")
                yield step._replace(payment=payment)
            else:
                reason = f"somebody else may have sent token {token} to waste your {budget}"
                yield ExitStep("deferred", f"deferred {what}: {reason}")

    def _waiting(self) -> ExitStep:
        history, waits = self._history, []
        if step := self._reverting():
            end = "overdue" if step.is_announcement else "can be reverted"
            waits.append((step.from_s, f"block {history.final + 1} is proved or {end}"))
        if step := self._closing():
            end = "that is overdue" if step.is_announcement else "the state can be closed"
            waits.append((step.from_s, f"the operator has served the inbox, or {end}"))
        if not waits:
            return ExitStep("waiting", "nothing is overdue, and only owners can force withdrawals")
        until_s, what = min(waits)
        left = duration_text(1_000 * max(1, until_s - history.head.time_s))
        return ExitStep("waiting", f"wait up to about {left}, until {what}", until_s)

    def _attempt(
        self, kind: _Kind, what: str, call: StateCall, *, is_capped: bool = False
    ) -> ExitStep:
        """Send a call. If the wallet cannot afford it, it may still afford the next one."""
        try:
            return self._send(kind, what, call, is_capped=is_capped)
        except TransactionRefused as fault:
            return _failed(kind, what, f"{fault.what} ({fault.code})", fault)

    def _send(self, kind: _Kind, what: str, call: StateCall, *, is_capped: bool) -> ExitStep:
        try:
            if is_capped:
                call = call._replace(gas=self._chain.gas_of(call))
                if call.gas > STRANGER_GAS_MAX:
                    return _failed(kind, what, f"it takes {call.gas:,} gas")
            receipt = self._chain.send(call)
        except TransactionReverted as fault:
            return _failed(kind, what, fault.sentence, fault)
        return ExitStep(kind, f"{kind} {what}", tx=receipt.tx)

    @cached_property
    def _prover(self) -> Prover:
        key, sender = self._chain.plan.keys.exit, self._sender
        return Prover(load_key(key, sender.folder.exit_key(key, sender.operator, self._key_file)))

    def _is_own(self, account: int) -> bool:
        return self._owner is None or self._history.owners[account : account + 1] == [self._owner]

    def _is_paid_by(self, slot: Slot) -> bool:
        is_owners = slot.target == Target.OWN and self._is_own(slot.account)
        return slot.got > 0 and (is_owners or self._owner is None)

    def _is_wanted(self, token: int, units: int) -> bool:
        if self._named:
            return token in self._named
        return self._takes_dust or not is_dust(units, self._sender.tokens.token(token).decimals)

    def _has_money(self) -> bool:
        return self.has_pending_money() or any(
            self._is_wanted(token, units) for (_, token), units in self._holdings().items()
        )

    def _chosen_tokens(self) -> set[int]:
        if self._owner is None:
            return set()
        return tokens_chosen_by(self._owner, self._history) | self._sender.folder.deposited_tokens()

    def _forced_tokens(self) -> list[int]:
        """The token of each forced withdrawal of the owner that waits."""
        slots = self._sender.waiting_entries().values()
        return [
            one.buys for one in slots if one.target == Target.WALLET and self._is_own(one.account)
        ]

    def _holdings(self) -> Counter[tuple[int, int]]:
        """The final balances with the deposits since, by account and token."""
        holdings = Counter(self._balances())
        for slot in self._deposits().values():
            holdings[slot.account, slot.buys] += slot.got
        return holdings

    def _balances(self) -> dict[tuple[int, int], int]:
        """The final balances, by account and token."""
        return {
            (number, token): units
            for number, account in sorted(self._history.ledger.accounts.items())
            for token, units in account.balances.leaves.items()
            if units and self._is_own(number)
        }

    def _deposits(self) -> dict[int, Slot]:
        entries = self._sender.waiting_entries()
        return {at: slot for at, slot in entries.items() if self._is_paid_by(slot)}

    def _first_due(self) -> tuple[int, int] | None:
        """Deadline and index of the entry that can close the state first."""
        entries = {} if self._history.is_closed else self._sender.waiting_entries()
        if entries and self._chain.plan.has_grace:  # only the oldest can be announced
            return entries[min(entries)].number, min(entries)
        return min(((slot.number, at) for at, slot in entries.items()), default=None)

    def _closing(self) -> DeadlineStep | None:
        entry = self._first_due()
        return step_to_close(self._state, entry[1], entry[0]) if entry else None

    def _reverting(self) -> DeadlineStep | None:
        if not self._history.pending:
            return None
        return step_to_revert(self._state, self._state.block(self._history.final + 1).deadline_s)

    def _is_due(self, step: DeadlineStep) -> bool:
        return self._history.head.time_s >= step.from_s

    def _text(self, payment: ExitPayment) -> str:
        account, amount = payment.account, self._sender.tokens.text(payment.token, payment.units)
        if payment.kind == "forced":
            return f"the withdrawal of all {amount} of account {account}"
        receiver = "the burner" if account is None else f"the owner of account {account}"
        return f"{amount} for {receiver}"


def _failed(kind: _Kind, what: str, reason: str, fault: ChainFault | None = None) -> ExitStep:
    return ExitStep("failed", f"not {kind}: {what}: {reason}", fault=fault)
