"""Endpoints, contracts by their ABI, and transactions that happen once across a kill."""

import re
from collections.abc import Sequence
from functools import cache, partial
from pathlib import Path
from typing import Any, NamedTuple, cast

import trio
from eth_utils.abi import get_abi_output_types
from web3 import Web3

from outcry.evm.needs import EndpointCheck, Need
from outcry.features.states.settlement.faults import StateCallUnfunded, StateRecordUnusable, refusal
from outcry.primitives.amounts import COIN_DECIMALS, format_units
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.runtime.closing import Closing
from outcry.primitives.runtime.records import RecordFolder
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Call, artifacts
from outcry.settlement.deploying.discovery import token_metadata
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.faults import (
    ChainContradiction,
    ChainUnreachable,
    ReadOnlyChain,
    TransactionRefused,
    TransactionReplaced,
    TransactionReverted,
)
from outcry.settlement.reading import (
    BlockId,
    RpcRefused,
    ask,
    decoded,
    integer,
    read_balance,
    read_block,
)
from outcry.settlement.sender import Receipt, Sender, Sent
from outcry.settlement.signing import TransactionKey

COIN = bytes(20)  # in place of a token's contract


class StateCall(NamedTuple):
    """A transaction to be sent. It `takes` so much of the token with this address by allowance."""

    to: bytes | None
    data: bytes
    value: int = 0
    takes: tuple[bytes, int] | None = None
    gas: int = 0  # 0 has it estimated


class BoundContract(NamedTuple):
    """The contract at `address`, with the functions of the artifact `name`."""

    web3: Web3
    name: str
    address: bytes

    def call(
        self, function: str, *arguments: Any, value: int = 0, takes: tuple[bytes, int] | None = None
    ) -> StateCall:
        """The call of a function."""
        data = artifacts.load(self.name).calldata(function, *arguments)
        return StateCall(self.address, data, value, takes)

    def read(self, function: str, *arguments: Any, at: BlockId | None = None) -> Any:
        """What a view returns, with addresses as bytes. Errors: `ChainFault`."""
        data = self.call(function, *arguments).data
        question = {"to": "0x" + self.address.hex(), "data": "0x" + data.hex()}
        try:
            answer = ask(self.web3, "eth_call", [question, at.exactly if at else "latest"], str)
        except RpcRefused as fault:
            raise ChainContradiction(f"{self.name} does not answer {function}: {fault}") from None
        found = _with_bytes(decoded(_outputs(self.name, function), answer))
        return found if len(found) > 1 else found[0]


@cache
def _outputs(name: str, function: str) -> list[str]:
    (declared,) = (item for item in artifacts.load(name).abi if item.get("name") == function)
    return get_abi_output_types(cast(Any, declared))


def _with_bytes(value: Any) -> Any:
    if isinstance(value, tuple):
        return tuple(map(_with_bytes, value))
    return bytes.fromhex(value[2:]) if isinstance(value, str) else value


class EvmConnection(Closing):
    """The endpoints of one chain, and the key that pays, if any. Several threads may use it."""

    def __init__(
        self,
        endpoints: Sequence[str],
        key: bytes | TransactionKey | None = None,
        chain_id: int | None = None,
    ) -> None:
        """Without `chain_id`, an endpoint is asked for it. Errors: `ChainFault`."""
        self.chain_id = chain_id or _chain_id(endpoints)
        self._endpoints = Endpoints(endpoints, self.chain_id)
        self.web3 = self._endpoints.web3()
        self._sender: Sender | None = None
        if key:
            self._sender = Sender(self._endpoints, key, self.chain_id)

    def share_sender(self, sender: Sender) -> None:
        """Pay with another connection's account and nonces."""
        self._sender = sender

    def close(self) -> None:
        """Close the connections."""
        self._endpoints.close()

    @property
    def sender(self) -> Sender:
        """The account that pays. Errors: `ReadOnlyChain`."""
        if self._sender is None:
            raise ReadOnlyChain
        return self._sender

    def check_endpoints(self, needs: Sequence[Need]) -> EndpointCheck:
        """Test whether each endpoint has the capabilities that the caller needs."""
        return self._endpoints.check(needs)

    def head(self) -> BlockId:
        """The newest block."""
        return read_block(self.web3)

    def erc20(self, token: bytes) -> BoundContract:
        """A token's contract."""
        return BoundContract(self.web3, "TestToken", token)

    def decimals(self, token: bytes) -> int:
        """The decimals of a token or the `COIN` on the chain."""
        return COIN_DECIMALS if token == COIN else int(self.erc20(token).read("decimals"))

    def balance(self, token: bytes, holder: bytes) -> int:
        """What an address has of a token or the `COIN`, in its smallest unit."""
        if token == COIN:
            return read_balance(self.web3, checksum_address(holder))
        return int(self.erc20(token).read("balanceOf", holder))

    def send(self, call: StateCall, once: Path | None = None) -> Receipt:
        """Allow what the call takes, send it, and wait until it is mined.

        While the file `once` exists, a repetition gives the first transaction's receipt: remove
        it when you have noted the result. If the transaction has surely failed, it is gone.
        Errors: `TransactionReverted`, `StateRecordUnusable`, any other `ChainFault`.
        """
        return self.send_recorded(call, *_record_in(once))

    def send_recorded(self, call: StateCall, records: RecordFolder, key: str) -> Receipt:
        """Send a call as `send` does, but keep its record under a key of the given store."""
        sent, keep = _recorded(records, key, call), partial(records.put, key)
        if sent is None and call.to and call.takes:
            self.allow(call.to, *call.takes)
        try:
            if sent is None:
                sent = self.sender.submit(call.to, call.data, call.value, call.gas, keep)
            else:
                self.sender.send(sent)
            return self.sender.receipt(sent) or trio.run(
                self.sender.outcome, sent, trio.to_thread.run_sync, trio.Lock(), keep
            )
        except TransactionReverted as fault:
            records.remove(key)
            raise refusal(fault.reason) from None
        except TransactionReplaced:
            records.remove(key)
            raise
        except (TransactionRefused, ChainUnreachable):
            if sent is None:  # no endpoint has ever had it
                records.remove(key)
            raise

    def gas_of(self, call: StateCall) -> int:
        """The gas for a call without coin. Errors: `TransactionReverted` also if none suffices."""
        try:
            return self.sender.gas_of(Call(call.to, call.data))
        except TransactionRefused as fault:
            if re.search("out ?of ?gas|gas required exceeds", fault.sentence.lower()):
                raise TransactionReverted("it runs out of gas") from None
            raise

    def allow(self, spender: bytes, token: bytes, amount: int) -> None:
        """Let a contract take so much. Errors: `StateCallUnfunded`, and those of `send`."""
        owner, erc20 = self.sender.address, self.erc20(token)
        if (held := self.balance(token, owner)) < amount:
            symbol, decimals = token_metadata(self.web3, address := checksum_address(token))
            raise StateCallUnfunded(
                f"this takes {format_units(amount, decimals)} {symbol or 'tokens'} ({address}), "
                f"and {checksum_address(owner)} has {format_units(held, decimals)} on the chain"
            )
        if (allowed := erc20.read("allowance", owner, spender)) < amount:
            if allowed:  # some tokens change an allowance only from 0
                self.send(erc20.call("approve", spender, 0))
            self.send(erc20.call("approve", spender, amount))


def _chain_id(urls: Sequence[str]) -> int:
    endpoints = Endpoints(urls)
    try:
        return integer(ask(endpoints.web3(), "eth_chainId", [], str))
    except RpcRefused as fault:
        raise ChainContradiction(f"it names no chain: {fault}") from None
    finally:
        endpoints.close()


def is_recorded(call: StateCall, once: Path) -> bool:
    """Whether `send` has begun this very call with the file `once`."""
    try:
        return _recorded(*_record_in(once), call) is not None
    except StateRecordUnusable:
        return False


def _record_in(file: Path | None) -> tuple[RecordFolder, str]:
    folder, key = (file.parent, file.name) if file else (None, "")
    return RecordFolder(folder, has_header=False, suffix="", unusable=StateRecordUnusable), key


def _recorded(records: RecordFolder, key: str, call: StateCall) -> Sent | None:
    """Return the transaction that an earlier run has signed for this call, if there is one."""
    if (sent := records.get(key, Sent)) is None:
        return None
    if sent.hashes[-1:] != [keccak(sent.raw)]:
        records.reject(key, "is damaged: the transaction does not match its hash")
        return None
    wanted = call.to and checksum_address(call.to), "0x" + call.data.hex()
    if (sent.fields.get("to"), sent.fields.get("data")) != wanted:
        records.reject(key, "has another transaction, which may still be mined")
        return None
    return sent
