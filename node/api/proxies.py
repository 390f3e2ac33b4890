"""Finds the address of the client behind a trusted reverse proxy.

    proxies = Proxies(["127.0.0.1", "10.0.0.0/8"])
    proxies.look_behind(scope)      # scope["client"] is now the client that they tell of

A proxy appends to `X-Forwarded-For` whom it got the request from, and the client may have written
anything before that. So the list is read from its end, and the first address that is no trusted
proxy counts. `Forwarded` (RFC 7239) is read likewise. Where a request has both, they have to agree:
most proxies write one of them and leave the other as the client sent it.
"""

import ipaddress
import re
from collections.abc import Callable, Iterable, Mapping
from typing import Final

from starlette.types import Scope

Address = ipaddress.IPv4Address | ipaddress.IPv6Address

HOPS_ITEMS_MAX: Final = 16  # of a longer list the rest is ignored
_BRACKETS: Final = re.compile(r"\[([^\]]*)\](?::[0-9]{1,5})?")
_WITH_PORT: Final = re.compile(r"([0-9.]+):[0-9]{1,5}")


class Proxies:
    """The addresses and networks of proxies that are trusted to name their clients."""

    def __init__(self, trusted: Iterable[str]) -> None:
        self._networks = [ipaddress.ip_network(item, strict=False) for item in trusted]

    def trusts(self, host: str) -> bool:
        """Whether `host` is the address of a trusted proxy."""
        address = _address(host) if self._networks else None
        return address is not None and self._is_trusted(address)

    def look_behind(self, scope: Scope) -> None:
        """Make the client in `scope` that for which a trusted proxy speaks.

        Where the headers are missing or malformed, the proxy itself stays the client.
        """
        peer = scope.get("client")
        if peer is None or not self.trusts(peer[0]):
            return
        forwarded = {
            self._client_in(map(read, hops))
            for name, read in _HEADERS.items()
            if (hops := _hops(scope["headers"], name))
        }
        if len(forwarded) == 1 and (client := forwarded.pop()) is not None:
            scope["client"] = (str(client), 0)

    def _client_in(self, hops: Iterable[str]) -> Address | None:
        """The nearest address that is no trusted proxy; the furthest one if all are."""
        address = None
        for hop in hops:
            address = _address(hop)
            if address is None or not self._is_trusted(address):
                break
        return address

    def _is_trusted(self, address: Address) -> bool:
        return any(address in network for network in self._networks)


def _hops(headers: Iterable[tuple[bytes, bytes]], name: bytes) -> list[str]:
    """The last elements of all headers of this name, the nearest hop first."""
    values = [value.decode("latin-1") for found, value in headers if found.lower() == name]
    if not values:
        return []
    return ",".join(values).rsplit(",", HOPS_ITEMS_MAX)[: -HOPS_ITEMS_MAX - 1 : -1]


def _forwarded_for(element: str) -> str:
    """The value of `for` in an element of `Forwarded`, "" where there is none.

    A comma or semicolon in a quoted text tears it apart, and leaves a quote without its other half.
    """
    if element.count('"') % 2 or "\\" in element:
        return ""
    for pair in element.split(";"):
        name, _, value = pair.partition("=")
        if name.strip().lower() == "for":
            return value.strip().strip('"')
    return ""


_HEADERS: Final[Mapping[bytes, Callable[[str], str]]] = {
    b"x-forwarded-for": str,
    b"forwarded": _forwarded_for,
}


def _address(text: str) -> Address | None:
    """The address in `text`, which may have a port, or brackets as in a URL."""
    text = text.strip()
    found = _BRACKETS.fullmatch(text) or _WITH_PORT.fullmatch(text)
    try:
        address = ipaddress.ip_address((found[1] if found else text).partition("%")[0])
    except ValueError:
        return None
    mapped = address.ipv4_mapped if isinstance(address, ipaddress.IPv6Address) else None
    return mapped or address
