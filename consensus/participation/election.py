"""The next set: who enters, who goes, and how much power each has.

    election = elect(rules, in_force, judgement.standings, roster, epoch=in_force.epoch + 1)
    election.set, election.reasons[operator]

Pure and exact: everybody who has executed the same blocks computes the same set.

See docs/internals/participation.md.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from outcry.consensus.participation.eligibility import Contender, Field, largest, sort_out
from outcry.consensus.participation.judgement import first_standing
from outcry.consensus.participation.power import (
    CHANGE_DIVISOR,
    POWER_TOTAL,
    RAMP_SIXTHS,
    moved,
    ramp_sixths,
    water_filled,
)
from outcry.consensus.participation.records import Candidate, Standing
from outcry.consensus.participation.rules import Rules
from outcry.consensus.participation.seats import NOT_ELECTED, by_ballots, handed_over, target_powers
from outcry.primitives.validator_set import Member, ValidatorSet

CHANGE_POWER_MAX = POWER_TOTAL // CHANGE_DIVISOR  # in one epoch, unless one entrant takes more
DOUBTFUL_POWER_MAX = (POWER_TOTAL - 1) // 3  # of those who may not vote: the others are a quorum

_SHARES = {3: "half", 4: "two thirds", 5: "five sixths"}  # as `RAMP_SIXTHS` goes on


@dataclass(frozen=True, slots=True)
class Election:
    """The result of an election: a validator set, and how it came about.

    `standings` are those to remember, ascending by operator. `released` are no longer jailed,
    whether they got in or not. `reasons` says of every candidate, in plain words, why it is not
    in, or what it has. `targets` are the powers that the members are on their way to; `moved` is
    how much power changes hands on the way, exits apart, and `moved_max` what was allowed.
    """

    set: ValidatorSet
    standings: Mapping[bytes, Standing]
    released: tuple[bytes, ...]
    reasons: Mapping[bytes, str]
    targets: Mapping[bytes, int]
    moved: int
    moved_max: int


@dataclass(frozen=True, slots=True)
class _Plan:
    """A set that can come about in one epoch.

    `target` is what all should have, `powers` how far the limit lets them get. `moved` is what
    changes hands: what members gain beyond the power of those that leave or are jailed.
    """

    chosen: list[Contender]
    target: Mapping[bytes, int]
    powers: Mapping[bytes, int]
    moved: int
    moved_max: int


def elect(
    rules: Rules,
    in_force: ValidatorSet,
    standings: Mapping[bytes, Standing],
    candidates: Sequence[Candidate],
    epoch: int,
    *,
    may_change: bool = True,
) -> Election:
    """The set of `epoch`, from the one in force before it and the candidates of the registry.

    Members keep their places, entrants take the lowest vacant ones. When nobody may be in it the
    set stays as it is. Unless power `may_change` hands, only members that leave or are jailed go,
    and candidates enter only if no member remains.
    Errors: ValueError if two candidates have one operator or consensus key, or `epoch` is not after
    that of the set in force.
    """
    if epoch <= in_force.epoch:
        raise ValueError(f"the set of epoch {in_force.epoch} is in force, not before {epoch}")
    field = sort_out(rules, in_force, standings, candidates, epoch)
    field = by_ballots(field, _old_powers(field, in_force))
    may_go = may_change and _can_spare(field, in_force, standings, epoch)
    field = _spared(field, in_force) if may_go else _without(field, ())
    if not field.stayers and not field.entrants:
        return _unchanged(rules, in_force, field, standings, candidates, epoch)
    able, silent = _able(field), _silent(field, standings)
    if may_change or not field.stayers:
        plan = _plan(in_force, field, epoch, able, silent)
    else:
        plan = _standstill(in_force, field, epoch)
    members = _members(plan.chosen, plan.powers)
    kept = _remembered(rules, standings, field, plan.chosen, in_force, candidates, epoch)
    return Election(
        ValidatorSet(epoch, members),
        kept,
        field.released,
        _reasons(rules, field, plan, able, candidates, silent, epoch),
        plan.target,
        plan.moved,
        plan.moved_max,
    )


# ---- how many go, how many enter --------------------------------------------------------------


def _spared(field: Field, in_force: ValidatorSet) -> Field:
    """Of the failing members, as many go as the limit of change allows, or one; the others stay.

    Otherwise a higher minimum stake, or a cut in seats, could put many out at one blow.
    """
    going: list[Contender] = []
    power, total = 0, sum(_old_powers(field, in_force).values())
    for item in field.failing:
        power += _power(in_force, item) * POWER_TOTAL // total
        if going and power > CHANGE_POWER_MAX:
            break
        going.append(item)
    if not field.stayers:
        going = []  # somebody has to stay; they go once others have entered
    return _without(field, going)


def _can_spare(
    field: Field, in_force: ValidatorSet, standings: Mapping[bytes, Standing], epoch: int
) -> bool:
    """Whether failing members may go. They stay while a quorum depends on them."""
    if not field.failing:
        return True
    after = _spared(field, in_force)
    plan = _handover(field.shares, list(after.stayers), _old_powers(after, in_force), epoch, 0)
    return plan is not None and _is_safe(plan, _silent(after, standings))


def _without(field: Field, going: Sequence[Contender]) -> Field:
    """The field in which the first of the failing members are `going`, and the others stay."""
    staying = [*field.stayers, *field.failing[len(going) :]]
    gone = {item.candidate.operator for item in going}
    refused = {name: field.graces[name] for name in gone}
    return replace(
        field,
        stayers=tuple(largest(staying, len(staying))),
        failing=tuple(going),
        refusals={**field.refusals, **refused},
        graces={name: why for name, why in field.graces.items() if name not in gone},
    )


def _seats(field: Field) -> int:
    """The largest size of the next set. A lone member can be replaced only by way of two."""
    return max(len(field.shares), len(field.stayers), 2)


def _able(field: Field) -> list[Contender]:
    """The entrants for whom there is a place, or a member that has lost."""
    if len(field.stayers) < _seats(field):
        return list(field.entrants)
    last = field.stayers[-1]
    return [item for item in field.entrants if item.rank < last.rank]


def _silent(field: Field, standings: Mapping[bytes, Standing]) -> frozenset[bytes]:
    """Members that did not vote in the epoch judged last, or have not voted yet."""
    operators = (item.candidate.operator for item in field.stayers)
    return frozenset(name for name in operators if name in standings and standings[name].idle)


def _plan(
    in_force: ValidatorSet,
    field: Field,
    epoch: int,
    entrants: Sequence[Contender],
    silent: frozenset[bytes],
) -> _Plan:
    """The plan with the most entrants that can come about and is safe.

    Entrants and `silent` members stay below a third of the power: should none of them vote, there
    must still be a quorum, or no epoch would ever be judged again. If they could get there without
    an entrant, by their ramps, nobody gains anything until it is known who votes.
    """
    for entering in range(len(entrants), -1, -1):
        plan = _planned(in_force, field, epoch, entrants[:entering], CHANGE_POWER_MAX)
        if plan is not None and (not field.stayers or _is_safe(plan, silent)):
            return plan
    return _standstill(in_force, field, epoch)


def _standstill(in_force: ValidatorSet, field: Field, epoch: int) -> _Plan:
    """The plan in which nobody enters, and members gain only what those that go leave behind."""
    plan = _planned(in_force, field, epoch, (), 0)
    assert plan is not None  # only entrants can be too many
    return plan


def _is_safe(plan: _Plan, silent: frozenset[bytes]) -> bool:
    entrants = {item.candidate.operator for item in plan.chosen if item.entrant}
    doubtful = sum(power for name, power in plan.powers.items() if name in silent | entrants)
    return doubtful <= DOUBTFUL_POWER_MAX


def _planned(
    in_force: ValidatorSet,
    field: Field,
    epoch: int,
    entering: Sequence[Contender],
    change_max: int,
) -> _Plan | None:
    """The plan in which `entering` come in; None if they are too many for the set or the epoch."""
    chosen = largest([*field.stayers, *entering], _seats(field))
    if sum(item.entrant for item in chosen) < len(entering):
        return None
    return _handover(field.shares, chosen, _old_powers(field, in_force), epoch, change_max)


def _handover(
    shares: Mapping[bytes, int],
    chosen: list[Contender],
    old: Mapping[bytes, int],
    epoch: int,
    change_max: int,
) -> _Plan | None:
    """The powers of the `chosen`; None if too many of them enter for one epoch.

    The power of a member that goes passes straight to the winners that lack it, and so counts once.
    `change_max` changes hands, or the power of one seat, whichever is more. With nobody who stays
    there is nobody to protect, so the entrants begin at their target.
    """
    present = water_filled(old, POWER_TOTAL) if old else {}
    seated = [item.candidate.operator for item in chosen]
    kept = {name: present[name] for name in seated if name in present}
    target = target_powers(shares, chosen, kept, epoch)
    if not kept:
        return None if old else _Plan(chosen, target, target, 0, change_max)
    entering = [target[name] for name in seated if name not in kept]
    lost = POWER_TOTAL - sum(kept.values())
    if len(entering) > 1 and moved(present, target) > change_max:
        return None
    if entering and len(present) - len(kept) > 1 and lost > change_max:
        return None
    moved_max = max(change_max, lost, *entering)
    powers = handed_over(kept, target, moved_max)
    if not all(powers.values()):
        return None
    return _Plan(chosen, target, powers, moved(present, powers), moved_max)


def _old_powers(field: Field, in_force: ValidatorSet) -> dict[bytes, int]:
    """The powers in force of the members that neither leave nor are jailed."""
    members = (*field.stayers, *field.failing)
    return {item.candidate.operator: _power(in_force, item) for item in members}


def _power(in_force: ValidatorSet, item: Contender) -> int:
    member = in_force.member(item.candidate.operator)
    if member is None:
        raise ValueError("who stays is a member")
    return member.power


# ---- places -----------------------------------------------------------------------------------


def _members(chosen: Sequence[Contender], powers: Mapping[bytes, int]) -> list[Member]:
    """The members by place."""
    places = {item.candidate.operator: item.place for item in chosen if item.place is not None}
    vacant = iter(sorted(set(range(len(chosen) + len(places))) - set(places.values())))
    for item in chosen:
        if item.place is None:
            places[item.candidate.operator] = next(vacant)
    members = [
        Member(
            item.candidate.operator,
            places[item.candidate.operator],
            item.candidate.consensus,
            powers[item.candidate.operator],
            item.since,
            item.candidate.node,
        )
        for item in chosen
    ]
    return sorted(members, key=lambda member: member.place)


# ---- what is remembered -----------------------------------------------------------------------


def _unchanged(
    rules: Rules,
    in_force: ValidatorSet,
    field: Field,
    standings: Mapping[bytes, Standing],
    candidates: Sequence[Candidate],
    epoch: int,
) -> Election:
    """The set stays as it is: a network without validators could not even elect new ones."""
    found = ValidatorSet(epoch, in_force.members, in_force.seed)
    powers = {member.operator: member.power for member in found.members}
    reasons = {
        operator: f"{why}; a member still, for nobody may be in the set"
        if operator in powers
        else why
        for operator, why in field.refusals.items()
    }
    kept = _remembered(rules, standings, field, (), in_force, candidates, epoch)
    return Election(found, kept, field.released, reasons, powers, 0, CHANGE_POWER_MAX)


def _remembered(
    rules: Rules,
    standings: Mapping[bytes, Standing],
    field: Field,
    chosen: Sequence[Contender],
    in_force: ValidatorSet,
    candidates: Sequence[Candidate],
    epoch: int,
) -> dict[bytes, Standing]:
    """Standings of who is registered, a member, or still in jail; others are forgotten.

    Who registers with too small a stake gets none.
    """
    entering = {item.candidate.operator: item.score for item in chosen if item.entrant}
    waiting = {item.candidate.operator: item.waits for item in field.entrants}
    known = {item.operator for item in candidates} | {item.operator for item in in_force.members}
    kept: dict[bytes, Standing] = {}
    for operator in sorted(standings.keys() | waiting.keys()):
        standing = standings.get(operator) or first_standing(operator)
        if operator not in known and standing.jailed_until <= epoch:
            continue
        freed = operator in field.released
        until = 0 if freed else standing.jailed_until
        below = field.below.get(operator, 0)
        # Who enters keeps its turn until it is a member: this set may not be agreed on.
        score, idle, waits = standing.score, standing.idle, waiting.get(operator, 0)
        if operator in entering:
            score, idle = entering[operator], rules.idle_epochs_max - 1
        kept[operator] = Standing(operator, score, idle, below, until, waits)
    return kept


# ---- why --------------------------------------------------------------------------------------


def _reasons(
    rules: Rules,
    field: Field,
    plan: _Plan,
    able: Sequence[Contender],
    candidates: Sequence[Candidate],
    silent: frozenset[bytes],
    epoch: int,
) -> dict[bytes, str]:
    """Of every candidate why it is not in, or what holds its power where it is."""
    reasons = dict(field.refusals)
    waiting = {item.candidate.operator for item in able}
    for item in (*field.stayers, *field.entrants):
        operator = item.candidate.operator
        if operator in plan.powers:
            reasons[operator] = _held(rules, item, field, plan, epoch)
        elif operator in waiting:
            reasons[operator] = "waits to enter: others use up what may change in one epoch"
            if not plan.moved_max:
                reasons[operator] = "waits to enter: the limit of change is used up for now"
            if silent:
                reasons[operator] += ", or members that do not vote yet are too many"
        else:
            reasons[operator] = field.graces.get(operator, NOT_ELECTED)
    return {item.operator: reasons[item.operator] for item in candidates}


def _held(rules: Rules, item: Contender, field: Field, plan: _Plan, epoch: int) -> str:
    operator = item.candidate.operator
    power = plan.powers[operator]
    notes: list[str] = []
    if field.graces.get(operator) == NOT_ELECTED:
        notes.append(f"{NOT_ELECTED}: out as soon as the limit of change allows")
    elif operator in field.graces:
        when = "the next closing that finds it so"
        closings = rules.grace_closings + 1 - field.below[operator]
        if closings > 1:
            when = f"the last of {closings} more closings that find it so"
        elif closings < 1:
            when = "a closing at which fewer are to go"
        notes.append(f"{field.graces[operator]}: out at {when}")
    sixths = ramp_sixths(item.since, epoch)
    if sixths < RAMP_SIXTHS[-1] and power < field.shares.get(operator, 0):
        entered = "enters" if item.entrant else f"entered with epoch {item.since}"
        notes.append(f"{entered}: {_SHARES[sixths]} of its power")
    if power != plan.target[operator]:
        notes.append(
            f"held by the limit of change: {power} parts on the way to {plan.target[operator]}"
        )
    return "; ".join(notes) or "all of its power"
