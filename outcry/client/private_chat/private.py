"""The SDK's private rooms, addressed by the name of a group or an account."""

from collections.abc import AsyncIterator
from contextlib import AbstractContextManager, aclosing, asynccontextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from secrets import token_hex
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING

import trio

from outcry.chat.bodies import Attach, PrivateBody, Say, as_sent
from outcry.chat.faults import KeyNotAuthorized, NotPermitted
from outcry.chat.private import PrivateGroup, Said, seal_file
from outcry.client._listening import MESSAGES_DEFAULT
from outcry.client.amounts import milliseconds
from outcry.client.envelopes.proofs import Proofs, Validators
from outcry.client.faults import NoSuchGroup
from outcry.client.files import Progress, no_progress
from outcry.client.private_chat._keeper import Happened, Identity, Keeper, open_keeper, room_called
from outcry.client.private_chat._listener import Listener
from outcry.client.private_chat._traffic import Traffic
from outcry.client.talk import ChatView
from outcry.client.transport.http import Nodes
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.cid import from_text, to_text
from outcry.primitives.text.human_text import composed, harmless, same_words

if TYPE_CHECKING:
    from outcry.client.base_trader import BaseTrader

FILE_PART_BYTES = 65_536  # of a file are read at a time


@dataclass(frozen=True, slots=True)
class GroupView:
    """A private room: `+friends` for a group, or `@0x…` for direct messages.

    `members` is sorted in ascending order.
    """

    room: str
    owner: str
    members: list[str]


@dataclass(frozen=True, slots=True)
class InvitationView:
    """An invitation from `account` to join `room`."""

    room: str
    account: str


class Private:
    """The private rooms of a wallet on this device. Made by `Trader.private`.

    A room is `+friends` for a group, and `@alice` or `@0x…` for direct messages.
    """

    def __init__(self, trader: "BaseTrader", me: Identity, keeper: Keeper) -> None:
        self._trader = trader
        self._me = me
        self._keeper = keeper

    @property
    def until_ms(self) -> int:
        """The time at which the trading key expires, in milliseconds.

        Renew the key before then, or other members will remove this device from their rooms.
        """
        return self._keeper.until_ms

    # ---- who belongs ---------------------------------------------------------------------------

    @property
    def groups(self) -> list[GroupView]:
        """The rooms that this device has joined."""
        return [
            GroupView(self._keeper.name(one.id), _hexed(one.owner), list(map(_hexed, one.members)))
            for one in self._keeper.device.groups
            if self._keeper.name(one.id)  # others are just being learnt of
        ]

    @property
    def invitations(self) -> list[InvitationView]:
        """Invitations that you have not accepted yet."""
        return [
            InvitationView(self._keeper.name(one.group), _hexed(one.account))
            for one in self._keeper.device.invitations
            if self._keeper.name(one.group)
        ]

    async def found(self, name: str) -> str:
        """Create a group that you own, and return its room name."""
        async with self._keeper.changing() as now_ms:
            group = self._keeper.device.found(composed(name.removeprefix("+")), now_ms)
        return self._keeper.name(group)

    async def direct(self, who: str) -> str:
        """Open the room for direct messages with an account.

        Errors: `KeyNotAuthorized` if the account has no key that may chat; `AccountUnproven`.
        """
        room, account = await self.called(who), await self._account(who)
        if self._talks(room, account):
            return room
        if any(one.room == room for one in self.invitations):
            await self.join(room)
            return room
        keys = await self._chat_keys(account, who)
        async with self._keeper.changing() as now_ms:
            group = self._keeper.device.found("", now_ms)
            self._keeper.device.invite(group, account, keys, now_ms)
        return room

    async def invite(self, room: str, who: str) -> None:
        """Invite an account to a group that you own, or invite your other devices to any room.

        Errors: `NotPermitted`, `GroupFull`; any error from `direct`.
        """
        group, account = self._group(await self.called(room)), await self._account(who)
        if not group.name and account not in group.members:
            raise NotPermitted("direct messages are between two accounts; create a group for more")
        keys = await self._chat_keys(account, who)
        async with self._keeper.changing() as now_ms:
            self._keeper.device.invite(group.id, account, keys, now_ms)

    async def remove(self, room: str, who: str) -> None:
        """Remove an account from a group that you own.

        Errors: `NotPermitted`.
        """
        group, account = self._group(await self.called(room)), await self._account(who)
        async with self._keeper.changing():
            self._keeper.device.remove(group.id, account)

    async def join(self, room: str) -> None:
        """Accept an invitation."""
        room = await self.called(room)
        for one in self._keeper.device.invitations:
            if self._keeper.name(one.group) == room:
                async with self._keeper.changing() as now_ms:
                    self._keeper.device.join(one.group, now_ms)
                return
        self._group(room)

    async def leave(self, room: str) -> None:
        """Leave a room on all of the account's devices, and delete its messages from this
        device.
        """
        room = await self.called(room)
        for group in self._groups(room) or [self._group(room)]:
            await self._keeper.leave(group.id)

    # ---- talk ----------------------------------------------------------------------------------

    async def say(self, room: str, what: str | PrivateBody, *, lasts_s: float = 0) -> str:
        """Send a message to a room, and return its CID.

        If no node is reachable, do not resend the message. It is queued and sent later, provided
        that this program keeps running.
        """
        room = await self.called(room) if room.startswith("+") else await self.direct(room)
        group, body = self._group(room), as_sent(Say(what) if isinstance(what, str) else what)
        async with self._keeper.changing() as now_ms:
            until_ms = now_ms + milliseconds(lasts_s) if lasts_s else 0
            message, outgoing = self._keeper.device.say(group.id, body, now_ms, until_ms=until_ms)
            self._keeper.send(outgoing)
            self._keeper.said_here(message)
        return to_text(message.id)

    async def history(
        self, room: str, *, limit: int = MESSAGES_DEFAULT, before: str | None = None
    ) -> list[ChatView]:
        """Return a room's messages, oldest first.

        To fetch earlier messages, pass the CID of a message as `before`. Reading direct messages
        accepts the invitation to that conversation.
        """
        found = await self._all(room)
        cids = [one.cid for one in found]
        end = cids.index(before) if before in cids else len(found)
        return found[max(0, end - limit) : end]

    async def search(self, room: str, words: str) -> list[ChatView]:
        """Return the room's messages that contain `words`, ignoring case."""
        found = await self._all(room)
        return [one for one in found if same_words(words) in same_words(one.text)]

    @asynccontextmanager
    async def listen(self, room: str) -> AsyncIterator[AsyncIterator[ChatView]]:
        """Stream a room's recent messages and then each new message, without duplicates."""
        called = await self.called(room)
        with self._keeper.listening() as events:
            yield self._each(called, await self.history(room), events)

    def events(self) -> AbstractContextManager[Listener[Happened]]:
        """Subscribe to future events, such as members joining or leaving, each with its room."""
        return self._keeper.listening()

    async def attach(self, path: str | Path, *, progress: Progress = no_progress) -> Attach:
        """Encrypt a file, upload it to a node, and return an attachment to pass to `say`.

        Members of the room download the file with `Trader.get_file`.
        """
        with TemporaryDirectory() as folder:
            sealed = Path(folder) / f"private-{token_hex(8)}"  # what nodes read
            key, size = await trio.to_thread.run_sync(_seal, Path(path), sealed)
            kept = await self._trader.put_file(sealed, progress=progress)
        return Attach(from_text(kept.cid), key, size, composed(harmless(Path(path).name)))

    # ---- backups -------------------------------------------------------------------------------

    async def backup(self, passphrase: str) -> bytes:
        """Return an encrypted backup of all groups, including the keys to their history."""
        async with self._keeper.changing() as now_ms:
            work = self._keeper.device.backup
            return await trio.to_thread.run_sync(work, passphrase, now_ms)

    async def restore(self, data: bytes, passphrase: str) -> None:
        """Restore the groups from a backup of the same account, adding them to this device.

        Errors: `KeystoreUnreadable`, `WrongPassphrase`, `DeviceDamaged`.
        """
        async with self._keeper.changing() as now_ms:
            work = self._keeper.device.restore
            await trio.to_thread.run_sync(work, data, passphrase, now_ms)
            self._keeper.read_again()

    # ---- names ---------------------------------------------------------------------------------

    async def called(self, room: str) -> str:
        """Return a room's canonical name, as used in `groups` and `events`."""
        if room.startswith("+"):
            return room_called(room[1:])
        return f"@{_hexed(await self._account(room))}"

    async def _account(self, who: str) -> bytes:
        """Resolve a name or address to an account.

        Errors: `InvalidKey`; `RefusedByNode` (E474) for a name that nobody has.
        """
        return await self._trader.names.account_of(who.removeprefix("@"))

    async def _chat_keys(self, account: bytes, who: str) -> list[bytes]:
        """The chat keys of somebody's devices but this one."""
        await self._keeper.keys.learn(account)
        own = SigningKey(self._me.seed).public
        if keys := [key for key in self._keeper.keys.of(account) if key != own]:
            return keys
        raise KeyNotAuthorized(
            f"{who} has no key that may chat; its owner has to run: outcry wallet authorize"
        )

    def _groups(self, room: str) -> list[PrivateGroup]:
        """Several where two accounts had the idea to talk at once."""
        found = [one for one in self._keeper.device.groups if self._keeper.name(one.id) == room]
        return sorted(found, key=lambda one: one.id)

    def _talks(self, room: str, account: bytes) -> list[PrivateGroup]:
        """Those of them in which the other one still is."""
        return [one for one in self._groups(room) if account in one.members]

    def _group(self, room: str) -> PrivateGroup:
        """Where to speak: both choose the same. Errors: `NoSuchGroup`."""
        found = self._groups(room)
        if not found:
            raise NoSuchGroup(room)
        return max(found, key=lambda one: (len(one.members), one.id))

    async def _all(self, room: str) -> list[ChatView]:
        called = await self.called(room)
        if called.startswith("+"):
            self._group(called)
        elif not self._groups(called) and called in {one.room for one in self.invitations}:
            await self.join(called)
        messages = await self._keeper.said([one.id for one in self._groups(called)])
        return [_view(called, one) for one in messages]

    async def _each(
        self, room: str, past: list[ChatView], events: Listener[Happened]
    ) -> AsyncIterator[ChatView]:
        shown = {one.cid for one in past}
        for one in past:
            yield one
        async for where, event in events:
            if where == room and isinstance(event, Said) and to_text(event.id) not in shown:
                shown.add(to_text(event.id))
                yield _view(room, self._keeper.read(event))


@asynccontextmanager
async def open_private(
    trader: "BaseTrader", nodes: Nodes, validators: Validators, me: Identity, path: Path
) -> AsyncIterator[Private]:
    """See `Trader.private`. It has its own connections, on which no sign-in names the owner."""
    async with aclosing(Nodes(nodes.endpoints)) as anonymous:
        ask = Proofs(anonymous, trader.genesis, validators).keys
        async with open_keeper(path, me, ask, Traffic(anonymous)) as keeper:
            yield Private(trader, me, keeper)


def _view(room: str, message: Said) -> ChatView:
    return ChatView(
        to_text(message.id),
        room,
        _hexed(message.account),
        message.time_ms,
        message.until_ms,
        [to_text(head) for head in message.heads],
        message.body,
    )


def _hexed(account: bytes) -> str:
    return "0x" + account.hex()


def _seal(path: Path, sealed: Path) -> tuple[bytes, int]:
    """Write a file encrypted; the key, and how long the file is."""
    with path.open("rb") as source, sealed.open("wb") as target:
        key, parts = seal_file(iter(partial(source.read, FILE_PART_BYTES), b""))
        target.writelines(parts)
        return key, source.tell()
