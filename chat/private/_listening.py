"""Processes the messages that a device receives in one of its groups.

All checks come first: what raises has changed nothing.
"""

from contextlib import suppress
from typing import Final

from outcry.chat import faults
from outcry.chat.private import _ratchets
from outcry.chat.private._credentials import Credentials
from outcry.chat.private._group import CALL_MS_MIN, Call, Group, Room
from outcry.chat.private._letters import slot_for
from outcry.chat.private._rooms import CONTENT_BYTES_MAX, RoomKey
from outcry.chat.private._voices import Session
from outcry.chat.private.events import Doubled, Event, Joined, Left, Moved, Removed, Undecryptable
from outcry.chat.private.shapes import (
    ACCOUNTS_ITEMS_MAX,
    Card,
    Invitation,
    Keys,
    Letter,
    Payload,
    Speech,
    Words,
    id_of,
)
from outcry.primitives import codec
from outcry.primitives.codec import Malformed

ANSWERS_ITEMS_MAX: Final = 256  # more questions for keys at once: the rest has to ask again
FOLLOWING_MS_MAX: Final = 600_000  # so long after a group moved it may still talk where it was
LATE_ITEMS_MAX: Final = 8  # more messages without keys in such a room: they are passed over
CARD_AHEAD_MS_MAX: Final = 60_000  # cards from further in the future: ClockSkew


class Listener:
    """The receiving side of this device, `me`, in a group."""

    def __init__(self, me: Credentials, group: Group) -> None:
        self._me = me
        self._group = group

    def read(self, room: Room, content: bytes, time_ms: int, now_ms: int) -> list[Event]:
        """Learn from a message of one of the group's rooms, sealed at `time_ms`.

        Errors: `ChatFault`.
        """
        try:
            inside = codec.decode(Payload, content, bytes_max=CONTENT_BYTES_MAX).content
        except Malformed as fault:
            raise faults.MalformedMessage(fault.sentence) from None
        if isinstance(inside, Letter):
            return self._read_letter(room, inside, time_ms, now_ms)
        return self._hear(room, inside, time_ms, now_ms)

    def follow(self, invitation: Invitation, now_ms: int) -> list[Event]:
        """Learn from an invitation that the group moved, or who belongs.

        The device that made the room has called all others that it knew, but none whose key was
        revoked. Another device of the owner calls the rest, and after an hour those that have not
        come.
        """
        group, before = self._group, self._group.accounts
        room = room_of(self._me.network, invitation)
        known = {one.id for one in group.rooms}
        has_moved = group.enter(room)
        for standing in invitation.members:
            group.count(standing.account, standing.count)
        removed = sorted(before - group.accounts)
        events: list[Event] = [Removed(group.id, account) for account in removed]
        if room.id not in known and room in group.rooms:
            events.append(Moved(group.id, room.id))
        if has_moved:
            group.ticket = invitation.ticket
            group.forget_revoked(self._me.authorize, now_ms)
            if self._me.account == group.owner:
                group.call_all(now_ms)
            for call in group.calls.values():
                call.times, call.sent_ms = room.told.get(call.account, 0) % 2, now_ms
        return events

    def _read_letter(self, room: Room, letter: Letter, time_ms: int, now_ms: int) -> list[Event]:
        group, card = self._group, letter.card
        if card.key == self._me.key.public:
            return self._recognize(card, time_ms)
        self._check_card(room, card, time_ms)
        peer = group.post.peer_of(card)
        slot = slot_for(self._me.key.public, letter)
        opened = group.post.read(peer, slot, letter.content) if slot else None
        content = opened.note.content if opened else None
        if isinstance(content, Words):
            group.check_words(card.account, card.key, content)
        # From here on nothing is refused.
        events = self._meet(card)
        self._answer(card, letter.lacks)
        group.post.remember(peer, opened, time_ms)
        if slot and not opened:
            group.post.miss(peer, time_ms)
        self._notice(room, card.account, card.key, time_ms, now_ms)
        if isinstance(content, Words) and not 0 < content.until_ms <= now_ms:
            events.append(group.said(id_of(letter.content), card.account, content, time_ms))
        elif isinstance(content, Keys):
            events += self.learn(Session(card.account, card.key, content.start), now_ms)
        if card.leaves and group.count(card.account, card.ticket.count + 1):
            events.append(Left(group.id, card.account))
        return events

    def _recognize(self, card: Card, time_ms: int) -> list[Event]:
        """Our own card, unless another program uses our key: then its Olm keys are others."""
        post = self._group.post
        if (
            card.time_ms <= post.begun_ms
            or card.identity == _ratchets.public_keys(post.identity)[0]
        ):
            return []
        self._me.check_card(self._group.id, card, time_ms)
        return [Doubled(self._group.id)]

    def _hear(self, room: Room, speech: Speech, time_ms: int, now_ms: int) -> list[Event]:
        group, found = self._group, id_of(speech.message)
        session = group.voices.sessions.get(speech.session)
        if session is None:
            if time_ms < group.since_ms or self._is_suspicious(room, time_ms):
                return []
            is_new = group.voices.wait(speech, room.id, time_ms, now_ms)
            return [Undecryptable(group.id, found)] if is_new else []
        self._me.check_key(session.account, session.key, time_ms)
        if not group.belonged(session.account, room, time_ms):
            raise faults.NotPermitted("the author does not belong to the group")
        plain = _ratchets.understand(session.start, speech.message)
        if plain is None:
            raise faults.Unreadable("the message does not belong to the session that it names")
        try:
            words = codec.decode(Words, plain, bytes_max=CONTENT_BYTES_MAX)
        except Malformed as fault:
            raise faults.MalformedMessage(fault.sentence) from None
        group.check_words(session.account, session.key, words)
        self._notice(room, session.account, session.key, time_ms, now_ms)
        if 0 < words.until_ms <= now_ms:
            return []
        return [group.said(found, session.account, words, time_ms)]

    def learn(self, session: Session, now_ms: int) -> list[Event]:
        """Keep keys, and hear what has waited for them."""
        voices = self._group.voices
        found = voices.learn(self._me.network, session)
        rooms = {room.id: room for room in self._group.rooms}
        events: list[Event] = []
        for one in voices.take(found) if found else ():
            if one.room in rooms:
                with suppress(faults.ChatFault):  # somebody made it up
                    events += self._hear(rooms[one.room], one.speech, one.time_ms, now_ms)
        return events

    def _meet(self, card: Card) -> list[Event]:
        """Learn of an account by a card that was checked."""
        group, account, count = self._group, card.account, card.ticket.count
        group.count(account, count)
        cards = [peer.card for peer in group.post.peers.values()]
        is_known = any(it.account == account and it.ticket.count >= count for it in cards)
        if is_known or account == self._me.account or not group.belongs(account):
            return []
        return [Joined(group.id, account)]

    def _answer(self, card: Card, lacks: list[bytes]) -> None:
        """Have keys sent to a device that asks for them, if they are for its account.

        Who has just come need not ask for those to what this device said last.
        """
        group, known = self._group, self._group.post.peers.get(card.key)
        if known and card.time_ms <= known.card.time_ms:
            return  # not again
        if known is None and group.voices.speaking is not None:
            lacks = [group.voices.speaking.session, *lacks]
        for wanted in lacks[: ANSWERS_ITEMS_MAX - len(group.answers)]:
            session = group.voices.sessions.get(wanted)
            if session and session.key == self._me.key.public and card.account in session.accounts:
                group.answers.add((wanted, card.key))

    def _notice(self, room: Room, account: bytes, device: bytes, time_ms: int, now_ms: int) -> None:
        """Stop calling a device that has come; call one that still talks where the group was."""
        group = self._group
        if room is group.room:
            group.calls.pop(device, None)
        is_ours = self._me.account in (group.owner, account) and device != self._me.key.public
        if self._is_late(room, time_ms) and is_ours and group.belongs(account):
            call = group.calls.setdefault(device, Call(account, group.since_ms))
            if now_ms - call.sent_ms >= CALL_MS_MIN:
                call.times = 0

    def _is_late(self, room: Room, time_ms: int) -> bool:
        """Whether the group had long left the room."""
        present = self._group.room
        return room is not present and time_ms > present.made_ms + FOLLOWING_MS_MAX

    def _is_suspicious(self, room: Room, time_ms: int) -> bool:
        """Whether a message without keys may be made up, by who was removed, to have us ask."""
        waiting = self._group.voices.waiting.values()
        others = sum(one.room == room.id for one in waiting)
        return self._is_late(room, time_ms) and others >= LATE_ITEMS_MAX

    def _check_card(self, room: Room, card: Card, time_ms: int) -> None:
        group = self._group
        self._me.check_card(group.id, card, time_ms)
        if card.time_ms > time_ms + CARD_AHEAD_MS_MAX:  # no later one would count for long
            raise faults.ClockSkew(card.time_ms, time_ms, CARD_AHEAD_MS_MAX)
        if card.ticket.count > group.members.get(card.account, 0):
            self._me.check_ticket(group.id, card.account, card.ticket, time_ms)
            if card.account not in group.members and len(group.members) >= ACCOUNTS_ITEMS_MAX:
                raise faults.GroupFull(
                    f"{ACCOUNTS_ITEMS_MAX} accounts have been in this group already"
                )
        elif not group.belonged(card.account, room, time_ms):
            raise faults.NotPermitted("the author did not belong to the group")


def room_of(network: bytes, invitation: Invitation) -> Room:
    """The room to which somebody is invited."""
    counts = {standing.account: standing.count for standing in invitation.members}
    room = RoomKey(network, invitation.seed).id
    return Room(room, invitation.seed, invitation.generation, invitation.made_ms, counts)
