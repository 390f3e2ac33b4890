"""Tracks high-water marks: those of other validators in this epoch, and theirs of this one.

See `consensus.marks`. Nothing is verified for this alone: a statement is noted when it comes from
its signer, whose link proves who it is, or was checked anyway.
"""

from collections.abc import Iterable, Iterator

from outcry.consensus.block import Block, decode_block
from outcry.consensus.certificate import QuorumCertificate, Timeout, Vote
from outcry.consensus.evidence import Said, Slot
from outcry.consensus.marks import MARKED, Mark, Marks, is_signed, lacking
from outcry.consensus.replica.state import ReplicaState
from outcry.consensus.report import ReportLink, decode_link

Answers = Iterable[tuple[int, Marks | None]]


class Marking:
    """The marks of all validators of the current epoch."""

    def __init__(self, state: ReplicaState) -> None:
        self._state = state
        self._newest: dict[tuple[Slot, int], tuple[int, Said | ReportLink]] = {}
        self._answered: set[int] = set()
        self._read_height = 0
        self._speaking: set[int] = set()

    def start_epoch(self) -> None:
        """Nobody has signed anything yet."""
        self._newest.clear()
        self._read_height = 0
        self._answered.clear()
        self._speaking.clear()

    # What others sign

    def proposed(self, block: Block) -> None:
        self._note(Slot.PROPOSAL, block.author, block.round, block.said())

    def voted(self, vote: Vote) -> None:
        self._note(Slot.VOTE, vote.voter, vote.round, Said(vote.block, vote.signature))

    def gave_up(self, timeout: Timeout) -> None:
        self._note(Slot.TIMEOUT, timeout.voter, timeout.round, timeout.signed().said())

    def reported(self, link: ReportLink) -> None:
        self._note(Slot.REPORT, link.author, link.sequence, link)

    def certified(self, qc: QuorumCertificate) -> None:
        """The votes in a certificate."""
        for item in qc.signatures:
            self._note(Slot.VOTE, item.voter, qc.round, Said(qc.block, item.signature))

    def _note(self, slot: Slot, signer: int, number: int, what: Said | ReportLink) -> None:
        known = self._newest.get((slot, signer))
        if known is None or number > known[0]:
            self._newest[slot, signer] = number, what

    def of(self, key: bytes) -> Marks:
        """The marks of the validator with this consensus key."""
        committee = self._state.committee
        place = committee.place_of(key)
        return Marks(committee.epoch, [] if place is None else self._marks_at(place))

    def _marks_at(self, place: int) -> list[Mark]:
        """What was heard, and what stands in the blocks at hand, should this process have heard
        little so far."""
        self.certified(self._state.safety.high_qc)
        self.read_blocks()
        return list(self._marks(place))

    def read_blocks(self) -> None:
        """Note what stands in blocks; those that are committed are read once, for all requests."""
        for block in self._state.blocks_above(self._read_height):
            if block.epoch == self._state.committee.epoch:
                self.proposed(block)
                for link in block.links:
                    self.reported(link)
        self._read_height = self._state.tree.tip.height

    def _marks(self, signer: int) -> Iterator[Mark]:
        network = self._state.committee.network
        for slot in MARKED:
            if (slot, signer) in self._newest:
                number, what = self._newest[slot, signer]
                yield Mark(slot, number, what if isinstance(what, Said) else what.said(network))

    # What others say of this validator

    def first_lacking(self, answers: Answers) -> Mark | None:
        """A mark of this validator that its journal does not have, in an answer or in a block."""
        committee, place = self._state.committee, self._state.own_index
        if place is None:
            return None
        own = self._own()
        told = [marks.marks for _, marks in answers if marks and marks.epoch == committee.epoch]
        for marks in [*told, self._marks_at(place)]:
            mark = lacking(own, [mark for mark in marks if is_signed(mark, place, committee)])
            if mark is not None:
                return mark
        return None

    def count(self, answers: Answers) -> None:
        """Note who has answered. Those in a later epoch do not count: this validator has to follow
        them first."""
        epoch = self._state.committee.epoch
        self._answered |= {
            place for place, marks in answers if marks is None or marks.epoch <= epoch
        }

    @property
    def has_quorum(self) -> bool:
        """Whether a quorum has answered, this validator's own journal included."""
        committee, own = self._state.committee, self._state.own_index
        places = self._answered | (set() if own is None else {own})
        return committee.is_quorum(sum(committee.power(place) for place in places))

    def note_speaking(self, place: int) -> None:
        """Note a validator that has signed something since this one started."""
        self._speaking.add(place)

    @property
    def do_others_speak(self) -> bool:
        """Whether enough validators have for one of them to be honest."""
        committee = self._state.committee
        return committee.has_honest(sum(map(committee.power, self._speaking)))

    def _own(self) -> list[Mark]:
        """The marks of this validator, as its journal has them."""
        state, own = self._state, Marking(self._state)
        epoch, network = state.committee.epoch, state.committee.network
        place = state.own_index
        if place is None:
            return []
        for (other, _), wire in state.own_proposals.items():
            if other == epoch:
                own.proposed(decode_block(wire, network))
        if state.safety.last_vote is not None:
            own.voted(state.safety.last_vote)
        if state.safety.last_timeout is not None:
            own.gave_up(state.safety.last_timeout)
        for link in map(decode_link, state.reports):
            if link.epoch == epoch:
                own.reported(link)
        return list(own._marks(place))
