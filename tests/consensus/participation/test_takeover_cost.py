"""The estimated cost of a third of the power agrees with what elections give."""

import pytest

from outcry.consensus.participation import POWER_TOTAL
from outcry.consensus.participation.takeover import cheapest_third, cheapest_third_by_ballots
from tests.consensus.participation import registry
from tests.consensus.participation.electorate import OWNER, Electorate, ballot, informed
from tests.consensus.participation.registry import FULL, RULES, STAKE, candidate

EPOCHS = 16  # until the powers have settled


def share_of_outsider(members, validators, each):
    """The part of the power that so many perfect validators with `each` stake reach."""
    everybody = [*members, *[(each, FULL)] * validators]
    candidates = [candidate(number, stake) for number, (stake, _) in enumerate(everybody)]
    known = registry.standings(
        *(registry.standing(number, score) for number, (_, score) in enumerate(everybody))
    )
    found = registry.founded(len(members))
    for _ in range(EPOCHS):
        found = registry.elected(found, known, candidates).set
    return 1 - sum(registry.power(found, number) for number in range(len(members))) / POWER_TOTAL


@pytest.mark.parametrize("count", [3, 5, 8, 16, 25, 32])
@pytest.mark.parametrize("score", [FULL, FULL // 2])
def test_the_estimate_buys_a_third_and_a_little_less_does_not(count, score):
    members = [(STAKE + 1_000 * number, score) for number in range(count)]
    stake, validators = cheapest_third(RULES, members)
    each = stake // validators
    assert share_of_outsider(members, validators, each * 1_001 // 1_000) > 1 / 3
    assert share_of_outsider(members, validators, each * 99 // 100) < 1 / 3


def test_against_members_without_stakes_the_minimum_suffices():
    assert cheapest_third(RULES, [(0, FULL)] * 4) == (2 * RULES.stake_min, 2)


HABITS = {
    "one founder": {0: ballot([0])},
    "free seats": {one: ballot([one]) for one in range(5)},
    "no ballots": {one: ballot([one, *range(5)]) for one in range(40)},
    "capped voters": {one: ballot([one, 0, 1]) for one in range(100)},
    "informed": informed(40, range(20)),
    "only themselves": {one: ballot([one]) for one in range(40)},
}


@pytest.mark.long
@pytest.mark.parametrize("habit", HABITS)
def test_under_ballots_the_estimate_buys_a_third_and_no_split_of_less_does(habit):
    def settled():
        world = Electorate(min(16, len(HABITS[habit])), 16, HABITS[habit])
        world.settle()
        return world

    def share(stake, validators):
        world, own = settled(), range(OWNER, OWNER + validators)
        world.ballots = world.ballots | {one: ballot([one], stake // validators) for one in own}
        world.settle()
        return world.owner_share

    stake, validators = cheapest_third_by_ballots(RULES, *settled().poll())
    assert share(stake * 1_001 // 1_000, validators) > 1 / 3
    assert max(share(stake * 98 // 100, count) for count in range(1, 17)) < 1 / 3


def test_without_any_ballot_the_minimum_suffices():
    assert cheapest_third_by_ballots(RULES, [], [], (), 16) == (RULES.stake_min, 1)


def test_a_ballot_whose_choices_have_all_left_backs_nobody():
    def cost(choices):
        return cheapest_third_by_ballots(RULES, [voter, ballot(choices)], voter.choices, (), 4)

    voter = ballot([0])
    assert cost([]) == cost([1])
