"""Writes the frames of one WebSocket (RFC 6455, section 5.2).

Messages are collected until `flush`, and then leave in one write. Only if the kernel does not take
all of it, a task waits for the client, and later messages wait in the stream's outbox.
"""

import socket
from collections.abc import Iterator, Mapping
from functools import lru_cache
from typing import Final

import trio
from wsproto.frame_protocol import CloseReason, FrameProtocol

from outcry.node.api import faults
from outcry.node.api.outbox import SEND_TIMEOUT_S, LargeUpdate, Outbox, Part
from outcry.node.api.shares import Held
from outcry.node.faults import NotReady
from outcry.primitives.faults import RemoteFault

WRITE_BYTES_MAX: Final = 16_384  # collected for one write; then it leaves without a `flush`
CLOSING_TIMEOUT_S: Final = 5.0  # from our close frame to the end of the connection
CLOSE_CODES: Final[Mapping[str, int]] = {
    NotReady.code: 1001,
    faults.TooSlow.code: 4008,
    faults.StreamIdle.code: 4009,
    faults.TooManyFaults.code: 4029,
    faults.FeedLost.code: 1013,
    faults.Unexpected.code: 1011,
}
CONTROL_FRAMES: Final = FrameProtocol(client=False, extensions=[])

_HEADERS_ITEMS_MAX: Final = 1_024  # lengths whose header is at hand
_TEXT_FRAME: Final = 0x81  # FIN and opcode 1
_TWO_BYTES_FOLLOW: Final = 126
_EIGHT_BYTES_FOLLOW: Final = 127


@lru_cache(_HEADERS_ITEMS_MAX)
def text_header(length: int) -> bytes:
    """What a server sends before a text of so many bytes."""
    if length < _TWO_BYTES_FOLLOW:
        return bytes((_TEXT_FRAME, length))
    if length < 1 << 16:
        return bytes((_TEXT_FRAME, _TWO_BYTES_FOLLOW)) + length.to_bytes(2)
    return bytes((_TEXT_FRAME, _EIGHT_BYTES_FOLLOW)) + length.to_bytes(8)


class Writer:
    """The sending side of a socket. No call waits. To end the connection, it cancels `scope`."""

    def __init__(
        self, sock: socket.socket, outbox: Outbox, unread: Held, tasks: trio.Nursery
    ) -> None:
        self._socket = sock
        self._outbox = outbox
        self._unread = unread
        self._tasks = tasks
        self._unsent = bytearray()
        self.scope = trio.CancelScope()
        self.is_waiting = False
        self.is_open = True

    def offer(self, payload: bytes) -> None:
        """Queue a text message."""
        if not self.is_open:
            return
        if self.is_waiting:
            self._outbox.offer(payload)
            return
        self._unsent += text_header(len(payload)) + payload
        if len(self._unsent) >= WRITE_BYTES_MAX:
            self.flush()

    def offer_large(self, update: LargeUpdate, parts: Iterator[Part]) -> None:
        """Queue the messages of a large update."""
        if self.is_open:
            self._outbox.offer_large(update, parts)
            self._wait()

    def send_raw(self, data: bytes | bytearray) -> None:
        """Send the handshake's answer or a control frame, unless many of them are unread."""
        if self.is_open and len(self._unsent) < WRITE_BYTES_MAX:
            self._unsent += data
            self.flush()

    def flush(self) -> None:
        """Write what the kernel takes at once, and start a task for the rest."""
        if self.is_waiting or not self._unsent:
            return
        try:
            del self._unsent[: self._socket.send(self._unsent)]
        except BlockingIOError:
            pass
        except OSError:
            self.abort()
        if self._unsent:
            self._wait()

    def end(self, fault: RemoteFault) -> None:
        """Close the stream for this reason."""
        if self.is_open:
            self._outbox.end(fault)
            code = CLOSE_CODES.get(fault.code, CloseReason.INTERNAL_ERROR)
            self.close(code, f"{fault.code}: {fault.sentence}")

    def close(self, code: int, reason: str | None = None) -> None:
        """Drop the messages that wait, and send a close frame."""
        if self.is_open:
            self.is_open = False
            self._outbox.clear()
            self._unsent += CONTROL_FRAMES.close(code, reason)
            self.flush()
            self._wait()

    def abort(self) -> None:
        """Write nothing more, and end the connection."""
        self.is_open = False
        self._unsent.clear()
        self._outbox.clear()
        self.scope.cancel()

    def _wait(self) -> None:
        if not self.is_waiting:
            self.is_waiting = True
            self._tasks.start_soon(self._drain)

    async def _drain(self) -> None:
        try:
            while (shared := self._collect()) or self._unsent:
                own, self._unsent = self._unsent, bytearray()
                with self._unread, trio.fail_after(SEND_TIMEOUT_S):
                    if len(own) > 2 * WRITE_BYTES_MAX and not self._unread.more(len(own)):
                        raise trio.TooSlowError
                    await self._send_all(memoryview(own))
                    await self._send_all(memoryview(shared))
            if not self.is_open:
                self._socket.shutdown(socket.SHUT_WR)
                self.scope.deadline = trio.current_time() + CLOSING_TIMEOUT_S
        except trio.TooSlowError:
            self._outbox.end(faults.TooSlow())
            self.abort()
        except (OSError, trio.ClosedResourceError):
            self.abort()
        self.is_waiting = False

    def _collect(self) -> bytes:
        """Take one write's messages from the outbox; return the last one's shared bytes."""
        if self._outbox.ending is not None:
            self.end(self._outbox.ending)
        while len(self._unsent) < WRITE_BYTES_MAX and (part := self._outbox.take()):
            self._unsent += text_header(len(part.own) + len(part.shared)) + part.own
            if part.shared:
                return part.shared
        return b""

    async def _send_all(self, data: memoryview) -> None:
        while data:
            try:
                data = data[self._socket.send(data) :]
            except BlockingIOError:
                await trio.lowlevel.wait_writable(self._socket.fileno())
            else:
                await trio.lowlevel.checkpoint()
