"""The benchmark of work measures what it says, and the meter counts the loops that it runs."""

import pytest

from benchmarks.work import actions, large_states
from benchmarks.work.survey import time_history
from benchmarks.work.timing import Sample
from benchmarks.work.world import LargeWorld
from tests.all_features.scenario import TOPICS

FOUND = [
    ("deep", Sample("Place", False, 1, 2e-6, 1)),
    ("deep", Sample("Place", True, 1, 12e-6, 2)),
    (actions.SURVEY, Sample("Pay", False, 1, 3e-6, 2)),
]


def test_the_table_has_the_worst_envelope_of_each_kind_and_their_spread():
    place, pay, spread = actions.rows_of(FOUND, 0.5)
    assert (place.name, pay.name) == ("Place, refused: deep", "Pay: random history")
    assert (place.ratio, pay.ratio, spread.ours) == pytest.approx((12, 3, 4))


def test_kinds_that_were_not_measured_are_named():
    notes = actions.gaps(FOUND)
    assert [" Pay," in note for note in notes] == [False, True, True]
    assert all(" Cancel," in note and " Place," not in note for note in notes)


@pytest.mark.long
@pytest.mark.parametrize(
    ("state", "kinds"),
    [
        (large_states.deep_book, {"Together"}),
        (large_states.many_markets, {"CancelAll", "Fence", "CloseAccount", "Suspend"}),
        (large_states.many_tokens, {"ProposeToken", "ListPerpetual", "CloseAccount"}),
        (large_states.many_positions, {"FundReward", "CloseAccount"}),
        (large_states.margined_orders, {"Place", "Reduce", "SetLeverage", "RemoveMargin"}),
        (large_states.private_notes, {"Bid"}),
        (large_states.full_shop, {"Lease", "BidForPlacement"}),
    ],
)
def test_actions_with_loops_count_more_work_in_a_larger_state(state, kinds):
    pairs = zip(state(LargeWorld(0.05)), state(LargeWorld(0.6)), strict=True)
    assert {small.kind for small, large in pairs if large.work > small.work} >= kinds


@pytest.mark.long
def test_every_large_state_can_be_built_at_its_full_size():
    assert {state for state, _ in actions.in_large_states()} == large_states.STATES.keys()


@pytest.mark.long
@pytest.mark.parametrize("topic", TOPICS)
def test_a_restored_replica_counts_the_same_work_for_each_envelope(topic):
    samples = time_history(TOPICS.index(topic), blocks=100)  # which compares the replicas
    assert {sample.is_refused for sample in samples} == {False, True}
