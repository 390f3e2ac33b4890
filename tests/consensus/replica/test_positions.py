"""A replica that begins at a position goes on like one that has replayed its whole epoch."""

import random

import msgspec
import pytest

from outcry import consensus
from outcry.consensus import sequencer
from outcry.consensus.replica import state
from outcry.consensus.sequencer import Sequencer
from outcry.devnet.lab import simulation
from outcry.primitives import codec
from tests.consensus.sets import SetWorld, member_of
from tests.consensus.test_same_order import BOUNDS, blocks_of, committee_of
from tests.sizes import sized


@pytest.fixture(autouse=True)
def frequent_positions(monkeypatch):
    monkeypatch.setattr(state, "POSITION_INTERVAL_MS", 200)


def stored(record):
    return msgspec.msgpack.decode(codec.encode(record), type=type(record))


class PositionWorld(SetWorld):
    """Its validators note their positions, and restart from the newest one."""

    def __init__(self, seed):
        self.positions = [{} for _ in range(4)]
        super().__init__(4, self.members_of, epoch_ms=1_500, seed=seed)

    @staticmethod
    def members_of(keys, epoch):
        return [member_of(keys, index, 100 + index * epoch) for index in range(4)]

    def _carry_out(self, member, effects):
        for effect in effects:
            if isinstance(effect, consensus.Finalized) and effect.position:
                self.positions[member.index][effect.block.height - 1] = stored(effect.position)
        super()._carry_out(member, effects)

    def _begin(self, member):
        height = max(self.positions[member.index], default=0)
        if height:
            placed = enumerate(member.batches[:height], 1)
            sequenced = [(number, name) for number, batch in placed for name in batch]
            position = self.positions[member.index][height]
            member.replica.begin_within(position, sequenced, member.stored[height - 1 : height])
        return height

    def trade_for(self, ms):
        for _ in range(ms // 100):
            self.submit(self.random.randbytes(8))
            self.submit(self.random.randbytes(8), to=[0])  # it never becomes ready
            self.run_for(100)


@pytest.mark.parametrize("seed", range(sized(1, 3)))
@pytest.mark.exhaustive
def test_validators_have_the_same_positions_whether_or_not_they_restart(seed):
    world = PositionWorld(seed)
    for index in (1, 2, 3, 1):
        world.trade_for(800)
        before = world.members[index].replica._state.tree.tip
        world.crash(index)
        world.start(index)
        assert world.members[index].replica._state.tree.tip == before
    world.trade_for(500)
    world.assert_agreement()
    first, *others = [
        [position for height, position in found.items() if height < world.height()]
        for found in world.positions
    ]
    assert others == [first] * 3
    assert {position.start is None for position in first} == {True, False}
    assert any(position.tip.following and position.tally.pending for position in first)


def test_no_position_is_given_while_too_many_envelopes_are_pending(monkeypatch):
    monkeypatch.setattr(state, "POSITION_PENDING_ITEMS_MAX", 4)
    world = PositionWorld(0)
    world.trade_for(1_200)
    assert world.members[0].replica.statistics().pending_envelopes > 8
    assert 0 < max(len(found.tally.pending) for found in world.positions[0].values()) <= 4


@pytest.mark.parametrize("first", range(0, 200, 20))
@pytest.mark.exhaustive
def test_a_restored_tally_gives_the_same_batches(first, monkeypatch):
    def described(batch):
        return [(one.height, one.names, [*one.openers], one.places.tolist()) for one in batch]

    for seed in range(first, first + 20):
        dice = random.Random(seed)
        for (module, bound), values in BOUNDS.items():
            monkeypatch.setattr(module, bound, dice.choice(values))
        monkeypatch.setattr(sequencer, "SEQUENCED_HEIGHTS_MAX", 20_000)
        committee = committee_of(dice)
        steady, sequenced = Sequencer(committee), []
        for block in blocks_of(dice, committee, [dice.randbytes(32) for _ in range(30)], 1, 0):
            restored = Sequencer(committee)
            restored.remember(sequenced)
            restored.restore(stored(steady.record()))
            batch = steady.commit(block)
            assert described(restored.commit(block)) == described(batch), f"seed {seed}"
            assert restored.record() == steady.record(), f"seed {seed}"
            sequenced += [(block.height, name) for circle in batch for name in circle.names]


@pytest.mark.long
def test_whole_validators_resume_from_positions_after_crashes_and_power_cuts(monkeypatch):
    resumed, begin_within = [], consensus.Replica.begin_within

    def counting(replica, position, *history):
        resumed.append(position)
        begin_within(replica, position, *history)

    monkeypatch.setattr(consensus.Replica, "begin_within", counting)
    for seed in range(sized(1, 100)):
        assert simulation.World(simulation.generate(seed, "full")).run().violation is None, seed
    assert resumed
