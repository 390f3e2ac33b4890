"""The trees of validators that rollup blocks state to the third vault."""

import pytest
from msgspec.structs import replace

from outcry.exchange import Exchange
from outcry.exchange.due import NOW
from outcry.exchange.types.vault_terms import TREE_USE_DAYS_MAX, first_stakers
from outcry.features.staking.rules import trees
from outcry.features.staking.types.actions import Leave, TopUp
from outcry.features.staking.types.delegation import Delegate, Unbond
from outcry.primitives.evm.guard import Staker, ValidatorTree
from tests.exchange import world as worlds
from tests.exchange.guard.guarded_world import GuardedWorld
from tests.exchange.guard.stakers import stakers_of
from tests.exchange.staking.elected_world import DAY_MS, FOUNDERS, STAKE
from tests.exchange.staking.staking_world import VALIDATORS
from tests.exchange.world import NETWORK, make_genesis, observed, restored

FIRST = FOUNDERS[0]


@pytest.fixture
def world():
    return GuardedWorld()


def change(world, action=None):
    """Change a stake, and begin an epoch a day later."""
    world.do(FIRST, action or TopUp(1))
    world.begin(ms=DAY_MS)


def test_the_founders_tree_stays_while_no_stake_changes(world):
    world.wait(2)
    founders = first_stakers(world.exchange.genesis, VALIDATORS)
    assert world.roots == []
    assert stakers_of(world.exchange, ValidatorTree(founders).root) == founders
    assert stakers_of(world.exchange, b"r" * 32) is None


def test_without_staking_the_validators_keys_vote_by_power():
    exchange = Exchange(make_genesis(), NETWORK, VALIDATORS)
    stakers = [Staker(one.evm, one.evm, one.power) for one in VALIDATORS]
    assert stakers_of(exchange, ValidatorTree(stakers).root) == stakers
    assert exchange.rollups.cut().terms == b""


def test_a_tree_has_jailed_and_unbonding_validators_and_delegated_stake(world):
    jailed, leaving = world.attesters(2 * STAKE, 3 * STAKE)
    world.do(*world.owners(1), Delegate(jailed, 5 * STAKE))
    world.do(leaving, Leave())
    world.begin(jailed=[jailed])
    world.wait(1)
    others = {jailed: 7 * STAKE, leaving: 3 * STAKE}
    assert world.stakes() == dict.fromkeys(FOUNDERS, STAKE) | others


def test_a_stake_leaves_the_trees_in_time_to_have_no_vote_when_it_is_free(world):
    (leaving,) = world.attesters(STAKE)
    world.do(leaving, Leave())
    world.begin()
    world.wait(6)
    assert leaving in world.stakes()
    world.wait(21 - TREE_USE_DAYS_MAX - 6)
    assert leaving not in world.stakes()


@pytest.mark.parametrize(("day_ms", "count"), [(DAY_MS, 2), (None, 8)])
def test_there_is_one_tree_in_a_day_or_else_in_an_epoch(day_ms, count):
    world = GuardedWorld(day_ms=day_ms)
    for _ in range(8):
        world.do(FIRST, TopUp(1))
        world.begin(ms=DAY_MS // 4)
    assert len(world.roots) == count


def test_no_tree_is_empty(world):
    world.begin(ms=DAY_MS, slashes=dict.fromkeys(FOUNDERS, 10**6))
    assert world.exchange.staking.statistics().bonded == 0
    assert world.exchange.validator_trees == {}


def test_a_large_tree_is_hashed_over_several_blocks_and_through_a_restart(world, monkeypatch):
    monkeypatch.setattr(trees, "LEAVES_PER_BLOCK_MAX", 2)
    change(world)
    world.exchange = restored(world.exchange)
    assert (world.roots, world.exchange.context.the(trees.ValidatorTrees).due_ms()) == ([], NOW)
    world.begin(world.envelope(FIRST, TopUp(5)))
    (root,) = world.roots
    assert ValidatorTree(stakers_of(world.exchange, root)).root == root
    assert world.stakes()[FIRST] == STAKE + 1


@pytest.mark.parametrize("day_ms", [DAY_MS, 1_000])
def test_a_snapshot_has_a_replaced_tree_for_as_long_as_a_guard_can_use_it(day_ms):
    world = GuardedWorld(day_ms=day_ms)
    change(world)
    change(world)
    world.wait(TREE_USE_DAYS_MAX)
    world.exchange = restored(world.exchange)
    assert list(world.exchange.validator_trees) == world.roots
    world.wait(2)
    assert list(world.exchange.validator_trees) == world.roots[1:] != []


def test_no_tree_ages_while_the_vault_lags_or_the_network_stands_still(monkeypatch):
    monkeypatch.setattr(worlds, "ROLLUP", 0)
    world = GuardedWorld()
    change(world)
    change(world)
    world.wait(20)
    world.run(ms=20 * DAY_MS, seen=replace(observed([]), rollup=world.exchange.rollups.number))
    assert len(world.exchange.validator_trees) == 2


def test_a_tree_that_returns_is_kept_anew(world):
    for action in TopUp(1), TopUp(1), Unbond(FIRST, 1):
        change(world, action)
    world.wait(16)
    assert list(world.exchange.validator_trees) == world.roots[:1] == world.roots[2:]


def test_a_new_tree_waits_rather_than_displace_one_in_use(world, monkeypatch):
    monkeypatch.setattr(trees, "KEPT_BYTES_MAX", 4 * 48)
    for _ in range(3):
        change(world)
    assert world.stakes()[FIRST] == STAKE + 2
    world.wait(15)
    assert world.stakes()[FIRST] == STAKE + 3
