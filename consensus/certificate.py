"""Votes and timeouts, and the certificates that a quorum of them makes.

What is signed always contains the epoch and the round: a certificate whose round stood outside
the signature could be moved to another round.

See docs/internals/consensus.md.
"""

import itertools
from collections.abc import Callable
from typing import Annotated

import msgspec

from outcry.consensus.committee import VALIDATORS_ITEMS_MAX, Committee, Signer
from outcry.consensus.evidence import Index, Said, Slot, sign_whole, statement
from outcry.consensus.faults import BadCertificate, WrongEpoch
from outcry.primitives.codec import Bytes64, Record, Unsigned
from outcry.primitives.ipfs.cid import CID_BYTES

CERTIFICATE_BYTES_MAX = 12_288  # 64 signatures and a nested certificate fit: refused with E002
VOTE_DOMAIN = Slot.VOTE.domain
TIMEOUT_DOMAIN = Slot.TIMEOUT.domain
_ROUND_BYTES = 8

BlockId = Annotated[bytes, msgspec.Meta(min_length=CID_BYTES, max_length=CID_BYTES)]


class Vote(Record):
    """A validator's vote for a block."""

    epoch: Unsigned
    round: Unsigned
    block: BlockId
    voter: Index
    signature: Bytes64

    def body(self) -> bytes:
        return _vote_body(self.epoch, self.round, self.block)

    def said(self) -> Said:
        return Said(self.block, self.signature)


class VoteSignature(Record):
    voter: Index
    signature: Bytes64


class QuorumCertificate(Record):
    """Proof that more than two thirds of the power voted for `block` in `round`.

    The certificate of a genesis has round 0 and no signatures.
    """

    epoch: Unsigned
    round: Unsigned
    block: BlockId
    signatures: Annotated[list[VoteSignature], msgspec.Meta(max_length=VALIDATORS_ITEMS_MAX)]


class TimeoutSignature(Record):
    """A `voter`'s signed timeout, with the round of the highest certificate it knew."""

    voter: Index
    qc_round: Unsigned
    signature: Bytes64

    def said(self) -> Said:
        return Said(self.qc_round.to_bytes(_ROUND_BYTES, "big"), self.signature)


class TimeoutCertificate(Record):
    """Proof that over 2/3 of the power gave up `round`; `high_qc` is the highest they reported."""

    epoch: Unsigned
    round: Unsigned
    signatures: Annotated[list[TimeoutSignature], msgspec.Meta(max_length=VALIDATORS_ITEMS_MAX)]
    high_qc: QuorumCertificate


class Timeout(Record):
    """A validator's wish to leave a round; it carries what brought its author there."""

    epoch: Unsigned
    round: Unsigned
    high_qc: QuorumCertificate
    high_tc: TimeoutCertificate | None
    voter: Index
    signature: Bytes64

    def body(self) -> bytes:
        return _timeout_body(self.epoch, self.round, self.high_qc.round)

    def signed(self) -> TimeoutSignature:
        """The part that a certificate keeps."""
        return TimeoutSignature(self.voter, self.high_qc.round, self.signature)


def sign_vote(
    key: Signer, network: bytes, epoch: int, round_: int, block: bytes, voter: int
) -> Vote:
    """A signed vote. The caller has journaled it before it leaves."""
    signature = key.sign_as(VOTE_DOMAIN, network, _vote_body(epoch, round_, block))
    return Vote(epoch, round_, block, voter, signature)


def sign_timeout(
    key: Signer,
    network: bytes,
    round_: int,
    high_qc: QuorumCertificate,
    high_tc: TimeoutCertificate | None,
    voter: int,
) -> Timeout:
    """A signed timeout. The caller has journaled it before it leaves.

    Errors: as `evidence.sign_whole`.
    """
    unsigned = Timeout(high_qc.epoch, round_, high_qc, high_tc, voter, bytes(64))
    return sign_whole(key, TIMEOUT_DOMAIN, network, unsigned.body(), unsigned)


def genesis_certificate(epoch: int, genesis: bytes) -> QuorumCertificate:
    """The certificate from which an epoch starts."""
    return QuorumCertificate(epoch, 0, genesis, [])


KnownVote = Callable[[int, bytes, int, bytes], bool]


def check_quorum(
    certificate: QuorumCertificate, committee: Committee, genesis: bytes, known: KnownVote
) -> None:
    """Check a quorum certificate.

    `known(round, block, voter, signature)` tells signatures that were verified before, so that
    the votes everybody has received are not verified a second time.
    Errors: `WrongEpoch`, `BadCertificate`, `UnknownValidator`, `BadVoteSignature`.
    """
    if certificate.epoch != committee.epoch:
        raise WrongEpoch(f"the certificate is of epoch {certificate.epoch}")
    if certificate.round == 0:
        if certificate.block != genesis or certificate.signatures:
            raise BadCertificate("the certificate is of round 0 and not that of the genesis")
        return
    _check_distinct([item.voter for item in certificate.signatures])
    power = sum(committee.power(item.voter) for item in certificate.signatures)
    if not committee.is_quorum(power):
        raise BadCertificate(f"power {power} of {committee.total} is not a quorum")
    body = _vote_body(certificate.epoch, certificate.round, certificate.block)
    for item in certificate.signatures:
        if not known(certificate.round, certificate.block, item.voter, item.signature):
            committee.check(item.voter, VOTE_DOMAIN, body, item.signature)


def check_timeout_certificate(
    certificate: TimeoutCertificate, committee: Committee, genesis: bytes, known: KnownVote
) -> None:
    """Check a timeout certificate and the quorum certificate inside it.

    Errors: as `check_quorum`; `BadCertificate` also when its `high_qc` is not the highest that
    its signers reported.
    """
    if certificate.epoch != committee.epoch:
        raise WrongEpoch(f"the timeout certificate is of epoch {certificate.epoch}")
    _check_distinct([item.voter for item in certificate.signatures])
    power = sum(committee.power(item.voter) for item in certificate.signatures)
    if not committee.is_quorum(power):
        raise BadCertificate(f"power {power} of {committee.total} is not a quorum")
    highest = max(item.qc_round for item in certificate.signatures)
    if certificate.high_qc.round != highest or highest >= certificate.round:
        raise BadCertificate(
            "the quorum certificate in it is not the highest that its signers reported"
        )
    for item in certificate.signatures:
        body = _timeout_body(certificate.epoch, certificate.round, item.qc_round)
        committee.check(item.voter, TIMEOUT_DOMAIN, body, item.signature)
    check_quorum(certificate.high_qc, committee, genesis, known)


def _check_distinct(voters: list[int]) -> None:
    if any(a >= b for a, b in itertools.pairwise(voters)):
        raise BadCertificate("signers must be distinct and in ascending order")


def _vote_body(epoch: int, round_: int, block: bytes) -> bytes:
    return statement(epoch, round_, block)


def _timeout_body(epoch: int, round_: int, qc_round: int) -> bytes:
    return statement(epoch, round_, qc_round.to_bytes(_ROUND_BYTES, "big"))
