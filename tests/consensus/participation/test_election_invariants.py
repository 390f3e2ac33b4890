"""What holds in every epoch of every history: totals, limits, places, and who has a vote."""

import dataclasses
from fractions import Fraction

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from outcry.consensus.participation import POWER_TOTAL, SCORE_START, cap_of, elect
from tests.consensus.participation.registry import (
    RULES,
    STAKE,
    candidate,
    counted,
    elected,
    founded,
    memories,
    numbers,
    power,
    rosters,
    run,
    scores,
    standing,
    standings,
)

HISTORY_EPOCHS_MAX = 4
HISTORIES = settings.default.max_examples // 4
COUNT = 40
SETTLED_EPOCHS = 60

full_stakes = st.integers(STAKE * 85 // 100, STAKE)


@st.composite
def histories(draw):
    """A founding set, and what the registry and the scores are in each epoch that follows."""
    founders = draw(st.integers(1, 32))
    raw = draw(st.lists(st.integers(1, 9), min_size=founders, max_size=founders))
    epochs = draw(st.integers(1, HISTORY_EPOCHS_MAX))
    return (
        founded(founders, powers=filled(raw)),
        [(draw(rosters(COUNT)), draw(memories(COUNT))) for _ in range(epochs)],
    )


def filled(raw):
    """Powers that obey total and cap, by another way than the code's."""
    return [int(power) for power in rounded(poured(dict(enumerate(raw))))]


def poured(raw, members=None):
    """Shares of the total in proportion to `raw`, cut at the cap of so many members; exact."""
    cap = Fraction(cap_of(members or len(raw)))
    shares = {name: Fraction(0) for name in raw}
    rest, below = Fraction(POWER_TOTAL), dict(raw)
    while below and rest:
        level = min(rest / sum(below.values()), *((cap - shares[n]) / below[n] for n in below))
        for name, value in below.items():
            shares[name] += level * value
        rest = POWER_TOTAL - sum(shares.values())
        below = {name: value for name, value in below.items() if shares[name] < cap}
    return shares


def rounded(shares):
    powers = {name: int(share) for name, share in shares.items()}
    for name in sorted(shares, key=lambda n: powers[n] - shares[n]):
        if sum(powers.values()) == POWER_TOTAL:
            break
        powers[name] += 1
    return list(powers.values())


def walk(history):
    """Each election of a history, with what it started from."""
    in_force, epochs = history
    for candidates, known in epochs:
        election = elected(in_force, known, candidates)
        yield in_force, known, candidates, election
        in_force = election.set


@given(histories())
@settings(max_examples=HISTORIES)
def test_totals_and_limits_hold_in_every_epoch(history):
    for _, _, _, election in walk(history):
        powers = [member.power for member in election.set.members]
        assert sum(powers) == POWER_TOTAL
        assert 1 <= len(powers) <= 32
        assert min(powers) >= 1
        assert election.moved <= election.moved_max


@given(histories())
@settings(max_examples=HISTORIES)
def test_places_are_kept_and_never_shared(history):
    for in_force, _, _, election in walk(history):
        before = {member.operator: member.place for member in in_force.members}
        after = {member.operator: member.place for member in election.set.members}
        assert all(after[name] == before[name] for name in after.keys() & before.keys())
        taken = {after[name] for name in after.keys() & before.keys()}
        entered = sorted(after[name] for name in after.keys() - before.keys())
        assert entered == [place for place in range(32) if place not in taken][: len(entered)]


@given(histories())
@settings(max_examples=HISTORIES)
def test_only_those_who_may_are_in_the_set(history):
    for in_force, known, candidates, election in walk(history):
        if election.set.members == in_force.members:
            continue
        by_operator = {item.operator: item for item in candidates}
        for member in election.set.members:
            item = by_operator[member.operator]
            remembered = known.get(member.operator)
            assert not item.leaving
            assert election.standings.get(member.operator) is None or (
                election.standings[member.operator].jailed_until == 0
            )
            if remembered and remembered.jailed_until:
                assert item.unjail
                assert remembered.jailed_until <= election.set.epoch
            assert item.stake >= RULES.stake_min or in_force.member(member.operator)


@given(histories())
@settings(max_examples=HISTORIES)
def test_since_is_the_first_epoch_of_the_present_membership(history):
    for in_force, _, _, election in walk(history):
        if election.set.members == in_force.members:
            continue  # it stays as it is: nobody may be in it, or nothing changed
        for member in election.set.members:
            before = in_force.member(member.operator)
            stayed = before and member.operator not in election.released
            assert member.since == (before.since if stayed else election.set.epoch)


@given(histories())
@settings(max_examples=HISTORIES)
def test_every_candidate_gets_a_reason(history):
    for _, _, candidates, election in walk(history):
        assert election.reasons.keys() == {item.operator for item in candidates}
        assert all(election.reasons.values())


@given(histories(), st.randoms())
@settings(max_examples=HISTORIES)
def test_the_order_of_candidates_and_standings_does_not_matter(history, random):
    for in_force, known, candidates, election in walk(history):
        shuffled = counted(in_force, known, candidates)
        random.shuffle(shuffled)
        remembered = dict(random.sample(sorted(known.items()), len(known)))
        again = elect(RULES, in_force, remembered, shuffled, in_force.epoch + 1)
        assert again == election
        assert list(again.standings) == list(election.standings)


@given(st.integers(1, 20), st.data())
@pytest.mark.long
def test_powers_settle_when_nothing_changes(founders, data):
    count = data.draw(st.integers(founders, 24))
    candidates = [candidate(number, data.draw(full_stakes)) for number in range(count)]
    known = standings(*(standing(number, data.draw(scores)) for number in range(count)))
    found, remembered = run(founded(founders), known, candidates, SETTLED_EPOCHS)
    after = elected(found, remembered, candidates)
    assert [m.power for m in after.set.members] == [m.power for m in found.members]
    assert after.moved == 0
    assert {member.operator: member.power for member in found.members} == after.targets


@given(st.integers(4, 31))
def test_an_entrant_has_half_of_its_share(count):
    candidates = [candidate(number) for number in range(count + 1)]
    known = standings(*(standing(number, SCORE_START) for number in range(count + 1)))
    election = elected(founded(count), known, candidates)
    assert numbers(election.set) == set(range(count + 1))
    assert abs(2 * power(election.set, count) - POWER_TOTAL / (count + 1)) <= 2


@given(histories())
@settings(max_examples=HISTORIES)
def test_a_rotation_moves_no_power(history):
    for in_force, known, candidates, election in walk(history):
        rotated = [
            dataclasses.replace(item, consensus=bytes([7]) + item.consensus[1:], node=b"new")
            for item in candidates
        ]
        after = elected(in_force, known, rotated)
        assert after.set.powers() == election.set.powers()
        assert [m.since for m in after.set.members] == [m.since for m in election.set.members]
