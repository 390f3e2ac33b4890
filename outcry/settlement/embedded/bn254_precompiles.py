"""The BN254 precompiles with which the vault's pool checks proofs (EIP-196, 197), in milliseconds.

py-evm's own take seconds for one proof. These give the same answers, refuse the same inputs and
cost the same gas; a test holds both against each other. Without the kernel, py-evm's own run.
"""

from collections.abc import Callable
from typing import Any

from eth.exceptions import VMError
from eth.vm.forks.istanbul import constants
from eth.vm.forks.istanbul.computation import ISTANBUL_PRECOMPILES

from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.curve import G1
from outcry.primitives.bn254.field import SCALAR_BYTES, from_word, to_word
from outcry.primitives.bn254.pairing import G1_BYTES, G2_BYTES, product_is_one

_PAIR_BYTES = G1_BYTES + G2_BYTES


def add(computation: Any) -> bytes:
    """The sum of two points."""
    computation.consume_gas(constants.GAS_ECADD, reason="EIP-196")
    return G1.add(_padded(computation, 2 * G1_BYTES))


def multiply(computation: Any) -> bytes:
    """A point times any word."""
    computation.consume_gas(constants.GAS_ECMUL, reason="EIP-196")
    data = _padded(computation, G1_BYTES + SCALAR_BYTES)
    return G1.multiply(data[:G1_BYTES], from_word(data[G1_BYTES:]))


def check_pairing(computation: Any) -> bytes:
    """Whether the product of all pairs' pairings is one."""
    data = bytes(computation.msg.data)
    count, rest = divmod(len(data), _PAIR_BYTES)
    if rest:
        raise VMError("a pairing check takes pairs of points")
    gas = constants.GAS_ECPAIRING_BASE + count * constants.GAS_ECPAIRING_PER_POINT
    computation.consume_gas(gas, reason="EIP-197")
    pairs = (data[start : start + _PAIR_BYTES] for start in range(0, len(data), _PAIR_BYTES))
    return to_word(product_is_one((pair[:G1_BYTES], pair[G1_BYTES:]) for pair in pairs))


def _padded(computation: Any, size: int) -> bytes:
    """Bytes that are missing count as 0, and further ones not at all."""
    return bytes(computation.msg.data[:size]).ljust(size, b"\0")


def _precompile(address: Any, answer: Callable[[Any], bytes]) -> Callable[[Any], None]:
    def run(computation: Any) -> None:
        try:
            kernel.library()
        except kernel.KernelMissing:
            ISTANBUL_PRECOMPILES[address](computation)
            return
        try:
            computation.output = answer(computation)
        except ValueError as fault:
            raise VMError(str(fault)) from None

    return run


BN254_PRECOMPILES = {
    address: _precompile(address, answer)
    for address, answer in (
        ((6).to_bytes(20, "big"), add),
        ((7).to_bytes(20, "big"), multiply),
        ((8).to_bytes(20, "big"), check_pairing),
    )
}
