"""Payments that are safe to repeat, also after a program was killed.

Each envelope is noted beside the wallet's file before it is sent. If the call ends without a
certain outcome, the next call for the same payment finds the note, and signs only with its nonce.
A refusal leaves the note, too: the node may have kept the bytes.
"""

from abc import abstractmethod
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager, suppress
from dataclasses import replace
from typing import Final

import trio

from outcry.client.envelopes.intents import Intent, read_envelope
from outcry.client.envelopes.joiner import Joiner
from outcry.client.envelopes.refusals import FUNDS
from outcry.client.envelopes.submission import LIFETIME_BLOCKS, Submission
from outcry.client.faults import (
    ClientFault,
    OrderRejected,
    OutcomeUnknown,
    PaymentInDoubt,
    RefusedByNode,
)
from outcry.client.orders.outcomes import Outcomes, id_of
from outcry.client.orders.unconfirmed import Note, PaymentKey, Unconfirmed
from outcry.client.pending import THROUGH_VAULT, PendingTransaction
from outcry.client.views import EnvelopeView
from outcry.exchange.admission import check_actions
from outcry.exchange.envelope import envelope_id
from outcry.exchange.types.actions import Action, Pay, Transfer, Withdraw
from outcry.exchange.types.faults import UnknownAccount, UnknownRecipient
from outcry.primitives import codec

SETTLING_S_MAX: Final = 5.0  # an uncovered payment waits so long for the envelope before it

_SAFE_TO_REPEAT: Final = "it is safe to repeat this payment: it is made at most once"
_NOT_REPEATED: Final = (
    "nothing proves that no money has moved, so a repetition does not pay again; if your balance "
    "shows that it should, add --another, or another=True in a program"
)


class Payments(Outcomes):
    """The methods of `Trader` that note an envelope before they send it."""

    _joiner: Joiner | None
    _unconfirmed: Unconfirmed
    _command: tuple[str, bool] | None = None
    """The purpose and `another` of all that a command sends."""

    @abstractmethod
    async def batch(
        self, actions: Sequence[Action], *, lifetime_blocks: int = LIFETIME_BLOCKS
    ) -> Submission:
        """Have actions accepted in one envelope."""

    @abstractmethod
    async def _prepared(self, actions: Sequence[Action]) -> Sequence[Action]:
        """The actions as they are signed: with confirmed terms, and each market order limited."""

    @abstractmethod
    async def _insist_noted(
        self, actions: Sequence[Action], wanted: str, *, another: bool
    ) -> tuple[Submission, Note]:
        """Send or resume a request through the vault, and go on holding its note."""

    @asynccontextmanager
    async def once(
        self, actions: Sequence[Action], *, purpose: str = "", another: bool = False
    ) -> AsyncIterator[Submission]:
        """Send actions as `batch` does, in a `with` statement that is safe to retry.

        After an exception or a crash, the next call with the same actions signs with the same
        nonce, so at most one is executed, and sets `begun_ms`. If you give a `purpose`, that
        identifies the call instead of its actions. A new envelope is sent if the earlier `with`
        block exited normally or is still running, or if you pass `another=True`.

        Errors: `PaymentInDoubt`, `RecordUnusable`.
        """
        sent = await self._send_noted(actions, purpose, another=another)
        async with self._ending(self._unconfirmed.remove(self._key_of(sent)), sent):
            yield sent

    async def _send_noted(
        self, actions: Sequence[Action], purpose: str = "", *, another: bool = False
    ) -> Submission:
        """Send or resume a payment. Its note lasts until the program has learned the outcome."""
        check_actions(list(actions))
        another |= self._command is not None and self._command[1]
        purpose = purpose or codec.encode(list(actions)).hex()
        if self._is_insisting:
            self._check_other_way(self._noted(self._wanted(purpose)), another=another)
            requested = self._requested(purpose)
            sent, note = await self._insist_noted(actions, requested, another=another)
            self._unconfirmed.add(sent.id, note)
            return sent
        actions = await self._prepared(actions)

        async def pay() -> Submission:
            async with self._unconfirmed.sending:
                return await self._begin_or_resume(actions, purpose, another=another)

        return await (pay() if self._joiner is None else self._in_turn(self._joiner, actions, pay))

    def _noted(self, *wanted: str) -> list[PendingTransaction]:
        """The records of these payments, held or not. Both ways keep theirs in one folder."""
        return [one for one in self.wallet.withdrawals.starting_with("") if one.wanted in wanted]

    def _command_begun_ms(self) -> int | None:
        """When an earlier run began what the running command would resume, if one did."""
        if self._command is None or self._command[1]:
            return None
        begun = self._noted(self._wanted(self._command[0]), self._requested(self._command[0]))
        return min((one.since_ms for one in begun), default=None)

    def _check_other_way(self, begun: list[PendingTransaction], *, another: bool) -> None:
        """Raise `PaymentInDoubt` if the same payment was `begun` through a node and is now to go
        through the vault, or the reverse. The two ways share no nonce."""
        if not begun:
            return
        is_request = not self._is_insisting
        if not another:
            raise PaymentInDoubt.by_other_way(begun[0].since_ms, through_vault=is_request)
        notes = self.wallet.notes if is_request else self.wallet.withdrawals
        notes.left(begun[0].wanted, another=True)

    async def _in_turn(
        self, joiner: Joiner, actions: Sequence[Action], pay: Callable[[], Awaitable[Submission]]
    ) -> Submission:
        """Pay in the joiner's task. That goes on if the caller is cancelled, and then leaves the
        note to a repetition."""
        sent, is_abandoned = None, False

        def leave_if_abandoned() -> None:
            if sent is not None and is_abandoned:
                self._unconfirmed.remove(self._key_of(sent)).release()

        async def send(*_: object) -> Submission:
            nonlocal sent
            sent = await pay()
            leave_if_abandoned()
            return sent

        try:
            return await joiner.submit(self.address, actions, LIFETIME_BLOCKS, send, alone=True)
        except trio.Cancelled:
            is_abandoned = True
            leave_if_abandoned()
            raise

    def _key_of(self, given: Submission | bytes | str) -> PaymentKey:
        return self._intent_of(given) or id_of(given)

    def _wanted(self, purpose: str) -> str:
        """What tells the notes of one payment from all others."""
        return f"send {self.network.hex()} {self.address.hex()} {purpose}"

    def _requested(self, purpose: str) -> str:
        """`_wanted` for a payment through the vault."""
        return THROUGH_VAULT + self._wanted(purpose)

    async def _begin_or_resume(
        self, actions: Sequence[Action], purpose: str, *, another: bool
    ) -> Submission:
        notes, submitter = self.wallet.withdrawals, self._submitter
        wanted, requested = self._wanted(purpose), self._requested(purpose)
        begun = self._noted(wanted, requested)
        self._check_other_way([one for one in begun if one.wanted == requested], another=another)
        intent = Intent(submitter, tuple(actions), LIFETIME_BLOCKS)
        is_at_stake = any(map(self._is_at_stake, actions))
        record = left = notes.left(wanted, another=another) if begun else None
        if left is None and is_at_stake:
            await self._check_covered(actions)
            await submitter.prove_count()  # else an earlier payment's nonce could pass for its own

        def note(wire: bytes) -> None:
            nonlocal record
            if record is None:
                record = notes.begin(wanted, wire)
            else:
                notes.add(record, wire)
            notes.count_actions(record, len(actions))

        intent.on_signed = note
        try:
            sent = await (
                self._submit_intent(intent) if left is None else self._resume(intent, left)
            )
        except BaseException as error:
            if record is not None:
                notes.release(record)
                if isinstance(error, ClientFault) and not isinstance(error, PaymentInDoubt):
                    error.add_note(_SAFE_TO_REPEAT)
            raise
        assert record is not None, "it was signed"
        if is_at_stake and (nonce := intent.nonce) is not None:
            intent.is_shown_by = lambda account: account.has_used(submitter.public, nonce)
        self._unconfirmed.add(intent, Note(notes, record))
        return sent

    async def _resume(self, intent: Intent, record: PendingTransaction) -> Submission:
        """The envelope of an earlier call that was executed, or else a new one with its nonce."""
        submitter, first = self._submitter, read_envelope(record.signed[0])
        for wire in record.signed:
            submitter.lately.note(intent, envelope_id(wire, self.network), wire)
        is_own_key = first.key == submitter.public  # another key's nonce would protect nothing
        intent.nonce = first.nonce if is_own_key else None
        try:
            sent = await submitter.find(intent)
            if sent is None and is_own_key:
                sent = await self._submit_intent(intent)
        except OutcomeUnknown:
            sent = None
        if sent is None:
            raise PaymentInDoubt(envelope_id(record.signed[0], self.network), record.since_ms)
        return replace(sent, begun_ms=record.since_ms)

    def _is_at_stake(self, action: Action) -> bool:
        """Whether the money may leave the owner's accounts and wallet."""
        if isinstance(action, Withdraw):
            return action.recipient != self.wallet.account
        return not isinstance(action, Transfer)

    async def _check_covered(self, actions: Sequence[Action]) -> None:
        """Raise `OrderRejected` for a plain payment to somebody else that would be rejected.

        Then nothing was signed, so the payer can simply deposit and try again.
        """
        action, *others = actions
        if others or not isinstance(action, Pay | Withdraw) or not self._is_at_stake(action):
            return
        if await self._obstacle(action) is None:
            return
        if last := self._submitter.lately.last():  # it may be about to free the money
            with suppress(ClientFault):
                await super()._executed(last, SETTLING_S_MAX)
        if found := await self._obstacle(action):
            raise OrderRejected(*found, [(0, found[0])])

    async def _obstacle(self, action: Pay | Withdraw) -> tuple[str, str, str] | None:
        """The code, the reason and the next step if the node's state would reject a payment."""
        if (await self.account(self.address)).free(action.token) < action.units:
            is_withdrawal = isinstance(action, Withdraw)
            found = await self._shortfall(action.token, action.units, is_withdrawal=is_withdrawal)
            return FUNDS, *found
        if isinstance(action, Pay) and not await self._can_receive(action.to):
            reason = "an account cannot pay itself, or an address that has never received a deposit"
            return UnknownRecipient.code, reason, UnknownRecipient.advice
        return None

    async def _can_receive(self, address: bytes) -> bool:
        try:
            await self.account(address)
        except RefusedByNode as fault:
            if fault.code != UnknownAccount.code:
                raise
            return False
        return address != self.address

    # The end of a note

    async def _executed(
        self, given: Submission | bytes | str, deadline_s: float | None
    ) -> EnvelopeView:
        """See `Outcomes`. An outcome that reaches the program ends the note of its payment."""
        if (note := self._unconfirmed.find(key := self._key_of(given))) is None:
            return await super()._executed(given, deadline_s)
        try:
            found = await super()._executed(given, deadline_s)
            if not found.rejections:
                note.settle()
            if not found.rejections or await self._end_if_rejected(note, given):
                self._unconfirmed.discard(key)
            return found
        except ClientFault as fault:
            if isinstance(fault, RefusedByNode) and await self._end_if_rejected(note, given):
                self._unconfirmed.discard(key)
            else:
                fault.add_note(_SAFE_TO_REPEAT)
            raise
        finally:
            note.release()

    async def _rejection(
        self, given: Submission | bytes | str, done: EnvelopeView
    ) -> OrderRejected:
        """See `Outcomes`. It also says if the payment's note has stayed."""
        fault = await super()._rejection(given, done)
        if self._unconfirmed.find(self._key_of(given)) is not None:
            fault.add_note(_NOT_REPEATED)
        return fault

    @asynccontextmanager
    async def _ending(self, note: Note, sent: Submission) -> AsyncIterator[None]:
        """Delete a note after the body. If that raises, the note stays, unless the payment is known
        to be rejected."""
        try:
            yield
            note.settle()
        except RefusedByNode as fault:  # perhaps of another envelope
            if not await self._end_if_rejected(note, sent) and isinstance(fault, OrderRejected):
                fault.add_note(_NOT_REPEATED)
            raise
        finally:
            note.release()

    async def _end_if_rejected(self, note: Note, given: Submission | bytes | str) -> bool:
        """Delete a note if the signed history shows that none of its actions is ever executed.

        A node could say so of a payment that was made, and have it made twice.
        """
        identity = self._submitter.lately.newest(id_of(given))
        views = await self._submitter.delivery.views(identity)
        for height in {one.height for one in views if one.height and (one.rejections or one.code)}:
            shown = await self._proofs.rejections(identity, height)
            if shown.cover(note.record.actions) or (note.is_request and shown.codes):
                note.end()
                return True
        return False
