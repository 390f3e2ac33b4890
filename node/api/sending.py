"""Streamed HTTP responses for files and archives.

    with ExitStack() as held:
        held.enter_context(places.take(call.client))
        ...
        return LongAnswer(pieces, size, held.pop_all(), media_type, name)

An answer that somebody reads slowly holds memory, or room on the disk. So there are a limited
number of them, and fewer for each client; and none takes longer than a file of its size may.
"""

from collections.abc import AsyncIterator, Iterator
from contextlib import ExitStack, contextmanager, suppress
from typing import Final

import trio
from starlette.responses import StreamingResponse
from starlette.types import Receive, Scope, Send

from outcry.node.api.shares import Shares
from outcry.node.faults import NotReady, TooManyRequests
from outcry.node.files.uploads import deadline_s
from outcry.primitives.faults import RemoteFault

LONG_ANSWERS_MAX: Final = 64  # files at once; one more: E494
LONG_ANSWERS_PER_CLIENT_MAX: Final = 8  # files at once, and fewer if many want some; one more: E429
EXPORTS_MAX: Final = 2  # archives at once, each of which lies on the disk; one more: E494
EXPORTS_PER_CLIENT_MAX: Final = 1  # archives at once; one more: E429


class ResponseSlots:
    """A limit on concurrent responses: `most` in all, `each` of them to one client."""

    def __init__(self, most: int, each: int) -> None:
        self._most = most
        self._shares = Shares("answers", most, each)

    @contextmanager
    def take(self, client: str) -> Iterator[None]:
        """Hold a place for one response to a client. Errors: `TooManyRequests`, `NotReady`."""
        with self._shares.hold(client) as held:
            if not held.more():
                mine = self._shares.of(client)
                if mine:
                    raise TooManyRequests(
                        "this node is sending you as many files or archives as it can, "
                        f"{mine} at a time; read what is coming first"
                    )
                raise NotReady(
                    f"this node is sending {self._most} files or archives already; use another one"
                )
            yield


class LongAnswer(StreamingResponse):
    """A streamed response of `size` bytes, as a file that is called `name`.

    What is `held` is let go of in the end. When a part cannot be had, or the client is too slow,
    the connection ends before the answer does, so that nobody takes it for a whole one; that is no
    mistake of the server's.
    """

    def __init__(
        self, pieces: AsyncIterator[bytes], size: int, held: ExitStack, media: str, name: str
    ) -> None:
        headers = {
            "content-length": str(size),
            "content-disposition": f'attachment; filename="{name}"',
        }
        super().__init__(pieces, media_type=media, headers=headers)
        self._held = held
        self._size = size

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        with self._held:
            await super().__call__(scope, receive, send)

    async def stream_response(self, send: Send) -> None:
        with trio.move_on_after(deadline_s(self._size)), suppress(RemoteFault):
            await super().stream_response(send)
