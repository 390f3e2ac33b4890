"""Builds the messages that a device sends in one of its groups."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

import msgspec

from outcry.chat.bodies import Passing, PrivateBody
from outcry.chat.private import _ratchets, shapes
from outcry.chat.private._credentials import Credentials
from outcry.chat.private._group import Group
from outcry.chat.private._rooms import CONTENT_BYTES_MAX, Outgoing, RoomKey, inbox_of
from outcry.chat.private._voices import Session
from outcry.chat.private.events import Said
from outcry.primitives import codec

PASSING_MS: Final = 60_000  # so long nodes keep that somebody is writing
UNREAD_MS_MAX: Final = 2_592_000_000  # what ends by being read ends after 30 days anyway
INVITATION_MS_MAX: Final = 2_592_000_000  # so long nodes keep what is for who is invited
AHEAD_ITEMS_MAX: Final = 8  # more devices that are to come: the rest gets keys when it has come
_SLOTS_HEADER_BYTES: Final = 4  # what a long array of slots takes more than an empty one


class Speaker:
    """The sending side of this device, `me`, in a group."""

    def __init__(self, me: Credentials, group: Group) -> None:
        self._me = me
        self._group = group

    def say(
        self, body: PrivateBody, now_ms: int, until_ms: int, read_ms: int
    ) -> tuple[Said, list[Outgoing]]:
        """Something for all who belong.

        What disappears goes out as a letter: its keys are gone as soon as it is read. For the rest
        there is a session, whose keys stay with those who may have them.
        Errors: `NotPermitted`, and those of bodies.
        """
        group, heads = self._group, self._group.heads()
        is_passing = isinstance(body, Passing)
        if is_passing:
            until_ms, heads = now_ms + PASSING_MS, []
        elif read_ms and not until_ms:
            until_ms = now_ms + UNREAD_MS_MAX
        words = shapes.Words(self._me.key.public, now_ms, until_ms, read_ms, heads, body)
        group.check_words(self._me.account, self._me.key.public, words)
        if until_ms and not is_passing:
            found, outgoing = self._write(words, self.devices(now_ms), now_ms, until_ms)
        else:
            found, outgoing = self._speak(words, now_ms)
        return group.said(found, self._me.account, words, now_ms), outgoing

    def leave(self, now_ms: int) -> Outgoing:
        """That this account goes: for all to see, since it may not know all of them yet."""
        return self._cover(shapes.Letter(self.card(now_ms, leaves=True), [], [], b""))

    def greet(self, lacks: list[bytes], now_ms: int) -> Outgoing:
        """Hello, and a question for the keys of the sessions that it `lacks`."""
        return self._cover(shapes.Letter(self.card(now_ms), lacks, [], b""))

    def share_keys(self, session: bytes, device: bytes, now_ms: int) -> list[Outgoing]:
        """The keys of a session, for a device that lacks them."""
        speaking = self._group.voices.speaking
        if speaking is not None and speaking.session == session:
            speaking.told.add(device)
        return self._write(
            shapes.Keys(self._group.voices.sessions[session].start), [device], now_ms
        )[1]

    def devices(self, now_ms: int) -> list[bytes]:
        """The other devices that may read what is said now."""
        return [
            device
            for device, peer in self._group.post.peers.items()
            if self._group.belongs(peer.card.account)
            and self._me.authorize(peer.card.account, device, now_ms) is not False
        ]

    def _awaited(self, now_ms: int) -> list[bytes]:
        """Devices that are invited and have shown no card: there are no sessions of Olm to them."""
        group = self._group
        return [
            device
            for device, call in group.calls.items()
            if device not in group.post.peers
            and group.belongs(call.account)
            and self._me.authorize(call.account, device, now_ms) is not False
        ][:AHEAD_ITEMS_MAX]

    def _speak(self, words: shapes.Words, now_ms: int) -> tuple[bytes, list[Outgoing]]:
        """The id of a message to all, and what goes out: before it the keys, to whom lacks them."""
        voices, devices, awaited = self._group.voices, self.devices(now_ms), self._awaited(now_ms)
        author = Session(self._me.account, self._me.key.public, b"", self._group.accounts)
        speaking = voices.session_for(self._me.network, author, devices, awaited, now_ms)
        outgoing: list[Outgoing] = []
        if uninformed := [device for device in devices if device not in speaking.told]:
            keys = shapes.Keys(voices.sessions[speaking.session].start)
            outgoing = self._write(keys, uninformed, now_ms)[1]
            speaking.told.update(uninformed)
        for device in awaited:
            if device not in speaking.ahead:
                outgoing.append(self._advance(voices.sessions[speaking.session], device, now_ms))
                speaking.ahead.add(device)
        speech = voices.say(codec.encode(words))
        return shapes.id_of(speech.message), [*outgoing, self._cover(speech, words.until_ms)]

    def _advance(self, session: Session, device: bytes, now_ms: int) -> Outgoing:
        """The keys of a session, for a device that is still to come."""
        me = self._me
        keys = shapes.Advance(self._group.id, session.start, me.account, me.key.public, bytes(64))
        return mail(me, keys, device, now_ms)

    def _write(
        self,
        content: shapes.Keys | shapes.Words,
        devices: Iterable[bytes],
        now_ms: int,
        until_ms: int = 0,
    ) -> tuple[bytes, list[Outgoing]]:
        """The id of a letter's content, and as many letters as it takes for these devices."""
        sealed, slots = self._group.post.write(shapes.Note(content), devices)
        letters = _packed(shapes.Letter(self.card(now_ms), [], [], sealed), slots)
        return shapes.id_of(sealed), [self._cover(letter, until_ms) for letter in letters]

    def _cover(self, content: shapes.Letter | shapes.Speech, until_ms: int = 0) -> Outgoing:
        room = RoomKey(self._me.network, self._group.room.seed)
        return room.cover(codec.encode(shapes.Payload(content)), until_ms)

    def card(self, now_ms: int, *, leaves: bool = False) -> shapes.Card:
        """This device, for others."""
        me, group = self._me, self._group
        keys = _ratchets.public_keys(group.post.identity)
        card = shapes.Card(
            me.account, me.key.public, *keys, now_ms, leaves, group.ticket, bytes(64)
        )
        return me.sign_card(group.id, card)


def mail(
    me: Credentials, letter: shapes.Invitation | shapes.Advance, device: bytes, now_ms: int
) -> Outgoing:
    """Something for the inbox of a device, by its chat key."""
    inbox = inbox_of(me.network, device)
    return inbox.cover(me.seal(letter, device), now_ms + INVITATION_MS_MAX)


def _packed(letter: shapes.Letter, slots: Sequence[shapes.Slot]) -> Iterator[shapes.Letter]:
    """The letter as often as it takes for all slots, each time with as many as fit."""
    free = CONTENT_BYTES_MAX - len(codec.encode(shapes.Payload(letter))) - _SLOTS_HEADER_BYTES
    batch: list[shapes.Slot] = []
    used = 0
    for slot in slots:
        size = len(codec.encode(slot))
        if used + size > free:
            yield msgspec.structs.replace(letter, slots=batch)
            batch, used = [], 0
        batch.append(slot)
        used += size
    if batch:
        yield msgspec.structs.replace(letter, slots=batch)
