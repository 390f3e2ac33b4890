"""A ceremony as it passes from one contributor to the next, and the steps that change it.

It needs no random beacon. Every step checks the statements, each contribution, and all points, the
latter as sums with fresh random weights of 128 bits. Its `hash` covers all contributions.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import reduce
from hashlib import sha256
from secrets import token_bytes
from typing import Annotated, Final, NamedTuple, Self

import msgspec
from msgspec.structs import replace

from outcry.primitives import codec
from outcry.primitives.bn254.domain import Domain
from outcry.primitives.codec import Bytes32, Record
from outcry.primitives.hashing import DIGEST_BYTES, digest
from outcry.primitives.notes.keys import NO_CEREMONY
from outcry.primitives.secp256k1 import EvmKey, checksum_address
from outcry.privacy.ceremony import keys as second_round
from outcry.privacy.ceremony.arithmetic import Meter, multiplying, unmetered
from outcry.privacy.ceremony.contributions import Chain, Contribution, fresh_secret
from outcry.privacy.ceremony.faults import (
    ContributorMissing,
    OtherStatements,
    OutOfTurn,
    PointsWrong,
    ReceiptMissing,
)
from outcry.privacy.ceremony.powers import SECRETS, Powers
from outcry.privacy.circuit import Compiled
from outcry.privacy.groth16.proving_key import ProvingKey
from outcry.privacy.keys import ProvingKeys

CONTRIBUTORS_MIN: Final = 2  # with fewer in a round, the keys are labelled as made on one machine
CONTRIBUTORS_MAX: Final = 1_024  # of a round; one more is refused with E151
STATEMENTS_MAX: Final = 16  # a file with more is refused with E145

_PLAN: Final = "outcry/ceremony/plan/1"
_SECOND: Final = "outcry/ceremony/second-round/1"

Circuits = Mapping[str, Compiled]
"""The rows of each statement, by its name. Everybody compiles their own."""

Round = Annotated[tuple[Contribution, ...], msgspec.Meta(max_length=CONTRIBUTORS_MAX)]


class Plan(Record):
    """A ceremony's plan: the hashes of its `statements`. No two have the same `nonce`."""

    nonce: Bytes32
    statements: Annotated[dict[str, Bytes32], msgspec.Meta(max_length=STATEMENTS_MAX)]


class Standing(NamedTuple):
    """The state of a ceremony according to its signatures.

    `second` is None during the first round.
    """

    name: bytes
    first: Chain
    second: Chain | None

    @property
    def present(self) -> Chain:
        """The round that takes contributions."""
        return self.second or self.first

    @property
    def is_enough(self) -> bool:
        """Whether each round that has begun has enough contributors for keys that guard money."""
        return min(len(self.first.receipts), len(self.present.receipts)) >= CONTRIBUTORS_MIN

    def expect(self, account: bytes) -> None:
        """Raise `ContributorMissing` unless the account has contributed to both rounds."""
        for name, chain in (("first", self.first), ("second", self.second)):
            if chain is None or account not in chain.receipts:
                raise ContributorMissing(
                    f"the {name} round has no contribution by {checksum_address(account)}"
                )

    def expect_receipt(self, receipt: bytes) -> None:
        """Raise `ReceiptMissing` unless it has this contribution, and so all before that."""
        if receipt not in (*self.first.receipts.values(), *self.present.receipts.values()):
            raise ReceiptMissing(
                f"the ceremony has no contribution with the receipt 0x{receipt.hex()}"
            )


class Ceremony(Record):
    """A trusted set-up: all contributions and the points after the last; no `keys` in round one.

    Each step checks all that it is given, and all that it has made. So each has the errors of
    `check`, and `OutOfTurn`.
    """

    plan: Plan
    first: Round
    powers: Powers
    second: Round = ()
    keys: tuple[ProvingKey, ...] = ()

    @classmethod
    def begin(cls, circuits: Circuits) -> Self:
        """Start a ceremony without secrets, so that its initiator has no power over it."""
        plan = Plan(token_bytes(DIGEST_BYTES), _hashes(circuits))
        return cls(plan, (), Powers.of_one(_size(circuits)))

    def standing(self) -> Standing:
        """Check the contributions, but not the points. Errors: `ContributionWrong`."""
        name = digest(_PLAN, bytes(DIGEST_BYTES), codec.encode(self.plan))
        first = reduce(Chain.after, self.first, Chain.starting(name, len(SECRETS)))
        if not self.keys and not self.second:
            return Standing(name, first, None)
        start = Chain.starting(digest(_SECOND, first.running), len(self.plan.statements))
        return Standing(name, first, reduce(Chain.after, self.second, start))

    def check(self, circuits: Circuits, meter: Meter = unmetered) -> Standing:
        """Check everything. Errors: `OtherStatements`, `ContributionWrong`, `PointsWrong`."""
        if list(self.plan.statements.items()) != list(_hashes(circuits).items()):
            raise OtherStatements("the ceremony is for different circuits than this release uses")
        standing = self.standing()
        with _blaming("the first round's powers"):
            self.powers.check(_size(circuits), standing.first.marks, meter)
        if standing.second:
            self._check_keys(circuits, standing.second.marks, meter)
        return standing

    def joined(self, circuits: Circuits, key: EvmKey, meter: Meter = unmetered) -> Self:
        """With a contribution of this account to the present round. Its secrets are not kept."""
        chain = self.standing().present
        if key.address in chain.receipts:
            raise OutOfTurn(
                f"{checksum_address(key.address)} has already contributed to this round; pass the "
                "file on"
            )
        if len(chain.receipts) >= CONTRIBUTORS_MAX:
            raise OutOfTurn(f"this round has {CONTRIBUTORS_MAX} contributions, and takes no more")
        self.check(circuits, meter)
        secrets = [fresh_secret() for _ in chain.marks]
        contribution = chain.contribution(key, secrets)
        if self.keys:
            keys = second_round.times(self.keys, secrets, meter)
            joined = replace(self, second=(*self.second, contribution), keys=keys)
        else:
            powers = self.powers.times(secrets, meter)
            joined = replace(self, first=(*self.first, contribution), powers=powers)
        joined.check(circuits, meter)
        return joined

    def advanced(self, circuits: Circuits, meter: Meter = unmetered) -> Self:
        """In its second round. The result is the same for every caller."""
        if self.keys:
            raise OutOfTurn("the second round has begun already")
        if not self.first:
            raise OutOfTurn("nobody has contributed to the first round; run outcry ceremony join")
        self.check(circuits, meter)
        keys = second_round.derive(list(circuits.values()), self.powers, meter)
        advanced = replace(self, keys=keys)
        advanced.check(circuits, meter)
        return advanced

    def result(self, circuits: Circuits, meter: Meter = unmetered) -> ProvingKeys:
        """The keys of the pool, with their `label`."""
        label = self.label(circuits, meter)
        return ProvingKeys(label, dict(zip(circuits, self.keys, strict=True)))

    def label(self, circuits: Circuits, meter: Meter = unmetered) -> bytes:
        """The hash of the finished ceremony if each round had `CONTRIBUTORS_MIN`, else zeros."""
        if not self.first or not self.second:
            raise OutOfTurn("the ceremony has no keys until each round has a contribution")
        standing = self.check(circuits, meter)
        return standing.present.running if standing.is_enough else NO_CEREMONY

    def _check_keys(self, circuits: Circuits, marks: Sequence[bytes], meter: Meter) -> None:
        if len(self.keys) != len(circuits):
            raise PointsWrong(f"the second round has {len(self.keys)} keys, not {len(circuits)}")
        steps = sum(map(second_round.checking_steps, circuits.values()))
        with multiplying(meter, "checking the keys", steps) as multiplier:
            for (name, circuit), key, mark in zip(circuits.items(), self.keys, marks, strict=True):
                with _blaming(f"the key of the statement {name!r}"):
                    second_round.check(key, circuit, self.powers, mark, multiplier)


def _hashes(circuits: Circuits) -> dict[str, bytes]:
    return {name: sha256(circuit.encode()).digest() for name, circuit in circuits.items()}


def _size(circuits: Circuits) -> int:
    return Domain.covering(max(circuit.rows for circuit in circuits.values())).size


@contextmanager
def _blaming(what: str) -> Iterator[None]:
    try:
        yield
    except ValueError as error:
        raise PointsWrong(f"{what} cannot be used: {error}") from None
