"""The description of a deployed vault: its addresses and its tokens."""

import msgspec


class TokenPlan(msgspec.Struct, frozen=True):
    """A test token to deploy; `scale` is its smallest units per exchange unit."""

    symbol: str
    name: str
    decimals: int
    scale: int


class TokenDeployment(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """One token of the vault; `address` is its EIP-55 text.

    The zero address stands for the chain's own coin, whose smallest unit is a wei.
    """

    symbol: str
    address: str
    decimals: int
    scale: int

    @property
    def address_bytes(self) -> bytes:
        """The 20 bytes of the contract's address."""
        return bytes.fromhex(self.address[2:])

    @property
    def is_coin(self) -> bool:
        """Whether it is the chain's own coin."""
        return not any(self.address_bytes)


class Deployment(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The addresses of the exchange's contracts. A token's id is its position in `tokens`.

    `block` is the one that holds the vault's creation: no entry of its inbox is older.
    """

    chain_id: int
    vault: str
    tokens: list[TokenDeployment]
    block: int

    @property
    def vault_bytes(self) -> bytes:
        """The 20 bytes of the vault's address."""
        return bytes.fromhex(self.vault[2:])
