"""What an epoch showed becomes scores, jail, slashes and shares of the rewards."""

import dataclasses

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.consensus.evidence import Slot
from outcry.consensus.late import LATE_ROUNDS_MAX
from outcry.consensus.participation import (
    SCORE_ONE,
    SCORE_START,
    Conviction,
    Measurement,
    Rules,
    Tally,
    Verdict,
    judge,
    quality,
    risen,
)
from tests.consensus.participation.registry import (
    RULES,
    candidate,
    elected,
    founded,
    of_score,
    operator,
    standing,
    standings,
)

DILIGENT = {"vote": Tally(50, 50), "report": Tally(50, 50)}
SILENT = {"vote": Tally(0, 50), "report": Tally(50, 50)}
NO_VOTE_DUE = {"vote": Tally(0, 0), "report": Tally(50, 50)}


def measured(epoch, duties=None, convicted=(), count=5):
    done = {operator(number): DILIGENT for number in range(count)}
    done |= {operator(number): what for number, what in (duties or {}).items()}
    return Measurement(epoch, done, tuple(convicted))


def convicted(number, epoch, slot=Slot.VOTE, height=10):
    return Conviction(operator(number), epoch, slot, height)


def judged(epoch, known, duties=None, convictions=(), rules=RULES):
    return judge(rules, measured(epoch, duties, convictions), founded(5, epoch), known)


def test_scores_of_members_follow_their_quality():
    half = {"vote": Tally(25, 50)}
    judgement = judged(3, of_score(range(5), 800_000_000), {1: half})
    assert judgement.qualities[operator(1)] == quality(half) == SCORE_ONE // 2
    assert judgement.standings[operator(0)].score == risen(800_000_000, SCORE_ONE)
    assert judgement.standings[operator(1)].score == risen(800_000_000, SCORE_ONE // 2)


def test_an_operator_that_nothing_is_known_of_starts_in_the_middle():
    judgement = judged(1, {})
    assert judgement.standings[operator(0)].score == risen(SCORE_START, SCORE_ONE)


def test_who_is_no_member_keeps_its_standing():
    outsider = standing(77, 300_000_000, jailed_until=9)
    judgement = judged(3, standings(outsider))
    assert judgement.standings[operator(77)] == outsider


def test_an_epoch_without_any_chance_changes_no_score():
    judgement = judged(3, of_score(range(5), 300_000_000), {2: {}, 3: {"vote": Tally(0, 0)}})
    assert judgement.standings[operator(2)].score == 300_000_000
    assert judgement.standings[operator(3)].score == 300_000_000


def test_three_silent_epochs_in_a_row_jail_with_a_small_slash():
    known = of_score(range(5))
    for epoch in (3, 4):
        judgement = judged(epoch, known, {2: SILENT})
        known = judgement.standings
        assert judgement.verdicts == ()
        assert known[operator(2)].idle == epoch - 2
    judgement = judged(5, known, {2: SILENT})
    assert judgement.verdicts == (Verdict(operator(2), 1_000, True, "idle"),)
    # What epoch 5 showed changes the set of 7; it misses that one.
    assert judgement.standings[operator(2)].jailed_until == 8
    assert judgement.standings[operator(2)].idle == 0


def test_one_vote_ends_the_count_of_silent_epochs():
    once = {"vote": Tally(1, 50)}
    known = standings(*(standing(number, idle=2) for number in range(5)))
    judgement = judged(5, known, {2: once})
    assert judgement.standings[operator(2)].idle == 0
    assert judgement.verdicts == ()


def test_an_epoch_of_few_blocks_jails_nobody_but_the_next_one_does():
    known = standings(*(standing(number, idle=2) for number in range(5)))
    late = LATE_ROUNDS_MAX  # so many blocks may pass before the first vote of an honest one counts
    few = judged(5, known, {3: {"vote": Tally(1, late)}, 4: {"vote": Tally(0, late)}})
    assert few.verdicts == ()
    assert few.standings[operator(3)].idle == 0, "a vote is a vote"
    assert [item.operator for item in judged(6, few.standings, {4: SILENT}).verdicts] == [
        operator(4)
    ]


def test_an_epoch_in_which_no_vote_was_due_counts_neither_way():
    known = standings(*(standing(number, idle=2) for number in range(5)))
    judgement = judged(5, known, {2: NO_VOTE_DUE, 3: {}})
    assert judgement.standings[operator(2)].idle == judgement.standings[operator(3)].idle == 2
    assert judgement.verdicts == ()


def test_who_may_not_know_the_version_in_force_is_jailed_as_idle_but_keeps_its_stake():
    known = standings(*(standing(number, idle=2) for number in range(5)))
    silent = measured(3, {2: SILENT, 3: SILENT})
    judgement = judge(RULES, silent, founded(5, 3), known, {operator(2)})
    assert judgement.verdicts == (
        Verdict(operator(2), 0, True, "idle"),
        Verdict(operator(3), 1_000, True, "idle"),
    )


def test_nobody_is_excused_from_a_contradiction():
    found = judge(RULES, measured(3, {}, [convicted(1, 3)]), founded(5, 3), {}, {operator(1)})
    assert found.verdicts == (Verdict(operator(1), 50_000, True, "contradiction"),)


def test_nobody_is_idle_in_jail():
    known = standings(*(standing(number, idle=2, jailed_until=9) for number in range(5)))
    judgement = judged(5, known, {2: SILENT})
    assert judgement.verdicts == ()
    assert judgement.standings[operator(2)].jailed_until == 9


def test_a_contradiction_slashes_and_jails_at_once_for_eight_epochs():
    judgement = judged(5, of_score(range(5)), convictions=[convicted(1, 5)])
    assert judgement.verdicts == (Verdict(operator(1), 50_000, True, "contradiction"),)
    assert judgement.standings[operator(1)].jailed_until == 5 + 2 + 8  # misses 7 to 14


def test_a_contradiction_lowers_the_score_by_the_duty_that_it_betrays():
    judgement = judged(5, of_score(range(5)), convictions=[convicted(1, 5, Slot.REPORT)])
    assert judgement.qualities[operator(1)] == quality(DILIGENT, [Slot.REPORT])
    assert judgement.standings[operator(1)].score == risen(
        SCORE_ONE, judgement.qualities[operator(1)]
    )


def test_an_offence_is_punished_once_and_offences_of_two_epochs_twice():
    several = [convicted(1, 5, Slot.VOTE), convicted(1, 5, Slot.REPORT, 11)]
    assert judged(5, {}, convictions=several).verdicts[0].slash_ppm == 50_000
    several += [convicted(1, 4, Slot.VOTE, 12)]
    assert judged(5, {}, convictions=several).verdicts[0].slash_ppm == 100_000


def test_no_slash_takes_more_than_everything():
    rules = Rules(1_000, slash_contradiction_ppm=700_000)
    several = [convicted(1, epoch) for epoch in (4, 5)]
    assert judged(5, {}, convictions=several, rules=rules).verdicts[0].slash_ppm == 1_000_000


def test_who_has_left_is_punished_too_but_its_score_stays():
    known = of_score([*range(5), 77])
    judgement = judged(5, known, convictions=[convicted(77, 4)])
    assert judgement.verdicts == (Verdict(operator(77), 50_000, True, "contradiction"),)
    assert judgement.standings[operator(77)].score == SCORE_ONE
    assert judgement.standings[operator(77)].jailed_until == 15
    assert operator(77) not in dict(judgement.weights)


def test_a_contradiction_counts_before_idleness():
    known = standings(*(standing(number, idle=2) for number in range(5)))
    judgement = judged(5, known, {1: SILENT}, [convicted(1, 5)])
    assert judgement.verdicts == (Verdict(operator(1), 50_000, True, "contradiction"),)
    assert judgement.standings[operator(1)].jailed_until == 15


def test_a_lighter_sentence_never_shortens_a_heavier_one():
    known = standings(standing(1, jailed_until=40))
    judgement = judged(5, known, convictions=[convicted(1, 5)])
    assert judgement.standings[operator(1)].jailed_until == 40


def test_rewards_go_by_power_times_quality():
    half = {"vote": Tally(25, 50)}
    powers = [100_000, 300_000, 200_000, 200_000, 200_000]
    judgement = judge(RULES, measured(5, {1: half}), founded(5, 5, powers), {})
    weights = dict(judgement.weights)
    assert weights[operator(0)] == 100_000 * SCORE_ONE
    assert weights[operator(1)] == 300_000 * (SCORE_ONE // 2)
    assert [name for name, _ in judgement.weights] == [operator(i) for i in range(5)]


def test_who_is_jailed_earns_nothing_even_while_a_member():
    known = standings(standing(2, jailed_until=9))
    weights = dict(judged(5, known, convictions=[convicted(1, 5)]).weights)
    assert weights[operator(1)] == weights[operator(2)] == 0
    assert weights[operator(0)] > 0


def test_a_weight_fits_into_a_transaction():
    top = founded(1, 5)
    judgement = judge(RULES, Measurement(5, {operator(0): DILIGENT}, ()), top, {})
    assert judgement.weights[0][1] < 2**63


def test_a_measurement_of_another_epoch_is_an_error():
    with pytest.raises(ValueError, match="measured epoch 4"):
        judge(RULES, measured(4), founded(5, 5), {})


def test_a_measurement_of_strangers_is_an_error():
    with pytest.raises(ValueError, match="not members"):
        judge(RULES, measured(5, count=6), founded(5, 5), {})


@given(st.permutations(range(5)), st.lists(st.tuples(st.integers(0, 6), st.integers(3, 5))))
def test_the_order_of_what_comes_in_does_not_matter(order, offences):
    proofs = [convicted(number, epoch) for number, epoch in offences]
    one = measured(5, {2: SILENT}, proofs)
    other = dataclasses.replace(
        one,
        duties={operator(number): one.duties[operator(number)] for number in order},
        convicted=tuple(reversed(one.convicted)),
    )
    known = standings(*(standing(number, idle=number % 3) for number in range(6)))
    shuffled = dict(reversed(known.items()))
    found = judge(RULES, one, founded(5, 5), known)
    again = judge(RULES, other, founded(5, 5), shuffled)
    assert found == again
    assert list(found.standings) == sorted(found.standings) == list(again.standings)


@pytest.mark.parametrize(
    "wrong",
    [
        {"stake_min": 0},
        {"slash_contradiction_ppm": 1_000_001},
        {"slash_idle_ppm": 60_000},
        {"jail_idle_epochs": 0},
        {"idle_epochs_max": 0},
        {"grace_closings": -1},
    ],
)
def test_rules_that_no_network_can_mean_are_an_error(wrong):
    with pytest.raises(ValueError, match=r"."):
        Rules(**({"stake_min": 1} | wrong))


def test_who_has_just_entered_and_does_not_vote_is_jailed_at_once():
    entered = elected(founded(5, 4), of_score(range(5)), list(map(candidate, range(6))))
    silent = measured(5, {5: SILENT, 3: SILENT}, count=6)
    judgement = judge(RULES, silent, entered.set, entered.standings)
    assert judgement.verdicts == (Verdict(operator(5), 1_000, True, "idle"),)
    assert judgement.standings[operator(3)].idle == 1, "a founder has three epochs"
