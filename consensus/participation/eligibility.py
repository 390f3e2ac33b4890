"""Candidates for the next set, and their order (docs/internals/participation.md, Power)."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from outcry.consensus.participation.judgement import first_standing
from outcry.consensus.participation.power import is_large_enough, median_stake
from outcry.consensus.participation.records import Candidate, Standing
from outcry.consensus.participation.rules import Rules
from outcry.consensus.participation.score import SCORE_START
from outcry.primitives.hashing import digest
from outcry.primitives.validator_set import ValidatorSet

_DRAW = "outcry/entrants/1"
_ANY_NETWORK = bytes(32)  # the set itself, with its keys, tells networks apart


@dataclass(frozen=True, slots=True)
class Contender:
    """A candidate that may be in the next set.

    `since` is the first epoch of its present membership, `place` the one it holds in the set in
    force, None if it holds none. An entrant brings its `score` as an attester, or else one of at
    most `SCORE_START`; one that was released before its place was given away is an entrant with a
    place. Contenders come in the order of `rank`, smallest first; entrants have waited since the
    epoch `waits`.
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

    `stayers` come with the largest stake first, `entrants` in the order in which they have waited,
    stakes decide between those of one epoch: so everybody's turn comes. `failing` are members whose
    stake was too small for longer than the grace, the smallest first: they are to go, as far as
    the limit of change allows. `refusals` say why others are not among them; `graces` what is wrong
    with stayers that are on their last closing, and with those that fail. `below` are the closings
    in a row with too small a stake, of members. `median` is that of the set in force. `shares` are
    the full powers of the winners, where ballots elect the set.
    """

    median: int
    stayers: tuple[Contender, ...]
    failing: tuple[Contender, ...]
    entrants: tuple[Contender, ...]
    released: tuple[bytes, ...]
    refusals: Mapping[bytes, str]
    graces: Mapping[bytes, str]
    below: Mapping[bytes, int]
    shares: Mapping[bytes, int] | None = None


def sort_out(
    rules: Rules,
    in_force: ValidatorSet,
    standings: Mapping[bytes, Standing],
    candidates: Sequence[Candidate],
    epoch: int,
) -> Field:
    """Tell members that stay, candidates that may enter, and the others, for the set of `epoch`.

    The median is that of the present stakes of the members in force that are still registered,
    whatever else they do: what outsiders hold does not move it. It is at least `stake_min`, which
    it falls below only when most members are about to be out. Where ballots elect the set, it is
    `stake_min` itself, and so has no effect.
    Errors: ValueError if two candidates have one operator or one consensus key.
    """
    _check_distinct(candidates)
    by_stake = (item for item in candidates if item.backing is None)
    stakes = [item.stake for item in by_stake if in_force.member(item.operator)]
    median = max(rules.stake_min, median_stake(stakes or [rules.stake_min]))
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
        small = _too_small(item.stake, median, rules.stake_min)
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
            score = standing.score if stays else item.score or min(standing.score, SCORE_START)
            since = member.since if member and stays else epoch
            place = member.place if member else None
            rank = -item.stake, not stays, since, digest(_DRAW, seed, operator)
            waits = standing.waits or epoch
            contenders.append(Contender(item, score, since, place, not stays, rank, waits))
    ranked = largest(contenders, len(contenders))
    members = [item for item in ranked if not item.entrant]
    return Field(
        median,
        tuple(item for item in members if item.candidate.operator not in failing),
        tuple(item for item in reversed(members) if item.candidate.operator in failing),
        tuple(sorted((i for i in ranked if i.entrant), key=lambda item: item.waits)),
        tuple(sorted(released)),
        refusals,
        graces,
        below,
    )


def largest(contenders: Sequence[Contender], count: int) -> list[Contender]:
    """The `count` that come first.

    By stake; of equal ones members first, the oldest before others; then by a draw that hangs on
    the set in force, so an operator id that wins today loses tomorrow. There is nothing to gain by
    looking for ids anyway: one more unit of stake wins for certain.
    """
    return sorted(contenders, key=lambda item: item.rank)[:count]


def _check_distinct(candidates: Sequence[Candidate]) -> None:
    for field in ("operator", "consensus"):
        if len({getattr(item, field) for item in candidates}) < len(candidates):
            raise ValueError(f"two candidates have the same {field}")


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


def _too_small(stake: int, median: int, stake_min: int) -> str:
    if is_large_enough(stake, median, stake_min):
        return ""
    if stake < stake_min:
        return "its stake is below the minimum"
    return "its stake is below 0.85 of the median of the set"
