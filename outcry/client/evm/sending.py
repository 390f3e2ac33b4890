"""One wallet's transactions on the EVM chain, each carried out once, whatever endpoints say.

    done = await sending.earlier(wanted)               # what an earlier call has left, if any
    done = await sending.send(call, wanted)

`evm.sending` has the rules. Until a transaction's outcome is known it is under way:
`client.pending` remembers it, and a call for the same waits for that one.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

import trio

from outcry.client import faults
from outcry.client.evm.rpc import SEND, Rpc, integer
from outcry.client.logs import get_logger
from outcry.client.pending import PendingTransaction
from outcry.client.wallet import Wallet
from outcry.evm import sending
from outcry.evm.account import Mined, Request, SendingAccount
from outcry.evm.sending import Fields, NonceTaken, Transaction, fields_of
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.gas import gas_limit

log = get_logger(__name__)

OFFER_AGAIN_S = 10.0  # without a receipt for so long: sent once more, it may have been lost
REPLACED_S = 30.0  # a nonce is used for so long, and nobody has the receipt: it was another's
FEES_RISEN = 2  # this many times what was signed: sent again with a higher fee


@dataclass(frozen=True)
class Done:
    """A transaction that was mined, and its receipt; `begun_ms` if an earlier call sent it."""

    tx: bytes
    receipt: dict[str, Any]
    note: PendingTransaction
    begun_ms: int | None = None

    @property
    def raw(self) -> bytes:
        """The signed version that was mined."""
        return next(raw for raw in self.note.signed if keccak(raw) == self.tx)

    @property
    def is_success(self) -> bool:
        """Whether it did what it was to do."""
        return integer(self.receipt.get("status")) == 1


class Sending(SendingAccount):
    """Sends one wallet's transactions on the chain `chain_id`, and manages its nonces."""

    def __init__(self, rpc: Rpc, wallet: Wallet, chain_id: int) -> None:
        super().__init__(wallet.address)
        self._rpc = rpc
        self._wallet = wallet
        self._notes = wallet.notes
        self._chain_id = chain_id
        self._lock = trio.Lock()
        self.sent = 0

    async def earlier(self, wanted: str) -> Done | None:
        """The outcome of the same transaction, if an earlier call has sent it and did not learn the
        outcome.

        None if there was none, or if it failed. Errors: `Unmined`, `ChainUnreachable`; `Replaced`,
        because the transaction that took its place may have done the same: other programs, too,
        send stuck transactions again with a higher fee.
        """
        note = self._notes.left(wanted)
        if note is None:
            return None
        with self._found_later(note):
            if not self._is_signed_here(note):
                self._notes.reject(note)
                return None
            if await self._is_refused(note):
                self._notes.release(note)  # `send` uses its nonce
                return None
            done = await self._outcome(note)
        if done.is_success:
            return replace(done, begun_ms=note.since_ms)
        self._notes.end(note)
        return None

    async def send(self, call: dict[str, Any], wanted: str, *, another: bool = False) -> Done:
        """Sign and send one transaction, and wait until it is mined.

        It takes the place of an earlier one for the same that was refused, unless it is `another`.
        Errors: `Reverted` before anything is sent, `ChainRefused`, `ChainUnreachable`, `Replaced`,
        `Unmined`.
        """
        gas = integer(await self._rpc.call("eth_estimateGas", call))
        fields = {
            "type": 2,
            "chainId": self._chain_id,
            "to": call["to"],
            "data": call["data"],
            "value": int(call["value"], 16),
            "gas": gas_limit(gas),
        }
        async with self._lock:
            note = await self._begin(fields, wanted, another=another)
            self.sent += 1
        with self._found_later(note):
            return await self._outcome(note)

    async def mined(self, hashes: Sequence[bytes]) -> Mined | None:
        """The version that was mined, if any; from then on endpoints must have its block."""
        found = await super().mined(hashes)
        if found is not None:
            self._rpc.saw(integer(found[1]["blockNumber"]))
        return found

    async def receipt(self, tx: bytes) -> dict[str, Any] | None:
        """The receipt of any transaction; None as long as no endpoint has it."""
        found = await self.mined([tx])
        return None if found is None else found[1]

    def end(self, done: Done) -> None:
        """The caller knows the outcome: forget the note."""
        self._notes.settle(done.note)

    def release(self, done: Done) -> None:
        """Keep the note, so that the next call for the same finds the outcome once more."""
        self._notes.release(done.note)

    @contextmanager
    def _found_later(self, note: PendingTransaction | None) -> Iterator[None]:
        """A call that ends here without an outcome leaves the note, if any, to the next one."""
        try:
            yield
        except BaseException:
            if note is not None:
                self._notes.release(note)
            raise

    async def _begin(
        self, fields: dict[str, Any], wanted: str, *, another: bool
    ) -> PendingTransaction:
        """Sign a transaction, note it down, and send it."""
        transaction = self._transaction(wanted)

        async def draft(_attempt: int) -> Fields:
            left, nonce = await self._place(wanted, another=another)
            transaction.recorded = left
            fees = await self.fees()
            if left is not None:
                fees = sending.outbid(fields_of(left.raw), fees)
            return {**fields, "nonce": nonce, **fees}

        try:
            return await transaction.submit(draft, self._notes.end)
        except NonceTaken:
            raise faults.ChainRefused(
                "another program sends transactions with the same key; stop it, then repeat this"
            ) from None
        except BaseException:
            if transaction.recorded is not None:
                self._notes.release(transaction.recorded)  # the next call continues it
            raise

    def _transaction(
        self, wanted: str, note: PendingTransaction | None = None
    ) -> Transaction[PendingTransaction]:
        """Begin a transaction that is recorded beside the wallet, or continue that of `note`."""

        def record(earlier: PendingTransaction | None, raw: bytes) -> PendingTransaction:
            if earlier is None:
                return self._notes.begin(wanted, raw)
            self._notes.add(earlier, raw)
            return earlier

        return Transaction(self._sign, record, self._offer, note)

    async def _place(self, wanted: str, *, another: bool) -> tuple[PendingTransaction | None, int]:
        """The note that this belongs to, if there is one, and the nonce to use."""
        left = self._notes.left(wanted)
        if left is None:
            return None, await self._next_nonce()
        with self._found_later(left):
            if not another:
                return left, int(fields_of(left.raw)["nonce"])
            if await self._is_refused(left):
                self._notes.release(left)
            nonce = await self._next_nonce()  # after that one, which is held
        self._notes.release(left)
        return None, nonce

    async def _next_nonce(self) -> int:
        """The first that no transaction has, as far as an endpoint or this process knows."""
        free = await self.free_nonce()
        held = [fields_of(note.raw) for note in self._notes.held]
        ours = [int(one["nonce"]) + 1 for one in held if one["chainId"] == self._chain_id]
        return max([free, *ours])

    async def _offer(self, note: PendingTransaction) -> bool:
        """Give the newest version to the chain. Return False if its nonce is taken.

        Errors: `ChainRefused`, `ChainUnreachable`, when it surely has not arrived.
        """
        try:
            await self._rpc.call(SEND, "0x" + note.raw.hex())
        except (faults.ChainUnreachable, faults.ChainRefused) as fault:
            hashes = [keccak(note.raw)]
            if not await self.may_be_mined(fault, hashes, may_have_arrived=fault.may_have_arrived):
                return False
            log.info("transaction_may_have_arrived", fault=fault.sentence)
        return True

    async def _is_refused(self, note: PendingTransaction) -> bool:
        """Send it once more, in case it was lost: whether nothing can come of it."""
        try:
            await self._offer(note)  # if its nonce is taken, it may be the one that was mined
        except faults.ChainRefused:
            return True
        return False

    async def _outcome(self, note: PendingTransaction) -> Done:
        """Wait until one of its transactions is mined. Errors: `Replaced`, `Unmined`."""

        def hashes() -> list[bytes]:
            self._notes.catch_up(note)
            return note.hashes

        nonce, resend = fields_of(note.raw)["nonce"], partial(self._offer_again, note)
        try:
            found = await self.wait(
                nonce, hashes, resend, resend_s=OFFER_AGAIN_S, replaced_s=REPLACED_S
            )
        except NonceTaken:
            self._notes.end(note)
            raise faults.Replaced(note.hashes[0]) from None
        if found is None:
            is_noted = self._notes.is_written(note)
            raise faults.Unmined(note.hashes[0], sending.RECEIPT_DEADLINE_S, is_noted=is_noted)
        return Done(*found, note)

    async def _offer_again(self, note: PendingTransaction) -> None:
        """It may have been lost, or pay too little now; an error says nothing about it."""

        async def follow_fees(newest: Fields) -> Fields:
            today = await self.fees()
            has_risen = any(today[name] > FEES_RISEN * newest[name] for name in today)
            return sending.outbid(newest, today) if has_risen else {}

        try:
            await self._transaction(note.wanted, note).resend(follow_fees)
        except faults.ClientFault as fault:
            log.info("transaction_not_repeated", fault=str(fault))

    async def _call(self, method: str, *params: Any) -> Any:
        return await self._rpc.call(method, *params)

    async def _call_each(self, *requests: Request) -> list[list[Any]]:
        return await self._rpc.ask_each(requests)

    def _integer(self, value: Any) -> int:
        return integer(value)

    def _too_dear(self, wei: int) -> faults.ChainRefused:
        return faults.ChainRefused(
            f"gas costs {wei} wei, more than the {sending.FEE_WEI_MAX} that are paid; repeat "
            "this when the chain is less busy"
        )

    async def _sign(self, fields: dict[str, Any]) -> bytes:
        return await trio.to_thread.run_sync(self._wallet.sign_transaction, fields)

    def _is_signed_here(self, note: PendingTransaction) -> bool:
        """Whether the wallet's key signed all that is noted: files can be changed by others."""
        from eth_account import Account

        try:
            signers = {Account.recover_transaction(raw) for raw in note.signed}
        except Exception:  # guard: a damaged transaction raises errors of many libraries
            log.warning("note_damaged", wanted=note.wanted, exc_info=True)
            return False
        return signers == {self._wallet.address}
