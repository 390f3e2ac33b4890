"""One wallet's transactions on the EVM chain, each carried out once, whatever endpoints say.

    done = await sending.earlier(wanted)               # what an earlier call has left, if any
    done = await sending.send(call, wanted)

An endpoint may take a transaction and answer with an error, or not at all. So after a transaction
was sent, only its receipt decides, or another one that was mined with its nonce. Until then it is
under way: `client.pending` remembers it, and a call for the same waits for that one.
All that is signed for one purpose has one nonce, so the chain takes it once at most.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Any

import trio

from outcry.client import faults
from outcry.client._logs import get_logger
from outcry.client.evm.rpc import SEND, Rpc, integer
from outcry.client.pending import Note
from outcry.client.wallet import Wallet
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.refusals import is_nonce_taken

log = get_logger(__name__)

RECEIPT_DEADLINE_S = 120.0  # then `Unmined`
RECEIPT_POLL_S_MIN = 0.05
RECEIPT_POLL_S_MAX = 2.0
OFFER_AGAIN_S = 10.0  # without a receipt for so long: sent once more, it may have been lost
REPLACED_S = 30.0  # a nonce is used for so long, and nobody has the receipt: it was another's
SIGNED_ITEMS_MAX = 8  # for one purpose, each with a higher fee; then they are waited for
FEES_RISEN = 2  # so many times what was signed: sent again with a higher fee
REPLACEMENT_PERCENT = 125  # endpoints ask for 10% more
GAS_MARGIN_PERCENT = 25  # over the estimate, because the state moves until the block
FEE_WEI_MAX = 2_000 * 10**9  # per gas; a dearer chain is refused rather than emptying the account
NONCE_ATTEMPTS_MAX = 3  # another program with the same key took the nonce each time: refused

_FIELDS = ("type", "chainId", "nonce", "to", "data", "value", "gas")
_RECEIPT = ("blockNumber", "status", "gasUsed")
_TIP, _FEE = "maxPriorityFeePerGas", "maxFeePerGas"


@dataclass(frozen=True)
class Done:
    """A transaction that was mined, and its receipt; `begun_ms` if an earlier call sent it."""

    tx: bytes
    receipt: dict[str, Any]
    note: Note
    begun_ms: int | None = None

    @property
    def is_success(self) -> bool:
        """Whether it did what it was to do."""
        return integer(self.receipt.get("status")) == 1


class _NonceTaken(Exception):
    """Another transaction has this nonce, and no endpoint has ours."""


class Sending:
    """The owner of one wallet's nonces on the chain `chain_id`."""

    def __init__(self, rpc: Rpc, wallet: Wallet, chain_id: int) -> None:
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
                self._notes.end(note)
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
            "gas": gas * (100 + GAS_MARGIN_PERCENT) // 100,
        }
        async with self._lock:
            note = await self._begin(fields, wanted, another=another)
            self.sent += 1
        with self._found_later(note):
            return await self._outcome(note)

    def end(self, done: Done) -> None:
        """The caller knows the outcome: forget the note."""
        self._notes.end(done.note)

    def release(self, done: Done) -> None:
        """Keep the note, so that the next call for the same finds the outcome once more."""
        self._notes.release(done.note)

    @contextmanager
    def _found_later(self, note: Note | None) -> Iterator[None]:
        """A call that ends here without an outcome leaves the note, if any, to the next one."""
        try:
            yield
        except BaseException:
            if note is not None:
                self._notes.release(note)
            raise

    async def _begin(self, fields: dict[str, Any], wanted: str, *, another: bool) -> Note:
        """Sign a transaction, note it down, and send it."""
        for _ in range(NONCE_ATTEMPTS_MAX):
            left, nonce = await self._place(wanted, another=another)
            with self._found_later(left):
                fees = await self._fees(None if left is None else _fields(left))
                raw = await self._sign({**fields, "nonce": nonce, **fees})
            note = left or self._notes.begin(wanted, raw)
            self._notes.add(note, raw)
            with self._found_later(note):
                try:
                    await self._offer(raw)
                except _NonceTaken:
                    if left is None:
                        self._notes.end(note)
                        continue
                    # One that was signed for the same before may have been mined just now.
                return note
        raise faults.ChainRefused(
            "another program sends transactions with the same key; stop it, then repeat this"
        )

    async def _place(self, wanted: str, *, another: bool) -> tuple[Note | None, int]:
        """The note that this belongs to, if there is one, and the nonce to use."""
        left = self._notes.left(wanted)
        if left is None:
            return None, await self._next_nonce()
        with self._found_later(left):
            if not another:
                return left, int(_fields(left)["nonce"])
            if await self._is_refused(left):
                self._notes.release(left)
            nonce = await self._next_nonce()  # after that one, which is held
        self._notes.release(left)
        return None, nonce

    async def _next_nonce(self) -> int:
        """The first that no transaction has, as far as an endpoint or this process knows."""
        question = "eth_getTransactionCount", self._wallet.address, "pending"
        counts = _numbers(await self._rpc.call_each(*question))
        if not counts:
            counts = [integer(await self._rpc.call(*question))]
        held = [_fields(note) for note in self._notes.held]
        ours = [int(one["nonce"]) + 1 for one in held if one["chainId"] == self._chain_id]
        return max(*counts, *ours, 0)

    async def _offer(self, raw: bytes) -> None:
        """Give a signed transaction to the chain; after this it may be mined.

        Errors: `_NonceTaken`, `ChainRefused`, `ChainUnreachable`, when it surely has not arrived.
        """
        try:
            await self._rpc.call(SEND, "0x" + raw.hex())
        except (faults.ChainUnreachable, faults.ChainRefused) as fault:
            if fault.may_have_arrived or await self._is_known([keccak(raw)]):
                log.info("transaction_may_have_arrived", fault=fault.sentence)
                return
            if is_nonce_taken(fault.sentence):
                raise _NonceTaken from None
            raise

    async def _is_known(self, hashes: Sequence[bytes]) -> bool:
        """Whether an endpoint has one of these transactions, mined or not."""
        for tx in hashes:
            if any(await self._rpc.call_each("eth_getTransactionByHash", "0x" + tx.hex())):
                return True
        return False

    async def _is_refused(self, note: Note) -> bool:
        """Send it once more, in case it was lost: whether nothing can come of it."""
        try:
            await self._offer(note.signed[-1])
        except _NonceTaken:
            return False  # it was mined, or another one was
        except faults.ChainRefused:
            return True
        return False

    async def _outcome(self, note: Note) -> Done:
        """Wait until one of its transactions is mined. Errors: `Replaced`, `Unmined`."""
        started, pause = trio.current_time(), RECEIPT_POLL_S_MIN
        offer_at, free_at = started + OFFER_AGAIN_S, started
        while (now := trio.current_time()) < started + RECEIPT_DEADLINE_S:
            done = await self._receipt(note)
            if done is not None:
                return done
            if pause < RECEIPT_POLL_S_MAX or not await self._is_nonce_used(note):
                free_at = now
            elif now > free_at + REPLACED_S and await self._is_replaced(note):
                self._notes.end(note)
                raise faults.Replaced(note.hashes[0])
            if now > offer_at:
                await self._offer_again(note)
                offer_at = now + OFFER_AGAIN_S
            await trio.sleep(pause)
            pause = min(2 * pause, RECEIPT_POLL_S_MAX)
        is_noted = self._notes.is_written(note)
        raise faults.Unmined(note.hashes[0], RECEIPT_DEADLINE_S, is_noted=is_noted)

    async def _receipt(self, note: Note) -> Done | None:
        self._notes.catch_up(note)
        for tx in note.hashes:
            found = await receipt(self._rpc, tx)
            if found is not None:
                return Done(tx, found, note)
        return None

    async def _is_nonce_used(self, note: Note) -> bool:
        question = "eth_getTransactionCount", self._wallet.address, "latest"
        counts = _numbers(await self._rpc.call_each(*question))
        return max(counts, default=0) > int(_fields(note)["nonce"])

    async def _is_replaced(self, note: Note) -> bool:
        """Whether an endpoint says both that its nonce is used, and that it has none of these.

        One that tells nothing of transactions, as while it makes its index, says neither.
        """
        hashes = ["0x" + tx.hex() for tx in note.hashes]
        told = await self._rpc.ask_each(
            [
                ("eth_getTransactionCount", self._wallet.address, "latest"),
                *(("eth_getTransactionByHash", tx) for tx in hashes),
            ]
        )
        if any(any(found) for _, *found in told):
            return False
        counts = _numbers(count for count, *_ in told)
        return max(counts, default=0) > int(_fields(note)["nonce"])

    async def _offer_again(self, note: Note) -> None:
        """It may have been lost, or pay too little now; an error says nothing about it."""
        fields = _fields(note)
        try:
            today = await self._fees()
            has_risen = any(today[name] > FEES_RISEN * fields[name] for name in (_TIP, _FEE))
            if has_risen and len(note.signed) < SIGNED_ITEMS_MAX:
                self._notes.add(note, await self._sign({**fields, **await self._fees(fields)}))
            await self._offer(note.signed[-1])
        except (_NonceTaken, faults.ClientFault) as fault:
            log.info("transaction_not_repeated", fault=str(fault))

    async def _fees(self, before: dict[str, Any] | None = None) -> dict[str, int]:
        """The fees for gas now, and more than `before` if the transaction is to replace that
        one.
        """
        tip = integer(await self._rpc.call("eth_maxPriorityFeePerGas"))
        block = await self._rpc.call("eth_getBlockByNumber", "latest", False)
        base = integer(block.get("baseFeePerGas") if isinstance(block, dict) else None)
        if base + tip > FEE_WEI_MAX:
            raise faults.ChainRefused(
                f"gas costs {base + tip} wei, more than the {FEE_WEI_MAX} that are paid; repeat "
                "this when the chain is less busy"
            )
        fees = {_TIP: tip, _FEE: 2 * base + tip}
        if before is not None:
            least = {name: before[name] * REPLACEMENT_PERCENT // 100 + 1 for name in fees}
            fees = {name: max(today, least[name]) for name, today in fees.items()}
        return {name: min(fee, FEE_WEI_MAX) for name, fee in fees.items()}

    async def _sign(self, fields: dict[str, Any]) -> bytes:
        return await trio.to_thread.run_sync(self._wallet.sign_transaction, fields)

    def _is_signed_here(self, note: Note) -> bool:
        """Whether the wallet's key signed all that is noted: files can be changed by others."""
        from eth_account import Account

        try:
            signers = {Account.recover_transaction(raw) for raw in note.signed}
        except Exception:  # guard: a damaged file must not keep owners from their money
            log.warning("note_damaged", wanted=note.wanted, exc_info=True)
            return False
        return signers == {self._wallet.address}


async def receipt(rpc: Rpc, tx: bytes) -> dict[str, Any] | None:
    """The receipt of a transaction that was mined; None as long as no endpoint has it."""
    for found in await rpc.call_each("eth_getTransactionReceipt", "0x" + tx.hex()):
        told = [found.get(name) for name in _RECEIPT] if isinstance(found, dict) else []
        if len(_numbers(told)) == len(_RECEIPT):
            rpc.saw(integer(found["blockNumber"]))
            return dict(found)
    return None


def _numbers(told: Iterable[Any]) -> list[int]:
    """The valid quantities among the answers; others are ignored."""
    found = []
    for value in told:
        try:
            found.append(integer(value))
        except faults.NodeMisbehaved:
            continue
    return found


def _fields(note: Note) -> dict[str, Any]:
    """The fields of a note's newest transaction, as eth-account takes them."""
    from eth_account.typed_transactions.typed_transaction import TypedTransaction
    from hexbytes import HexBytes

    found = TypedTransaction.from_bytes(HexBytes(note.signed[-1])).as_dict()
    return {name: found[name] for name in (*_FIELDS, _TIP, _FEE)}
