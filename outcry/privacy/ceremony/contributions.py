"""The signed part of a ceremony: who has multiplied which secrets, each after the one before.

    chain = Chain.starting(running, secrets=3)
    contribution = chain.contribution(key, [tau, alpha, beta])
    chain = chain.after(contribution)        # `chain.marks` are the products so far, in G1

A contributor proves, by Schnorr's scheme, to know the factor between each mark and the next. So
nobody can cancel a secret of somebody before, and a proof fits no other place and no other account.
"""

from collections.abc import Sequence
from secrets import randbelow
from typing import Final, NamedTuple, Self

from outcry.primitives import codec
from outcry.primitives.bn254.curve import G1
from outcry.primitives.bn254.field import ORDER, from_word, is_scalar, to_word
from outcry.primitives.codec import Bytes20, Bytes32, Bytes64, Bytes65, Record
from outcry.primitives.hashing import digest
from outcry.primitives.secp256k1 import EvmKey, checksum_address, recover
from outcry.privacy.ceremony.faults import ContributionWrong

_CHALLENGE: Final = "outcry/ceremony/challenge/1"
_SIGNED: Final = "outcry/ceremony/contribution/1"
_RUNNING: Final = "outcry/ceremony/running/1"


class Factor(Record):
    """A contribution to one secret: a new `mark`, and a proof of knowing its ratio to the old."""

    mark: Bytes64
    commitment: Bytes64
    response: Bytes32


class Contribution(Record):
    """An account's factor for each secret of a round."""

    account: Bytes20
    factors: tuple[Factor, ...]
    signature: Bytes65


def fresh_secret() -> int:
    """A scalar from the operating system's randomness that is neither 0 nor 1."""
    return 2 + randbelow(ORDER - 2)


class Chain(NamedTuple):
    """The contributions to one round so far.

    running   the hash of the whole ceremony up to here
    marks     for each secret, the generator of G1 times all its factors
    receipts  by contributor, in their order: `running` after the contribution
    """

    running: bytes
    marks: tuple[bytes, ...]
    receipts: dict[bytes, bytes]

    @classmethod
    def starting(cls, running: bytes, secrets: int) -> Self:
        """A round whose secrets are all 1."""
        return cls(running, (G1.generator,) * secrets, {})

    def contribution(self, key: EvmKey, secrets: Sequence[int]) -> Contribution:
        """The next one, with a factor for each mark."""
        factors = []
        for place, (old, secret) in enumerate(zip(self.marks, secrets, strict=True)):
            nonce = fresh_secret()
            mark, commitment = G1.multiply(old, secret), G1.multiply(old, nonce)
            challenge = self._challenge(key.address, place, mark, commitment)
            factors.append(Factor(mark, commitment, to_word((nonce + challenge * secret) % ORDER)))
        return Contribution(key.address, tuple(factors), key.sign(self._signed(factors)))

    def after(self, contribution: Contribution) -> "Chain":
        """The round with one more. Errors: `ContributionWrong`."""
        account, factors = contribution.account, contribution.factors
        whose = (
            f"contribution {len(self.receipts) + 1} of its round, by {checksum_address(account)},"
        )
        if recover(self._signed(factors), contribution.signature) != account:
            raise ContributionWrong(f"{whose} is not signed by that account for this place")
        if account in self.receipts:
            raise ContributionWrong(f"{whose} is that account's second one")
        if len(factors) != len(self.marks) or not all(
            self._is_known(account, place, factor) for place, factor in enumerate(factors)
        ):
            raise ContributionWrong(
                f"{whose} does not prove that it knew a new factor of each secret"
            )
        running = digest(_RUNNING, self.running, codec.encode(contribution))
        marks = tuple(factor.mark for factor in factors)
        return Chain(running, marks, {**self.receipts, account: running})

    def _is_known(self, account: bytes, place: int, factor: Factor) -> bool:
        old, mark, commitment = self.marks[place], factor.mark, factor.commitment
        if mark in (G1.infinity, old) or not G1.on_curve(mark + commitment):
            return False
        challenge = self._challenge(account, place, mark, commitment)
        expected = G1.add(commitment, G1.multiply(mark, challenge))
        return (
            is_scalar(factor.response) and G1.multiply(old, from_word(factor.response)) == expected
        )

    def _challenge(self, account: bytes, place: int, mark: bytes, commitment: bytes) -> int:
        encoded = codec.encode([account, place, self.marks[place], mark, commitment])
        return from_word(digest(_CHALLENGE, self.running, encoded))

    def _signed(self, factors: Sequence[Factor]) -> bytes:
        return digest(_SIGNED, self.running, codec.encode(factors))
