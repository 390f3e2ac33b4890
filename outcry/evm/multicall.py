"""Many reads in one `eth_call`, by code that exists only during that call. No I/O.

    result = ask("eth_call", batch_params(calls, "latest"))
    answers = batch_answers(result, len(calls))     # as many as the endpoint's gas has allowed

A contract that reverts, burns gas or answers at length spoils only its own answer.
"""

from collections.abc import Iterable, Sequence
from functools import cache
from importlib import resources
from typing import Any

import msgspec

from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata, selector

CALLS_ITEMS_MAX = 256  # in one request, as in Multicall.vy; the rest follows in the next
ANSWER_BYTES_MAX = 704  # of one view, as in Multicall.vy; the rest is cut off
WORD_BYTES = 32

_READER = "0x" + keccak(b"outcry/multicall")[:20].hex()
_selector = cache(selector)


@cache
def reader_code() -> str:
    """The code of Multicall.vy in hex, as `scripts/routing_contracts.py` has compiled it."""
    file = resources.files(__package__ or "") / "artifacts" / "Multicall.json"
    return str(msgspec.json.decode(file.read_bytes())["bytecode_runtime"])


def batch_params(calls: Iterable[tuple[bytes, bytes]], block: object) -> list[Any]:
    """The parameters of the `eth_call` that sends data to each of these contracts."""
    packed = b"".join(to + len(data).to_bytes(12) + data for to, data in calls)
    call = {"to": _READER, "data": "0x" + calldata("read(bytes)", packed).hex(), "value": "0x0"}
    return [call, block, {_READER: {"code": reader_code()}}]


def batch_answers(result: bytes, calls: int) -> list[bytes]:
    """The answers to the first calls, empty for one that fails; none if the result is malformed."""
    if len(result) > calls * (ANSWER_BYTES_MAX + 4 * WORD_BYTES):
        return []
    answers: list[bytes] = []
    for offset in array_in(words_of(result)):
        start = offset + 3 * WORD_BYTES
        size = int.from_bytes(result[start - WORD_BYTES : start])
        if size > min(ANSWER_BYTES_MAX, len(result) - start) or len(answers) == calls:
            return []
        answers.append(result[start : start + size])
    return answers


def view_data(signature: str, *arguments: int | bytes) -> bytes:
    """A call whose arguments are single words. It is much faster to make than by `calldata`."""
    return _selector(signature) + b"".join(map(to_word, arguments))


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
