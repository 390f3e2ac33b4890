"""What a host of sockets and the node's streams tell each other.

In one process these are direct calls; to a worker they cross a `node.ipc.channel`. A stream is
named by its number, and a topic by its `head`: the bytes with which its updates begin.
"""

from typing import Final, NamedTuple, Protocol

from outcry.node.api.integers import Integers
from outcry.node.api.sockets.subscription import Covered, Updates
from outcry.primitives.faults import RemoteFault

VERSION: Final = 1  # raise it with each change: a node may start a worker of a later release
HEARTBEAT_S: Final = 1.0  # between two calls of `WorkerInterface.heartbeat`


class StreamSetup(NamedTuple):
    """A stream as a host gets it, with a `request` and `unparsed` bytes that were read before."""

    number: int
    client: str
    integers: Integers
    unparsed: bytes
    request: str | None = None


class HostInterface(Protocol):
    """A host of sockets. It ignores calls about streams that have closed."""

    def send(self, number: int, payload: bytes) -> None:
        """Send a text message."""

    def join(self, number: int, head: bytes) -> None:
        """Keep a topic's updates for a stream until `begin`."""

    def begin(self, number: int, head: bytes, snapshot: bytes, covered: Covered) -> None:
        """Send a snapshot, and from then on the updates that it does not cover."""

    def leave(self, number: int, head: bytes) -> None:
        """End a subscription."""

    def publish(self, updates: Updates) -> None:
        """Send a change to all subscribers of its topic."""

    def end(self, number: int, fault: RemoteFault) -> None:
        """Close a stream for this reason."""


class WorkerInterface(Protocol):
    """A stream worker, beside its host."""

    def adopt(self, setup: StreamSetup) -> None:
        """Serve the socket whose file descriptor was sent just before."""

    async def heartbeat(self) -> int:
        """Note that the node runs; return the bytes that wait for this worker's clients."""


class StreamsInterface(Protocol):
    """The node's streams. A host does not read a socket while a call about it is under way."""

    async def take_text(self, number: int, text: str) -> None:
        """Answer a text message."""

    async def take_binary(self, number: int, messages: list[bytes]) -> None:
        """Queue the envelopes of binary messages."""

    def closed(self, number: int, code: str) -> None:
        """Forget a stream, which has ended with a fault's code, or with "client"."""
