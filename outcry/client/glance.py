"""Quick read-only requests to one node, without an event loop.

    book = glance("http://127.0.0.1:8001", lambda viewer: viewer.book("BTC-USD"))

A program that asks and ends waits longer for an event loop and an HTTP client to load than for
the node. Reading by a `Viewer` waits for nothing but answers, so here each is simply waited for.

The node has one attempt. If it gives no plain answer, that is `TakesLonger`: then ask by
`Viewer.connect`, which knows other nodes, tries again, and says what is wrong. Reading twice does
no harm.
"""

from collections.abc import Awaitable, Callable
from contextlib import closing
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from typing import TYPE_CHECKING, Any, TypeVar, cast
from urllib.parse import urlencode, urlsplit

import msgspec

from outcry.client.genesis import verified_genesis
from outcry.client.viewer import Viewer
from outcry.primitives.codec import UNDECODABLE

if TYPE_CHECKING:
    from outcry.client.transport.http import Nodes

GLANCE_TIMEOUT_S = 2.0  # without a byte from the node: takes longer
GLANCE_BYTES_MAX = 4 << 20  # a larger answer: takes longer
_OK = 200

T = TypeVar("T")


class TakesLonger(Exception):
    """Raised when the node gave no plain answer at once."""


def glance(url: str, work: Callable[[Viewer], Awaitable[T]], *, network: bytes | None = None) -> T:
    """The result of `work`, which reads from the node at `url`; `network` is the expected id.

    `work` may be begun a second time elsewhere, so it only reads.
    Errors: `TakesLonger`, `NodeMisbehaved`, `NetworkMismatch`, and what `work` raises.
    """
    with closing(_OneNode(url)) as node:
        looking = _look(cast("Nodes", node), work, network)
        try:
            looking.send(None)
        except StopIteration as done:
            found: T = done.value
            return found
        looking.close()
        raise TakesLonger("this waits for more than answers")


async def _look(nodes: "Nodes", work: Callable[[Viewer], Awaitable[T]], network: bytes | None) -> T:
    genesis, status = await verified_genesis(nodes, network)
    viewer = Viewer(nodes, genesis)
    await viewer.learn_markets(status)
    return await work(viewer)


class _Answer(msgspec.Struct):
    """As `client.transport.http.Answer`."""

    body: bytes
    endpoint: str

    def read(self, shape: type[T]) -> T:
        try:
            return msgspec.json.decode(self.body, type=shape)
        except UNDECODABLE:
            raise TakesLonger("something else than the API") from None


class _OneNode:
    """The methods of `client.transport.http.Nodes` that reading needs; each returns when the answer
    is there.
    """

    def __init__(self, url: str) -> None:
        self.endpoints = [url.rstrip("/")]
        try:
            parts = urlsplit(self.endpoints[0])
            port = parts.port
        except ValueError:
            raise TakesLonger("not an address") from None
        if not parts.hostname or parts.username is not None or parts.query:
            raise TakesLonger("an address with more than a place")
        kind = HTTPSConnection if parts.scheme == "https" else HTTPConnection
        self._connection = kind(parts.hostname, port, timeout=GLANCE_TIMEOUT_S)
        self._path = parts.path

    def close(self) -> None:
        self._connection.close()

    async def get(self, path: str, shape: type[T], **parameters: Any) -> T:
        given = {name: value for name, value in parameters.items() if value is not None}
        return (await self.ask("GET", path, parameters=given)).read(shape)

    async def ask(
        self, method: str, path: str, *, parameters: dict[str, Any] | None = None
    ) -> _Answer:
        target = f"{self._path}{path}" + (f"?{urlencode(parameters)}" if parameters else "")
        try:
            self._connection.request(method, target)
            response = self._connection.getresponse()
            body = response.read(GLANCE_BYTES_MAX + 1)
        except (OSError, HTTPException) as error:
            raise TakesLonger(str(error)) from None
        if response.status != _OK or len(body) > GLANCE_BYTES_MAX:
            raise TakesLonger(f"status {response.status}, {len(body)} bytes")
        return _Answer(body, self.endpoints[0])
