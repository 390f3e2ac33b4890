"""Calls and creations of contracts, as far as they can be computed without a chain."""

from typing import Any

from eth_abi.abi import decode
from eth_abi.exceptions import DecodingError

from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import SELECTOR_BYTES, selector, types_in
from outcry.primitives.secp256k1 import checksum_address


def arguments(signature: str, data: bytes) -> tuple[Any, ...] | None:
    """What a call of that function was given; None for any other call."""
    if data[:SELECTOR_BYTES] != selector(signature):
        return None
    try:
        return tuple(decode(types_in(signature), data[SELECTOR_BYTES:]))
    except (DecodingError, OverflowError):
        return None


def address_created(sender: bytes, nonce: int) -> str:
    """Where the contract will be that `sender` makes with the transaction of this nonce."""
    number = nonce.to_bytes((nonce.bit_length() + 7) // 8, "big")
    if len(number) != 1 or number[0] >= 0x80:  # RLP: smaller bytes stand for themselves
        number = bytes([0x80 + len(number)]) + number
    body = bytes([0x80 + len(sender)]) + sender + number
    return checksum_address(keccak(bytes([0xC0 + len(body)]) + body)[12:])
