"""Many reads in one `eth_call`, by code that exists only during that call.

A contract that reverts, burns gas or answers at length spoils only its own answer.
"""

from collections.abc import Mapping, Sequence
from functools import cache
from importlib.resources import files
from typing import TypeVar

from outcry.client.faults import NodeMisbehaved
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata, selector
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock, decoded, from_hex

CALLS_ITEMS_MAX = 256  # in one request, as in Multicall.vy; the rest follows in the next
WORD_BYTES = 32

K = TypeVar("K")

_READER = keccak(b"outcry/multicall")[:20]
_CODE = from_hex(files("outcry.routing").joinpath("contracts/Multicall.hex").read_text())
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
        data = await chain.call(block, request, codes={_READER: _CODE})
        found = decoded("bytes[]", data)[0] if data else ()
        if not 0 < len(found) <= len(batch):
            raise NodeMisbehaved("the EVM endpoint", "no support for eth_call with overrides")
        answers += [answer or None for answer in found]
    return answers


async def read_words(
    chain: ChainReader, block: EvmBlock, calls: Mapping[K, ContractCall], least: int = 1
) -> dict[K, list[int]]:
    """The words of those answers that have at `least` so many."""
    answers = zip(calls, await call_many(chain, block, list(calls.values())), strict=True)
    return {key: words_of(one) for key, one in answers if one and len(one) >= least * WORD_BYTES}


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


def signed(word: int) -> int:
    """The signed integer in a word."""
    return word - (word >> 255 << 256)


def address_in(word: int) -> bytes:
    """The address in a word."""
    return to_word(word)[12:]
