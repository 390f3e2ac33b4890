"""The libp2p host: only Noise, only Yamux, only TCP, and bounded where stock hosts are not.

What a stock host of libp2p 0.8.1 does, and this one does not:
- accept plaintext and other handshakes, in the first of which a peer id is a mere claim;
- keep the slot of an inbound connection after its end, until none is left;
- dial any peer it heard of until half of `high_watermark` peers are connected;
- believe what peers push about themselves (identify/push), and ask each of them (identify);
- refuse all connections for a minute after five that were refused;
- keep the slot of a stream whose opening was cancelled, until none is left;
- let silent peers take the places of newcomers;
- store what a peer sends beyond the credit that it was given.
"""

import errno
import socket
from collections.abc import Awaitable, Callable
from typing import Any, Final

import structlog
import trio
from libp2p import new_host
from libp2p.abc import (
    IMuxedConn,
    INetConn,
    INetStream,
    INetwork,
    INotifee,
    IRawConnection,
    ISecureConn,
)
from libp2p.crypto.ed25519 import create_new_key_pair
from libp2p.crypto.keys import KeyPair
from libp2p.crypto.x25519 import create_new_key_pair as create_new_noise_key_pair
from libp2p.custom_types import TProtocol
from libp2p.host.basic_host import BasicHost
from libp2p.identity.identify_push.identify_push import ID_PUSH
from libp2p.network.auto_connector import AutoConnector
from libp2p.network.config import ConnectionConfig, RetryConfig
from libp2p.network.exceptions import SwarmException
from libp2p.network.swarm import Swarm
from libp2p.peer.id import ID
from libp2p.rcmgr.connection_limits import ConnectionLimits
from libp2p.rcmgr.manager import ResourceLimits, ResourceManager
from libp2p.security.noise.transport import PROTOCOL_ID as NOISE
from libp2p.security.noise.transport import Transport as NoiseTransport
from libp2p.stream_muxer.yamux.yamux import PROTOCOL_ID as YAMUX
from libp2p.stream_muxer.yamux.yamux import Yamux
from multiaddr.multiaddr import Multiaddr

from outcry.p2p.addresses import host_of
from outcry.p2p.configuration import NetworkConfig
from outcry.p2p.faults import ListenFailed
from outcry.p2p.limits import Limits
from outcry.p2p.transport.credit import bound_windows
from outcry.p2p.transport.handshakes import HandshakeLimiter
from outcry.p2p.transport.tcp import ReadAheadStream, ReadAheadTCP

ARRIVAL_S_MAX: Final = 4.0  # a handshake from outside that takes longer is given up
UPGRADE_S_MAX: Final = 5.0  # so is one that this node began
NEGOTIATION_S_MAX: Final = 5.0  # so is naming a stream's protocol
INBOUND_TASKS_MAX: Final = 8_192  # libp2p's own count; the limiter and `Limits` are far below
STREAMS_MAX: Final = 16_384  # open streams over all peers

ConnectionChanged = Callable[[INetConn], Awaitable[None]]

log = structlog.get_logger(__name__)


class OtherPeerAnswered(SwarmException):
    """A dialled address is answered by another peer than the expected one, or by this node."""

    def __init__(self, peer: ID) -> None:
        super().__init__(f"the peer at this address is {peer}")
        self.peer = peer


class _GuardedNoise(NoiseTransport):
    """Noise that exchanges keys only if the limiter admits the peer."""

    def __init__(self, keys: KeyPair, limiter: HandshakeLimiter) -> None:
        super().__init__(keys, noise_privkey=create_new_noise_key_pair().private_key)
        self._limiter = limiter

    async def secure_inbound(self, conn: IRawConnection) -> ISecureConn:
        """Perform an inbound Noise handshake, subject to the rate limit.

        Errors: `HandshakesExceeded`, those of libp2p.
        """
        self._limiter.check_keys(remote_host(conn))
        return await super().secure_inbound(conn)

    async def secure_outbound(self, conn: IRawConnection, peer_id: ID) -> ISecureConn:
        """Authenticate the dialled peer. Errors: `OtherPeerAnswered`, those of libp2p."""
        secured = await self.get_pattern().handshake_outbound(conn, None)
        found = secured.get_remote_peer()
        if found != peer_id or found == self.local_peer:
            raise OtherPeerAnswered(found)
        return secured


def make_host(
    config: NetworkConfig, limiter: HandshakeLimiter, is_refused: Callable[[str], bool]
) -> BasicHost:
    """A host that has the identity of `config.seed` and does not listen yet.

    Connections from outside come through `limiter`, unless their address `is_refused`.
    """
    bound_windows()
    keys = create_new_key_pair(config.seed)
    host = new_host(
        key_pair=keys,
        sec_opt={NOISE: _GuardedNoise(keys, limiter)},
        muxer_opt={TProtocol(YAMUX): Yamux},
        transports=[ReadAheadTCP()],
        connection_config=_connection_config(config.limits),
        resource_manager=_resource_manager(config.limits),
        disable_identify_address_discovery=True,
    )
    if not isinstance(host, BasicHost):
        raise TypeError(f"libp2p made a {type(host).__name__}")
    host.remove_stream_handler(ID_PUSH)
    if config.sentries:  # identify and gossip would tell other validators where this one listens
        host.get_addrs = list  # type: ignore[method-assign]
    _never_identify(host)
    swarm = swarm_of(host)
    swarm.auto_connector = _NoAutoConnector(swarm)
    swarm.retry_config = RetryConfig(max_retries=0)  # our own loop waits and tries again
    _guard_arrivals(swarm, limiter, is_refused)
    _shield_new_streams(swarm)
    return host


def swarm_of(host: BasicHost) -> Swarm:
    """The host's swarm, which holds its connections."""
    network = host.get_network()
    if not isinstance(network, Swarm):
        raise TypeError(f"libp2p made a {type(network).__name__}")
    return network


def _connection_config(limits: Limits) -> ConnectionConfig:
    return ConnectionConfig(
        max_connections=limits.connections_max,
        min_connections=0,
        low_watermark=0,
        high_watermark=limits.connections_max,
        max_connections_per_peer=limits.connections_per_peer_max,
        dial_timeout=UPGRADE_S_MAX,
        inbound_upgrade_timeout=ARRIVAL_S_MAX,
        outbound_upgrade_timeout=UPGRADE_S_MAX,
        outbound_stream_protocol_negotiation_timeout=NEGOTIATION_S_MAX,
        inbound_stream_protocol_negotiation_timeout=NEGOTIATION_S_MAX,
    )


def _resource_manager(limits: Limits) -> ResourceManager:
    return ResourceManager(
        # Twice: a handshake holds one slot before and one after the peer is known.
        limits=ResourceLimits(2 * limits.connections_max, max_streams=STREAMS_MAX),
        connection_limits=ConnectionLimits(
            max_established_per_peer=limits.connections_per_peer_max,
            max_established_total=limits.connections_max,
        ),
        enable_metrics=False,
        enable_memory_limits=False,
        enable_memory_pooling=False,
        enable_circuit_breaker=False,
        enable_graceful_degradation=False,
    )


def _never_identify(host: BasicHost) -> None:
    """Keep libp2p from asking every peer who it is: nothing here believes the answer."""

    def ignore(peer_id: ID, *, reason: str) -> None:
        log.debug("identify_skipped", peer=str(peer_id), reason=reason)

    host._schedule_identify = ignore  # type: ignore[method-assign]


class _NoAutoConnector(AutoConnector):
    """Dials nobody: the stock one does, up to half of `high_watermark`, whatever else is set."""

    async def run_background_task(self, nursery: trio.Nursery) -> None:  # noqa: ARG002
        await trio.lowlevel.checkpoint()

    async def maybe_connect(self) -> None:
        await trio.lowlevel.checkpoint()

    def record_disconnect(self, peer_id: ID) -> None:
        """Nothing waits for this peer to be dialled again."""


class _ConnectionEnded(SwarmException):
    """Tells libp2p that an inbound connection is over."""


def _guard_arrivals(
    swarm: Swarm, limiter: HandshakeLimiter, is_refused: Callable[[str], bool]
) -> None:
    """Have connections from outside pass the limiter, and let go of their slots when they end.

    The handler of libp2p 0.8.1 counts those that never say a word, and holds slot and task until
    the host stops, so that a host accepts no more than `max_connections` inbound connections in its
    whole life. It lets go on an exception. What counts here are the limiter's places, and how many
    connections stand.
    """
    swarm._inbound_limiter = trio.CapacityLimiter(INBOUND_TASKS_MAX)
    upgrade = swarm.upgrade_inbound_raw_conn

    async def upgrade_then_wait(raw_conn: IRawConnection, maddr: Multiaddr) -> IMuxedConn:
        host, stream = remote_host(raw_conn), getattr(raw_conn, "stream", None)
        if is_refused(host) or not isinstance(stream, ReadAheadStream):
            raise _ConnectionEnded("the address is refused")
        with limiter.arriving(stream, host):
            muxed: Any = await upgrade(raw_conn, maddr)
        await muxed.event_closed.wait()
        raise _ConnectionEnded("the connection has ended")

    swarm.upgrade_inbound_raw_conn = upgrade_then_wait  # type: ignore[method-assign]


def _shield_new_streams(swarm: Swarm) -> None:
    """Keep cancellation out of the steps in which a new stream holds a slot and has no owner.

    A connection has 256 slots. These steps wait for nothing else, so if none is free, they fail.
    """
    open_stream = swarm._open_stream_on_connection

    async def open_shielded(
        connection: INetConn,
        connections: list[INetConn],  # noqa: ARG001  # libp2p would wait for their slots
        peer_id: ID,
    ) -> INetStream:
        muxed: Any = connection.muxed_conn
        if not muxed.stream_backlog_semaphore.value:
            raise SwarmException("too many streams are open")
        with trio.CancelScope(shield=True):
            return await open_stream(connection, [connection], peer_id)

    swarm._open_stream_on_connection = open_shielded  # type: ignore[method-assign]


def remote_ip(connection: Any) -> str:
    """The IP address at the other end of a connection; empty if it is gone."""
    found = connection.get_remote_address()
    return "" if found is None else str(found[0])


def remote_host(connection: Any) -> str:
    """The part of `remote_ip` by which limits count, see `host_of`."""
    return host_of(remote_ip(connection))


def check_port_is_free(host: str, port: int) -> None:
    """Refuse a port that another process listens on.

    libp2p listens with SO_REUSEPORT: the kernel would silently share the port between two
    nodes of the same user.

    Errors: `ListenFailed`.
    """
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    try:
        with socket.socket(family, socket.SOCK_STREAM) as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            probe.bind((host, port))
    except OSError as error:
        raise ListenFailed(host, port, error.strerror or str(error.errno)) from error
    except OverflowError as error:
        raise ListenFailed(host, port, "no such port") from error


def listening_address(host: BasicHost, config: NetworkConfig) -> Multiaddr:
    """Where the host listens, without the peer id.

    Errors: `ListenFailed` when it does not.
    """
    addresses: list[Multiaddr] = host.get_transport_addrs()
    if not addresses:
        detail = errno.errorcode[errno.EADDRNOTAVAIL]
        raise ListenFailed(config.listen_host, config.listen_port, detail)
    return addresses[0]


class ConnectionNotice(INotifee):
    """Tells one listener which peers' connections came and went."""

    def __init__(self, changed: ConnectionChanged) -> None:
        self._changed = changed

    async def connected(self, network: INetwork, conn: INetConn) -> None:  # noqa: ARG002
        await self._changed(conn)

    async def disconnected(self, network: INetwork, conn: INetConn) -> None:  # noqa: ARG002
        await self._changed(conn)

    async def opened_stream(self, network: INetwork, stream: INetStream) -> None:  # noqa: ARG002
        await trio.lowlevel.checkpoint()

    async def closed_stream(self, network: INetwork, stream: INetStream) -> None:  # noqa: ARG002
        await trio.lowlevel.checkpoint()

    async def listen(self, network: INetwork, multiaddr: Multiaddr) -> None:  # noqa: ARG002
        await trio.lowlevel.checkpoint()

    async def listen_close(self, network: INetwork, multiaddr: Multiaddr) -> None:  # noqa: ARG002
        await trio.lowlevel.checkpoint()
