"""EIP-712 typed data for the few flat messages that an account's owner signs.

    AUTHORIZE = TypedMessage("Authorize", (("address", "account"), ("bytes32", "key")))
    digest = AUTHORIZE.digest(domain, account, key)

A field is an address, bytes32, uint8, uint64, uint256 or string. Each is one word, a string by its
hash, which makes the encoding a concatenation. A wallet shows the same fields from `as_json`.
"""

from collections.abc import Mapping
from typing import Any

from outcry.primitives.evm.anchors import keccak, word

Fields = tuple[tuple[str, str], ...]
"""(type, name) in order."""

_FLAT = frozenset({"address", "bytes32", "uint8", "uint64", "uint256", "string"})
_LARGEST_SAFE = 2**53 - 1  # a larger integer is written as text: wallets would round it
_DOMAIN_TYPE: Fields = (
    ("string", "name"),
    ("string", "version"),
    ("uint256", "chainId"),
    ("bytes32", "salt"),
)
_VAULT_TYPE: Fields = (
    ("string", "name"),
    ("uint256", "chainId"),
    ("address", "verifyingContract"),
)


class Domain:
    """The EIP-712 domain of one Outcry network.

    `chain_id` names the EVM chain that holds the money, `network` (32 bytes) is the salt.
    """

    __slots__ = ("chain_id", "network", "separator")

    def __init__(self, chain_id: int, network: bytes) -> None:
        self.chain_id = chain_id
        self.network = network
        encoded = keccak(b"Outcry") + keccak(b"1") + word(chain_id) + word(network)
        self.separator = keccak(_type_hash("EIP712Domain", _DOMAIN_TYPE) + encoded)

    def as_json(self) -> Mapping[str, Any]:
        return {
            "name": "Outcry",
            "version": "1",
            "chainId": self.chain_id,
            "salt": "0x" + self.network.hex(),
        }


def vault_separator(chain_id: int, vault: bytes) -> bytes:
    """The domain of what owners sign for the contract that holds the money."""
    return contract_separator("Outcry vault", chain_id, vault)


def contract_separator(name: str, chain_id: int, contract: bytes) -> bytes:
    """The domain of what owners sign for the contract with this name and address."""
    encoded = keccak(name.encode()) + word(chain_id) + word(contract)
    return keccak(_type_hash("EIP712Domain", _VAULT_TYPE) + encoded)


class TypedMessage:
    """A message type: its name and its (type, name) fields in order."""

    def __init__(self, name: str, fields: Fields) -> None:
        unknown = {kind for kind, _ in fields} - _FLAT
        if unknown:
            raise ValueError(f"not a flat type: {sorted(unknown)}")
        self.name = name
        self.fields = fields
        self._type_hash = _type_hash(name, fields)

    def digest(self, domain: Domain | bytes, *values: int | bytes | str) -> bytes:
        """The 32 bytes that the owner signs (EIP-712, `\\x19\\x01` prefix).

        `domain` may be the separator alone.
        """
        return keccak(self.encode(domain, *values))

    def encode(self, domain: Domain | bytes, *values: int | bytes | str) -> bytes:
        """The bytes whose hash is the `digest`, for a signer that hashes by itself."""
        if len(values) != len(self.fields):
            raise ValueError(f"{self.name} has {len(self.fields)} fields, not {len(values)}")
        words = (keccak(item.encode()) if isinstance(item, str) else word(item) for item in values)
        struct = keccak(self._type_hash + b"".join(words))
        separator = domain if isinstance(domain, bytes) else domain.separator
        return b"\x19\x01" + separator + struct

    def as_json(self, domain: Domain, *values: int | bytes | str) -> dict[str, Any]:
        """The same message as `eth_signTypedData_v4` takes it."""
        types = {
            "EIP712Domain": [{"name": name, "type": kind} for kind, name in _DOMAIN_TYPE],
            self.name: [{"name": name, "type": kind} for kind, name in self.fields],
        }
        message = {
            name: _as_json(value) for (_, name), value in zip(self.fields, values, strict=True)
        }
        return {
            "types": types,
            "primaryType": self.name,
            "domain": domain.as_json(),
            "message": message,
        }


def _as_json(value: int | bytes | str) -> int | str:
    if isinstance(value, bytes):
        return "0x" + value.hex()
    return str(value) if isinstance(value, int) and value > _LARGEST_SAFE else value


def _type_hash(name: str, fields: Fields) -> bytes:
    text = f"{name}(" + ",".join(f"{kind} {field}" for kind, field in fields) + ")"
    return keccak(text.encode())
