"""No signature uses up an owner's sequence of authorizations."""

import pytest

from outcry.exchange.envelope import Scope
from outcry.exchange.money.sequences import BoundedSequences, SequencesRecord, counter_max
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.ed25519 import SigningKey
from tests.exchange.world import World, buy, codes, restored

NOW_MS = 900_000_000_000
KEY = SigningKey(b"k" * 32)


@pytest.fixture
def world():
    world = World()
    world.run(time_ms=NOW_MS)
    return world


def authorized(world, sequence, scope=Scope.TRADE, **when):
    """The codes with which a block refuses an authorization of `KEY`."""
    return codes(world.run(world.alice.authorize(scope, key=KEY, sequence=sequence), **when))


def last(world):
    return world.exchange.account(world.alice.address).sequence


def test_the_highest_sequence_is_refused(world):
    assert authorized(world, AMOUNT_MAX) == ["E113"]
    assert last(world) == 0


@pytest.mark.parametrize("per_second", [1, 10**3, 10**6, 10**9])
def test_a_timestamp_in_any_unit_is_a_sequence(world, per_second):
    assert authorized(world, (NOW_MS // 1_000 + 30) * per_second) == []


def test_jumps_do_not_add_up_and_the_next_sequence_always_revokes(world):
    highest = counter_max(NOW_MS)
    assert authorized(world, highest + 1, time_ms=NOW_MS) == ["E113"]
    assert authorized(world, highest, time_ms=NOW_MS) == []
    assert authorized(world, highest + 2, time_ms=NOW_MS) == ["E113"]
    assert authorized(world, highest + 1, Scope(0), time_ms=NOW_MS) == []
    assert codes(world.run(world.alice.envelope(buy(5, 1), key=KEY))) == ["E109"]


def test_an_account_that_a_snapshot_names_as_lowered_never_jumps(world):
    """Otherwise an authorization from before the lowering could bring a key back."""
    index = world.exchange.account(world.alice.address).index
    world.exchange.context.the(BoundedSequences).restore(SequencesRecord([index]))
    world.exchange = restored(world.exchange)
    assert authorized(world, last(world) + 1, Scope(0)) == []
    assert authorized(world, last(world) + 2) == ["E113"]


def test_a_restored_exchange_lowers_no_sequence(world):
    highest = counter_max(NOW_MS)
    assert authorized(world, highest, time_ms=NOW_MS) == []
    assert authorized(world, highest + 1, Scope(0), time_ms=NOW_MS) == []
    world.exchange = restored(world.exchange)
    assert authorized(world, highest + 1, time_ms=NOW_MS) == ["E111"]
