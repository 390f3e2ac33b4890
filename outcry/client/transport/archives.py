"""Finding one node that has all of a period's history: a given one, or an archive that it lists.

A listed archive is only a node's claim. Its address is checked before it is contacted, and its
network and horizon before it is used. It gets connections of its own, and so no credentials.
"""

import re
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, suppress
from datetime import UTC, datetime
from ipaddress import ip_address
from math import ceil
from typing import Final

import httpx
import trio

from outcry.answers.history import Horizons
from outcry.client.faults import ClientFault, HistoryIncomplete, NodeUnreachable
from outcry.client.genesis import verified_genesis
from outcry.client.transport.http import Nodes
from outcry.primitives.evm.endpoints import shown
from outcry.primitives.runtime.hosts import is_public

ARCHIVES_MAX: Final = 8  # of one node's list are tried
CHECK_S_MAX: Final = 15.0  # for an archive to answer and to catch up; then the next one is tried
CATCH_UP_PAUSE_S: Final = 0.25
_YEAR_9999_S: Final = 253_370_764_800  # a node may claim any time
_LOOPBACK: Final = frozenset({"127.0.0.1", "::1", "localhost"})
_PLAIN_URL: Final = re.compile(r"https?://[\w.:\[\]-]{1,200}(/[\w.~/-]{0,200})?", re.ASCII)

Covers = Callable[[Horizons], bool]


async def read_horizons(nodes: Nodes) -> Horizons:
    """Read a node's horizons."""
    return await nodes.get("/v1/history", Horizons)


async def may_follow(archive: str, node: str) -> bool:
    """Whether a client may contact an `archive` because `node` lists it.

    It needs a public address, unless both are on this machine. It also needs HTTPS, so a name that
    later resolves to a private address gets no request.
    """
    if not _PLAIN_URL.fullmatch(archive):
        return False
    try:
        url = httpx.URL(archive)
        if not 0 <= (url.port or 0) < 1 << 16:
            return False
        if url.host in _LOOPBACK:
            return httpx.URL(node).host in _LOOPBACK
        if url.scheme != "https":
            return False
        found = await trio.socket.getaddrinfo(url.raw_host, None)
        return all(is_public(ip_address(address[0])) for *_, address in found)
    except (httpx.InvalidURL, OSError, ValueError):
        return False


@asynccontextmanager
async def complete_node(
    given: Nodes, network: bytes, covers: Covers, *, partial: bool = False
) -> AsyncIterator[Nodes]:
    """Connect to a single node whose horizons satisfy `covers`, as cursors are local to a node.

    With `partial`, the first given node is used if there is none.
    Errors: `HistoryIncomplete`, also at the end if the node has pruned too much in the meantime;
        those of `Nodes.get` if no given node answers.
    """
    try:
        endpoint = await _find(given, network, covers)
    except HistoryIncomplete:
        if not partial:
            raise
        endpoint = given.endpoints[0]
    async with _connected(endpoint) as nodes:
        yield nodes
        if not partial and not covers(await read_horizons(nodes)):
            raise HistoryIncomplete([f"{shown(endpoint)} has pruned it while it was read"])


async def _find(given: Nodes, network: bytes, covers: Covers) -> str:
    first = await read_horizons(given)
    if len(given.endpoints) == 1 and covers(first):
        return given.endpoints[0]
    # Each with the node that lists it. The archives of given nodes are appended on the way.
    candidates = [(endpoint, "") for endpoint in given.endpoints]
    reasons: dict[str, str] = {}
    for endpoint, listed_by in candidates:
        if endpoint in reasons:
            continue
        found = await _examine(endpoint, listed_by, network, first.height)
        if isinstance(found, str):
            reasons[endpoint] = found
        elif covers(found):
            return endpoint
        else:
            reasons[endpoint] = f"does not go back far enough: {_fills_since(found)}"
            if not listed_by:
                candidates += [(archive, endpoint) for archive in found.archives[:ARCHIVES_MAX]]
    raise HistoryIncomplete([f"{_name(url, given)} {why}" for url, why in reasons.items()])


async def _examine(endpoint: str, listed_by: str, network: bytes, height: int) -> Horizons | str:
    """Return a node's horizons once it has reached `height`, or why it cannot be used."""
    with trio.move_on_after(CHECK_S_MAX):
        if listed_by and not await may_follow(endpoint, listed_by):
            return "is not a public HTTPS address"
        try:
            async with _connected(endpoint) as nodes:
                await verified_genesis(nodes, network)
                while (found := await read_horizons(nodes)).height < height:
                    await trio.sleep(CATCH_UP_PAUSE_S)
                return found
        except NodeUnreachable:
            return "does not serve its history now, so try again later"
        except ClientFault as fault:
            return f"fails with {fault.code}"
    return "is behind or does not answer"


def _fills_since(found: Horizons) -> str:
    seconds = min(ceil(found.fills.time_ms / 1_000), _YEAR_9999_S)
    since = f"{datetime.fromtimestamp(seconds, UTC):%Y-%m-%dT%H:%M:%SZ}" if seconds else "genesis"
    return f"it has all fills since {since}"


def _name(url: str, given: Nodes) -> str:
    """Return an address as it is safe to print."""
    with suppress(ValueError):
        if url in given.endpoints or _PLAIN_URL.fullmatch(url):
            return shown(url)
    return "a listed archive"


@asynccontextmanager
async def _connected(endpoint: str) -> AsyncIterator[Nodes]:
    nodes = Nodes([endpoint])
    try:
        yield nodes
    finally:
        with trio.CancelScope(shield=True):
            await nodes.aclose()
