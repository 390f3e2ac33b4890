"""The frames that one validator sends on its stream."""

from typing import Any, Final

import trio
from libp2p.abc import INetStream

from outcry.p2p._arrivals import Arrivals
from outcry.p2p.faults import PeerSilent, StreamBroken
from outcry.p2p.frames import FrameDecoder, Message
from outcry.p2p.peers import Peer
from outcry.p2p.transport.streams import STREAM_WINDOW_BYTES, CreditReader, close_connection
from outcry.primitives.faults import RemoteFault

READ_IDLE_MS_MAX: Final = 10_000  # longer without a byte: the connection is closed (E507)


class FrameReader:
    """Gives frames to a queue or its handler, in the turn in which the connection brings them.

    While the queue is full, bytes wait in the stream for `run`, and the peer runs out of credit.
    """

    def __init__(
        self, stream: INetStream, peer: Peer, frames: Arrivals[list[Message], Any]
    ) -> None:
        self._stream = stream
        self._peer = peer
        self._frames = frames
        self._reader = CreditReader(stream, STREAM_WINDOW_BYTES)
        self._decoder = FrameDecoder()
        self._heard_s = trio.current_time()
        self._is_behind = False  # bytes wait for `run`, so all others wait behind them
        self._fault: RemoteFault | None = None

    async def run(self) -> None:
        """Read until the stream ends.

        Errors: `PeerSilent`, `StreamBroken`, those of `FrameDecoder`.
        """
        with self._reader.passing(self._take):
            while data := await self._wait():
                if self._fault is not None:
                    raise self._fault
                for messages in self._decoder.feed(data):
                    await self._frames.wait_for_room()
                    self._put(messages)
        if self._decoder.pending:
            raise StreamBroken(f"the stream ended {self._decoder.pending} bytes into a frame")

    def _take(self, data: bytes) -> bool:
        """Take what has come; False if that is for `run` to do."""
        if self._is_behind or self._frames.is_full:
            self._is_behind = True
            return False
        self._heard_s = trio.current_time()
        try:
            for messages in self._decoder.feed(data):
                self._put(messages)
        except RemoteFault as fault:
            self._fault = fault
            self._is_behind = True
            return False
        self._reader.consumed(len(data))
        return True

    def _put(self, messages: list[Message]) -> None:
        self._peer.frames_in += 1
        if messages:
            self._peer.received(sum(len(payload) for _, payload in messages), len(messages))
            self._frames.put(self._peer, messages)

    async def _wait(self) -> bytes:
        """What `_take` left; nothing at the end of the stream. Errors: `PeerSilent`."""
        self._is_behind = self._reader.has_more
        idle_s = READ_IDLE_MS_MAX / 1_000
        while True:
            with trio.CancelScope(deadline=self._heard_s + idle_s):
                data = await self._reader.receive_some()
                self._heard_s = trio.current_time()
                return data
            if trio.current_time() >= self._heard_s + idle_s:
                await close_connection(self._stream)
                raise PeerSilent(READ_IDLE_MS_MAX)
