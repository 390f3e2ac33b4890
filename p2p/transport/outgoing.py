"""Encrypts and writes the outgoing frames of a connection, each whole or not at all.

    Outgoing(muxed, blame=peer.refuse)    # before the connection is started

Noise numbers its packets, so the peer has to get every packet that was encrypted. libp2p can be
cancelled between encrypting and writing, after which the peer can decrypt nothing. Here both are
one step, and what the kernel does not take is written by a task that ends with the connection.
"""

from collections.abc import Callable
from typing import Any, Final

import trio
from libp2p.io.exceptions import ConnectionClosedError
from libp2p.security.noise.io import MAX_PLAINTEXT_LENGTH, SIZE_NOISE_MESSAGE_LEN
from libp2p.stream_muxer.yamux.yamux import HEADER_SIZE

from outcry.p2p.faults import WriteStalled
from outcry.p2p.transport import streams
from outcry.p2p.transport.tcp import ReadAheadStream

UNSENT_BYTES_MAX: Final = 131_072  # of a connection; more: it is not read until they are sent


class Outgoing:
    """The writer of one connection, in the place of libp2p's; streams find it as `muxed.outgoing`.

    Frames with data wait in turn until nothing is unsent. Control frames never wait: the reader
    sends some, and two readers that wait for each other's socket would wait for ever. `blame` hears
    of a peer that takes nothing, whose connection is closed.
    """

    def __init__(self, muxed: Any, blame: Callable[[WriteStalled], None]) -> None:
        noise = muxed.secured_conn.conn
        self._blame = blame
        self._encrypt: Callable[[bytes], bytes] = noise.encrypt
        self._stream: ReadAheadStream = noise.read_writer.read_write_closer.stream
        self._unsent = bytearray()
        self._changed = trio.lowlevel.ParkingLot()  # woken when bytes begin or cease to be unsent
        self._turn = trio.StrictFIFOLock()
        self._is_over = False
        self._run_muxer = muxed.start
        muxed.start = self._run
        muxed._write_frame = self._write_frame
        muxed.outgoing = self

    @property
    def is_free(self) -> bool:
        """Whether a frame with data may be written without waiting."""
        return not (self._unsent or self._is_over or self._turn.locked())

    def write_now(self, frame: bytes) -> None:
        """Encrypt and send a control frame, or one with data if `is_free`."""
        if self._is_over:
            return
        packets = b""
        for start in range(0, len(frame), MAX_PLAINTEXT_LENGTH):
            sealed = self._encrypt(frame[start : start + MAX_PLAINTEXT_LENGTH])
            packets += len(sealed).to_bytes(SIZE_NOISE_MESSAGE_LEN, "big") + sealed
        if self._unsent:
            self._unsent += packets
        elif rest := packets[self._stream.write_now(packets) :]:
            self._unsent += rest
            self._changed.unpark_all()

    async def wait_for_room(self) -> None:
        """Hold up the reader of a peer that asks for more control frames than it takes."""
        while len(self._unsent) > UNSENT_BYTES_MAX:
            await self._changed.park()

    async def _write_frame(self, frame: bytes) -> None:
        """Send a frame of libp2p's. Errors: `ConnectionClosedError`."""
        if len(frame) == HEADER_SIZE or self.is_free:
            self.write_now(frame)
            await trio.lowlevel.cancel_shielded_checkpoint()
            return
        async with self._turn:
            while self._unsent:
                await self._changed.park()
            if self._is_over:
                raise ConnectionClosedError("the connection is over", transport="tcp")
            self.write_now(frame)

    async def _run(self) -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._write_unsent)
            await self._run_muxer()
            nursery.cancel_scope.cancel()

    async def _write_unsent(self) -> None:
        """Write what the kernel did not take at once; close the connection if that fails."""
        try:
            while True:
                while not self._unsent:
                    await self._changed.park()
                data = bytes(self._unsent)
                with trio.fail_after(streams.WRITE_MS_MAX / 1_000):
                    await self._stream.write(data)
                del self._unsent[: len(data)]
                self._changed.unpark_all()
        except trio.TooSlowError:
            self._blame(WriteStalled(streams.WRITE_MS_MAX))
            self._stream.cut()
        except ConnectionClosedError:
            self._stream.cut()
        finally:
            self._is_over = True
            self._unsent.clear()
            self._changed.unpark_all()
