"""The meter counts the loops that an action runs, in the states of the benchmark of work."""

import pytest

from benchmarks.work import full_registers, large_states
from benchmarks.work.survey import time_history, time_populated_history
from benchmarks.work.world import PRICE, LargeWorld
from tests.all_features.scenario import TOPICS
from tests.exchange.world import buy, sell
from tests.sizes import sample

ACTIONS_WITH_LOOPS = [
    (large_states.deep_book, {"Together"}),
    (large_states.many_markets, {"CancelAll", "Fence", "CloseAccount", "Suspend"}),
    (large_states.many_tokens, {"ProposeToken", "ListPerpetual", "CloseAccount"}),
    (large_states.many_positions, {"FundReward", "CloseAccount"}),
    (large_states.margined_orders, {"Place", "Reduce", "SetLeverage", "RemoveMargin"}),
    (large_states.private_notes, {"Bid"}),
    (large_states.full_shop, {"Lease", "BidForPlacement"}),
    (large_states.many_rewards, {"Together", "Collect"}),
    (full_registers.many_listings, {"Delist", "CloseAccount"}),
    (large_states.many_outcomes, {"PlaceOutcome", "CancelOutcome", "VoidFeeds"}),
]


def test_the_long_leaf_of_a_maker_is_work_for_which_the_taker_does_not_pay():
    world, costs = LargeWorld(1), []
    meter, maker = world.exchange.engine.meter, world.owner()
    for keys in range(0), range(1, 32):
        world.run(*(world.authorization(maker, number) for number in keys))
        world.build(maker, [sell(PRICE, 1)] * 2)
        work, prepaid = meter.work, meter.prepaid
        world.build(world.operators[0], [buy(PRICE, 2)])
        costs.append((meter.work - work, meter.prepaid - prepaid))
    assert [long - short for short, long in zip(*costs, strict=True)] == [8, 8]


@pytest.mark.long
@pytest.mark.parametrize(("state", "kinds"), sample(ACTIONS_WITH_LOOPS, 4))
def test_actions_with_loops_count_more_work_in_a_larger_state(state, kinds):
    pairs = zip(state(LargeWorld(0.05)), state(LargeWorld(0.6)), strict=True)
    assert {small.kind for small, large in pairs if large.work > small.work} >= kinds


@pytest.mark.long
def test_a_history_continues_the_populated_state():
    samples = time_populated_history(TOPICS.index("shop"), blocks=100, share=0.05)
    assert {"Place", "BuyItem"} <= {one.kind for one in samples if not one.is_refused}


@pytest.mark.long
@pytest.mark.parametrize("topic", sample(TOPICS, 4))
def test_a_restored_replica_counts_the_same_work_for_each_envelope(topic):
    samples = time_history(TOPICS.index(topic), blocks=100)  # which compares the replicas
    assert {one.is_refused for one in samples} == {False, True}
