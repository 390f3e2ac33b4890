"""Takes a socket from the HTTP server, which has checked its request for a WebSocket."""

import socket
from typing import Final, NamedTuple

from starlette.types import Scope
from wsproto.utilities import generate_accept_token

from outcry.node.api.connection import connection_of

SERVER_KEY: Final = "server"  # where anycorn's server of a connection is, in the scope's state

_ANSWER: Final = (
    b"HTTP/1.1 101 \r\nsec-websocket-accept: %b\r\nupgrade: WebSocket\r\n"
    b"connection: Upgrade\r\n\r\n"
)


class Upgrade(NamedTuple):
    """A socket, the `answer` that it is yet to get, and what the client has sent ahead."""

    sock: socket.socket
    answer: bytes
    unparsed: bytes


def take_socket(scope: Scope) -> Upgrade | None:
    """End the server's part in a connection; None if the connection is over."""
    protocol = scope["state"][SERVER_KEY].protocol.protocol
    if (stream := protocol.stream) is None or stream.handshake.key is None:
        return None
    stream.closed = True  # so the server sends no answer of its own
    if (sock := connection_of(scope).detach()) is None:
        return None
    unparsed = bytes(stream.pre_accept_data + protocol.connection.buffer)
    return Upgrade(sock, _ANSWER % generate_accept_token(stream.handshake.key), unparsed)
