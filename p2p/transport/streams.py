"""Bytes over libp2p streams: bounded reads, whole writes, and the credit between them."""

import struct
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, Final

import trio
from libp2p.abc import INetConn, INetStream
from libp2p.custom_types import TProtocol
from libp2p.exceptions import BaseLibp2pError
from libp2p.host.basic_host import BasicHost
from libp2p.peer.id import ID
from libp2p.security.noise.io import MAX_PLAINTEXT_LENGTH
from libp2p.stream_muxer.exceptions import MuxedStreamEOF
from libp2p.stream_muxer.yamux.yamux import (
    DEFAULT_WINDOW_SIZE,
    HEADER_SIZE,
    TYPE_DATA,
    TYPE_WINDOW_UPDATE,
    YAMUX_HEADER_FORMAT,
)

from outcry.p2p.faults import StreamBroken, WriteStalled

READ_BYTES: Final = 262_144  # most that one read returns
STREAM_WINDOW_BYTES: Final = 1_048_576  # credit of a long-lived stream
WRITE_MS_MAX: Final = 6_000  # longer without progress: the connection is closed (E510)
CLOSE_MS_MAX: Final = 1_000  # a stream that takes longer to close is forgotten

PACKET_BYTES_MAX: Final = MAX_PLAINTEXT_LENGTH - HEADER_SIZE  # most that one Noise packet holds

_YAMUX_HEADER = struct.Struct(YAMUX_HEADER_FORMAT)

# What libp2p raises when a stream or its connection is gone.
STREAM_ERRORS: Final = (
    BaseLibp2pError,
    trio.BrokenResourceError,
    trio.ClosedResourceError,
    OSError,
)


class CreditReader:
    """Reads a yamux stream, giving back credit once per half window.

    libp2p's own `read` sends a window update for every read, which doubles the packets of a
    stream of small frames, and takes three locks to look into a buffer.
    """

    def __init__(self, stream: INetStream, window_bytes: int = DEFAULT_WINDOW_SIZE) -> None:
        self._stream = stream
        self._muxed: Any = stream.muxed_stream  # type: ignore[attr-defined]
        self._muxed.target_recv_window = self._window_bytes = window_bytes
        self._owed = window_bytes - DEFAULT_WINDOW_SIZE

    async def receive_some(self) -> bytes:
        """At least one byte, at most READ_BYTES; nothing when the stream has ended.

        Errors: `StreamBroken`, or any of STREAM_ERRORS when it was reset.
        """
        try:
            data = await self._take()
        except MuxedStreamEOF:
            return b""
        except STREAM_ERRORS:
            raise
        except Exception as error:  # guard: libp2p raises any type
            raise _broken("reading", error) from error
        self.consumed(len(data))
        return data

    @property
    def has_more(self) -> bool:
        """Whether something waits to be read."""
        return bool(self._muxed.conn.stream_buffers.get(self._muxed.stream_id))

    @contextmanager
    def passing(self, take: Callable[[bytes], bool]) -> Iterator[None]:
        """During the body, offer to `take` what comes, before it waits here.

        It is called by the connection's reader, and returns False for what it leaves.
        """
        self._muxed.take = take
        try:
            yield
        finally:
            self._muxed.take = None

    def consumed(self, size: int) -> None:
        """Count bytes that were taken, and give their credit back if that is due."""
        self._owed += size
        if self._owed < self._window_bytes // 2:
            return
        muxed = self._muxed
        update = _YAMUX_HEADER.pack(0, TYPE_WINDOW_UPDATE, 0, muxed.stream_id, self._owed)
        muxed.conn.outgoing.write_now(update)
        muxed.recv_window += self._owed
        self._owed = 0

    async def end_connection(self) -> None:
        """Close the connection under the stream: both ends begin anew with the next one."""
        await close_connection(self._stream)

    async def _take(self) -> bytes:
        """What the muxer has received; it changes buffers only between our checkpoints."""
        connection, number = self._muxed.conn, self._muxed.stream_id
        while True:
            buffer: bytearray | None = connection.stream_buffers.get(number)
            if buffer:
                return take(buffer, READ_BYTES)
            event = connection.stream_events.get(number)
            if event is None or event.is_set():
                if event is not None and not self._has_ended():
                    connection.stream_events[number] = trio.Event()
                    continue
                # libp2p knows how the stream ended.
                return bytes(await connection.read_stream(number, READ_BYTES))
            await event.wait()

    def _has_ended(self) -> bool:
        muxed = self._muxed
        return bool(muxed.closed or muxed.recv_closed or muxed.reset_received)

    async def receive_exactly(self, size: int, buffer: bytearray) -> bytes:
        """The next `size` bytes, of which `buffer` may already hold some; it keeps the rest.

        Errors: `StreamBroken` when the stream ends before, those of `receive_some`.
        """
        while len(buffer) < size:
            data = await self.receive_some()
            if not data:
                raise StreamBroken(f"the stream ended after {len(buffer)} of {size} bytes")
            buffer += data
        return take(buffer, size)


def take(buffer: bytearray, size: int) -> bytes:
    """Remove at most `size` bytes from the front of `buffer`, copied once."""
    with memoryview(buffer) as view:
        taken = bytes(view[:size])
    del buffer[:size]
    return taken


async def open_stream(host: BasicHost, peer: ID, *protocols: TProtocol) -> INetStream:
    """A new stream for the first of `protocols` that the peer speaks; the caller sets the deadline.

    Errors: `StreamBroken`, any of STREAM_ERRORS.
    """
    try:
        return await host.new_stream(peer, protocols)
    except STREAM_ERRORS:
        raise
    except Exception as error:  # guard: libp2p raises any type
        raise _broken("opening", error) from error


async def send_all(stream: INetStream, data: bytes) -> None:
    """Write `data`, one packet in a turn.

    If that is cancelled, the caller has to reset the stream; the connection stays whole.
    Errors: `WriteStalled` if a packet takes WRITE_MS_MAX, `StreamBroken`, any of STREAM_ERRORS.
    """
    for start in range(0, len(data), PACKET_BYTES_MAX):
        if start:
            await trio.lowlevel.checkpoint()
        part = data[start : start + PACKET_BYTES_MAX]
        if can_write(stream, len(part)):
            write_now(stream, part)
            continue
        with trio.move_on_after(WRITE_MS_MAX / 1_000):
            await write(stream, part)
            continue
        await close_connection(stream)
        raise WriteStalled(WRITE_MS_MAX)


async def write(stream: INetStream, data: bytes) -> None:
    """Write one packet at once, or else through libp2p, which waits for credit without a deadline.

    Errors: `StreamBroken`, any of STREAM_ERRORS.
    """
    if can_write(stream, len(data)):
        write_now(stream, data)
        return
    try:
        await stream.write(data)
    except STREAM_ERRORS:
        raise
    except Exception as error:  # guard: libp2p raises any type
        raise _broken("writing", error) from error


def can_write(stream: INetStream, size: int) -> bool:
    """Whether `write_now` may be called with this many bytes."""
    muxed: Any = stream.muxed_stream  # type: ignore[attr-defined]
    is_open = not (muxed.closed or muxed.send_closed)
    fits = size <= PACKET_BYTES_MAX and size <= muxed.send_window
    return is_open and fits and muxed.conn.outgoing.is_free


def write_now(stream: INetStream, data: bytes) -> None:
    """Write `data` as one packet without waiting, see `can_write`."""
    muxed: Any = stream.muxed_stream  # type: ignore[attr-defined]
    muxed.send_window -= len(data)
    header = _YAMUX_HEADER.pack(0, TYPE_DATA, 0, muxed.stream_id, len(data))
    muxed.conn.outgoing.write_now(header + data)


async def close_connection(of: INetStream | INetConn) -> None:
    """Close a connection, or that under a stream, however busy it is."""
    muxed: Any = of.muxed_conn
    with trio.move_on_after(CLOSE_MS_MAX / 1_000) as scope:
        scope.shield = True
        try:
            # First the socket: a polite goodbye would wait for the write that is stuck.
            await muxed.secured_conn.close()
        except STREAM_ERRORS:
            return


async def reset(stream: INetStream) -> None:
    """End `stream` in both directions without waiting for the peer; it may be gone already."""
    with trio.CancelScope(shield=True):
        try:
            await stream.reset()
        except STREAM_ERRORS:
            return


async def finish(stream: INetStream, reader: CreditReader) -> None:
    """Say that nothing follows and let the other end go first, so that it has read it all."""
    with trio.move_on_after(CLOSE_MS_MAX / 1_000):
        try:
            await stream.close()
            while await reader.receive_some():
                pass
        except STREAM_ERRORS:
            pass
    await reset(stream)


def _broken(doing: str, error: Exception) -> StreamBroken:
    """libp2p's muxer, handshake and negotiation let exceptions of any type out."""
    return StreamBroken(f"{doing} failed with {type(error).__name__}")
