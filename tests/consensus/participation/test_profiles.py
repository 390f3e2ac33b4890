"""What becomes of kinds of validators over many epochs."""

import itertools

import pytest

from outcry.consensus.evidence import Slot
from outcry.consensus.participation import POWER_TOTAL, Conviction
from outcry.primitives.election.scores import weight_of
from tests.consensus.participation.network import SHIRKING, SILENT, Network
from tests.consensus.participation.registry import FULL, RULES, STAKE, candidate, numbers, operator


def network(founders, *others):
    return Network(founders, [*(candidate(number) for number in range(founders)), *others])


def test_a_diligent_newcomer_has_nine_tenths_of_the_median_within_forty_epochs():
    net = network(16)
    net.run(60)
    net.candidates[operator(16)] = candidate(16)
    net.run(40)
    assert net.power(16) * 10 >= net.median_power() * 9
    before = next(e for e in range(1, 200) if 16 in numbers(net.sets[e]))
    assert net.power(16, before) * 2 <= net.power(0, before), "it began with less than half"


def test_fifty_sybils_of_minimum_stake_get_no_more_power_than_their_stakes_have():
    sybils = [candidate(100 + number, RULES.stake_min) for number in range(50)]
    net = network(7, *sybils)
    net.run(50)
    share = 50 * RULES.stake_min / (7 * STAKE)
    assert sum(map(net.power, range(7))) > (1 - share) * POWER_TOTAL


def test_a_quarter_that_shirks_is_at_the_floor_of_its_power_within_five_epochs():
    net = network(16)
    net.run(40)
    for number in range(4):
        net.duties[operator(number)] = SHIRKING
    net.run(6)
    floor = weight_of(STAKE, 0) / weight_of(STAKE, FULL)
    assert net.score(0) < FULL // 20
    assert net.power(0, net.epoch + 1) / net.power(10, net.epoch + 1) < floor + 0.02
    assert numbers(net.sets[net.epoch]) == set(range(16)), "for its score alone nobody is out"


def test_a_quarter_that_stops_is_jailed_after_three_epochs_and_out_of_the_set():
    net = network(16)
    net.run(10)
    for number in range(4):
        net.duties[operator(number)] = SILENT
    stopped = net.epoch
    net.run(3)
    assert [epoch for epoch, _ in net.verdicts] == [stopped + 3] * 4
    assert numbers(net.sets[stopped + 3]) == set(range(16))
    assert numbers(net.sets[stopped + 4]) == set(range(4, 16))
    assert sum(net.sets[stopped + 4].powers()) == POWER_TOTAL
    net.run(6)
    assert len(net.verdicts) == 4, "nobody is punished for silence in jail"


def test_a_stopped_validator_that_asks_is_back_after_missing_one_set():
    net = network(5)
    net.run(5)
    net.duties[operator(2)] = SILENT
    stopped = net.epoch
    net.run(3)
    del net.duties[operator(2)]
    net.change(2, unjail=True)
    net.run(4)
    present = [2 in numbers(net.sets[epoch]) for epoch in range(stopped, net.epoch + 1)]
    assert present == [True, True, True, True, False, True, True, True]
    assert net.sets[stopped + 5].member(operator(2)).since == stopped + 5


def test_an_equivocator_is_out_of_eight_sets_however_early_it_asks():
    net = network(7)
    net.run(5)
    net.change(3, unjail=True)
    offence = net.epoch
    net.convicted = [Conviction(operator(3), offence, Slot.VOTE, 100)]
    net.run(15)
    absent = [epoch for epoch in range(1, net.epoch) if 3 not in numbers(net.sets[epoch])]
    assert absent == list(range(offence + 2, offence + 2 + 8))
    assert [(epoch, item.reason) for epoch, item in net.verdicts] == [
        (offence + 1, "contradiction")
    ]
    assert net.candidates[operator(3)].stake == STAKE * 95 // 100


def test_an_outsider_that_enters_one_validator_an_epoch_needs_many_epochs_for_a_third():
    net = network(7, *(candidate(20 + number, STAKE + number) for number in range(25)))
    shares = [0]
    for _ in range(30):
        net.run(1)
        shares.append(sum(net.power(20 + number) for number in range(25)))
    steps = [after - before for before, after in itertools.pairwise(shares)]
    assert max(steps) <= POWER_TOTAL // 12
    assert next(i for i, share in enumerate(shares) if 3 * share > POWER_TOTAL) >= 5
    assert net.power(0) > 0


@pytest.mark.parametrize("count", [5, 7, 16, 32])
def test_a_set_of_equals_stays_equal_for_ever(count):
    net = network(count)
    net.run(30)
    powers = net.sets[net.epoch].powers()
    assert max(powers) - min(powers) <= 1
    assert all(election.moved <= 1 for election in net.elections)
