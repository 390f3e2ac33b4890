"""The set follows the ballots over repeated elections, each of which `Electorate` checks."""

from random import Random

import pytest

from outcry.consensus.participation import POWER_TOTAL, SCORE_ONE
from outcry.consensus.participation.seats import capped_shares
from tests.consensus.participation import registry
from tests.consensus.participation.electorate import OWNER, Electorate, ballot, informed, owned
from tests.consensus.participation.figures import owner_shares
from tests.consensus.participation.registry import STAKE, operator
from tests.sizes import sized


def for_themselves(numbers):
    return {one: ballot([one]) for one in numbers}


def disturb(world, rng):
    """Change ballots, seats and candidates at random, with extreme weights."""
    for one in rng.sample(range(20), rng.choice([0, 1, 3, 20])):
        weight = rng.choice([1, STAKE, STAKE, rng.randint(1, 30 * STAKE)])
        world.ballots[one] = ballot(rng.sample(range(20), rng.choice([1, 1, 3, 16])), weight)
    if rng.random() < 0.1:
        world.ballots = {one: ballot([one], 2**62) for one in range(rng.randrange(3))}
    if rng.random() < 0.2:
        world.seats = rng.randint(4, 16)
    world.silent = set(rng.sample(range(20), rng.choice([0, 0, 1, 8])))
    changes = [{}, {"leaving": True}, {"stake": 0}, {"unjail": True}, {"unjail": True}]
    world.changes[rng.randrange(20)] = rng.choice(changes)


@pytest.mark.parametrize(
    "seeds", [range(8), pytest.param(range(8, sized(12, 120)), marks=pytest.mark.long)]
)
def test_any_history_keeps_the_limits_and_then_converges(seeds):
    for seed in seeds:
        rng = Random(seed)
        world = Electorate(rng.randint(1, 12), 12, for_themselves(range(20)))
        for _ in range(25):
            disturb(world, rng)
            chances = ("may_change", "is_agreed", "is_counted")
            world.step(**{name: rng.random() < 0.8 for name in chances})
        world.silent, world.changes = set(), {one: {"unjail": True} for one in range(20)}
        world.ballots[20] = ballot([20])
        world.settle()
        assert len(world.members) <= world.seats, seed


def test_the_set_shrinks_with_its_seats_and_waiting_winners_delay_only_the_last_exits():
    honest = informed(40, range(20))
    world = Electorate(20, 8, honest)
    for turn in range(30):
        world.ballots = honest | owned(honest, 0.2, 1, first=OWNER + turn)
        world.step()
    assert len(world.members) <= 10
    world.settle()
    assert len(world.members) == 8


def test_small_changes_of_weights_move_no_seat():
    world, rng = Electorate(16, 16, {}), Random(1)
    for _ in range(20):
        world.ballots = {one: ballot([one], rng.randint(950, 1_000)) for one in range(40)}
        world.step()
        assert world.members == set(range(16))


def test_a_full_set_keeps_its_seats_before_and_after_the_first_count():
    world = Electorate(32, 32, {one: ballot([one, *range(5)]) for one in reversed(range(60))})
    before = world.powers
    world.step(is_counted=False)
    assert world.powers == before
    for _ in range(10):
        world.step()
        assert world.members == set(range(32))


@pytest.mark.parametrize(("names", "seated"), [(22, 0), (18, 18)])
def test_stake_without_a_seat_defends_against_slightly_larger_stakes(names, seated):
    ballots = {one: ballot([one, *range(5)], 1_000) for one in range(234)}
    ballots |= {OWNER + one: ballot([OWNER + one], 22_022 // names) for one in range(names)}
    world = Electorate(32, 32, ballots)
    assert world.settle() < 0.086 * 1.15
    assert sum(one >= OWNER for one in world.members) == seated


@pytest.mark.long
@pytest.mark.parametrize("split", sized([10], [1, 10]))
def test_an_owner_gains_little_while_seats_change_hands(split):
    found = owner_shares(0.3, (split, 16), seats=32, validators=100, known=40)
    assert found.pop("all move") < 0.5
    assert 0.25 < min(found.values()) <= max(found.values()) < 0.3 * 1.15


def test_the_power_of_a_loser_passes_to_its_successor_and_to_nobody_else():
    world = Electorate(5, 5, for_themselves(range(1, 6)))
    election = world.step()
    assert world.powers == dict.fromkeys(range(1, 6), POWER_TOTAL // 5)
    assert election.reasons[operator(0)] == "the ballots do not elect it"
    assert election.reasons[operator(5)] == "all of its power"


def test_a_lone_loser_stays_until_its_successor_has_voted():
    world = Electorate(1, 4, for_themselves([1]))
    world.silent = {1}
    for _ in range(6):
        world.step()
        assert 3 * world.powers[0] > 2 * POWER_TOTAL
    world.silent, world.changes = set(), {1: {"unjail": True}}
    world.settle()
    assert world.members == {1}


def test_a_jailed_voter_is_replaced_and_returns_on_request():
    world = Electorate(8, 8, for_themselves(range(8)) | {8: ballot([8], STAKE // 2)})
    world.silent = {0}
    for _ in range(8):
        world.step()
    assert world.members == set(range(1, 9))
    world.silent, world.changes = set(), {0: {"unjail": True}}
    world.settle()
    assert world.members == set(range(8))


def test_sets_that_are_not_agreed_on_do_not_add_up():
    world = Electorate(5, 16, for_themselves(range(16)))
    elected = [world.step(is_agreed=False).set for _ in range(6)]
    assert {len(registry.numbers(one)) for one in elected} == {7}
    world.settle()
    assert world.members == set(range(16))


@pytest.mark.parametrize(
    ("backing", "powers"),
    [
        ([28, 18, 18, 18, 18], [24, 19, 19, 19, 19]),
        ([34, 22, 22, 22], [30, 23.33, 23.33, 23.33]),
        ([60, 10, 10, 10, 10], [56, 11, 11, 11, 11]),
        ([55, 10, 10, 10, 10], [56, 11, 11, 11, 11]),
        ([40, 10, 10, 10, 10], [50, 12.5, 12.5, 12.5, 12.5]),
        ([80, 10, 10], [80, 10, 10]),
    ],
)
def test_the_cap_yields_before_it_lifts_anybody_by_more_than_a_tenth(backing, powers):
    found = capped_shares({operator(at): SCORE_ONE * one // 100 for at, one in enumerate(backing)})
    percents = [100 * power / POWER_TOTAL for _, power in sorted(found.items())]
    assert percents == pytest.approx(powers, abs=0.01)
