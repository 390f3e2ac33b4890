"""Deposits into the vault and payouts from it, as read from the EVM chain.

async with chain_moves(["http://127.0.0.1:8545"], viewer.genesis, [account]) as moves:
    async for move in moves: ...        # the newest first
"""

from collections.abc import AsyncGenerator, AsyncIterator, Iterable, Sequence
from contextlib import aclosing, asynccontextmanager
from dataclasses import dataclass
from typing import Any, Literal

import trio

from outcry.client.evm.rpc import Rpc, integer
from outcry.client.faults import ChainUnreachable
from outcry.evm.logs import LogScan
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.evm.anchors import WORD_BYTES, keccak
from outcry.primitives.secp256k1 import checksum_address

PLACES_ITEMS_MAX = 200  # withdrawals that one question names; more: several questions
WAITING_BLOCKS_MAX = 10_000  # that are searched for deposits which wait; then it is an error

Kind = Literal["deposit", "withdrawal", "emergency exit", "refund"]
Place = tuple[int, int]
"""A withdrawal by the number of its rollup block, and its index in there."""


def _topic(signature: str) -> str:
    return "0x" + keccak(signature.encode()).hex()


_ENTRY = _topic("Entry(uint256,uint256,address,uint256,uint256,bytes32,bytes)")
_WITHDRAWN = _topic("Withdrawn(uint256,uint256,address,uint256,uint256,uint256)")
_EXITED = _topic("Exited(uint256,address,uint256,uint256)")  # after the end of the exchange
_REFUNDED = _topic("Refunded(uint256,address,uint256,uint256)")  # likewise, what came too late
_KINDS: dict[str, Kind] = {_ENTRY: "deposit", _EXITED: "emergency exit", _REFUNDED: "refund"}


@dataclass(frozen=True, slots=True)
class ChainMove:
    """A deposit or payout: `units` of a token that were deposited for `account`, or paid to it. The
    sender of the payment got `fee` of them. A deposit's `number` is its place in the inbox.
    """

    kind: Kind
    time_ms: int
    account: bytes
    token: int
    units: int
    fee: int
    tx: str
    number: int


@asynccontextmanager
async def chain_moves(
    endpoints: Sequence[str],
    genesis: NetworkGenesis,
    accounts: Sequence[bytes],
    given: Iterable[Place] = (),
) -> AsyncIterator[AsyncIterator[ChainMove]]:
    """Deposits for these accounts and payments to them, the newest first; and the withdrawals in
    `given`, to any recipient.

    Errors while iterating: `ChainRefused` where endpoints give no logs, `ChainUnreachable`,
    `WrongChain`.
    """
    rpc = Rpc(endpoints, genesis.exchange.chain_id)
    try:
        async with aclosing(_read(rpc, genesis, _questions(accounts, sorted(given)))) as moves:
            yield moves
    finally:
        with trio.CancelScope(shield=True):
            await rpc.aclose()


async def waiting_deposits(rpc: Rpc, genesis: NetworkGenesis, first: int) -> list[ChainMove]:
    """Return the deposits in the vault's inbox from the index `first` on, without their times.

    Errors: `ChainRefused`, `ChainUnreachable`.
    """
    vault = checksum_address(genesis.vault)
    call = {"to": vault, "data": _topic("entry_count()")[:10]}
    if integer(await rpc.call("eth_call", call, "latest")) <= first:
        return []
    last = integer(await rpc.call("eth_blockNumber"))
    oldest = max(genesis.vault_block, last - WAITING_BLOCKS_MAX)
    scan = LogScan([{"address": vault, "topics": [_ENTRY]}], oldest, last, newest_first=True)
    entries: dict[int, ChainMove | None] = {}
    while first not in entries:
        if scan.is_done:
            raise ChainUnreachable("the endpoint", f"inbox entry {first} is not in the newest logs")
        try:
            entries |= {
                integer(one["topics"][1]): _move(one, 0) for one in await rpc.next_logs(scan)
            }
        except (LookupError, ValueError):
            raise ChainUnreachable("the endpoint", "a log of the vault is malformed") from None
    return [move for index, move in sorted(entries.items()) if move and index >= first]


def _questions(accounts: Sequence[bytes], given: Sequence[Place]) -> list[list[Any]]:
    """The topics to ask for."""
    whose = [_word(int.from_bytes(account)) for account in accounts]
    calls: list[list[Any]] = [
        [[_ENTRY, _EXITED, _REFUNDED], None, whose],
        [[_WITHDRAWN], None, None, whose],
    ]
    for start in range(0, len(given), PLACES_ITEMS_MAX):
        some = given[start : start + PLACES_ITEMS_MAX]
        numbers, indices = (sorted({place[i] for place in some}) for i in (0, 1))
        calls.append([[_WITHDRAWN], [*map(_word, numbers)], [*map(_word, indices)]])
    return calls


async def _read(
    rpc: Rpc, genesis: NetworkGenesis, questions: list[list[Any]]
) -> AsyncGenerator[ChainMove, None]:
    vault, last = checksum_address(genesis.vault), integer(await rpc.call("eth_blockNumber"))
    filters = [{"address": vault, "topics": topics} for topics in questions]
    scan = LogScan(filters, genesis.vault_block, last, newest_first=True)
    while not scan.is_done:
        found = await rpc.next_logs(scan)
        logs = {(integer(log["blockNumber"]), integer(log["logIndex"])): log for log in found}
        times: dict[int, int] = {}
        for (block, _), log in sorted(logs.items(), reverse=True):
            if block not in times:
                times = {block: await _time_ms(rpc, block)}
            move = _move(log, times[block])
            if move is not None:
                yield move


async def _time_ms(rpc: Rpc, block: int) -> int:
    found = await rpc.call("eth_getBlockByNumber", hex(block), False)
    if not isinstance(found, dict):
        raise ChainUnreachable("the endpoint", f"block {block} is not there")
    return integer(found.get("timestamp")) * 1_000


def _move(log: dict[str, Any], time_ms: int) -> ChainMove | None:
    """The move in a log; None if nothing was moved, as by other requests in the inbox."""
    topics, data = log["topics"], bytes.fromhex(log["data"][2:])
    words = [int.from_bytes(data[i : i + WORD_BYTES]) for i in range(0, len(data), WORD_BYTES)]
    kind = _KINDS.get(topics[0], "withdrawal")
    whose = topics[3] if topics[0] == _WITHDRAWN else topics[2]
    if kind == "deposit":
        request, *words = words
        if request:
            return None
    fee = words[2] if topics[0] == _WITHDRAWN else 0
    account = bytes.fromhex(whose[2:])[-20:]
    return ChainMove(
        kind, time_ms, account, words[0], words[1], fee, log["transactionHash"], integer(topics[1])
    )


def _word(value: int) -> str:
    return f"0x{value:064x}"
