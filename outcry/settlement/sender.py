"""One key's transactions: nonces, fees, signing, sending, receipts. Synchronous, for threads.

One lock covers everything from taking a nonce to handing the signed bytes to an endpoint, so
transactions reach the chain in the order of their nonces, and none is skipped.
`evm.sending` has the rules.
"""

import threading
from collections import deque
from collections.abc import Awaitable, Callable, Coroutine, Sequence
from functools import partial
from typing import Any, TypeVar, cast

import msgspec
import structlog
import trio
from web3.exceptions import ContractLogicError, Web3RPCError
from web3.types import RPCEndpoint, TxParams

from outcry.evm import sending
from outcry.evm.account import Mined, Request, SendingAccount
from outcry.evm.refusals import is_nonce_taken
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.gas import PROBE_GAS_PRAGUE, gas_limit, probe
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.faults import (
    ChainFault,
    ChainUnreachable,
    TransactionRefused,
    TransactionReplaced,
    TransactionReverted,
    TransactionUnmined,
)
from outcry.settlement.reading import RpcRefused, ask, integer
from outcry.settlement.signing import LocalKey, TransactionKey, signed

log = structlog.get_logger(__name__)

TIP_WEI_MAX = 50 * 10**9
REPLACE_AFTER_S = 20.0  # no receipt so long: sent again with a higher fee
REPLACEMENTS_MAX = 3
GIVEN_UP_ITEMS_MAX = 256  # those with higher nonces are not outbid
INHERITED_ITEMS_MAX = 16  # stuck transactions from before a restart; older ones are not outbid
SUBMITTED_ITEMS_MAX = 256  # an endpoint that lags by more could take a new one for an old one
OUTBID_TIMES_MAX = 4  # a transaction that offers more times today's fee is not stuck for its price

_REVERT_PREFIX = "execution reverted"

T = TypeVar("T")
Run = Callable[[Callable[[], Any]], Awaitable[Any]]  # does blocking work, and returns its result


class Receipt(msgspec.Struct, frozen=True):
    """A transaction that succeeded; `contract` is the 20-byte address that it created."""

    tx: bytes
    gas: int
    block: int
    contract: bytes | None = None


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


Keep = Callable[[Sent], None]  # stores a transaction durably, before any endpoint has it


def reason_of(error: ContractLogicError) -> str:
    """The contract's own words, empty when it gave none."""
    text = str(error.message or "")
    return text.removeprefix(_REVERT_PREFIX).removeprefix(":").strip()


class _Account(SendingAccount):
    """An account at blocking endpoints, whose requests `run` carries out."""

    def __init__(self, address: bytes, endpoints: Endpoints, run: Run) -> None:
        super().__init__(checksum_address(address))
        self._endpoints = endpoints
        self._run = run

    async def block_gas(self) -> int:
        block = await self._call("eth_getBlockByNumber", "latest", False)
        return self._integer(block.get("gasLimit") if isinstance(block, dict) else None)

    async def _call(self, method: str, *params: Any) -> Any:
        answer = await self._run(partial(self._endpoints.make_request, RPCEndpoint(method), params))
        if "error" in answer:
            raise TransactionRefused(f"the endpoint refuses {method}: {answer['error']['message']}")
        return answer["result"]

    async def _call_each(self, *requests: Request) -> list[list[Any]]:
        questions = [(method, params) for method, *params in requests]
        try:
            return list(await self._run(partial(self._endpoints.answers_together, questions)))
        except ChainFault as fault:
            log.info("no_answer", method=requests[0][0], fault=fault.sentence)
            return []

    def _integer(self, value: Any) -> int:
        return integer(value if isinstance(value, str) else "")

    def _too_dear(self, wei: int) -> TransactionRefused:
        return TransactionRefused(f"gas costs {wei} wei; wait until the chain is less busy")


async def _in_this_thread(work: Callable[[], T]) -> T:
    return work()


def _result(steps: Coroutine[Any, Any, T]) -> T:
    """The result of a coroutine that works `_in_this_thread`, and so needs no event loop."""
    try:
        steps.send(None)
    except StopIteration as end:
        return cast(T, end.value)
    raise RuntimeError("the coroutine needs an event loop")


class Sender:
    """Sends one account's transactions on one chain, and manages its nonces.

    If it `is_sole_sender`, pending transactions that it does not know are from before a restart.
    """

    def __init__(
        self,
        endpoints: Endpoints,
        key: bytes | TransactionKey,
        chain_id: int,
        *,
        is_sole_sender: bool = False,
    ) -> None:
        self._endpoints = endpoints
        self._web3 = endpoints.web3()
        self._key = LocalKey(key) if isinstance(key, bytes) else key
        self._chain_id = chain_id
        self._lock = threading.Lock()
        self._account = _Account(self.address, endpoints, _in_this_thread)
        self._next_nonce = 0  # after ours, which endpoints may not count yet; 0: as they say
        self._first_nonce = None if is_sole_sender else 0  # lower ones are from before a restart
        self._given_up: dict[int, dict[str, Any]] = {}  # fields, by nonce
        self._submitted: deque[bytes] = deque(maxlen=SUBMITTED_ITEMS_MAX)  # hashes
        self.sent = 0
        self.resyncs = 0
        self.replaced = 0

    @property
    def address(self) -> bytes:
        """Whose transactions these are."""
        return self._key.address

    def submit(
        self, to: bytes | None, data: bytes, value: int = 0, gas: int = 0, keep: Keep | None = None
    ) -> Sent:
        """Sign and send one transaction; `to` None creates a contract, `gas` 0 has it estimated.

        Errors: `TransactionReverted` before anything is sent, `TransactionRefused`,
        `ChainUnreachable`, and those of `keep`. After any of them it was not sent.
        """
        fields = self._fields(Call(to, data, value, gas))

        async def draft(attempt: int) -> sending.Fields:
            nonce, fees = self._nonce(), self._fees()
            if attempt == 0 and self._given_up:
                nonce, fees = self._take_over(nonce, fees)
            return {**fields, "nonce": nonce, **fees}

        def resync(_: Sent) -> None:
            self.resyncs += 1
            self._next_nonce = 0

        with self._lock:
            try:
                sent = _result(self._transaction(keep).submit(draft, resync))
            except sending.NonceTaken:
                raise TransactionRefused(
                    "another process uses the same key; give each its own"
                ) from None
            nonce = sent.fields["nonce"]
            self._submitted.append(sent.hashes[0])
            self._given_up.pop(nonce, None)
            self._next_nonce = max(self._next_nonce, nonce + 1)
            if self._first_nonce is None:
                self._first_nonce = nonce
            self.sent += 1
        return sent

    def gas_of(self, call: Call) -> int:
        """What a transaction would take, with some room. Errors: `TransactionReverted`,
        `TransactionRefused`, `ChainUnreachable`."""
        return call.gas or gas_limit(self.estimate(call))

    def estimate(self, call: Call) -> int:
        """The endpoint's estimate of a transaction's gas. Errors: those of `gas_of`."""
        question = {**_message(call), "from": checksum_address(self.address)}
        try:
            return self._web3.eth.estimate_gas(_params(question))
        except ContractLogicError as error:
            # web3 takes any error whose `data` is null for a revert.
            if error.data is None and "revert" not in str(error.message).lower():
                raise TransactionRefused(str(error.message)) from None
            raise TransactionReverted(reason_of(error)) from None
        except Web3RPCError as error:
            raise TransactionRefused(str(error.message)) from None

    def probe_gas(self) -> int:
        """The gas of a new account with one word of storage; Prague's if this account may not
        create contracts. Errors: `ChainUnreachable`."""
        try:
            return self.estimate(Call(None, probe()))
        except (TransactionRefused, TransactionReverted) as fault:
            log.info("probe_refused", fault=fault.sentence)
            return PROBE_GAS_PRAGUE

    def block_gas(self) -> int:
        """The gas limit of the newest block. Errors: `TransactionRefused`, `ChainUnreachable`."""
        return _result(self._account.block_gas())

    def next_nonce(self) -> int:
        """The nonce of this account's next transaction, as the chain says now."""
        with self._lock:
            self._next_nonce = 0
            return self._nonce()

    def has_inherited(self) -> bool:
        """Whether transactions from before a restart are pending, and were not given up."""
        with self._lock:
            first = self._nonce() if self._first_nonce is None else self._first_nonce
        return first > 0 and _result(self._account.mined_count()) < first

    def sign(self, calls: Sequence[Call], nonce: int) -> list[Sent]:
        """Sign transactions whose nonces follow each other from `nonce` on, and send nothing.

        Errors: `TransactionReverted`, `TransactionRefused`, `ChainUnreachable`.
        """
        fees = self._fees()
        return [
            _with_version(None, self._sign({**self._fields(call), "nonce": nonce + place, **fees}))
            for place, call in enumerate(calls)
        ]

    def send(self, signed: Sent) -> bool:
        """Send what was signed before, if the chain has not got it; False if its nonce was used
        for something else. Errors: `TransactionRefused`, `ChainUnreachable`."""
        with self._lock:
            self._next_nonce = 0  # others were signed for what follows, too
            return _result(self._account.is_known(signed.hashes)) or self._broadcast(signed)

    def give_up(self, sent: Sent) -> None:
        """Let the next transaction take the place of one that nobody mined.

        Otherwise it, and all after it, would wait for the one that got lost or pays too little.
        A sole sender also gives up those from before a restart, behind which it may wait.
        """
        with self._lock:
            self._next_nonce = 0
            self._given_up[sent.fields["nonce"]] = sent.fields
            if first := self._first_nonce:  # `_take_over` forgets those that were mined
                earlier = range(max(0, first - INHERITED_ITEMS_MAX), first)
                self._given_up |= dict.fromkeys(earlier, sent.fields)
                self._first_nonce = 0
            if len(self._given_up) > GIVEN_UP_ITEMS_MAX:
                del self._given_up[max(self._given_up)]

    def receipt(self, sent: Sent) -> Receipt | None:
        """The receipt of whichever version was mined, None while no endpoint tells of one.

        Errors: `TransactionReverted`.
        """
        found = _result(self._account.mined(sent.hashes[::-1]))
        return None if found is None else _result(self._receipt(sent, found, _in_this_thread))

    async def outcome(
        self, sent: Sent, run: Run, turn: trio.Lock, keep: Keep | None = None
    ) -> Receipt:
        """Wait for the receipt of `sent`, and replace it if it is stuck.

        `run` works in a thread; a task that sends holds `turn`. No endpoint's error ends the wait.
        Errors: `TransactionReverted`, `TransactionReplaced`, `TransactionUnmined`.
        """
        transaction = self._transaction(keep, sent)

        async def resend() -> None:
            try:
                async with turn:
                    await run(partial(self._replace, transaction))
            except ChainFault as fault:
                log.info("nothing_told", code=fault.code, fault=fault.sentence)

        try:
            found = await _Account(self.address, self._endpoints, run).wait(
                sent.fields["nonce"],
                lambda: transaction.versions.hashes[::-1],
                resend,
                resend_s=REPLACE_AFTER_S,
                replaced_s=REPLACE_AFTER_S,
            )
        except sending.NonceTaken:
            raise TransactionReplaced(transaction.versions.hashes[-1]) from None
        sent = transaction.versions
        if found is None:
            await run(partial(self.give_up, sent))
            raise TransactionUnmined(sent.hashes[-1], sending.RECEIPT_DEADLINE_S)
        return await self._receipt(sent, found, run)

    async def _receipt(self, sent: Sent, mined: Mined, run: Run) -> Receipt:
        tx, found = mined
        block = integer(found["blockNumber"])
        if integer(found["status"]) != 1:
            raise TransactionReverted(await run(partial(self._reason, sent, block)))
        created = None if "to" in sent.fields else found.get("contractAddress")
        contract = bytes.fromhex(created[2:]) if created else None
        return Receipt(tx, integer(found["gasUsed"]), block, contract)

    def _fields(self, call: Call) -> dict[str, Any]:
        return {**_message(call), "gas": self.gas_of(call)}

    def _fees(self) -> dict[str, int]:
        return _result(self._account.fees(TIP_WEI_MAX))

    def _nonce(self) -> int:
        """The next free nonce. The chain is asked each time: if another process had sent the same
        bytes with our key, they would pass for this transaction."""
        free = _result(self._account.pending_count())
        if free > self._next_nonce > 0:
            self.resyncs += 1
        return max(free, self._next_nonce)

    def _take_over(self, free: int, fees: dict[str, int]) -> tuple[int, dict[str, int]]:
        """Nonce and fees that replace the first given-up transaction, if one is still unmined."""
        mined = _result(self._account.mined_count())
        self._given_up = {nonce: one for nonce, one in self._given_up.items() if nonce >= mined}
        nonce = min([free, *self._given_up])
        stuck = self._given_up.get(nonce)
        if stuck is None or stuck[sending.FEE] > OUTBID_TIMES_MAX * fees[sending.FEE]:
            return nonce, fees
        return nonce, sending.outbid(stuck, fees)

    def _transaction(
        self, keep: Keep | None, sent: Sent | None = None
    ) -> sending.Transaction[Sent]:
        """Begin a transaction, or continue `sent`. Its steps block, and need the lock."""

        def record(earlier: Sent | None, raw: bytes) -> Sent:
            versions = _with_version(earlier, raw)
            if keep is not None:
                keep(versions)
            return versions

        async def broadcast(versions: Sent) -> bool:
            return self._broadcast(versions)

        return sending.Transaction(self._sign_new, record, broadcast, sent)

    def _replace(self, transaction: sending.Transaction[Sent]) -> None:
        """Send a transaction again with a higher fee, in case it got stuck or lost."""

        async def raise_fees(newest: sending.Fields) -> sending.Fields:
            return sending.outbid(newest, self._fees())

        with self._lock:
            before = transaction.versions
            _result(transaction.resend(raise_fees, 1 + REPLACEMENTS_MAX))
            self.replaced += transaction.versions is not before

    def _sign(self, fields: sending.Fields) -> bytes:
        return signed(fields, self._chain_id, self._key)

    async def _sign_new(self, fields: sending.Fields) -> bytes:
        """Sign a transaction that differs from the earlier ones, if only by its gas limit. With a
        stale nonce, the receipt of an equal payment would pass for its own."""
        while keccak(raw := self._sign(fields)) in self._submitted:
            fields = fields | {"gas": fields["gas"] + 1}
        return raw

    def _broadcast(self, sent: Sent) -> bool:
        """Whether the chain has it now, or may have it; False when the nonce is not the next one.

        Errors: `TransactionRefused`, `ChainUnreachable`: then it surely has not.
        """
        unanswered = self._endpoints.unanswered_sends
        fault: ChainFault
        try:
            ask(self._web3, "eth_sendRawTransaction", ["0x" + sent.raw.hex()], Any)
        except RpcRefused as refusal:
            fault = TransactionRefused(str(refusal))
            # If an endpoint failed after taking it, this very transaction has used the nonce.
            was_unanswered = self._endpoints.unanswered_sends > unanswered
            is_unsure = was_unanswered and is_nonce_taken(str(refusal))
        except ChainUnreachable as unreachable:
            fault, is_unsure = unreachable, unreachable.may_have_arrived
        else:
            return True
        try:
            if not _result(
                self._account.may_be_mined(fault, sent.hashes, may_have_arrived=is_unsure)
            ):
                return False
        except ChainFault:
            self._next_nonce = 0
            raise
        log.info("transaction_may_have_arrived", fault=fault.sentence)
        return True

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


def _with_version(earlier: Sent | None, raw: bytes) -> Sent:
    fields = sending.fields_of(raw)
    del fields["chainId"]  # stored records do not have it
    return Sent(fields, raw, [*(earlier.hashes if earlier else ()), keccak(raw)])


def _message(call: Call) -> dict[str, Any]:
    fields: dict[str, Any] = {"data": "0x" + call.data.hex(), "value": call.value}
    if call.to is not None:
        fields["to"] = checksum_address(call.to)
    return fields


def _params(fields: dict[str, Any]) -> TxParams:
    return cast(TxParams, fields)
