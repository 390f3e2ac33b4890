"""Mistakes with markets that halt.

halts      who trades at which price, and when a market halts, is as in the slow book
reference  trades within the band move it no faster than time allows
"""

from contextlib import AbstractContextManager
from dataclasses import dataclass

from outcry.exchange.matching.halts import _Guarded
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import PPM
from tests.exchange.matching.test_halt_invariants import GUARDED, difference, long_flow
from tests.exchange.world import World, buy, sell
from tests.mutants.engines import BySeed, Finding
from tests.mutants.money import changed
from tests.mutants.registry import Mutant, patched

FLOWS = 20
PUSHES = 20


@dataclass(frozen=True)
class Halts(BySeed):
    """Random flows beside the slow book; calm, nobody offers anything to anybody."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "halts"

    def run(self) -> Finding | None:
        for number in range(FLOWS):
            try:
                found = difference(long_flow(self.seed * FLOWS + number))
            except StateCorrupt as fault:
                found = fault.sentence
            if found:
                return Finding("halts", found)
        return None

    def calm(self) -> Finding | None:
        found = difference([[(0, [buy(4, 1)]), (1, [sell(5, 1)])]])
        return Finding("halts", found) if found else None


@dataclass(frozen=True)
class Pushed(BySeed):
    """Two traders trade at the highest price that they may, block by block; calm, at one price."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "pushed price"

    def run(self) -> Finding | None:
        world = World(markets=[GUARDED])
        world.run()  # it has opened
        price = 5
        for _ in range(PUSHES):
            world.run(world.alice.envelope(sell(price, 1)), world.bob.envelope(buy(price, 1)))
            low, high = world.exchange.book(0).band or (0, 0)
            price = min(high, 9)
        return Finding("reference", f"the band is {low} to {high}") if high > 6 else None

    def calm(self) -> Finding | None:
        world = World(markets=[GUARDED])
        world.run()
        world.run(world.alice.envelope(sell(5, 1)), world.bob.envelope(buy(5, 1)))
        band = world.exchange.book(0).band
        return None if band == (4, 6) else Finding("reference", f"the band is {band}")


def take_what_is_too_good() -> AbstractContextManager[None]:
    return changed((" or keys[-1] > against.high_key", ""))


def halt_before_parting() -> AbstractContextManager[None]:
    parting = "return self.part_from_own(account, action, against, limit_key)"
    return changed((f"book.call()\n        {parting}", 'book.call()\n        return ""'))


def follow_every_trade() -> AbstractContextManager[None]:
    def eager(self, _elapsed_ms):
        self.reference = self.last * PPM

    return patched((_Guarded, "follow", eager))


MUTANTS = [
    Mutant(
        "band-on-one-side",
        "An offer that is too good is no reason to halt.",
        "own",
        take_what_is_too_good,
        Halts(),
        "halts",
    ),
    Mutant(
        "halt-with-oneself",
        "The order that halts a market may cross others of its own account.",
        "own",
        halt_before_parting,
        Halts(),
        "halts",
    ),
    Mutant(
        "band-around-the-last-trade",
        "The reference price is that of the last trade: small steps carry it anywhere.",
        "own",
        follow_every_trade,
        Pushed(),
        "reference",
    ),
]
