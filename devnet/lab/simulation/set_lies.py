"""Lies about who decides next: false and old votes on sets, certificates where they do not belong.

split-sets     votes for another set, and to some for both
stale-sets     repeats votes on the sets of other epochs, as they are and under a new number
stale-changes  its blocks carry the certificate of another epoch, one that the chain has
               already, or one whose set was exchanged
intrude        votes, and gives rounds up, while it is not in the set
"""

import random
from typing import Any

import msgspec

from outcry.consensus import BLOCK_BYTES_MAX, Block, Committee, Kind, Signer, ValidatorSet
from outcry.consensus.certificate import sign_timeout, sign_vote
from outcry.consensus.set_agreement import SetVote, sign_set
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs import dagcbor
from outcry.primitives.validator_set import SetCertificate

SET_HABITS = ("intrude", "split-sets", "stale-changes", "stale-sets")
SET_VOTES_KEPT_ITEMS_MAX = 32  # old votes and certificates that a liar can come back to
MESSAGE_BYTES_MAX = 1 << 20
CHANGE_FIELD = 13  # of a block's array

Message = tuple[int, bytes]


class SetLies:
    """The part of an adversary that lies about sets; its randomness is its own."""

    def __init__(
        self, index: int, habits: frozenset[str], key: Signer, network: bytes, rng: random.Random
    ) -> None:
        self._index = index
        self._habits = habits & frozenset(SET_HABITS)
        self._key = key
        self._network = network
        self._random = rng
        self._votes: list[SetVote] = []
        self._changes: list[SetCertificate] = []
        self._altered: tuple[bytes, bytes | None] = (b"", None)
        self._voted: set[tuple[int, int]] = set()

    @property
    def is_quiet(self) -> bool:
        """Whether it has none of these habits."""
        return not self._habits

    def remember(self, kind: int, payload: bytes, block: Block | None) -> None:
        """Keep what may be said again at the wrong time; from anybody, itself included."""
        if kind == Kind.SET_VOTE:
            try:
                vote = codec.decode(SetVote, payload, bytes_max=MESSAGE_BYTES_MAX)
            except RemoteFault:
                return  # another liar's garbage
            self._votes = [*self._votes, vote][-SET_VOTES_KEPT_ITEMS_MAX:]
        elif block is not None and block.change is not None:
            self._changes = [*self._changes, block.change][-SET_VOTES_KEPT_ITEMS_MAX:]

    def votes(self, to: int, payload: bytes) -> list[Message]:
        """The messages that `to` gets in place of a vote on a set."""
        messages = [payload]
        vote = codec.decode(SetVote, payload, bytes_max=MESSAGE_BYTES_MAX)
        if "split-sets" in self._habits and vote.voter == self._index:
            content = digest("outcry/another-set/1", self._network, vote.content)
            other = codec.encode(
                sign_set(self._key, self._network, vote.epoch, content, self._index)
            )
            side = (to + vote.epoch) % 3
            messages = ([payload], [other], [other, payload])[side]
        if "stale-sets" in self._habits and self._votes:
            old = self._random.choice(self._votes)
            renumbered = msgspec.structs.replace(old, epoch=vote.epoch)
            messages = [*messages, codec.encode(old), codec.encode(renumbered)]
        return [(int(Kind.SET_VOTE), wire) for wire in messages]

    def change_for(self, block: Block) -> bytes | None:
        """A certificate that does not belong into the own `block`, the same for all who get it;
        None to leave the block as it is."""
        if "stale-changes" not in self._habits or not self._changes or block.end is not None:
            return None
        if self._altered[0] != block.cid:
            self._altered = block.cid, self._change(block)
        return self._altered[1]

    def _change(self, block: Block) -> bytes | None:
        if self._random.random() < 0.5:
            return None
        found = self._random.choice(self._changes)
        if self._random.random() < 0.3:
            shifted = found.following()
            shifted.members.pop(self._random.randrange(len(shifted.members)))
            if shifted.members:
                wire = codec.encode(ValidatorSet(block.epoch + 1, shifted.members, shifted.seed))
                found = msgspec.structs.replace(found, epoch=block.epoch, members=wire)
        return codec.encode(found)

    def intrudes(self, block: Block, committee: Committee) -> list[Message]:
        """Its messages about a block of others while it is not in `committee`."""
        if "intrude" not in self._habits or committee.place_of(self._key.public) is not None:
            return []
        slot = (block.epoch, block.round)
        if slot in self._voted:
            return []
        self._voted.add(slot)
        if len(self._voted) > SET_VOTES_KEPT_ITEMS_MAX:
            self._voted.remove(min(self._voted))
        place = self._random.choice((self._index, self._random.choice(committee.members)))
        vote = sign_vote(self._key, self._network, *slot, block.cid, place)
        timeout = sign_timeout(self._key, self._network, block.round, block.qc, None, place)
        content = digest("outcry/another-set/1", self._network, block.cid)
        chosen = sign_set(self._key, self._network, block.epoch, content, place)
        return [
            (int(Kind.VOTE), codec.encode(vote)),
            (int(Kind.TIMEOUT), codec.encode(timeout)),
            (int(Kind.SET_VOTE), codec.encode(chosen)),
        ]


def with_change(wire: bytes, change: bytes) -> list[Any]:
    """The fields of a block that carries another agreement on the next set, not yet signed."""
    fields: Any = dagcbor.decode(wire, bytes_max=BLOCK_BYTES_MAX)
    return [*fields[:CHANGE_FIELD], change, *fields[CHANGE_FIELD + 1 :]]
