"""The limits that count in days: validators that censor others cannot take over quickly."""

import pytest

from outcry.consensus import Slot
from outcry.consensus.participation import POWER_TOTAL, Conviction
from tests.consensus.participation.network import EPOCH_MS, SILENT, Network
from tests.consensus.participation.registry import STAKE, candidate, numbers, operator

DAY = 4  # epochs
WEEK = 7 * DAY


def network_of(count, silent=()):
    network = Network(count, map(candidate, range(count)), day_ms=DAY * EPOCH_MS)
    network.duties = {operator(number): SILENT for number in silent}
    return network


def jail_epochs(network):
    return [epoch for epoch, verdict in network.verdicts if verdict.reason == "idle"]


def censor(network, cartel, epochs):
    """Let the first members censor the last one in turn; return their largest share of power."""
    shares = []
    for _ in range(epochs):
        network.duties = {operator(max(numbers(network.sets[network.epoch]))): SILENT}
        network.run(1)
        shares.append(sum(map(network.power, range(cartel))) / POWER_TOTAL)
    return max(shares)


def test_without_a_day_two_of_five_take_over_within_epochs():
    assert censor(Network(5, map(candidate, range(5))), 2, 12) > 2 / 3


@pytest.mark.parametrize(("count", "cartel"), [(5, 2), (7, 3), (16, 6)])
def test_a_third_that_censors_stays_below_two_thirds_for_a_week(count, cartel):
    assert censor(network_of(count), cartel, WEEK) < 0.6


def test_one_large_member_is_jailed_in_seven_days():
    network = network_of(7, silent=(5, 6))
    network.run(WEEK + 5)
    assert jail_epochs(network) == [4, 4 + WEEK]


def test_small_members_are_jailed_up_to_a_twelfth_of_the_power():
    network = network_of(30, silent=range(5))
    network.run(8)
    assert jail_epochs(network) == [4, 4]


def test_the_member_that_has_been_silent_longest_is_jailed_first():
    network = network_of(10, silent=(8, 9))
    network.run(5)
    network.duties[operator(0)] = SILENT
    network.run(WEEK)
    assert [verdict.operator for _, verdict in network.verdicts] == [operator(8), operator(9)]


def test_silence_costs_no_stake():
    network = network_of(5, silent=(4,))
    network.run(5)
    assert (network.power(4), network.candidates[operator(4)].stake) == (0, STAKE)


def test_a_silent_member_that_is_not_jailed_keeps_its_power_and_earns_nothing():
    network = network_of(7)
    network.run(40)
    network.duties = {operator(5): SILENT, operator(6): SILENT}
    network.run(12)
    assert network.power(6) == pytest.approx(network.power(0), rel=0.01)
    assert dict(network.judgement.weights)[operator(6)] == 0


def test_a_released_member_cannot_be_jailed_again_within_the_week():
    network = network_of(5, silent=(4,))
    network.change(4, unjail=True)
    network.run(WEEK)
    assert jail_epochs(network) == [4]
    assert network.power(4)


def test_jail_for_a_contradiction_is_outside_the_limit():
    network = network_of(7, silent=(5, 6))
    network.run(2)
    for convicted in (5, 4):
        network.convicted = [Conviction(operator(convicted), network.epoch, Slot.VOTE, 1)]
        network.run(1)
    assert numbers(network.elections[-1].set) == {0, 1, 2, 3}


def test_half_of_the_power_cannot_shorten_the_week_with_false_clocks():
    network = network_of(7, silent=(5, 6))
    network.run(5)
    network.ahead_ms = dict.fromkeys(range(3), 2 * WEEK * EPOCH_MS)
    network.run(5)
    assert jail_epochs(network) == [4]
