"""People talk in private, and come and go."""

import pytest

from outcry.chat.bodies import TEXT_BYTES_MAX, Say
from outcry.chat.private import Device, Invited, Joined, Left, Removed
from outcry.chat.private._voices import SESSION_MESSAGES_MAX
from outcry.chat.private.shapes import (
    ACCOUNTS_ITEMS_MAX,
    CHANGES_ITEMS_MAX,
    HEADS_ITEMS_MAX,
    NAME_BYTES_MAX,
)
from outcry.chat.sealed import admit_sealed
from outcry.primitives.ipfs.cid import cid_of
from tests.chat.private.world import DAY_MS, MINUTE_MS, NETWORK, World


@pytest.fixture
def world() -> World:
    return World()


def test_two_people_talk(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    world.settle()
    alice.say(group, "hello")
    world.settle()
    bob.say(group, "hi")
    world.settle()
    assert alice.texts() == bob.texts() == ["hello", "hi"]
    assert alice.members(group) == bob.members(group) == {alice.account, bob.account}
    assert Joined(group, bob.account) in alice.events


def test_what_a_device_gives_out_passes_through_a_node(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.device.found("friends", world.now_ms)
    alice.device.invite(group, bob.account, [bob.key], world.now_ms)
    (invitation, _) = alice.device.tend(world.now_ms)
    wire = invitation.sign(world.now_ms)
    assert bob.device.receive(admit_sealed(wire, NETWORK), world.now_ms) == [
        Invited(group, "friends", alice.account)
    ]


def test_who_is_invited_reads_nothing_old(world):
    alice, bob, carol = world.phone("alice"), world.phone("bob"), world.phone("carol")
    group = alice.found()
    alice.invite(group, bob)
    world.settle()
    alice.say(group, "before")
    world.settle()
    alice.invite(group, carol)
    world.settle()
    alice.say(group, "after")
    bob.say(group, "me too")
    world.settle(pauses_ms=[0, MINUTE_MS, 20 * MINUTE_MS])
    assert carol.texts() == ["after", "me too"]
    assert carol.faults == []


def test_who_is_removed_reads_nothing_new_and_sees_no_room(world):
    alice, bob, carol = world.phone("alice"), world.phone("bob"), world.phone("carol")
    group = alice.found()
    alice.invite(group, bob, carol)
    world.settle()
    carol.say(group, "all three")
    world.settle()
    before = len(world.sent)
    alice.remove(group, carol)
    world.settle()
    alice.say(group, "two")
    bob.say(group, "of us")
    world.settle(pauses_ms=[0, MINUTE_MS, 20 * MINUTE_MS])
    assert bob.texts() == ["all three", "two", "of us"]
    assert carol.texts() == ["all three"]
    assert Removed(group, carol.account) in bob.events
    known = carol.device.rooms
    assert [one for one in world.sent[before:] if one.sealed.room in known] == []
    carol.say(group, "is anybody here?")
    world.settle()
    assert bob.texts() == alice.texts() == ["all three", "two", "of us"]


def test_who_is_removed_has_no_keys_even_if_he_finds_the_new_room(world):
    alice, bob, carol = world.phone("alice"), world.phone("bob"), world.phone("carol")
    group = alice.found()
    alice.invite(group, bob, carol)
    world.settle()
    bob.say(group, "all three")
    world.settle()
    alice.remove(group, carol)
    world.settle()
    bob.say(group, "two of us")
    world.settle()
    world.betray(group)
    assert alice.texts() == ["all three", "two of us"]
    assert carol.texts() == ["all three"]


def test_who_leaves_is_gone_for_all(world):
    alice, bob, carol = world.phone("alice"), world.phone("bob"), world.phone("carol")
    laptop = world.phone("carol", 2)
    group = alice.found()
    alice.invite(group, bob, carol, laptop)
    world.settle()
    carol.leave(group)
    world.settle()
    bob.say(group, "she is gone")
    world.settle()
    assert Left(group, carol.account) in bob.events
    assert alice.members(group) == bob.members(group) == {alice.account, bob.account}
    assert alice.texts() == ["she is gone"]
    assert carol.texts() == []
    for one in (carol, laptop):
        one.read_again()  # also the invitation
        one.catch_up()
        assert one.device.groups == ()
    alice.invite(group, carol)
    world.settle()
    assert carol.members(group) == {alice.account, bob.account, carol.account}


def test_two_devices_of_the_owner_remove_people_at_once(world):
    phone, laptop = world.phone("alice"), world.phone("alice", 2)
    bob, carol, dave = world.phone("bob"), world.phone("carol"), world.phone("dave")
    group = phone.found()
    phone.invite(group, laptop, bob, carol, dave)
    world.settle()
    phone.remove(group, carol)
    laptop.remove(group, dave)
    world.settle(pauses_ms=[0, 2 * MINUTE_MS])
    bob.say(group, "both are gone")
    world.settle()
    for one in (phone, laptop, bob):
        assert one.members(group) == {phone.account, bob.account}
        assert one.texts() == ["both are gone"]
    assert len({one.device.groups[0].room for one in (phone, laptop, bob)}) == 1
    assert carol.texts() == dave.texts() == []


def test_when_somebody_leaves_one_device_of_the_owner_makes_the_new_room(world):
    phone, laptop, bob = world.phone("alice"), world.phone("alice", 2), world.phone("bob")
    group = phone.found()
    phone.invite(group, laptop, bob)
    world.settle()
    known = phone.device.rooms
    bob.leave(group)
    for one in (phone, laptop):
        one.catch_up()
    for one in (phone, laptop):
        one.tend()
    world.settle(pauses_ms=[0, 2 * MINUTE_MS])
    assert len(phone.device.rooms - known) == 1
    assert phone.device.groups == laptop.device.groups


def test_when_all_have_come_there_is_silence(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    alice.invite(alice.found(), bob)
    world.settle()
    sent = len(world.sent)
    world.settle(pauses_ms=[61 * MINUTE_MS, DAY_MS])
    assert len(world.sent) == sent


def test_who_missed_his_invitation_is_called_again(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    world.lost.add(len(world.sent) - 1)
    world.settle()
    assert bob.device.groups == ()
    alice.say(group, "are you there?")
    world.settle(pauses_ms=[61 * MINUTE_MS, 2 * MINUTE_MS])
    assert bob.texts() == ["are you there?"]


def test_keys_change_with_every_day_and_every_hundred_messages(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    world.settle()
    sessions = alice.device._memory.groups[group].voices.sessions
    for number in range(SESSION_MESSAGES_MAX):
        alice.say(group, f"{number}")
    assert len(sessions) == 1
    alice.say(group, "one more")
    assert len(sessions) == 2
    world.now_ms += DAY_MS
    alice.say(group, "the next day")
    assert len(sessions) == 3
    world.settle()
    assert len(bob.texts()) == SESSION_MESSAGES_MAX + 2


def test_an_answer_shows_what_a_node_keeps_back(world):
    alice, bob, carol = world.phone("alice"), world.phone("bob"), world.phone("carol")
    group = alice.found()
    alice.invite(group, bob, carol)
    world.settle()
    question = alice.say(group, "shall we?")
    kept_back = len(world.sent) - 1
    bob.catch_up()
    answer = bob.say(group, "yes")
    world.lost.add(kept_back)
    carol.catch_up()
    assert carol.texts() == ["yes"]
    assert carol.heard()[answer.id].heads == (question.id,)


def test_a_device_that_has_looked_up_no_keys_yet_loses_nobody(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    world.settle()
    stored, before = alice.device.to_bytes(), alice.device.rooms
    alice.device = Device.from_bytes(NETWORK, alice.account, alice.seed, lambda *_: None, stored)
    alice.tend()
    alice.say(group, "still here")
    world.settle()
    assert alice.device.rooms == before
    assert bob.texts() == ["still here"]


def test_the_longest_text_fits_whether_it_stays_or_goes(world):
    alice = world.phone("alice")
    others = [world.phone(f"bob{number}") for number in range(HEADS_ITEMS_MAX)]
    group = alice.found()
    alice.invite(group, *others)
    world.settle()
    answer = Say("é" * (TEXT_BYTES_MAX // 2), cid_of(b"question"))
    for until_ms in (0, world.now_ms + DAY_MS):
        for other in others:
            other.say(group, "at once")  # nobody has heard the others
        alice.catch_up()
        said, outgoing = alice.device.say(group, answer, world.now_ms, until_ms=until_ms)
        assert len(said.heads) == HEADS_ITEMS_MAX
        world.send(outgoing)
        world.settle()
        assert others[0].heard()[said.id].body == answer


def test_a_call_to_the_fullest_group_fits(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found("é" * (NAME_BYTES_MAX // 2))
    members = alice.device._memory.groups[group].members
    for number in range(ACCOUNTS_ITEMS_MAX - 2):
        members[number.to_bytes(20, "big")] = CHANGES_ITEMS_MAX
    alice.invite(group, bob)
    world.settle()
    assert bob.members(group) == {alice.account, bob.account}


def test_two_who_are_never_there_together_read_each_other(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found("")
    alice.invite(group, bob)
    alice.say(group, "are you there?")
    alice.say(group, "call me")
    world.phones = [bob]
    world.settle()
    assert bob.texts() == ["are you there?", "call me"]
    bob.say(group, "now I am")
    world.phones = [alice]
    world.settle()
    assert alice.texts()[-1] == "now I am"
    alice.say(group, "good")
    world.phones = [bob]
    world.settle()
    assert bob.texts()[-1] == "good"


def test_keys_that_were_sent_ahead_are_used_no_more_when_somebody_has_come(world):
    """A thief of his chat key alone could open them."""
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    alice.say(group, "one")
    voices = alice.device._memory.groups[group].voices
    ahead = voices.speaking.session
    alice.say(group, "two")
    assert voices.speaking.session == ahead
    world.settle()
    alice.say(group, "three")
    assert voices.speaking.session != ahead
    world.settle()
    assert bob.texts() == ["one", "two", "three"]


def test_who_comes_reads_at_once_what_was_said_since_he_was_invited(world):
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.say(group, "not for him")
    alice.invite(group, bob)
    alice.say(group, "come in")
    world.settle()
    assert bob.texts() == ["come in"]
