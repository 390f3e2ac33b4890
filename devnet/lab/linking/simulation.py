"""People of all habits in one pool: what their wallets say, and what the observer achieves."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import cycle, islice
from random import Random
from statistics import fmean, median_low
from typing import NamedTuple

from outcry.devnet.lab.linking.observer import suspect
from outcry.devnet.lab.linking.people import HABITS, Person, Step
from outcry.features.notes.lib.clues import Trail, withdrawal_in
from outcry.features.notes.lib.habits import Assessment, assess_on


@dataclass(frozen=True)
class Row:
    """The results for the last withdrawals of the `people` with one `habit`.

    found_out  how often the observer names the account that shielded the money
    expected   how often it would, by their wallets: the mean of 1 / owners
    owners     the median of the wallets' numbers
    warned     how many of the wallets gave a warning, as a share
    """

    habit: str
    people: int
    found_out: float
    expected: float
    owners: int
    warned: float


@dataclass(frozen=True)
class Simulation:
    """A row for each habit."""

    people: int
    seed: int
    rows: tuple[Row, ...]


class _Life(NamedTuple):
    habit: str
    account: bytes
    steps: Sequence[Step]


class _Verdict(NamedTuple):
    """The `chance` that the observer is right if it picks one of its suspects."""

    chance: float
    assessment: Assessment


def simulate(
    people: int, seed: int, progress: Callable[[int], None] = lambda _done: None
) -> Simulation:
    """Habits are equally common. `progress` hears how many people were judged."""
    draw, trail = Random(seed), Trail()
    lives = [_life(habit, Person(draw)) for habit in islice(cycle(HABITS), people)]
    steps = [(step, life) for life in lives for step in life.steps]
    verdicts: dict[str, list[_Verdict]] = {habit: [] for habit in HABITS}
    for step, life in sorted(steps, key=lambda pair: pair[0].entry.time_ms):
        if step is life.steps[-1]:
            verdicts[life.habit].append(_judge(trail, life))
            progress(sum(map(len, verdicts.values())))
        trail.read(step.entry)
    rows = tuple(_row(habit, found) for habit, found in verdicts.items() if found)
    return Simulation(people, seed, rows)


def _life(habit: str, person: Person) -> _Life:
    return _Life(habit, person.account, list(HABITS[habit](person)))


def _judge(trail: Trail, life: _Life) -> _Verdict:
    *before, last = life.steps
    withdrawal = withdrawal_in(last.entry)
    assert withdrawal is not None, "every habit ends with one"
    suspects = suspect(trail, withdrawal).accounts
    history = [step.means for step in before if step.means is not None]
    chance = 1 / len(suspects) if life.account in suspects else 0.0
    return _Verdict(chance, assess_on(trail, history, withdrawal))


def _row(habit: str, verdicts: Sequence[_Verdict]) -> Row:
    owners = [verdict.assessment.owners for verdict in verdicts]
    return Row(
        habit,
        people=len(verdicts),
        found_out=fmean(verdict.chance for verdict in verdicts),
        expected=fmean(1 / each for each in owners),
        owners=median_low(owners),
        warned=fmean(bool(verdict.assessment.warnings) for verdict in verdicts),
    )
