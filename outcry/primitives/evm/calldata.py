"""Calls of contracts, by the signatures of their functions."""

from typing import Any, Final

from outcry.primitives.evm.anchors import keccak

SELECTOR_BYTES: Final = 4


def calldata(signature: str, *arguments: Any) -> bytes:
    """The call of a contract's function, such as `approve(address,uint256)`."""
    # Half a second to import, and most programs never call a contract.
    from eth_abi.abi import encode

    return selector(signature) + encode(types_in(signature), arguments)


def arguments_in(signature: str, data: bytes) -> tuple[Any, ...]:
    """The arguments with which `calldata` has made a call."""
    from eth_abi.abi import decode

    return decode(types_in(signature), data[SELECTOR_BYTES:])


def selector(signature: str) -> bytes:
    """What every call of that function begins with."""
    return keccak(signature.encode())[:SELECTOR_BYTES]


def types_in(signature: str) -> list[str]:
    """The types in `name(uint256,(address,bytes32[]))`."""
    types: list[str] = []
    for piece in filter(None, signature[signature.index("(") + 1 : -1].split(",")):
        if types and types[-1].count("(") > types[-1].count(")"):
            types[-1] += f",{piece}"
        else:
            types.append(piece)
    return types
