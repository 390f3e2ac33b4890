"""A changed length of epochs travels in the set, and leaves the vault's deadlines safe."""

from outcry.exchange.types.network import EPOCH_MS_MAX
from outcry.features.governance.types.actions import AcceptProposal
from outcry.primitives.protocol_versions import BALLOTS_VERSION
from outcry.primitives.validator_set import ValidatorSet, seed_under
from tests.exchange.staking import elected_world
from tests.exchange.staking.elected_world import EPOCH_MS, ElectedWorld
from tests.exchange.world import restored
from tests.features.governance.world import proposal


def test_only_a_set_of_version_9_names_a_length_and_it_keeps_it_if_it_stays():
    def length_ms(version, changed_ms):
        found = ValidatorSet(2, [], seed_under(version, b"\xff" * 32, changed_ms))
        return found.succeeded(3).epoch_ms(EPOCH_MS)

    assert length_ms(BALLOTS_VERSION, EPOCH_MS_MAX) == EPOCH_MS_MAX
    assert length_ms(BALLOTS_VERSION, 0) == length_ms(BALLOTS_VERSION - 1, 0) == EPOCH_MS


def test_a_longer_epoch_has_rollup_blocks_as_often_as_those_of_the_genesis(monkeypatch):
    world = ElectedWorld(day_ms=1)
    world.begin()
    world.do(world.voters[0], proposal({"epoch_length": 4 * EPOCH_MS}))
    for voter in world.voters:
        world.do(voter, AcceptProposal(1))
    world.begin()
    monkeypatch.setattr(elected_world, "EPOCH_MS", world.exchange.changed_epoch_ms)
    world.begin()
    world.exchange = restored(world.exchange)
    are_cut = [world.run(ms=EPOCH_MS // 2).rollup is not None for _ in range(6)]
    assert are_cut == [False, True] * 3
