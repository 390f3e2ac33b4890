"""The limits that count in days: validators that censor others cannot take over quickly."""

import pytest

from outcry.consensus import Slot
from outcry.consensus.participation import CHANGE_POWER_MAX, POWER_TOTAL, Conviction, Rules
from tests.consensus.participation.network import EPOCH_MS, SHIRKING, SILENT, Network
from tests.consensus.participation.registry import STAKE, candidate, key, numbers, operator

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


# ---- the limit of change ----------------------------------------------------------------------


def register(network, newcomers, stake=STAKE):
    network.candidates |= {operator(number): candidate(number, stake) for number in newcomers}


def sizes(network):
    return [len(election.set.members) for election in network.elections]


def test_one_large_entrant_enters_in_a_day():
    network = network_of(4)
    register(network, (4, 5))
    network.run(DAY + 1)
    assert sizes(network) == [5] * DAY + [6]
    assert "limit of change is used up" in network.elections[1].reasons[operator(5)]


@pytest.mark.parametrize("count", [7, 16, 32])
def test_outsiders_with_larger_stakes_gain_a_twelfth_of_the_power_in_a_day(count):
    network, outsiders = network_of(count), range(100, 110)
    register(network, outsiders, 2 * STAKE)
    for epochs in range(2 * DAY):
        network.run(1)
        gained = sum(network.power(number, network.epoch + 1) for number in outsiders)
        assert 0 < gained <= CHANGE_POWER_MAX * (1 + epochs / DAY)


def test_moving_scores_do_not_delay_an_entrant():
    network = network_of(5)
    network.duties = {operator(0): SHIRKING}
    network.run(2)
    register(network, [5])
    network.run(1)
    assert all(election.moved for election in network.elections)
    assert sizes(network) == [5, 5, 6]


def test_a_higher_minimum_stake_removes_one_member_a_day_after_a_day_of_grace():
    network = network_of(7)
    network.rules = Rules(stake_min=STAKE)
    for number in range(4, 7):
        network.change(number, stake=STAKE - 1)
    network.run(2 * DAY + 1)
    assert sizes(network) == [7] * DAY + [6] * DAY + [5]
    assert f"the last of {DAY} more closings" in network.elections[0].reasons[operator(6)]


def test_members_leave_and_rotate_keys_while_the_limit_is_used_up():
    network = network_of(5)
    register(network, (5, 6))
    network.run(1)
    network.change(0, leaving=True)
    network.change(1, consensus=key(99))
    network.run(1)
    elected = network.elections[-1].set
    assert numbers(elected) == {1, 2, 3, 4} | (numbers(network.elections[0].set) & {5, 6})
    assert elected.member(operator(1)).consensus == key(99)


def test_if_all_members_leave_a_candidate_enters_although_the_limit_is_used_up():
    network = network_of(2)
    register(network, [2])
    network.run(1)
    register(network, [3])
    for number in range(3):
        network.change(number, leaving=True)
    network.run(1)
    assert numbers(network.elections[-1].set) == {3}


def test_half_of_the_power_cannot_shorten_the_day_with_false_clocks():
    network = network_of(5)
    register(network, (5, 6))
    network.run(1)
    network.ahead_ms = dict.fromkeys(range(3), WEEK * EPOCH_MS)
    network.run(DAY - 1)
    assert sizes(network) == [6] * DAY
