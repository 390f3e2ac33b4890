"""Storage challenges: who has to keep a file shows one piece of it, which nobody could foresee.

    challenges.draw(beacon, leases, before, in_force, time_ms)      # once an epoch
    questions = challenges.questions                                # who has to show what
    wire = codec.encode(Answer(number, piece, proof))               # into a report link
    challenges.take(place, wire)                                    # of each committed one
    shown = challenges.see(block)                                   # when the time is over

All of it follows from committed blocks. Everybody who keeps a file is asked for another piece of
it, so that nobody can repeat what others answer.

A file's lessee has stated the root over its pieces, and could have stated another file's: then
nobody who keeps it can answer. So what was not shown counts only where more than half of those who
were asked for the same file have shown theirs. The same spares the keepers of a file that was never
uploaded.

With the marketplace there are very many small and short leases. So half of the files are picked
by size, or nobody would have to store the large ones; and a lease that has ended does not count.
"""

from collections import Counter
from dataclasses import dataclass
from typing import Annotated, Final

import msgspec

from outcry.consensus import Block, ValidatorSet
from outcry.consensus.participation import keepers
from outcry.exchange.due import NEVER
from outcry.features.leases.rules import LeasedFile, Leases
from outcry.node.validators.remembered import ChallengesRecord, QuestionRecord, ShownRecord
from outcry.primitives import codec
from outcry.primitives.codec import Bytes32, Malformed, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.pieces import PIECE_BYTES, count_pieces, is_piece

_PICK: Final = "outcry/storage-challenge/1"


@dataclass(frozen=True, slots=True)
class Question:
    """A storage challenge: the validator at `place` has to show piece `index` of a file that was
    leased as number `lease`, and has `size` bytes and the root `pieces` over its pieces."""

    place: int
    lease: int
    cid: bytes
    size: int
    pieces: bytes
    index: int


class Answer(Record):
    """The piece that question `number` asks for, and what leads from it to the root."""

    number: Unsigned
    piece: Annotated[bytes, msgspec.Meta(max_length=PIECE_BYTES)]
    proof: list[list[Bytes32]]


@dataclass(frozen=True, slots=True)
class Shown:
    """The outcome of storage challenges, whose time was over with the block of `height`.

    Of the validators `asked`, these have `answered`; both are bit masks by place.
    """

    height: int
    asked: int
    answered: int

    def record(self) -> ShownRecord:
        return ShownRecord(self.height, self.asked, self.answered)

    @classmethod
    def restored(cls, record: ShownRecord | None) -> "Shown | None":
        return None if record is None else cls(record.height, record.asked, record.answered)


class Challenges:
    """The storage challenges of the current epoch.

    There is a quarter of `epoch_ms` to answer them.
    """

    def __init__(self, network: bytes, epoch_ms: int) -> None:
        self._network = network
        self.epoch_ms = epoch_ms
        self._epoch = 0
        self._closes_ms = 0
        self._answered: set[int] = set()
        self.questions: tuple[Question, ...] = ()
        """By number. Those whose time is over are gone."""
        self.shown: Shown | None = None
        """The result of the questions of this epoch."""

    def record(self) -> ChallengesRecord:
        """All that is remembered between two blocks."""
        questions = [
            QuestionRecord(
                place=item.place,
                lease=item.lease,
                cid=item.cid,
                size=item.size,
                pieces=item.pieces,
                index=item.index,
                is_answered=number in self._answered,
            )
            for number, item in enumerate(self.questions)
        ]
        shown = None if self.shown is None else self.shown.record()
        return ChallengesRecord(self._epoch, self._closes_ms, questions, shown)

    @classmethod
    def restored(cls, network: bytes, epoch_ms: int, record: ChallengesRecord) -> "Challenges":
        """Challenges that go on from a `record`, like those that gave it."""
        found, questions = cls(network, epoch_ms), record.questions
        found._epoch, found._closes_ms = record.epoch, record.closes_ms
        found._answered = {number for number, item in enumerate(questions) if item.is_answered}
        found.questions = tuple(
            Question(item.place, item.lease, item.cid, item.size, item.pieces, item.index)
            for item in questions
        )
        found.shown = Shown.restored(record.shown)
        return found

    def due_ms(self) -> int:
        """The block time at which the answers are counted."""
        return self._closes_ms if self.questions else NEVER

    def see(self, block: Block, leases: Leases | None = None) -> Shown | None:
        """The next final block, before it is executed; what came of the questions if their time is
        over with it.

        Where an epoch ends earlier, nothing comes of them.
        """
        if block.epoch != self._epoch:
            self._epoch, self.questions, self.shown = block.epoch, (), None
        if not self.questions or block.time_ms < self._closes_ms:
            return None
        if leases is not None:
            self._answered = {  # without answers a file has no majority
                one for one in self._answered if self.questions[one].lease in leases.by_number
            }
        self.shown = Shown(block.height, *self._count())
        self.questions = ()
        return self.shown

    def draw(
        self,
        beacon: bytes,
        leases: Leases,
        before: ValidatorSet | None,
        in_force: ValidatorSet,
        time_ms: int,
    ) -> None:
        """Ask for pieces, about one of each validator.

        Only validators that had to store a file in the epoch before, too, are asked for it: they
        had time to get it. One that replaces a decliner has a whole epoch for that, too. A decline
        excuses from later questions only, or a validator would decline just what it is asked for.
        """
        self._answered.clear()
        self._closes_ms = time_ms + self.epoch_ms // 4
        if not len(leases) or before is None:
            return
        copies, found = leases.rules.copies, []
        turns = range(-(-len(in_force.members) // copies))
        draws = [digest(_PICK, self._network, beacon, turn.to_bytes(2, "big")) for turn in turns]
        for picked, lease in zip(draws, leases.pick(draws), strict=True):
            if not lease.key:
                continue
            decliners = leases.decliners(lease.number)
            earlier = [one for one, epoch in decliners.items() if epoch < leases.epoch - 1]
            known = {one.operator for one in keepers(lease.key, before.members, copies, earlier)}
            found += [
                self._question(lease, member.place, picked)
                for member in keepers(lease.key, in_force.members, copies, decliners)
                if member.operator in known
            ]
        self.questions = tuple(dict.fromkeys(found))

    def _question(self, lease: LeasedFile, place: int, picked: bytes) -> Question:
        drawn = digest(_PICK, self._network, picked, place.to_bytes(2, "big"))
        index = int.from_bytes(drawn, "big") % count_pieces(lease.size)
        return Question(place, lease.number, lease.cid, lease.size, lease.pieces, index)

    def take(self, place: int, wire: bytes) -> None:
        """What the validator at `place` shows, from a committed report link; nonsense is none."""
        try:
            answer = codec.decode(Answer, wire, bytes_max=len(wire))
        except Malformed:
            return
        if answer.number >= len(self.questions) or answer.number in self._answered:
            return
        question = self.questions[answer.number]
        if question.place == place and is_piece(
            question.pieces, question.size, question.index, answer.piece, answer.proof
        ):
            self._answered.add(answer.number)

    def _count(self) -> tuple[int, int]:
        """The validators that were asked, and those that have shown all pieces."""
        challenged, shown = Counter[int](), Counter[int]()
        for number, question in enumerate(self.questions):
            challenged[question.lease] += 1
            shown[question.lease] += number in self._answered
        places = failed = 0
        for number, question in enumerate(self.questions):
            if 2 * shown[question.lease] > challenged[question.lease]:
                places |= 1 << question.place
                failed |= (number not in self._answered) << question.place
        return places, places & ~failed
