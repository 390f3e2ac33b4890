"""Equivocation: the statements that are signed once per slot, and the proof of signing twice.

Everything of that kind has one form. Under the domain of its kind a validator signs

    [epoch, number, content]

where `number` is the slot (a round, a sequence, a height) and `content` names what was said: a
block's CID, a digest, a state root. So a contradiction is small whatever it is about: two
contents, two signatures.
"""

from enum import IntEnum
from typing import Annotated, TypeVar

import msgspec
from msgspec.structs import replace

from outcry.consensus.committee import VALIDATORS_ITEMS_MAX, Committee, Signer
from outcry.consensus.faults import BadEvidence, Equivocation
from outcry.primitives import codec
from outcry.primitives.codec import Bytes64, Record, Unsigned
from outcry.primitives.signer import SlotClosed
from outcry.primitives.statement import statement as statement
from outcry.primitives.validator_set import CHECKPOINT_DOMAIN, SET_DOMAIN

EVIDENCE_BYTES_MAX = 512  # one proof; larger: refused with E002
CONTENT_BYTES_MAX = 64  # larger: E001

Index = Annotated[int, msgspec.Meta(ge=0, lt=VALIDATORS_ITEMS_MAX)]


class Slot(IntEnum):
    """The kinds of statement, and what their numbers count."""

    PROPOSAL = 1  # round
    VOTE = 2  # round
    TIMEOUT = 3  # round
    REPORT = 4  # sequence
    CHECKPOINT = 5  # height
    SET = 6  # the epoch that the set is for

    @property
    def domain(self) -> str:
        """Under which statements of this kind are signed."""
        return _DOMAINS[self]


_DOMAINS = {
    Slot.PROPOSAL: "outcry/proposal/1",
    Slot.VOTE: "outcry/vote/1",
    Slot.TIMEOUT: "outcry/timeout/1",
    Slot.REPORT: "outcry/report/1",
    Slot.CHECKPOINT: CHECKPOINT_DOMAIN,
    Slot.SET: SET_DOMAIN,
}


class Said(Record):
    """A statement's content and signature, such as one side of an equivocation."""

    content: Annotated[bytes, msgspec.Meta(max_length=CONTENT_BYTES_MAX)]
    signature: Bytes64


Whole = TypeVar("Whole", bound=Record)
"""A record with a field `signature`."""


class Evidence(Record):
    """Proof that `signer` signed two statements in one slot; `first` has the smaller content."""

    slot: Annotated[int, msgspec.Meta(ge=1, le=len(Slot))]
    epoch: Unsigned
    number: Unsigned
    signer: Index
    first: Said
    second: Said


def sign_whole(key: Signer, domain: str, network: bytes, body: bytes, unsigned: Whole) -> Whole:
    """The record `unsigned`, which `body` names, with its signature.

    A signer elsewhere may have signed another one for this slot, which this process never got: that
    one is returned. Errors: those of `Signer.sign_as`.
    """
    try:
        signature = key.sign_as(domain, network, body, codec.encode(unsigned))
    except SlotClosed as fault:
        if not fault.whole:
            raise
        first = codec.decode(type(unsigned), fault.whole, bytes_max=len(fault.whole))
        return replace(first, signature=fault.signature)
    return replace(unsigned, signature=signature)


def contradiction(
    slot: Slot, epoch: int, number: int, signer: int, one: Said, other: Said
) -> Equivocation:
    """The fault that carries the proof; both signatures have been checked."""
    first, second = sorted((one, other), key=lambda side: side.content)
    evidence = Evidence(int(slot), epoch, number, signer, first, second)
    what = slot.name.lower()
    return Equivocation(f"validator {signer} signed two {what}s for {number}", evidence)


def check_evidence(evidence: Evidence, committee: Committee) -> None:
    """Check a proof that somebody else brings; `committee` is that of its epoch.

    Errors: `BadEvidence`, `UnknownValidator`, `BadVoteSignature`.
    """
    if evidence.epoch != committee.epoch:
        raise BadEvidence(f"the evidence is of epoch {evidence.epoch}, not {committee.epoch}")
    if evidence.first.content >= evidence.second.content:
        raise BadEvidence("the two statements are the same or in the wrong order")
    domain = Slot(evidence.slot).domain
    for side in (evidence.first, evidence.second):
        body = statement(evidence.epoch, evidence.number, side.content)
        committee.check(evidence.signer, domain, body, side.signature)
