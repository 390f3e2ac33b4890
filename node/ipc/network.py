"""Lets the main process use the peer-to-peer network, which the agreement's process owns.

    await NetworkOwner(network, channel).run()     # in the agreement's process
    network = RemoteNetwork(channel)               # in the main process

Rates, sizes and deadlines are enforced where the network is, before anything crosses.
"""

from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any, Protocol

import trio

from outcry.node.agreement.interface import Outgoing
from outcry.node.ipc.channel import Channel
from outcry.p2p import Network, PeerStatus

PEERS_PAUSE_MS = 50  # between two lists of peers, however often connections change

Handler = Callable[..., Awaitable[Any]]


class _Registry(Protocol):
    """The network's methods that take a handler, with the handler's number in its place."""

    def serve(self, protocol: str, handler: int, limits: dict[str, Any]) -> None: ...
    def serve_blocks(self, handler: int) -> None: ...
    def subscribe(self, topic: str, handler: int, *, linked: bool) -> None: ...


class _Incoming(Protocol):
    """What the network brings to the main process."""

    async def handle(self, handler: int, *args: object) -> Any: ...
    async def peers_changed(self, peers: list[PeerStatus]) -> None: ...


class NetworkOwner:
    """Serves the network to the main process."""

    def __init__(self, network: Network, channel: Channel) -> None:
        self._network = network
        self._main = channel.proxy(_Incoming)
        channel.serve(Outgoing)(network)
        channel.serve(_Registry)(self)

    def serve(self, protocol: str, handler: int, limits: dict[str, Any]) -> None:
        self._network.serve(protocol, partial(self._main.handle, handler), **limits)

    def serve_blocks(self, handler: int) -> None:
        self._network.serve_blocks(partial(self._main.handle, handler))

    def subscribe(self, topic: str, handler: int, *, linked: bool) -> None:
        self._network.subscribe(topic, partial(self._main.handle, handler), linked=linked)

    async def run(self) -> None:
        """Tell the main process who is connected, until cancelled."""
        while True:
            changed = trio.Event()
            self._network.on_connection = changed.set
            await self._main.peers_changed(self._network.peers())
            await trio.sleep(PEERS_PAUSE_MS / 1_000)
            await changed.wait()


class RemoteNetwork:
    """The `PeerNetwork` of a main process whose network is in another one."""

    def __init__(self, channel: Channel) -> None:
        outgoing = channel.proxy(Outgoing)
        self.broadcast = outgoing.broadcast
        self.visit = outgoing.visit
        self.publish = outgoing.publish
        self.request = outgoing.request
        self.request_blocks = outgoing.request_blocks
        self._registry = channel.proxy(_Registry)
        self._handlers: list[Handler] = []
        self._peers: list[PeerStatus] = []
        channel.serve(_Incoming)(self)

    def serve(self, protocol: str, handler: Handler, **limits: Any) -> None:
        self._registry.serve(protocol, self._number(handler), limits)

    def serve_blocks(self, read: Handler) -> None:
        self._registry.serve_blocks(self._number(read))

    def subscribe(self, topic: str, take: Handler, *, linked: bool = False) -> None:
        self._registry.subscribe(topic, self._number(take), linked=linked)

    def peers(self) -> list[PeerStatus]:
        return self._peers

    def _number(self, handler: Handler) -> int:
        self._handlers.append(handler)
        return len(self._handlers) - 1

    async def handle(self, handler: int, *args: object) -> Any:
        return await self._handlers[handler](*args)

    async def peers_changed(self, peers: list[PeerStatus]) -> None:
        self._peers = peers
