"""The proof that somebody signed two rollup blocks under one number.

The vault pays by what more than two thirds of the power sign. An honest validator signs one rollup
block under a number, for ever: it is written down before the signature leaves. Two contents with
two signatures are all that it takes to show that somebody did not.
"""

from typing import Annotated

import msgspec

from outcry.exchange.types.network import AnchorPublic
from outcry.primitives import bls
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.evm.anchors import rollup_digest

AnchorSignature = Annotated[
    bytes, msgspec.Meta(min_length=bls.SIGNATURE_BYTES, max_length=bls.SIGNATURE_BYTES)
]


class SignedRollup(Record):
    """A signed rollup block: its content beside its number (see `primitives.evm.anchors`), and a
    signature."""

    content: Bytes32
    signature: AnchorSignature


class Accusation(Record):
    """A proof that `anchor` signed two rollup blocks as `number`; `first`'s content is smaller."""

    anchor: AnchorPublic
    number: Unsigned
    first: SignedRollup
    second: SignedRollup

    def is_true(self, chain_id: int, vault: bytes) -> bool:
        """Whether it proves that of the rollup blocks for one vault; takes milliseconds."""
        return self.first.content < self.second.content and all(
            bls.verify(
                self.anchor,
                rollup_digest(chain_id, vault, self.number, signed.content),
                signed.signature,
            )
            for signed in (self.first, self.second)
        )
