"""Ballots elect the voters, and nobody inherits or removes backing cheaply."""

import pytest

from outcry.features.staking.rules import elections
from outcry.features.staking.service.directory import _attester_reason
from outcry.features.staking.service.electorate import Electorate
from outcry.features.staking.types.actions import Join, Leave
from outcry.features.staking.types.ballots import SetBallot, UnknownCandidate
from outcry.features.staking.types.delegation import Delegate
from outcry.features.staking.types.errors import NotRegistered
from outcry.primitives.validator_set import ValidatorSet
from tests.exchange.staking.elected_world import DAY_MS, FOUNDERS, STAKE, ElectedWorld
from tests.exchange.world import codes


def winners(world):
    return {one.operator for one in world.exchange.roster() if one.backing}


def test_a_missing_ballot_approves_its_validator_and_the_founders_but_no_other_voter():
    world = ElectedWorld()
    voter, attester = world.attesters(STAKE, STAKE)
    world.voters.append(voter)
    world.begin()
    assert set(world.elections.choices(attester)) == {attester, *FOUNDERS}


def test_a_ballot_needs_a_validator_and_names_validators():
    world = ElectedWorld()
    (outsider,) = world.owners(1)
    assert world.refusals(outsider, SetBallot([FOUNDERS[0]])) == [NotRegistered.code]
    assert world.refusals(FOUNDERS[0], SetBallot([outsider])) == [UnknownCandidate.code]


def test_the_longest_ballot_goes_through_the_vault():
    world = ElectedWorld()
    choices = world.attesters(*[STAKE] * 16)
    world.chain.act(FOUNDERS[0], SetBallot(choices))
    assert not codes(world.run())
    assert world.elections.choices(FOUNDERS[0]) == tuple(choices)


def test_delegated_stake_elects_and_only_a_validator_that_approves_itself_stands():
    world = ElectedWorld(seats=4)
    favourite, backer = world.attesters(STAKE, STAKE)
    assert winners(world) == set(FOUNDERS)
    world.do(backer, SetBallot([favourite]))
    world.do(favourite, SetBallot([backer, favourite]))
    world.do(*world.owners(1), Delegate(backer, 50 * STAKE))
    world.begin()
    assert winners(world) - set(FOUNDERS) == {favourite}
    assert dict(world.elections.adopted.backing)[favourite] > 40 * STAKE


def test_jail_ends_a_candidacy_but_no_ballot():
    world = ElectedWorld()
    world.begin(jailed=FOUNDERS[:1])
    assert winners(world) == set(FOUNDERS[1:])
    assert (world.elections.adopted.weight, world.elections.adopted.idle) == (4 * STAKE, 0)


def test_much_idle_stake_makes_admission_necessary():
    world = ElectedWorld(seats=4)
    loners = world.attesters(*[5 * STAKE] * 8)
    world.run(*(world.envelope(one, SetBallot([one])) for one in loners))
    world.begin()
    assert winners(world) == set(FOUNDERS)
    assert all(map(world.exchange.awaits_admission, loners))


def test_a_count_of_several_blocks_is_adopted_with_the_next_epoch(monkeypatch):
    monkeypatch.setattr(elections, "COUNT_UNITS_MAX", 100)
    world = ElectedWorld()
    (attester,) = world.attesters(STAKE)
    while world.elections.due_ms() <= world.exchange.time_ms:
        world.run()
    assert not winners(world)
    world.begin()
    assert winners(world) == {attester, *FOUNDERS}


@pytest.mark.parametrize("has_ballot", [False, True])
def test_a_founder_that_registers_again_inherits_no_approval(has_ballot):
    world = ElectedWorld()
    (attester,), founder = world.attesters(50 * STAKE), world.voters[-1]
    if has_ballot:
        world.do(attester, SetBallot([founder, attester]))
    world.do(founder, Leave())
    world.voters.pop()
    world.wait_out_unbonding()
    world.do(founder, Join(world.keys(), STAKE))
    world.begin()
    assert dict(world.elections.adopted.backing)[founder] <= STAKE


def test_the_ballot_that_is_paid_for_is_the_one_that_is_counted():
    world = ElectedWorld(seats=4)
    (attester,) = world.attesters(STAKE)
    world.epoch()
    assert attester in world.close(world.envelope(attester, SetBallot([attester])))
    assert world.elections.adopted.idle == 0


def test_a_stake_that_displaces_another_and_leaves_at_once_has_to_unbond():
    world = ElectedWorld(seats=4)
    (victim,), (borrower, second) = world.attesters(STAKE), world.owners(2)
    world.registry.capacity = 5
    world.do(borrower, Join(world.keys(), 2 * STAKE), Leave())
    assert world.registry.known(victim).leaving
    world.begin(world.envelope(second, Join(world.keys(), STAKE)))
    assert world.exchange.account(borrower).unbonding == 2 * STAKE


def test_a_winner_that_waits_for_its_seat_is_not_displaced():
    world = ElectedWorld(seats=4)
    winner, backer = world.attesters(STAKE, 9 * STAKE)
    world.do(backer, SetBallot([winner]))
    world.begin()
    world.registry.capacity = 6
    world.do(*world.owners(1), Join(world.keys(), 10 * STAKE))
    assert [one.operator for one in world.registry.all() if one.leaving] == [backer]


@pytest.mark.parametrize("day_ms", [None, DAY_MS])
@pytest.mark.parametrize("epochs", [0, 1])
def test_a_leaving_attester_is_promised_its_stake_only_if_the_next_epoch_frees_it(day_ms, epochs):
    world = ElectedWorld(day_ms=day_ms)
    [owner] = world.owners(1)
    world.do(owner, Join(world.keys(), STAKE))
    for _ in range(epochs):
        world.begin()
    world.do(owner, Leave())
    electorate = Electorate(world.exchange.context, ValidatorSet(1, []), lambda _: "leaving")
    reason = _attester_reason(world.registry.known(owner), electorate, "")
    world.begin()
    assert ("is free" in reason) == (world.registry.get(owner) is None)
