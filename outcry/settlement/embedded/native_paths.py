"""Runs the contract `Paths` of proven states with the kernel, for the same result and gas.

py-evm takes over a second for its 17 hashes, several times for each exit, and the chain answers
nobody meanwhile. Any other code, and any malformed call, is interpreted.
"""

from collections.abc import Callable
from typing import Any, Final

from eth.abc import ComputationAPI, MessageAPI
from eth.vm.forks.prague.computation import PragueComputation

from outcry.primitives.bn254.field import ORDER, from_word, to_word
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.evm.anchors import WORD_BYTES, keccak

_CODE_HASH: Final = "127e52a21faf3353ffa4eb265debd2ac48b63a5b92c8180262c1ec8860dcb157"
_SELECTOR: Final = keccak(b"root(uint256,uint256,uint256[3][17])")[:4]
_CALL_BYTES: Final = len(_SELECTOR) + WORD_BYTES * (2 + 3 * 17)
_GAS: Final = 1_466_814  # at position 0
_LEFT_SIBLING_GAS: Final = 10  # that the code saves for each


class NativePathsComputation(PragueComputation):
    """A computation to which that contract is a precompile."""

    @property
    def precompiles(self) -> dict[Any, Callable[[ComputationAPI], Any]]:
        return {self.msg.code_address: _root} if _asks_for_root(self.msg) else super().precompiles


def _asks_for_root(message: MessageAPI) -> bool:
    return (
        len(message.data) == _CALL_BYTES
        and message.data_as_bytes.startswith(_SELECTOR)
        and not (message.value or message.is_delegation)
        and keccak(message.code).hex() == _CODE_HASH
    )


def _root(computation: ComputationAPI) -> None:
    data, gas = computation.msg.data_as_bytes, _GAS
    starts = range(len(_SELECTOR), len(data), WORD_BYTES)
    node, position, *path = (from_word(data[at : at + WORD_BYTES]) for at in starts)
    for at in range(0, len(path), 3):
        position, child = divmod(position, 4)
        children = path[at : at + 3]
        children.insert(child, node)
        node = poseidon(*(one % ORDER for one in children))
        gas -= child * _LEFT_SIBLING_GAS
    computation.consume_gas(gas, reason="Paths")
    computation.output = to_word(node)
