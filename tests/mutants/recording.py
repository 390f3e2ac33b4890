"""Mistakes in recording blocks while the next ones are executed.

recorded-first  a test of `tests.node.test_ledger` in which the index stalls
"""

from collections.abc import Awaitable, Callable
from contextlib import closing
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

import trio

from outcry.node.execution.ledger import Ledger
from tests.mutants.engines import BySeed, Finding
from tests.mutants.perpetuals import rewritten
from tests.mutants.registry import Mutant
from tests.node import test_ledger as ledger

LedgerTest = Callable[[ledger.House], Awaitable[None]]


@dataclass(frozen=True)
class Stalled(BySeed):
    """One test; calm, the index does not stall."""

    test: LedgerTest
    seed: int = 0
    kind = "ledger"

    def run(self) -> Finding | None:
        return _found(self.test)

    def calm(self) -> Finding | None:
        return _found(ledger.test_a_block_is_executed_recorded_and_replayed_to_the_same_root)


def _found(test: LedgerTest) -> Finding | None:
    found = None
    with TemporaryDirectory() as folder:
        house = ledger.House(Path(folder, "index.db"))
        try:
            with closing(house.index):
                trio.run(test, house)
        except* AssertionError:
            found = Finding("recorded-first", test.__name__)
    return found


STORIES = [  # name, the mistake, the test, and what is changed
    ("told-before-recorded", "A block is published and signed before the index has it.",
     ledger.test_execution_goes_a_bounded_way_ahead_of_the_index_and_tells_nothing,
     (Ledger._write, "records = ", "await self._publish(executed[0]); records = ")),
    ("snapshot-ahead-of-index", "An epoch begins while blocks before it are not recorded.",
     ledger.test_an_epoch_begins_only_on_a_complete_index,
     (Ledger._unrecorded_before, "block.handover is not None or ", "")),
    ("pauses-not-recorded", "The next block can fail before a rehearsed one is recorded.",
     ledger.test_nothing_follows_a_rehearsed_block_until_it_is_recorded,
     (Ledger._unrecorded_before, "block.height - 1", "-1")),
]  # fmt: skip

MUTANTS = [
    Mutant(name, mistake, "own", partial(rewritten, change), Stalled(test), "recorded-first")
    for name, mistake, test, change in STORIES
]
