"""Many reads in one `eth_call`, by code that exists only during that call.

A contract that reverts, burns gas or answers at length spoils only its own answer.
"""

from collections.abc import Mapping, Sequence
from functools import cache
from typing import TypeVar

from outcry.client.faults import NodeMisbehaved
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata, selector
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock, decoded
from outcry.routing.contracts.artifacts import bytecode

CALLS_ITEMS_MAX = 256  # in one request, as in Multicall.vy; the rest follows in the next
WORD_BYTES = 32

K = TypeVar("K")

_READER = keccak(b"outcry/multicall")[:20]
_selector = cache(selector)


async def call_many(
    chain: ChainReader, block: EvmBlock, calls: Sequence[ContractCall]
) -> list[bytes | None]:
    """The first 22 words that each view returns; None if it fails, or returns nothing. A view
    may take 6 words and 300,000 gas.
    """
    answers: list[bytes | None] = []
    while batch := calls[len(answers) : len(answers) + CALLS_ITEMS_MAX]:
        packed = b"".join(call.to + len(call.data).to_bytes(12) + call.data for call in batch)
        request = ContractCall(_READER, calldata("read(bytes)", packed))
        data = await chain.call(block, request, codes={_READER: bytecode("Multicall").runtime})
        found = decoded("bytes[]", data)[0] if data else ()
        if not 0 < len(found) <= len(batch):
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
    """A call whose arguments are single words. It is much faster to make than by `calldata`."""
    return ContractCall(contract, _selector(signature) + b"".join(map(to_word, arguments)))


def to_word(value: int | bytes) -> bytes:
    """An integer or an address as a word."""
    if isinstance(value, int):
        return value.to_bytes(WORD_BYTES, signed=value < 0)
    return value.rjust(WORD_BYTES, b"\0")


def words_of(data: bytes) -> list[int]:
    """Data as unsigned words."""
    return [int.from_bytes(data[at : at + WORD_BYTES]) for at in range(0, len(data), WORD_BYTES)]


def array_in(words: Sequence[int], result: int = 0) -> list[int]:
    """The array that is one of a view's results, as far as the words have it."""
    array = words[words[result] // WORD_BYTES :] if result < len(words) else []
    return list(array[1 : 1 + array[0]]) if array else []


def signed(word: int) -> int:
    """The signed integer in a word."""
    return word - (word >> 255 << 256)


def address_in(word: int) -> bytes:
    """The address in a word."""
    return to_word(word)[12:]
