"""Works out a node's outside address from what its peers observe."""

from collections import Counter
from collections.abc import Iterable
from contextlib import suppress
from ipaddress import ip_address

from outcry.p2p.configuration import NetworkConfig
from outcry.primitives.runtime.hosts import is_public, may_dial, transport_of


def outside_addresses(
    config: NetworkConfig, port: int, observed: Iterable[str], before: tuple[str, ...]
) -> tuple[str, ...]:
    """The addresses to announce for a node that listens on `port`.

    `observed` has the IP address at which each peer sees the node. The public and the private
    address that most peers see are announced. In a tie or without peers, those of `before` stay.
    """
    if config.announce is not None:
        return tuple(config.announce)
    if config.sentries or not config.limits.strangers_max:
        return ()
    listen = ip_address(config.listen_host)
    is_dialable = may_dial(listen, config.private_networks)
    found = [transport_of(str(listen), port)] if is_dialable else []
    if listen.is_loopback or is_public(listen):
        return tuple(found)
    public, private = Counter[str](), Counter[str]()
    for text in observed:
        with suppress(ValueError):
            host = ip_address(text)
            if host.version == listen.version and may_dial(host, config.private_networks):
                (public if is_public(host) else private)[transport_of(str(host), port)] += 1
    for votes in filter(None, (public, private)):
        *_, winner = max((count, each in before, each) for each, count in votes.items())
        found.append(winner)
    return tuple(dict.fromkeys(found)) or before
