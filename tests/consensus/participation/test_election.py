"""Who enters, who goes and with how much power: one fact of docs/internals/participation.md a
test."""

import dataclasses

import pytest

from outcry.consensus.participation import CHANGE_POWER_MAX, POWER_TOTAL, SCORE_START, elect
from outcry.consensus.participation.power import moved
from outcry.primitives import codec
from outcry.primitives.validator_set import Member, ValidatorSet, decode_validator_set
from tests.consensus.participation.registry import (
    FULL,
    RULES,
    STAKE,
    candidate,
    elected,
    founded,
    key,
    numbers,
    of_score,
    operator,
    place,
    power,
    run,
    standing,
    standings,
)


def roster(count, **stakes):
    return [candidate(number, stakes.get(f"n{number}", STAKE)) for number in range(count)]


def changed(candidates, number, **given):
    return [
        dataclasses.replace(item, **given) if item.operator == operator(number) else item
        for item in candidates
    ]


# ---- who may be in ----------------------------------------------------------------------------


def test_a_candidate_with_the_minimum_stake_enters():
    election = elected(founded(5), of_score(range(5)), roster(6, n5=RULES.stake_min))
    assert numbers(election.set) == {0, 1, 2, 3, 4, 5}


def test_a_candidate_below_the_minimum_does_not_enter():
    small = [candidate(number, 1_000) for number in range(5)] + [candidate(5, 999)]
    election = elected(founded(5), of_score(range(5)), small)
    assert 5 not in numbers(election.set)
    assert "below the minimum" in election.reasons[operator(5)]


def test_a_member_that_leaves_is_out_of_the_next_set():
    election = elected(founded(5), of_score(range(5)), changed(roster(5), 2, leaving=True))
    assert numbers(election.set) == {0, 1, 3, 4}
    assert election.reasons[operator(2)] == "leaving"


def test_a_member_without_a_registration_is_out_of_the_next_set():
    assert numbers(elected(founded(5), of_score(range(5)), roster(4)).set) == {0, 1, 2, 3}


def test_a_member_with_too_small_a_stake_has_one_closing_of_grace():
    candidates = roster(5, n4=RULES.stake_min - 1)
    first = elected(founded(5), of_score(range(5)), candidates)
    assert 4 in numbers(first.set)
    assert first.standings[operator(4)].below == 1
    assert "out at the next closing" in first.reasons[operator(4)]
    second = elected(first.set, first.standings, candidates)
    assert 4 not in numbers(second.set)


def test_a_member_that_tops_up_in_time_gets_its_grace_back():
    candidates = roster(5, n4=RULES.stake_min - 1)
    first = elected(founded(5), of_score(range(5)), candidates)
    topped = elected(first.set, first.standings, roster(5))
    assert topped.standings[operator(4)].below == 0
    again = elected(topped.set, topped.standings, candidates)
    assert 4 in numbers(again.set)


def test_an_entrant_has_no_grace():
    election = elected(founded(5), of_score(range(6)), roster(6, n5=RULES.stake_min - 1))
    assert 5 not in numbers(election.set)


# ---- jail -------------------------------------------------------------------------------------


def test_a_jailed_member_is_out_of_the_next_set():
    known = of_score(range(5)) | standings(standing(2, jailed_until=9))
    election = elected(founded(5), known, roster(5))
    assert numbers(election.set) == {0, 1, 3, 4}
    assert election.reasons[operator(2)] == "jailed until epoch 9"


def test_nobody_is_released_before_its_time_or_without_asking():
    known = of_score(range(5)) | standings(standing(7, jailed_until=9))
    asking = [*roster(5), candidate(7, unjail=True)]
    early = elected(founded(5, epoch=7), known, asking)
    assert early.released == ()
    silent = elected(founded(5, epoch=8), known, [*roster(5), candidate(7)])
    assert silent.released == ()
    assert "released on request from epoch" in silent.reasons[operator(7)]
    for election in (early, silent):
        assert 7 not in numbers(election.set)
        assert election.standings[operator(7)].jailed_until == 9


def test_who_asks_in_time_is_released_and_enters_like_a_newcomer():
    known = of_score(range(5)) | standings(standing(7, jailed_until=9, idle=2))
    election = elected(founded(5, epoch=8), known, [*roster(5), candidate(7, unjail=True)])
    assert election.released == (operator(7),)
    found = election.standings[operator(7)]
    assert (found.jailed_until, found.waits, found.score) == (0, 9, SCORE_START)
    assert found.idle == RULES.idle_epochs_max - 1, "its first epoch without a vote jails it again"
    assert election.set.member(operator(7)).since == 9
    assert election.reasons[operator(7)].startswith("enters: half of its power")


def test_a_release_does_not_need_a_vacancy():
    known = of_score(range(5)) | standings(standing(7, jailed_until=2))
    election = elected(founded(5), known, [*roster(5), candidate(7, 500, unjail=True)])
    assert election.released == (operator(7),)
    assert 7 not in numbers(election.set)
    assert election.standings[operator(7)].jailed_until == 0


def test_who_leaves_is_not_released():
    known = of_score(range(5)) | standings(standing(7, jailed_until=2))
    candidates = [*roster(5), candidate(7, unjail=True, leaving=True)]
    assert elected(founded(5), known, candidates).released == ()


def test_a_jailed_member_whose_set_was_never_replaced_returns_as_an_entrant_on_its_place():
    known = of_score(range(5)) | standings(standing(2, jailed_until=2))
    election = elected(founded(5), known, changed(roster(5), 2, unjail=True))
    assert election.released == (operator(2),)
    assert place(election.set, 2) == 2
    assert election.set.member(operator(2)).since == 2
    assert power(election.set, 2) < power(election.set, 1)


# ---- scores -----------------------------------------------------------------------------------


def test_an_entrant_brings_its_score_as_an_attester():
    known = of_score(range(5)) | standings(standing(7, FULL))
    election = elected(founded(5), known, [*roster(5), candidate(7, score=FULL // 10)])
    assert election.standings[operator(7)].score == FULL // 10


def test_a_member_keeps_its_score_through_an_election():
    election = elected(founded(5), of_score(range(5), 870_000_000), roster(5))
    assert election.standings[operator(3)].score == 870_000_000


def test_a_better_score_has_more_power_by_a_quarter_at_most():
    known = of_score(range(1, 16)) | standings(standing(0, FULL // 100))
    found, _ = run(founded(16), known, roster(16), 3)
    ratio = power(found, 0) / power(found, 1)
    assert ratio == pytest.approx(0.7525, abs=1e-4)


# ---- power and its limits ---------------------------------------------------------------------


def test_an_entrant_starts_at_half_and_has_all_of_it_three_epochs_later():
    found, known, shares = founded(15), of_score(range(16), SCORE_START), []
    for _ in range(5):
        election = elected(found, known, roster(16))
        found, known = election.set, election.standings
        shares.append(16 * power(found, 15) / POWER_TOTAL)
    assert shares == pytest.approx([1 / 2, 2 / 3, 5 / 6, 1, 1], abs=1e-4)


def test_nobody_is_above_the_cap():
    known = of_score([0]) | of_score(range(1, 5), FULL // 100)
    election = elected(founded(5), known, roster(5, n0=STAKE * 115 // 100))
    assert power(election.set, 0) == 240_000


def test_several_enter_in_one_epoch_while_a_twelfth_is_enough_for_them():
    found = founded(24)
    known = of_score(range(24), SCORE_START)
    election = elected(found, known, roster(40))
    entered = len(election.set.members) - 24
    # An entrant takes half of one of 32 shares: five of them take 7.8%, and six 9.4%.
    assert entered == 5
    assert election.moved <= CHANGE_POWER_MAX
    waiting = [number for number in range(24, 40) if number not in numbers(election.set)]
    for number in waiting:
        assert election.reasons[operator(number)] != "all of its power"


def test_one_enters_even_where_it_takes_more_than_a_twelfth():
    election = elected(founded(4), of_score(range(4), SCORE_START), roster(5))
    assert len(election.set.members) == 5
    entrant = (numbers(election.set) - set(range(4))).pop()
    assert power(election.set, entrant) == pytest.approx(POWER_TOTAL / 10, abs=1)
    assert election.moved == election.moved_max == power(election.set, entrant)


def test_a_swing_of_scores_is_spread_over_several_epochs():
    powers = [240_000, 240_000, 240_000, 140_000, 140_000]
    found, steps = founded(5, powers=powers), []
    known = standings(
        *(standing(number, FULL // 100 if number < 3 else FULL) for number in range(5))
    )
    stakes = {f"n{number}": STAKE * (86 if number < 3 else 115) // 100 for number in range(5)}
    while len(steps) < 5:
        election = elected(found, known, roster(5, **stakes))
        steps.append(moved(dict(_powers(found)), dict(_powers(election.set))))
        found, known = election.set, election.standings
    assert steps[0] == CHANGE_POWER_MAX
    assert 0 < steps[1] <= CHANGE_POWER_MAX
    assert steps[3:] == [0, 0], "powers settle"


def test_the_reason_names_the_limit_that_holds_a_power():
    found = founded(5, powers=[240_000, 240_000, 240_000, 140_000, 140_000])
    election = elected(found, of_score(range(5)), roster(5, n3=2 * STAKE, n4=2 * STAKE))
    text = election.reasons[operator(4)]
    assert text == (
        f"held by the limit of change: {power(election.set, 4)} parts"
        f" on the way to {election.targets[operator(4)]}"
    )


def test_exits_are_exempt_from_the_limit():
    leavers = [
        dataclasses.replace(item, leaving=True) if index in (0, 1, 2) else item
        for index, item in enumerate(roster(10))
    ]
    election = elected(founded(10), of_score(range(10)), leavers)
    assert numbers(election.set) == set(range(3, 10))
    assert election.moved == 0
    assert sum(election.set.powers()) == POWER_TOTAL


@pytest.mark.parametrize("count", [1, 2, 3, 4])
def test_a_small_network_grows_by_one_at_a_time(count):
    election = elected(founded(count), of_score(range(count)), roster(count + 3))
    assert len(election.set.members) == count + 1
    assert election.moved <= election.moved_max


# ---- thirty-two -------------------------------------------------------------------------------


def test_the_set_holds_the_winners_in_the_end():
    stakes = {f"n{number}": STAKE + 100 * number for number in range(36)}
    found, _ = run(founded(32), of_score(range(36), SCORE_START), roster(36, **stakes), 6)
    assert numbers(found) == set(range(4, 36))


def test_a_candidate_that_has_lost_stays_out():
    election = elected(founded(32), of_score(range(32)), roster(40))
    assert numbers(election.set) == set(range(32))
    assert election.reasons[operator(35)] == "the ballots do not elect it"


def test_displacing_members_counts_as_change():
    stakes = {f"n{number}": 2 * STAKE for number in range(32, 40)}
    election = elected(founded(32), of_score(range(32)), roster(40, **stakes))
    new = numbers(election.set) - set(range(32))
    assert len(election.set.members) == 32
    assert 1 <= len(new) <= 2
    assert election.moved <= CHANGE_POWER_MAX
    waiting = set(range(32, 40)) - new
    assert {election.reasons[operator(number)] for number in waiting} == {
        "waits to enter: others use up what may change in one epoch"
    }


def test_no_operator_id_wins_a_tie_in_every_epoch():
    winners = set()
    for epoch in range(1, 30):
        election = elected(founded(5, epoch), {}, roster(9))
        winners |= numbers(election.set) - set(range(5))
    assert winners == {5, 6, 7, 8}


# ---- places, keys -----------------------------------------------------------------------------


def test_members_keep_their_places_and_entrants_take_the_lowest_vacant():
    candidates = changed(roster(6, n5=STAKE + 9), 1, leaving=True)
    election = elected(founded(5), of_score(range(5)), candidates)
    assert {number: place(election.set, number) for number in numbers(election.set)} == {
        0: 0, 2: 2, 3: 3, 4: 4, 5: 1,
    }  # fmt: skip


def test_places_stay_where_somebody_else_entered():
    found, known = run(founded(5), of_score(range(8)), roster(8), 6)
    after = elected(found, known, changed(changed(roster(8), 0, leaving=True), 3, leaving=True))
    for number in numbers(after.set):
        assert place(after.set, number) == place(found, number)


def test_a_rotation_changes_the_keys_of_a_member_and_nothing_else():
    before = elected(founded(5), of_score(range(5)), roster(5))
    rotated = changed(roster(5), 2, consensus=key(99), node=b"elsewhere")
    after = elected(founded(5), of_score(range(5)), rotated)
    member = after.set.member(operator(2))
    assert (member.consensus, member.node) == (key(99), b"elsewhere")
    assert after.standings == before.standings
    assert [_without_keys(item) for item in after.set.members] == [
        _without_keys(item) for item in before.set.members
    ]


# ---- what is remembered -----------------------------------------------------------------------


def test_who_is_neither_registered_nor_a_member_nor_jailed_is_forgotten():
    known = of_score([*range(5), 50]) | standings(standing(51, jailed_until=9))
    election = elected(founded(5), known, roster(5))
    assert set(election.standings) == {operator(number) for number in (0, 1, 2, 3, 4, 51)}
    later = elected(founded(5, epoch=8), known, roster(5))
    assert operator(51) not in later.standings


def test_registering_alone_takes_no_memory():
    sybils = [candidate(100 + number, 500) for number in range(50)]
    election = elected(founded(5), of_score(range(5)), roster(5) + sybils)
    assert len(election.standings) == 5
    assert len(election.reasons) == 55


# ---- errors of the caller ---------------------------------------------------------------------


def test_two_candidates_with_one_operator_or_one_key_are_an_error():
    with pytest.raises(ValueError, match="same operator"):
        elected(founded(5), {}, [*roster(5), candidate(3, consensus=key(77))])
    with pytest.raises(ValueError, match="same consensus"):
        elected(founded(5), {}, [*roster(5), candidate(77, consensus=key(3))])


def test_an_election_for_the_past_is_an_error():
    with pytest.raises(ValueError, match="in force"):
        elect(RULES, founded(5, epoch=4), {}, roster(5), 4)


def _powers(found):
    return {member.operator: member.power for member in found.members}


def _without_keys(item):
    return Member(item.operator, item.place, bytes(32), item.power, item.since, b"")


def test_a_set_that_was_elected_survives_its_bytes():
    found = elected(founded(32), of_score(range(32)), roster(40)).set
    assert isinstance(found, ValidatorSet)
    assert decode_validator_set(codec.encode(found)) == found
