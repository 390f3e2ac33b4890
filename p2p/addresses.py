"""Peer ids and the addresses that lead to them."""

import re
from dataclasses import dataclass
from functools import lru_cache
from ipaddress import IPv6Address, ip_address
from typing import Any, Final

from libp2p.crypto.ed25519 import Ed25519PublicKey, create_new_key_pair
from libp2p.peer.id import ID
from multiaddr.multiaddr import Multiaddr

from outcry.p2p.faults import AddressMalformed

ADDRESS_CHARACTERS_MAX: Final = 256  # longer: refused with E541
_PARSED_ITEMS_MAX: Final = 1_024
_TRANSPORT: Final = re.compile(r"/(ip[46]|dns[46]?)/[^/\s]+/tcp/[0-9]+")
_IPV6_PREFIX_BITS: Final = 64  # a subscriber has all addresses behind it


@dataclass(frozen=True)
class PeerAddress:
    """A peer's address: where to dial (without the peer id), and who must answer there.

    An address `is_learned` if it comes from another node, and not from this node's operator.
    """

    peer: ID
    transport: Multiaddr
    is_learned: bool = False

    def __str__(self) -> str:
        return f"{self.transport}/p2p/{self.peer}"

    @property
    def host(self) -> str:
        """What `host_of` says of its IP address; a name as it is."""
        return host_of(str(self.transport).split("/")[2])


def parse_address(text: str) -> PeerAddress:
    """Split /ip4|ip6|dns4/HOST/tcp/PORT/p2p/PEER-ID into its two halves.

    Errors: `AddressMalformed`.
    """
    if len(text) > ADDRESS_CHARACTERS_MAX:
        raise AddressMalformed(text)
    transport, separator, peer_text = text.rpartition("/p2p/")
    if not separator:
        raise AddressMalformed(text)
    try:
        return PeerAddress(parse_peer_id(peer_text), parse_transport(transport))
    except (ValueError, AddressMalformed) as error:
        raise AddressMalformed(text) from error


@lru_cache(maxsize=_PARSED_ITEMS_MAX)
def parse_transport(text: str) -> Multiaddr:
    """Parse /ip4|ip6|dns4/HOST/tcp/PORT, an address without a peer id.

    Errors: `AddressMalformed`.
    """
    if len(text) > ADDRESS_CHARACTERS_MAX or not _TRANSPORT.fullmatch(text):
        raise AddressMalformed(text)
    try:
        return Multiaddr(str(Multiaddr(text)))  # some names can be parsed, but not written
    except Exception as error:  # guard: multiaddr's codecs raise any type
        raise AddressMalformed(text) from error


def parse_peer_id(text: str) -> ID:
    """The peer id written as `text`; ValueError when it holds no Ed25519 key."""
    peer = ID.from_string(text)
    if str(peer) != text or not isinstance(_public_key_in(peer), Ed25519PublicKey):
        raise ValueError(f"{text!r} is not the peer id of an Ed25519 key")
    return peer


def public_key_of(text: str) -> bytes:
    """The Ed25519 key in the peer id written as `text`; ValueError when it holds none."""
    return bytes(_public_key_in(parse_peer_id(text)).to_bytes())


def _public_key_in(peer: ID) -> Any:
    try:
        return peer.extract_public_key()
    except Exception as error:  # guard: multihash code raises any type
        raise ValueError("the peer id holds no public key") from error


def peer_id_of_seed(seed: bytes) -> str:
    """The peer id whose network key has this 32-byte Ed25519 seed."""
    return str(ID.from_pubkey(create_new_key_pair(seed).public_key))


def peer_id_of_public_key(public_key: bytes) -> str:
    """The peer id of this 32-byte Ed25519 public key, as genesis states it."""
    return str(ID.from_pubkey(Ed25519PublicKey.from_bytes(public_key)))


def host_of(address: str) -> str:
    """What counts as one address: an IPv4 address, or the 64 bits that a subscriber gets."""
    try:
        found = ip_address(address.partition("%")[0])
    except ValueError:
        return address
    if not isinstance(found, IPv6Address):
        return str(found)
    if found.ipv4_mapped is not None:
        return str(found.ipv4_mapped)
    return str(IPv6Address(int(found) >> _IPV6_PREFIX_BITS << _IPV6_PREFIX_BITS))
