"""Sends a transaction at most once for each key, and follows it until its outcome is final.

    outcome = await outbox.send("3f2a/1", signer, prepare)

All versions have one nonce, and each is stored before it is sent. No answer to sending counts: only
a confirmed block does, in which the nonce is used or the transaction's deadline has passed.
"""

from collections.abc import Awaitable, Callable
from contextlib import AbstractAsyncContextManager
from dataclasses import dataclass
from typing import Any

import msgspec
import trio

from outcry.client.evm.chain import COIN
from outcry.client.evm.rpc import SEND, integer
from outcry.client.faults import ClientFault
from outcry.client.store import RecordStore
from outcry.evm.refusals import is_nonce_taken
from outcry.evm.sending import FEE, REPLACEMENT_PERCENT, TIP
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
POLL_S_MIN, POLL_S_MAX = 0.02, 2.0
GWEI = 10**9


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

        async def sign(earlier: SignedTransaction | None) -> SignedTransaction:
            signed = await self._sign(key, signer, await prepare(), delivery, earlier)
            self._records.put(f"transactions/{key}", signed)
            return signed

        async with self._records.lock(f"senders/{signer.address.hex()}", PATIENCE_S):
            signed = self.find(key) or await sign(None)
            if signed.outcome is not None:
                return signed.outcome
            signed, outcome = await self._follow(signed, sign, delivery)
            ended = msgspec.structs.replace(signed, outcome=outcome)
            self._records.put(f"transactions/{key}", ended)
            return outcome

    async def _follow(
        self,
        signed: SignedTransaction,
        sign: Callable[[SignedTransaction], Awaitable[SignedTransaction]],
        delivery: Delivery,
    ) -> tuple[SignedTransaction, TransactionOutcome]:
        reason, pause_s, may_outbid = "no block has it yet", POLL_S_MIN, False
        offer_at, deepest = trio.current_time(), 0
        with trio.move_on_after(PATIENCE_S) as patience:
            while True:
                try:
                    head = await self._chain.head()
                    if outcome := await self.finality.outcome(signed, head):
                        return signed, outcome
                    if await self._chain.nonce(head, signed.sender) > signed.nonce:
                        reason = "its block is not confirmed yet"
                        if head.number > deepest:
                            deepest = head.number
                            patience.deadline = trio.current_time() + PATIENCE_S
                    elif signed.has_expired(head.time_s):
                        reason = "no confirmed block is past its deadline yet"
                    elif trio.current_time() >= offer_at:
                        offer_at = trio.current_time() + self._settings.retry_s
                        if may_outbid and len(signed.versions) <= RETRIES_MAX:
                            may_outbid = False  # if this fails, the last version is sent again
                            signed = await sign(signed)
                        refusal = await self._offer(signed)
                        may_outbid = not is_nonce_taken(refusal)  # never another program's
                        reason = refusal or "no block has it yet"
                except ClientFault as fault:
                    reason = fault.told()[0]
                delivery.notify(f"transaction {to_hex(signed.hashes[-1])}: {reason}")
                await trio.sleep(pause_s)
                pause_s = min(2 * pause_s, POLL_S_MAX, self._settings.retry_s)
        raise TradePending(f"transaction {to_hex(signed.hashes[-1])} is still open: {reason}")

    async def _offer(self, signed: SignedTransaction) -> str:
        """Send the newest version; the refusal, if there is one."""
        try:
            await self.endpoints(signed.is_private).rpc.call(SEND, to_hex(signed.versions[-1]))
        except ClientFault as fault:
            return fault.told()[0]
        return ""

    async def _sign(
        self,
        key: str,
        signer: TransactionSigner,
        draft: Draft,
        delivery: Delivery,
        earlier: SignedTransaction | None,
    ) -> SignedTransaction:
        """Simulate a draft, and sign it as the first version or as the one after `earlier`."""
        sender, call, head = signer.address, draft.call, await self._chain.head()
        endpoints = self.simulator(delivery.is_private)
        nonce, rival = (earlier.nonce, earlier) if earlier else await self._free_nonce(sender, head)
        tip, fee = await self._fees(delivery.urgency, head, rival)
        estimate = await endpoints.estimate(head, call, sender)
        if estimate > self._settings.limits.gas_max:
            raise GasBeyondLimit(f"the transaction needs {estimate} gas; raise limits.gas_max")
        gas = min(draft.margin(estimate), self._settings.limits.gas_max)
        await self._check_coin(sender, call.value + gas * fee, head)
        gas -= self._claim(sender, nonce, key)  # or two keys could both count one transaction
        fields: dict[str, Any] = {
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
        raw = await signer.sign_transaction(fields)
        first = SignedTransaction(sender, nonce, head.number, delivery.is_private, draft.expires_s)
        return (earlier or first).with_version(raw, tip, fee, draft.expires_s)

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
            tip = max(tip, rival.tip * REPLACEMENT_PERCENT // 100 + 1)
            least = max(fees.base + tip, rival.fee * REPLACEMENT_PERCENT // 100 + 1)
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


def _nonce_key(sender: bytes, nonce: int) -> str:
    return f"nonces/{sender.hex()}-{nonce}"
