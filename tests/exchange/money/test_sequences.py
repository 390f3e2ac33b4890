"""No signature uses up an owner's sequence of authorizations."""

import pytest

from outcry.exchange.envelope import Scope
from outcry.exchange.money.sequences import counter_max
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.ed25519 import SigningKey
from tests.exchange.world import World, buy, codes, restored

NOW_MS = 900_000_000_000
KEY = SigningKey(b"k" * 32)


def world_of(version):
    world = World()
    world.version = version
    world.run(time_ms=NOW_MS)
    return world


def authorized(world, sequence, scope=Scope.TRADE, **when):
    """The codes with which a block refuses an authorization of `KEY`."""
    return codes(world.run(world.alice.authorize(scope, key=KEY, sequence=sequence), **when))


def last(world):
    return world.exchange.account(world.alice.address).sequence


def test_the_highest_sequence_is_refused():
    world = world_of(6)
    assert authorized(world, AMOUNT_MAX) == ["E113"]
    assert last(world) == 0


@pytest.mark.parametrize("per_second", [1, 10**3, 10**6, 10**9])
def test_a_timestamp_in_any_unit_is_a_sequence(per_second):
    assert authorized(world_of(6), (NOW_MS // 1_000 + 30) * per_second) == []


def test_jumps_do_not_add_up_and_the_next_sequence_always_revokes():
    world, highest = world_of(6), counter_max(NOW_MS)
    assert authorized(world, highest + 1, time_ms=NOW_MS) == ["E113"]
    assert authorized(world, highest, time_ms=NOW_MS) == []
    assert authorized(world, highest + 2, time_ms=NOW_MS) == ["E113"]
    assert authorized(world, highest + 1, Scope(0), time_ms=NOW_MS) == []
    assert codes(world.run(world.alice.envelope(buy(5, 1), key=KEY))) == ["E109"]


@pytest.mark.parametrize("locked", [AMOUNT_MAX, AMOUNT_MAX - 1, 2**62])
def test_an_account_that_was_locked_revokes_with_version_6(locked):
    world = world_of(5)
    assert authorized(world, locked) == []
    world.version = 6
    world.run(time_ms=NOW_MS + 10)
    assert last(world) == counter_max(NOW_MS + 10)
    assert world.exchange.account(world.bob.address).sequence == 0
    assert authorized(world, last(world) + 1, Scope(0)) == []
    assert codes(world.run(world.alice.envelope(buy(5, 1), key=KEY))) == ["E109"]


def test_no_authorization_from_before_the_lowering_brings_a_key_back():
    world, later_ms = world_of(5), NOW_MS + 10**9
    used = [NOW_MS, counter_max(later_ms), AMOUNT_MAX]
    assert [authorized(world, sequence) for sequence in used] == [[], [], []]
    world.version = 6
    world.run()
    world.exchange = restored(world.exchange)
    assert authorized(world, last(world) + 1, Scope(0)) == []
    replayed = [authorized(world, sequence, time_ms=later_ms) for sequence in used]
    assert replayed == [["E111"], ["E113"], ["E113"]]


def test_a_restored_exchange_lowers_no_sequence():
    world, highest = world_of(6), counter_max(NOW_MS)
    assert authorized(world, highest, time_ms=NOW_MS) == []
    assert authorized(world, highest + 1, Scope(0), time_ms=NOW_MS) == []
    world.exchange = restored(world.exchange)
    assert authorized(world, highest + 1, time_ms=NOW_MS) == ["E111"]
