"""The state roots of rollup blocks as the vault has them, and the parts that nodes supply.

A root is a hash over the network's id and three parts. So parts that fit it prove both that the
vault belongs to this network, and what the counters were. No validator's key is involved.
"""

from collections.abc import Awaitable, Callable
from typing import Any, Final, NamedTuple

from outcry.answers.settlement import RootPartsView
from outcry.client.envelopes.proofs import state_root
from outcry.client.evm.logs import newest_log
from outcry.client.evm.rpc import Rpc, integer
from outcry.client.faults import ChainRefused, NodeMisbehaved, NodeUnreachable, RefusedByNode
from outcry.client.transport.http import Nodes
from outcry.evm.responses import LOGS
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.evm.anchors import WORD_BYTES, keccak, word
from outcry.primitives.evm.calldata import selector
from outcry.primitives.secp256k1 import checksum_address

_COMMITTED: Final = keccak(
    b"RollupCommitted(uint256,uint256,bytes32,bytes32,bytes32,uint256,bytes32,bytes32,bytes32,bytes)"
)


class RollupRoot(NamedTuple):
    """A rollup block's number, and the root of the exchange's state when it was cut."""

    number: int
    state_root: bytes


async def last_rollup(rpc: Rpc, vault: bytes) -> RollupRoot | None:
    """The newest rollup block that counts, final or not; None before the first.

    Errors: those of `Rpc.call`; `NodeMisbehaved` if there is no vault at this address.
    """
    answer = await _view(rpc, vault, "last_rollup()")
    number = int.from_bytes(_word_at(answer, 0))
    return RollupRoot(number, _word_at(answer, 2)) if number else None


async def final_rollup(rpc: Rpc, genesis: NetworkGenesis, last: RollupRoot) -> RollupRoot | None:
    """The newest rollup block up to `last` that can no longer be dropped, if there is one.

    Errors: those of `last_rollup`; `ChainRefused` if the endpoints do not show its log.
    """

    async def ask(signature: str, *arguments: int) -> int:
        return integer(await _view(rpc, genesis.vault, signature, *arguments))

    head = integer(await rpc.call("eth_blockNumber"))
    now_s = await _block_time_s(rpc, head)

    async def is_final(number: int) -> bool:
        return await ask("payable_from(uint256)", number) <= now_s

    if await is_final(last.number):
        return last
    if not (number := await _highest(0, last.number - 1, is_final)):
        return None
    if genesis.exchange.has_guard:
        committed_s = await ask("committed_at(uint256)", number)
    else:
        committed_s = await ask("payable_from(uint256)", number) - await ask("window_s()")
    return RollupRoot(number, await _logged_root(rpc, genesis, number, committed_s, head))


async def parts_of(nodes: Nodes, network: bytes, rollup: RollupRoot) -> RootPartsView:
    """The parts of a rollup block's state root, from the first node that has the right ones.

    Errors: ValueError with the reason if none has.
    """
    path, reason = f"/v1/rollups/{rollup.number}/root-parts", ""
    for endpoint in tuple(nodes.endpoints):
        try:
            parts = await nodes.get_from(endpoint, path, RootPartsView)
        except (NodeMisbehaved, NodeUnreachable, RefusedByNode):
            reason = reason or f"no node shows the state of rollup block {rollup.number}"
            continue
        if state_root(network, parts) == rollup.state_root:
            return parts
        reason = f"the vault's rollup block {rollup.number} has another state than the node shows"
    raise ValueError(reason)


async def _logged_root(
    rpc: Rpc, genesis: NetworkGenesis, number: int, committed_s: int, head: int
) -> bytes:
    """The state root in a rollup block's log. Its time saves a search through days of logs."""

    async def is_early_enough(block: int) -> bool:
        return await _block_time_s(rpc, block) <= committed_s

    block = await _highest(genesis.vault_block, head, is_early_enough)
    topics = [f"0x{topic.hex()}" for topic in (_COMMITTED, word(number))]
    where = {"address": checksum_address(genesis.vault), "topics": topics}
    if (found := await newest_log(rpc, where, genesis.vault_block, block)) is None:
        raise ChainRefused(f"{LOGS}: rollup block {number} is missing; use another endpoint")
    return _word_at(found.get("data"), 1)


async def _highest(low: int, high: int, holds: Callable[[int], Awaitable[bool]]) -> int:
    """Bisect for the last number up to `high` for which something holds, as it does for `low`."""
    while low < high:
        middle = (low + high + 1) // 2
        low, high = (middle, high) if await holds(middle) else (low, middle - 1)
    return low


async def _block_time_s(rpc: Rpc, number: int) -> int:
    block = await rpc.call("eth_getBlockByNumber", hex(number), False)
    return integer(block.get("timestamp") if isinstance(block, dict) else None)


async def _view(rpc: Rpc, contract: bytes, signature: str, *arguments: int) -> Any:
    data = selector(signature) + b"".join(map(word, arguments))
    call = {"to": checksum_address(contract), "data": f"0x{data.hex()}"}
    return await rpc.call("eth_call", call, "latest")


def _word_at(data: Any, place: int) -> bytes:
    digits = str(data).removeprefix("0x")[2 * WORD_BYTES * place :][: 2 * WORD_BYTES]
    if len(digits) < 2 * WORD_BYTES:
        raise NodeMisbehaved("the EVM endpoint", "too short an answer for a vault")
    return word(integer(f"0x{digits}"))
