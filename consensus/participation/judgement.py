"""The judgement of an epoch's validators: scores, jail, slashes and rewards.

    judgement = judge(rules, measured, measured_set, standings)

Pure: the same blocks give the same judgement on every validator.

See docs/internals/participation.md.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

from msgspec.structs import replace

from outcry.consensus.late import LATE_ROUNDS_MAX
from outcry.consensus.participation.records import Measurement, Standing, Tally
from outcry.consensus.participation.rules import PPM, Rules
from outcry.consensus.participation.score import SCORE_START, quality, risen
from outcry.primitives.validator_set import Member, ValidatorSet

SET_AHEAD_EPOCHS = 2  # what epoch e - 1 showed changes the set of e + 1
# An epoch of fewer blocks jails nobody: an honest vote that is late may be in none of them.
IDLE_CHANCES_MIN = LATE_ROUNDS_MAX + 1

Reason = Literal["contradiction", "idle"]
JailLimit = Callable[[Sequence[bytes]], Sequence[bytes]]
"""Given the operators that are due for jail, the longest silent first, those that are jailed."""


@dataclass(frozen=True, slots=True)
class Verdict:
    """A punishment: `slash_ppm` millionths of the stake; `jailed`: out of the next set."""

    operator: bytes
    slash_ppm: int
    jailed: bool
    reason: Reason


@dataclass(frozen=True, slots=True)
class Judgement:
    """The outcome of an epoch: standings, punishments and the weights of rewards.

    `standings` are all that came in, brought up to date, ascending by operator; `verdicts` too.
    `weights` has every member by place: its share of the rewards is its weight among all, and
    the jailed have 0. `qualities` are those of the members.
    """

    standings: Mapping[bytes, Standing]
    verdicts: tuple[Verdict, ...]
    weights: tuple[tuple[bytes, int], ...]
    qualities: Mapping[bytes, int]


def first_standing(operator: bytes) -> Standing:
    """Of an operator that nothing is known of."""
    return Standing(operator, SCORE_START, 0, 0, 0, 0)


def judge(
    rules: Rules,
    measured: Measurement,
    measured_set: ValidatorSet,
    standings: Mapping[bytes, Standing],
    excused: Collection[bytes] = (),
    jail_limit: JailLimit | None = None,
) -> Judgement:
    """Judge the members of `measured_set` by what was `measured` in its epoch.

    Scores move for members only, and not in an epoch that gave a member no chance at anything.
    A conviction slashes and jails at once, even a validator that has left; two for one operator and
    epoch are one, for several epochs their slashes add up. A member without a single vote, where
    votes were due, is idle; `idle_epochs_max` epochs of it in a row jail it, with a small slash.
    Who has just entered begins one short of that: entrants that never vote must not add up to a
    third of the power before the first of them is judged. Nobody is idle in jail. Idleness costs no
    stake if the operator is `excused`: its program may not know the version of the protocol in
    force.

    With a `jail_limit`, silence is treated as possible censorship: it costs the epoch's rewards,
    but neither stake nor score, and only those that the limit chooses are jailed.
    Errors: ValueError if measurement and set are not of one epoch.
    """
    if measured.epoch != measured_set.epoch:
        raise ValueError(f"measured epoch {measured.epoch}, judged epoch {measured_set.epoch}")
    members = [member.operator for member in measured_set.members]
    if strangers := measured.duties.keys() - members:
        raise ValueError(f"{len(strangers)} measured operators were not members")
    slots, offences = _convictions(measured)
    found = dict(standings)
    verdicts: dict[bytes, Verdict] = {}
    qualities: dict[bytes, int] = {}
    unpaid: set[bytes] = set()
    idle: list[bytes] = []
    for operator in members:
        duties = measured.duties.get(operator, {})
        standing = found.get(operator) or first_standing(operator)
        qualities[operator] = quality(duties, slots.get(operator, ()))
        if jail_limit is not None and is_silent(duties) and operator not in offences:
            unpaid.add(operator)
        else:
            standing = _scored(standing, duties, slots.get(operator, ()), qualities[operator])
        found[operator] = standing = _counted(standing, duties)
        due = duties["vote"].chances if "vote" in duties else 0
        if standing.idle >= rules.idle_epochs_max and due >= IDLE_CHANCES_MIN:
            idle.append(operator)
    if jail_limit is not None:
        ranked = sorted(set(idle) - offences.keys(), key=lambda name: (-found[name].idle, name))
        excused = idle = list(jail_limit(ranked))
    for operator in idle:
        found[operator] = _jailed(found[operator], measured.epoch, rules.jail_idle_epochs)
        slash = 0 if operator in excused else rules.slash_idle_ppm
        verdicts[operator] = Verdict(operator, slash, True, "idle")
    for operator, epochs in offences.items():
        standing = found.get(operator) or first_standing(operator)
        found[operator] = _jailed(standing, measured.epoch, rules.jail_contradiction_epochs)
        slash = min(PPM, rules.slash_contradiction_ppm * len(epochs))
        verdicts[operator] = Verdict(operator, slash, True, "contradiction")
    paid = qualities | dict.fromkeys(unpaid, 0)
    return Judgement(
        {operator: found[operator] for operator in sorted(found)},
        tuple(verdicts[operator] for operator in sorted(verdicts)),
        tuple(_weight(item, found, paid) for item in measured_set.members),
        qualities,
    )


def is_silent(duties: Mapping[str, Tally]) -> bool:
    """Whether an epoch shows no vote of a member, although it had enough blocks to show one."""
    vote = duties.get("vote")
    return vote is not None and not vote.hits and vote.chances >= IDLE_CHANCES_MIN


def _convictions(measured: Measurement) -> tuple[dict[bytes, set[int]], dict[bytes, set[int]]]:
    """By operator: the slots, and the epochs, in which it contradicted itself."""
    slots: dict[bytes, set[int]] = {}
    epochs: dict[bytes, set[int]] = {}
    for item in measured.convicted:
        slots.setdefault(item.operator, set()).add(item.slot)
        epochs.setdefault(item.operator, set()).add(item.epoch)
    return slots, epochs


def _scored(
    standing: Standing, duties: Mapping[str, Tally], slots: Collection[int], measured: int
) -> Standing:
    if not slots and not any(tally.chances for tally in duties.values()):
        return standing
    return replace(standing, score=risen(standing.score, measured))


def _counted(standing: Standing, duties: Mapping[str, Tally]) -> Standing:
    """Count an epoch without a vote; an epoch in which none was due counts neither way."""
    vote = duties.get("vote")
    if standing.jailed_until:
        return replace(standing, idle=0)
    if vote is None or not vote.chances:
        return standing
    return replace(standing, idle=0 if vote.hits else standing.idle + 1)


def _jailed(standing: Standing, epoch: int, epochs: int) -> Standing:
    """Out of the sets of `epochs` epochs, from the first that what `epoch` showed can change."""
    until = max(standing.jailed_until, epoch + SET_AHEAD_EPOCHS + epochs)
    return replace(standing, idle=0, jailed_until=until)


def _weight(
    member: Member, standings: Mapping[bytes, Standing], qualities: Mapping[bytes, int]
) -> tuple[bytes, int]:
    operator = member.operator
    earns = not standings[operator].jailed_until
    return operator, member.power * qualities[operator] if earns else 0
