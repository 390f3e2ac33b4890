"""Many reads of a chain in few requests; `evm.multicall` has their encoding."""

from collections.abc import Mapping, Sequence
from typing import TypeVar

from outcry.client.faults import NodeMisbehaved
from outcry.evm.multicall import CALLS_ITEMS_MAX, batch_answers, batch_params, view_data
from outcry.evm.multicall import WORD_BYTES as WORD_BYTES
from outcry.evm.multicall import address_in as address_in
from outcry.evm.multicall import array_in as array_in
from outcry.evm.multicall import signed as signed
from outcry.evm.multicall import to_word as to_word
from outcry.evm.multicall import words_of as words_of
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock, from_hex

K = TypeVar("K")


async def call_many(
    chain: ChainReader, block: EvmBlock, calls: Sequence[ContractCall]
) -> list[bytes | None]:
    """The first 22 words that each view returns; None if it fails, or returns nothing. A view
    may take 6 words and 300,000 gas.
    """
    answers: list[bytes | None] = []
    while batch := calls[len(answers) : len(answers) + CALLS_ITEMS_MAX]:
        params = batch_params(((call.to, call.data) for call in batch), block.tag)
        found = batch_answers(from_hex(await chain.rpc.call("eth_call", *params)), len(batch))
        if not found:
            raise NodeMisbehaved("the EVM endpoint", "no support for eth_call with overrides")
        answers += [answer or None for answer in found]
    return answers


async def read_groups(
    chain: ChainReader, block: EvmBlock, groups: Mapping[K, Sequence[ContractCall]]
) -> dict[K, list[list[int]]]:
    """The words of each answer in each group; none for a view that fails."""
    calls = list(dict.fromkeys(call for group in groups.values() for call in group))
    found = dict(zip(calls, await call_many(chain, block, calls), strict=True))
    return {key: [words_of(found[call] or b"") for call in groups[key]] for key in groups}


def view(contract: bytes, signature: str, *arguments: int | bytes) -> ContractCall:
    """A call whose arguments are single words."""
    return ContractCall(contract, view_data(signature, *arguments))
