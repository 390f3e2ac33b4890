"""Sends a transaction at most once for each key, and follows it until its outcome is final.

    outcome = await outbox.send("3f2a/1", signer, prepare)

All versions have one nonce, and each is stored before it is sent. No answer to sending counts: only
a confirmed block does, in which the nonce is used or the transaction's deadline has passed.
"""

from collections.abc import Awaitable, Callable
from contextlib import AbstractAsyncContextManager
from dataclasses import dataclass

import msgspec
import trio

from outcry.client.evm.chain import COIN
from outcry.client.evm.rpc import SEND, integer
from outcry.client.faults import ClientFault
from outcry.client.store import RecordStore
from outcry.evm.refusals import is_nonce_taken
from outcry.evm.sending import FEE, TIP, Fields, Pending, Transaction, follow, replacement_fee
from outcry.primitives.evm.gas import gas_limit
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock, to_hex
from outcry.routing.execution.finality import Finality, SignedTransaction, TransactionOutcome
from outcry.routing.faults import (
    BalanceTooLow,
    GasBeyondLimit,
    InvalidRoutingSettings,
    TradeFailed,
    TradePending,
)
from outcry.routing.gas import GasOracle, Urgency, access_list
from outcry.routing.settings import RoutingSettings
from outcry.routing.wallets.signers import TransactionSigner

RETRIES_MAX = 3  # further versions with higher fees; then the last one is waited for
PATIENCE_S = 600.0  # without an outcome or a further confirmation: `TradePending`
GWEI = 10**9

_UNMINED = "no block has it yet"


@dataclass(frozen=True)
class Draft:
    """A call to sign. After `expires_s` it reverts, or does no harm. `margin` turns the estimate
    of its gas into a limit.
    """

    call: ContractCall
    expires_s: int | None = None
    margin: Callable[[int], int] = gas_limit


@dataclass(frozen=True)
class Delivery:
    """How to send. `notify` hears why a transaction is still waited for."""

    urgency: Urgency = "normal"
    is_private: bool = False
    notify: Callable[[str], None] = lambda _: None


Prepare = Callable[[], Awaitable[Draft]]
PUBLIC = Delivery()


class Outbox:
    """The transactions of one wallet's addresses, one at a time for each address."""

    def __init__(
        self,
        chain: ChainReader,
        private: ChainReader | None,
        gas: GasOracle,
        records: RecordStore,
        settings: RoutingSettings,
        simulator: ChainReader | None = None,
    ) -> None:
        self._chain, self._private, self._gas = chain, private, gas
        self._records, self._settings, self._simulator = records, settings, simulator
        self.finality = Finality(chain, settings.confirmations)

    def endpoints(self, is_private: bool) -> ChainReader:
        """Return the only endpoints that may receive a signed transaction."""
        if not is_private:
            return self._chain
        if self._private is None:
            raise InvalidRoutingSettings(
                "this protection needs private submission; set private_endpoints in routing.toml"
            )
        return self._private

    def simulator(self, is_private: bool) -> ChainReader:
        """Return the only endpoints that may simulate a transaction and estimate its gas."""
        receivers = self.endpoints(is_private)
        return self._simulator if is_private and self._simulator else receivers

    def find(self, key: str) -> SignedTransaction | None:
        """What was signed under a key."""
        return self._records.get(f"transactions/{key}", SignedTransaction)

    def gas_wei(self, group: str) -> int:
        """What the transactions with the keys `group/...` have paid for gas."""
        found = (self.find(f"{group}/{n}") for n in self._records.names(f"transactions/{group}"))
        return sum(one.outcome.gas_wei for one in found if one and one.outcome)

    def allowances(self, owner: bytes) -> AbstractAsyncContextManager[None]:
        """The lock to hold from an approval until its use. Errors: `AlreadyRunning`."""
        return self._records.lock(f"allowances/{owner.hex()}", PATIENCE_S)

    async def call(
        self,
        key: str,
        signer: TransactionSigner,
        draft: Draft,
        delivery: Delivery = PUBLIC,
        check: Callable[[], None] = lambda: None,
    ) -> TransactionOutcome:
        """`send` for a call that never changes; `check` may refuse to sign a version.

        Errors: also `TradeFailed`.
        """

        async def prepare() -> Draft:
            check()
            return draft

        outcome = await self.send(key, signer, prepare, delivery)
        if outcome.state != "succeeded":
            raise TradeFailed(outcome.describe())
        return outcome

    async def send(
        self, key: str, signer: TransactionSigner, prepare: Prepare, delivery: Delivery = PUBLIC
    ) -> TransactionOutcome:
        """The outcome of the transaction with this key. `prepare` drafts each version of it.

        Errors: `TradePending`, `AlreadyRunning`, `RecordUnusable`. After any other, such as those
        of `prepare`, nothing was ever sent.
        """
        async with self._records.lock(f"senders/{signer.address.hex()}", PATIENCE_S):
            entry = _OutboxEntry(self, key, signer, prepare, delivery)
            return await entry.outcome(self._settings.retry_s)

    # The steps of `send`, which need its lock

    def store(self, key: str, signed: SignedTransaction) -> None:
        """Record durably what was signed under a key."""
        self._records.put(f"transactions/{key}", signed)

    async def offer(self, signed: SignedTransaction) -> str:
        """Send the newest version, and return the refusal if there is one."""
        try:
            await self.endpoints(signed.is_private).rpc.call(SEND, to_hex(signed.raw))
        except ClientFault as fault:
            return fault.told()[0]
        return ""

    async def draft(
        self,
        key: str,
        sender: bytes,
        draft: Draft,
        delivery: Delivery,
        earlier: SignedTransaction | None,
    ) -> tuple[Fields, SignedTransaction]:
        """Simulate a draft. Return the fields to sign, and a record without any version."""
        call, head = draft.call, await self._chain.head()
        endpoints = self.simulator(delivery.is_private)
        nonce, rival = (earlier.nonce, earlier) if earlier else await self._free_nonce(sender, head)
        tip, fee = await self._fees(delivery.urgency, head, rival)
        estimate = await endpoints.estimate(head, call, sender)
        if estimate > self._settings.limits.gas_max:
            raise GasBeyondLimit(f"the transaction needs {estimate} gas; raise limits.gas_max")
        gas = min(draft.margin(estimate), self._settings.limits.gas_max)
        await self._check_coin(sender, call.value + gas * fee, head)
        gas -= self._claim(sender, nonce, key)  # or two keys could both count one transaction
        fields: Fields = {
            "type": 2,
            "chainId": self._chain.chain_id,
            "nonce": nonce,
            "to": checksum_address(call.to),
            "data": to_hex(call.data),
            "value": call.value,
            "gas": gas,
            TIP: tip,
            FEE: fee,
            "accessList": await access_list(endpoints, head, call, sender),
        }
        empty = SignedTransaction(sender, nonce, head.number, delivery.is_private, draft.expires_s)
        return fields, empty

    def _claim(self, sender: bytes, nonce: int, key: str) -> int:
        """Note that a key signs with a nonce; how many others have done so before it."""
        keys = self._records.get(_nonce_key(sender, nonce), list[str]) or []
        if key not in keys:
            self._records.put(_nonce_key(sender, nonce), keys := [*keys, key])
        return keys.index(key)

    async def _free_nonce(
        self, sender: bytes, head: EvmBlock
    ) -> tuple[int, SignedTransaction | None]:
        """The next nonce, and our expired transaction that may still wait with it."""
        mined = await self._chain.nonce(head, sender)
        for key in reversed(self._records.get(_nonce_key(sender, mined), list[str]) or []):
            if (own := self.find(key)) and own.nonce == mined and own.has_expired(head.time_s):
                if own.is_private:
                    return mined, None
                if await self._is_waiting(own):
                    return mined, own
        pending = await self._chain.rpc.call("eth_getTransactionCount", to_hex(sender), "pending")
        return max(mined, integer(pending)), None

    async def _is_waiting(self, signed: SignedTransaction) -> bool:
        requests = [("eth_getTransactionByHash", to_hex(tx)) for tx in signed.hashes]
        return any(map(any, await self._chain.rpc.ask_each(requests)))

    async def _fees(
        self, urgency: Urgency, head: EvmBlock, rival: SignedTransaction | None
    ) -> tuple[int, int]:
        """The tip and the most for one gas, high enough to replace a `rival`."""
        fees = await self._gas.fees(urgency, head)
        tip, least = fees.tip, fees.base + fees.tip
        if rival is not None:
            tip = max(tip, replacement_fee(rival.tip))
            least = max(fees.base + tip, replacement_fee(rival.fee))
        cap = int(self._settings.limits.fee_gwei_max * GWEI)
        if least > cap:
            raise GasBeyondLimit(f"gas costs {least / GWEI:g} gwei, and {cap / GWEI:g} is allowed")
        return tip, min(max(fees.fee_max, least), cap)

    async def _check_coin(self, sender: bytes, needed: int, head: EvmBlock) -> None:
        held = await self._chain.balance(head, COIN, sender)
        if held < needed:
            raise BalanceTooLow(
                f"{checksum_address(sender)} has {held / 1e18:g} {self._settings.coin}, and needs "
                f"{needed / 1e18:g} with gas; send some there"
            )


class _OutboxEntry:
    """The steps of `evm.sending` for one key of an outbox, and why it is still waited for."""

    def __init__(
        self,
        outbox: Outbox,
        key: str,
        signer: TransactionSigner,
        prepare: Prepare,
        delivery: Delivery,
    ) -> None:
        self._outbox, self._key, self._sender = outbox, key, signer.address
        self._prepare, self._delivery = prepare, delivery
        self._transaction: Transaction[SignedTransaction] = Transaction(
            signer.sign_transaction, self._record, self._broadcast, outbox.find(key)
        )
        self._drafted: SignedTransaction | None = None  # the newest draft, without any version
        self._reason, self._may_outbid = _UNMINED, False
        self._patience, self._deepest = trio.CancelScope(), 0

    async def outcome(self, retry_s: float) -> TransactionOutcome:
        """Sign the transaction unless it is recorded, and follow it. See `Outbox.send`."""
        transaction = self._transaction
        signed = transaction.recorded or await transaction.add_version(await self._draft())
        if signed.outcome is not None:
            return signed.outcome
        self._patience.deadline = trio.current_time() + PATIENCE_S
        with self._patience:
            if outcome := await follow(
                self._confirmed,
                self._resend,
                first_s=0,
                resend_s=retry_s,
                on_wait=lambda: self._delivery.notify(f"{self._name()}: {self._reason}"),
            ):
                self._store(msgspec.structs.replace(transaction.versions, outcome=outcome))
                return outcome
        raise TradePending(f"{self._name()} is still open: {self._reason}")

    async def _confirmed(self, _is_resend_due: bool) -> TransactionOutcome | Pending:
        signed, chain = self._transaction.versions, self._outbox.endpoints(is_private=False)
        try:
            head = await chain.head()
            if outcome := await self._outbox.finality.outcome(signed, head):
                return outcome
            if await chain.nonce(head, signed.sender) > signed.nonce:
                self._reason = "its block is not confirmed yet"
                if head.number > self._deepest:
                    self._deepest = head.number
                    self._patience.deadline = trio.current_time() + PATIENCE_S
            elif signed.has_expired(head.time_s):
                self._reason = "no confirmed block is past its deadline yet"
            else:
                return Pending.RESEND
        except ClientFault as fault:
            self._reason = fault.told()[0]
        return Pending.WAIT

    async def _resend(self) -> None:
        """Outbid only a version that was just sent, and never another program's transaction."""
        versions_max = 1 + RETRIES_MAX if self._may_outbid else 1
        try:
            self._may_outbid = await self._transaction.resend(lambda _: self._draft(), versions_max)
        except ClientFault as fault:
            self._reason, self._may_outbid = fault.told()[0], False

    async def _draft(self) -> Fields:
        draft, earlier = await self._prepare(), self._transaction.recorded
        fields, self._drafted = await self._outbox.draft(
            self._key, self._sender, draft, self._delivery, earlier
        )
        return fields

    def _record(self, earlier: SignedTransaction | None, raw: bytes) -> SignedTransaction:
        assert self._drafted is not None, "each version is drafted before it is signed"
        self._store(signed := (earlier or self._drafted).with_version(raw, self._drafted.expires_s))
        return signed

    async def _broadcast(self, signed: SignedTransaction) -> bool:
        refusal = await self._outbox.offer(signed)
        self._reason = refusal or _UNMINED
        return not is_nonce_taken(refusal)

    def _store(self, signed: SignedTransaction) -> None:
        self._outbox.store(self._key, signed)

    def _name(self) -> str:
        return f"transaction {to_hex(self._transaction.versions.hashes[-1])}"


def _nonce_key(sender: bytes, nonce: int) -> str:
    return f"nonces/{sender.hex()}-{nonce}"
