"""The long-lived streams of frames between validators: one per pair and direction."""

from dataclasses import dataclass
from typing import Final

import trio
from libp2p.abc import INetStream
from libp2p.custom_types import TProtocol
from libp2p.host.basic_host import BasicHost

from outcry.p2p._arrivals import Arrivals
from outcry.p2p._frame_reader import FrameReader
from outcry.p2p._link import Link
from outcry.p2p._post import Post
from outcry.p2p.faults import MessageTooLarge, StrangerStream, StreamBroken
from outcry.p2p.frames import KINDS_MAX, MESSAGE_BYTES_MAX, Message
from outcry.p2p.limits import Limits
from outcry.p2p.peers import Peer, PeerTable
from outcry.p2p.transport.streams import open_stream, reset

PROTOCOL: Final = "validator/1"
FRAMES_QUEUE_MAX: Final = 256  # frames for the upper layer; full: reading waits
LINKS_QUEUE_MAX: Final = 256  # LinkUp events; full: they are dropped and counted
OPEN_MS_MAX: Final = 5_000  # a stream that takes longer to open is given up


@dataclass(frozen=True, slots=True)
class PeerFrame:
    """What one validator sent in one frame: (kind, payload) in its order, at least one.

    validator: the sender's place when the frame was taken from the queue
    """

    validator: int
    messages: list[Message]


@dataclass(frozen=True, slots=True)
class LinkUp:
    """The event that the stream to `validator` is open (again): earlier messages may be lost."""

    validator: int


class Links:
    """All streams to and from the validators that the table of peers names.

    by_place: the links of this node, by the other validator's place; none while this node is
        no validator itself, since its streams would be reset
    """

    def __init__(
        self,
        host: BasicHost,
        protocol: str,
        peers: PeerTable,
        own_text: str,
        limits: Limits,
        post: Post,
    ) -> None:
        self._host = host
        self._protocol = TProtocol(protocol)
        self._peers = peers
        self._own_text = own_text
        self._limits = limits
        self._post = post
        self._nursery: trio.Nursery | None = None
        self._links: dict[str, Link] = {}
        self._running: dict[str, Link] = {}
        self._reading: dict[str, trio.CancelScope] = {}
        self.by_place: dict[int, Link] = {}
        self.frames = Arrivals[list[Message], PeerFrame](FRAMES_QUEUE_MAX, PeerFrame)
        self.links = Arrivals[None, LinkUp](LINKS_QUEUE_MAX, lambda place, _: LinkUp(place))
        self.events_lost = 0
        self.follow()
        host.set_stream_handler(self._protocol, self._receive)

    # The set

    def follow(self) -> None:
        """Have a link to each validator in the table, and streams with nobody else."""
        wanted = self._wanted()
        for text in self._links.keys() - wanted.keys():
            self._links.pop(text).stop()
        for text in self._reading.keys() - wanted.keys():
            self._reading[text].cancel()
        for text, peer in wanted.items():
            if text in self._links:
                self._links[text].hurry()
                continue
            self._links[text] = Link(peer, self._limits, self._open, self._announce)
            if self._nursery is not None:
                self._start_link(self._nursery, self._links[text])
        self.by_place = {place: self._links[peer.text] for place, peer in _places(wanted)}

    def _wanted(self) -> dict[str, Peer]:
        own = self._peers.get(self._own_text)
        if own is None or own.validator is None:
            return {}
        validating = (peer for peer in self._peers if peer.validator is not None)
        return {peer.text: peer for peer in validating if peer is not own}

    def start(self, nursery: trio.Nursery) -> None:
        """Run the tasks of the links, these and later ones, in `nursery`."""
        self._nursery = nursery
        nursery.start_soon(self._post.run)
        for link in self._links.values():
            self._start_link(nursery, link)

    def end(self) -> None:
        """Start no more tasks: the nursery is about to go."""
        self._nursery = None

    def _start_link(self, nursery: trio.Nursery, link: Link) -> None:
        earlier = self._running.get(link.peer.text)
        self._running[link.peer.text] = link
        nursery.start_soon(self._run, link, earlier)

    async def _run(self, link: Link, earlier: Link | None) -> None:
        """Keep `link` open once the peer's `earlier` one is gone: two would mix their frames."""
        try:
            if earlier is not None:
                await earlier.ended.wait()
            await link.keep_open()
        finally:
            link.ended.set()
            if self._running.get(link.peer.text) is link:
                del self._running[link.peer.text]

    # What is sent

    def send(self, validator: int, kind: int, payload: bytes) -> bool:
        """Queue one message for `validator`; False when it is not on its way."""
        _check(kind, payload)
        link = self.by_place.get(validator)
        return link is not None and self._post.send(kind, payload, [link])

    def broadcast(self, kind: int, payload: bytes) -> None:
        """Queue one message for every other validator."""
        _check(kind, payload)
        self._post.send(kind, payload, self.by_place.values())

    def link_to(self, peer: Peer) -> Link | None:
        """The link to `peer`, if it should have one."""
        return self._links.get(peer.text)

    async def _open(self, peer: Peer) -> INetStream:
        with trio.move_on_after(OPEN_MS_MAX / 1_000):
            return await open_stream(self._host, peer.id, self._protocol)
        raise StreamBroken(f"opening took longer than {OPEN_MS_MAX} ms")

    def _announce(self, peer: Peer) -> None:
        if self.links.is_full:
            self.events_lost += 1
        else:
            self.links.put(peer, None)

    # What arrives

    async def _receive(self, stream: INetStream) -> None:
        """Read one validator's frames until its stream ends.

        From: any peer.
        Checks: the peer id that Noise authenticated is a validator's, and this node is one;
            framing; silence.
        Effects: frames go to the upper layer, which slows the peer down when it is slow; an
            earlier stream of the same validator ends, and its connections are suspected, since
            a live one would have brought that stream's reset; this node's own stream to it is
            tried again soon, since the peer would not refuse it any more.
        Errors: `StrangerStream`, those of `FrameReader`.
        """
        peer = self._peers.of(stream.muxed_conn.peer_id)
        link = self._links.get(peer.text)
        if link is None:
            raise StrangerStream
        link.hurry()
        earlier = self._reading.get(peer.text)
        if earlier is not None:
            earlier.cancel()
            peer.suspect_connections()
        with trio.CancelScope() as scope:
            self._reading[peer.text] = scope
            try:
                await FrameReader(stream, peer, self.frames).run()
            finally:
                if self._reading.get(peer.text) is scope:
                    del self._reading[peer.text]
        await reset(stream)


def _places(peers: dict[str, Peer]) -> list[tuple[int, Peer]]:
    """The validators among `peers` with their places, in the order of these."""
    found = [(peer.validator, peer) for peer in peers.values() if peer.validator is not None]
    return sorted(found, key=lambda each: each[0])


def _check(kind: int, payload: bytes) -> None:
    if not 0 <= kind <= KINDS_MAX:
        raise ValueError(f"kind {kind} is not in 0..{KINDS_MAX}")
    if len(payload) > MESSAGE_BYTES_MAX:
        raise MessageTooLarge(len(payload), MESSAGE_BYTES_MAX)
