"""Group messages over Megolm: each device sends in sessions of its own.

A session is for the accounts that belong to the group when it begins, from its first word on. It
ends when somebody comes or goes, or a device that has its keys may no longer have them; and anyway
after `SESSION_MESSAGES_MAX` messages or `SESSION_MS_MAX`.

Who cannot read something asks for the keys: after a minute, and twice more, ever later. The
question stays in the room, so an author who is away answers later.
"""

from collections.abc import Collection
from typing import Final

import msgspec

from outcry.chat.private import _ratchets
from outcry.chat.private.shapes import LACKS_ITEMS_MAX, Speech, id_of
from outcry.primitives.hashing import digest

SESSION_MESSAGES_MAX: Final = 100  # more: the next one begins a session
SESSION_MS_MAX: Final = 86_400_000  # older: the next message begins a session
SESSIONS_PER_DEVICE_MAX: Final = 128  # more: the device's oldest is forgotten, with what it said
WAITING_ITEMS_MAX: Final = 128  # more messages without keys: the one that came first is given up
ASKS_ITEMS_MAX: Final = 3  # after so many questions a message waits in silence
ASK_MS_MIN: Final = 60_000  # so long keys may come by themselves; 16 times as long each time
_SESSION: Final = "outcry/private-session/1"


class Session(msgspec.Struct):
    """A device's Megolm session keys. `accounts` may have them, if the device is this one."""

    account: bytes
    key: bytes
    start: bytes
    accounts: set[bytes] = set()


class Speaking(msgspec.Struct):
    """The session in which this device speaks, and which devices were `told` its keys.

    Those `ahead` have them in their inboxes, where their chat key alone opens them. So the session
    ends when one of them has come.
    """

    session: bytes
    voice: str
    begun_ms: int
    said: int = 0
    told: set[bytes] = set()
    ahead: set[bytes] = set()


class Waiting(msgspec.Struct):
    """A message whose keys have not come. It came in `room`, with a time of `time_ms`."""

    speech: Speech
    room: bytes
    time_ms: int
    ask_ms: int
    asks: int = 0


class Voices(msgspec.Struct):
    """The Megolm sessions of one group by id, and the messages that wait for one."""

    speaking: Speaking | None = None
    sessions: dict[bytes, Session] = {}
    waiting: dict[bytes, Waiting] = {}

    def learn(self, network: bytes, session: Session) -> bytes | None:
        """Keep the keys of a session; its id, or None if they are no keys.

        The id says whose it is, so nobody can take the place of another one's session.
        """
        voice = _ratchets.voice_of(session.start)
        if voice is None:
            return None
        found = digest(_SESSION, network, session.key, voice)
        if found not in self.sessions:
            own = [id_ for id_, known in self.sessions.items() if known.key == session.key]
            if len(own) >= SESSIONS_PER_DEVICE_MAX:
                del self.sessions[own[0]]
            self.sessions[found] = session
        return found

    def session_for(
        self,
        network: bytes,
        author: Session,
        devices: Collection[bytes],
        awaited: Collection[bytes],
        now_ms: int,
    ) -> Speaking:
        """The session in which this device speaks now, to `devices` of the author's `accounts`.

        Others of theirs are `awaited`. `author` becomes a new session if it takes one, and then
        gets its start.
        """
        speaking = self.speaking
        if (
            speaking is None
            or self.sessions[speaking.session].accounts != author.accounts
            or not speaking.told.issubset(devices)
            or not speaking.ahead.issubset(awaited)
            or speaking.said >= SESSION_MESSAGES_MAX
            or now_ms - speaking.begun_ms >= SESSION_MS_MAX
        ):
            voice, author.start = _ratchets.new_voice()
            session = self.learn(network, author)
            assert session is not None, "our own keys are keys"
            speaking = self.speaking = Speaking(session, voice, now_ms)
        return speaking

    def say(self, plain: bytes) -> Speech:
        """`plain` as a message of the session that `session_for` gave."""
        speaking = self.speaking
        assert speaking is not None, "a session is chosen first"
        speaking.voice, message = _ratchets.speak(speaking.voice, plain)
        speaking.said += 1
        return Speech(speaking.session, message)

    def wait(self, speech: Speech, room: bytes, time_ms: int, now_ms: int) -> bool:
        """Hold a message until its keys come; False if it is held already."""
        found = id_of(speech.message)
        if found in self.waiting:
            return False
        self.waiting[found] = Waiting(speech, room, time_ms, now_ms + ASK_MS_MIN)
        if len(self.waiting) > WAITING_ITEMS_MAX:
            del self.waiting[next(iter(self.waiting))]
        return True

    def take(self, session: bytes) -> list[Waiting]:
        """The messages that waited for this session."""
        ready = {id_: one for id_, one in self.waiting.items() if one.speech.session == session}
        for found in ready:
            del self.waiting[found]
        return list(ready.values())

    def lacks(self, now_ms: int) -> list[bytes]:
        """Sessions to ask for now; they count as asked for."""
        due = {
            one.speech.session
            for one in self.waiting.values()
            if one.ask_ms <= now_ms and one.asks < ASKS_ITEMS_MAX
        }
        requested = sorted(due)[:LACKS_ITEMS_MAX]
        for one in self.waiting.values():
            if one.speech.session in requested:
                one.asks += 1
                one.ask_ms = now_ms + ASK_MS_MIN * 16**one.asks
        return requested
