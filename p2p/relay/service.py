"""Opens, forwards and accepts circuits.

A relay forwards only between validators, and only over connections that it has anyway, so a request
never makes it dial. docs/dependencies.md says why this is not libp2p's circuit relay.
"""

import random
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager
from typing import Final

import trio
from libp2p.abc import INetStream
from libp2p.custom_types import TProtocol
from libp2p.host.basic_host import BasicHost
from libp2p.network.connection.raw_connection import RawConnection
from msgspec.structs import replace
from multiaddr.multiaddr import Multiaddr

from outcry.p2p._pace import SharedPace
from outcry.p2p._places import Places
from outcry.p2p.configuration import NetworkConfig
from outcry.p2p.faults import CircuitRefused, StreamBroken
from outcry.p2p.peers import PEERS_MAX, Peer, PeerTable
from outcry.p2p.relay.stream import (
    ACCEPTED,
    HOPS_MAX,
    PROTOCOL,
    CircuitRequest,
    RelayStream,
    splice,
)
from outcry.p2p.statistics import RelayStatistics
from outcry.p2p.transport.circuit import CircuitSocket, circuit_of
from outcry.p2p.transport.host import UPGRADE_S_MAX, swarm_of
from outcry.p2p.transport.streams import open_stream
from outcry.primitives.rates import RateTable

OPEN_MS_MAX: Final = 3_000  # a request that takes longer is given up
REQUESTS_PER_SECOND: Final = 16.0  # probes of a peer, and circuits that end here; more: E545
CIRCUIT_INTERVAL_S: Final = 2  # between circuits of one source to one target; sooner: E545
CIRCUITS_AT_ONCE: Final = 3  # so many are forwarded without that interval
CHUNK_BYTES_MIN: Final = 1_024  # a smaller chunk counts as this many, because it costs as much time


class RelayService:
    """This node's part in circuits: as their source, as their target, and as a relay."""

    def __init__(self, host: BasicHost, config: NetworkConfig, peers: PeerTable) -> None:
        self._host = host
        self._swarm = swarm_of(host)
        self._own = str(host.get_id())
        self._config = config
        self._peers = peers
        self._protocol = TProtocol(config.protocol(PROTOCOL))
        self._hops = HOPS_MAX if config.sentries else 1
        self._rates = RateTable(REQUESTS_PER_SECOND, PEERS_MAX)
        self._pair_rates = RateTable(1 / (CIRCUIT_INTERVAL_S * CIRCUITS_AT_ONCE), 2 * PEERS_MAX)
        self._newest: dict[tuple[str, str, bool], trio.CancelScope] = {}
        self._circuits = Places(config.limits.circuits_max)
        self._pace = SharedPace(config.limits.relay_bytes)
        self._bytes = 0
        host.set_stream_handler(self._protocol, self._receive)

    async def probe(self, relay: Peer, target: Peer) -> None:
        """Return if `relay` has a route to `target`. Errors: any of CIRCUIT_ERRORS."""
        stream = await self._open(relay, CircuitRequest(self._own, target.text, self._hops, True))
        await stream.aclose()

    async def connect(self, relay: Peer, target: Peer, nursery: trio.Nursery) -> None:
        """Connect to `target` through `relay`. The circuit's bytes are copied in `nursery`.

        Errors: any of CIRCUIT_ERRORS.
        """
        stream = await self._open(relay, CircuitRequest(self._own, target.text, self._hops, False))
        async with _handshake(stream, relay.text, target.text, nursery) as socket:
            with trio.fail_after(UPGRADE_S_MAX):
                await self._swarm.upgrade_outbound_raw_conn(RawConnection(socket, True), target.id)

    def statistics(self) -> RelayStatistics:
        """What this node relays, and what is relayed for it."""
        relayed = sum(peer.connected and not peer.is_direct for peer in self._peers)
        return RelayStatistics(self._circuits.taken, self._bytes, relayed)

    async def _open(self, peer: Peer, request: CircuitRequest) -> RelayStream:
        with trio.fail_after(OPEN_MS_MAX / 1_000):
            stream = RelayStream(await open_stream(self._host, peer.id, self._protocol))
            try:
                await stream.request(request)
            except BaseException:  # guard: frees the stream, and passes the error on
                await stream.aclose()
                raise
        return stream

    async def _receive(self, opened: INetStream) -> None:
        """Answer a probe, or carry a circuit until it ends.

        From: any directly connected peer for a probe. For a circuit, its source or a known relay.
        Checks: rate, shape, OPEN_MS_MAX; source and target are validators.
        Effects: a connection if this node is the target, else a stream to the next node.
        Errors: `CircuitRefused`, `Malformed`. If there is no route, the stream is only reset.
        """
        peer = self._peers.of(opened.muxed_conn.peer_id)
        if circuit_of(opened) is not None:
            raise CircuitRefused("it was requested through another circuit")
        async with RelayStream(opened) as stream:
            with trio.move_on_after(OPEN_MS_MAX / 1_000) as deadline:
                request = await stream.receive_request()
                if request.is_probe or request.target == self._own:
                    self._check_rate(peer)
                if request.is_probe and self._has_route(request):
                    await stream.send_all(ACCEPTED)
                    await stream.receive_some()  # a reset now would discard the answer
            if deadline.cancelled_caught or request.is_probe:
                return
            self._check_source(peer, request)
            try:
                if request.target == self._own:
                    await self._accept(stream, peer, request.source)
                elif (following := self._next_hop(request)) is not None:
                    with self._carrying(peer, request):
                        await self._forward(stream, following, request)
            except (StreamBroken, trio.TooSlowError):
                return  # the far end has failed, which is not the fault of this peer

    def _check_rate(self, peer: Peer) -> None:
        if not self._rates.take(peer.text, trio.current_time()):
            raise CircuitRefused(f"more than {REQUESTS_PER_SECOND:g} were requested in a second")

    def _check_source(self, peer: Peer, request: CircuitRequest) -> None:
        if self._peers.validator(request.source) is None:
            raise CircuitRefused("its source is not a validator")
        is_its_gateway = request.source in peer.relays_for and request.hops < HOPS_MAX
        speaks_for_source = request.source == peer.text or is_its_gateway
        if not (peer.is_known if request.target == self._own else speaks_for_source):
            raise CircuitRefused("it comes through an unknown relay")

    def _has_route(self, request: CircuitRequest) -> bool:
        """The answer to a probe. A sentry also counts validators that it reaches through a relay,
        because they dial it as soon as a validator's record names it."""
        target = self._peers.validator(request.target)
        if target is None or not self._config.relay:
            return False
        if target.is_direct:
            return target.knows_circuits
        return request.hops == HOPS_MAX and bool(target.relay)

    def _next_hop(self, request: CircuitRequest) -> Peer | None:
        """The peer to forward a request to: its target, or a gateway in the target's record."""
        target = self._peers.validator(request.target)
        if target is None or not self._config.relay or not request.hops:
            return None
        if target.is_direct:
            return target
        gateways = [one for one in self._peers if one.is_direct and target.text in one.relays_for]
        return random.choice(gateways) if gateways and request.hops == HOPS_MAX else None

    @contextmanager
    def _carrying(self, peer: Peer, request: CircuitRequest) -> Iterator[None]:
        """Hold a place for a circuit, which ends the earlier one of its source to its target.

        Limits count by these two, so that no validator can spend what the next node allows this
        relay. A source's gateways count apart from it, and so cannot end its own circuits.
        Errors: `CircuitRefused`.
        """
        pair = request.source, request.target, request.source == peer.text
        if not self._pair_rates.take(pair, trio.current_time(), 1 / CIRCUITS_AT_ONCE):
            raise CircuitRefused("its source has just opened others to this target")
        if pair in self._newest:
            self._newest[pair].cancel()
        scope = self._newest[pair] = trio.CancelScope()
        peer.streams -= 1  # an honest sentry may bring more circuits than a peer may have streams
        try:
            with scope, self._circuits.hold(request.source, scope.cancel):
                yield
        finally:
            peer.streams += 1
            if self._newest.get(pair) is scope:
                del self._newest[pair]

    async def _forward(self, stream: RelayStream, following: Peer, request: CircuitRequest) -> None:
        async def throttle(source: trio.abc.Stream, size: int) -> None:
            self._bytes += size
            sender = request.source if source is stream else request.target
            await self._pace.spend(sender, max(size, CHUNK_BYTES_MIN))

        async with await self._open(following, replace(request, hops=request.hops - 1)) as onward:
            await stream.send_all(ACCEPTED)
            await splice(stream, onward, throttle)

    async def _accept(self, stream: RelayStream, relay: Peer, source: str) -> None:
        await stream.send_all(ACCEPTED)
        address = Multiaddr(f"/p2p/{relay.text}/p2p-circuit")
        async with trio.open_nursery() as nursery:
            try:
                async with _handshake(stream, relay.text, source, nursery) as socket:
                    connection = RawConnection(socket, False)
                    await self._swarm.upgrade_inbound_raw_conn(connection, address)
            except StreamBroken:  # this is also how the host reports the connection's end
                nursery.cancel_scope.cancel()


@asynccontextmanager
async def _handshake(
    stream: RelayStream, relay: str, peer: str, nursery: trio.Nursery
) -> AsyncIterator[CircuitSocket]:
    """Give the body a socket that is spliced to `stream`, and close both if the body fails.

    Errors: `StreamBroken`.
    """
    inner, outer = map(trio.SocketStream, trio.socket.socketpair())
    nursery.start_soon(splice, stream, outer)
    socket = CircuitSocket(inner, relay, peer)
    try:
        yield socket
    except BaseException as error:  # guard: handshake errors have any type
        socket.cut()
        if isinstance(error, Exception):
            raise StreamBroken(f"a circuit ended with {type(error).__name__}") from error
        raise
