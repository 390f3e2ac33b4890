"""Letters between devices: the content once, and for each recipient what opens it, over Olm.

Olm changes its keys with every answer, so what has been read cannot be opened again, not even with
all that the reader's device remembers afterwards. Only the first letters to a device depend on the
fallback key in its card. So a fallback key that was used is replaced after a day, and after another
one forgotten.
"""

from collections.abc import Iterable
from copy import copy
from secrets import token_bytes
from typing import Final, NamedTuple

import msgspec

from outcry.chat.faults import MalformedMessage, NotPermitted, Unreadable
from outcry.chat.private import _ratchets
from outcry.chat.private._cipher import KEY_BYTES, decrypt, encrypt
from outcry.chat.private._rooms import CONTENT_BYTES_MAX
from outcry.chat.private.shapes import Card, Letter, Note, Slot, id_of
from outcry.primitives import codec
from outcry.primitives.codec import Malformed

DEVICES_PER_ACCOUNT_MAX: Final = 4  # more: the one that was heard of longest ago is forgotten
FALLBACK_MS_MAX: Final = 86_400_000  # older, if it was used: replaced, and a day later forgotten
ANEW_MS_MIN: Final = 3_600_000  # so long it waits between two new beginnings
_SESSIONS_PER_DEVICE_MAX: Final = 3  # more: the one used longest ago is forgotten
_NAME_BYTES: Final = 8  # of a chat key, as the name of a device in a letter


class Peer(msgspec.Struct):
    """Another device of a group. Letters to it go over the first of the Olm `sessions`, if any.

    `heard_ms` is the latest time of a letter that it wrote to this device.
    """

    card: Card
    sessions: list[str]
    heard_ms: int = 0


class Opened(NamedTuple):
    """A decrypted letter, and the Olm sessions with its sender afterwards."""

    note: Note
    sessions: list[str]
    is_first: bool  # the fallback key opened it


class Correspondence(msgspec.Struct):
    """The letters of one device in one group: its own Olm keys, and its peers by chat key.

    `renewals` are due because the fallback key, or the one before it, was used.
    """

    identity: str
    begun_ms: int
    renewed_ms: int
    renewals: int = 0
    has_missed: bool = False
    peers: dict[bytes, Peer] = {}

    def peer_of(self, card: Card) -> Peer:
        """The device of a card that was checked, with its newest card; remembers nothing yet.

        Errors: `MalformedMessage`, `NotPermitted`.
        """
        peer = self.peers.get(card.key)
        if peer is not None and card.time_ms <= peer.card.time_ms:
            return copy(peer)
        if peer is not None and _keys_of(card) == _keys_of(peer.card):
            return Peer(card, peer.sessions, peer.heard_ms)
        fresh = self._begin(card)  # it is a check as well: later nothing may be refused
        if peer is not None:
            sessions = peer.sessions
            if card.identity != peer.card.identity:
                sessions = [fresh, *sessions][:_SESSIONS_PER_DEVICE_MAX]
            return Peer(card, sessions, peer.heard_ms)
        rivals = self._devices_of(card)
        if len(rivals) >= DEVICES_PER_ACCOUNT_MAX and card.time_ms <= rivals[0].card.time_ms:
            raise NotPermitted(
                f"the account has {DEVICES_PER_ACCOUNT_MAX} newer devices in this group"
            )
        return Peer(card, [])

    def remember(self, peer: Peer, opened: Opened | None, time_ms: int) -> None:
        """Keep what `peer_of` gave, and what `read` made of a letter sealed at `time_ms`."""
        if opened:
            peer.sessions = opened.sessions
            peer.heard_ms = max(peer.heard_ms, time_ms)
            if opened.is_first:
                self.renewals = 2  # this fallback key, and then the memory of it
        self.peers[peer.card.key] = peer
        for rival in self._devices_of(peer.card)[: 1 - DEVICES_PER_ACCOUNT_MAX]:
            del self.peers[rival.card.key]

    def miss(self, peer: Peer, time_ms: int) -> None:
        """A letter did not open. If it is none that was read before, this device has to begin anew.

        That happens when it was put back to an earlier state, or was away for long.
        """
        if time_ms > max(peer.heard_ms, self.begun_ms):
            self.has_missed = True

    def write(self, note: Note, devices: Iterable[bytes]) -> tuple[bytes, list[Slot]]:
        """A letter's content, and a slot for each of these devices."""
        key = token_bytes(KEY_BYTES)
        content = encrypt(key, codec.encode(note))
        opening = key + id_of(content)
        slots = []
        for device in devices:
            peer = self.peers[device]
            first, *others = peer.sessions or [self._begin(peer.card)]
            first, kind, message = _ratchets.write(first, opening)
            peer.sessions = [first, *others]
            slots.append(Slot(device[:_NAME_BYTES], kind, message))
        return content, slots

    def read(self, peer: Peer, slot: Slot, content: bytes) -> Opened | None:
        """What a letter of `peer` says by this slot; None if it does not open, or did before.

        Errors: `Unreadable`, `MalformedMessage`.
        """
        opened = self._open(peer, slot)
        if opened is None:
            return None
        sessions, opening, is_first = opened
        if opening[KEY_BYTES:] != id_of(content):
            raise Unreadable("the content of the message was exchanged on its way")
        plain = decrypt(opening[:KEY_BYTES], content)
        try:
            note = codec.decode(Note, plain, bytes_max=CONTENT_BYTES_MAX)
        except Malformed as fault:
            raise MalformedMessage(fault.sentence) from None
        return Opened(note, sessions[:_SESSIONS_PER_DEVICE_MAX], is_first)

    def renew(self, now_ms: int) -> bool:
        """Replace keys if that is due; whether others have to be notified."""
        if self.has_missed and now_ms - self.begun_ms >= ANEW_MS_MIN:
            self.begin_anew(now_ms)
            return True
        if self.renewals and now_ms - self.renewed_ms >= FALLBACK_MS_MAX:
            self.identity = _ratchets.renew_fallback(self.identity)
            self.renewed_ms = now_ms
            self.renewals -= 1
            return True
        return False

    def begin_anew(self, now_ms: int) -> None:
        """Take new Olm keys. Others see them in the next card, and begin new sessions, too."""
        self.identity = _ratchets.new_identity()
        self.begun_ms = self.renewed_ms = now_ms
        self.renewals, self.has_missed = 0, False
        for peer in self.peers.values():
            if peer.sessions:
                fresh = self._begin(peer.card)
                peer.sessions = [fresh, *peer.sessions][:_SESSIONS_PER_DEVICE_MAX]

    def _open(self, peer: Peer, slot: Slot) -> tuple[list[str], bytes, bool] | None:
        """The sessions afterwards, what the slot says, and whether it began a session."""
        for session in peer.sessions:
            if read := _ratchets.read(session, slot.kind, slot.message):
                others = [other for other in peer.sessions if other is not session]
                return [read[0], *others], read[1], False
            if _ratchets.is_of(session, slot.kind, slot.message):
                return None  # read before
        identity = peer.card.identity
        if begun := _ratchets.accept_session(self.identity, identity, slot.kind, slot.message):
            return [begun[0], *peer.sessions], begun[1], True
        return None

    def _begin(self, card: Card) -> str:
        try:
            return _ratchets.begin_session(self.identity, card.identity, card.fallback)
        except ValueError:
            raise MalformedMessage("a device announced keys that keep nothing secret") from None

    def _devices_of(self, card: Card) -> list[Peer]:
        """The other devices of a card's account, the one heard of longest ago first."""
        peers = [peer for peer in self.peers.values() if peer.card.account == card.account]
        others = [peer for peer in peers if peer.card.key != card.key]
        return sorted(others, key=lambda peer: (peer.card.time_ms, peer.card.key))


def _keys_of(card: Card) -> tuple[bytes, bytes]:
    return card.identity, card.fallback


def slot_for(device: bytes, letter: Letter) -> Slot | None:
    """What a letter has for the device with this chat key."""
    return next((slot for slot in letter.slots if slot.device == device[:_NAME_BYTES]), None)
