"""The guard over everything that peers start in this process.

libp2p runs stream handlers in the nursery that holds the host: one exception from one of them,
whichever peer caused it, ends the process. Here they end, are logged and counted.
"""

from collections.abc import Callable
from typing import Any, Final

import structlog
import trio
from libp2p.abc import IMuxedConn, INetConn, INetStream
from libp2p.host.basic_host import BasicHost
from libp2p.network.connection.swarm_connection import SwarmConn
from libp2p.peer.id import ID

from outcry.p2p._budget import READ_MS, STREAM_MS, Budget
from outcry.p2p._conduct import BanPolicy
from outcry.p2p.faults import FlowViolated, PeerSilent, StreamBroken, StreamsExceeded
from outcry.p2p.limits import Limits
from outcry.p2p.logs import warn
from outcry.p2p.peers import PEERS_MAX, Peer, PeerTable
from outcry.p2p.transport.credit import unread_bytes
from outcry.p2p.transport.host import swarm_of
from outcry.p2p.transport.incoming import Incoming
from outcry.p2p.transport.outgoing import Outgoing
from outcry.p2p.transport.streams import STREAM_ERRORS, close_connection, reset
from outcry.primitives.faults import RemoteFault
from outcry.primitives.rates import RateTable

UNREAD_BYTES_MAX: Final = 33_554_432  # of all strangers together; more: who holds most is closed
PING_MS_MAX: Final = 20_000  # a ping unanswered for longer: closed with E507
IDLE_MS_MAX: Final = 5_000  # a suspected connection that is idle for longer is closed
WATCH_MS: Final = 250  # between two looks at the connections
WATCH_TRUSTED_MS: Final = 2_000  # the same while there are no strangers

log = structlog.get_logger(__name__)


class Guard:
    """Wraps the one entry point of inbound streams, and watches the buffers behind it."""

    def __init__(
        self,
        host: BasicHost,
        peers: PeerTable,
        bans: BanPolicy,
        budget: Budget,
        limits: Limits,
        *,
        after_read: Callable[[], None],
    ) -> None:
        self._swarm = swarm_of(host)
        self._peers = peers
        self._bans = bans
        self._budget = budget
        self._limits = limits
        self._after_read = after_read
        self._rates = RateTable(limits.streams_per_second, PEERS_MAX)
        self._handle = self._swarm.common_stream_handler
        self._connected = trio.Event()
        self.contained = 0
        self._swarm.set_stream_handler(self._guarded)
        self._add = self._swarm.add_conn
        self._swarm.add_conn = self._add_guarded  # type: ignore[method-assign]

    async def _guarded(self, stream: INetStream) -> None:
        """Run libp2p's handler for one inbound stream.

        From: any connected peer.
        Checks: the peer's open streams and its streams per second, time for strangers.
        Effects: whatever the protocol's handler does.
        Errors: none leaves; a RemoteFault is counted against the peer, anything else is
            contained, and either resets the stream.
        """
        peer = self._peers.of(stream.muxed_conn.peer_id)
        peer.streams += 1
        try:
            await self._admit(peer)
            await self._handle(stream)
        except RemoteFault as fault:
            peer.refuse(fault)
            await reset(stream)
        except STREAM_ERRORS as error:
            peer.failed(error)
            await reset(stream)
        except Exception as error:  # noqa: BLE001  # guard: of a peer's stream
            self.contained += 1
            peer.refuse(StreamBroken(f"the handler of {stream.get_protocol()} gave up"))
            warn(log, "handler_contained", peer=peer.text, error=repr(error), exc_info=error)
            await reset(stream)
        finally:
            peer.streams -= 1

    async def _add_guarded(self, muxed_conn: IMuxedConn, direction: str = "unknown") -> SwarmConn:
        """Let libp2p take a new connection, in either direction."""
        peer = self._peers.of(muxed_conn.peer_id)
        outgoing = Outgoing(muxed_conn, peer.refuse)

        async def pause(reads: int) -> None:
            await self._budget.spend(peer, reads * READ_MS)
            await outgoing.wait_for_room()

        Incoming(muxed_conn, peer.refuse, pause, self._after_read)
        connection = await self._add(muxed_conn, direction)
        self._connected.set()
        return connection

    async def _admit(self, peer: Peer) -> None:
        if peer.streams > self._limits.streams_per_peer_max:
            raise StreamsExceeded(self._limits.streams_per_peer_max, "at once")
        if peer.streams_due:
            peer.streams_due -= 1
            return
        if not self._rates.take(peer.text, trio.current_time()):
            raise StreamsExceeded(self._limits.streams_per_second, "per second")
        self._budget.check(peer)
        await self._budget.spend(peer, STREAM_MS)

    async def watch_connections(self) -> None:
        """Close connections of peers that did too much wrong or are gone without a word.

        libp2p's Yamux pings, and does nothing when no answer comes.
        """
        unanswered: dict[trio.Event, float] = {}
        looked_s = trio.current_time()
        while True:
            await self._wait_to_look()
            now_s = trio.current_time()
            still: dict[trio.Event, float] = {}
            for connection in self._swarm.get_connections():
                muxed: Any = connection.muxed_conn
                ping: trio.Event = muxed._ping_event
                if not ping.is_set():
                    still[ping] = unanswered.get(ping, now_s)
                    if now_s - still[ping] > PING_MS_MAX / 1_000:
                        self._peers.of(muxed.peer_id).refuse(PeerSilent(PING_MS_MAX))
                        await self.close(connection)
            unanswered = still
            await self._close_idle_connections()
            for peer in self._peers:
                if peer.blame and (fault := self._bans.judge(peer, now_s - looked_s)):
                    await self.shut_out(peer, fault)
            looked_s = now_s
            await self._make_room()

    async def _wait_to_look(self) -> None:
        if any(peer.connected and not peer.is_trusted for peer in self._peers):
            await trio.sleep(WATCH_MS / 1_000)
            return
        self._connected = trio.Event()
        with trio.move_on_after(WATCH_TRUSTED_MS / 1_000):
            await self._connected.wait()
            await trio.sleep(WATCH_MS / 1_000)

    async def _close_idle_connections(self) -> None:
        """Close the idle connections on which nothing has arrived since they were suspected."""
        idle_since_s = trio.current_time() - IDLE_MS_MAX / 1_000
        async with trio.open_nursery() as nursery:
            for connection in self._swarm.get_connections():
                muxed: Any = connection.muxed_conn
                peer = self._peers.of(muxed.peer_id)
                if muxed.incoming.heard_s < min(peer.suspected_s, idle_since_s):
                    nursery.start_soon(self.close, connection)

    async def _make_room(self) -> None:
        """If too much of strangers waits to be read, close the connection of which most does.

        What waits is within their windows: each stream that is read slowly may hold one.
        """
        held: dict[INetConn, int] = {}
        for connection in self._swarm.get_connections():
            if not self._peers.of(connection.muxed_conn.peer_id).is_trusted:
                held[connection] = unread_bytes(connection.muxed_conn)
        if sum(held.values()) > UNREAD_BYTES_MAX:
            worst = max(held, key=lambda connection: held[connection])
            peer = self._peers.of(worst.muxed_conn.peer_id)
            peer.refuse(FlowViolated(held[worst], UNREAD_BYTES_MAX))
            await self.close(worst)

    async def shut_out(self, peer: Peer, fault: RemoteFault) -> None:
        """Close all connections to a peer, and count why."""
        peer.refuse(fault)
        await self.disconnect(peer)

    async def disconnect(self, peer: Peer) -> None:
        """Close all connections to a peer at once."""
        async with trio.open_nursery() as nursery:
            for connection in self._swarm.get_connections(peer.id):
                nursery.start_soon(self.close, connection)

    async def close(self, connection: INetConn) -> None:
        """Close one connection, whether its peer reads or not."""
        await close_connection(connection)
        await self.contain("close_connection", connection.muxed_conn.peer_id, connection.close)

    async def contain(self, what: str, peer: ID, act: Any) -> None:
        """Await `act()`; what it raises is logged and counted, never passed on."""
        try:
            await act()
        except Exception as error:  # noqa: BLE001  # guard: of a peer
            self.contained += 1
            self._peers.of(peer).failed(error)
            warn(log, "contained", what=what, peer=str(peer), error=repr(error))
