"""Pay follows stake and quality, and nothing else."""

from random import Random

import pytest

from outcry.exchange.types.genesis import PPM
from outcry.features.staking.rules import payouts
from outcry.features.staking.types.actions import TopUp
from outcry.features.staking.types.ballots import SetBallot
from outcry.features.staking.types.delegation import Delegate, SetCommission
from outcry.primitives.election.scores import SCORE_ONE
from tests.exchange.staking.elected_world import (
    DAY_MS,
    FEES,
    FOUNDERS,
    RESERVE,
    STAKE,
    ElectedWorld,
)
from tests.exchange.world import BASE, QUOTE
from tests.sizes import sized

FOR_STAKE = 0.95 * FEES


def about(units):
    return pytest.approx(units, abs=3)


def test_the_33rd_validator_earns_as_much_as_a_voter_but_for_its_commission():
    world = ElectedWorld()
    *elected, last = world.attesters(*[STAKE] * 29)
    assert world.registry.elected == {*FOUNDERS, *elected}
    world.voters += elected
    world.begin()
    paid = world.epoch()
    assert paid[last] == about(FOR_STAKE / 33)
    assert paid[elected[0]] == about(FOR_STAKE / 33 + 0.05 * FEES / 32)


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(sized(2, 6)))
def test_a_stake_earns_the_same_whole_split_or_delegated_to_its_own_validator(seed):
    rng, world = Random(seed), ElectedWorld()
    parts = [rng.randint(STAKE, 5 * STAKE) for _ in range(rng.randint(2, 15))]
    whole, operator, *split = world.attesters(sum(parts), STAKE, *parts)
    (second,) = world.owners(1)
    world.do(second, Delegate(operator, sum(parts) - STAKE))
    world.do(operator, SetCommission(rng.randrange(100_000)))
    world.begin()
    world.epoch()
    for token in BASE, QUOTE:
        assert world.earned[whole, token] > 0
        for owner in split, (operator, second):
            earned = sum(world.earned[one, token] for one in owner)
            assert earned == pytest.approx(world.earned[whole, token], rel=0.001)


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(sized(2, 6)))
def test_censoring_answers_and_votes_gains_nothing(seed):
    def earned(*, is_censored):
        rng, world = Random(seed), ElectedWorld()
        attesters = world.attesters(*(rng.randint(STAKE, 9 * STAKE) for _ in range(3)))
        silent = rng.sample(attesters, rng.randint(1, 2)) if is_censored else ()
        qualities = {FOUNDERS[0]: rng.randrange(SCORE_ONE)} if is_censored else {}
        paid = world.epoch(silent=silent, qualities=qualities) + world.epoch()
        assert paid.total() + world.wallet(RESERVE, QUOTE)[0] == about(2 * FEES)
        return paid

    fair, censored = earned(is_censored=False), earned(is_censored=True)
    assert all(censored[one] <= fair[one] + 2 for one in fair)  # a unit of rounding in each epoch
    assert all(censored[one] < fair[one] for one in FOUNDERS)


def test_a_validator_earns_nothing_in_jail_or_if_it_backs_no_voter():
    world = ElectedWorld(seats=4)
    idle, jailed, other = world.attesters(STAKE, STAKE, STAKE)
    world.do(idle, SetBallot([other]))
    assert world.epoch(jailed=[jailed]).keys() == {other, *FOUNDERS}


def test_stake_earns_only_for_whole_epochs():
    world = ElectedWorld()
    (late, other), (delegator,) = world.attesters(STAKE, STAKE), world.owners(1)
    world.do(late, TopUp(STAKE))
    world.do(delegator, Delegate(FOUNDERS[0], STAKE))
    first, second = world.epoch(), world.epoch()
    assert (first[late], first[delegator]) == about((first[other], 0))
    assert (second[late], second[delegator]) == about((2 * second[other], 0.9 * second[other]))


@pytest.mark.parametrize(("ppm", "parts"), [(0, [0.9, 1, 1, 1]), (PPM // 2, [0.9, 0.9, 0.9, 0.5])])
def test_a_commission_falls_with_the_next_epoch_and_rises_after_a_week(ppm, parts):
    world = ElectedWorld()
    (delegator,) = world.owners(1)
    world.do(delegator, Delegate(FOUNDERS[0], STAKE))
    world.begin()
    world.do(FOUNDERS[0], SetCommission(ppm))
    paid = [world.close(ms=days * DAY_MS)[delegator] for days in (0, 6, 1, 0)]
    assert paid == about([part * FOR_STAKE / 5 for part in parts])


def test_payouts_over_several_blocks_and_epochs_lose_nothing(monkeypatch):
    monkeypatch.setattr(payouts, "PAYMENTS_WORK_MAX", 1)
    world = ElectedWorld(inflation_ppm=0)
    assert [len(world.close()) for _ in range(3)] == [1, 1, 1]
    for _ in FOUNDERS:
        world.run()
    assert [world.earned[one, QUOTE] for one in FOUNDERS] == [3 * FEES // 4] * 4
