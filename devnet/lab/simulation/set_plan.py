"""The sets of validators in the epochs of a scenario, and the nodes that compute them late.

    plan = drawn_plan(dice, powers, faulty, epochs_max=8)
    plan.row(epoch)             # power by node, 0: not in the set
    plan.validator_set(keys, epoch)

The place of a validator is its number among the nodes, so that one that comes back has its old
place. Liars and dead are below a third of the power in every set, and at least four are in it.
"""

import random
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

from outcry.consensus import Member, Signer, ValidatorSet
from outcry.primitives.validator_set import marked_seed

MEMBERS_MIN = 4
POWER_MIN_UNITS, POWER_MAX_UNITS = 60, 108  # the largest ratio of two powers is 1.8
POWER_EQUAL_UNITS = 84  # of each, where a scenario says that all are equal
EPOCHS_PLANNED_MIN, EPOCHS_PLANNED_MAX = 3, 8  # the last set stays
LATE_MS_MAX = 1_500  # longest time between an epoch's first block and the set computed from it
EPOCHS_WANTED = 4  # a simulation goes on until so many of the planned ones have begun
ROWS_TRIED_MAX = 30  # sets drawn for an epoch; if none will do, the one before stays
_OPERATOR_BYTES = 20


@dataclass(frozen=True, slots=True)
class SetPlan:
    """The planned sets.

    powers   for each epoch from the first on: power by node, 0 for nodes outside the set
    late_ms  by node, how long it takes to compute the next set
    never    (node, epoch): it computes no next set in that epoch
    """

    powers: tuple[tuple[int, ...], ...]
    late_ms: tuple[int, ...]
    never: tuple[tuple[int, int], ...] = ()

    def row(self, epoch: int) -> tuple[int, ...]:
        """Powers by node of the set that is planned for `epoch`."""
        return self.powers[min(epoch, len(self.powers)) - 1]

    @property
    def epochs_wanted(self) -> int:
        """Which epoch everybody must have reached at the end."""
        return min(EPOCHS_WANTED, len(self.powers))

    def computes(self, node: int, epoch: int) -> bool:
        """Whether a node computes, while `epoch` runs, the set of the next one."""
        return (node, epoch) not in self.never

    def validator_set(self, keys: Sequence[Signer], epoch: int) -> ValidatorSet:
        """The set that is planned for `epoch`."""
        return ValidatorSet(
            epoch,
            [
                Member(operator_of(node), node, keys[node].public, power, self._since(node), b"")
                for node, power in enumerate(self.row(epoch))
                if power
            ],
            marked_seed(),
        )

    def _since(self, node: int) -> int:
        """The first epoch in which a node is planned to be a member."""
        return next(epoch for epoch, row in enumerate(self.powers, 1) if row[node])

    def in_words(self) -> Iterator[str]:
        """The plan as sentences."""
        yield f"epoch 1: {_listed(self.powers[0])}"
        for epoch, (before, row) in enumerate(pairwise(self.powers), 2):
            phrases = [
                f"v{node} {_change(before[node], row[node])}"
                for node in range(len(row))
                if before[node] != row[node]
            ]
            yield f"epoch {epoch}: {', '.join(phrases) or 'nothing changes'}"
        yield f"from epoch {len(self.powers)} on the set stays"
        slow = [f"v{node} {ms} ms" for node, ms in enumerate(self.late_ms) if ms]
        if slow:
            yield f"late with the next set: {', '.join(slow)}"
        for epoch in sorted({epoch for _, epoch in self.never}):
            who = ", ".join(f"v{node}" for node, other in self.never if other == epoch)
            yield f"in epoch {epoch}, no next set is computed by {who}"


def operator_of(node: int) -> bytes:
    """The operator of a node."""
    return bytes([node + 1]) * _OPERATOR_BYTES


def drawn_plan(
    rng: random.Random, powers: Sequence[int], faulty: Collection[int], epoch_ms: int
) -> SetPlan:
    """A plan for nodes that have `powers` where all are in the set."""
    if len(set(powers)) == 1:
        powers = (POWER_EQUAL_UNITS,) * len(powers)  # comparable with what is drawn later
    rows = [_first(rng, powers, faulty)]
    for _ in range(rng.randint(EPOCHS_PLANNED_MIN, EPOCHS_PLANNED_MAX) - 1):
        rows.append(_next(rng, rows[-1], faulty))
    count = len(powers)
    late = tuple(
        rng.randint(1, min(LATE_MS_MAX, 2 * epoch_ms)) if rng.random() < 0.3 else 0
        for _ in range(count)
    )
    never: list[tuple[int, int]] = []
    for epoch in range(1, len(rows)):
        if rng.random() < 0.4:
            who = rng.sample(range(count), rng.randint(1, count // 2))
            never += [(node, epoch) for node in sorted(who)]
    return SetPlan(tuple(rows), late, tuple(never))


def is_sound(row: Sequence[int], faulty: Collection[int]) -> bool:
    """Whether a set may be drawn: large enough, the faulty below a third of its power."""
    bad = sum(row[node] for node in faulty)
    return sum(map(bool, row)) >= MEMBERS_MIN and 3 * bad < sum(row)


def _first(rng: random.Random, powers: Sequence[int], faulty: Collection[int]) -> tuple[int, ...]:
    for _ in range(ROWS_TRIED_MAX):
        row = tuple(power if rng.random() < 0.75 else 0 for power in powers)
        if is_sound(row, faulty):
            return row
    return tuple(powers)


def _next(rng: random.Random, before: tuple[int, ...], faulty: Collection[int]) -> tuple[int, ...]:
    """Some enter, some leave, and in half of all epochs power shifts."""
    if rng.random() < 0.15:
        return before
    for _ in range(ROWS_TRIED_MAX):
        shifts, row = rng.random() < 0.5, []
        for power in before:
            flips, drawn = rng.random() < 0.3, rng.randint(POWER_MIN_UNITS, POWER_MAX_UNITS)
            if flips:
                row.append(0 if power else drawn)
            else:
                row.append(drawn if power and shifts else power)
        if is_sound(row, faulty):
            return tuple(row)
    return before


def _listed(row: Sequence[int]) -> str:
    inside = [f"v{node} ({power})" for node, power in enumerate(row) if power]
    outside = [f"v{node}" for node, power in enumerate(row) if not power]
    return ", ".join(inside) + (f"; observing: {', '.join(outside)}" if outside else "")


def _change(before: int, now: int) -> str:
    if not before:
        return f"enters ({now})"
    return f"has {now} instead of {before}" if now else "leaves"
