"""A changed length of epochs travels in the set, and leaves the vault's deadlines safe."""

from copy import deepcopy

import pytest

from outcry.exchange.types.network import EPOCH_MS_MAX
from outcry.features.governance.types.actions import AcceptProposal
from outcry.features.staking.rules.convictions import Convictions
from outcry.primitives.validator_set import ValidatorSet, marked_seed
from tests.exchange.staking import elected_world
from tests.exchange.staking.elected_world import EPOCH_MS, ElectedWorld
from tests.exchange.world import restored
from tests.features.governance.world import proposal


def test_a_set_names_a_length_and_keeps_it_if_it_stays():
    def length_ms(changed_ms):
        found = ValidatorSet(2, [], marked_seed(b"\xff" * 32, changed_ms))
        return found.succeeded(3).epoch_ms(EPOCH_MS)

    assert (length_ms(EPOCH_MS_MAX), length_ms(0)) == (EPOCH_MS_MAX, EPOCH_MS)


@pytest.fixture
def world(monkeypatch):
    """A network at the start of an epoch that is four times as long as the first."""
    world = ElectedWorld(day_ms=1)
    world.begin()
    world.do(world.voters[0], proposal({"epoch_length": 4 * EPOCH_MS}))
    for voter in world.voters:
        world.do(voter, AcceptProposal(1))
    world.begin()
    monkeypatch.setattr(elected_world, "EPOCH_MS", world.exchange.changed_epoch_ms)
    world.begin()
    return world


def test_a_longer_epoch_has_rollup_blocks_as_often_as_those_of_the_genesis(world):
    world.exchange = restored(world.exchange)
    are_cut = [world.run(ms=EPOCH_MS // 2).rollup is not None for _ in range(6)]
    assert are_cut == [False, True] * 3


def test_a_joint_restart_excuses_all_rollup_blocks_of_lost_longer_epochs(world):
    kept = restored(world.exchange), deepcopy(world.balances)
    for _ in range(10):
        for _ in range(3):
            world.run(ms=EPOCH_MS)
        world.begin(ms=EPOCH_MS)
    last_lost = world.exchange.rollups.number
    world.exchange, world.balances = kept
    world.begin()
    assert world.exchange.context.the(Convictions).is_reused(last_lost)
