"""TCP that reads ahead.

Noise reads two bytes and then a packet, so libp2p's own TCP stream pays at least two system
calls, and trio's bookkeeping for each, where one brings many packets.
"""

import os
from contextlib import suppress
from typing import Final

import trio
from libp2p.abc import IRawConnection
from libp2p.custom_types import THandler
from libp2p.io.abc import ReadWriteCloser
from libp2p.io.exceptions import ConnectionClosedError
from libp2p.io.trio import TrioTCPStream
from libp2p.network.connection.raw_connection import RawConnection
from libp2p.transport.tcp.tcp import TCP, TCPListener
from multiaddr.multiaddr import Multiaddr

READ_AHEAD_BYTES: Final = 131_072  # most that waits here; more stays in the kernel


class ReadAheadStream(TrioTCPStream):
    """libp2p's TCP stream with a buffer in front of `read`, and without its two locks.

    There is one reader, the muxer's, and one writer, see `Outgoing`.
    """

    def __init__(self, stream: trio.SocketStream) -> None:
        super().__init__(stream)
        self._ahead = memoryview(b"")
        self._is_over = False

    def get_remote_address(self) -> tuple[str, int] | None:
        """The peer's IP address and port, also over IPv6, for which libp2p's method has none."""
        if self._cached_remote_address is None:
            with suppress(OSError):
                self._cached_remote_address = self.stream.socket.getpeername()[:2] or None
        return self._cached_remote_address

    def cut(self) -> None:
        """Close the connection at once; a reader finds it at its end."""
        self.stream.socket.close()

    async def read(self, n: int | None = None) -> bytes:
        """At most `n` bytes, at least one; nothing at the end of the stream.

        Errors: `ConnectionClosedError` when the peer reset the connection, and after its end:
            libp2p would go on reading a hundred times.
        """
        if not self._ahead:
            if self._is_over:
                raise ConnectionClosedError("the connection is over", transport="tcp")
            data = await self._receive()
            self._is_over = not data
            if n is None or len(data) <= n:
                return data
            self._ahead = memoryview(data)
        taken = bytes(self._ahead[:n])
        self._ahead = self._ahead[len(taken) :]
        return taken

    async def _receive(self) -> bytes:
        """What the kernel has. It seldom has anything before one has waited."""
        socket = self.stream.socket
        while socket.fileno() >= 0:
            try:
                await trio.lowlevel.wait_readable(socket.fileno())
                return os.read(socket.fileno(), READ_AHEAD_BYTES)
            except BlockingIOError:
                continue
            except OSError as error:
                raise _reset(error) from error
            except trio.ClosedResourceError:
                break
        return b""

    def write_now(self, data: bytes) -> int:
        """Send what the kernel takes at once; how many bytes that were.

        If the connection is gone they are none, and `write` says so.
        """
        try:
            return os.write(self.stream.socket.fileno(), data)
        except OSError:
            return 0

    async def write(self, data: bytes) -> None:
        """Send all of `data`; nothing when this end has closed the connection.

        Errors: `ConnectionClosedError` when the peer reset the connection.
        """
        try:
            await self.stream.send_all(data)
        except trio.BrokenResourceError as error:
            raise _reset(error) from error
        except trio.ClosedResourceError:
            return


def _reset(error: Exception) -> ConnectionClosedError:
    return ConnectionClosedError(f"connection reset by the peer: {error}", transport="tcp")


class ReadAheadTCP(TCP):
    """libp2p's TCP transport over `ReadAheadStream`."""

    async def _dial_resolved(
        self, maddr: Multiaddr, source: tuple[str, int] | None = None
    ) -> IRawConnection:
        raw = await super()._dial_resolved(maddr, source)
        if isinstance(raw, RawConnection):
            raw.stream = _reading_ahead(raw.stream)
        return raw

    def create_listener(self, handler_function: THandler) -> TCPListener:
        async def handle(stream: ReadWriteCloser) -> None:
            await handler_function(_reading_ahead(stream))

        return super().create_listener(handle)


def _reading_ahead(stream: ReadWriteCloser) -> ReadWriteCloser:
    return ReadAheadStream(stream.stream) if isinstance(stream, TrioTCPStream) else stream
