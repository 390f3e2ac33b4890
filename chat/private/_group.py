"""A device's state of one private group: its members, its rooms, and all keys.

Who belongs is a count for each account, odd for those who do. Devices that learn of changes in any
order, or of several at once, keep the highest count: so all of them come to the same.

A group talks in its newest room. Everybody who knew a room can still look into it, so when somebody
goes, an owner's device makes another one, and tells it to the rest. Two may do that at once: then
the room with the higher id counts.
"""

from typing import Final

import msgspec

from outcry.chat.bodies import Decision, Passing
from outcry.chat.faults import NotPermitted, Unreadable
from outcry.chat.private._credentials import Authorize, owner_of
from outcry.chat.private._letters import Correspondence
from outcry.chat.private._voices import Voices
from outcry.chat.private.events import Said
from outcry.chat.private.shapes import (
    ACCOUNTS_ITEMS_MAX,
    HEADS_ITEMS_MAX,
    Standing,
    Ticket,
    Words,
    check_private_body,
)

ROOMS_ITEMS_MAX: Final = 16  # more: the oldest is forgotten, and what still stands there
CALLS_ITEMS_MAX: Final = 3  # a device absent after this many invitations is called no more
CALL_MS_MIN: Final = 3_600_000  # so long a device has time to come; 24 times as long each time
RECENT_ITEMS_MAX: Final = 64  # more messages: the oldest is not asked whether somebody follows it


class Room(msgspec.Struct):
    """A room of a group.

    A device that was invited there received the standing of all accounts then.
    """

    id: bytes
    seed: bytes
    generation: int
    made_ms: int
    told: dict[bytes, int]

    @property
    def place(self) -> tuple[int, bytes]:
        """Rooms in this order replace each other."""
        return self.generation, self.id


class Call(msgspec.Struct):
    """A pending invitation of a device to the group's room; `times` counts how often it was sent.

    Its account belongs since `since_ms`.
    """

    account: bytes
    since_ms: int
    times: int = 0
    sent_ms: int = 0

    def is_due(self, now_ms: int) -> bool:
        """Whether to invite it now: at once, and then again ever later, until it says hello."""
        pause_ms = CALL_MS_MIN * 24 ** (self.times - 1) if self.times else 0
        return self.times < CALLS_ITEMS_MAX and now_ms - self.sent_ms >= pause_ms


class Recent(msgspec.Struct):
    """A recent group message's time, and the messages that its author had seen."""

    time_ms: int
    heads: list[bytes]


class Group(msgspec.Struct):
    """A private group. Of what was said before `since_ms` this device expects no keys.

    `answers` are sessions of its own that others asked for, with the device that did. `greeted` is
    the room where it last said hello. Since `alarm_ms`, if it is not 0, somebody knows the present
    room who must not.
    """

    id: bytes
    name: str
    since_ms: int
    ticket: Ticket
    post: Correspondence
    members: dict[bytes, int] = {}
    rooms: list[Room] = []
    voices: Voices = msgspec.field(default_factory=Voices)
    calls: dict[bytes, Call] = {}
    recent: dict[bytes, Recent] = {}
    answers: set[tuple[bytes, bytes]] = set()
    greeted: bytes = b""
    alarm_ms: int = 0

    @property
    def owner(self) -> bytes:
        """The account that created the group."""
        return owner_of(self.id)

    @property
    def room(self) -> Room:
        """Where the group talks now."""
        return self.rooms[-1]

    @property
    def accounts(self) -> set[bytes]:
        """Who belongs."""
        return {account for account in self.members if self.belongs(account)}

    def belongs(self, account: bytes) -> bool:
        """Whether an account belongs now, as far as this device knows."""
        return self.members.get(account, 0) % 2 == 1

    def belonged(self, account: bytes, room: Room, time_ms: int) -> bool:
        """Whether it does, or did when the group was still in `room` at that time."""
        if self.belongs(account):
            return True
        for later in self.rooms:
            count = later.told.get(account, 0)
            if later.place > room.place and count > room.told.get(account, 0) and count % 2 == 0:
                return time_ms <= later.made_ms
        return False

    def count(self, account: bytes, count: int) -> bool:
        """Learn that an account came or went for the `count`-th time; whether that is news."""
        known = self.members.get(account, 0)
        if count <= known or (not known and len(self.members) >= ACCOUNTS_ITEMS_MAX):
            return False
        self.members[account] = count
        return True

    def revoked(self, authorize: Authorize, now_ms: int) -> list[bytes]:
        """Devices of members whose keys are no longer their accounts'."""
        cards = [peer.card for peer in self.post.peers.values() if self.belongs(peer.card.account)]
        return [card.key for card in cards if authorize(card.account, card.key, now_ms) is False]

    def forget_revoked(self, authorize: Authorize, now_ms: int) -> None:
        """Have nothing more to do with those devices; what they said stays readable."""
        for device in self.revoked(authorize, now_ms):
            del self.post.peers[device]
            self.calls.pop(device, None)

    def call_all(self, now_ms: int) -> None:
        """Have every device that is known invited to the present room."""
        for device, peer in self.post.peers.items():
            self.calls.setdefault(device, Call(peer.card.account, now_ms))
        for call in self.calls.values():
            call.times = 0

    def has_secret(self) -> bool:
        """Whether somebody went, and not all in the room were told so when they were called."""
        counts = self.room.told
        return any(it % 2 == 0 and it > counts.get(one, 0) for one, it in self.members.items())

    def enter(self, room: Room) -> bool:
        """Learn of a room; whether the group talks there from now on."""
        if any(known.id == room.id for known in self.rooms):
            return False
        self.rooms.append(room)
        self.rooms.sort(key=lambda one: one.place)
        del self.rooms[:-ROOMS_ITEMS_MAX]
        return self.room is room

    def standings(self) -> list[Standing]:
        """Who came and went, for others."""
        return [Standing(account, count) for account, count in sorted(self.members.items())]

    def check_words(self, account: bytes, key: bytes, words: Words) -> None:
        """Whether the device `key` of an account may say that.

        Errors: `Unreadable`, `NotPermitted`, and those of bodies.
        """
        if words.author != key:
            raise Unreadable("its author is not the one that it names")
        check_private_body(words.body)
        if isinstance(words.body, Decision) and account != self.owner:
            raise NotPermitted("only the group's founder may pin, hide and ban")

    def said(self, message: bytes, account: bytes, words: Words, time_ms: int) -> Said:
        """What was said in a message sealed at `time_ms`: in any order, any number of times."""
        sent_ms = min(words.time_ms, time_ms)
        if not isinstance(words.body, Passing):
            self.recent[message] = Recent(sent_ms, words.heads)
        if len(self.recent) > RECENT_ITEMS_MAX:
            del self.recent[min(self.recent, key=lambda one: (self.recent[one].time_ms, one))]
        return Said(
            self.id, message, account, words.author, sent_ms, words.until_ms, words.read_ms,
            tuple(words.heads), words.body,
        )  # fmt: skip

    def heads(self) -> list[bytes]:
        """The newest messages that no other one follows, for the next one to follow."""
        followed = {head for one in self.recent.values() for head in one.heads}
        loose = [message for message in self.recent if message not in followed]
        loose.sort(key=lambda message: (self.recent[message].time_ms, message))
        return sorted(loose[-HEADS_ITEMS_MAX:])
