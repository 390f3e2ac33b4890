"""Binary messages and their answers, without the queues and tasks of the general server.

Those cost several times as much as the message itself. As with `node.api.posts`, a client cannot
tell which way a message went.
"""

from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from typing import Final

from starlette.types import Message, Scope
from starlette.websockets import WebSocketDisconnect

SERVER_KEY: Final = "server"  # where anycorn's server of a connection is, in the scope's state

_TEXT_FRAME: Final = 0x81  # FIN and opcode 1, RFC 6455 section 5.2
_LENGTH_FOLLOWS: Final = 126  # in two bytes


@contextmanager
def divert_binary(scope: Scope, take: Callable[[bytes], Awaitable[None]]) -> Iterator[None]:
    """Have the task that reads a WebSocket call `take` for binary messages, and wait for it."""
    stream = scope["state"][SERVER_KEY].protocol.protocol.stream
    if stream is None:  # the client has left
        raise WebSocketDisconnect
    put = stream.app_put

    async def divert(message: Message) -> None:
        data = message.get("bytes")
        await (put(message) if data is None else take(data))

    stream.app_put = divert
    try:
        yield
    finally:
        stream.app_put = put


def text_frame(payload: bytes) -> bytes:
    """A server's WebSocket frame for a text of less than 64 KiB."""
    if len(payload) < _LENGTH_FOLLOWS:
        return bytes((_TEXT_FRAME, len(payload))) + payload
    return bytes((_TEXT_FRAME, _LENGTH_FOLLOWS)) + len(payload).to_bytes(2) + payload
