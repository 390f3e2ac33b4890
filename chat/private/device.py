"""A device in private groups: all that it knows, and everything it can do.

Without I/O and without a clock: it takes sealed messages and gives out others, events, and bytes
to remember. These bytes open only with the chat key's seed.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from secrets import token_bytes
from typing import Any, Final, Self

import msgspec

from outcry.chat.bodies import PrivateBody
from outcry.chat.faults import DeviceDamaged, UnknownGroup, Unreadable
from outcry.chat.private import _ratchets
from outcry.chat.private._cipher import decrypt, encrypt
from outcry.chat.private._credentials import Authorize, Credentials
from outcry.chat.private._group import Group, Room
from outcry.chat.private._letters import Correspondence, Peer
from outcry.chat.private._listening import Listener, room_of
from outcry.chat.private._rooms import Outgoing, RoomKey, inbox_of
from outcry.chat.private._speaking import Speaker
from outcry.chat.private._tending import SEED_BYTES, MembershipManager
from outcry.chat.private._voices import Session, Voices
from outcry.chat.private.events import Event, Invited, Left, Said
from outcry.chat.private.shapes import NAME_BYTES_MAX, Advance, Invitation, check_name
from outcry.chat.sealed import AdmittedSealed
from outcry.primitives import keystore
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.formats import WRITTEN_LATER, format_of, is_later
from outcry.primitives.hashing import digest

INVITATIONS_ITEMS_MAX: Final = 64  # more unanswered ones: the oldest is forgotten
ADVANCES_ITEMS_MAX: Final = 32  # more sessions in one of those: the first is asked for later
LEFT_ITEMS_MAX: Final = 256  # more groups that were left: an old invitation may turn up again
_GROUP_BYTES: Final = 12  # of a group's id, behind its owner
_MEMORY: Final = "outcry/chat-device/1"  # under which the key is made that opens it
_FORMAT: Final = "outcry/private-device/1"
_BACKUP: Final = "private groups"


@dataclass(frozen=True, slots=True)
class PrivateGroup:
    """What a device knows of a group, for people. `members` are accounts, ascending.

    It talks in `room`; `rooms` are all in which it ever did, as far as is known, in their order.
    """

    id: bytes
    name: str
    owner: bytes
    members: tuple[bytes, ...]
    rooms: tuple[bytes, ...]

    @property
    def room(self) -> bytes:
        """The present one."""
        return self.rooms[-1]


class _Memory(msgspec.Struct):
    """All that a device remembers. `left` are groups, with the count of the ticket at that time;
    `advances` are keys to what was said where it is invited.

    `notes` are its caller's; `format` is also theirs.
    """

    format: str = _FORMAT
    groups: dict[bytes, Group] = {}
    invitations: dict[bytes, Invitation] = {}
    left: dict[bytes, int] = {}
    advances: dict[bytes, list[Session]] = {}
    notes: bytes = b""


class _Backup(msgspec.Struct):
    """What another device of the account needs to go on."""

    account: bytes
    groups: list[Group]
    format: str = _FORMAT


class Device:
    """One device of an account, with a chat key of its own.

    What a method changes has to be stored (`to_bytes`) before anything goes out that it returned:
    otherwise a device that is killed in between would use keys twice.
    """

    def __init__(self, me: Credentials, seed: bytes, memory: _Memory) -> None:
        """For `create` and `from_bytes`."""
        self._me = me
        self._secret = digest(_MEMORY, me.network, seed)
        self._memory = memory
        self._inbox = inbox_of(me.network, me.key.public)

    @classmethod
    def create(cls, network: bytes, account: bytes, seed: bytes, authorize: Authorize) -> Self:
        """A device that knows nothing yet; `seed` makes its chat key, which no other one may use.

        `authorize` says which keys others have. It asks the chain, or what was read there before.
        """
        return cls(Credentials(network, account, SigningKey(seed), authorize), seed, _Memory())

    @classmethod
    def from_bytes(
        cls, network: bytes, account: bytes, seed: bytes, authorize: Authorize, data: bytes
    ) -> Self:
        """The device that `to_bytes` wrote.

        Errors: `DeviceDamaged`.
        """
        device = cls.create(network, account, seed, authorize)
        try:
            plain = decrypt(device._secret, data)
            if is_later(format_of(plain, msgspec.msgpack.decode), _FORMAT):
                raise DeviceDamaged(f"the file with the keys of your private rooms {WRITTEN_LATER}")
            device._memory = msgspec.msgpack.decode(plain, type=_Memory)
        except (Unreadable, *UNDECODABLE):
            raise DeviceDamaged(
                "the file with the keys of your private rooms is damaged, or belongs to another key"
            ) from None
        return device

    def to_bytes(self) -> bytes:
        """All that it knows, encrypted."""
        return encrypt(self._secret, msgspec.msgpack.encode(self._memory))

    @property
    def notes(self) -> bytes:
        """What the caller wants to have stored with all that."""
        return self._memory.notes

    @notes.setter
    def notes(self, notes: bytes) -> None:
        self._memory.notes = notes

    # ---- groups -------------------------------------------------------------------------------

    @property
    def groups(self) -> tuple[PrivateGroup, ...]:
        """The groups of this device."""
        return tuple(
            PrivateGroup(
                one.id,
                one.name,
                one.owner,
                tuple(sorted(one.accounts)),
                tuple(room.id for room in one.rooms),
            )
            for one in self._memory.groups.values()
        )

    @property
    def invitations(self) -> tuple[Invited, ...]:
        """Those that are open, the oldest first."""
        return tuple(
            Invited(one.group, one.name, one.account) for one in self._memory.invitations.values()
        )

    @property
    def rooms(self) -> frozenset[bytes]:
        """The rooms whose messages this device wants, also its inbox."""
        rooms = [room.id for group in self._memory.groups.values() for room in group.rooms]
        return frozenset([self._inbox.id, *rooms])

    def found(self, name: str, now_ms: int) -> bytes:
        """A group of one's own; its id. For two people it may have no name.

        Errors: `MessageTooLong`, `TextRefused`.
        """
        if name:
            check_name(name, NAME_BYTES_MAX)
        me, seed = self._me, token_bytes(SEED_BYTES)
        group = me.account + token_bytes(_GROUP_BYTES)
        room = Room(RoomKey(me.network, seed).id, seed, 0, now_ms, {me.account: 1})
        ticket = me.sign_ticket(group, me.account, 1)
        self._memory.groups[group] = Group(
            group, name, now_ms, ticket, _new_post(now_ms), {me.account: 1}, [room]
        )
        return group

    def invite(self, group: bytes, account: bytes, devices: Iterable[bytes], now_ms: int) -> None:
        """Have an account in a group, by the chat keys of its devices; `tend` calls them.

        Only the owner's devices may do this, and each member for further devices of the same
        account. Errors: `UnknownGroup`, `NotPermitted`, `KeyNotAuthorized`, `BadSignature`,
        `GroupFull`.
        """
        MembershipManager(self._me, self._group(group)).invite(account, devices, now_ms)

    def remove(self, group: bytes, account: bytes) -> None:
        """Have an account out of a group; `tend` moves the group to another room.

        Errors: `UnknownGroup`, `NotPermitted`.
        """
        MembershipManager(self._me, self._group(group)).remove(account)

    def join(self, group: bytes, now_ms: int) -> None:
        """Accept an invitation; `tend` says hello. Then feed what nodes keep of the group's room.

        Errors: `UnknownGroup`.
        """
        invitation = self._memory.invitations.pop(group, None)
        if invitation is None:
            raise UnknownGroup(group)
        members = {standing.account: standing.count for standing in invitation.members}
        self._memory.groups[group] = Group(
            group, invitation.name, invitation.since_ms, invitation.ticket, _new_post(now_ms),
            members, [room_of(self._me.network, invitation)],
        )  # fmt: skip
        for session in self._memory.advances.pop(group, []):
            Listener(self._me, self._memory.groups[group]).learn(session, now_ms)

    def leave(self, group: bytes, now_ms: int) -> list[Outgoing]:
        """Go with all devices of the account, and forget the group with all its keys.

        Errors: `UnknownGroup`.
        """
        outgoing = Speaker(self._me, self._group(group)).leave(now_ms)
        self._forget(group)
        return [outgoing]

    # ---- messages -----------------------------------------------------------------------------

    def say(
        self, group: bytes, body: PrivateBody, now_ms: int, *, until_ms: int = 0, read_ms: int = 0
    ) -> tuple[Said, list[Outgoing]]:
        """Say something in a group: what its author sees of it, and what goes out.

        At `until_ms`, and `read_ms` after reading, it disappears wherever somebody honest keeps it.
        Errors: `UnknownGroup`, `NotPermitted`, and those of bodies.
        """
        return Speaker(self._me, self._group(group)).say(body, now_ms, until_ms, read_ms)

    def receive(self, admitted: AdmittedSealed, now_ms: int) -> list[Event]:
        """Learn from a sealed message, of any room, in any order, any number of times.

        Best in the order of their times: a message of a former member counts only if it comes
        before the news of the removal, or tells a time before it.
        Errors: `ChatFault`: then nothing was learnt. Where it is `KeyNotAuthorized`, somebody may
            have got a key lately: look it up and try again.
        """
        sealed = admitted.sealed
        if sealed.room == self._inbox.id:
            return self._read_invitation(sealed.payload, sealed.time_ms, now_ms)
        for group in self._memory.groups.values():
            for room in group.rooms:
                if room.id == sealed.room:
                    content = RoomKey(self._me.network, room.seed).uncover(sealed.payload)
                    listener = Listener(self._me, group)
                    events = listener.read(room, content, sealed.time_ms, now_ms)
                    if Left(group.id, self._me.account) in events:
                        self._forget(group.id)
                    return events
        return []

    def tend(self, now_ms: int) -> list[Outgoing]:
        """All that there is to send: invitations, greetings, keys that others asked for.

        Call it after `receive` and whatever changes a group, and every minute or so.
        """
        groups = self._memory.groups.values()
        return [one for group in groups for one in MembershipManager(self._me, group).tend(now_ms)]

    def _read_invitation(self, payload: bytes, time_ms: int, now_ms: int) -> list[Event]:
        invitation = self._me.unseal(self._inbox.uncover(payload), time_ms)
        if invitation is None:
            return []  # for somebody else
        if isinstance(invitation, Advance):
            return self._read_advance(invitation, now_ms)
        found, memory = invitation.group, self._memory
        if found in memory.groups:
            return Listener(self._me, memory.groups[found]).follow(invitation, now_ms)
        if invitation.ticket.count <= memory.left.get(found, 0):
            return []  # from before it left
        known = memory.invitations.get(found)
        if known and known.generation >= invitation.generation:
            return []
        memory.invitations[found] = invitation
        _forget_oldest(memory.invitations, INVITATIONS_ITEMS_MAX)
        return [Invited(found, invitation.name, invitation.account)]

    def _read_advance(self, advance: Advance, now_ms: int) -> list[Event]:
        """Keep keys until this device joins the group."""
        found, memory = advance.group, self._memory
        session = Session(advance.account, advance.key, advance.start)
        if found in memory.groups:
            return Listener(self._me, memory.groups[found]).learn(session, now_ms)
        kept = memory.advances.pop(found, [])
        others = [one for one in kept if one.start != session.start]
        memory.advances[found] = [*others, session][-ADVANCES_ITEMS_MAX:]
        _forget_oldest(memory.advances, INVITATIONS_ITEMS_MAX)
        return []

    def _group(self, group: bytes) -> Group:
        if group not in self._memory.groups:
            raise UnknownGroup(group)
        return self._memory.groups[group]

    def _forget(self, group: bytes) -> None:
        self._memory.left[group] = self._memory.groups.pop(group).ticket.count
        _forget_oldest(self._memory.left, LEFT_ITEMS_MAX)

    # ---- backups ------------------------------------------------------------------------------

    def backup(self, passphrase: str, now_ms: int) -> bytes:
        """The groups and the keys of their history; takes a second, in a worker thread.

        Neither the chat key is in it nor anything that opens what disappears.
        """
        groups = [self._kept(group, now_ms) for group in self._memory.groups.values()]
        backup = _Backup(self._me.account, groups)
        return keystore.lock({_BACKUP: msgspec.msgpack.encode(backup)}, passphrase)

    def restore(self, data: bytes, passphrase: str, now_ms: int) -> None:
        """Take the groups of a backup of the same account, and the keys of their history.

        Then feed what nodes keep of their rooms. Where a group has moved meanwhile, a device of the
        owner or of this account calls this one as soon as it hears of it.
        Errors: `KeystoreUnreadable`, `WrongPassphrase`, `DeviceDamaged`.
        """
        plain = keystore.unlock(data, passphrase, name="the backup").get(_BACKUP, b"")
        if is_later(format_of(plain, msgspec.msgpack.decode), _FORMAT):
            raise DeviceDamaged(f"the backup {WRITTEN_LATER}")
        try:
            backup = msgspec.msgpack.decode(plain, type=_Backup)
        except UNDECODABLE:
            raise DeviceDamaged("this file is not a backup of private groups") from None
        if backup.account != self._me.account:
            raise DeviceDamaged("this is a backup of another account")
        for group in backup.groups:
            known = self._memory.groups.get(group.id)
            if known is not None:
                known.voices.sessions = group.voices.sessions | known.voices.sessions
                for room in group.rooms:
                    known.enter(room)
                continue
            group.post.peers.pop(self._me.key.public, None)
            group.post.begin_anew(now_ms)
            self._memory.groups[group.id] = group

    def _kept(self, group: Group, now_ms: int) -> Group:
        """A group for a backup: this device is one of the others there."""
        card = Speaker(self._me, group).card(now_ms)
        peers = {key: Peer(peer.card, []) for key, peer in group.post.peers.items()}
        return Group(
            group.id, group.name, group.since_ms, group.ticket,
            Correspondence("", 0, 0, peers={**peers, card.key: Peer(card, [])}),
            group.members, group.rooms, Voices(sessions=group.voices.sessions),
        )  # fmt: skip


def _new_post(now_ms: int) -> Correspondence:
    return Correspondence(_ratchets.new_identity(), now_ms, now_ms)


def _forget_oldest(kept: dict[bytes, Any], items_max: int) -> None:
    """Make room for what came last."""
    for oldest in list(kept)[:-items_max]:
        del kept[oldest]
