"""Subscribers of a book that take little processor time: they only check sequence numbers."""

import re
import socket
from contextlib import suppress

import msgspec
from wsproto import ConnectionType, WSConnection, events
from wsproto.frame_protocol import FrameProtocol

RECEIVE_BYTES = 1 << 18
TIMEOUT_S = 30
_FRAMES = FrameProtocol(client=True, extensions=[])
_SEQUENCE = re.compile(rb'"sequence":(\d+),"height"')


class Subscriber:
    """A stream that the node counts as a client of its own, if it trusts loopback as a proxy."""

    def __init__(self, port: int, number: int, topic: dict[str, str]) -> None:
        client = b"x-forwarded-for", b"10.0.%d.%d" % divmod(number, 256)
        request = events.Request("localhost", "/v1/stream", extra_headers=[client])
        wish = _FRAMES.send_data(msgspec.json.encode({"op": "subscribe", **topic}).decode())
        self.socket = socket.create_connection(("127.0.0.1", port), TIMEOUT_S)
        self.socket.sendall(WSConnection(ConnectionType.CLIENT).send(request) + wish)
        self._rest = b""
        self.sequence = -1
        while self.sequence < 0:
            self.read()
        self.socket.setblocking(False)

    def read(self) -> None:
        """Take what has arrived. Errors: ConnectionError after a gap, or at the stream's end."""
        with suppress(BlockingIOError):
            if not (data := self.socket.recv(RECEIVE_BYTES)):
                raise ConnectionError("the node has closed a stream")
            *pieces, self._rest = _SEQUENCE.split(self._rest + data)
            self.sequence += len(pieces) // 2
            if pieces and int(pieces[-1]) != self.sequence:
                raise ConnectionError(f"an update before number {int(pieces[-1])} is missing")

    def keep_alive(self) -> None:
        """Send a pong, as a client must do once a minute."""
        self.socket.send(_FRAMES.pong())
