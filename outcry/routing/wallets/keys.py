"""The keys that follow from a wallet's secret, and so from its recovery phrase.

HKDF makes a BIP-32 seed of the secret. Stealth addresses follow scheme 1 of ERC-5564. Their
ephemeral keys are numbered instead of random, so the phrase finds them without any announcement.
"""

import hmac
from functools import cache, cached_property

from coincurve import PrivateKey
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata
from outcry.routing.wallets.signers import LocalSigner

STEALTH_SCHEME = 1  # secp256k1 with view tags

_SEED_BYTES = 64


class StealthSigner(LocalSigner):
    """The key of the stealth address that an `ephemeral` key makes."""

    def __init__(self, spending: PrivateKey, viewing: PrivateKey, ephemeral: PrivateKey) -> None:
        shared = keccak(ephemeral.public_key.multiply(viewing.secret).format())
        super().__init__(spending.add(shared).secret)
        self.ephemeral, self.view_tag = ephemeral.public_key.format(), shared[:1]

    def announcement(self) -> bytes:
        """The call of the announcer by which a holder of the viewing key finds the address."""
        arguments = STEALTH_SCHEME, self.address, self.ephemeral, self.view_tag
        return calldata("announce(uint256,address,bytes,bytes)", *arguments)


class DerivedKeys:
    """A wallet's `rotating` and `stealth` keys by number. Each chain has other stealth keys."""

    def __init__(self, secret: bytes, chain_id: int) -> None:
        self._seed = HKDF(SHA256(), _SEED_BYTES, None, b"outcry/addresses/1").derive(secret)
        self._chain_id = chain_id
        self.rotating, self.stealth = cache(self._rotating), cache(self._stealth)

    @cached_property
    def spending(self) -> PrivateKey:
        """The spending key of ERC-5564."""
        return PrivateKey(self._at("m/5564'/60'/0'"))

    @cached_property
    def viewing(self) -> PrivateKey:
        """The viewing key of ERC-5564, which finds stealth addresses and spends nothing."""
        return PrivateKey(self._at("m/5564'/60'/1'"))

    def _rotating(self, number: int) -> LocalSigner:
        return LocalSigner(self._at(f"m/44'/60'/0'/0/{number}"))

    def _stealth(self, number: int) -> StealthSigner:
        name = f"outcry/ephemeral/1 {self._chain_id} {number}".encode()
        ephemeral = PrivateKey(hmac.digest(self.viewing.secret, name, "sha256"))
        return StealthSigner(self.spending, self.viewing, ephemeral)

    def _at(self, path: str) -> bytes:
        from eth_account.hdaccount import key_from_seed

        return key_from_seed(self._seed, path)
