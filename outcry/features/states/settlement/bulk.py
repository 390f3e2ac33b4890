"""Reads many entries of a contract's mapping in one request.

An `eth_call` without a receiver runs its data as creation code. That code makes the calls, so
nothing has to be deployed. An endpoint that refuses it is asked for one entry at a time.
"""

from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from outcry.features.states.settlement.connection import BoundContract
from outcry.primitives.evm.anchors import word
from outcry.settlement.faults import ChainContradiction
from outcry.settlement.reading import BlockId, RpcRefused, ask

CALLS_BYTES_MAX: Final = 48_000  # of one request: creation code has at most 49,152 (EIP-3860)
RESULTS_BYTES_MAX: Final = 24_000  # and returns at most 24,576 (EIP-170)

_WORD_BYTES: Final = 32
_SELECTOR_BYTES: Final = 4
# The calls follow the program. The stack has the offsets of the next result and the next call.
_PROGRAM: Final = (
    "610100 6049"  # PUSH2 256, PUSH1 the program's length
    "5b 60{call:02x} 81 6000 39"  # 5: JUMPDEST; CODECOPY the call to 0
    "6000 80 60{call:02x} 81 73{contract} 5a fa"  # STATICCALL
    "15 6000 57"  # if that has failed, fail by an invalid jump
    "60{result:02x} 6000 83 3e"  # RETURNDATACOPY, which fails if the result is too short
    "90 60{result:02x} 01 90 60{call:02x} 01"  # advance both offsets
    "80 38 11 6005 57"  # JUMPI to 5 while CODESIZE is greater
    "50 60ff 90 03 60ff f3"  # RETURN from 255: with a zero first, as 0xef is invalid (EIP-3541)
)


def read_many(
    contract: BoundContract,
    function: str,
    rows: Sequence[tuple[int, ...]],
    at: BlockId | None = None,
    width: int = 1,
) -> list[int]:
    """Call a view with each row of arguments, and return the `width` words of each result.

    Errors: `ChainFault`.
    """
    if not rows:
        return []
    selector = contract.call(function, *rows[0]).data[:_SELECTOR_BYTES]
    calls, size = [selector + b"".join(map(word, row)) for row in rows], width * _WORD_BYTES
    count = min(CALLS_BYTES_MAX // len(calls[0]), RESULTS_BYTES_MAX // size)
    try:
        results = b"".join(
            _results(contract, calls[first : first + count], size, at)
            for first in range(0, len(calls), count)
        )
    except RpcRefused as fault:
        raise ChainContradiction(f"{contract.name} does not answer {function}: {fault}") from None
    starts = range(0, len(results), _WORD_BYTES)
    return [int.from_bytes(results[start : start + _WORD_BYTES]) for start in starts]


def _results(contract: BoundContract, calls: list[bytes], size: int, at: BlockId | None) -> bytes:
    def answer(data: bytes, length: int, **fields: str) -> bytes:
        question = {"data": "0x" + data.hex(), **fields}
        text = ask(contract.web3, "eth_call", [question, at.exactly if at else "latest"], str)
        with suppress(ValueError):
            if len(found := bytes.fromhex(text[2:])) == length:
                return found
        raise ChainContradiction(f"{contract.name} has not returned {length} bytes")

    address = contract.address.hex()
    if len(calls) > 1:
        program = bytes.fromhex(_PROGRAM.format(call=len(calls[0]), result=size, contract=address))
        with suppress(RpcRefused, ChainContradiction):
            return answer(program + b"".join(calls), 1 + size * len(calls))[1:]
    return b"".join(answer(call, size, to="0x" + address) for call in calls)
