"""The errors that reject a sealed envelope, or a proof of how it was opened.

RemoteFault
  SealFault
    BadSeal        E020  it is not sealed to the validators that would open it
    BadBox         E021  a validator's box does not hold its shares of the key
    BadOpening     E022  a proof does not show how the envelope was opened
    TooLongToSeal  E023  the actions are longer than the longest padding
"""

from outcry.primitives.faults import RemoteFault


class SealFault(RemoteFault):
    """Base of the faults of sealed envelopes and their proofs."""


class BadSeal(SealFault, code="E020"):
    """The envelope is not sealed to the validators that must open it."""

    advice = "seal it to the validators of the present epoch, as the SDK does"

    def __init__(self, epoch: int) -> None:
        super().__init__(f"the envelope is not sealed to the validators of epoch {epoch}")


class BadBox(SealFault, code="E021"):
    """A validator's part of the sealed envelope lacks its key shares."""

    advice = "seal it again. If this happens again, correct the program that seals"

    def __init__(self, place: int) -> None:
        super().__init__(f"the box of the validator at place {place} does not hold its shares")


class BadOpening(SealFault, code="E022"):
    """The proof does not show how a sealed envelope was opened."""

    advice = "get the block's batch from another node"


class TooLongToSeal(SealFault, code="E023"):
    """The actions exceed the 4,094 bytes of a sealed envelope."""

    advice = "send fewer actions in one envelope"

    def __init__(self, size: int, size_max: int) -> None:
        super().__init__(f"the actions take {size} bytes, and at most {size_max} can be sealed")
