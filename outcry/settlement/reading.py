"""Reads the views of contracts, and their logs however old. Synchronous, for threads.

    count, accumulator, rollup = view(web3, vault, "head()(uint256,bytes32,uint256)")
    for end, logs in LogReader(web3, vault).spans([ENTRY.topic], first=100, last=9_000):
        ...                                   # `logs` are the next ones up to block `end`

Nothing here trusts an endpoint to answer what was asked: another shape is `ChainContradiction`.
"""

from bisect import bisect_left
from collections.abc import Callable, Iterator, Mapping, Sequence
from copy import copy
from typing import Any, TypeVar, cast

import msgspec
from eth_abi.abi import decode
from eth_abi.exceptions import DecodingError
from web3 import Web3
from web3.types import RPCEndpoint

from outcry.evm.log_search import Counters, LogSearch
from outcry.evm.log_spans import LogSpans
from outcry.evm.logs import LogScan, RawLog
from outcry.evm.refusals import is_revert
from outcry.evm.responses import LOGS
from outcry.evm.steps import run_steps
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata, types_in
from outcry.settlement.faults import ChainContradiction, ChainUnreachable

SPAN_BLOCKS_NEWEST = 64  # where a log is expected, and then twice as many before, and so on
LOOKS_MAX = 32  # into the past, to find one block among as many as there can be
_DELEGATION = bytes.fromhex("ef0100")  # then an address; no contract can begin so (EIP-3541)


T = TypeVar("T")
Topics = Sequence[str | Sequence[str] | None]


class RpcRefused(Exception):
    """An error object came back; `is_revert` if a contract refused, and not the endpoint."""

    def __init__(self, error: Mapping[str, Any]) -> None:
        super().__init__(error["message"])
        self.is_revert = is_revert(error)


class Log(msgspec.Struct, frozen=True):
    """An event log of a contract; `topics` and `data` are 0x hex."""

    block_number: str = msgspec.field(name="blockNumber")
    topics: list[str]
    data: str

    @property
    def block(self) -> int:
        """The number of its block. Errors: `ChainContradiction`."""
        return integer(self.block_number)


class BlockId(msgspec.Struct, frozen=True):
    """A block of the EVM chain, made `time_s` seconds after 1970 began."""

    number: int
    hash: bytes
    time_s: int = 0

    @property
    def exactly(self) -> dict[str, str]:
        """How to name it so that no answer comes from another fork (EIP-1898)."""
        return {"blockHash": "0x" + self.hash.hex()}


class _Head(msgspec.Struct):
    number: str
    timestamp: str
    hash: str


class Event:
    """An event by its declaration, such as `Paid(address indexed,uint256)`."""

    def __init__(self, declaration: str) -> None:
        signature = declaration.replace(" indexed", "")
        self.topic = "0x" + keccak(signature.encode()).hex()
        self._types = types_in(signature)
        self._is_topic = [kind.endswith(" indexed") for kind in types_in(declaration)]

    def read(self, log: Log) -> tuple[Any, ...]:
        """The arguments of a log of this event. Errors: `ChainContradiction`."""
        pairs = list(zip(self._types, self._is_topic, strict=True))
        topics = "".join(topic.removeprefix("0x") for topic in log.topics[1:])
        named = iter(decoded([kind for kind, is_topic in pairs if is_topic], topics))
        others = iter(decoded([kind for kind, is_topic in pairs if not is_topic], log.data))
        return tuple(next(named if is_topic else others) for is_topic in self._is_topic)


class LogReader:
    """The logs of the contract at `address` (0x hex), or of several."""

    def __init__(self, web3: Web3, address: str | list[str]) -> None:
        self._web3 = web3
        self._address = address
        self._spans = LogSpans()
        self._knows_past = True

    def spans(self, topics: Topics, first: int, last: int) -> Iterator[tuple[int, list[Log]]]:
        """All logs from block `first` to `last` in order, some blocks at a time.

        Errors: `ChainContradiction` when an endpoint does not give the logs of a single block,
        `ChainUnreachable`.
        """
        scan = self.scan(topics, first, last)
        while not scan.is_done:
            logs = self.page(scan)
            yield scan.first - 1, logs

    def scan(self, topics: Topics, first: int, last: int, *, newest_first: bool = False) -> LogScan:
        """A scan of blocks `first` to `last`, to be read with `page`."""
        filters = [{"address": self._address, "topics": topics}]
        return LogScan(filters, first, last, self._spans, newest_first=newest_first)

    def page(self, scan: LogScan) -> list[Log]:
        """The next logs of a scan. Errors: those of `spans`."""
        try:
            found = run_steps(scan.next_page(_may_be_too_large), self._fetch)
        except RpcRefused as fault:
            raise ChainContradiction(f"the endpoint keeps no logs: {fault}") from None
        return cast(list[Log], _converted(LOGS, found, list[Log]))

    def copy(self) -> "LogReader":
        """A reader that learns the endpoint's limits by itself from now on."""
        other = copy(self)
        other._spans = copy(self._spans)
        return other

    def _fetch(self, query: dict[str, Any]) -> Any:
        return ask(self._web3, LOGS, [query], list[RawLog])

    def news(
        self,
        topics: Topics,
        first: int,
        last: int,
        total: Counters,
        *,
        read_counters: Callable[[], Counters],
        counters_at: Callable[[str], Counters],
    ) -> Iterator[tuple[int, list[Log]]]:
        """As `spans`, without blocks in which the contract's counters stay as they are.

        They become `total`. `read_counters` gives them after the logs that were yielded so far,
        `counters_at` as the contract had them in a block. If there are fewer logs, it ends early.
        """
        search = LogSearch(first, last, read_counters(), total)
        while (part := search.next(self._spans.blocks)) is not None:
            if part.look_at is None:
                end, logs = next(self.spans(topics, part.first, part.last))
                yield end, logs
                search.read(end, read_counters())
            elif self._knows_past:
                try:
                    search.saw(part, counters_at(hex(part.look_at)))
                except ChainContradiction:  # full nodes forget the state of old blocks
                    self._knows_past = False
            else:
                search.forget_past()

    def newest(
        self, topics: Topics, first: int, last: int, was_published: Callable[[str], bool]
    ) -> Log:
        """The one log of these topics; see `newest_logs`."""
        return self.newest_logs(topics, first, last, was_published)[0]

    def newest_logs(
        self, topics: Topics, first: int, last: int, was_published: Callable[[str], bool]
    ) -> list[Log]:
        """The logs of these topics, which one block has: `last`, or usually one just before it.

        `was_published` says whether they had come in a block.
        Errors: `ChainContradiction` when there is none down to block `first`, and those of `spans`.
        """
        span = SPAN_BLOCKS_NEWEST
        while last >= first:
            start = max(first, last - span + 1)
            scan = self.scan(topics, start, last, newest_first=True)
            while not scan.is_done:
                if logs := self.page(scan):
                    return logs
            last, span = start - 1, 2 * span
            if self._knows_past and last - first > LOOKS_MAX * self._spans.blocks:
                try:  # then it is found sooner
                    blocks = range(first, last)
                    place = bisect_left(blocks, True, key=lambda block: was_published(hex(block)))
                    last, span = first + place, 1
                except ChainContradiction:
                    self._knows_past = False
        raise ChainContradiction("entries that the vault has counted are missing in the logs")


def _may_be_too_large(error: Exception) -> bool:
    """Whether the endpoint has received a query for logs, and may manage a smaller one."""
    is_unanswered = isinstance(error, ChainUnreachable) and error.may_have_arrived
    return is_unanswered or isinstance(error, RpcRefused)


def read_block(web3: Web3, name: str = "latest") -> BlockId:
    """A block by its name in JSON-RPC. Errors: `ChainContradiction`, `ChainUnreachable`."""
    try:
        found = ask(web3, "eth_getBlockByNumber", [name, False], _Head)
    except RpcRefused as fault:
        raise ChainContradiction(f"the endpoint refused: {fault}") from None
    [hash_] = decoded(["bytes32"], found.hash)
    return BlockId(integer(found.number), hash_, integer(found.timestamp))


def read_balance(web3: Web3, address: str) -> int:
    """The wei of an address. Errors: `ChainContradiction`, `ChainUnreachable`."""
    try:
        answer = ask(web3, "eth_getBalance", [address, "latest"], str)
    except RpcRefused as fault:
        raise ChainContradiction(f"the endpoint does not show a balance: {fault}") from None
    return int(decoded(["uint256"], answer.removeprefix("0x").rjust(64, "0"))[0])


def read_code(web3: Web3, address: bytes) -> bytes:
    """The code at an address. Errors: `ChainContradiction`, `ChainUnreachable`."""
    try:
        return bytes.fromhex(ask(web3, "eth_getCode", ["0x" + address.hex(), "latest"], str)[2:])
    except (RpcRefused, ValueError) as fault:
        raise ChainContradiction(f"the endpoint does not show code: {fault}") from None


def is_delegation(code: bytes) -> bool:
    """Whether this is the code of an account with a key that delegates to a contract (EIP-7702)."""
    return code.startswith(_DELEGATION)


def stored(web3: Web3, address: str, place: int) -> int:
    """A word of a contract's storage. Errors: `ChainContradiction`, `ChainUnreachable`."""
    try:
        answer = ask(web3, "eth_getStorageAt", [address, f"0x{place:064x}", "latest"], str)
    except RpcRefused as fault:
        raise ChainContradiction(f"the endpoint does not show storage: {fault}") from None
    return int(decoded(["uint256"], answer)[0])


def view(web3: Web3, contract: str, function: str, *arguments: Any, at: Any = "latest") -> Any:
    """What a function such as `balanceOf(address)(uint256)` returns; several values as a tuple.

    `at` is a block as JSON-RPC names it. Errors: `ChainContradiction`, what the endpoints raise.
    """
    end = function.index(")") + 1
    data = "0x" + calldata(function[:end], *arguments).hex()
    try:
        answer = ask(web3, "eth_call", [{"to": contract, "data": data}, at], str)
    except RpcRefused as fault:
        raise ChainContradiction(f"{contract} does not answer {function[:end]}: {fault}") from None
    found = decoded(types_in(function[end:]), answer)
    return found if len(found) > 1 else found[0]


def view_if_there(web3: Web3, contract: str, function: str, otherwise: T) -> T:
    """What a function that takes nothing returns; `otherwise` where a contract has none such.

    Errors: `ChainContradiction`, what the endpoints raise.
    """
    end = function.index(")") + 1
    question = {"to": contract, "data": "0x" + calldata(function[:end]).hex()}
    try:
        answer = ask(web3, "eth_call", [question, "latest"], str)
    except RpcRefused as fault:
        if fault.is_revert:
            return otherwise
        raise ChainContradiction(f"the endpoint does not show {contract}: {fault}") from None
    try:
        found: T = decoded(types_in(function[end:]), answer)[0]
    except ChainContradiction:
        return otherwise
    return found


def ask(web3: Web3, method: str, params: list[Any], shape: Any) -> Any:
    """One JSON-RPC result of the type `shape`.

    Errors: `RpcRefused`, `ChainContradiction` for another shape, what the endpoints raise.
    """
    answer = web3.provider.make_request(RPCEndpoint(method), params)
    if answer.get("error"):
        raise RpcRefused(cast(dict[str, Any], answer["error"]))
    return _converted(method, answer.get("result"), shape)


def _converted(method: str, result: Any, shape: Any) -> Any:
    try:
        return msgspec.convert(result, shape)
    except msgspec.ValidationError as fault:
        raise ChainContradiction(f"{method} answered nonsense ({fault})") from None


def decoded(types: Sequence[str], data: str) -> tuple[Any, ...]:
    """Values in the contracts' own encoding, from 0x hex. Errors: `ChainContradiction`."""
    try:
        return tuple(decode(types, bytes.fromhex(data.removeprefix("0x"))))
    except (DecodingError, ValueError, OverflowError) as fault:
        raise ChainContradiction(f"{data[:20]} is no {','.join(types)} ({fault})") from None


def integer(value: str) -> int:
    """A quantity as JSON-RPC writes it, below 2^63. Errors: `ChainContradiction`."""
    try:
        found = int(value, 16)
    except ValueError:
        found = -1
    if not 0 <= found <= AMOUNT_MAX:
        raise ChainContradiction("a number is missing or far too large")
    return found
