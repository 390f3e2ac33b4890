"""Tells public IP addresses from those that a node dials only with its operator's consent."""

from collections.abc import Iterable
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address, ip_network
from typing import Final

IpAddress = IPv4Address | IPv6Address
IpNetwork = IPv4Network | IPv6Network

# IPv6 addresses outside of this range can stand for private IPv4 addresses, as mapped ones do.
_GLOBAL_UNICAST: Final = ip_network("2000::/3")
# Protocol assignments and 6to4: Python counts them as global before 3.11.10 and 3.12.4.
_SPECIAL: Final = (ip_network("192.0.0.0/24"), ip_network("2002::/16"))


def is_public(host: IpAddress) -> bool:
    """Whether `host` is a unicast address on the internet."""
    if isinstance(host, IPv6Address) and (host.scope_id or host not in _GLOBAL_UNICAST):
        return False
    return host.is_global and not host.is_multicast and not any(host in each for each in _SPECIAL)


def may_dial(host: IpAddress, private_networks: Iterable[IpNetwork]) -> bool:
    """Whether a node may dial `host` on the word of others."""
    if host.is_unspecified or getattr(host, "scope_id", None):
        return False
    return is_public(host) or any(host in network for network in private_networks)


def transport_of(host: str, port: int) -> str:
    """The multiaddr of a TCP port on `host`, which is an IP address or a DNS name."""
    try:
        return f"/ip{ip_address(host).version}/{host}/tcp/{port}"
    except ValueError:
        return f"/dns/{host}/tcp/{port}"


def ip_of(transport: str) -> IpAddress | None:
    """The IP address at the start of a multiaddr, or None if it begins with a DNS name."""
    try:
        return ip_address(transport.split("/")[2])
    except ValueError:
        return None
