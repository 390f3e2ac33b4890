"""The rooms of a session: public ones, and private ones that only members can read.

async with open_room("+friends", node, wallet, file) as room:
    await room.say(Say("hello"))
"""

import time
from collections.abc import AsyncIterator
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Protocol

from typer import BadParameter

from outcry.chat import Say
from outcry.chat.bodies import Body, PrivateBody
from outcry.cli.chat.terminal.conversation import inset
from outcry.cli.connect import open_trader, open_viewer
from outcry.cli.options import MAIN_ACCOUNT
from outcry.cli.output import instant

if TYPE_CHECKING:
    from outcry.client import ChatView, Trader, Viewer, Wallet
    from outcry.client.private_chat import Private

MESSAGES_DEFAULT = 50
_SOON_S = 604_800  # before a key expires, the user is warned
_DIGITS = 8  # of the network's id and of the trading key, in a file's name


class Room(Protocol):
    """The operations of every room. Without a `trader`, the user can only read."""

    name: str
    viewer: "Viewer"
    trader: "Trader | None"

    async def enter(self) -> None:
        """Join the room, if that takes an invitation."""

    def listen(self) -> "AbstractAsyncContextManager[AsyncIterator[ChatView]]":
        """The newest messages, then each new one."""

    async def history(
        self, limit: int = MESSAGES_DEFAULT, before: str | None = None
    ) -> "list[ChatView]":
        """Messages, oldest first; those before the CID `before` when it is given."""

    async def decisions(self) -> "list[ChatView]":
        """The decisions of moderators so far."""

    async def search(self, words: str) -> "list[ChatView]":
        """All messages with these words."""

    async def say(self, body: Body, lasts_s: float = 0) -> str:
        """Send a message; its CID."""

    async def share(self, path: Path) -> str:
        """Store a file on a node, and send its address to the room."""

    def notices(self) -> AsyncIterator[str]:
        """Events other than messages, as text."""


class PublicRoom:
    """The room of a market or a community."""

    def __init__(self, viewer: "Viewer", trader: "Trader | None", name: str) -> None:
        self.viewer = viewer
        self.trader = trader
        self.name = name

    async def enter(self) -> None:
        return

    def listen(self) -> "AbstractAsyncContextManager[AsyncIterator[ChatView]]":
        return self.viewer.listen(self.name)

    async def history(
        self, limit: int = MESSAGES_DEFAULT, before: str | None = None
    ) -> "list[ChatView]":
        return await self.viewer.history(self.name, limit=limit, before=before)

    async def decisions(self) -> "list[ChatView]":
        return await self.viewer.decisions(self.name)

    async def search(self, words: str) -> "list[ChatView]":
        return await self.viewer.search(self.name, words)

    async def say(self, body: Body, lasts_s: float = 0) -> str:
        return await speaker(self).say(self.name, body, lasts_s=lasts_s)

    async def share(self, path: Path) -> str:
        kept = await speaker(self).put_file(path)
        return await self.say(Say(f"{path.name}: /ipfs/{kept.cid}"))

    async def notices(self) -> AsyncIterator[str]:
        return
        yield


class PrivateRoom:
    """A group, or a conversation with one account."""

    def __init__(self, trader: "Trader", private: "Private", name: str) -> None:
        self.viewer: Viewer = trader
        self.trader: Trader | None = trader
        self.private = private
        self.name = name

    async def enter(self) -> None:
        if self.name.startswith("@"):
            await self.private.direct(self.name)
        elif self.name in {one.room for one in self.private.invitations}:
            await self.private.join(self.name)

    def listen(self) -> "AbstractAsyncContextManager[AsyncIterator[ChatView]]":
        return self.private.listen(self.name)

    async def history(
        self, limit: int = MESSAGES_DEFAULT, before: str | None = None
    ) -> "list[ChatView]":
        return await self.private.history(self.name, limit=limit, before=before)

    async def decisions(self) -> "list[ChatView]":
        return []

    async def search(self, words: str) -> "list[ChatView]":
        return await self.private.search(self.name, words)

    async def say(self, body: PrivateBody, lasts_s: float = 0) -> str:
        return await self.private.say(self.name, body, lasts_s=lasts_s)

    async def share(self, path: Path) -> str:
        return await self.say(await self.private.attach(path))

    async def notices(self) -> AsyncIterator[str]:
        from outcry.chat.private import Doubled, Invited, Joined, Left, Removed, Said, Undecryptable

        if self.private.until_ms < (time.time() + _SOON_S) * 1_000:
            yield (
                f"your chat key expires at {instant(self.private.until_ms)}, and you then lose "
                "your private rooms; renew it before: outcry wallet authorize --days 365"
            )
        with self.private.events() as events:
            here = await self.private.called(self.name)
            async for where, event in events:
                room = "" if where == here else f" in {where}"
                match event:
                    case Invited(_, _, account):
                        who = await self._who(account)
                        yield (
                            f"{who} invites you; to accept, leave this room and run: "
                            f"outcry chat join {where}"
                        )
                    case Said(account=account, body=Say(text)) if room:
                        yield f"{await self._who(account)}{room}: {inset(text)}"
                    case Joined(_, account):
                        yield f"{await self._who(account)} has joined{room}"
                    case Left(_, account):
                        yield f"{await self._who(account)} has left{room}"
                    case Removed(_, account):
                        yield f"{await self._who(account)} was removed{room}"
                    case Undecryptable():
                        yield f"a message{room} cannot be read yet: its keys have not arrived"
                    case Doubled():
                        yield (
                            f"another program uses this wallet's trading key{room}, so each misses "
                            "some messages; on one of the machines, run: outcry wallet new-key"
                        )

    async def members(self) -> list[str]:
        """The members, by name or address."""
        here = await self.private.called(self.name)
        accounts = {who for one in self.private.groups if one.room == here for who in one.members}
        called = await self.viewer.names(accounts)
        return sorted(called.get(account, account) for account in accounts)

    async def _who(self, account: bytes) -> str:
        address = "0x" + account.hex()
        return (await self.viewer.names([address])).get(address, address)


async def check_room(room: Room) -> None:
    """Raise BadParameter for an unknown public room or a conversation with yourself."""
    if is_private(room.name):
        who = room.name.removeprefix("@")
        if who != room.name and await room.viewer.names.account_of(who) == speaker(room).address:
            raise BadParameter("you cannot chat with yourself; name another account")
        return
    rooms = [one.name for one in await room.viewer.rooms()]
    if room.name not in rooms and not await _is_readable(room):
        meant = f"#{room.name.lower()}"
        near = f"did you mean '{meant}', in quotes?" if meant in rooms else "see: outcry room list"
        raise BadParameter(f"there is no room {room.name!r}; {near}")


async def _is_readable(room: Room) -> bool:
    """Whether the node has a room that it does not list, such as the discussion of a listing."""
    from outcry.client import RefusedByNode

    if not room.name.replace("-", "").isalnum():
        return False
    try:
        await room.history(1)
    except RefusedByNode:
        return False
    return True


def speaker(room: Room) -> "Trader":
    """The trader that writes in a room. Errors: BadParameter without a wallet."""
    if room.trader is None:
        raise BadParameter(
            "without a wallet you can only read; leave, and join again with --wallet FILE"
        )
    return room.trader


def is_private(room: str) -> bool:
    """Whether only members can read there: +friends, @alice."""
    return room.startswith(("+", "@"))


@asynccontextmanager
async def open_private(
    node: str, wallet: "Wallet", file: Path
) -> "AsyncIterator[tuple[Trader, Private]]":
    """The private rooms of the wallet in `file`. Their keys are in another file beside it.

    Errors: those of `Trader.connect` and `Trader.private`.
    """
    async with (
        open_trader(node, wallet) as trader,
        trader.private(device_file(trader, file)) as private,
    ):
        yield trader, private


def device_file(trader: "Trader", wallet: Path) -> Path:
    """The file with the keys of a trader's private rooms, beside that of its wallet."""
    network, key = trader.network.hex(), trader.wallet.trading.public.hex()
    return wallet.with_name(f"{wallet.stem}-{network[:_DIGITS]}-{key[:_DIGITS]}.private")


@asynccontextmanager
async def open_room(
    room: str, node: str, wallet: "Wallet | None", file: Path, account: str = MAIN_ACCOUNT
) -> AsyncIterator[Room]:
    """A room, joined with the wallet in `file`. A public one can be read without a wallet.

    Errors: those of `open_trader`, `open_viewer` and `open_private`.
    """
    from outcry.client import room_name

    if is_private(room):
        assert wallet is not None, "only members can read there"
        async with open_private(node, wallet, file) as (trader, private):
            trader._terms.approve = None  # the room has the keyboard
            yield PrivateRoom(trader, private, room)
    elif wallet is None:
        async with open_viewer(node) as viewer:
            yield PublicRoom(viewer, None, room_name(room))
    else:
        async with open_trader(node, wallet, account=account) as trader:
            trader._terms.approve = None
            yield PublicRoom(trader, trader, room_name(room))
