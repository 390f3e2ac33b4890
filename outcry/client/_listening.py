"""The part of `Viewer` that reads public chat rooms.

Each method imports what reads and checks messages: most of those who look at a market do without.
"""

from __future__ import annotations

from contextlib import asynccontextmanager
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import AsyncIterator
    from contextlib import AbstractAsyncContextManager

    from outcry.client.stream import Stream
    from outcry.client.talk import ChatView, SignedList
    from outcry.client.transport.http import Nodes

MESSAGES_DEFAULT = 50
PAGE_MESSAGES_MAX = 1_000  # of a page: more is refused


class Listener:
    """The methods of `Viewer` that read the public chat of one network."""

    network: bytes
    _nodes: Nodes

    if TYPE_CHECKING:

        def stream(self, channel: str, **key: str) -> AbstractAsyncContextManager[Stream]: ...

    async def history(
        self, room: str, *, limit: int = MESSAGES_DEFAULT, before: str | None = None
    ) -> list[ChatView]:
        """Return a room's messages, oldest first.

        To fetch earlier messages, pass the CID of a message as `before`.
        """
        from outcry.client.talk import SignedList, room_path

        page = await self._nodes.get(room_path(room), SignedList, limit=limit, before=before)
        return await self._read_messages(room, page)

    async def decisions(self, room: str) -> list[ChatView]:
        """Return a room's moderation messages in chronological order.

        These are the `Pin`, `Hide` and `Ban` messages of its owner and moderators. Add them to a
        `Timeline` to filter out hidden messages.
        """
        from outcry.client.talk import SignedList, room_path

        page = await self._nodes.get(f"{room_path(room)}/decisions", SignedList)
        return await self._read_messages(room, page)

    async def _read_messages(self, room: str, page: SignedList) -> list[ChatView]:
        import trio

        from outcry.client.talk import read_talk, room_name

        arguments = page.messages, room_name(room), self.network, self._nodes.endpoints[0]
        return await trio.to_thread.run_sync(read_talk, *arguments)

    async def search(self, room: str, words: str) -> list[ChatView]:
        """Return the room's messages that contain `words`, ignoring case, oldest first."""
        from outcry.primitives.text.human_text import same_words

        found: list[ChatView] = []
        before = None
        while page := await self.history(room, limit=PAGE_MESSAGES_MAX, before=before):
            found[:0] = [item for item in page if same_words(words) in same_words(item.text)]
            before = page[0].cid
        return found

    async def heads(self, room: str) -> list[str]:
        """Return the CIDs that the room's next message should reference as its predecessors."""
        from outcry.client.talk import SignedList, room_path

        return (await self._nodes.get(room_path(room), SignedList, limit=1)).heads

    @asynccontextmanager
    async def listen(self, room: str) -> AsyncIterator[AsyncIterator[ChatView]]:
        """Stream a room's recent messages and then each new message, without duplicates."""
        from outcry.client.talk import each_once, room_name

        async with self.stream("chat", room=room_name(room)) as updates:
            yield each_once(updates, room_name(room), self.network, self._nodes.endpoints[0])
