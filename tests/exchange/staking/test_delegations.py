"""Delegated stake shares its validator's slashes, and always finds its way back to its owner."""

from random import Random

import pytest
from msgspec.structs import replace

from outcry.exchange import Accusation, EntryKind, SignedRollup
from outcry.exchange.money import light_rollups
from outcry.exchange.pauses import feature_pause
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import CloseAccount, Transfer, Withdraw
from outcry.exchange.types.genesis import PPM
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.features.staking.rules import checks, commissions, delegations, elections, payouts
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.actions import Join, Leave, RotateKeys
from outcry.features.staking.types.ballots import SetBallot
from outcry.features.staking.types.delegation import (
    Delegate,
    DelegationRefused,
    SetCommission,
    Unbond,
)
from outcry.features.staking.types.errors import StakeTooSmall
from outcry.primitives.bls import AnchorKey
from outcry.primitives.evm.anchors import rollup_digest
from tests.exchange.staking.elected_world import (
    DAY_MS,
    FOUNDERS,
    FUNDS,
    POOL,
    RESERVE,
    STAKE,
    ElectedWorld,
)
from tests.exchange.staking.staking_world import VAULT
from tests.exchange.world import BASE, DOMAIN, NETWORK, QUOTE, codes, observed, restored
from tests.sizes import sized

OPERATOR = FOUNDERS[0]
REFUSED, TOO_SMALL = DelegationRefused.code, StakeTooSmall.code


def delegated(**changes):
    """A world without emission, and an owner whose `STAKE` earns with `OPERATOR`."""
    world = ElectedWorld(inflation_ppm=0, **changes)
    (owner,) = world.owners(1)
    world.do(owner, Delegate(OPERATOR, STAKE))
    world.begin()
    return world, owner


def test_amounts_outside_the_bounds_are_refused():
    world, owner = delegated()
    small = Delegate(FOUNDERS[1], STAKE // 10 - 1), Unbond(OPERATOR, STAKE - 1)
    absent = Unbond(OPERATOR, STAKE + 1), Unbond(FOUNDERS[1], 0)
    assert world.refusals(owner, *small, *absent) == [TOO_SMALL] * 2 + [REFUSED] * 2
    own = Delegate(OPERATOR, STAKE), Unbond(OPERATOR, 0)
    assert world.refusals(OPERATOR, *own) == [REFUSED, TOO_SMALL]
    assert world.wallet(owner) == (FUNDS - STAKE, STAKE)


def test_an_account_has_at_most_sixteen_delegations():
    world, owner = delegated()
    others = world.attesters(*[STAKE] * 16)
    assert world.refusals(owner, *(Delegate(one, STAKE) for one in others)) == [REFUSED]


def test_after_eight_parts_only_all_the_rest_can_unbond():
    world, owner = delegated()
    assert world.refusals(owner, *[Unbond(OPERATOR, 1)] * 9, Unbond(OPERATOR, 0)) == [REFUSED]
    world.wait_out_unbonding()
    assert world.wallet(owner) == (FUNDS, 0)
    assert not world.delegations.pools


def test_unbonding_through_the_vault_earns_nothing_and_lasts_three_weeks():
    world, owner = delegated()
    world.chain.act(owner, Unbond(OPERATOR, 0))
    assert not codes(world.run())
    free_ms = world.exchange.time_ms + 21 * DAY_MS
    assert not any(world.close()[owner] for _ in range(4))
    world.run(ms=free_ms - world.exchange.time_ms - 1)
    assert world.wallet(owner) == (FUNDS - STAKE, STAKE)
    world.run(ms=1)
    assert world.wallet(owner) == (FUNDS, 0)


def test_unbonding_also_waits_for_the_verdicts_on_the_sets_that_it_has_elected():
    world, owner = delegated()
    world.do(owner, Unbond(OPERATOR, 0))
    for _ in range(3):
        world.begin(ms=30 * DAY_MS)
    world.begin(slashes={OPERATOR: PPM // 2})
    assert world.wallet(owner) == (FUNDS - STAKE // 2, 0)


def test_a_slash_takes_its_part_of_all_units_that_stand_behind_a_validator():
    world = ElectedWorld(inflation_ppm=0)
    (operator,), (owner, later) = world.attesters(3 * STAKE), world.owners(2)
    world.do(operator, Unbond(operator, 0))
    world.do(owner, Delegate(operator, 4 * STAKE), Unbond(operator, STAKE))
    late = world.envelope(later, Delegate(operator, STAKE))
    world.begin(late, world.envelope(owner, Unbond(operator, 0)), slashes={operator: PPM // 2})
    assert [world.wallet(one)[1] for one in (operator, owner, later)] == [STAKE, 2 * STAKE, STAKE]
    assert world.wallet(RESERVE) == (FUNDS + 7 * STAKE // 2, 0)


@pytest.mark.parametrize("is_unbonding", [False, True])
def test_a_validator_with_only_delegated_stake_is_convicted_once(is_unbonding):
    world, owner = delegated(founders=FOUNDERS[1:])
    if is_unbonding:
        world.do(owner, Unbond(OPERATOR, 0))
    key = AnchorKey((1).to_bytes(32))
    signed = (
        SignedRollup(content, key.sign(rollup_digest(DOMAIN.chain_id, VAULT, 7, content)))
        for content in (b"a" * 32, b"b" * 32)
    )
    world.run(seen=replace(observed([]), accusation=Accusation(key.public, 7, *signed)))
    assert world.wallet(owner) == (FUNDS - STAKE, 0)
    assert not world.exchange.staking.accountable(key.public)


@pytest.mark.parametrize("paused", [Staking, delegations.Delegations])
def test_a_slash_during_a_pause_reaches_units_that_would_have_been_free(paused):
    world, owner = delegated()
    world.do(owner, Unbond(OPERATOR, 0))
    height = world.run(pauses=(feature_pause(paused),)).height
    world.begin(slashes={OPERATOR: PPM // 2})
    world.wait_out_unbonding()
    world.exchange.pauses.end_with_epoch(height)
    world.begin()
    assert world.wallet(owner) == (FUNDS - STAKE // 2, 0)


def test_a_validator_that_registers_again_has_none_of_its_old_delegations():
    world, owner = delegated()
    world.do(OPERATOR, Leave())
    world.voters.remove(OPERATOR)
    world.wait_out_unbonding()
    world.do(OPERATOR, Join(world.keys(), STAKE))
    assert (world.registry.known(OPERATOR).delegated, world.wallet(owner)[1]) == (0, STAKE)
    world.begin(slashes={OPERATOR: PPM})
    assert world.wallet(owner) == (FUNDS, 0)


def test_an_account_that_is_closed_gets_its_delegation_after_the_unbonding():
    world, owner = delegated()
    world.do(owner, CloseAccount())
    assert world.wallet(owner) == (0, STAKE)
    world.wait_out_unbonding()
    assert world.wallet(owner) == (STAKE, 0)


def test_the_vault_brings_home_the_delegation_of_a_subaccount():
    world, owner = delegated()
    subaccount = subaccount_address(NETWORK, owner, 1)
    world.do(owner, Transfer(BASE, STAKE, 1))
    world.do(subaccount, Delegate(OPERATOR, STAKE))
    for remaining in STAKE, 0:
        world.chain.add(owner, 0, 0, EntryKind.CLOSE)
        world.begin()
        assert world.leaf(owner) == world.leaf(subaccount) == (owner, remaining)
        world.wait_out_unbonding()


def test_the_emergency_exit_pays_delegated_and_unbonding_units_with_pay_and_less_slashes():
    world = ElectedWorld()
    (operator,), (owner,) = world.attesters(4 * STAKE), world.owners(1)
    world.do(operator, Unbond(operator, STAKE))
    world.do(owner, Delegate(operator, 4 * STAKE), Unbond(operator, STAKE))
    world.begin()
    world.epoch(slashes={operator: PPM // 4})
    for one in operator, owner:
        assert world.earned[one, BASE] > 0
        assert world.leaf(one) == (one, FUNDS - STAKE + world.earned[one, BASE])


def test_a_light_rollup_block_pays_withdrawals_and_the_next_full_one_has_the_slash(monkeypatch):
    monkeypatch.setattr(light_rollups, "ALWAYS_FULL_ACCOUNTS_MAX", 1)
    world, owner = delegated()
    for _ in range(3):
        world.run()
    leaving = world.envelope(owner, Withdraw(BASE, FUNDS - STAKE, owner))
    assert world.close(leaving, slashes={OPERATOR: PPM // 2})[owner]
    assert world.leaf(owner) == (owner, STAKE)
    for _ in range(3):
        world.run()
    assert world.leaf(owner) == (owner, STAKE // 2)


def test_pay_that_waits_for_its_turn_is_not_shared_again(monkeypatch):
    world, owner = delegated()
    each = world.close()[owner]
    monkeypatch.setattr(delegations, "EPOCH_SETTLEMENTS_MAX", 0)
    assert world.close() == world.close()
    assert world.wallet(POOL, QUOTE)[1] == pytest.approx(2 * each, abs=4)
    world.do(owner, Unbond(OPERATOR, 0))
    assert world.wallet(owner, QUOTE)[0] == pytest.approx(3 * each, abs=4)


class RestoredWorld(ElectedWorld):
    """A world in which a twin is restored before every block, and has to do the same."""

    def apply(self, block):
        twin, result = restored(self.exchange), super().apply(block)
        assert twin.apply(block) == result
        assert take(twin) == take(self.exchange)
        assert twin.roster() == self.exchange.roster()
        assert twin.due_ms() == self.exchange.due_ms()
        return result


def any_action(world, rng, operators):
    operator = rng.choice(operators)
    usual = Delegate(operator, rng.randrange(3 * STAKE)), Unbond(operator, rng.choice([0, 7**9]))
    own = SetBallot(rng.sample(operators, 2)), SetCommission(rng.randrange(PPM))
    rare = RotateKeys(world.keys()), Leave()
    return rng.choice([*usual * 3, *own, Join(world.keys(), 2 * STAKE), rng.choice(rare)])


@pytest.mark.long
@pytest.mark.parametrize("seed", range(sized(1, 4)))
def test_a_node_that_is_restored_at_any_block_agrees_and_all_units_come_back(seed, monkeypatch):
    monkeypatch.setattr(elections, "COUNT_UNITS_MAX", 150)
    monkeypatch.setattr(payouts, "PAYMENTS_WORK_MAX", 8)
    monkeypatch.setattr(delegations, "SETTLEMENT_UNITS_MAX", 8)
    monkeypatch.setattr(delegations, "EPOCH_SETTLEMENTS_MAX", 2)
    monkeypatch.setattr(light_rollups, "ALWAYS_FULL_ACCOUNTS_MAX", 3 if seed % 2 else 500)
    rng, world = Random(seed), RestoredWorld(seats=4)
    owners = [*FOUNDERS[:2], *world.attesters(STAKE, 3 * STAKE, 5 * STAKE)]
    kinds = Staking, checks.Checks, elections.Elections, delegations.Delegations, payouts.Payouts
    for paused in rng.sample([*kinds, commissions.Commissions, *[None] * 6], 12):
        for _ in range(3):
            world.run(*(world.envelope(one, any_action(world, rng, owners)) for one in owners))
        height = world.run(pauses=(feature_pause(paused),) if paused else ()).height
        slashes = {rng.choice(owners): rng.choice([0, 1, 50_000, PPM])}
        world.epoch(ms=rng.choice([0, 9 * DAY_MS]), slashes=slashes)
        world.exchange.pauses.end_with_epoch(height)
    monkeypatch.undo()
    for owner in owners:
        world.chain.add(owner, 0, 0, EntryKind.CLOSE)
    world.begin()
    world.wait_out_unbonding()
    assert not any(
        world.wallet(one, token)[1] for one in (*owners, POOL) for token in (BASE, QUOTE)
    )
