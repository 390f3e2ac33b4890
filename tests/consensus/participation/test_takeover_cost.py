"""The estimated cost of a third of the power agrees with what elections give."""

from copy import deepcopy

import pytest

from outcry.consensus.participation.takeover import cheapest_third
from tests.consensus.participation.electorate import OWNER, Electorate, ballot, informed
from tests.consensus.participation.registry import RULES
from tests.sizes import sample

HABITS = {
    "one founder": {0: ballot([0])},
    "free seats": {one: ballot([one]) for one in range(5)},
    "no ballots": {one: ballot([one, *range(5)]) for one in range(40)},
    "capped voters": {one: ballot([one, 0, 1]) for one in range(100)},
    "informed": informed(40, range(20)),
    "only themselves": {one: ballot([one]) for one in range(40)},
}


@pytest.mark.long
@pytest.mark.parametrize("habit", sample(HABITS, 2))
def test_the_estimate_buys_a_third_and_no_split_of_less_does(habit):
    settled = Electorate(min(16, len(HABITS[habit])), 16, HABITS[habit])
    settled.settle()

    def share(stake, validators):
        world, own = deepcopy(settled), range(OWNER, OWNER + validators)
        world.ballots = world.ballots | {one: ballot([one], stake // validators) for one in own}
        world.settle()
        return world.owner_share

    stake, validators = cheapest_third(RULES, *settled.poll())
    assert share(stake * 1_001 // 1_000, validators) > 1 / 3
    assert max(share(stake * 98 // 100, count) for count in range(1, 17)) < 1 / 3


def test_without_any_ballot_the_minimum_suffices():
    assert cheapest_third(RULES, [], [], (), 16) == (RULES.stake_min, 1)


def test_a_ballot_whose_choices_have_all_left_backs_nobody():
    def cost(choices):
        return cheapest_third(RULES, [voter, ballot(choices)], voter.choices, (), 4)

    voter = ballot([0])
    assert cost([]) == cost([1])
