"""Answers the pings with which peers check that this node is reachable."""

from typing import Final

import trio
from libp2p.abc import INetStream
from libp2p.custom_types import TProtocol
from libp2p.host.basic_host import BasicHost

from outcry.p2p._pace import Pace
from outcry.p2p.faults import StreamsExceeded
from outcry.p2p.peers import PeerTable
from outcry.p2p.transport.streams import CreditReader, send_all

PROTOCOL: Final = "/ipfs/ping/1.0.0"
PING_BYTES: Final = 32
PINGS_PER_SECOND: Final = 10.0  # on one stream; more wait
STREAMS_MAX: Final = 2  # of one peer, at once; more: reset (E505)
IDLE_MS_MAX: Final = 60_000  # a stream without a ping for so long is closed


class Pings:
    """A bounded replacement for libp2p's ping handler.

    libp2p's own answers wait for credit on as many streams as a peer likes to open.
    """

    def __init__(self, host: BasicHost, peers: PeerTable) -> None:
        self._peers = peers
        host.set_stream_handler(TProtocol(PROTOCOL), self._receive)

    async def _receive(self, stream: INetStream) -> None:
        """Send back what comes, until the stream ends.

        From: any peer.
        Checks: streams at once; pings per second wait.
        Effects: none.
        Errors: `StreamsExceeded`, `StreamBroken`; `WriteStalled` for who takes no answer.
        """
        peer = self._peers.of(stream.muxed_conn.peer_id)
        peer.pings += 1
        try:
            if peer.pings > STREAMS_MAX:
                raise StreamsExceeded(STREAMS_MAX, "for pings at once")
            await self._answer(stream)
        finally:
            peer.pings -= 1
        await stream.close()

    async def _answer(self, stream: INetStream) -> None:
        reader, buffer, pace = CreditReader(stream), bytearray(), Pace(PINGS_PER_SECOND)
        while True:
            if not buffer:
                with trio.move_on_after(IDLE_MS_MAX / 1_000):
                    buffer += await reader.receive_some()
            if not buffer:
                return
            await send_all(stream, await reader.receive_exactly(PING_BYTES, buffer))
            await pace.spend(1)
