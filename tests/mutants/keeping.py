"""Mistakes in removing what nobody keeps.

kept-exactly  all blocks that somebody keeps are there, and no others
"""

import tempfile
from collections.abc import Sequence
from contextlib import AbstractContextManager
from copy import copy
from dataclasses import dataclass
from pathlib import Path

from outcry.primitives.faults import Fault
from outcry.storage import Freed, Pins, _holds, pins
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched
from tests.storage.keeping import ONE_AFTER_THE_OTHER, keep


@dataclass(frozen=True)
class Kept(BySeed):
    """An index to which all things happen that keep blocks or let go of them."""

    seed: int = 0
    kind = "index"

    def run(self) -> Finding | None:
        return self._found(())

    def calm(self) -> Finding | None:
        return self._found(ONE_AFTER_THE_OTHER)

    def _found(self, steps: Sequence[str]) -> Finding | None:
        with tempfile.TemporaryDirectory() as folder:
            try:
                keep(Path(folder, "index.db"), self.seed, steps)
            except (AssertionError, Fault, TypeError) as error:  # a lost row is None
                return Finding("kept-exactly", str(error).partition("\n")[0])
        return None


def take_what_is_being_written() -> AbstractContextManager[None]:
    collect = Pins._collect

    def collect_drafts_too(self, connection):
        blind = copy(self)
        blind._drafts = set()
        return collect(blind, connection)

    return patched((Pins, "_collect", collect_drafts_too))


def list_the_garbage_first() -> AbstractContextManager[None]:
    """What was garbage when the list was made may have got a name since."""

    def collect_listed(self, connection):
        nameless = connection.execute("SELECT id FROM pins WHERE name IS NULL").fetchall()
        for (pin,) in nameless:
            if pin not in self._drafts:
                states = (_holds.WRITTEN, _holds.FOUND, _holds.REACHED)
                yield from pins._release(connection, pin, states)
            yield Freed()

    return patched((Pins, "_collect", collect_listed))


def leave_pinned_blocks_in_segments() -> AbstractContextManager[None]:
    return patched((pins, "write_blocks", lambda _connection, _blocks: None))


MUTANTS = [
    Mutant(
        "drafts-collected",
        "Blocks that are being written are removed, because no name leads to them yet.",
        "kubo #6252",
        take_what_is_being_written,
        Kept(),
        "kept-exactly",
    ),
    Mutant(
        "garbage-listed-first",
        "What is garbage is decided once, when a collection begins.",
        "own",
        list_the_garbage_first,
        Kept(),
        "kept-exactly",
    ),
    Mutant(
        "pinned-block-not-copied",
        "A block of the chain goes with its segment although a pin needs it.",
        "own",
        leave_pinned_blocks_in_segments,
        Kept(),
        "kept-exactly",
    ),
]
