"""The BLS12-381 precompiles that the vault calls (EIP-2537), in milliseconds.

py-evm's own are written in Python and take about a second for a pairing check, for which every
rollup block of a development network would wait. These give the same answers, refuse the same
inputs and cost the same gas; a test holds both against each other. Precompiles that no contract
of ours calls stay as they are.
"""

from typing import Any

from eth.exceptions import VMError
from eth.precompiles.bls12_381.constants import (
    BLS12_G1_ADD_GAS,
    BLS12_G2_ADD_GAS,
    BLS12_MAP_FP2_G2_GAS,
)
from eth.vm.forks.prague import constants
from eth_utils.address import to_canonical_address
from py_arkworks_bls12381 import GT, G1Point, G2Point

_FIELD_BYTES = 48
_PADDED_BYTES = 64  # how a field element comes and goes
_G1_BYTES = 128
_G2_BYTES = 256
_PAIR_BYTES = _G1_BYTES + _G2_BYTES
_PAIRING_GAS = 37_700
_PAIR_GAS = 32_600


def add_g1(computation: Any) -> None:
    """The sum of two points of the curve over the base field."""
    data = _take(computation, 2 * _G1_BYTES, BLS12_G1_ADD_GAS)
    left, right = data[:_G1_BYTES], data[_G1_BYTES:]
    _answer_point(computation, _on_curve(G1Point, left) + _on_curve(G1Point, right))


def add_g2(computation: Any) -> None:
    """The sum of two points of the twist."""
    data = _take(computation, 2 * _G2_BYTES, BLS12_G2_ADD_GAS)
    left, right = data[:_G2_BYTES], data[_G2_BYTES:]
    _answer_point(computation, _on_curve(G2Point, left) + _on_curve(G2Point, right))


def map_to_g2(computation: Any) -> None:
    """The point of the second group for an element of the quadratic extension."""
    data = _take(computation, 2 * _PADDED_BYTES, BLS12_MAP_FP2_G2_GAS)
    _answer_point(computation, _read(G2Point.map_from_fp2_be, data))


def check_pairing(computation: Any) -> None:
    """Whether the product of all pairs' pairings is one."""
    data: bytes = bytes(computation.msg.data)
    pairs = len(data) // _PAIR_BYTES
    if not data or len(data) % _PAIR_BYTES:
        raise VMError("a pairing check takes pairs of points")
    computation.consume_gas(_PAIRING_GAS + pairs * _PAIR_GAS, reason="pairing check")
    first, second = [], []
    for start in range(0, len(data), _PAIR_BYTES):
        middle, end = start + _G1_BYTES, start + _PAIR_BYTES
        first.append(_read(G1Point.from_xy_bytes_be, data[start:middle]))
        second.append(_read(G2Point.from_xy_bytes_be, data[middle:end]))
    computation.output = int(GT.pairing_check(first, second)).to_bytes(32, "big")


PRECOMPILES = {
    to_canonical_address(address.rjust(20, b"\0")): precompile
    for address, precompile in (
        (constants.BLS12_G1ADD_PRECOMPILE_ADDRESS, add_g1),
        (constants.BLS12_G2ADD_PRECOMPILE_ADDRESS, add_g2),
        (constants.BLS12_PAIRING_CHECK_PRECOMPILE_ADDRESS, check_pairing),
        (constants.BLS12_MAP_FP2_TO_G2_PRECOMPILE_ADDRESS, map_to_g2),
    )
}


def _take(computation: Any, size: int, gas: int) -> bytes:
    data = bytes(computation.msg.data)
    if len(data) != size:
        raise VMError(f"{len(data)} bytes; this precompile takes {size}")
    computation.consume_gas(gas, reason="EIP-2537")
    return data


def _on_curve(group: Any, data: bytes) -> Any:
    return _read(group.from_xy_bytes_unchecked_be, data)


def _read(decode: Any, data: bytes) -> Any:
    """What `decode` makes of field elements without their padding, which must be zeros."""
    elements = [data[i : i + _PADDED_BYTES] for i in range(0, len(data), _PADDED_BYTES)]
    padding = _PADDED_BYTES - _FIELD_BYTES
    if any(any(element[:padding]) for element in elements):
        raise VMError("a field element that is too large")
    try:
        return decode(b"".join(element[padding:] for element in elements))
    except ValueError as fault:
        raise VMError(str(fault)) from None


def _answer_point(computation: Any, point: Any) -> None:
    data = bytes(point.to_xy_bytes_be())
    elements = (data[i : i + _FIELD_BYTES] for i in range(0, len(data), _FIELD_BYTES))
    computation.output = b"".join(element.rjust(_PADDED_BYTES, b"\0") for element in elements)
