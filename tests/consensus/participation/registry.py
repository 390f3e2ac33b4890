"""Operators, candidates and sets for tests of participation: small, and told apart by a number."""

import dataclasses

from hypothesis import strategies as st
from msgspec import structs

from outcry.consensus import participation
from outcry.primitives.election.scores import weight_of
from outcry.primitives.validator_set import Member, ValidatorSet, check_validator_set, marked_seed

STAKE = 1_000_000
RULES = participation.Rules(stake_min=1_000)
SEATS = 32
FULL = participation.SCORE_ONE


def operator(number):
    return number.to_bytes(20, "big")


def key(number):
    return number.to_bytes(32, "big")


def candidate(number, stake=STAKE, **given):
    given = {"leaving": False, "unjail": False, "consensus": key(number), "node": b""} | given
    given = {"backing": 0, "score": participation.SCORE_START} | given
    return participation.Candidate(operator=operator(number), stake=stake, **given)


def counted(in_force, known, candidates, rules=RULES):
    """The candidates with the backing that they get if each one approves only itself."""
    weights = {}
    for item in candidates:
        held = known.get(item.operator) or participation.first_standing(item.operator)
        is_member = in_force.member(item.operator) is not None
        is_free = not held.jailed_until or (item.unjail and held.jailed_until <= in_force.epoch + 1)
        if is_free and not item.leaving and (is_member or item.stake >= rules.stake_min):
            weights[item.operator] = weight_of(item.stake, held.score if is_member else item.score)
    ranked = sorted(weights, key=lambda name: (-weights[name], not in_force.member(name), name))
    total = max(1, sum(weights.values()))
    backing = {name: max(1, FULL * weights[name] // total) for name in ranked[:SEATS]}
    return [dataclasses.replace(one, backing=backing.get(one.operator, 0)) for one in candidates]


def standing(number, score=FULL, idle=0, below=0, jailed_until=0, waits=0):
    return participation.Standing(operator(number), score, idle, below, jailed_until, waits)


def standings(*items):
    return {item.operator: item for item in items}


def of_score(numbers, score=FULL):
    return standings(*(standing(number, score) for number in numbers))


def founded(count, epoch=1, powers=None):
    """A set of validators 0, 1, ... on places 0, 1, ... with equal powers, if none are given."""
    powers = powers or [
        participation.POWER_TOTAL // count + (i < participation.POWER_TOTAL % count)
        for i in range(count)
    ]
    members = [Member(operator(i), i, key(i), powers[i], 0, b"") for i in range(count)]
    return ValidatorSet(epoch, members)


def numbers(found):
    return {int.from_bytes(member.operator, "big") for member in found.members}


def power(found, number):
    member = found.member(operator(number))
    return member.power if member else 0


def place(found, number):
    member = found.member(operator(number))
    return member.place if member else None


def elected(in_force, known, candidates, rules=RULES):
    """The election for the next epoch; what must hold for any election is asserted."""
    candidates = counted(in_force, known, candidates, rules)
    election = participation.elect(rules, in_force, known, candidates, in_force.epoch + 1)
    check_validator_set(structs.replace(election.set, seed=marked_seed()))
    return election


def run(in_force, known, candidates, epochs, rules=RULES):
    """Elections one after another on unchanged scores and candidates, while all members vote:
    (set, standings)."""
    for _ in range(epochs):
        election = elected(in_force, known, candidates, rules)
        in_force, known = election.set, voted(election.standings)
    return in_force, known


def voted(known):
    """Nobody has been silent lately."""
    return {name: structs.replace(item, idle=0) for name, item in known.items()}


scores = st.integers(participation.SCORE_ONE // 100, participation.SCORE_ONE)
stakes = st.one_of(
    st.integers(0, 3 * STAKE),
    st.integers(STAKE * 80 // 100, STAKE * 130 // 100),
    st.sampled_from([1, 999, 1_000, STAKE]),
)


@st.composite
def rosters(draw, count_max=40):
    """Candidates 0.. with any stakes, some leaving, some asking for release."""
    count = draw(st.integers(1, count_max))
    return [
        candidate(
            number,
            draw(stakes),
            leaving=draw(st.sampled_from([False, False, False, True])),
            unjail=draw(st.booleans()),
        )
        for number in range(count)
    ]


@st.composite
def memories(draw, count):
    """Standings of operators 0..count-1, some of them jailed, some unknown."""
    return standings(
        *(
            standing(number, draw(scores), below=draw(st.integers(0, 1)), jailed_until=jailed)
            for number in range(count)
            if (jailed := draw(st.sampled_from([0, 0, 0, 0, 2, 5, None]))) is not None
        )
    )
