"""Faults between a node and the signer of its consensus key.

Beside `primitives.signer.SignerAway` and `SlotClosed`, which the agreement goes on after.

LocalFault
  SignerUnusable  E407  a key, a secret or an address of the signer cannot be used
RemoteFault
  SigningRefused  E409  the signer refused to sign
"""

from outcry.primitives.faults import LocalFault, RemoteFault


class SignerUnusable(LocalFault, code="E407"):
    """A signer's key, secret or address is missing, readable by others, or not its own."""

    advice = "correct what the message names: see docs/operations/remote-signer.md"


class SigningRefused(RemoteFault, code="E409"):
    """The signer refuses to sign this for its node.

    It signs only what a validator needs, and only after the node has told it what its key signed
    before.
    """

    def __init__(self, what: str) -> None:
        super().__init__(
            f"{what}; run the same release for signer and node. If you do, check the node's "
            "machine for intruders"
        )
