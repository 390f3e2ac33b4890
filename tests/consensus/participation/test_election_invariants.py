"""What holds in every epoch of every history: totals, caps, limits, places, and who has a vote."""

import dataclasses
from fractions import Fraction

import pytest
from hypothesis import assume, given, settings
from hypothesis import strategies as st

from outcry.consensus.participation import POWER_TOTAL, SCORE_START, cap_of, elect
from tests.consensus.participation.registry import (
    FULL,
    RULES,
    STAKE,
    candidate,
    elected,
    founded,
    memories,
    numbers,
    operator,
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
def test_totals_caps_and_numbers_hold_in_every_epoch(history):
    for _, _, _, election in walk(history):
        powers = [member.power for member in election.set.members]
        assert sum(powers) == POWER_TOTAL
        assert 1 <= len(powers) <= 32
        assert 1 <= min(powers) <= max(powers) <= cap_of(len(powers))


@given(histories())
@settings(max_examples=HISTORIES)
def test_a_third_of_the_power_takes_two_ninths_of_the_validators(history):
    for _, _, _, election in walk(history):
        powers = sorted((member.power for member in election.set.members), reverse=True)
        if len(powers) > 6:
            assert sum(powers[: len(powers) * 2 // 9]) * 3 <= POWER_TOTAL


@given(histories())
@settings(max_examples=HISTORIES)
def test_no_epoch_moves_more_than_the_limit_exits_apart(history):
    for in_force, _, _, election in walk(history):
        free = set(election.released)
        old = {m.operator: m.power for m in in_force.members if m.operator not in free}
        new = {member.operator: member.power for member in election.set.members}
        stayed = {name: value for name, value in old.items() if name in new}
        if not stayed:
            continue
        entered = [name for name in new if name not in stayed]
        base = poured(stayed, len(new))
        change = sum(max(0, value - base.get(name, 0)) for name, value in new.items())
        limit = POWER_TOTAL // 12
        if len(entered) == 1:
            limit = max(limit, new[entered[0]])
        assert change <= limit + len(new)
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


def is_spared(item, in_force, known, candidates, election):
    """A member whose stake fails may stay: a smaller one went, or nobody else would stay."""
    failing, staying = [], []
    for other in candidates:
        if in_force.member(other.operator) is None or other.leaving:
            continue
        small = other.stake < RULES.stake_min or 100 * other.stake < 85 * election.median
        remembered = known.get(other.operator)
        if remembered and remembered.jailed_until:
            continue
        (failing if small and remembered and remembered.below else staying).append(other)
    went = [other for other in failing if election.set.member(other.operator) is None]
    return not staying or any(other.stake <= item.stake for other in went)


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
            small = item.stake < RULES.stake_min or 100 * item.stake < 85 * election.median
            if small:
                assert in_force.member(member.operator)
                if remembered and remembered.below:
                    assert is_spared(item, in_force, known, candidates, election)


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
        shuffled = list(candidates)
        random.shuffle(shuffled)
        remembered = dict(random.sample(sorted(known.items()), len(known)))
        again = elect(RULES, in_force, remembered, shuffled, in_force.epoch + 1)
        assert again == election
        assert list(again.standings) == list(election.standings)


@given(histories())
@settings(max_examples=HISTORIES)
@pytest.mark.long
def test_fifty_sybils_of_minimum_stake_change_nothing_while_the_median_is_high(history):
    sybils = [candidate(100 + number, RULES.stake_min) for number in range(50)]
    for in_force, known, candidates, election in walk(history):
        assume(election.median * 85 > RULES.stake_min * 100)
        beside = elected(in_force, known, [*candidates, *sybils])
        assert beside.set == election.set
        assert beside.standings == election.standings


@given(st.integers(1, 20), st.data())
@settings(max_examples=40)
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


@st.composite
def settled(draw):
    """Members of full ramp with enough stake, and any scores."""
    count = draw(st.integers(1, 32))
    spread = st.integers(STAKE * 85 // 100, 4 * STAKE)
    stakes = [draw(spread) for _ in range(count)]
    median = sorted(stakes)[(count - 1) // 2]
    stakes = [max(stake, -(-85 * median // 100)) for stake in stakes]
    return stakes, [draw(scores) for _ in range(count)]


def target(stakes, found_scores):
    known = standings(*(standing(i, score) for i, score in enumerate(found_scores)))
    candidates = [candidate(number, stake) for number, stake in enumerate(stakes)]
    return elected(founded(len(stakes)), known, candidates)


@given(settled())
def test_two_full_powers_have_a_ratio_of_at_most_1_8(given_):
    powers = target(*given_).targets.values()
    assert max(powers) - 1 <= Fraction(115 * 100, 85 * 75) * (min(powers) + 1)


@given(settled(), st.data())
def test_more_stake_or_a_better_score_is_never_less_power(given_, data):
    stakes, found = given_
    index = data.draw(st.integers(0, len(stakes) - 1))
    before = target(stakes, found)
    better = [*found]
    better[index] = data.draw(st.integers(better[index], FULL))
    richer = [*stakes]
    richer[index] += data.draw(st.integers(0, STAKE))
    assert target(stakes, better).targets[operator(index)] >= before.targets[operator(index)]
    after = target(richer, found)
    if after.median == before.median:
        assert after.targets[operator(index)] >= before.targets[operator(index)]


@given(settled())
def test_equal_stakes_and_scores_have_equal_power(given_):
    stakes, found = given_
    powers = target([stakes[0]] * len(stakes), [found[0]] * len(stakes)).targets.values()
    assert max(powers) - min(powers) <= 1


@given(st.integers(4, 31), scores)
def test_an_entrant_has_half_the_power_of_an_equal(count, score):
    score = min(score, SCORE_START)
    candidates = [candidate(number) for number in range(count + 1)]
    known = standings(*(standing(number, score) for number in range(count + 1)))
    election = elected(founded(count), known, candidates)
    assert numbers(election.set) == set(range(count + 1))
    assert abs(2 * power(election.set, count) - power(election.set, 0)) <= 2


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
