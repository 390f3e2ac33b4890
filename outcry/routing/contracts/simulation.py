"""Tries several calls of one sender in one `eth_call`; nothing is signed."""

from collections.abc import Sequence

from outcry.client.faults import NodeMisbehaved
from outcry.primitives.evm.calldata import calldata
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock, decoded
from outcry.routing.contracts.artifacts import bytecode

_RUN = "run((address,bytes,uint256)[],(address,address)[])"


async def balance_changes(
    chain: ChainReader,
    block: EvmBlock,
    sender: bytes,
    calls: Sequence[ContractCall],
    watched: Sequence[tuple[bytes, bytes]],
) -> list[int]:
    """What up to 8 calls add to the balance of each (token, owner), without gas.

    Errors: `Reverted` with the reason of the call that fails.
    """
    run = ContractCall(sender, calldata(_RUN, calls, watched))
    answer = await chain.call(block, run, codes={sender: bytecode("Simulation").runtime})
    before, after = decoded("uint256[],uint256[]", answer)
    if not len(before) == len(after) == len(watched):
        raise NodeMisbehaved("the EVM endpoint", "with balances that were not requested")
    return [new - old for old, new in zip(before, after, strict=True)]
