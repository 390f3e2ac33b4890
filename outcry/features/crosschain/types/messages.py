"""The messages that nodes relay between traders and solvers before there is a lock."""

from typing import Annotated, Final, Literal

import msgspec

from outcry.features.crosschain.types.terms import LockRequest
from outcry.primitives import secp256k1
from outcry.primitives.codec import Bytes32, Bytes65, Record
from outcry.primitives.hashing import digest
from outcry.primitives.secp256k1 import SIGNATURE_BYTES

RECORD_BYTES_MAX: Final = 8_192  # of an encoded message, sheet or lock; larger: E002

RefusalReason = Literal["price", "stock", "limit", "funds", "terms", "chain"]
"""The quote has changed, the solver lacks stock, is at a limit of its risk, sees no money of the
trader, does not take such terms, or cannot reach the other chain."""


class RelayedRequest(Record, tag="request"):
    """A request to a solver. For a deposit, `address_proof` shows that the terms' address is the
    trader's, if the consent does not: see `OtherChain.prove_address`."""

    request: LockRequest
    address_proof: Annotated[bytes, msgspec.Meta(max_length=SIGNATURE_BYTES)]


class RelayedRefusal(Record, tag="refusal"):
    """A solver's answer to a request that it does not accept, with its wallet's signature.

    It binds nobody: the solver can open the lock until the terms expire.
    """

    lock: Bytes32
    reason: RefusalReason
    signature: Bytes65

    def signer(self, network: bytes) -> bytes | None:
        """The address that has signed it, if any."""
        return secp256k1.recover(refusal_digest(network, self.lock, self.reason), self.signature)


def refusal_digest(network: bytes, lock: bytes, reason: RefusalReason) -> bytes:
    """What a solver signs to refuse a request."""
    return digest("outcry/crosschain/refusal/1", network, lock, reason.encode())
