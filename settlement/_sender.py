"""One key's transactions: nonces, fees, signing, sending, receipts. Synchronous, for threads.

One lock covers everything from taking a nonce to handing the signed bytes to an endpoint, so
transactions reach the chain in the order of their nonces, and none is skipped.

An endpoint may take a transaction and say something else, or nothing. So once one may have been
sent, only its receipt decides, or another one that was mined with its nonce.
"""

import threading
from collections.abc import Sequence
from typing import Any, cast

import msgspec
import structlog
from web3.exceptions import ContractLogicError, Web3RPCError
from web3.types import TxParams

from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.refusals import is_known, is_nonce_taken
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement._endpoints import Endpoints
from outcry.settlement._reading import RpcRefused, ask, integer
from outcry.settlement._signing import LocalKey, TransactionKey, signed
from outcry.settlement.faults import (
    ChainFault,
    ChainUnreachable,
    TransactionRefused,
    TransactionReverted,
)

log = structlog.get_logger(__name__)

NONCE_ATTEMPTS_MAX = 4  # another process with our key took the nonce each time: refused
GAS_MARGIN_PERCENT = 25  # over the estimate, because the state moves until the block
TIP_WEI_MAX = 50 * 10**9
FEE_WEI_MAX = 2_000 * 10**9  # per gas; a dearer chain refuses us rather than emptying the account
REPLACEMENT_PERCENT = 125  # nodes ask for 10% more; this leaves the market some room
REPLACEMENTS_MAX = 3

_REVERT_PREFIX = "execution reverted"


class Receipt(msgspec.Struct, frozen=True):
    """A transaction that succeeded; `contract` is the 20-byte address that it created."""

    tx: bytes
    gas: int
    block: int
    contract: bytes | None = None


class _Mined(msgspec.Struct, rename="camel"):
    """A receipt as endpoints give it."""

    status: str
    gas_used: str
    block_number: str
    contract_address: str | None = None


class _Priced(msgspec.Struct, rename="camel"):
    """What a block says of the price of gas; chains differ in everything else."""

    base_fee_per_gas: str


class Call(msgspec.Struct, frozen=True):
    """A transaction to be made; `to` None creates a contract, `gas` 0 has it estimated."""

    to: bytes | None
    data: bytes
    value: int = 0
    gas: int = 0


class Sent(msgspec.Struct, frozen=True):
    """A transaction on its way; `hashes` holds it and its replacements, newest last."""

    fields: dict[str, Any]
    raw: bytes
    hashes: list[bytes]


def reason_of(error: ContractLogicError) -> str:
    """The contract's own words, empty when it gave none."""
    text = str(error.message or "")
    return text.removeprefix(_REVERT_PREFIX).removeprefix(":").strip()


class Sender:
    """The owner of one account's nonces on one chain."""

    def __init__(self, endpoints: Endpoints, key: bytes | TransactionKey, chain_id: int) -> None:
        self._endpoints = endpoints
        self._web3 = endpoints.web3()
        self._key = LocalKey(key) if isinstance(key, bytes) else key
        self._chain_id = chain_id
        self._lock = threading.Lock()
        self._next_nonce: int | None = None
        self.sent = 0
        self.resyncs = 0
        self.replaced = 0

    @property
    def address(self) -> bytes:
        """Whose transactions these are."""
        return self._key.address

    def submit(self, to: bytes | None, data: bytes, value: int = 0, gas: int = 0) -> Sent:
        """Sign and send one transaction; `to` None creates a contract, `gas` 0 has it estimated.

        Errors: `TransactionReverted` before anything is sent, `TransactionRefused`,
        `ChainUnreachable`. After any of them it was not sent.
        """
        fields = self._fields(Call(to, data, value, gas))
        with self._lock:
            for _ in range(NONCE_ATTEMPTS_MAX):
                sent = self._sign({**fields, "nonce": self._nonce(), **self._fees()}, [])
                if self._broadcast(sent):
                    self._next_nonce = sent.fields["nonce"] + 1
                    self.sent += 1
                    return sent
                self.resyncs += 1
                self._next_nonce = None
        raise TransactionRefused("another process uses the same key; give each its own")

    def gas_of(self, call: Call) -> int:
        """What a transaction would take, with some room. Errors: `TransactionReverted`,
        `TransactionRefused`, `ChainUnreachable`."""
        return int(self._fields(call)["gas"])

    def next_nonce(self) -> int:
        """The nonce of this account's next transaction, as the chain says now."""
        with self._lock:
            self._next_nonce = None
            return self._nonce()

    def sign(self, calls: Sequence[Call], nonce: int) -> list[Sent]:
        """Sign transactions whose nonces follow each other from `nonce` on, and send nothing.

        Errors: `TransactionReverted`, `TransactionRefused`, `ChainUnreachable`.
        """
        fees = self._fees()
        return [
            self._sign({**self._fields(call), "nonce": nonce + place, **fees}, [])
            for place, call in enumerate(calls)
        ]

    def send(self, signed: Sent) -> bool:
        """Send what was signed before, if the chain has not got it; False if its nonce was used
        for something else. Errors: `TransactionRefused`, `ChainUnreachable`."""
        with self._lock:
            self._next_nonce = None  # others were signed for what follows, too
            return self._is_known(signed) or self._broadcast(signed) or self._is_known(signed)

    def replace(self, sent: Sent) -> Sent:
        """Send it again with the same nonce and a higher fee, in case it got stuck or lost.

        Effects: none once it was replaced `REPLACEMENTS_MAX` times, or its nonce is used.
        """
        if len(sent.hashes) > REPLACEMENTS_MAX:
            return sent
        fees = {  # by today's price, if that has risen further
            name: min(max(sent.fields[name] * REPLACEMENT_PERCENT // 100, today), FEE_WEI_MAX)
            for name, today in self._fees().items()
        }
        with self._lock:
            again = self._sign({**sent.fields, **fees}, sent.hashes)
            self._broadcast(again)
            self.replaced += 1
        return again

    def give_up(self, sent: Sent) -> None:
        """Let the next transaction take the place of one that nobody mined.

        Otherwise it, and all after it, would wait for the one that got lost or pays too little.
        """
        with self._lock:
            self._next_nonce = sent.fields["nonce"]

    def receipt(self, sent: Sent) -> Receipt | None:
        """The receipt of whichever version was mined, None while no endpoint tells of one.

        Errors: `TransactionReverted`.
        """
        for tx in reversed(sent.hashes):
            for told in self._told("eth_getTransactionReceipt", "0x" + tx.hex()):
                try:
                    found = msgspec.convert(told, _Mined)
                except msgspec.ValidationError:  # none yet, or nonsense
                    continue
                block = integer(found.block_number)
                if integer(found.status) != 1:
                    raise TransactionReverted(self._reason(sent, block))
                created = found.contract_address
                contract = bytes.fromhex(created[2:]) if created else None
                return Receipt(tx, integer(found.gas_used), block, contract)
        return None

    def is_nonce_used(self, sent: Sent) -> bool:
        """Whether a transaction with its nonce was mined, be it this one or another."""
        owner = checksum_address(self.address)
        counts = self._told("eth_getTransactionCount", owner, "latest")
        return any(integer(str(count)) > sent.fields["nonce"] for count in counts)

    def is_replaced(self, sent: Sent) -> bool:
        """Whether an endpoint says both that its nonce is used, and that it has no version of it.

        One that tells nothing of transactions, as while it makes its index, says neither.
        Errors: `ChainUnreachable`.
        """
        counted = "eth_getTransactionCount", [checksum_address(self.address), "latest"]
        asked = [("eth_getTransactionByHash", ["0x" + tx.hex()]) for tx in sent.hashes]
        told = self._endpoints.answers_together([counted, *asked])
        if any(any(found) for _, *found in told):
            return False
        return any(integer(str(count)) > sent.fields["nonce"] for count, *_ in told)

    def _told(self, method: str, *params: Any) -> list[Any]:
        """What endpoints say; an error of theirs is silence, not an answer."""
        try:
            return self._endpoints.answers(method, list(params))
        except ChainFault as fault:
            log.info("no_answer", method=method, fault=fault.sentence)
            return []

    def _fields(self, call: Call) -> dict[str, Any]:
        fields: dict[str, Any] = {"data": "0x" + call.data.hex(), "value": call.value}
        if call.to is not None:
            fields["to"] = checksum_address(call.to)
        return {**fields, "gas": call.gas or self._gas(fields)}

    def _gas(self, fields: dict[str, Any]) -> int:
        question = {**fields, "from": checksum_address(self.address)}
        try:
            estimate = self._web3.eth.estimate_gas(_params(question))
        except ContractLogicError as error:
            raise TransactionReverted(reason_of(error)) from None
        except Web3RPCError as error:
            raise TransactionRefused(str(error.message)) from None
        return estimate * (100 + GAS_MARGIN_PERCENT) // 100

    def _fees(self) -> dict[str, int]:
        try:
            block = ask(self._web3, "eth_getBlockByNumber", ["latest", False], _Priced)
            tip = integer(ask(self._web3, "eth_maxPriorityFeePerGas", [], str))
        except RpcRefused as refusal:
            raise TransactionRefused(
                f"the endpoint does not say what gas costs: {refusal}"
            ) from None
        base, tip = integer(block.base_fee_per_gas), min(tip, TIP_WEI_MAX)
        if base + tip > FEE_WEI_MAX:
            raise TransactionRefused(f"gas costs {base} wei; wait until the chain is less busy")
        return {"maxPriorityFeePerGas": tip, "maxFeePerGas": min(2 * base + tip, FEE_WEI_MAX)}

    def _nonce(self) -> int:
        if self._next_nonce is None:
            address = self._web3.to_checksum_address(self.address)
            self._next_nonce = self._web3.eth.get_transaction_count(address, "pending")
        return self._next_nonce

    def _sign(self, fields: dict[str, Any], hashes: list[bytes]) -> Sent:
        raw = signed(fields, self._chain_id, self._key)
        return Sent(fields, raw, [*hashes, keccak(raw)])

    def _broadcast(self, sent: Sent) -> bool:
        """Whether the chain has it now, or may have it; False when the nonce is not the next one.

        Errors: `TransactionRefused`, `ChainUnreachable`: then it surely has not.
        """
        failures = self._endpoints.failures
        try:
            ask(self._web3, "eth_sendRawTransaction", ["0x" + sent.raw.hex()], Any)
        except RpcRefused as refusal:
            words = str(refusal)
        except ChainUnreachable as fault:
            if fault.may_have_arrived:
                log.info("transaction_may_have_arrived", fault=fault.sentence)
                return True
            self._next_nonce = None
            raise
        else:
            return True
        has_failed = self._endpoints.failures > failures
        if is_known(words):
            # Ours, if an endpoint failed after taking it. If none did, another process with our
            # key sent the very same bytes, and this transaction is still to be made.
            return len(sent.hashes) > 1 or has_failed
        if is_nonce_taken(words):
            return has_failed and self._is_known(sent)
        if self._is_known(sent):  # it was taken, and something else was said
            return True
        self._next_nonce = None
        raise TransactionRefused(words)

    def _is_known(self, sent: Sent) -> bool:
        return any(
            any(self._told("eth_getTransactionByHash", "0x" + tx.hex())) for tx in sent.hashes
        )

    def _reason(self, sent: Sent, block: int) -> str:
        kept = ("to", "data", "value")
        question = {name: field for name, field in sent.fields.items() if name in kept}
        question["from"] = checksum_address(self.address)
        try:
            self._web3.eth.call(_params(question), block)
        except ContractLogicError as error:
            return reason_of(error)
        except (Web3RPCError, ChainFault) as error:
            log.info("revert_reason_unknown", fault=str(error))
        return ""


def _params(fields: dict[str, Any]) -> TxParams:
    return cast(TxParams, fields)
