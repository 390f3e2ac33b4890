"""One member of the network: its host, its peers, and the four ways to talk to them."""

from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from typing import Any, Final, NoReturn

import structlog
import trio
from libp2p.abc import INetConn
from libp2p.tools.anyio_service import background_trio_service
from multiaddr.multiaddr import Multiaddr

from outcry.p2p._blocks import Blocks
from outcry.p2p._budget import Budget
from outcry.p2p._conduct import BanPolicy
from outcry.p2p._gossip import Gossip, Take
from outcry.p2p._guard import Guard
from outcry.p2p._links import PROTOCOL, Links, LinkUp, PeerFrame
from outcry.p2p._post import Post
from outcry.p2p._requests import Requests
from outcry.p2p.addresses import host_of, parse_transport
from outcry.p2p.configuration import NetworkConfig
from outcry.p2p.discovery.book import AddressBook
from outcry.p2p.discovery.gossip import AddressGossip
from outcry.p2p.discovery.targets import DialTargets
from outcry.p2p.discovery.visits import Visits
from outcry.p2p.faults import AddressFault, HostFailed, StrangersExceeded
from outcry.p2p.peers import Peer, PeerTable
from outcry.p2p.relay.routes import Routes
from outcry.p2p.relay.service import RelayService
from outcry.p2p.statistics import NetworkStatistics, PeerStatus
from outcry.p2p.transport import host
from outcry.p2p.transport.circuit import circuit_of
from outcry.p2p.transport.dialler import Dialler
from outcry.p2p.transport.handshakes import HandshakeLimiter
from outcry.p2p.transport.ping import Pings
from outcry.p2p.validators import checked_validators
from outcry.primitives.faults import LocalFault
from outcry.primitives.runtime.hosts import transport_of

STOP_MS_MAX: Final = 3_000  # a host that takes longer to close is cut off

log = structlog.get_logger(__name__)


class Network:
    """The peer-to-peer network's interface to the upper layers; made by `open_network`.

    peer_id: this node's peer id
    address: its multiaddr, /p2p/<peer id> included
    validator: its own place while it is a validator
    frames: what validators sent, one item per frame; while it is full, reading waits
    links: an event whenever a stream to a validator opened, for sending state again

    Places in frames and events are those of the set in force when they are taken.
    """

    peer_id: str
    address: str
    validator: int | None
    frames: trio.abc.ReceiveChannel[PeerFrame]
    links: trio.abc.ReceiveChannel[LinkUp]

    def __init__(self, config: NetworkConfig) -> None:
        self._config = config
        self._validators = checked_validators(config.validators)
        self._peers = PeerTable(self._validators)
        self._bans = BanPolicy(self._peers)
        limiter = HandshakeLimiter(self._peers.refuse_unknown)
        self._host = host.make_host(config, limiter, self._bans.is_host_refused)
        self._swarm = host.swarm_of(self._host)
        self.peer_id = str(self._host.get_id())
        self.address = ""
        self.validator = self._validators.get(self.peer_id)
        self._dialler = Dialler(self._host, config.private_networks)
        budget = Budget()
        self._post = Post(config.kinds)
        self._guard = Guard(
            self._host, self._peers, self._bans, budget, config.limits, after_read=self._post.flush
        )
        self._links = Links(
            self._host,
            config.protocol(PROTOCOL),
            self._peers,
            self.peer_id,
            config.limits,
            self._post,
        )
        self.frames = self._links.frames
        self.links = self._links.links
        self._requests = Requests(self._host, self._peers, self._dialler, budget, config.limits)
        self._gossip = Gossip(self._host, self._peers, budget, config.limits, config.protocol(""))
        self._blocks = Blocks(
            self._host,
            self._peers,
            self._dialler,
            budget,
            config.limits,
            config.protocol("bitswap/1.2.0"),
        )
        self._book = AddressBook(config)
        self._targets = DialTargets(config, self._peers, self._book, self._dialler)
        self._visits = Visits(self._keep_connected)
        self._discovery = AddressGossip(
            config, self._peers, self._book, self._targets, self._requests
        )
        self._relay = RelayService(self._host, config, self._peers)
        self._routes = Routes(self._peers, self._relay, self.peer_id)
        Pings(self._host, self._peers)
        self._swarm.register_notifee(host.ConnectionNotice(self._connections_changed))
        self._nursery: trio.Nursery | None = None
        self._started = trio.Event()
        self._stopping = trio.Event()
        self._contained_at_stop = 0
        self.on_connection: Callable[[], None] = lambda: None
        """Is called whenever a connection has opened or closed."""

    # Validators

    def set_validators(self, validators: Mapping[str, int]) -> None:
        """Put another set in force: peer id (text) to place, at most VALIDATORS_MAX.

        Does not wait. Streams with peers that leave end in both directions, what waits for
        them is dropped as "not_validator", what they sent and nobody took is discarded; their
        connections stay, and they count as strangers from now on; they are not dialled again,
        unless they were named for good (`connect`, bootstrap). Peers that come get a stream as
        soon as a connection stands and they name this node in their set too; `LinkUp` says so. A
        peer that changes its place keeps its stream. While this node is not in the set itself, it
        has no streams.

        Nodes learn of a set one after another: a stream that comes too early is refused with
        E504, which costs its sender nothing, and tried again as soon as the other end opens
        its own.
        Raises ValueError, and changes nothing, when a key is no peer id, a place is negative
        or used twice, or there are too many.
        """
        before, self._validators = self._validators, checked_validators(validators)
        self.validator = self._validators.get(self.peer_id)
        left = self._peers.set_validators(self._validators)
        self._book.set_validators(self._validators)
        self._targets.unregister(left)
        if validators == before:
            return
        self._links.follow()
        self._discovery.on_validators()
        self._routes.on_validators()
        for peer in left:
            self._peers.forget_unused(peer)
        for peer in self._peers:
            if peer.validator is not None:
                self._dialler.hurry(peer)
        log.info(
            "validators_changed",
            validators=len(self._validators),
            left=len(left),
            own=self.validator,
        )

    def send(self, validator: int, kind: int, payload: bytes) -> bool:
        """Queue one message for `validator` without waiting; False when it is dropped.

        `kind` is 0..255. Messages that are sent in one turn leave in one frame, and so do earlier
        ones of kinds that may wait, see `MessageKind`. Messages to one validator arrive in order or
        not at all; after `LinkUp` none of those sent before it will arrive any more.
        Errors: `MessageTooLarge`.
        """
        return self._links.send(validator, kind, payload)

    def broadcast(self, kind: int, payload: bytes) -> None:
        """Queue one message for every other validator, as `send` does."""
        self._links.broadcast(kind, payload)

    def flush(self) -> None:
        """Write the messages that are due now, which saves the task step that would do it next."""
        self._post.flush()

    async def handle_frames(self, handler: Callable[[PeerFrame], None]) -> NoReturn:
        """Call `handler` with each frame in the task step that reads it, until cancelled.

        It first gets those that wait in `frames`, which stays empty meanwhile. What it sends is
        written at the end of the same step, and what it raises is raised here.
        """
        await self._links.frames.handle(handler)

    # Everybody

    def serve(
        self,
        protocol: str,
        handler: Callable[[str, bytes], Awaitable[bytes]],
        *,
        request_bytes_max: int,
        response_bytes_max: int,
        per_second: float,
    ) -> None:
        """Answer requests of any peer with `handler(peer id, request)`.

        A RemoteFault of the handler refuses the request with its code and sentence; any other
        exception is logged, counted, and refuses it with E537. `per_second` holds per peer.
        Errors: `NameTaken`.
        """
        self._requests.serve(
            self._config.protocol(protocol),
            handler,
            request_bytes_max=request_bytes_max,
            response_bytes_max=response_bytes_max,
            per_second=per_second,
        )

    async def request(
        self,
        peer: str,
        protocol: str,
        payload: bytes,
        *,
        deadline_ms: int,
        response_bytes_max: int,
    ) -> bytes:
        """The answer of `peer` (its peer id), dialling it when an address is known.

        Errors: `RequestRefused`, `RequestTimeout`, `ResponseTooLarge`, `ResponseMalformed`,
            `PeerUnreachable`.
        """
        return await self._requests.request(
            peer,
            self._config.protocol(protocol),
            payload,
            deadline_ms=deadline_ms,
            response_bytes_max=response_bytes_max,
        )

    def serve_blocks(self, read: Callable[[bytes], Awaitable[bytes | None]]) -> None:
        """Serve blocks over Bitswap, to other IPFS software too, from now on.

        `await read(cid)` gives the bytes of a binary CIDv1, or None, and is called for every block
        that a peer wants. Each peer gets as much a second as `Limits` say.
        """
        self._blocks.serve(read)

    async def request_blocks(
        self, peer: str, cids: Sequence[bytes], *, deadline_ms: int
    ) -> dict[bytes, bytes]:
        """Those of `cids` (binary, SHA-256) that `peer` has and sends in time, verified.

        Returns as soon as the peer has said of each that it comes or is absent, and no later than
        the deadline; sooner when 32 MiB have come, or when the peer breaks a rule.
        Errors: `PeerUnreachable`.
        """
        return await self._blocks.request(peer, cids, deadline_ms)

    async def publish(self, topic: str, payload: bytes) -> None:
        """Gossip `payload`; a payload that this node saw on the topic before goes nowhere.

        Errors: `MessageTooLarge`.
        """
        await self._gossip.publish(topic, payload)

    def subscribe(self, topic: str, take: Take, *, linked: bool = False) -> None:
        """Have `take` take in what peers pass on under `topic`: each payload once, never what this
        node published, and one at a time of each peer.

        `await take(message)` returns 1 if all of the payload is right and some of it new: then it
        is forwarded. It returns less if only that part of it was of use: the subscriber passes
        that on itself, and the peer waits for the rest before it is heard again. A `RemoteFault`
        says that the payload is wrong for every node: that is held against the peer, which
        should not have forwarded it. So nothing may pass that was not checked.

        A `linked` topic is one of which validators tell each other by `broadcast`: what one of them
        publishes reaches all but validators.
        Errors: `NameTaken`.
        """
        self._gossip.subscribe(topic, take, linked=linked)
        if self._nursery is None:
            raise HostFailed("it is not running yet")
        self._nursery.start_soon(self._gossip.announce, topic)

    # Peers

    def learn(self, address: str) -> None:
        """Dial a validator at the address in its registration while it is one, without waiting.

        Like all addresses that others state, it is dialled only if it is public or allowed.
        Errors: `AddressMalformed`.
        """
        self._targets.register(address)

    def follow(self, addresses: Mapping[str, str], *, is_exclusive: bool) -> None:
        """Keep these peers connected instead of the last ones; a validator's address may be empty.

        If `is_exclusive`, the node also hangs up on all other validators and their gateways.
        """
        self._visits.follow(addresses, is_exclusive=is_exclusive)

    def visit(self, peer: str, address: str) -> None:
        """Keep one more peer connected for a minute, as `follow` would, without waiting."""
        if self._nursery is not None and peer != self.peer_id:
            self._nursery.start_soon(self._visits.visit, peer, address)

    def _keep_connected(self, addresses: Mapping[str, str], is_exclusive: bool) -> None:
        for peer in self._targets.follow(addresses, is_exclusive=is_exclusive):
            stays = not peer.is_spared if peer.is_trusted else self._peers.is_expected(peer.text)
            if self._nursery is not None and not stays:
                self._nursery.start_soon(self._guard.disconnect, peer)

    def expect(self, is_expected: Callable[[str], bool]) -> None:
        """Have other strangers make room for the peers that pass this test."""
        self._peers.is_expected = is_expected

    def is_configured(self, peer: str) -> bool:
        """Whether the operator has given an address of this peer."""
        return (known := self._peers.get(peer)) is not None and known.is_configured

    def gateways(self) -> dict[str, list[str]]:
        """Return the gateways that each validator names in its address record."""
        return {one.peer: [relay.peer for relay in one.relays] for one in self._book.others()}

    @property
    def port(self) -> int:
        """The TCP port on which this node listens."""
        return int(self.address.split("/")[4])

    @property
    def announced(self) -> list[str]:
        """The addresses in this node's own record, with its peer id."""
        return [f"{transport}/p2p/{self.peer_id}" for transport in self._book.own.transports]

    async def connect(self, address: str) -> None:
        """Learn a peer's address, keep connected to it from now on, and wait for the first time.

        Errors: `AddressMalformed`, `AddressesExceeded`; `PeerUnreachable` when it does not
            answer now (it is tried again all the same).
        """
        peer = self._targets.configure(address)
        if peer.text != self.peer_id:
            await self._dialler.connect(peer)

    async def disconnect(self, peer: str) -> None:
        """Close all connections to `peer`; one whose address is known is dialled again."""
        known = self._peers.get(peer)
        if known is not None:
            await self._guard.disconnect(known)

    def peers(self) -> list[PeerStatus]:
        """All peers that are remembered, validators first; not those that `follow` has left."""
        others = [peer for peer in self._peers if peer.text != self.peer_id]
        others = [peer for peer in others if peer.connected or not peer.is_spared]
        others.sort(key=lambda peer: (peer.validator is None, peer.validator or 0, peer.text))
        return [self._status(peer) for peer in others]

    def _status(self, peer: Peer) -> PeerStatus:
        link = self._links.link_to(peer)
        return peer.status() if link is None else peer.status(link.outbox.statistics())

    def statistics(self) -> NetworkStatistics:
        """Everything that is counted, over all peers."""
        peers = list(self._peers)
        totals = self._peers.totals()
        guards = (self._guard, self._gossip, self._requests, self._blocks)
        return NetworkStatistics(
            peers_known=len(peers),
            peers_connected=sum(peer.connected for peer in peers),
            validators_linked=sum(peer.linked for peer in peers),
            bytes_in=totals.bytes_in,
            bytes_out=totals.bytes_out,
            messages_in=totals.messages_in,
            messages_out=totals.messages_out,
            frames_in=totals.frames_in,
            frames_out=totals.frames_out,
            sent=self._post.messages(),
            sent_bytes=self._post.bytes(),
            frames_waiting=self._links.frames.waiting(),
            frames_discarded=self._links.frames.discarded,
            links_lost=self._links.events_lost,
            dials=self._dialler.dials,
            dials_failed=self._dialler.failed,
            dropped=dict(totals.dropped),
            refused=dict(totals.refused),
            contained=sum(guard.contained for guard in guards) + self._contained_at_stop,
            gossip=self._gossip.statistics(),
            requests=self._requests.statistics(),
            blocks=self._blocks.statistics(),
            relay=self._relay.statistics(),
        )

    # Life

    async def _connections_changed(self, connection: INetConn) -> None:
        peer = self._peers.of(connection.muxed_conn.peer_id)
        standing = [each for each in self._swarm.get_connections(peer.id) if not each.is_closed]
        circuits = list(filter(None, map(circuit_of, standing)))
        is_relayed = 0 < len(circuits) == len(standing)
        peer.set_connections(len(standing), circuits[0].relay if is_relayed else "")
        for circuit in circuits:
            if peer.is_direct or circuit.peer != peer.text:  # the relay named another source
                circuit.cut()
        if connection.is_closed and standing:
            self._gossip.reopen(peer.id)
            if self._links.link_to(peer) is not None:  # only then does a live one have heartbeats
                peer.suspect_connections()
        elif not circuit_of(connection) and (ip := host.remote_ip(connection.muxed_conn)):
            peer.ip, peer.host = ip, host_of(ip)
        self._discovery.on_connection(peer)
        self.on_connection()
        if not peer.connected:
            return
        if self._bans.is_refused(peer):
            await self._guard.disconnect(peer)
        surplus = self._peers.surplus(self._config.limits.strangers_max)
        if surplus is not None:
            await self._guard.shut_out(
                surplus, StrangersExceeded(self._config.limits.strangers_max)
            )

    async def _run(self) -> None:
        """Run the host until `_stopping`; what it raises while it stops is contained."""
        config = self._config
        listen = Multiaddr(transport_of(config.listen_host, config.listen_port))
        try:
            async with AsyncExitStack() as stack:
                await stack.enter_async_context(self._host.run([listen]))
                address = host.listening_address(self._host, config)
                self.address = f"{address}/p2p/{self.peer_id}"
                await stack.enter_async_context(background_trio_service(self._gossip.wire))
                await stack.enter_async_context(background_trio_service(self._gossip.mesh))
                await self._gossip.wire.wait_until_ready()
                self._started.set()
                try:
                    await self._stopping.wait()
                finally:
                    with trio.move_on_after(STOP_MS_MAX / 1_000) as scope:
                        scope.shield = True
                        await self._close_host()
        except Exception as error:  # guard: of the host while it stops
            fault = _only_local_fault(error)
            if fault is not None:
                raise fault from None
            if not self._stopping.is_set():
                raise HostFailed(repr(error)) from error
            self._contained_at_stop += 1
            log.info("stop_contained", error=repr(error))

    async def _close_host(self) -> None:
        """Close all connections at once: libp2p would take a fifth of a second for each."""
        async with trio.open_nursery() as nursery:
            for connection in self._swarm.get_connections():
                peer: Any = connection.muxed_conn.peer_id
                nursery.start_soon(self._guard.contain, "stop", peer, connection.close)
        await self._guard.contain("stop", self._host.get_id(), self._host.close)

    async def _start(self, nursery: trio.Nursery) -> None:
        self._links.start(nursery)
        self._blocks.start(nursery)
        nursery.start_soon(self._guard.watch_connections)
        self._nursery = self._dialler.nursery = nursery
        try:
            for text in self._config.sentries or self._config.bootstrap:
                if "/p2p/" in text:
                    self._targets.configure(text)
                else:
                    nursery.start_soon(self._targets.configure_anonymous, parse_transport(text))
        except AddressFault as fault:
            log.error("bootstrap_refused", code=fault.code, reason=fault.sentence)
            raise
        self._targets.update()
        nursery.start_soon(self._discovery.run, self.port)
        nursery.start_soon(self._routes.run)

    def _end(self) -> None:
        """Start no more tasks."""
        self._nursery = self._dialler.nursery = None
        self._links.end()
        self._blocks.end()


def _only_local_fault(error: BaseException) -> LocalFault | None:
    """The LocalFault inside the groups that nurseries wrap around it, if that is all."""
    while isinstance(error, BaseExceptionGroup) and len(error.exceptions) == 1:
        error = error.exceptions[0]
    return error if isinstance(error, LocalFault) else None


@asynccontextmanager
async def open_network(config: NetworkConfig) -> AsyncIterator[Network]:
    """Join the network, stay in it for the body, and leave within a few seconds.

    Errors: `ListenFailed`, `AddressMalformed` and `AddressesExceeded` for bootstrap addresses;
        `HostFailed` (in an exception group) when libp2p stops by itself.
    """
    if config.listen_port:
        host.check_port_is_free(config.listen_host, config.listen_port)
    network = Network(config)
    async with trio.open_nursery() as host_nursery:
        host_nursery.start_soon(network._run)
        await network._started.wait()
        async with trio.open_nursery() as nursery:
            await network._start(nursery)
            try:
                yield network
            finally:
                network._end()
            nursery.cancel_scope.cancel()
        network._stopping.set()
