"""Room that people lease with the validators: what it costs, how much there is, when it ends."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from outcry.exchange.envelope import Scope
from outcry.exchange.types.actions import Transfer
from outcry.exchange.types.genesis import StorageRules
from outcry.features.leases import rules
from outcry.features.leases.types import EndLease, Lease, Leased, LeaseEnded
from tests.exchange.lease_world import MIB, RULES, LeaseWorld, file, live
from tests.exchange.world import BASE, World, codes
from tests.sizes import sized


@pytest.fixture
def world():
    return LeaseWorld()


@pytest.fixture
def alice(world):
    return world.outsiders[0]


@settings(max_examples=sized(4, 500))
@given(st.integers(0, 2**64 - 1))
@pytest.mark.long
def test_whatever_people_lease_the_invariants_hold(seed):
    live(seed)


def test_a_lease_runs_for_so_many_epochs_after_the_one_in_which_it_was_asked_for(world, alice):
    world.begin()
    (told,) = world.run(world.lease(alice, file(1), MIB, epochs=2)).events
    assert (told.last, told.units) == (4, 0)
    (longer,) = world.run(world.lease(alice, file(1), MIB, epochs=1)).events
    assert (longer.lease, longer.last) == (told.lease, 5)
    for _ in range(3):
        world.begin()
        assert len(world.leases) == 1
    ended = [event for event in world.begin().events if isinstance(event, LeaseEnded)]
    assert ended == [LeaseEnded(told.lease, alice.address, file(1))]
    assert len(world.leases) == 0


def test_a_lease_ends_if_a_joint_restart_skips_its_last_epoch(world, alice):
    for number, epochs in enumerate((1, 3, 20)):
        world.run(world.lease(alice, file(number), MIB, epochs=epochs))
    world.epoch += 10
    ended = [event.cid for event in world.begin().events if isinstance(event, LeaseEnded)]
    assert ended == [file(0), file(1)]
    assert len(world.leases) == 1


def test_what_is_beyond_the_free_room_is_paid_in_advance_and_not_given_back(world, alice):
    had = world.balance(alice, BASE)[0]
    assert codes(world.run(world.lease(alice, file(1), 8 * MIB, epochs=1))) == []
    (told,) = world.run(world.lease(alice, file(2), 32 * MIB, epochs=10)).events
    assert told.units == 313  # 10 / 32 of a GiB and epoch, rounded up
    assert codes(world.run(world.end(alice, file(2)))) == []
    assert (world.balance(alice, BASE)[0], world.pooled()) == (had - 313, 313)


def test_only_the_account_that_has_a_lease_can_end_it(world, alice):
    bob = world.outsiders[1]
    world.run(world.lease(alice, file(1)))
    assert codes(world.run(world.end(bob, file(1)), world.end(alice, file(2)))) == ["E271"] * 2
    assert codes(world.run(world.end(alice, file(1)), world.end(alice, file(1)))) == ["E271"]


def test_another_file_cannot_take_over_a_lease(world, alice):
    world.run(world.lease(alice, file(1), 5))
    assert codes(world.run(world.lease(alice, file(1), 6))) == ["E272"]
    other = Lease(file(1), 5, bytes(32), 1)
    assert codes(world.run(world.envelope(alice, other))) == ["E272"]


def test_who_cannot_pay_gets_nothing(alice):
    world = LeaseWorld(StorageRules(units_per_gib=10**12, free_bytes=0))
    assert codes(world.run(world.lease(alice, file(1), MIB))) == ["E105"]
    assert len(world.leases) == 0


def test_there_is_room_for_so_much_and_for_so_long(world, alice, monkeypatch):
    bob = world.outsiders[1]
    assert codes(world.run(world.lease(alice, file(1), 65 * MIB))) == ["E270"]
    assert codes(world.run(world.lease(alice, file(1), 1, rules.LEASE_EPOCHS_MAX + 1))) == ["E270"]
    monkeypatch.setattr(rules, "LEASES_PER_OWNER_ITEMS_MAX", 1)
    assert codes(world.run(world.lease(alice, file(1)), world.lease(alice, file(2)))) == ["E270"]
    monkeypatch.setattr(rules, "LEASES_ITEMS_MAX", 1)
    assert codes(world.run(world.lease(bob, file(1)))) == ["E270"]


def test_half_of_all_room_is_for_those_who_pay(world, monkeypatch):
    for trader in world.traders[:4]:  # four times the free room are half of all
        (told,) = world.run(world.lease(trader, file(1), RULES.free_bytes)).events
        assert told.units == 0
    (told,) = world.run(world.lease(world.traders[4], file(1), MIB)).events
    assert told.units == 1
    monkeypatch.setattr(rules, "LEASES_ITEMS_MAX", 8)  # of which four are free
    world.run(world.end(world.traders[0], file(1)))
    (told,) = world.run(world.lease(world.traders[0], file(2), 1)).events
    assert told.units == 0
    (told,) = world.run(world.lease(world.traders[0], file(3), 1)).events
    assert told.units == 1


def test_where_nothing_is_sold_there_is_only_the_free_room():
    world = LeaseWorld(StorageRules(free_bytes=MIB))
    alice = world.outsiders[0]
    asked = world.lease(alice, file(1), MIB), world.lease(alice, file(2), 1)
    assert codes(world.run(*asked)) == ["E270"]


def test_subaccounts_share_the_free_room_of_their_owner(world, alice):
    world.run(alice.envelope(Transfer(BASE, 1_000, 1)))
    first = world.lease(alice, file(1), RULES.free_bytes)
    second = alice.envelope(Lease(file(1), 1, bytes(32), 1), subaccount=1)
    told = [event.units for event in world.run(first, second).events if isinstance(event, Leased)]
    assert told == [0, 1]


def test_a_key_must_be_allowed_to_speak_and_to_spend(world, alice):
    world.run(alice.authorize(Scope.CHAT))
    assert codes(world.run(world.lease(alice, file(1)))) == ["E109"]
    world.run(alice.authorize(Scope.TRANSFER))
    assert codes(world.run(world.end(alice, file(1)))) == ["E109"]


def test_without_stakes_nobody_keeps_anything():
    world = World()
    world.run(world.alice.authorize(Scope.TRANSFER | Scope.CHAT))
    asked = [Lease(file(1), 1, bytes(32), 1), EndLease(file(1))]
    assert codes(world.run(world.alice.envelope(*asked))) == ["E231"] * 2


def test_a_lease_has_no_key_before_the_beacon_gives_it_one(world, alice):
    world.run(world.lease(alice, file(1)), world.lease(alice, file(2)))
    assert [one.key for one in world.leases.all()] == [b"", b""]
    world.leases.give_keys(b"b" * 32)
    first, second = (one.key for one in world.leases.all())
    assert len({first, second, b""}) == 3
    world.run(world.lease(alice, file(3)))
    world.leases.give_keys(b"c" * 32)
    assert [one.key for one in world.leases.all()][:2] == [first, second], "a key stays"
