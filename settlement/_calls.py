"""Calls and creations of contracts, as far as they can be computed without a chain."""

from typing import Any

from eth_abi.abi import decode, encode
from eth_abi.exceptions import DecodingError

from outcry.primitives.anchors import keccak
from outcry.primitives.secp256k1 import checksum_address

_SELECTOR_BYTES = 4


def calldata(signature: str, *arguments: Any) -> bytes:
    """The call of a contract's function, such as `approve(address,uint256)`."""
    types = types_in(signature)
    return keccak(signature.encode())[:_SELECTOR_BYTES] + encode(types, arguments)


def arguments(signature: str, data: bytes) -> tuple[Any, ...] | None:
    """What a call of that function was given; None for any other call."""
    if data[:_SELECTOR_BYTES] != keccak(signature.encode())[:_SELECTOR_BYTES]:
        return None
    try:
        return tuple(decode(types_in(signature), data[_SELECTOR_BYTES:]))
    except (DecodingError, OverflowError):
        return None


def types_in(signature: str) -> list[str]:
    """The types in `name(uint256,(address,bytes32[]))`."""
    types: list[str] = []
    for piece in filter(None, signature[signature.index("(") + 1 : -1].split(",")):
        if types and types[-1].count("(") > types[-1].count(")"):
            types[-1] += f",{piece}"
        else:
            types.append(piece)
    return types


def address_created(sender: bytes, nonce: int) -> str:
    """Where the contract will be that `sender` makes with the transaction of this nonce."""
    number = nonce.to_bytes((nonce.bit_length() + 7) // 8, "big")
    if len(number) != 1 or number[0] >= 0x80:  # RLP: smaller bytes stand for themselves
        number = bytes([0x80 + len(number)]) + number
    body = bytes([0x80 + len(sender)]) + sender + number
    return checksum_address(keccak(bytes([0xC0 + len(body)]) + body)[12:])
