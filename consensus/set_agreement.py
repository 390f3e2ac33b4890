"""Agreement on the validators of the next epoch.

Source: docs/internals/consensus.md, Validator sets.

The set of epoch e + 1 follows from what was committed in epoch e - 1. Every validator
computes it while epoch e runs and signs the set's digest; more than two thirds of the power of
epoch e make a certificate, and a block of e carries it with the set. Without one the set stays
as it is. So a set comes in force by committed blocks alone, never by what one validator computed.
"""

import itertools

from outcry.consensus.committee import Committee, Signer
from outcry.consensus.evidence import Said, Slot, contradiction, statement
from outcry.consensus.faults import BadCertificate, RootMismatch, WrongEpoch
from outcry.primitives.codec import Bytes32, Bytes64, Record, Unsigned
from outcry.primitives.validator_set import (
    Place,
    SetCertificate,
    SetSignature,
    ValidatorSet,
    decode_validator_set,
)

SET_VOTE_BYTES_MAX = 256  # larger: refused with E002
_DOMAIN = Slot.SET.domain


class SetVote(Record):
    """A validator's vote in `epoch` for the next set that it computed, named by its digest."""

    epoch: Unsigned
    content: Bytes32
    voter: Place
    signature: Bytes64

    def body(self) -> bytes:
        return statement(self.epoch, self.epoch + 1, self.content)


def sign_set(key: Signer, network: bytes, epoch: int, content: bytes, voter: int) -> SetVote:
    """A signed vote. The caller has journaled it before it leaves."""
    signature = key.sign_as(_DOMAIN, network, statement(epoch, epoch + 1, content))
    return SetVote(epoch, content, voter, signature)


def check_set_certificate(certificate: SetCertificate, committee: Committee) -> None:
    """Check a certificate by the committee of the epoch in which it was signed.

    Errors: `WrongEpoch`, `BadCertificate`, `UnknownValidator`, `BadVoteSignature`,
    `BadValidatorSet`, those of the codec.
    """
    if certificate.epoch != committee.epoch:
        raise WrongEpoch(f"the set was agreed on in epoch {certificate.epoch}")
    voters = [item.voter for item in certificate.signatures]
    if any(a >= b for a, b in itertools.pairwise(voters)):
        raise BadCertificate("signers must be distinct and in ascending order")
    if not committee.is_quorum(sum(committee.power(voter) for voter in voters)):
        raise BadCertificate("the set of the next epoch lacks the signatures of a quorum")
    body = certificate.body(committee.network)
    for item in certificate.signatures:
        committee.check(item.voter, _DOMAIN, body, item.signature)


class SetCollector:
    """The votes of one epoch on the set of the next, and what this validator computed itself."""

    def __init__(self, committee: Committee) -> None:
        self._committee = committee
        self._votes: dict[int, SetVote] = {}
        self._own = b""
        self.certificate: SetCertificate | None = None

    def computed(self, wire: bytes) -> None:
        """This validator computed the set `wire` for the next epoch."""
        self._own = wire

    def add(self, vote: SetVote) -> None:
        """Count a vote; with a quorum for what this validator computed, make the certificate.

        Errors: `WrongEpoch`, `UnknownValidator`, `BadVoteSignature`; `Equivocation` for a second
        set by one validator.
        """
        if vote.epoch != self._committee.epoch:
            raise WrongEpoch(f"the vote on the next set is of epoch {vote.epoch}")
        first = self._votes.get(vote.voter)
        if first == vote:
            return
        self._committee.check(vote.voter, _DOMAIN, vote.body(), vote.signature)
        if first is None:
            self._votes[vote.voter] = vote
        elif first.content != vote.content:
            raise contradiction(
                Slot.SET,
                vote.epoch,
                vote.epoch + 1,
                vote.voter,
                Said(first.content, first.signature),
                Said(vote.content, vote.signature),
            )
        self.complete()

    def check(self, following: ValidatorSet) -> None:
        """What blocks agreed on must be what was computed here. Errors: `RootMismatch`."""
        if self._own and following != decode_validator_set(self._own):
            raise RootMismatch(
                f"this validator computed another set for epoch {following.epoch} than two thirds "
                f"of the power; {RootMismatch.advice}"
            )

    def complete(self) -> None:
        """Make the certificate if it can be made now."""
        if not self._own or self.certificate is not None:
            return
        network, committee = self._committee.network, self._committee
        content = decode_validator_set(self._own).digest(network)
        agreeing = sorted(
            (vote for vote in self._votes.values() if vote.content == content),
            key=lambda vote: vote.voter,
        )
        if committee.is_quorum(sum(committee.power(vote.voter) for vote in agreeing)):
            signatures = [SetSignature(vote.voter, vote.signature) for vote in agreeing]
            self.certificate = SetCertificate(committee.epoch, self._own, signatures)
