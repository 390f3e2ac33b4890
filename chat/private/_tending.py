"""Group membership: who belongs to a group, and what this device has to do about it.

Nothing is sent when something is learnt, or wished: `tend` looks at what is known, and does what is
missing. So it does not matter in which order things came, or how often. Who has been away first
learns everything, and then does once what is still to be done.
"""

from collections.abc import Iterable, Iterator
from secrets import token_bytes
from typing import Final

from outcry.chat.faults import GroupFull, NotPermitted
from outcry.chat.private._credentials import Credentials
from outcry.chat.private._group import Call, Group, Room
from outcry.chat.private._rooms import Outgoing, RoomKey
from outcry.chat.private._speaking import Speaker, mail
from outcry.chat.private.shapes import ACCOUNTS_ITEMS_MAX, CHANGES_ITEMS_MAX, Invitation, Ticket

MEMBERS_ITEMS_MAX: Final = 64  # accounts that belong at a time; more: GroupFull
TURN_MS: Final = 60_000  # so long each device of the owner leaves it to the one before
SEED_BYTES: Final = 32


class MembershipManager:
    """Maintains the membership of a group for this device, `me`."""

    def __init__(self, me: Credentials, group: Group) -> None:
        self._me = me
        self._group = group

    def invite(self, account: bytes, devices: Iterable[bytes], now_ms: int) -> None:
        """Have an account in the group, and call these devices of it, by their chat keys.

        Errors: `NotPermitted`, `KeyNotAuthorized`, `BadSignature`, `GroupFull`.
        """
        group, called = self._group, list(devices)
        if self._me.account not in (group.owner, account):
            raise NotPermitted("only the group's founder invites other accounts")
        for device in called:
            self._me.check_device(account, device, now_ms)
        if not group.belongs(account):
            if len(group.accounts) >= MEMBERS_ITEMS_MAX:
                raise GroupFull(
                    f"a group has at most {MEMBERS_ITEMS_MAX} accounts at a time; remove one first"
                )
            known = group.members.get(account, 0)
            is_full = not known and len(group.members) >= ACCOUNTS_ITEMS_MAX
            if is_full or known >= CHANGES_ITEMS_MAX:
                raise GroupFull(
                    "too many accounts have joined and left this group; found another one"
                )
            group.count(account, known + 1)
        since_ms = group.since_ms if account == self._me.account else now_ms
        for device in called:
            group.calls[device] = Call(account, since_ms)

    def remove(self, account: bytes) -> None:
        """Have an account out of the group.

        Errors: `NotPermitted`.
        """
        group = self._group
        if self._me.account != group.owner or account == group.owner:
            raise NotPermitted(
                "only the group's founder removes others; to go yourself, use: outcry chat group "
                "leave"
            )
        if group.belongs(account):
            group.count(account, group.members[account] + 1)
            group.alarm_ms = 1  # long ago: it is this device's turn

    def tend(self, now_ms: int) -> Iterator[Outgoing]:
        """Everything that this device has to send now."""
        group, speaker = self._group, Speaker(self._me, self._group)
        if self._has_to_move(now_ms):
            self._move(now_ms)
        for device, call in group.calls.items():
            may_come = self._me.authorize(call.account, device, now_ms) is not False
            if may_come and group.belongs(call.account) and call.is_due(now_ms):
                yield self._invitation(device, call, now_ms)
                call.times, call.sent_ms = call.times + 1, now_ms
        allowed = set(speaker.devices(now_ms))
        for session, device in sorted(group.answers):
            if device in allowed:
                yield from speaker.share_keys(session, device, now_ms)
        group.answers.clear()
        lacks, has_news = group.voices.lacks(now_ms), group.post.renew(now_ms)
        if lacks or has_news or group.greeted != group.room.id:
            yield speaker.greet(lacks, now_ms)
            group.greeted = group.room.id

    def _has_to_move(self, now_ms: int) -> bool:
        """Whether somebody knows the room who must not, and it is this device's turn to act.

        All devices of the owner see it at once. They act one after the other, if it still holds, or
        each would make a room of its own.
        """
        group, me = self._group, self._me
        if me.account != group.owner:
            return False
        if not group.has_secret() and not group.revoked(me.authorize, now_ms):
            group.alarm_ms = 0
            return False
        group.alarm_ms = group.alarm_ms or now_ms
        devices = Speaker(me, group).devices(now_ms)
        own = [key for key in devices if group.post.peers[key].card.account == me.account]
        turn = sum(key < me.key.public for key in own)
        return now_ms - group.alarm_ms >= turn * TURN_MS

    def _move(self, now_ms: int) -> None:
        """Make another room, and have all devices called there that may know it."""
        group = self._group
        group.forget_revoked(self._me.authorize, now_ms)
        seed = token_bytes(SEED_BYTES)
        room = RoomKey(self._me.network, seed).id
        group.enter(Room(room, seed, group.room.generation + 1, now_ms, dict(group.members)))
        group.ticket = self._ticket(self._me.account)  # the last one may be of a revoked key
        group.call_all(now_ms)

    def _invitation(self, device: bytes, call: Call, now_ms: int) -> Outgoing:
        """An invitation to the present room."""
        group, room = self._group, self._group.room
        invitation = Invitation(
            group.id, group.name, call.since_ms, room.seed, room.generation, room.made_ms,
            group.standings(), self._ticket(call.account),
            self._me.account, self._me.key.public, bytes(64),
        )  # fmt: skip
        return mail(self._me, invitation, device, now_ms)

    def _ticket(self, account: bytes) -> Ticket:
        """The ticket of an account: an owner's device writes one, others have only their own."""
        group = self._group
        if self._me.account != group.owner:
            return group.ticket
        return self._me.sign_ticket(group.id, account, group.members[account])
