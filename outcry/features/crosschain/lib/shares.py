"""One side's key share of a swap, and all that it signs.

    share = KeyShare(network, wallet.evm, terms)
    await trader.send([share.step(lock, "confirm")])

A share follows from the wallet's key and the terms, which the lock records. So the recovery phrase
brings it back, and other terms have another share.
"""

from typing import Final

from outcry.exchange.types.genesis import Token
from outcry.features.crosschain.types.actions import LockStep, StepLock, TakeLock, step_digest
from outcry.features.crosschain.types.locks import SwapLock
from outcry.features.crosschain.types.terms import (
    LockRequest,
    LockTerms,
    ProvenShare,
    consent_digest,
    possession_digest,
)
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.hashing import digest
from outcry.primitives.secp256k1 import EvmKey

_UNLOCK: Final = "Unlock my Outcry key share, which controls the money of this swap.\nSwap: 0x"


class KeyShare:
    """The share of the trader or the solver, on `side` of the lock `lock_id`.

    It comes from a signature, so a browser's wallet gets the same.
    """

    def __init__(self, network: bytes, wallet: EvmKey, terms: LockTerms) -> None:
        self._network, self._wallet, self._terms = network, wallet, terms
        self.lock_id, self.side = terms.lock_id(network), terms.side(wallet.address)
        signature = wallet.sign_text(_UNLOCK + self.lock_id.hex())
        seed = digest("outcry/crosschain/secret/1", network, signature[:64])
        self._scalar = terms.curve.scalar(seed)
        self.point = terms.curve.point(self._scalar)

    def proven(self) -> ProvenShare:
        """Its point, with the proof of possession."""
        signed = possession_digest(self._network, self._terms, self._wallet.address, self.point)
        return ProvenShare(self.point, self._terms.curve.sign(self._scalar, signed))

    def request(self, domain: Domain, token: Token) -> LockRequest:
        """The trader's request, with which the solver can open the lock."""
        consent = self._wallet.sign(consent_digest(domain, self._terms, token, self.point))
        return LockRequest(self._terms, self.proven(), consent)

    def is_of(self, lock: SwapLock) -> bool:
        """Whether a lock has this share's terms and point."""
        own = self.lock_id, self._terms, self.point
        return (lock.id, lock.terms, lock.point(self.side)) == own

    def step(self, lock: SwapLock, step: LockStep) -> StepLock:
        """A signed step."""
        signed = step_digest(self._network, lock, step)
        return StepLock(lock.id, step, self._terms.curve.sign(self._scalar, signed))

    def take(self) -> TakeLock:
        """The action that publishes the share. Once a node has it, count the share as public."""
        return TakeLock(self.lock_id, self._scalar)

    def joint_key(self, lock: SwapLock) -> bytes:
        """The joint private key. Errors: ValueError unless the lock has the other side's share."""
        curve, other = self._terms.curve, "payer" if self.side == "owner" else "owner"
        point = lock.payer_point if other == "payer" else lock.owner_point
        if lock.share is None or curve.point(lock.share) != point:
            raise ValueError(f"the lock does not have the {other}'s share")
        return curve.add_scalars(self._scalar, lock.share)
