"""Decrypts the incoming data of a connection, and demultiplexes it by stream.

    Incoming(muxed, blame=peer.refuse, pause=wait, after_read=flush)    # before it is started

libp2p's Noise and Yamux take a small frame in nine reads. Here all that one read from the kernel
brought is sorted in one turn. Only plain data for open streams goes this way; libp2p is given every
other frame as if it had read it itself.
"""

import struct
from collections.abc import Awaitable, Callable
from typing import Any, Final

import trio
from libp2p.io.exceptions import ConnectionClosedError
from libp2p.stream_muxer.yamux.yamux import (
    DEFAULT_WINDOW_SIZE,
    HEADER_SIZE,
    TYPE_DATA,
    YAMUX_HEADER_FORMAT,
)

from outcry.p2p.faults import FlowViolated
from outcry.p2p.transport.credit import unread_bytes
from outcry.p2p.transport.tcp import ReadAheadStream

READS_AT_ONCE: Final = 128  # packets and frames of a connection, before others have their turn
BODY_MS_MAX: Final = 60_000  # a frame that takes longer to come ends its connection

_LENGTH_BYTES: Final = 2  # of a Noise packet
_YAMUX_HEADER = struct.Struct(YAMUX_HEADER_FORMAT)


class Incoming:
    """The reader of one connection, in the place of two methods of libp2p's.

    `blame` hears of a peer that sends more than the windows of all its streams together: libp2p's
    Yamux notes that, and stores the bytes all the same. `pause(reads)` is awaited now and then,
    whatever the frames are. `after_read()` is called when all that came has been handed over.
    Others find the reader as `muxed.incoming`; `heard_s` is the time at which bytes last came.
    """

    def __init__(
        self,
        muxed: Any,
        blame: Callable[[FlowViolated], None],
        pause: Callable[[int], Awaitable[None]],
        after_read: Callable[[], None],
    ) -> None:
        session = muxed.secured_conn
        self._muxed = muxed
        self._blame = blame
        self._pause = pause
        self._after_read = after_read
        self._decrypt: Callable[[bytes], bytes] = session.conn.decrypt
        self._stream: ReadAheadStream = session.conn.read_writer.read_write_closer.stream
        self._packets = bytearray()
        self._opened = bytearray(session._drain(None))
        self._reads = 0
        self.heard_s = trio.current_time()
        session.read = self._next_header
        muxed._read_data_body = self._read_body
        muxed.incoming = self

    async def _next_header(self, _size: int) -> bytes:
        """The header of the next frame that libp2p has to see.

        Errors: `ConnectionClosedError`, `trio.TooSlowError`; any of libp2p's Noise.
        """
        while True:
            await self._open(HEADER_SIZE)
            _, kind, flags, number, length = _YAMUX_HEADER.unpack_from(self._opened)
            self._reads += 1
            if kind != TYPE_DATA or flags or not self._is_due(number, length):
                return self._take(HEADER_SIZE)
            if len(self._opened) < HEADER_SIZE + length:
                with trio.fail_after(BODY_MS_MAX / 1_000):
                    await self._open(HEADER_SIZE + length)
            self._give(number, length)

    def _is_due(self, number: int, length: int) -> bool:
        """Whether a stream is open, and its peer has credit for so many bytes."""
        stream = self._muxed.streams.get(number)
        return stream is not None and not stream.closed and length <= stream.recv_window

    def _give(self, number: int, length: int) -> None:
        """Hand the first frame's data to its stream; they are dropped if that has just ended."""
        muxed, end = self._muxed, HEADER_SIZE + length
        with memoryview(self._opened) as view:
            data = bytes(view[HEADER_SIZE:end])
        del self._opened[:end]
        stream = muxed.streams.get(number)
        if stream is None:
            return
        stream.recv_window -= length
        take = getattr(stream, "take", None)  # see `CreditReader.passing`
        if take is None or not take(data):
            muxed.stream_buffers[number] += data
            muxed.stream_events[number].set()

    async def _read_body(self, length: int) -> bytes:
        """What follows a header that libp2p has seen.

        Errors: those of `_next_header`; `trio.TooSlowError`, the only one on which libp2p ends the
            connection, also for a peer without credit.
        """
        windows = sum(stream.target_recv_window for stream in self._muxed.streams.values())
        limit = windows + DEFAULT_WINDOW_SIZE  # the frame may open a stream
        held = unread_bytes(self._muxed) + length
        if held > limit:
            self._blame(FlowViolated(held, limit))
            raise trio.TooSlowError
        with trio.fail_after(BODY_MS_MAX / 1_000):
            await self._open(length)
        return self._take(length)

    def _take(self, size: int) -> bytes:
        with memoryview(self._opened) as view:
            taken = bytes(view[:size])
        del self._opened[:size]
        return taken

    async def _open(self, size: int) -> None:
        """Decrypt packets until `size` bytes are there."""
        while True:
            if self._reads >= READS_AT_ONCE:
                reads, self._reads = self._reads, 0
                await self._pause(reads)
                await trio.lowlevel.checkpoint()
            if len(self._opened) >= size:
                return
            packets = self._packets
            end = _LENGTH_BYTES + int.from_bytes(packets[:_LENGTH_BYTES], "big")
            if len(packets) < max(end, _LENGTH_BYTES):
                await self._receive()
                continue
            with memoryview(packets) as view:
                packet = bytes(view[_LENGTH_BYTES:end])
            del packets[:end]
            self._reads += 1
            opened = self._decrypt(packet)
            if not opened:
                raise ConnectionClosedError("an empty packet")
            self._opened += opened

    async def _receive(self) -> None:
        self._after_read()
        data = await self._stream.read()
        if not data:
            raise ConnectionClosedError("the connection is over", transport="tcp")
        self.heard_s = trio.current_time()
        self._packets += data
