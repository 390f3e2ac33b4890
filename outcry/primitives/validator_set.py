"""The set of an epoch: the validators that decide in it, with their power and their keys.

A member has a *place*, the index by which messages, certificates and bit masks name it. It keeps
the place as long as it is in the set, so that what is on its way when an epoch ends still names
the right validator. Places that nobody holds are vacant.

RemoteFault
  Malformed
    BadValidatorSet  E313  a set of validators breaks a rule, or is not the one that was agreed on
"""

import itertools
from typing import Annotated

import msgspec

from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Bytes64, Malformed, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.statement import statement

VALIDATORS_ITEMS_MAX = 64  # votes are broadcast; more would not scale: ValueError
LEGACY_VALIDATORS_MAX = 32  # in a set that was elected before version 9; more: E313
NODE_BYTES_MAX = 512  # what a member says of its node; larger: E001
SET_BYTES_MAX = 40_960  # a whole set; larger: E002
SIGNATURES_BYTES_MAX = 8_192  # those of 64 validators fit
SET_CERTIFICATE_BYTES_MAX = SET_BYTES_MAX + SIGNATURES_BYTES_MAX  # larger: refused with E002
SET_DOMAIN = "outcry/set/1"  # under which validators sign the next set
CHECKPOINT_DOMAIN = "outcry/checkpoint/1"  # under which they sign a state root
_DIGEST = "outcry/validator-set/1"
RESPONSIVE_MARK = b"leaders/2"  # too long to begin a random seed by chance
BALLOTS_MARK = RESPONSIVE_MARK + b"ballots"
_LENGTH_BYTES = 4  # after that mark: the length of the epoch in ms, or 0 for that of the genesis

Place = Annotated[int, msgspec.Meta(ge=0, lt=VALIDATORS_ITEMS_MAX)]
PlaceMask = Annotated[int, msgspec.Meta(ge=0)]
"""A bit for each place. It needs all 64 bits of msgpack's integers, one more than `Unsigned`."""


class BadValidatorSet(Malformed, code="E313"):
    """The set of validators breaks a rule, or nothing proves that it was agreed on."""

    advice = "use another node: this one is outdated or dishonest"


class Member(Record):
    """One validator of a set.

    `operator` answers for it: stake, score and rewards go by this id. `consensus` is its Ed25519
    key, `power` positive, `since` the first epoch of its present membership. `node` is opaque
    here: how to reach it, and its other keys.
    """

    operator: Bytes20
    place: Place
    consensus: Bytes32
    power: Annotated[int, msgspec.Meta(ge=1, le=2**48)]
    since: Unsigned
    node: Annotated[bytes, msgspec.Meta(max_length=NODE_BYTES_MAX)]


class ValidatorSet(Record):
    """The validators from `epoch` on, in ascending order of place.

    `seed` decides in which order they begin to lead; nobody knew it while it could be influenced.
    Where nothing was agreed on for `epoch` they stay, and `stays` is the one that they were agreed
    on for; else it is 0.
    """

    epoch: Unsigned
    members: Annotated[list[Member], msgspec.Meta(min_length=1, max_length=VALIDATORS_ITEMS_MAX)]
    seed: Bytes32 = bytes(32)
    stays: Unsigned = 0

    @property
    def since(self) -> int:
        """The epoch from which on these decide."""
        return self.stays or self.epoch

    @property
    def is_by_ballots(self) -> bool:
        """Whether it was elected under version 9 or a later one; see `marked_seed`."""
        return self.seed.startswith(BALLOTS_MARK)

    def epoch_ms(self, genesis_ms: int) -> int:
        """How long its epoch lasts, in a network that began with epochs of `genesis_ms`."""
        length = self.seed[len(BALLOTS_MARK) :][:_LENGTH_BYTES] if self.is_by_ballots else b""
        return int.from_bytes(length, "big") or genesis_ms

    def digest(self, network: bytes) -> bytes:
        """32 bytes that name the set."""
        return digest(_DIGEST, network, codec.encode(self))

    def member(self, operator: bytes) -> Member | None:
        """The member for which `operator` answers."""
        return next((item for item in self.members if item.operator == operator), None)

    def at(self, place: int) -> Member | None:
        """Who holds a place."""
        return next((item for item in self.members if item.place == place), None)

    def powers(self) -> list[int]:
        """Powers by place, 0 where it is vacant, up to the last place that is held."""
        powers = [0] * (self.members[-1].place + 1)
        for item in self.members:
            powers[item.place] = item.power
        return powers

    def succeeded(self, epoch: int) -> "ValidatorSet":
        """The same validators, in force from `epoch` on."""
        return ValidatorSet(epoch, self.members, self.seed, self.since)


def marked_seed(beacon: bytes = bytes(32), epoch_ms: int = 0) -> bytes:
    """The seed of a set that is elected now.

    The agreement never waits for execution. So the seed has a mark, from which all nodes know an
    epoch's limits before its first block, and its length if a proposal has set that to `epoch_ms`.
    """
    mark = BALLOTS_MARK + epoch_ms.to_bytes(_LENGTH_BYTES, "big")
    return mark + beacon[len(mark) :]


def genesis_seed(version: int) -> bytes:
    """The seed of the first set of a network that began with this version of the protocol."""
    marks = {8: RESPONSIVE_MARK} | dict.fromkeys(range(1, 8), b"")
    return marks[version].ljust(32, b"\0") if version in marks else marked_seed()


def decode_validator_set(wire: bytes) -> ValidatorSet:
    """The set that `wire` holds.

    Errors: `Malformed`, `Oversized`; `BadValidatorSet` when places do not ascend, or two members
    have the same operator or key.
    """
    found = codec.decode(ValidatorSet, wire, bytes_max=SET_BYTES_MAX)
    check_validator_set(found)
    return found


def check_validator_set(found: ValidatorSet) -> None:
    """Raise `BadValidatorSet` unless the set is well-formed."""
    members = found.members
    if any(a.place >= b.place for a, b in itertools.pairwise(members)):
        raise BadValidatorSet("the members of the set do not ascend by place")
    if not found.is_by_ballots and any(item.place >= LEGACY_VALIDATORS_MAX for item in members):
        raise BadValidatorSet(f"before version 9, a set has {LEGACY_VALIDATORS_MAX} places at most")
    for field in ("operator", "consensus"):
        if len({getattr(item, field) for item in members}) < len(members):
            raise BadValidatorSet(f"two members of the set have the same {field}")


class SetSignature(Record):
    voter: Place
    signature: Bytes64


class SetCertificate(Record):
    """Proof that over two thirds of the power of `epoch` computed `members` for the next one."""

    epoch: Unsigned
    members: Annotated[bytes, msgspec.Meta(max_length=SET_BYTES_MAX)]
    signatures: Annotated[
        list[SetSignature], msgspec.Meta(min_length=1, max_length=VALIDATORS_ITEMS_MAX)
    ]

    def following(self) -> ValidatorSet:
        """The set. Errors: those of `decode_validator_set`."""
        found = decode_validator_set(self.members)
        if found.epoch != self.epoch + 1:
            raise BadValidatorSet(
                f"a set for epoch {found.epoch} was agreed on in epoch {self.epoch}"
            )
        return found

    def body(self, network: bytes) -> bytes:
        """What its signers signed under `SET_DOMAIN`. Errors: as `following`."""
        return statement(self.epoch, self.epoch + 1, self.following().digest(network))
