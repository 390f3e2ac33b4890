"""The configuration that a node needs to join its network."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from outcry.p2p.addresses import parse_transport
from outcry.p2p.limits import Limits
from outcry.p2p.validators import checked_validators
from outcry.primitives.runtime.hosts import IpNetwork

NETWORK_ID_BYTES: Final = 32
SEED_BYTES: Final = 32


@dataclass(frozen=True)
class MessageKind:
    """One kind of messages between validators.

    name: what statistics call it
    wait_ms: for so long it may wait for others that leave with it; 0 takes along all that wait
    """

    name: str
    wait_ms: int = 0


@dataclass(frozen=True)
class NetworkConfig:
    """The peer-to-peer configuration of one node.

    network: 32-byte network id; protocols and topics carry its first 8 hex digits, so that
        members of different networks have nothing to say to each other
    seed: 32-byte Ed25519 seed of the network key, hence of the peer id
    listen_host, listen_port: an IP address, and a TCP port or 0 for any free one
    validators: peer id (text) to the place of a validator, at the start; at most
        VALIDATORS_MAX, see `Network.set_validators`
    kinds: what is known of messages by their kind; others have no name, and do not wait
    bootstrap: multiaddrs of nodes to stay connected to; those with /p2p/<peer id> are trusted
    sentries: if there are any, the node dials only these, and reaches validators through them
    announce: the multiaddrs to publish, without a peer id; None to learn them from peers
    private_networks: where learned addresses are dialled although they are not public
    relay: whether this node forwards circuits between validators
    address_book: the file that keeps address records across restarts, if any
    """

    network: bytes
    seed: bytes = field(repr=False)
    listen_host: str = "127.0.0.1"
    listen_port: int = 0
    validators: Mapping[str, int] = field(default_factory=dict)
    bootstrap: Sequence[str] = ()
    kinds: Mapping[int, MessageKind] = field(default_factory=dict)
    limits: Limits = field(default_factory=Limits)
    sentries: Sequence[str] = ()
    announce: Sequence[str] | None = None
    private_networks: Sequence[IpNetwork] = ()
    relay: bool = True
    address_book: Path | None = None

    def __post_init__(self) -> None:
        if len(self.network) != NETWORK_ID_BYTES:
            raise ValueError(f"a network id has {NETWORK_ID_BYTES} bytes, not {len(self.network)}")
        if len(self.seed) != SEED_BYTES:
            raise ValueError(f"a seed has {SEED_BYTES} bytes, not {len(self.seed)}")
        checked_validators(self.validators)
        for transport in self.announce or ():
            parse_transport(transport)

    def protocol(self, name: str) -> str:
        """`name` as this network's peers call it: /outcry/<first 8 hex digits>/<name>."""
        return f"/outcry/{self.network[:4].hex()}/{name}"
