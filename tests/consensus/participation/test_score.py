"""The quality of an epoch is a geometric mean of duties; the score follows it."""

from decimal import Decimal, localcontext

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.consensus.evidence import Slot
from outcry.consensus.participation import (
    DUTY_WEIGHTS,
    SCORE_ONE,
    SCORE_START,
    Tally,
    quality,
    risen,
)
from outcry.consensus.participation.weights import duty_of_slot
from tests.consensus.participation.registry import scores

FLOOR = SCORE_ONE // 100
tallies = st.integers(0, 5_000).flatmap(
    lambda chances: st.integers(0, chances).map(lambda hits: Tally(hits, chances))
)
duties = st.dictionaries(st.sampled_from(list(DUTY_WEIGHTS)), tallies)


def true_quality(done):
    """The formula of `quality`, in fifty digits."""
    with localcontext(prec=50):
        total = weights = Decimal(0)
        for name, tally in done.items():
            if not tally.chances:
                continue
            share = Decimal(tally.hits) / tally.chances
            if name == "propose":
                share = Decimal(tally.hits + 1) / (tally.chances + 2)
            if name == "store":
                share = Decimal(tally.hits + 1) / (tally.chances + 1)
            total += DUTY_WEIGHTS[name] * max(share, Decimal("0.01")).ln()
            weights += DUTY_WEIGHTS[name]
        return (total / weights).exp() if weights else Decimal(1)


@given(duties)
def test_quality_is_the_formula_within_a_ten_millionth(done):
    found = quality(done)
    assert (
        abs(found - true_quality(done) * SCORE_ONE) <= 101
    )  # one part of the smallest share is that much
    assert FLOOR <= found <= SCORE_ONE


def test_the_weights_are_those_of_the_protocol():
    assert dict(DUTY_WEIGHTS) == {
        "vote": 30, "propose": 20, "report": 20, "open": 15, "store": 10, "oracle": 5,
    }  # fmt: skip


def test_one_duty_cannot_buy_back_another():
    half = quality({"vote": Tally(0, 100), "report": Tally(100, 100)})
    assert half == pytest.approx(SCORE_ONE * 0.01**0.6, abs=2)
    assert half < SCORE_ONE // 10, "a sum would give two fifths"


def test_perfect_duties_give_one_and_nothing_done_gives_the_floor():
    assert quality({"vote": Tally(7, 7), "report": Tally(3, 3)}) == SCORE_ONE
    assert quality({"vote": Tally(0, 7), "report": Tally(0, 3)}) == FLOOR


def test_duties_without_a_chance_give_their_weight_to_the_others():
    alone = quality({"vote": Tally(1, 2)})
    assert alone == SCORE_ONE // 2
    assert quality({"vote": Tally(1, 2), "open": Tally(0, 0), "propose": Tally(0, 0)}) == alone
    assert quality({}) == quality({"vote": Tally(0, 0)}) == SCORE_ONE


@pytest.mark.parametrize(("hits", "chances", "share"), [(0, 1, 3), (1, 1, 3 / 2), (9, 10, 12 / 10)])
def test_proposals_are_beta_smoothed(hits, chances, share):
    assert quality({"propose": Tally(hits, chances)}) == SCORE_ONE * (hits + 1) // (chances + 2)
    assert quality({"propose": Tally(hits, chances)}) == pytest.approx(SCORE_ONE / share, abs=1)


def test_other_duties_are_not_smoothed():
    assert quality({"vote": Tally(1, 1)}) == SCORE_ONE
    assert quality({"report": Tally(0, 1)}) == FLOOR


@given(duties, st.sampled_from(list(DUTY_WEIGHTS)))
def test_one_more_hit_never_lowers_the_quality(done, name):
    tally = done.get(name, Tally(0, 0))
    if tally.hits < tally.chances:
        assert quality(done | {name: Tally(tally.hits + 1, tally.chances)}) >= quality(done)


@pytest.mark.parametrize(
    ("slot", "duty"),
    [
        (Slot.REPORT, "report"),
        (Slot.PROPOSAL, "propose"),
        (Slot.VOTE, "vote"),
        (Slot.TIMEOUT, "vote"),
        (Slot.CHECKPOINT, "vote"),
    ],
)
def test_a_contradiction_undoes_the_duty_that_it_betrays(slot, duty):
    perfect = {name: Tally(1_000, 1_000) for name in ("vote", "propose", "report")}
    undone = perfect | {duty: Tally(0, 10**9)}  # so many that smoothing does not show
    assert duty_of_slot(slot) == duty
    assert quality(perfect, [slot]) == pytest.approx(quality(undone), abs=2)
    assert quality(perfect, [slot]) < quality(perfect) // 2


def test_a_contradiction_counts_without_a_chance_too():
    assert quality({}, [Slot.REPORT]) == FLOOR


@pytest.mark.parametrize("tally", [Tally(2, 1), Tally(-1, 1)])
def test_a_tally_of_more_than_there_was_is_an_error(tally):
    with pytest.raises(ValueError, match="chances of vote"):
        quality({"vote": tally})


def test_an_unknown_duty_is_an_error():
    with pytest.raises(ValueError, match="no weight for"):
        quality({"dance": Tally(1, 1)})


def test_a_score_rises_by_a_tenth_and_falls_by_half_of_the_way():
    assert risen(SCORE_START, SCORE_ONE) == 550_000_000
    assert risen(SCORE_ONE, FLOOR) == 505_000_000


@given(scores, scores)
def test_a_score_moves_towards_the_quality_and_never_past_it(score, measured):
    after = risen(score, measured)
    assert min(score, measured) <= after <= max(score, measured)
    assert (after == score) == (score == measured), "it arrives: a step is at least one part"


def test_a_shirker_is_at_the_floor_of_its_power_within_five_epochs():
    score = SCORE_ONE
    for _ in range(5):
        score = risen(score, FLOOR)
    assert score == 40_937_500
    for _ in range(30):
        score = risen(score, FLOOR)
    assert score == FLOOR


def test_a_diligent_newcomer_arrives_at_one():
    score = SCORE_START
    for _ in range(200):
        score = risen(score, SCORE_ONE)
    assert score == SCORE_ONE
