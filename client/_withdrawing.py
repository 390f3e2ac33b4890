"""Withdrawals that the wallet's EVM key signs, executed once however often a call is repeated.

The signed bytes are noted beside the wallet's file before they are sent. A later call for the same
withdrawal finds them, and signs only with their nonce. A refusal leaves the note, too: the node may
have kept the bytes.
"""

import secrets
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from outcry.client import amounts
from outcry.client._owner import Owner
from outcry.client._renewal import Renewing
from outcry.client._sent import Sent
from outcry.client._submission import EXECUTED, LIFETIME_BLOCKS, Submission
from outcry.client._under_way import Note
from outcry.client.faults import OrderRejected, RefusedByNode
from outcry.client.views import EnvelopeView, Status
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
BLOCK_TIME_AHEAD_MS_MAX = 3_600_000  # of this machine's clock; a node's later time is not believed
ATTEMPTS_ASKED_ITEMS_MAX = 4  # the newest signatures of one withdrawal, whose outcome is looked up


class Withdrawing(Owner, Renewing):
    """Signs withdrawals of the wallet's own accounts."""

    _number: int

    @asynccontextmanager
    async def _withdrawing_signed(
        self, action: Withdraw, status: Status, *, another: bool
    ) -> AsyncIterator[Submission]:
        """Have a withdrawal accepted; its note stays if the body ends without an outcome."""
        notes = self.wallet.withdrawals
        wanted = f"withdraw {self.network.hex()} {self.address.hex()} {codec.encode(action).hex()}"
        left = None if another else notes.left(wanted)
        note = left or notes.begin(wanted, self._sign_withdrawal(action, status))
        try:
            found = await self._resume_withdrawal(left, action, status) if left else None
            yield found or await self._send_withdrawal(note.signed[-1], action)
        except RefusedByNode as fault:
            if isinstance(fault, OrderRejected) or fault.code == WithdrawalRepeated.code:
                notes.end(note)  # its nonce is used
            raise
        else:
            notes.end(note)
        finally:
            notes.release(note)

    async def _resume_withdrawal(
        self, note: Note, action: Withdraw, status: Status
    ) -> Submission | None:
        """The signature of an earlier call that was executed. If no node knows of one, see to it
        that the note's newest signature still can be."""
        states: set[str] = set()
        for wire in note.signed[-ATTEMPTS_ASKED_ITEMS_MAX:]:
            identity = envelope_id(wire, self.network)
            told = await self._nodes.get_each(f"/v1/envelopes/0x{identity.hex()}", EnvelopeView)
            states = {found.state for found in told.values()}
            if states & EXECUTED:
                return Submission(identity, _decoded(wire).last_valid, None, 1, note.since_ms)
        newest = _decoded(note.signed[-1])
        is_over = newest.expires_ms <= status.time_ms or newest.last_valid <= status.height
        if is_over or "rejected" in states:
            self.wallet.withdrawals.add(note, self._sign_withdrawal(action, status, newest.nonce))
        return None

    async def _send_withdrawal(self, wire: bytes, action: Withdraw) -> Submission:
        request, submitter = _decoded(wire), self._submitter
        sent = Sent(submitter, wire, (action,), LIFETIME_BLOCKS, request.nonce)
        submitter.lately.note(envelope_id(wire, self.network), sent, None)
        taken = await submitter.deliver(wire, request.last_valid)
        return Submission(taken.id, taken.last_valid, taken.receipt, 1)

    def _sign_withdrawal(self, action: Withdraw, status: Status, nonce: int | None = None) -> bytes:
        """The wire bytes, with a new nonce unless one is given."""
        time_ms = min(status.time_ms, time.time_ns() // NS_PER_MS + BLOCK_TIME_AHEAD_MS_MAX)
        token = self.genesis.exchange.tokens[action.token]
        return sign_withdrawal(
            self.wallet.evm,
            self.genesis.domain(),
            token.symbol,
            amounts.text(action.units, token),
            action.recipient,
            amounts.text(action.fee, token),
            nonce=time_ms * NS_PER_MS + secrets.randbelow(NS_PER_MS) if nonce is None else nonce,
            expires_ms=time_ms + WITHDRAWAL_LIFETIME_MS,
            last_valid=status.height + LIFETIME_BLOCKS,
            subaccount=self._number,
        )


def _decoded(wire: bytes) -> SignedWithdrawal:
    return codec.decode(SignedWithdrawal, wire, bytes_max=ENVELOPE_BYTES_MAX)
