"""Mistakes with exits that wait for their entry.

exits  every exit ends once, and trades no more than its entry has brought
"""

from contextlib import AbstractContextManager
from dataclasses import dataclass

from outcry.exchange.orders.brackets import Brackets, Entry
from outcry.exchange.types.faults import StateCorrupt
from tests.exchange.orders.test_bracket_invariants import with_brackets, wrong
from tests.exchange.orders.test_trigger_invariants import random_flow
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched

FLOWS = 40


@dataclass(frozen=True)
class Exits(BySeed):
    """Random flows in which orders have exits; calm, the same orders without them."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "brackets"

    def run(self) -> Finding | None:
        for number in range(FLOWS):
            try:
                found = wrong(with_brackets(self.seed * FLOWS + number))
            except StateCorrupt as fault:
                found = fault.sentence
            if found:
                return Finding("exits", found)
        return None

    def calm(self) -> Finding | None:
        found = wrong(random_flow(self.seed))
        return Finding("exits", found) if found else None


def lose_the_replacement() -> AbstractContextManager[None]:
    return patched((Brackets, "follow", lambda *_: None))


def forget_the_fees() -> AbstractContextManager[None]:
    return patched((Entry, "result", lambda self, _: self.lots))


MUTANTS = [
    Mutant(
        "exits-lose-a-replaced-entry",
        "Exits go on waiting for an order that another one has replaced.",
        "own",
        lose_the_replacement,
        Exits(),
        "exits",
    ),
    Mutant(
        "exits-sell-the-fees-too",
        "An exit is for all lots that its entry has traded, also for what went as a fee.",
        "own",
        forget_the_fees,
        Exits(),
        "exits",
    ),
]
