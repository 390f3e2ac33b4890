"""Mistakes with names of people, and with community rooms.

shoes  nobody is called as somebody else was lately
bonds  whoever closes his account gets back what his rooms have reserved
"""

from contextlib import AbstractContextManager
from dataclasses import dataclass

from outcry.exchange.envelope import Scope
from outcry.exchange.types.actions import CloseAccount
from outcry.features.names.rules import REST_MS, Names
from outcry.features.names.types import TakeName
from outcry.features.rooms.rules import Rooms
from outcry.features.rooms.types import SetRoom
from tests.exchange.staking.staking_world import StakingWorld
from tests.exchange.world import ALL, BASE, codes
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched


@dataclass(frozen=True)
class Naming(BySeed):
    """Two people want one name, and the first closes his account; calm, the second waits."""

    seed: int = 0
    kind = "names"

    def run(self) -> Finding | None:
        return _meet(after_ms=REST_MS - 1, allowed=False)

    def calm(self) -> Finding | None:
        return _meet(after_ms=REST_MS, allowed=True)


def _meet(*, after_ms: int, allowed: bool) -> Finding | None:
    world = StakingWorld()
    first, second = world.outsiders[:2]
    world.run(*(who.authorize(ALL | Scope.CHAT) for who in (first, second)))
    if not allowed:
        world.ask(first, SetRoom("lounge", "", 0, 0, []))
    world.ask(first, TakeName("ann"), CloseAccount())
    if world.balance(first, BASE) != (0, 0):
        return Finding("bonds", "a closed account has money")
    time_ms = world.exchange.time_ms + after_ms
    refused = codes(world.run(second.envelope(TakeName("ann")), time_ms=time_ms))
    return None if allowed != bool(refused) else Finding("shoes", f"{refused} for the second")


def let_no_name_rest() -> AbstractContextManager[None]:
    return patched((Names, "resting", lambda *_: {}))


def leave_rooms_open() -> AbstractContextManager[None]:
    return patched((Rooms, "leave", lambda *_: None))


MUTANTS = [
    Mutant(
        "name-free-at-once",
        "A name that somebody has left can be had by others at once.",
        "own",
        let_no_name_rest,
        Naming(),
        "shoes",
    ),
    Mutant(
        "room-outlives-its-owner",
        "Closing an account leaves its rooms open, with what is reserved for them.",
        "own",
        leave_rooms_open,
        Naming(),
        "bonds",
    ),
]
