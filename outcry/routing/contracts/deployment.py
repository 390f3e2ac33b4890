"""Contracts whose address follows from their code (CREATE2), so that all users share them."""

from outcry.client.wallet import parse_address
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.secp256k1 import ADDRESS_BYTES, checksum_address
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock
from outcry.routing.contracts.artifacts import bytecode
from outcry.routing.contracts.faults import ContractDiffers, ContractMissing

DEPLOYER = bytes.fromhex("4e59b44847b379578588920ca78fbf26c0b4956c")  # on nearly every chain
_SALT = bytes(32)


def create2_address(creation: bytes) -> bytes:
    """A contract's CREATE2 address, which does not depend on the sender."""
    return keccak(b"\xff" + DEPLOYER + _SALT + keccak(creation))[-ADDRESS_BYTES:]


def create2_call(creation: bytes, value: int = 0) -> ContractCall:
    """The call that creates a contract."""
    return ContractCall(DEPLOYER, _SALT + creation, value)


class SharedContract:
    """A contract of this package, at its usual address unless the settings name another."""

    def __init__(self, chain: ChainReader, name: str, address: str = "") -> None:
        self._chain, self._code, self._is_verified = chain, bytecode(name), False
        self._usual = create2_address(self._code.creation)
        self.name = name
        self.address = parse_address(address) if address else self._usual

    async def verify(self, block: EvmBlock) -> None:
        """Compare its code with this release's. Errors: `ContractMissing`, `ContractDiffers`."""
        if self._is_verified:
            return
        code = await self._chain.code(block, self.address)
        if not code and self.address == self._usual:
            raise ContractMissing(f"chain {self._chain.chain_id} has no contract {self.name} yet")
        if code != self._code.runtime:
            raise ContractDiffers(f"{checksum_address(self.address)} is not a contract {self.name}")
        self._is_verified = True

    def deployment(self) -> ContractCall:
        """The call that puts it at its usual address."""
        return create2_call(self._code.creation)
