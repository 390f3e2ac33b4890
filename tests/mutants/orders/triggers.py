"""Mistakes with orders that wait for a price.

waits  what waits, and what is placed when, is as in a model that looks at everything
"""

from contextlib import AbstractContextManager
from dataclasses import dataclass

from outcry.exchange.matching.engine import Engine
from outcry.exchange.orders.triggers import Triggers
from outcry.exchange.orders.turns import Turns
from outcry.exchange.orders.waiting import Queue
from outcry.exchange.types.actions import Conditional
from outcry.exchange.types.events import Filled
from outcry.exchange.types.faults import StateCorrupt
from tests.exchange.orders.test_trigger_invariants import difference, random_flow
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched

FLOWS = 20


@dataclass(frozen=True)
class Waits(BySeed):
    """Random flows beside the slow model; calm, the same orders without conditions."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "conditional orders"

    def run(self) -> Finding | None:
        for number in range(FLOWS):
            try:
                found = difference(random_flow(self.seed * FLOWS + number))
            except StateCorrupt as fault:
                found = fault.sentence
            if found:
                return Finding("waits", found)
        return None

    def calm(self) -> Finding | None:
        flow = [
            [(who, [_placed_at_once(action) for action in asked]) for who, asked in block]
            for block in random_flow(self.seed)
        ]
        found = difference(flow)
        return Finding("waits", found) if found else None


def _placed_at_once(action):
    return action.order if isinstance(action, Conditional) else action


def forget_the_partner() -> AbstractContextManager[None]:
    return patched((Triggers, "_share", lambda *_: None))


def forget_what_is_left_over() -> AbstractContextManager[None]:
    begin = Triggers.begin_block

    def forgetful(self):
        self.due = Turns()
        begin(self)

    return patched((Triggers, "begin_block", forgetful))


def stay_with_what_was_replaced() -> AbstractContextManager[None]:
    return patched((Triggers, "stay_with", lambda *_: None))


def look_at_the_last_trade() -> AbstractContextManager[None]:
    take = Engine.take_stirred
    return patched(
        (Engine, "take_stirred", lambda self: [e for e in take(self) if type(e) is Filled][-1:])
    )


def stop_watching_with_the_first() -> AbstractContextManager[None]:
    leave = Triggers._leave

    def careless(self, waiting):
        leave(self, waiting)
        self.context.engine.books[waiting.market].watched = 0

    return patched((Triggers, "_leave", careless))


def trail_at_once() -> AbstractContextManager[None]:
    reached = Queue.reached

    def eager(self, price):
        found = reached(self, price)
        self.end_block(price)
        return found

    return patched((Queue, "reached", eager))


MUTANTS = [
    Mutant(
        "stop-outlives-the-take-profit",
        "What a resting order trades does not concern the stop that names it.",
        "own",
        forget_the_partner,
        Waits(),
        "waits",
    ),
    Mutant(
        "triggered-orders-forgotten",
        "What was triggered beyond the limit of a block is not placed in the next.",
        "own",
        forget_what_is_left_over,
        Waits(),
        "waits",
    ),
    Mutant(
        "stop-outlives-the-replacement",
        "A stop that names a take-profit knows nothing of the order that has replaced this.",
        "own",
        stay_with_what_was_replaced,
        Waits(),
        "waits",
    ),
    Mutant(
        "triggers-by-the-last-trade",
        "Only the last trade of an envelope triggers orders.",
        "own",
        look_at_the_last_trade,
        Waits(),
        "waits",
    ),
    Mutant(
        "watching-ends-too-early",
        "When one order waits no longer, trades are not looked at for the others either.",
        "own",
        stop_watching_with_the_first,
        Waits(),
        "waits",
    ),
    Mutant(
        "trailing-with-every-trade",
        "A trailing trigger follows every trade, so that whoever trades much makes it expensive.",
        "own",
        trail_at_once,
        Waits(),
        "waits",
    ),
]
