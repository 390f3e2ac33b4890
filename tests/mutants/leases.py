"""Mistakes with files that validators keep.

leases     what is kept, for how long and at what price follows from what was asked for
not-blamed nobody is blamed for a file that nobody can show
not-copied who repeats what another one has shown has shown nothing
"""

from contextlib import AbstractContextManager
from dataclasses import dataclass, replace
from random import Random
from types import SimpleNamespace

from msgspec import structs

from outcry.features.leases.rules import GIB, Leases
from outcry.features.leases.types import Lease
from outcry.node.validators.challenges import Answer, Challenges
from outcry.primitives import codec
from outcry.primitives.ipfs.pieces import PIECE_BYTES
from tests.consensus.participation.registry import founded
from tests.exchange.lease_world import LeaseWorld, file, live
from tests.exchange.world import NETWORK
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched
from tests.node.files.keeping_world import EPOCH_MS, pieces_of, root_of

FILES = 2
THIEF = 2  # the place of one who keeps nothing


@dataclass(frozen=True)
class Leasing(BySeed):
    """People lease, prolong and end, while epochs begin; calm, just one of them once."""

    seed: int = 0
    kind = "leases"

    def run(self) -> Finding | None:
        return self._found(lambda: live(self.seed))

    def calm(self) -> Finding | None:
        def once() -> None:
            world = LeaseWorld()
            world.run(world.lease(world.outsiders[0], file(1)))
            world.check()

        return self._found(once)

    def _found(self, work) -> Finding | None:
        try:
            work()
        except (AssertionError, LookupError) as error:
            return Finding("leases", f"{type(error).__name__}: {error}".partition("\n")[0])
        return None


@dataclass(frozen=True)
class Showing(BySeed):
    """Five keep files and are asked for pieces; one copies answers, and one file was never there.

    Calm, all are honest.
    """

    seed: int = 0
    kind = "storage"

    def run(self) -> Finding | None:
        return _show(self.seed, honest=False)

    def calm(self) -> Finding | None:
        return _show(self.seed, honest=True)


def _show(seed: int, *, honest: bool) -> Finding | None:
    dice, world = Random(seed), LeaseWorld()
    contents = [dice.randbytes(40 * PIECE_BYTES) for _ in range(FILES)]
    for number, content in enumerate(contents):
        root = root_of(content if honest or number else b"another")
        asked = Lease(file(number), len(content), root, 9)
        world.run(world.envelope(world.outsiders[0], asked))
    world.leases.give_keys(dice.randbytes(32))
    known = Challenges(NETWORK, EPOCH_MS)
    known.draw(dice.randbytes(32), world.leases, founded(5, 3), founded(5, 4), 0)
    trees = [pieces_of(content) for content in contents]
    shown: dict[int, Answer] = {}  # by lease, the last one
    thief = set()
    for number, question in sorted(
        enumerate(known.questions), key=lambda pair: pair[1].place == THIEF
    ):
        content, tree = contents[question.lease - 1], trees[question.lease - 1]
        start = question.index * PIECE_BYTES
        answer = Answer(number, content[start : start + PIECE_BYTES], tree.proof(question.index))
        if question.place == THIEF and not honest:
            thief.add(question.lease)
            answer = structs.replace(shown.get(question.lease, Answer(0, b"", [])), number=number)
        shown[question.lease] = answer
        known.take(question.place, codec.encode(answer))
    told = known.see(SimpleNamespace(epoch=0, height=9, time_ms=EPOCH_MS))
    assert told is not None
    failed = told.asked & ~told.answered
    if failed & ~(1 << THIEF):
        return Finding("not-blamed", f"{failed:b} are blamed, and {THIEF} alone kept nothing")
    if thief - {1} and not failed:
        return Finding("not-copied", f"{THIEF} keeps nothing, and is said to have shown it all")
    return None


def end_an_epoch_late() -> AbstractContextManager[None]:
    begin = Leases.begin_epoch
    late = lambda self, epoch: begin(self, structs.replace(epoch, epoch=epoch.epoch - 1))  # noqa: E731
    return patched((Leases, "begin_epoch", late))


def leave_gaps() -> AbstractContextManager[None]:
    end = Leases._end

    def end_in_place(self, lease):
        last = self._all[-1]
        place = last.place
        end(self, lease)
        last.place = place

    return patched((Leases, "_end", end_in_place))


def round_prices_down() -> AbstractContextManager[None]:
    def price(self, size, epochs):
        return size * epochs * self.rules.units_per_gib // GIB

    return patched((Leases, "price", price))


def blame_without_a_majority() -> AbstractContextManager[None]:
    def count(self):
        asked = answered = 0
        for question in self.questions:
            asked |= 1 << question.place
        answered = asked
        for number, question in enumerate(self.questions):
            if number not in self._answered:
                answered &= ~(1 << question.place)
        return asked, answered

    return patched((Challenges, "_count", count))


def ask_all_for_the_same_piece() -> AbstractContextManager[None]:
    ask = Challenges._question

    def same(self, lease, place, picked):
        return replace(ask(self, lease, place, picked), index=0)

    return patched((Challenges, "_question", same))


def _mutant(name: str, mistake: str, plant, engine, check: str) -> Mutant:
    return Mutant(name, mistake, "own", plant, engine, check)


MUTANTS = [
    _mutant(
        "lease-ends-late",
        "A file is kept for an epoch more than was paid for.",
        end_an_epoch_late,
        Leasing(),
        "leases",
    ),
    _mutant(
        "lease-leaves-a-gap",
        "When a lease ends, the one that takes its place does not know of it.",
        leave_gaps,
        Leasing(),
        "leases",
    ),
    _mutant(
        "lease-price-rounded-down",
        "Many small leases cost nothing.",
        round_prices_down,
        Leasing(),
        "leases",
    ),
    _mutant(
        "blamed-for-a-lying-root",
        "Who cannot show a file is blamed, also if nobody else can.",
        blame_without_a_majority,
        Showing(),
        "not-blamed",
    ),
    _mutant(
        "all-show-the-same-piece",
        "All who keep a file are asked for the same piece of it, and can copy each other.",
        ask_all_for_the_same_piece,
        Showing(),
        "not-copied",
    ),
]
