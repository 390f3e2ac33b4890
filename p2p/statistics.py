"""Statistics of a node's network layer and of its peers."""

from collections.abc import Mapping
from dataclasses import dataclass


@dataclass(frozen=True)
class PeerStatus:
    """One peer at one instant; counts run since the peer was first known.

    address: where it can be dialled; empty when unknown. Where a peer came from is in the log
        alone: a validator may be behind its gateways
    connected: whether any connection to it stands
    linked: whether the stream of frames to it is open (validators only)
    since_ms: Unix time in ms of the last change of `connected`; 0 when it never connected
    bytes, messages: payloads of frames, requests, responses and gossip
    queue_messages, queue_bytes: what waits in its outbox
    dropped: messages not delivered to it, by reason: not_linked, link_lost, outbox_full,
        not_validator (waited when it left the set, or this node did)
    refused: what it did against the rules, by fault code
    relay: the peer id of the node through which it is connected or, if this node is no validator,
        could be connected; empty if it is connected directly, or cannot be reached
    dial_error: why the last attempt to dial it failed; empty once it is connected directly
    """

    peer_id: str
    address: str
    validator: int | None
    connected: bool
    linked: bool
    since_ms: int
    connections: int
    bytes_in: int
    bytes_out: int
    messages_in: int
    messages_out: int
    frames_in: int
    frames_out: int
    queue_messages: int
    queue_bytes: int
    dropped: Mapping[str, int]
    refused: Mapping[str, int]
    last_error: str
    relay: str = ""
    dial_error: str = ""

    @property
    def is_reachable(self) -> bool:
        """Whether it is connected, or a relay has a route to it."""
        return self.connected or bool(self.relay)


@dataclass(frozen=True)
class RelayStatistics:
    """Connections between validators through other nodes.

    circuits           connections that this node relays for others
    forwarded_bytes    bytes that this node has relayed for others, since start
    peers              peers that are connected to this node through a relay
    """

    circuits: int
    forwarded_bytes: int
    peers: int


@dataclass(frozen=True)
class GossipStatistics:
    """Gossip messages.

    published        messages that this node published, since start
    delivered        new messages that came from peers, since start
    forwarded        messages that were forwarded to peers, since start
    duplicates       messages that came again, since start
    useless          messages not forwarded since start, as they were of no or little use
    seen_payloads    messages that are remembered, so that they are not taken twice
    mesh             peers that get each message directly, by topic
    """

    published: int
    delivered: int
    forwarded: int
    duplicates: int
    useless: int  # in part or wholly, and not forwarded
    seen_payloads: int
    mesh: Mapping[str, int]  # peers in the mesh, by topic


@dataclass(frozen=True)
class RequestStatistics:
    """Requests between nodes.

    asked       requests of this node, since start
    answered    requests of this node that were answered, since start
    failed      requests of this node that were refused or not answered, since start
    served      requests of peers that were answered, since start
    refused     requests of peers that were refused, since start
    """

    asked: int
    answered: int
    failed: int  # asked, but refused, late, oversized or unreachable
    served: int
    refused: int  # served with a refusal


@dataclass(frozen=True)
class BlockStatistics:
    """Blocks that are exchanged over Bitswap.

    served           blocks that were sent to peers, since start
    served_bytes     bytes of blocks that were sent to peers, since start
    fetched          blocks that came from peers, since start
    fetched_bytes    bytes of blocks that came from peers, since start
    unwanted         blocks that came although nobody needed them any more, since start
    """

    served: int
    served_bytes: int
    fetched: int
    fetched_bytes: int
    unwanted: int  # came, but nobody had asked for them, or not any more


@dataclass(frozen=True)
class NetworkStatistics:
    """The connections of this node to its peers.

    peers_known          peers that the node remembers
    peers_connected      peers that are connected
    validators_linked    validators to which this validator can send messages
    bytes_in             bytes that came from peers, since start
    bytes_out            bytes that were sent to peers, since start
    messages_in          messages that came from peers, since start
    messages_out         messages that were sent to peers, since start
    frames_in            packages of messages that came from validators, since start
    frames_out           packages of messages that were sent to validators, since start
    sent                 messages that were sent to validators, by kind, since start
    sent_bytes           bytes of the messages that were sent to validators, by kind, since start
    frames_waiting       packages that have come and wait to be handled
    frames_discarded     packages dropped since start, as their sender had left the validators
    links_lost           notices of new links to validators that were dropped, since start
    dials                attempts to connect to a peer, since start
    dials_failed         attempts to connect that failed, since start
    dropped              messages that peers did not get since start, by reason
    refused              times since start that peers broke a rule, by code: see docs/errors.md
    contained            unexpected errors in the handling of peers, since start
    gossip               gossip messages
    requests             requests between nodes
    blocks               blocks that are exchanged over Bitswap
    relay                connections through other nodes
    """

    peers_known: int
    peers_connected: int
    validators_linked: int
    bytes_in: int
    bytes_out: int
    messages_in: int
    messages_out: int
    frames_in: int
    frames_out: int
    sent: Mapping[str, int]  # to each of several validators: as many
    sent_bytes: Mapping[str, int]
    frames_waiting: int  # received, not yet taken by the upper layer
    frames_discarded: int  # received, but the sender was no validator any more when taken
    links_lost: int  # LinkUp events dropped because nobody took them
    dials: int
    dials_failed: int
    dropped: Mapping[str, int]  # messages not delivered, by reason
    refused: Mapping[str, int]  # what peers did against the rules, by fault code
    contained: int  # exceptions of handlers and of libp2p that a guard caught
    gossip: GossipStatistics
    requests: RequestStatistics
    blocks: BlockStatistics
    relay: RelayStatistics
