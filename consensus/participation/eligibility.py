"""Candidates for the next set, and their order (docs/internals/participation.md, Power)."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from outcry.consensus.participation.judgement import first_standing
from outcry.consensus.participation.records import Candidate, Standing
from outcry.consensus.participation.rules import Rules
from outcry.primitives.hashing import digest
from outcry.primitives.validator_set import ValidatorSet

_DRAW = "outcry/entrants/1"
_TOO_SMALL = "its stake is below the minimum"
_ANY_NETWORK = bytes(32)  # the set itself, with its keys, tells networks apart


@dataclass(frozen=True, slots=True)
class Contender:
    """A candidate that may be in the next set.

    `since` is the first epoch of its present membership, `place` the one it holds in the set in
    force, None if it holds none. An entrant brings its `score` as an attester; one that was
    released before its place was given away is an entrant with a place. Contenders come in the
    order of `rank`, smallest first; entrants have waited since the epoch `waits`.
    """

    candidate: Candidate
    score: int
    since: int
    place: int | None
    entrant: bool
    rank: tuple[int, bool, int, bytes]
    waits: int


@dataclass(frozen=True, slots=True)
class Field:
    """The candidates for the next set, grouped by eligibility.

    `stayers` and `entrants` come in the order of their ranks. `failing` are members whose stake was
    too small for longer than the grace, the smallest first: they are to go, as far as the limit of
    change allows. `refusals` say why others are not among them; `graces` what is wrong with stayers
    that are on their last closing, and with those that fail. `below` are the closings in a row with
    too small a stake, of members. `shares` are the full powers of the winners, see `by_ballots`.
    """

    stayers: tuple[Contender, ...]
    failing: tuple[Contender, ...]
    entrants: tuple[Contender, ...]
    released: tuple[bytes, ...]
    refusals: Mapping[bytes, str]
    graces: Mapping[bytes, str]
    below: Mapping[bytes, int]
    shares: Mapping[bytes, int] = field(default_factory=dict)


def sort_out(
    rules: Rules,
    in_force: ValidatorSet,
    standings: Mapping[bytes, Standing],
    candidates: Sequence[Candidate],
    epoch: int,
) -> Field:
    """Tell members that stay, candidates that may enter, and the others, for the set of `epoch`.

    Errors: ValueError if two candidates have one operator or one consensus key.
    """
    _check_distinct(candidates)
    seed = in_force.digest(_ANY_NETWORK)
    contenders: list[Contender] = []
    failing: set[bytes] = set()
    released: list[bytes] = []
    refusals: dict[bytes, str] = {}
    graces: dict[bytes, str] = {}
    below: dict[bytes, int] = {}
    for item in candidates:
        operator = item.operator
        member = in_force.member(operator)
        standing = standings.get(operator) or first_standing(operator)
        free = _is_released(item, standing, epoch)
        if free:
            released.append(operator)
        stays = member is not None and not free
        small = _TOO_SMALL if item.stake < rules.stake_min else ""
        if stays:
            below[operator] = standing.below + 1 if small else 0
        if refusal := _held_back(item, standing, epoch):
            refusals[operator] = refusal
        elif small and not stays:
            refusals[operator] = small
        else:
            if small:
                graces[operator] = small
            if below.get(operator, 0) > rules.grace_closings:
                failing.add(operator)
            score = standing.score if stays else item.score
            since = member.since if member and stays else epoch
            place = member.place if member else None
            rank = -item.stake, not stays, since, digest(_DRAW, seed, operator)
            waits = standing.waits or epoch
            contenders.append(Contender(item, score, since, place, not stays, rank, waits))
    ranked = largest(contenders, len(contenders))
    members = [item for item in ranked if not item.entrant]
    return Field(
        tuple(item for item in members if item.candidate.operator not in failing),
        tuple(item for item in reversed(members) if item.candidate.operator in failing),
        tuple(item for item in ranked if item.entrant),
        tuple(sorted(released)),
        refusals,
        graces,
        below,
    )


def largest(contenders: Sequence[Contender], count: int) -> list[Contender]:
    """The `count` that come first.

    Ties go by a draw that hangs on the set in force, so an operator id that wins today loses
    tomorrow.
    """
    return sorted(contenders, key=lambda item: item.rank)[:count]


def _check_distinct(candidates: Sequence[Candidate]) -> None:
    for name in ("operator", "consensus"):
        if len({getattr(item, name) for item in candidates}) < len(candidates):
            raise ValueError(f"two candidates have the same {name}")


def _is_released(item: Candidate, standing: Standing, epoch: int) -> bool:
    served = 0 < standing.jailed_until <= epoch
    return served and item.unjail and not item.leaving


def _held_back(item: Candidate, standing: Standing, epoch: int) -> str:
    if item.leaving:
        return "leaving"
    if standing.jailed_until > epoch:
        return f"jailed until epoch {standing.jailed_until}"
    if standing.jailed_until and not item.unjail:
        return f"jailed; released on request from epoch {standing.jailed_until} on"
    return ""
