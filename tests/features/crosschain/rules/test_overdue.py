"""No lock opens while the vault lacks an old rollup block."""

import pytest

from outcry.exchange import BlockInput, Observation
from outcry.exchange.money.overdue import UNSETTLED_MS_MAX, OverdueRollups
from outcry.exchange.money.rollups import SILENCE_MS_MAX
from outcry.features.crosschain.types.errors import LocksSuspended
from tests.exchange.world import restored
from tests.features.crosschain.rules.world import LockWorld, Swap


@pytest.fixture(autouse=True)
def _vault_without_rollups(monkeypatch):
    monkeypatch.setattr("tests.exchange.world.ROLLUP", 0)


def report(world, number, validators=range(3)):
    """Let validators say that the vault has this rollup block."""
    exchange, seen = world.exchange, Observation(7, bytes(32), 0, bytes(32), [], number)
    reports = tuple((place, seen) for place in validators)
    world.carry_out(BlockInput(exchange.height + 1, exchange.time_ms, (), reports))


def test_locks_open_only_while_no_rollup_block_is_overdue():
    world = LockWorld()
    number = world.wait(SILENCE_MS_MAX).rollup.number
    report(world, number - 1)
    world.wait(UNSETTLED_MS_MAX - 1_000)
    earlier = world.opened()
    world.wait(1_000)
    assert Swap(world).open() == [LocksSuspended.code]
    assert restored(world.exchange).context.the(OverdueRollups).is_any_overdue()
    assert earlier.send("payer", "return") == []
    report(world, number, [0])
    assert Swap(world).open() == [LocksSuspended.code]
    report(world, number)
    assert Swap(world).open() == []


def test_the_state_is_no_larger_after_ten_times_as_many_overdue_rollup_blocks():
    world, sizes = LockWorld(), []
    for _ in range(20):
        assert world.wait(SILENCE_MS_MAX).rollup
        sizes.append(len(world.exchange.context.the(OverdueRollups).record().unsettled))
    assert sizes[1] == sizes[19] == 2
