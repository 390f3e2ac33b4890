"""Gossip: libp2p's mesh, with our own reading, checking, deduplication and rates.

libp2p's `GossipSub` keeps the mesh; `Pubsub` is replaced where a peer's bytes enter, so that
no frame of a peer can raise into the host, start tasks without bound, or grow a table.

Nothing is forwarded or kept before its topic has taken it. Meanwhile its peer is not read: what it
sends next waits in its own window. A peer whose payloads are of no use waits longer for the next,
and one whose payloads are wrong is shut out (`_conduct`).
"""

import hashlib
import time
from collections import Counter
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from typing import Any, Final

import structlog
import trio
from libp2p.abc import INetStream
from libp2p.host.basic_host import BasicHost
from libp2p.peer.id import ID
from libp2p.pubsub.pb import rpc_pb2
from libp2p.pubsub.pubsub import Pubsub
from libp2p.pubsub.utils import safe_bytes_from_hex
from libp2p.pubsub.validators import signature_validator

from outcry.p2p import faults
from outcry.p2p._budget import MESSAGE_BYTES_PER_MS, MESSAGE_MS, Budget
from outcry.p2p._mesh import RPC_BYTES_MAX, Mesh, WideQueues
from outcry.p2p.limits import Limits
from outcry.p2p.logs import warn
from outcry.p2p.peers import PEERS_MAX, Peer, PeerTable
from outcry.p2p.statistics import GossipStatistics
from outcry.p2p.transport.streams import STREAM_ERRORS, CreditReader, reset
from outcry.primitives.faults import RemoteFault
from outcry.primitives.rates import RateTable
from outcry.primitives.seen import SeenKeys

GOSSIP_BYTES_MAX: Final = 524_288  # larger payloads: announce a hash, let peers request
RPC_ITEMS_MAX: Final = 1_024  # messages, subscriptions, control entries of one RPC (E521)
NAMES_MAX: Final = 512  # of messages that a peer has, checked in one RPC; more: ignored
TOPICS_MAX: Final = 64  # that one peer may subscribe to; more: ignored
TOPIC_BYTES_MAX: Final = 128  # longer names: ignored
DUPLICATES_USE: Final = 0.9  # a mesh brings each message more than once; that costs a tenth
AGAIN_BYTES_MAX: Final = 1_048_576  # of messages that a peer wants sent again; more: left out
AGAIN_QUEUE_MESSAGES_MAX: Final = 16  # if more wait for it, none are sent again
SEEN_ITEMS_MAX: Final = 65_536  # payloads remembered; older ones count as new
IDENTITY_BYTES_MAX: Final = 128  # of a message's sender, key, signature

_VARINT_BYTES_MAX: Final = 5

log = structlog.get_logger(__name__)


@dataclass(frozen=True, slots=True)
class GossipMessage:
    """A payload as a peer passed it on; that peer vouches for it, its `author` may be another."""

    peer: str
    payload: bytes
    author: str = field(default="", compare=False)


Take = Callable[[GossipMessage], Awaitable[float]]
"""Takes a payload in, and tells which part of it was of use; see `Network.subscribe`."""


@dataclass(frozen=True)
class _Subscription:
    name: str
    take: Take


class _Wire(Pubsub):
    """Pubsub whose every entry for a peer's bytes is ours."""

    def __init__(self, host: BasicHost, mesh: Mesh, owner: "Gossip") -> None:
        super().__init__(host, mesh, max_subscriptions_per_peer=TOPICS_MAX)
        self._owner = owner
        self.seen_messages.stop()
        self.seen_messages = SeenKeys(SEEN_ITEMS_MAX)  # type: ignore[assignment]
        self.peer_queues = WideQueues()
        # Seconds would repeat after a quick restart, and peers drop what they have seen.
        self.counter = time.time_ns()

    async def stream_handler(self, stream: INetStream) -> None:
        """Read one peer's RPCs; the faults go on to the guard, which resets the stream."""
        peer = stream.muxed_conn.peer_id
        try:
            await self._owner.read(peer, CreditReader(stream))
        except (RemoteFault, *STREAM_ERRORS):
            self._handle_dead_peer(peer)
            raise
        await reset(stream)

    async def _handle_new_peer(self, peer_id: ID) -> None:
        """Say again what this node subscribes to, once the peer's queue exists.

        libp2p says it in its first RPC and announces news through the queue; a subscription
        between the two would never be heard of.
        """
        await super()._handle_new_peer(peer_id)
        queue = self.peer_queues.get(peer_id)
        if queue is not None and self.topic_ids:
            again = [rpc_pb2.RPC.SubOpts(subscribe=True, topicid=each) for each in self.topic_ids]
            queue.push(rpc_pb2.RPC(subscriptions=again))

    def _forget_all_subscriptions(self, peer_id: ID) -> None:
        """Keep a peer's subscriptions while the stream stands on which it said them.

        libp2p forgets them if a write to it waits for five seconds, and the peer says them once.
        """
        if not (self._owner.is_reading(peer_id) and self._peer_is_connected(peer_id)):
            super()._forget_all_subscriptions(peer_id)

    async def push_msg(self, msg_forwarder: ID, msg: rpc_pb2.Message) -> None:
        await self._owner.push(msg_forwarder, msg)

    def is_seen(self, msg: rpc_pb2.Message) -> bool:
        """Whether this very message (author and number) came before."""
        return self._is_msg_seen(msg)

    def mark_seen(self, msg: rpc_pb2.Message) -> None:
        """Do not ask peers for this message again."""
        self._mark_msg_seen(msg)


class Gossip:
    """Publishes to topics and delivers what peers pass on, each payload once."""

    def __init__(
        self, host: BasicHost, peers: PeerTable, budget: Budget, limits: Limits, prefix: str
    ) -> None:
        self._own = host.get_id()
        self._peers = peers
        self._prefix = prefix
        self._subscriptions: dict[str, _Subscription] = {}
        self._payloads = SeenKeys(SEEN_ITEMS_MAX)
        self._refused = SeenKeys(SEEN_ITEMS_MAX)
        self._under_way: set[bytes] = set()  # one of each peer at most
        self._budget = budget
        self._reading: dict[ID, trio.CancelScope] = {}
        self._rates = RateTable(limits.gossip_per_second, PEERS_MAX * TOPICS_MAX)
        self._counts: Counter[str] = Counter()
        self.contained = 0
        self.mesh = Mesh(peers)
        self.wire = _Wire(host, self.mesh, self)

    # Publishing and subscribing

    async def publish(self, topic: str, payload: bytes) -> None:
        """Hand `payload` to the mesh of `topic`; what was seen before goes no further.

        Errors: `MessageTooLarge`.
        """
        if len(payload) > GOSSIP_BYTES_MAX:
            raise faults.MessageTooLarge(len(payload), GOSSIP_BYTES_MAX)
        if not self._payloads.add(_payload_key(self._prefix + topic, payload)):
            self._counts["duplicates"] += 1
            return
        if self._is_anybody_there(self._prefix + topic):
            self._counts["published"] += 1
            await self.wire.publish(self._prefix + topic, payload)

    def _is_anybody_there(self, name: str) -> bool:
        """Whether a payload of this node has to be signed at all."""
        if name not in self.mesh.linked or not self.mesh.validates(self._own):
            return True
        return not all(map(self.mesh.validates, self.wire.peer_topics.get(name, ())))

    def subscribe(self, topic: str, take: Take, *, linked: bool) -> None:
        """Have `take` take in what peers pass on under `topic`; `announce` must follow.

        Errors: `NameTaken`.
        """
        name = self._prefix + topic
        if name in self._subscriptions:
            raise faults.NameTaken("topic", topic)
        self._subscriptions[name] = _Subscription(name, take)
        if linked:
            self.mesh.linked.add(name)

    async def announce(self, topic: str) -> None:
        """Tell all peers of the subscription and join the topic's mesh."""
        await self.wire.subscribe(self._prefix + topic)

    def reopen(self, peer: ID) -> None:
        """Move gossip to a peer's remaining connection, as when a direct one replaces a circuit.

        libp2p would notice only by a write that fails, and never if the stream was being opened.
        """
        stream = self.wire.peers.get(peer)
        if stream is None or stream.muxed_conn.is_closed:
            self.wire._handle_dead_peer(peer)

    # What peers send

    async def read(self, peer: ID, reader: CreditReader) -> None:
        """Take in one peer's RPCs until its stream ends, or it opens another.

        From: any peer.
        Checks: framing, size, number of entries; then those of `push` for each message.
        Effects: messages of use are forwarded; the mesh hears of subscriptions and control
            entries for this network's topics.
        Errors: `GossipMalformed` and `StreamBroken` end the stream, others one message.
        """
        earlier = self._reading.get(peer)
        if earlier is not None:
            earlier.cancel()
        with trio.CancelScope() as scope:
            self._reading[peer] = scope
            try:
                await self._read(self._peers.of(peer), reader)
            finally:
                if self._reading.get(peer) is scope:
                    del self._reading[peer]

    def is_reading(self, peer: ID) -> bool:
        """Whether a stream with the RPCs of `peer` is open."""
        return peer in self._reading

    async def _read(self, peer: Peer, reader: CreditReader) -> None:
        buffer = bytearray()
        while True:
            size = await _read_varint(reader, buffer)
            if size is None:
                return
            if size > RPC_BYTES_MAX:
                raise faults.GossipMalformed(f"an RPC of {size} bytes is above {RPC_BYTES_MAX}")
            with trio.CancelScope() as scope, self._budget.hold(peer, scope.cancel, size):
                body = await reader.receive_exactly(size, buffer)
                await self._take_in(peer.id, _parse(body))
            if scope.cancelled_caught:
                # Each end would forget what the other subscribes to, at another moment, for good.
                await reader.end_connection()
                raise faults.StreamBroken("the memory for its messages was needed for other peers")

    async def _take_in(self, peer: ID, rpc: rpc_pb2.RPC) -> None:
        for message in rpc.publish:
            await self.push(peer, message)
        for subscription in rpc.subscriptions:
            if self._is_ours(subscription.topicid):
                self.wire.handle_subscription(peer, subscription)
        if rpc.HasField("control"):
            self._keep_ours(rpc.control)
            _shorten(rpc.control)
            self._limit_wanted(rpc.control, peer)
            rpc.ClearField("senderRecord")  # what a peer says of itself is not used
            await self.mesh.handle_rpc(rpc, peer)

    def _is_ours(self, topic: str) -> bool:
        return topic.startswith(self._prefix) and len(topic.encode()) <= TOPIC_BYTES_MAX

    def _keep_ours(self, control: rpc_pb2.ControlMessage) -> None:
        """Drop entries that would fill tables under foreign names, or make us dial strangers."""
        entries: Any
        for entries in (control.graft, control.prune, control.ihave):
            kept = [entry for entry in entries if entry.topicID in self._subscriptions]
            if len(kept) != len(entries):
                del entries[:]
                entries.extend(kept)
        for prune in control.prune:
            del prune.peers[:]

    def _limit_wanted(self, control: rpc_pb2.ControlMessage, peer: ID) -> None:
        """Of the messages that a peer wants sent again, leave each once, and as many as fit.

        libp2p would copy one as often as it is named.
        """
        names = [name for entry in control.iwant for name in entry.messageIDs]
        del control.iwant[:]
        if not names or len(self.wire.peer_queues.get(peer, ())) > AGAIN_QUEUE_MESSAGES_MAX:
            return
        granted, room = [], AGAIN_BYTES_MAX
        for name in {safe_bytes_from_hex(name) or b"" for name in names}:
            message = self.mesh.mcache.get(name)
            room -= 0 if message is None else len(message.data)
            if message is not None and room >= 0:
                granted.append(name)
        control.iwant.add(messageIDs=granted)

    async def push(self, forwarder: ID, message: rpc_pb2.Message) -> None:
        """Check, take in and forward one message; never raises for what a peer sent.

        From: any peer, or this node when it publishes.
        Checks: shape, rate, author's signature, novelty of message and payload, the topic's own.
        Effects: the subscriber has it; the mesh forwards it if it was of use.
        Errors: counted against the forwarder: `GossipMalformed`, `GossipRateExceeded`,
            `GossipUnsigned`, `GossipRefused`.
        """
        peer, useful = self._peers.of(forwarder), 0.0
        try:
            useful = await self._admit(peer, message)
            if useful == 1:
                await self.mesh.publish(forwarder, message)
        except RemoteFault as fault:
            peer.refuse(fault)
        except Exception as error:  # noqa: BLE001  # guard: of a peer
            self.contained += 1
            warn(log, "gossip_contained", peer=peer.text, exc_info=error)
        if useful < 1:
            cost_ms = MESSAGE_MS + len(message.data) / MESSAGE_BYTES_PER_MS
            await self._budget.spend(peer, cost_ms * (1 - useful))

    async def _admit(self, peer: Peer, message: rpc_pb2.Message) -> float:
        """Which part of a message is new, right, and of use; its subscriber has that then."""
        if peer.id == self._own:
            self.wire.mark_seen(message)
            return 1
        subscription = self._subscription_of(message)
        if not self._rates.take((peer.text, subscription.name), trio.current_time()):
            raise faults.GossipRateExceeded(self._rates.per_second)
        if self.wire.is_seen(message) or message.from_id == self._own.to_bytes():
            self._counts["duplicates"] += 1
            return DUPLICATES_USE
        payload = bytes(message.data)
        key = _payload_key(subscription.name, payload)
        if self._refused.has(key):
            raise faults.GossipRefused
        if not _is_signed(message):
            raise faults.GossipUnsigned
        self.wire.mark_seen(message)
        if self._payloads.has(key) or key in self._under_way:
            self._counts["duplicates"] += 1
            return DUPLICATES_USE
        peer.received(len(payload))
        self._under_way.add(key)
        try:
            author = (
                peer.text if message.from_id == peer.id.to_bytes() else str(ID(message.from_id))
            )
            useful = await self._take(subscription, GossipMessage(peer.text, payload, author))
        except faults.GossipRefused:
            self._refused.add(key)
            raise
        finally:
            self._under_way.discard(key)
        if useful == 1:
            self._payloads.add(key)
        self._counts["delivered" if useful == 1 else "useless"] += 1
        return useful

    async def _take(self, subscription: _Subscription, message: GossipMessage) -> float:
        """Pass a gossip message to its subscriber.

        Errors: `GossipRefused` if the message is invalid.
        """
        try:
            return await subscription.take(message)
        except RemoteFault as fault:
            raise faults.GossipRefused(fault.code) from fault
        except Exception as error:  # noqa: BLE001  # guard: of who takes a topic's payloads
            self.contained += 1
            warn(log, "gossip_not_taken", topic=subscription.name, exc_info=error)
            return 0

    def _subscription_of(self, message: rpc_pb2.Message) -> _Subscription:
        """The one topic that `message` is for.

        Errors: `GossipMalformed` for any other shape than a message of this network's.
        """
        if len(message.topicIDs) != 1:
            raise faults.GossipMalformed(f"a message names {len(message.topicIDs)} topics")
        subscription = self._subscriptions.get(message.topicIDs[0])
        if subscription is None:
            raise faults.GossipMalformed("a message is for a topic that this node does not follow")
        if len(message.data) > GOSSIP_BYTES_MAX:
            raise faults.GossipMalformed(f"a payload of {len(message.data)} bytes is too large")
        if len(message.seqno) != 8 or not message.from_id:
            raise faults.GossipMalformed("a message has no author or number")
        if max(map(len, (message.from_id, message.key, message.signature))) > IDENTITY_BYTES_MAX:
            raise faults.GossipMalformed("a message's author is too long")
        return subscription

    def statistics(self) -> GossipStatistics:
        """What passed through so far."""
        counts = self._counts
        return GossipStatistics(
            published=counts["published"],
            delivered=counts["delivered"],
            forwarded=self.mesh.forwarded,
            duplicates=counts["duplicates"],
            useless=counts["useless"],
            seen_payloads=self._payloads.length(),
            mesh={name: len(peers) for name, peers in self.mesh.mesh.items()},
        )


def _payload_key(topic: str, payload: bytes) -> bytes:
    digest = hashlib.sha256(topic.encode())
    digest.update(b"\x00")
    digest.update(payload)
    return digest.digest()


def _is_signed(message: rpc_pb2.Message) -> bool:
    try:
        return bool(signature_validator(message))
    except Exception:  # noqa: BLE001  # guard: libp2p raises anything on malformed keys
        return False


def _parse(body: bytes) -> rpc_pb2.RPC:
    rpc = rpc_pb2.RPC()
    try:
        rpc.ParseFromString(body)
    except Exception as error:  # guard: protobuf's DecodeError has no stable home
        raise faults.GossipMalformed("an RPC is not valid protobuf") from error
    items = len(rpc.publish) + len(rpc.subscriptions)
    if rpc.HasField("control"):
        control = rpc.control
        for entries in (control.graft, control.prune):
            items += len(entries)
        items += len(control.ihave)  # libp2p names all messages of some seconds there
        for wanted in (control.iwant, control.idontwant):
            items += len(wanted) + sum(len(entry.messageIDs) for entry in wanted)
    if items > RPC_ITEMS_MAX:
        raise faults.GossipMalformed(f"an RPC has {items} entries")
    return rpc


def _shorten(control: rpc_pb2.ControlMessage) -> None:
    """Leave the first names of messages that a peer has: libp2p begins with the newest second."""
    room = NAMES_MAX
    for entry in control.ihave:
        del entry.messageIDs[room:]
        room -= len(entry.messageIDs)


async def _read_varint(reader: CreditReader, buffer: bytearray) -> int | None:
    """The next length prefix; None when the stream ends before one begins."""
    while True:
        value = 0
        for index, byte in enumerate(buffer[:_VARINT_BYTES_MAX]):
            value |= (byte & 0x7F) << (7 * index)
            if byte < 0x80:
                del buffer[: index + 1]
                return value
        if len(buffer) >= _VARINT_BYTES_MAX:
            raise faults.GossipMalformed("an RPC's length is not a varint of 32 bits")
        data = await reader.receive_some()
        if not data:
            if buffer:
                raise faults.StreamBroken("the stream ended inside an RPC's length")
            return None
        buffer += data
