"""A wallet's key on Solana. It needs no extra."""

from base58 import b58encode

from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.hashing import digest
from outcry.primitives.secp256k1 import EvmKey


class SolanaKey:
    """The key of `address`. It follows from the EVM key, and does not reveal that."""

    def __init__(self, evm: EvmKey) -> None:
        self._seed = digest("outcry/crosschain/solana-key/1", bytes(32), evm.secret)
        self.signer = SigningKey(self._seed)
        self.address = b58encode(self.signer.public).decode()

    def export(self) -> str:
        """The private key as Solana's wallets import it: seed and public key in base58."""
        return b58encode(self._seed + self.signer.public).decode()
