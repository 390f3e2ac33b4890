"""High-water marks: the newest thing of each kind that a validator was heard to sign.

    marks = replica.marks_of(key)                             # what a node tells the owner of `key`
    replica.handle(MarksArrived(((2, marks),), 7), now_ms)    # what that validator does with it

A validator's own memory is its journal. One that was restored from a backup is older than what was
signed since, and nothing in it says so: the others know better. So a validator that starts asks
them before it signs anything, and waits for the next epoch if its journal lacks a mark
(docs/internals/consensus.md, Journal recovery).

A mark carries the signature. Otherwise one dishonest validator could silence all that start.
"""

from collections.abc import Iterable
from typing import Annotated

import msgspec

from outcry.consensus.committee import Committee
from outcry.consensus.evidence import Said, Slot, statement
from outcry.consensus.faults import BadVoteSignature, UnknownValidator
from outcry.primitives.codec import Record, Unsigned

MARKED: tuple[Slot, ...] = (Slot.PROPOSAL, Slot.VOTE, Slot.TIMEOUT, Slot.REPORT)
"""Slots in which a validator decides for itself. State roots and sets are computed, so they are the
same if they are signed again."""

MARKS_BYTES_MAX = 2_048  # a longer answer is refused


class Mark(Record):
    """A high-water mark: the signed statement `said` in the slot `number` of a kind."""

    slot: Annotated[int, msgspec.Meta(ge=1, le=len(Slot))]
    number: Unsigned
    said: Said


class Marks(Record):
    """The marks of one validator in `epoch`, the one in which the node is that tells them."""

    epoch: Unsigned
    marks: Annotated[list[Mark], msgspec.Meta(max_length=len(MARKED))]


def lacking(own: Iterable[Mark], heard: Iterable[Mark]) -> Mark | None:
    """The first in `heard` that is newer than all of its kind in `own`, or that says something else
    than the newest there; None if all is known."""
    newest = {mark.slot: mark for mark in own}
    for mark in heard:
        known = newest.get(mark.slot)
        if known is None or mark.number > known.number:
            return mark
        if mark.number == known.number and mark.said.content != known.said.content:
            return mark
    return None


def is_signed(mark: Mark, signer: int, committee: Committee) -> bool:
    """Whether the validator in place `signer` really signed it."""
    body = statement(committee.epoch, mark.number, mark.said.content)
    try:
        committee.check(signer, Slot(mark.slot).domain, body, mark.said.signature)
    except (BadVoteSignature, UnknownValidator):
        return False
    return True
