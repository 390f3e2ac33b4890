"""Withdrawals that the wallet's EVM key signs.

A plain one has a new nonce, and no note. One that is safe to repeat is noted beside the wallet's
file before it is sent. If its call ends with an exception, the next call for the same withdrawal
finds the note, and signs only with its nonce. A refusal leaves the note, too: the node may have
kept the bytes.
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from secrets import randbelow

from outcry.client import amounts
from outcry.client._owner import Owner
from outcry.client.envelopes.expiry import bounded_time_ms
from outcry.client.envelopes.intents import Intent
from outcry.client.envelopes.submission import EXECUTED, LIFETIME_BLOCKS, Submission
from outcry.client.faults import RefusedByNode
from outcry.client.orders.unconfirmed import Note
from outcry.client.pending import PendingTransaction
from outcry.client.views import Status
from outcry.exchange.envelope import (
    ENVELOPE_BYTES_MAX,
    SignedWithdrawal,
    envelope_id,
    sign_withdrawal,
)
from outcry.exchange.money.sequences import NS_PER_MS
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.faults import WithdrawalRepeated
from outcry.primitives import codec

WITHDRAWAL_LIFETIME_MS = 600_000  # block time; later a signature is refused with E115

_NOT_SHOWN = "the same withdrawal was interrupted and probably executed, but no node shows it"
_CHECK_FIRST = (
    "check your balance, or repeat this through another node; to make a new withdrawal, add "
    "--another, or another=True in a program"
)


class Withdrawing(Owner):
    """The methods of `Trader` that sign withdrawals of the wallet's own accounts."""

    def _as_asked(self, action: Withdraw) -> tuple[str, str, bytes]:
        """A withdrawal's symbol, amount and recipient, as the trader has given them.

        They identify a repetition. A node can change the fee, and a token's number and decimals.
        """
        token = self.known_tokens[action.token]
        return token.symbol, amounts.text(action.units, token), action.recipient

    def _purpose(self, action: Withdraw) -> str:
        """What tells the notes of this withdrawal from all others."""
        notes = self.wallet.withdrawals
        prefix = f"withdraw {self.network.hex()} {self.address.hex()} "
        for note in notes.starting_with(prefix):
            noted = _decoded(note.signed[0])
            is_same = (noted.token, noted.amount, noted.receiver) == self._as_asked(action)
            if is_same and note not in notes.held:
                return note.wanted
        return prefix + codec.encode(action).hex()

    @asynccontextmanager
    async def _withdrawing_signed(
        self, action: Withdraw, status: Status, *, another: bool
    ) -> AsyncIterator[Submission]:
        """Have a withdrawal accepted, and keep its note as `_ending` says."""
        notes, wanted = self.wallet.withdrawals, self._purpose(action)
        left = notes.left(wanted, another=another)
        if left is None:
            await self._check_covered([action])
        note = left or notes.begin(wanted, self._sign_new_withdrawal(action, status))
        try:
            if left:
                sent = await self._resume_withdrawal(note, action, status)
            else:
                sent = await self._send_withdrawal(note.signed[0], action)
            async with self._ending(Note(notes, note), sent):
                yield sent
        finally:
            notes.release(note)

    async def _resume_withdrawal(
        self, note: PendingTransaction, action: Withdraw, status: Status
    ) -> Submission:
        """The signature of an earlier call that was executed, or else one with its nonce that is
        accepted now."""
        states: set[str] = set()
        for wire in note.signed:
            identity = envelope_id(wire, self.network)
            states = {found.state for found in await self._submitter.delivery.views(identity)}
            if states & EXECUTED:
                return Submission(identity, _decoded(wire).last_valid, None, 1, note.since_ms)
        newest = _decoded(note.signed[-1])
        is_over = newest.expires_ms <= status.time_ms or newest.last_valid <= status.height
        if is_over or "rejected" in states:
            self.wallet.withdrawals.add(note, self._sign_withdrawal(action, status, newest.nonce))
        try:
            sent = await self._send_withdrawal(note.signed[-1], action)
        except RefusedByNode as fault:
            if fault.code != WithdrawalRepeated.code:
                raise
            raise RefusedByNode(fault.code, _NOT_SHOWN, _CHECK_FIRST, fault.status) from fault
        return replace(sent, begun_ms=note.since_ms)

    async def _send_withdrawal(self, wire: bytes, action: Withdraw) -> Submission:
        submitter = self._submitter
        intent = Intent(submitter, (action,), LIFETIME_BLOCKS)
        submitter.lately.note(intent, envelope_id(wire, self.network), wire)
        return replace(await submitter.deliver(wire, _decoded(wire).last_valid), actions=1)

    def _sign_new_withdrawal(self, action: Withdraw, status: Status) -> bytes:
        """The wire bytes with a new nonce, never those that an earlier call has sent here."""
        while True:
            wire = self._sign_withdrawal(action, status)
            if self._submitter.lately.find(envelope_id(wire, self.network)) is None:
                return wire

    def _sign_withdrawal(self, action: Withdraw, status: Status, nonce: int | None = None) -> bytes:
        """The wire bytes, with a new nonce unless one is given."""
        time_ms = bounded_time_ms(self.genesis, status.time_ms)
        token = self.known_tokens[action.token]
        return sign_withdrawal(
            self.wallet.evm,
            self.genesis.domain(),
            token.symbol,
            amounts.text(action.units, token),
            action.recipient,
            amounts.text(action.fee, token),
            nonce=time_ms * NS_PER_MS + randbelow(NS_PER_MS) if nonce is None else nonce,
            expires_ms=time_ms + WITHDRAWAL_LIFETIME_MS,
            last_valid=status.height + LIFETIME_BLOCKS,
            subaccount=self._number,
        )


def _decoded(wire: bytes) -> SignedWithdrawal:
    return codec.decode(SignedWithdrawal, wire, bytes_max=ENVELOPE_BYTES_MAX)
