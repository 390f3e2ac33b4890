"""Devices come, get lost, are put back, and have their keys taken."""

import pytest

from outcry.chat.faults import DeviceDamaged
from outcry.chat.private import Device, Doubled
from outcry.primitives.keystore import WrongPassphrase
from tests.chat.private.world import DAY_MS, MINUTE_MS, NETWORK, World

ASKING_MS = [0, 2 * MINUTE_MS, 20 * MINUTE_MS]


@pytest.fixture
def world() -> World:
    return World()


def test_a_further_device_is_called_by_the_first_and_reads_what_its_account_may(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    world.settle()
    alice.say(group, "before")
    world.settle()
    laptop = world.phone("bob", 2)
    bob.invite(group, laptop)
    world.settle(pauses_ms=ASKING_MS)
    laptop.say(group, "from my laptop")
    world.settle()
    assert laptop.texts() == alice.texts() == ["before", "from my laptop"]
    assert alice.members(group) == {alice.account, bob.account}


def test_a_revoked_key_is_out_at_once_and_sees_no_room(world):
    alice, bob, stolen = world.phone("alice"), world.phone("bob"), world.phone("bob", 2)
    group = alice.found()
    alice.invite(group, bob, stolen)
    world.settle()
    alice.say(group, "before")
    world.settle()
    world.revoke(stolen)
    alice.say(group, "after")
    stolen.say(group, "it is me, bob")
    world.settle()
    alice.say(group, "elsewhere")
    world.settle()
    assert bob.texts() == ["before", "after", "elsewhere"]
    assert alice.texts() == bob.texts()
    assert stolen.texts() == ["before"]
    assert alice.device.groups[0].room not in stolen.device.rooms


def test_a_backup_brings_the_history_to_another_device_which_goes_on(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    world.settle()
    alice.say(group, "one")
    bob.say(group, "two")
    world.settle()
    backup = bob.device.backup("open sesame", world.now_ms)
    world.phones.remove(bob)  # at the bottom of the sea
    world.revoke(bob)
    alice.say(group, "three")
    world.settle(pauses_ms=[0, 2 * MINUTE_MS])
    another = world.phone("bob", 2)
    with pytest.raises(WrongPassphrase):
        another.device.restore(backup, "open barley", world.now_ms)
    another.device.restore(backup, "open sesame", world.now_ms)
    world.settle(pauses_ms=[0, 20 * MINUTE_MS, *ASKING_MS])
    another.say(group, "four")
    world.settle()
    assert another.texts() == alice.texts() == ["one", "two", "three", "four"]


def test_a_backup_adds_the_history_to_a_device_that_is_there_already(world):
    alice, bob, carol = world.phone("alice"), world.phone("bob"), world.phone("carol")
    group = alice.found()
    alice.invite(group, bob, carol)
    world.settle()
    carol.say(group, "once upon a time")
    world.settle()
    alice.remove(group, carol)
    world.settle()
    laptop = world.phone("bob", 2)
    bob.invite(group, laptop)
    world.settle()
    assert laptop.texts() == []
    laptop.device.restore(bob.device.backup("x", world.now_ms), "x", world.now_ms)
    laptop.read_again()
    world.settle()
    assert laptop.texts() == ["once upon a time"]


def test_an_owner_who_lost_everything_but_a_backup_still_rules(world):
    alice, bob, carol = world.phone("alice"), world.phone("bob"), world.phone("carol")
    group = alice.found()
    alice.invite(group, bob, carol)
    world.settle()
    backup = alice.device.backup("open sesame", world.now_ms)
    world.phones.remove(alice)
    world.revoke(alice)
    another = world.phone("alice", 2)
    another.device.restore(backup, "open sesame", world.now_ms)
    world.settle()
    another.remove(group, carol)
    dave = world.phone("dave")
    another.invite(group, dave)
    world.settle()
    bob.say(group, "welcome")
    world.settle()
    assert dave.texts() == another.texts() == ["welcome"]
    assert carol.texts() == []
    assert another.device.groups[0].room not in alice.device.rooms


def test_a_backup_is_for_one_account(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    alice.found()
    with pytest.raises(DeviceDamaged):
        bob.device.restore(alice.device.backup("x", world.now_ms), "x", world.now_ms)


def test_what_a_device_remembers_opens_with_its_key_alone(world):
    alice = world.phone("alice")
    alice.found("friends")
    data = alice.device.to_bytes()
    assert b"friends" not in data
    again = Device.from_bytes(NETWORK, alice.account, alice.seed, world.authorize, data)
    assert again.groups == alice.device.groups
    for seed, damaged in ((b"x" * 32, data), (alice.seed, data[:-1]), (alice.seed, b"")):
        with pytest.raises(DeviceDamaged):
            Device.from_bytes(NETWORK, alice.account, seed, world.authorize, damaged)


def test_a_device_that_was_put_back_to_an_earlier_state_finds_its_way(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    world.settle()
    alice.say(group, "one", until_ms=world.now_ms + 9 * DAY_MS)
    world.settle()
    old = bob.device
    bob.restart()
    for number in range(3):
        bob.say(group, f"b{number}", until_ms=world.now_ms + 9 * DAY_MS)
        world.settle()
        alice.say(group, f"a{number}", until_ms=world.now_ms + 9 * DAY_MS)
        world.settle()
    bob.device = old
    alice.say(group, "lost", until_ms=world.now_ms + 9 * DAY_MS)
    world.settle(pauses_ms=[0, 61 * MINUTE_MS])
    alice.say(group, "found", until_ms=world.now_ms + 9 * DAY_MS)
    bob.say(group, "again", until_ms=world.now_ms + 9 * DAY_MS)
    world.settle()
    assert "lost" not in bob.texts()
    assert "found" in bob.texts()
    assert "again" in alice.texts()


def test_two_programs_with_one_chat_key_learn_of_each_other(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    world.settle()
    copied = world.phone("bob")
    world.settle()
    bob.say(group, "at home")
    copied.say(group, "at work")
    world.settle()
    assert Doubled(group) in bob.events
    assert Doubled(group) in copied.events
    assert Doubled(group) not in alice.events


def test_a_device_that_begins_anew_is_no_second_one(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    world.settle()
    bob.say(group, "one")
    backup = bob.device.backup("secret", world.now_ms)
    bob.device.restore(backup, "secret", world.now_ms)
    bob.leave(group)
    world.settle()
    alice.invite(group, bob)
    world.settle()
    bob.say(group, "two")
    world.settle()
    bob.read_again()
    world.settle()
    assert Doubled(group) not in bob.events
