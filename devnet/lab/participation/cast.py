"""The operators of a simulation, with their stakes, habits and times.

    cast = full_cast()
    cast.parts[0].profile, cast.parts[0].operator.stake, cast.parts[0].habit

The faulty take turns, so that those who do not vote have less than a third of the power at any
time and the chain goes on. `FULL` says when.
"""

from collections.abc import Callable
from dataclasses import dataclass

from outcry.devnet.lab.participation.operators import XOM, Operator
from outcry.devnet.lab.participation.profiles import (
    ALWAYS_EPOCHS,
    Censoring,
    Equivocating,
    Flaky,
    Habit,
    Joining,
    Late,
    Lazy,
    Leaving,
    Registered,
    Shirking,
    Stopping,
    Window,
)

STAKE_UNITS_MIN = 1_000 * XOM
STAKE = 20_000 * XOM  # of most
RESERVE = 1_000 * XOM  # funds the emission; far more than so short a time emits
TRADER_FUNDS = 10_000 * XOM  # units of each token

MakeHabit = Callable[[Operator], Habit]


@dataclass(frozen=True, slots=True)
class Calendar:
    """The epochs in which the events of a simulation happen.

    sybils, newcomer, leave, equivocation           when it happens
    stopped                                         when a process ends for good
    outage, late, shirking                          while it lasts
    silent                                          from when on the shirking do not even vote
    pauses                                          when the flaky and the lazy are diligent
    """

    sybils: int
    equivocation: int
    newcomer: int
    outage: Window
    stopped: int
    leave: int
    late: Window
    pauses: Window
    shirking: Window
    silent: int


FULL = Calendar(
    sybils=15,
    equivocation=25,
    newcomer=30,
    outage=Window(45, 49),
    stopped=60,
    leave=75,
    late=Window(1, 90),
    pauses=Window(108, 132),
    shirking=Window(110, 140),
    silent=122,
)
SHORT = Calendar(
    sybils=3,
    equivocation=3,
    newcomer=4,
    outage=Window(ALWAYS_EPOCHS, ALWAYS_EPOCHS),
    stopped=ALWAYS_EPOCHS,
    leave=ALWAYS_EPOCHS,
    late=Window(0, 0),
    pauses=Window(0, ALWAYS_EPOCHS),
    shirking=Window(8, ALWAYS_EPOCHS),
    silent=14,
)


@dataclass(frozen=True, slots=True)
class Part:
    """One operator of the cast."""

    profile: str
    operator: Operator
    habit: Habit

    @property
    def has_node(self) -> bool:
        """Whether anybody ever runs its validator."""
        return not isinstance(self.habit, Registered)


@dataclass(frozen=True)
class Cast:
    """A simulation's operators, those of the genesis first, by number. `traders` give the network
    something to order, and fees. Part 0 is diligent; the world looks through its eyes."""

    parts: tuple[Part, ...]
    traders: tuple[Operator, Operator]
    calendar: Calendar

    def of(self, profile: str) -> list[Part]:
        """The parts of one profile."""
        return [part for part in self.parts if part.profile == profile]

    @property
    def founders(self) -> list[Part]:
        """Those whose validators are in the genesis."""
        return [part for part in self.parts if part.operator.genesis]

    @property
    def profiles(self) -> list[str]:
        """Their names, in the order of the cast."""
        return list(dict.fromkeys(part.profile for part in self.parts))


class _Casting:
    """Hands out numbers."""

    def __init__(self) -> None:
        self.parts: list[Part] = []
        self.count = 0

    def operator(self, name: str, stake: int, *, genesis: bool, funds: int) -> Operator:
        found = Operator(self.count, name, stake=stake, genesis=genesis, funds=funds)
        self.count += 1
        return found

    def add(
        self,
        profile: str,
        make: MakeHabit = Habit,
        *,
        percent: int = 100,
        genesis: bool = True,
        name: str = "",
    ) -> None:
        """One part with `percent` of the usual stake."""
        stake = STAKE * percent // 100
        operator = self.operator(name or profile, stake, genesis=genesis, funds=stake)
        self.parts.append(Part(profile, operator, make(operator)))

    def finished(self, calendar: Calendar) -> Cast:
        traders = tuple(
            self.operator(name, 0, genesis=False, funds=TRADER_FUNDS) for name in ("alice", "bob")
        )
        return Cast(tuple(self.parts), (traders[0], traders[1]), calendar)


def full_cast(sybils: int = 50) -> Cast:
    """Every profile: 25 validators of the genesis, a newcomer, and registrations of sybils."""
    calendar, casting = FULL, _Casting()
    for number in range(1, 7):
        casting.add("diligent", name=f"diligent-{number}")
    casting.add("flaky", lambda who: Flaky(who, calendar.pauses))
    casting.add("lazy", lambda who: Lazy(who, calendar.pauses))
    casting.add("late", lambda who: Late(who, calendar.late))
    casting.add("censoring", lambda who: Censoring(who, ()))
    _add_colluding(casting)
    casting.add("rich", percent=1_000)
    casting.add("poor", percent=86)
    forever = Window(calendar.stopped, ALWAYS_EPOCHS)
    casting.add("stopped", lambda who: Stopping(who, forever))
    casting.add("released", lambda who: Stopping(who, calendar.outage))
    casting.add("equivocator", lambda who: Equivocating(who, calendar.equivocation))
    casting.add("leaving", lambda who: Leaving(who, calendar.leave))
    _add_shirking(casting, calendar, 6)
    casting.add("newcomer", lambda who: Joining(who, calendar.newcomer), genesis=False)
    _add_sybils(casting, calendar, sybils)
    return casting.finished(calendar)


def short_cast(sybils: int = 50) -> Cast:
    """Eight validators for a short run: diligent, shirking, an equivocator and a newcomer."""
    calendar, casting = SHORT, _Casting()
    for number in range(1, 5):
        casting.add("diligent", name=f"diligent-{number}")
    casting.add("equivocator", lambda who: Equivocating(who, calendar.equivocation))
    _add_shirking(casting, calendar, 2)
    casting.add("newcomer", lambda who: Joining(who, calendar.newcomer), genesis=False)
    _add_sybils(casting, calendar, sybils)
    return casting.finished(calendar)


def _add_colluding(casting: _Casting) -> None:
    """Three that know each other: their habits are made when all three are there."""
    first = len(casting.parts)
    for number in range(1, 4):
        casting.add("colluding", name=f"colluding-{number}")
    friends = [part.operator.address for part in casting.parts[first:]]
    for place, part in enumerate(casting.parts[first:], first):
        habit = Censoring(part.operator, friends)
        casting.parts[place] = Part(part.profile, part.operator, habit)


def _add_shirking(casting: _Casting, calendar: Calendar, count: int) -> None:
    for number in range(1, count + 1):
        casting.add(
            "shirking",
            lambda who: Shirking(who, calendar.shirking, calendar.silent),
            name=f"shirking-{number}",
        )


def _add_sybils(casting: _Casting, calendar: Calendar, count: int) -> None:
    for number in range(1, count + 1):
        name = f"sybil-{number}"
        operator = casting.operator(name, STAKE_UNITS_MIN, genesis=False, funds=STAKE_UNITS_MIN)
        casting.parts.append(Part("sybils", operator, Registered(operator, calendar.sybils)))
