"""Strangers, nodes, and members who lie."""

from copy import deepcopy
from hashlib import sha512
from itertools import count

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st
from nacl.bindings import (
    crypto_core_ed25519_add,
    crypto_core_ed25519_scalar_add,
    crypto_core_ed25519_scalar_mul,
    crypto_core_ed25519_scalar_reduce,
)
from nacl.bindings import crypto_scalarmult_ed25519_base_noclamp as multiple

from outcry.chat import faults
from outcry.chat.bodies import Hide, Say
from outcry.chat.private._cipher import KEY_BYTES, encrypt
from outcry.chat.private._group import Group
from outcry.chat.private._letters import slot_for
from outcry.chat.private._listening import LATE_ITEMS_MAX
from outcry.chat.private._ratchets import new_voice, speak, understand
from outcry.chat.private._rooms import RoomKey, inbox_of
from outcry.chat.private._speaking import Speaker
from outcry.chat.private._tending import MEMBERS_ITEMS_MAX
from outcry.chat.private.shapes import Card, Invitation, Keys, Letter, Note, Payload, Speech, Words
from outcry.chat.sealed import AdmittedSealed
from outcry.primitives import codec, ed25519
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.text.intervals import HOUR_MS
from tests.chat.private.world import DAY_MS, NETWORK, Phone, World, changed


@pytest.fixture
def world() -> World:
    return World()


@pytest.fixture
def talk(world):
    """Alice has invited Bob and Mallory, and all have spoken."""
    alice, bob, mallory = world.phone("alice"), world.phone("bob"), world.phone("mallory")
    group = alice.found()
    alice.invite(group, bob, mallory)
    world.settle()
    for phone in (alice, bob, mallory):
        phone.say(group, f"i am {phone}")
    world.settle()
    return alice, bob, mallory, group


# ---- what a program of one's own can do -------------------------------------------------------


def memory_of(phone: Phone) -> Group:
    """What a device knows of its only group."""
    (group,) = phone.device._memory.groups.values()
    return group


def room_of(phone: Phone) -> RoomKey:
    return RoomKey(NETWORK, memory_of(phone).room.seed)


def card_of(phone: Phone) -> Card:
    return Speaker(phone.device._me, memory_of(phone)).card(phone.world.now_ms)


def read(phone: Phone) -> list[Letter | Speech]:
    """Everything in the present room, as far as the room's key opens it."""
    room = room_of(phone)
    payloads = [one.sealed.payload for one in phone.world.sent if one.sealed.room == room.id]
    return [codec.decode(Payload, room.uncover(it), bytes_max=4_096).content for it in payloads]


def put(phone: Phone, content: Letter | Speech | bytes) -> AdmittedSealed:
    """Write anything into the present room."""
    data = content if isinstance(content, bytes) else codec.encode(Payload(content))
    phone.world.send([room_of(phone).cover(data)])
    return phone.world.sent[-1]


def put_to(reader: Phone, writer: Phone, content: Letter | Speech) -> None:
    """Write something, and have somebody read it at once."""
    reader.device.receive(put(writer, content), reader.world.now_ms)


# ---- nodes and strangers ----------------------------------------------------------------------


def test_a_node_that_has_everything_and_knows_all_keys_learns_nothing(world, talk):
    *phones, group = talk
    secrets = [b"i am", b"friends", group]
    secrets += [secret for phone in phones for secret in (phone.account, phone.key)]
    inboxes = [inbox_of(NETWORK, bytes([byte])) for byte in range(256)]
    by_id = {inbox.id: inbox for inbox in inboxes}
    for one in world.sent:
        seen = one.sealed.payload
        if one.sealed.room in by_id:
            seen += by_id[one.sealed.room].uncover(one.sealed.payload)
        assert [secret for secret in secrets if secret in seen] == []


def test_what_comes_again_changes_nothing(world, talk):
    alice, *_ = talk
    before = deepcopy(alice.device._memory)
    for place in reversed(range(len(world.sent))):
        alice.receive(place)
    assert alice.device._memory == before
    assert alice.faults == []


@given(data=st.data())
def test_what_was_forged_or_cut_changes_nothing(data):
    world = World()
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    world.settle()
    alice.say(group, "hello")
    before = deepcopy(bob.device._memory)
    wanted = [one for one in world.sent if one.sealed.room in bob.device.rooms]
    one = data.draw(st.sampled_from(wanted))
    payload = bytearray(one.sealed.payload)
    payload[data.draw(st.integers(0, len(payload) - 1))] ^= data.draw(st.integers(1, 255))
    forged = [changed(one, payload=bytes(payload)), changed(one, payload=payload[:-1])]
    for it in [*forged, put(bob, data.draw(st.binary(max_size=400)))]:
        with pytest.raises(faults.ChatFault):
            bob.device.receive(it, world.now_ms)
    assert bob.device._memory == before


def test_a_stranger_who_finds_the_room_gets_no_keys(world, talk):
    alice, bob, mallory, group = talk
    eve = world.phone("eve")
    eve.device.found("mine", world.now_ms)
    memory_of(eve).rooms = deepcopy(memory_of(mallory).rooms)
    forged = eve.device._me.sign_ticket(group, eve.account, 1)
    for ticket in (forged, card_of(mallory).ticket):
        card = msgspec.structs.replace(card_of(eve), ticket=ticket)
        card = eve.device._me.sign_card(group, card)
        with pytest.raises((faults.KeyNotAuthorized, faults.BadSignature)):
            alice.device.receive(put(eve, Letter(card, [], [], b"")), world.now_ms)
    bob.say(group, "without her")
    world.settle()
    assert eve.texts() == []
    assert alice.members(group) == {alice.account, bob.account, mallory.account}


def test_a_removed_member_cannot_come_back_by_the_help_of_a_traitor(world, talk):
    alice, bob, mallory, group = talk
    alice.remove(group, mallory)
    world.settle()
    world.betray(group)
    hello = put(mallory, Letter(card_of(mallory), [], [], b""))
    with pytest.raises(faults.NotPermitted):
        bob.device.receive(hello, world.now_ms)


# ---- members who lie --------------------------------------------------------------------------


def test_nobody_passes_off_words_of_others_as_his(world, talk):
    """Mallory has the keys to what Bob says, and tells Alice that they are her own."""
    alice, bob, mallory, _ = talk
    voices = memory_of(mallory).voices
    (start,) = [it.start for it in voices.sessions.values() if it.key == bob.key]
    content, slots = memory_of(mallory).post.write(Note(Keys(start)), [alice.key])
    alice.device.receive(put(mallory, Letter(card_of(mallory), [], slots, content)), world.now_ms)
    known = memory_of(alice).voices.sessions
    (claimed,) = [name for name, it in known.items() if (it.start, it.key) == (start, mallory.key)]
    (speech,) = [
        it for it in read(bob) if isinstance(it, Speech) and known[it.session].key == bob.key
    ]
    with pytest.raises(faults.Unreadable):
        alice.device.receive(put(mallory, Speech(claimed, speech.message)), world.now_ms)


def test_nobody_makes_a_second_message_of_the_same_words():
    """Ids are hashes of what was encrypted. A signature of Ed25519 could have a second form."""
    voice, start = new_voice()
    _, message = speak(voice, b"hello")
    order = 2**252 + 27742317777372353535851937790883648493
    scalar = int.from_bytes(message[-32:], "little") + order
    assert understand(start, message) == b"hello"
    assert understand(start, message[:-32] + scalar.to_bytes(32, "little")) is None


def test_who_gets_a_letter_cannot_put_other_words_into_those_of_others(world, talk):
    """All who get it know the key to its content."""
    alice, bob, mallory, group = talk
    said = alice.say(group, "this goes", until_ms=world.now_ms + 1_000)
    letter, post = read(mallory)[-1], memory_of(mallory).post
    slot = slot_for(mallory.key, letter)
    _, opening, _ = post._open(post.peers[alice.key], slot)
    words = Words(alice.key, world.now_ms, 0, 0, [], Say("i am a fool"))
    forged = encrypt(opening[:KEY_BYTES], codec.encode(Note(words)))
    with pytest.raises(faults.Unreadable):
        put_to(bob, mallory, msgspec.structs.replace(letter, content=forged))
    bob.catch_up()
    assert said.id in bob.heard()  # the right one still opens


def test_keys_are_told_once_to_whom_they_are_for(world, talk):
    alice, bob, _, group = talk
    carol = world.phone("carol")
    alice.invite(group, carol)
    world.settle()
    known = memory_of(alice).voices.sessions.items()
    (session,) = [name for name, it in known if it.key == alice.key]
    world.now_ms += 1
    for phone, answers in ((carol, 0), (bob, 1), (bob, 0)):
        question = Letter(card_of(phone), [session], [], b"")
        put_to(alice, phone, question)
        before = len(world.sent)
        alice.tend()
        assert len(world.sent) - before == answers


def test_only_the_owner_makes_a_room(world, talk):
    """Mallory can read Bob's ticket in his card."""
    alice, bob, mallory, group = talk
    ticket = next(
        it.card.ticket for it in read(mallory) if isinstance(it, Letter) and it.card.key == bob.key
    )
    for pretended, fault in ((mallory, faults.NotPermitted), (alice, faults.BadSignature)):
        invitation = Invitation(
            group,
            "friends",
            0,
            b"s" * 32,
            9,
            9,
            [],
            ticket,
            pretended.account,
            pretended.key,
            bytes(64),
        )
        box = mallory.device._me.seal(invitation, bob.key)
        world.send([inbox_of(NETWORK, bob.key).cover(box)])
        with pytest.raises(fault):
            bob.device.receive(world.sent[-1], world.now_ms)


def test_a_card_belongs_to_one_group_and_one_key(world, talk):
    alice, _, mallory, _ = talk
    card = card_of(mallory)
    for forged in (
        msgspec.structs.replace(card, time_ms=card.time_ms + 1),
        mallory.device._me.sign_card(b"g" * 32, card),
    ):
        with pytest.raises(faults.BadSignature):
            alice.device.receive(put(mallory, Letter(forged, [], [], b"")), world.now_ms)


def test_a_card_from_the_future_is_refused(world, talk):
    """Since the newest card of a device counts, it would be the last one for long."""
    alice, _, mallory, _ = talk
    card = Speaker(mallory.device._me, memory_of(mallory)).card(world.now_ms + DAY_MS)
    with pytest.raises(faults.ClockSkew):
        alice.device.receive(put(mallory, Letter(card, [], [], b"")), world.now_ms)


def test_who_was_removed_cannot_make_others_ask_for_ever(world, talk):
    alice, bob, mallory, group = talk
    alice.remove(group, mallory)
    world.settle(pauses_ms=[0, HOUR_MS])
    world.phones.remove(mallory)
    for number in range(100):
        put(mallory, Speech(number.to_bytes(32, "big"), b"%d" % number))
    before = len(world.sent)
    world.settle(pauses_ms=[0, *[HOUR_MS] * 6])
    assert len(memory_of(bob).voices.waiting) == LATE_ITEMS_MAX
    assert len(world.sent) - before <= 3 * len([alice, bob])


class Twisted:
    """A key with a part of order two: some signatures are valid, but it has no X25519 form.

    Who has one in a group could not be invited to the next room, and so nobody could be removed.
    """

    def __init__(self) -> None:
        self._secret = (7).to_bytes(32, "little")
        half = (2**255 - 20).to_bytes(32, "little")  # the point (0, -1)
        self.public = crypto_core_ed25519_add(multiple(self._secret), half)

    def sign(self, message: bytes) -> bytes:
        for number in count(1):
            nonce = number.to_bytes(32, "little")
            point = multiple(nonce)
            challenge = crypto_core_ed25519_scalar_reduce(
                sha512(point + self.public + message).digest()
            )
            if challenge[0] % 2 == 0:
                product = crypto_core_ed25519_scalar_mul(challenge, self._secret)
                return point + crypto_core_ed25519_scalar_add(nonce, product)
        raise AssertionError


def test_a_key_that_cannot_be_invited_cannot_come(world, talk):
    alice, _, mallory, group = talk
    twisted = Twisted()
    assert ed25519.verify(twisted.public, b"m", twisted.sign(b"m"))
    world.allow(mallory.account, twisted.public)
    card = card_of(mallory)
    unsigned = msgspec.structs.replace(card, key=twisted.public, signature=bytes(64))
    signature = twisted.sign(mallory.device._me._signed("outcry/group-card/1", group, unsigned))
    forged = msgspec.structs.replace(unsigned, signature=signature)
    with pytest.raises(faults.BadSignature):
        alice.device.receive(put(mallory, Letter(forged, [], [], b"")), world.now_ms)
    with pytest.raises(faults.BadSignature):
        alice.device.invite(group, mallory.account, [twisted.public], world.now_ms)


def test_only_the_owner_decides(world, talk):
    alice, bob, mallory, group = talk
    eve = world.phone("eve")
    for forbidden in (
        lambda: mallory.device.invite(group, eve.account, [eve.key], world.now_ms),
        lambda: mallory.device.remove(group, bob.account),
        lambda: mallory.device.say(group, Hide(cid_of(b"x"), True, "rude"), world.now_ms),
        lambda: alice.device.remove(group, alice.account),
    ):
        with pytest.raises(faults.NotPermitted):
            forbidden()


def test_who_has_no_key_cannot_be_invited_and_who_has_no_group_cannot_speak(world, talk):
    alice, *_, group = talk
    with pytest.raises(faults.KeyNotAuthorized):
        alice.device.invite(group, b"e" * 20, [b"k" * 32], world.now_ms)
    with pytest.raises(faults.UnknownGroup):
        alice.device.say(b"g" * 32, Say("hello"), world.now_ms)


def test_a_group_has_room_for_so_many(world):
    alice = world.phone("alice")
    group = alice.found()
    others = [world.phone(f"p{number}") for number in range(MEMBERS_ITEMS_MAX)]
    alice.invite(group, *others[:-1])
    with pytest.raises(faults.GroupFull):
        alice.invite(group, others[-1])
    alice.remove(group, others[0])
    alice.invite(group, others[-1])
    assert len(alice.members(group)) == MEMBERS_ITEMS_MAX
