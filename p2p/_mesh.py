"""libp2p's mesh of gossip, without the parts that grow or chatter."""

from collections import defaultdict
from collections.abc import Iterable
from typing import Any, Final

from libp2p.peer.id import ID
from libp2p.pubsub.gossipsub import PROTOCOL_ID_V12, GossipSub
from libp2p.pubsub.pb import rpc_pb2
from libp2p.pubsub.rpc_queue import RpcQueue

from outcry.p2p.peers import PeerTable

RPC_BYTES_MAX: Final = 4_194_304  # larger RPCs: the stream is reset with E521
RPC_QUEUE_MESSAGES_MAX: Final = 1_024  # RPCs waiting for one peer; more: dropped by libp2p
PENDING_PER_PEER_ITEMS_MAX: Final = 16  # messages kept for a peer whose subscriptions are unknown
NAMED_MESSAGES_MAX: Final = 384  # of each topic in one RPC; released nodes refuse 1,024 in all
IDONTWANT_BYTES_MIN: Final = 4_096  # "do not send me" costs more than a smaller duplicate
HEARTBEAT_S: Final = 1
MESH_DEGREE_MIN: Final = 4
MESH_DEGREE_MAX: Final = 12
MESH_DEGREE: Final = 6

PROTOCOLS: Final = (PROTOCOL_ID_V12,)


class WideQueues(dict[ID, RpcQueue]):
    """Per-peer gossip queues longer than libp2p's, which hold 32 RPCs and drop in silence."""

    def __setitem__(self, peer: ID, queue: RpcQueue) -> None:
        queue._queue.max_size = RPC_QUEUE_MESSAGES_MAX
        queue.max_message_size = RPC_BYTES_MAX
        super().__setitem__(peer, queue)


class Mesh(GossipSub):
    """GossipSub 1.2 without the parts that grow or chatter.

    What a validator publishes under one of the `linked` topics goes to no other validator.
    """

    def __init__(self, peers: PeerTable) -> None:
        super().__init__(
            protocols=PROTOCOLS,
            degree=MESH_DEGREE,
            degree_low=MESH_DEGREE_MIN,
            degree_high=MESH_DEGREE_MAX,
            heartbeat_interval=HEARTBEAT_S,
            adaptive_gossip_enabled=False,
            spam_protection_enabled=False,  # ten messages a second, our own included
            eclipse_protection_enabled=False,
            max_pending_messages_per_peer=PENDING_PER_PEER_ITEMS_MAX,
        )
        self.forwarded = 0
        self.linked: set[str] = set()
        self._peers = peers

    async def publish(self, msg_forwarder: ID, pubsub_msg: rpc_pb2.Message) -> None:
        await super().publish(msg_forwarder, pubsub_msg)
        self.forwarded += 1
        # Filled for the adaptive mode alone, and never emptied without it.
        self.recent_message_deliveries.clear()

    def gossip_heartbeat(self) -> defaultdict[ID, dict[str, list[bytes]]]:
        """The messages to name to peers outside the mesh: the newest, as many as they take."""
        found = super().gossip_heartbeat()
        for named in found.values():
            for messages in named.values():
                del messages[NAMED_MESSAGES_MAX:]
        return found

    async def send_recent_messages(self, peer_id: ID, topic: str) -> None:
        """Repeat to a newcomer what it may have missed."""
        if topic not in self.linked or not self.validates(peer_id):
            await super().send_recent_messages(peer_id, topic)
            return
        for name in self.mcache.window(topic):
            message = self.mcache.get(name)
            if message is not None and not self.validates(ID(message.from_id)):
                self.send_rpc(peer_id, rpc_pb2.RPC(publish=[message]))

    async def flush_pending_messages(self, peer_id: ID) -> None:
        """Send a peer the messages that waited until its subscriptions were known.

        A validator does not get those that reach it over a validator link.
        """
        waiting = self._pending_messages.get(peer_id, [])
        if self.validates(peer_id):
            waiting[:] = [each for each in waiting if not self._is_sent_by_link(each[1])]
        await super().flush_pending_messages(peer_id)

    def _is_sent_by_link(self, rpc: rpc_pb2.RPC) -> bool:
        """Whether validators hear this from each other without gossip."""
        return any(
            self.validates(ID(message.from_id)) and not self.linked.isdisjoint(message.topicIDs)
            for message in rpc.publish
        )

    def _get_peers_to_send(
        self,
        topic_ids: Iterable[str],
        msg_forwarder: ID,
        origin: ID,
        msg_id: bytes | None = None,
    ) -> Iterable[ID]:
        found = super()._get_peers_to_send(topic_ids, msg_forwarder, origin, msg_id)
        if self.linked.isdisjoint(topic_ids) or not self.validates(origin):
            return found
        return [peer for peer in found if not self.validates(peer)]

    def validates(self, peer: ID) -> bool:
        """Whether a peer, or this node, is a validator."""
        known = self._peers.get(str(peer))
        return known is not None and known.validator is not None

    async def _emit_idontwant_for_message(self, msg_id: bytes, topic_ids: Any) -> None:
        message = self.mcache.get(msg_id)
        if message is not None and len(message.data) >= IDONTWANT_BYTES_MIN:
            await super()._emit_idontwant_for_message(msg_id, topic_ids)
