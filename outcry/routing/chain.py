"""Reads an EVM chain. Every read names a block by its hash, so the reads of a quote agree."""

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

from eth_abi.abi import decode
from eth_abi.exceptions import DecodingError

from outcry.client.evm.chain import BALANCE_OF, COIN
from outcry.client.evm.rpc import Rpc, integer
from outcry.client.faults import ChainRefused, NodeMisbehaved
from outcry.client.logs import get_logger
from outcry.evm.log_spans import LogSpans
from outcry.evm.logs import LogScan
from outcry.evm.needs import CALLS_BY_HASH, STATE_OVERRIDES
from outcry.evm.responses import LOGS
from outcry.primitives.evm.calldata import calldata, types_in

log = get_logger(__name__)

LOG_SPAN_BLOCKS = 2_000  # asked for first; then as many as the endpoint allows
LOGS_ITEMS_MAX = 200_000  # of one search; more are refused


@dataclass(frozen=True, slots=True)
class EvmBlock:
    """A block, with the hashes of its transactions."""

    number: int
    hash: bytes
    time_s: int
    base_fee: int
    transactions: frozenset[bytes] = frozenset()

    @property
    def tag(self) -> dict[str, str]:
        """The block as a parameter of a call (EIP-1898)."""
        return {"blockHash": to_hex(self.hash)}


class ContractCall(NamedTuple):
    """A call that pays `value` wei."""

    to: bytes
    data: bytes = b""
    value: int = 0

    def request(self, sender: bytes | None = None) -> dict[str, Any]:
        """The call as JSON-RPC takes it."""
        fields = {"to": to_hex(self.to), "data": to_hex(self.data), "value": hex(self.value)}
        return fields if sender is None else fields | {"from": to_hex(sender)}


class EvmLog(NamedTuple):
    """An event of a contract."""

    address: bytes
    topics: tuple[bytes, ...]
    data: bytes
    block: int
    tx: bytes

    @classmethod
    def parse(cls, found: Any) -> "EvmLog":
        """Read a log from an endpoint's answer. Errors: `NodeMisbehaved`."""
        return cls(
            from_hex(field(found, "address")),
            tuple(map(from_hex, items(field(found, "topics")))),
            from_hex(field(found, "data")),
            integer(field(found, "blockNumber")),
            from_hex(field(found, "transactionHash")),
        )


class ChainReader:
    """The state of one chain.

    Errors of all methods: `ChainUnreachable`, `ChainRefused`, `NodeMisbehaved`, `WrongChain`.
    """

    def __init__(self, rpc: Rpc, chain_id: int, clock: Callable[[], float] = time.time) -> None:
        self.rpc, self.chain_id, self._clock = rpc, chain_id, clock
        self._required, self._is_checked = 0, False
        self._head_s, self._seen_s = 0, 0.0

    def now_s(self) -> float:
        """The time by this machine's clock, or counted from the newest block if that is later."""
        return max(self._clock(), self._head_s + time.monotonic() - self._seen_s)

    def require(self, number: int) -> None:
        """From now on, refuse a head before this block."""
        self._required = max(self._required, number)

    async def check_endpoints(self) -> None:
        """Check once that the endpoints can read pools. Errors: `EndpointUnfit` if none can."""
        if not self._is_checked:
            for fault in (await self.rpc.check([CALLS_BY_HASH, STATE_OVERRIDES])).require_one():
                log.warning("endpoint_unfit", code=fault.code, reason=fault.sentence)
            self._is_checked = True

    async def head(self) -> EvmBlock:
        """The newest block that any endpoint has."""
        request = "eth_getBlockByNumber", "latest", False
        blocks = [one for one in await self.rpc.call_each(*request) if isinstance(one, dict)]
        head = max(map(_block, blocks or [await self.rpc.call(*request)]), key=lambda b: b.number)
        if head.number < self._required:
            raise ChainRefused(f"the endpoints are {self._required - head.number} blocks behind")
        if head.time_s != self._head_s:
            self._head_s, self._seen_s = head.time_s, time.monotonic()
        return head

    async def block(self, number: int) -> EvmBlock:
        """The block that has this number now."""
        request = "eth_getBlockByNumber", hex(number), False
        found = await self.rpc.call(*request)
        found = found or next(filter(None, await self.rpc.call_each(*request)), None)
        if found is None:
            raise ChainRefused(f"no endpoint has block {number}")
        return _block(found)

    async def first_after(self, time_s: float, head: EvmBlock) -> int:
        """The number of the first block after a time; beyond `head` if there is none yet."""
        low, high, stride = 0, head.number + 1, 1
        while low < high:
            middle, stride = max((low + high) // 2, high - stride), 4 * stride
            if (await self.block(middle)).time_s > time_s:
                high = middle
            else:
                low = middle + 1
        return low

    async def call(
        self,
        block: EvmBlock,
        call: ContractCall,
        sender: bytes | None = None,
        codes: Mapping[bytes, bytes] | None = None,
    ) -> bytes:
        """What a call returns, if some addresses had other `codes`. Errors: `Reverted`."""
        overrides = {to_hex(at): {"code": to_hex(code)} for at, code in (codes or {}).items()}
        params = call.request(sender), block.tag, *([overrides] if overrides else [])
        return from_hex(await self.rpc.call("eth_call", *params))

    async def read(
        self, block: EvmBlock, contract: bytes, signature: str, returns: str, *arguments: Any
    ) -> tuple[Any, ...]:
        """The results of a function, whose types `returns` lists. Errors: `Reverted`."""
        call = ContractCall(contract, calldata(signature, *arguments))
        return decoded(returns, await self.call(block, call))

    async def estimate(self, block: EvmBlock, call: ContractCall, sender: bytes) -> int:
        """The gas that a transaction needs. Errors: `Reverted`."""
        request = call.request(sender)
        return integer(await self.rpc.call("eth_estimateGas", request, hex(block.number)))

    async def balance(self, block: EvmBlock, token: bytes, owner: bytes) -> int:
        """An address' balance of a token, or of `COIN`."""
        if token == COIN:
            return integer(await self.rpc.call("eth_getBalance", to_hex(owner), block.tag))
        return int((await self.read(block, token, BALANCE_OF, "uint256", owner))[0])

    async def nonce(self, block: EvmBlock, owner: bytes) -> int:
        """How many transactions an address has sent."""
        return integer(await self.rpc.call("eth_getTransactionCount", to_hex(owner), block.tag))

    async def code(self, block: EvmBlock, contract: bytes) -> bytes:
        """The code at an address."""
        return from_hex(await self.rpc.call("eth_getCode", to_hex(contract), block.tag))

    async def logs(self, where: Mapping[str, Any], first: int, last: int) -> list[EvmLog]:
        """The events that fit a filter, from block `first` to `last`."""
        scan, found = LogScan([where], first, last, LogSpans(LOG_SPAN_BLOCKS)), list[EvmLog]()
        while not scan.is_done:
            found += map(EvmLog.parse, await self.rpc.next_logs(scan))
            if len(found) > LOGS_ITEMS_MAX:
                raise ChainRefused(f"{LOGS}: more than {LOGS_ITEMS_MAX} events")
        return found


def to_hex(data: bytes) -> str:
    """Bytes as JSON-RPC writes them."""
    return "0x" + data.hex()


def from_hex(value: Any) -> bytes:
    """The bytes in an endpoint's answer. Errors: `NodeMisbehaved`."""
    try:
        return bytes.fromhex(value.removeprefix("0x"))
    except (AttributeError, ValueError):
        raise _unexpected(value, "bytes") from None


def field(value: Any, name: str) -> Any:
    """A field of an object in an endpoint's answer. Errors: `NodeMisbehaved`."""
    if not isinstance(value, dict) or name not in value:
        raise _unexpected(value, f"an object with {name}")
    return value[name]


def items(value: Any) -> list[Any]:
    """A list in an endpoint's answer. Errors: `NodeMisbehaved`."""
    if not isinstance(value, list):
        raise _unexpected(value, "a list")
    return value


def decoded(types: str, data: bytes) -> tuple[Any, ...]:
    """ABI-encoded values of types such as `uint256,bool`. Errors: `NodeMisbehaved`."""
    try:
        return decode(types_in(f"({types})"), data)
    except (DecodingError, OverflowError, ValueError):
        raise _unexpected(to_hex(data), types) from None


def _unexpected(value: Any, expected: str) -> NodeMisbehaved:
    return NodeMisbehaved("the EVM endpoint", f"{str(value)[:40]!r} instead of {expected}")


def _block(found: Any) -> EvmBlock:
    return EvmBlock(
        integer(field(found, "number")),
        from_hex(field(found, "hash")),
        integer(field(found, "timestamp")),
        integer(field(found, "baseFeePerGas")),
        frozenset(map(from_hex, items(field(found, "transactions")))),
    )
