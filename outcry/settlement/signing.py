"""Transactions as bytes, signed by a key in this process or by one that is elsewhere.

raw = signed(fields, key)            # to be sent with eth_sendRawTransaction
"""

from typing import Any, Protocol

import rlp  # type: ignore[import-untyped]

from outcry.primitives.evm.anchors import keccak
from outcry.primitives.secp256k1 import EvmKey

_TYPE = b"\x02"  # EIP-1559
_V_BASE = 27


class TransactionKey(Protocol):
    """The interface of a transaction signer for one address."""

    address: bytes

    def sign_data(self, data: bytes) -> bytes:
        """The 65-byte signature r || s || v of the Keccak hash of `data`.

        Errors: `TransactionRefused`.
        """


class LocalKey:
    """A transaction key whose secret is in this process."""

    def __init__(self, secret: bytes) -> None:
        self._key = EvmKey(secret)
        self.address = self._key.address

    def sign_data(self, data: bytes) -> bytes:
        """See `TransactionKey`."""
        return self._key.sign(keccak(data))


def signed(fields: dict[str, Any], chain_id: int, key: TransactionKey) -> bytes:
    """The transaction with these `fields`, named and written as in JSON-RPC, or numbers.

    Errors: `TransactionRefused`.
    """
    values = [
        chain_id,
        fields["nonce"],
        fields["maxPriorityFeePerGas"],
        fields["maxFeePerGas"],
        fields["gas"],
        bytes.fromhex(fields.get("to", "0x")[2:]),
        fields["value"],
        bytes.fromhex(fields["data"][2:]),
        [],  # no access list
    ]
    signature = key.sign_data(_TYPE + rlp.encode(values))
    numbers = (int.from_bytes(part, "big") for part in (signature[:32], signature[32:64]))
    return _TYPE + bytes(rlp.encode([*values, signature[64] - _V_BASE, *numbers]))
