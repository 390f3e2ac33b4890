"""The interface of a node's signer: an Ed25519 key in this process, or one kept elsewhere.

    signature = signer.sign_as("outcry/vote/1", network, body)

The process that keeps the key has to see what is signed, and not only its digest: otherwise it
could refuse nothing.

RemoteFault
  SignerAway  E321  the signer that keeps the consensus key does not answer, or signs nothing
  SlotClosed  E322  the signer has signed something else for this slot, or may have
"""

from typing import Protocol

from outcry.primitives.faults import RemoteFault


class Signer(Protocol):
    """An Ed25519 key, or what stands for one."""

    @property
    def public(self) -> bytes:
        """The public key, 32 bytes."""

    def sign_as(self, domain: str, network: bytes, body: bytes, whole: bytes = b"") -> bytes:
        """The signature, 64 bytes, of `hashing.digest(domain, network, body)`.

        `whole` are the bytes that `body` only names, if the caller could not make them again.
        Errors: a key in this process has none. Another one: `SignerAway`, `SlotClosed`.
        """


class SignerAway(RemoteFault, code="E321"):
    """The validator's remote signer does not answer or sign."""

    def __init__(self, address: str, why: str) -> None:
        super().__init__(
            f"the signer at {address} does not sign ({why}); start it with outcry signer run, or "
            "read its log if it runs"
        )


class SlotClosed(RemoteFault, code="E322"):
    """The remote signer has, or may have, signed something else for this slot."""

    def __init__(self, what: str, whole: bytes = b"", signature: bytes = b"") -> None:
        """`whole` is what was signed for the slot, with its `signature`, if the signer has it: a
        process that ended before it had the answer goes on with that."""
        self.whole = whole
        self.signature = signature
        super().__init__(f"{what}; let the node run: it signs again in the next epoch")
