"""The ends of the world: sets in which everybody goes, or almost nobody is left."""

import pytest

from outcry.consensus.participation import POWER_TOTAL, SCORE_START
from outcry.primitives.validator_set import Member, ValidatorSet
from tests.consensus.participation.registry import (
    STAKE,
    candidate,
    elected,
    founded,
    key,
    numbers,
    of_score,
    operator,
    power,
    standing,
    standings,
    voted,
)


def roster(count, **stakes):
    return [candidate(number, stakes.get(f"n{number}", STAKE)) for number in range(count)]


@pytest.mark.parametrize(
    "candidates",
    [
        [],
        [candidate(number, leaving=True) for number in range(5)],
        [candidate(number, 5) for number in range(10, 15)],
    ],
    ids=["nobody", "all leave", "strangers too small"],
)
def test_the_set_stays_as_it_is_when_nobody_may_be_in_it(candidates):
    found = founded(5, epoch=4)
    election = elected(found, of_score(range(5)), candidates)
    assert election.set == ValidatorSet(5, found.members)
    for item in candidates:
        assert election.reasons[item.operator]


def test_the_set_stays_as_it_is_when_all_are_jailed():
    known = standings(*(standing(number, jailed_until=9) for number in range(5)))
    election = elected(founded(5), known, roster(5))
    assert election.set == ValidatorSet(2, founded(5).members)
    assert "a member still" in election.reasons[operator(0)]


def test_where_all_members_leave_the_newcomers_take_over_at_once():
    candidates = [candidate(number, leaving=True) for number in range(5)]
    candidates += [candidate(number) for number in range(10, 17)]
    election = elected(founded(5), of_score(range(5)), candidates)
    assert numbers(election.set) == set(range(10, 17))
    assert [member.place for member in election.set.members] == list(range(7))
    assert max(election.set.powers()) - min(election.set.powers()) <= 1


def test_a_last_member_shares_with_newcomers_one_at_a_time():
    candidates = [candidate(number, leaving=number > 0) for number in range(5)]
    candidates += [candidate(number) for number in range(10, 17)]
    election = elected(founded(5), of_score(range(5), SCORE_START), candidates)
    assert len(election.set.members) == 2
    assert power(election.set, 0) == POWER_TOTAL - POWER_TOTAL // 8 // 2, "less half of a share"


def test_members_that_are_all_too_small_go_one_by_one_and_only_once_another_has_come():
    candidates = [candidate(number, 10) for number in range(5)]
    first = elected(founded(5), of_score(range(5)), candidates)
    assert numbers(first.set) == set(range(5))
    second = elected(first.set, first.standings, candidates)
    assert second.set == ValidatorSet(3, first.set.members)
    third = elected(second.set, second.standings, [*candidates, candidate(9, 1_000)])
    assert len(third.set.members) == 5, "the newcomer takes the seat of one"
    everybody, last = [*candidates, candidate(9, 1_000)], third
    for _ in range(8):
        before, last = last, elected(last.set, voted(last.standings), everybody)
        assert len(before.set.members) - len(last.set.members) <= 1
    assert numbers(last.set) == {9}


def test_a_higher_minimum_stake_does_not_put_members_out_at_one_blow():
    """They go as slowly as others enter."""
    candidates = [candidate(number, 1_000 if number < 7 else 999) for number in range(12)]
    election = elected(founded(12), of_score(range(12)), candidates)
    assert len(election.set.members) == 12, "a closing of grace"
    before = 12
    for _ in range(3):
        election = elected(election.set, election.standings, candidates)
        gone, before = before - len(election.set.members), len(election.set.members)
        assert gone == 1, "at most a twelfth of the power, or one"
        assert election.moved <= election.moved_max
    assert {0, 1, 2, 3, 4, 5, 6} < numbers(election.set)
    waiting = max(numbers(election.set))
    assert "fewer are to go" in election.reasons[operator(waiting)]


# ---- those who do not vote --------------------------------------------------------------------


def test_entrants_and_those_who_do_not_vote_stay_below_a_third_of_the_power():
    """Four entrants that never vote used to take the quorum of a small network away, before the
    first of them could be jailed."""
    one_silent = of_score(range(7)) | standings(standing(3, idle=1))
    first = elected(founded(5), one_silent, roster(6))
    assert numbers(first.set) == set(range(6)), "a fifth and an entrant are no third"
    two_silent = one_silent | standings(standing(4, idle=1))
    refused = elected(founded(5), two_silent, roster(6))
    assert numbers(refused.set) == set(range(5))
    assert "do not vote" in refused.reasons[operator(5)]
    doubtful = sum(m.power for m in first.set.members if m.operator in (operator(3), operator(5)))
    assert 3 * doubtful < POWER_TOTAL


def test_genesis_powers_of_any_scale_go_by_the_same_limit():
    small = [candidate(number, 1_000 if number > 4 else 999) for number in range(12)]
    for scale in (1, 2**32):
        members = [Member(operator(n), n, key(n), scale, 0, b"") for n in range(12)]
        known = {operator(n): standing(n, below=1) for n in range(5)} | of_score(range(5, 12))
        election = elected(ValidatorSet(1, members), known, small)
        assert len(election.set.members) == 11, f"one of twelve is a twelfth, at scale {scale}"
