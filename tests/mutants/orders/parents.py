"""Mistakes with orders that are traded part by part.

parts  no parent trades more than its size or its part of the volume, and nothing is left of one
"""

from contextlib import AbstractContextManager
from dataclasses import dataclass

import msgspec

from outcry.exchange.orders.parents import Parents
from outcry.exchange.orders.percentage_of_volume import Participants
from outcry.exchange.types.events import Filled
from outcry.exchange.types.faults import StateCorrupt
from tests.exchange.orders.test_parent_invariants import (
    TWO_FOLLOWERS,
    difference,
    flow_with_parents,
)
from tests.exchange.orders.test_trigger_invariants import random_flow
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched

FLOWS = 40


@dataclass(frozen=True)
class Parts(BySeed):
    """A rare flow, and random ones with parents among the orders; calm, one without them."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "parent orders"

    def run(self) -> Finding | None:
        seeds = range(self.seed * FLOWS, (self.seed + 1) * FLOWS)
        for flow in (TWO_FOLLOWERS, *map(flow_with_parents, seeds)):
            try:
                found = difference(flow)
            except StateCorrupt as fault:
                found = fault.sentence
            if found:
                return Finding("parts", found)
        return None

    def calm(self) -> Finding | None:
        found = difference(random_flow(self.seed))
        return Finding("parts", found) if found else None


def forget_what_children_take() -> AbstractContextManager[None]:
    hear = Parents.hear

    def makers_only(self, event):
        if type(event) is Filled:
            event = msgspec.structs.replace(event, taker=0)
        return hear(self, event)

    return patched((Parents, "hear", makers_only))


def count_their_own() -> AbstractContextManager[None]:
    hear = Participants.hear

    def greedy(self, event):
        self._own = 0
        hear(self, event)

    return patched((Participants, "hear", greedy))


MUTANTS = [
    Mutant(
        "parent-forgets-what-it-took",
        "What children take does not count as traded.",
        "own",
        forget_what_children_take,
        Parts(),
        "parts",
    ),
    Mutant(
        "participants-feed-each-other",
        "What an order trades as a part of the volume counts as volume.",
        "own",
        count_their_own,
        Parts(),
        "parts",
    ),
]
